/** The real etcd-restore on three hosts whose agents answer as a test wants. */

import { Client, Connection } from '@temporalio/client';
import { NativeConnection, Worker, type WorkflowBundle } from '@temporalio/worker';
import { inject } from 'vitest';
import type { HostActivities } from '../../../activities/etcd/agent/host/contract.ts';
import type { EtcdActivities } from '../../../activities/etcd/cluster/contract.ts';
import { workflowType } from '../../../workflows/scenarios/etcd-restore/contract.ts';
import { controlPlane, etcdOf, hostOf, type names } from '../../unit/workflows/scenarios/etcd-restore/members-world.ts';
import { bundledWorkflows } from '../../worlds/bundled-workflows.ts';
import { checkOutcome } from '../../worlds/passing-outcome.ts';
import { LadderWorld } from '../engine/ladder-run.ts';

/** Made once for all tests of a file. */
let bundle: Promise<WorkflowBundle> | null = null;

/** A cluster of that name; its agents are started one by one. `use` gets a run of the restore. */
export async function onCluster<T>(
  cluster: string,
  etcd: Partial<EtcdActivities>,
  use: (
    handle: Awaited<ReturnType<Client['workflow']['start']>>,
    startAgent: (name: (typeof names)[number], answers?: Partial<HostActivities>) => Promise<void>,
  ) => Promise<T>,
  input: object = {},
): Promise<T> {
  const address = inject('temporalAddress');
  const connection = await Connection.connect({ address });
  const native = await NativeConnection.connect({ address });
  bundle ??= bundledWorkflows(new URL('./with-replaced-child.ts', import.meta.url));
  const taskQueue = `restores-${cluster}`;
  const running: { worker: Worker; ended: Promise<void> }[] = [];
  const start = (worker: Worker) => {
    running.push({ worker, ended: worker.run() });
  };
  const { admitRecovery, acquireScopes, releaseScopes, saveReport } = new LadderWorld().activities();
  try {
    start(
      await Worker.create({
        connection: native,
        taskQueue,
        workflowBundle: await bundle,
        activities: {
          checkOutcome,
          admitRecovery: async (asked: { input: object }) =>
            admitRecovery({ input: { rungs: ['any'], ...asked.input } as never }),
          acquireScopes,
          releaseScopes,
          saveReport,
          readControlPlane: async () => controlPlane,
          listEtcdSnapshots: async () => ({ records: [], unusable: [] }),
          readHostMachines: async () => [],
          ...etcd,
        },
      }),
    );
    const handle = await new Client({ connection }).workflow.start(workflowType, {
      taskQueue,
      workflowId: `etcd-restore/${cluster}`,
      args: [{ cluster, approval: 'automatic', ...input }],
    });
    return await use(handle, async (name, answers = {}) => {
      const activities = {
        readHostFacts: async () => hostOf(name),
        readEtcdCluster: async () => etcdOf(),
        measureEtcdDisk: async () => null,
        ...answers,
      };
      start(await Worker.create({ connection: native, taskQueue: `host/${cluster}/host-${name}`, activities }));
    });
  } finally {
    for (const { worker } of running) worker.shutdown();
    await Promise.all(running.map(({ ended }) => ended));
    await native.close();
    await connection.close();
  }
}
