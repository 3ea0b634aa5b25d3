import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openContext } from '../../sandbox/context.ts';
import { guardDirectory } from '../../sandbox/guard-directory.ts';
import { stopProcess } from '../../sandbox/processes/detached-process.ts';
import { temporalPartWith } from '../../sandbox/temporal/temporal-part.ts';

export interface TemporaryTemporal {
  /** `host:port` */
  readonly address: string;
  /** Of its UI. */
  readonly uiUrl: string;
  /** Kills the server, deletes its database, and starts an empty one at the same address. */
  loseStore(): Promise<void>;
  /** Leaves no trace. Nor does a process that ends without having called it. */
  stop(): Promise<void>;
}

/** The real Temporal development server on free ports, whose namespace `default` has the search attributes of recoveries. */
export async function startTemporal(dynamicConfig: readonly string[] = []): Promise<TemporaryTemporal> {
  const temporalPart = temporalPartWith(dynamicConfig);
  const dir = await mkdtemp(join(tmpdir(), 'rekindle-temporal-'));
  const release = guardDirectory(dir);
  const context = openContext(dir, (line) => console.log(`temporal: ${line}`));
  const stop = async (): Promise<void> => {
    await temporalPart.stop(context);
    await rm(dir, { recursive: true, force: true });
    release();
  };
  try {
    await temporalPart.start(context);
  } catch (error) {
    await stop();
    throw error;
  }
  const loseStore = async (): Promise<void> => {
    await stopProcess(context, temporalPart.name, 0);
    await temporalPart.wipe?.(context);
    await temporalPart.start(context);
  };
  const origin = (port: string) => `127.0.0.1:${context.state.knownPort(port)}`;
  return { address: origin('temporal'), uiUrl: `http://${origin('temporal-ui-server')}`, loseStore, stop };
}
