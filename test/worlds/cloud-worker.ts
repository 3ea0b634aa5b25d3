/** A worker with the default heartbeat settings that reaches the sandbox's Temporal through the proxy. */
import { join } from 'node:path';
import { recoveryAttributes } from '../../contracts/recovery/search-attributes.ts';
import { waitFor } from '../../sandbox/processes/wait-for.ts';
import type { Sandbox } from '../../sandbox/sandbox.ts';
import { type OwnNamespace, openNamespace } from '../matrix/temporal-namespace.ts';
import { startWorkerProcess } from '../matrix/worker/worker-process.ts';
import { type CloudProxy, startCloudProxy } from './cloud-proxy.ts';
import { withInventory } from './own-inventory.ts';

export interface CloudWorker {
  /** The administrator's connection, which bypasses the proxy. It has created the search attributes. */
  readonly temporal: OwnNamespace;
  readonly proxy: CloudProxy;
  /** For commands that go through the proxy. */
  readonly env: Readonly<Record<string, string>>;
  close(): Promise<void>;
}

export async function startCloudWorker(sandbox: Sandbox, namespace: string): Promise<CloudWorker> {
  const withDefaults = withInventory(sandbox, namespace, (inventory) => ({ ...inventory, temporal: {} }));
  const temporal = await openNamespace(withDefaults, namespace);
  const proxy = await startCloudProxy(temporal.settings.inventory.temporal.address);
  const env = { ...temporal.env, TEMPORAL_ADDRESS: proxy.address };
  const disconnect = () => {
    proxy.close();
    return temporal.close();
  };
  try {
    // Visibility queries learn of new search attributes later than the operator service.
    const query = Object.values(recoveryAttributes)
      .map(({ name }) => `${name} IS NULL`)
      .join(' AND ');
    await waitFor('the search attributes', () => temporal.client.workflow.count(query), {
      timeoutMs: 60_000,
      intervalMs: 250,
    });
    const worker = await startWorkerProcess(env, join(sandbox.dir, 'logs', `${namespace}.log`));
    const isPolling = async () => proxy.calls.some(({ method }) => method === 'PollActivityTaskQueue');
    await waitFor('the first poll', isPolling, { timeoutMs: 120_000, intervalMs: 100 }).catch(async (cause) => {
      await worker.kill();
      throw new Error(`the worker did not start: ${worker.logTail()}`, { cause });
    });
    return { temporal, proxy, env, close: () => worker.kill().then(disconnect) };
  } catch (error) {
    await disconnect();
    throw error;
  }
}
