import { setTimeout as sleep } from 'node:timers/promises';
import { attachClusterPolicy } from '../../sandbox/aws/parts.ts';
import { resources } from '../../sandbox/controllers/kubernetes/resource.ts';
import { waitFor } from '../../sandbox/processes/wait-for.ts';
import { deployLightWorkloads, readMark } from '../../sandbox/seed/light-workloads.ts';
import { whenBound } from '../../sandbox/seed/wait-for-workload.ts';
import { snapshotVolume } from '../../sandbox/seed/workloads.ts';
import { workflowId, workflowType } from '../../workflows/scenarios/cleanup/contract.ts';
import * as rebind from '../../workflows/scenarios/volume-rebind/contract.ts';
import { resultOf } from '../worlds/recovery-in-namespace.ts';
import { approveEveryRun, approveWhenAsked } from './approve.ts';
import type { ScenarioMatrix, Situation } from './scenario-matrix.ts';

const cluster = 'prod';

/** A rollback has left a volume and a reclaim policy, and the PVC has a newer snapshot. */
const rolledBack: Situation = {
  workflowId: (name) => `${workflowId({ cluster })}/${name}`,
  async prepare({ temporal, access }, namespace) {
    const { api, cloud, context } = access;
    await attachClusterPolicy(context, cluster, 'cleanup');
    const [app] = await deployLightWorkloads(access, namespace, 1);
    const { workflow } = temporal.client;
    const input = { cluster, namespace, pvc: app.name, force: true };
    const { taskQueue } = temporal.settings.inventory.temporal;
    const rollback = await workflow.start(rebind.workflowType, {
      workflowId: rebind.workflowId(input),
      taskQueue,
      args: [input],
    });
    await approveWhenAsked(rollback, 420_000);
    await resultOf(rollback, 420_000);
    const readOld = async () => (await cloud.volume(app.volumeId))?.State;
    await waitFor('the detachment', async () => (await readOld()) === 'available', { timeoutMs: 120_000 });
    // EC2 reports whole seconds.
    await sleep(1000);
    const { handle } = await whenBound(api, namespace, app.name);
    await snapshotVolume(access, namespace, app.name, handle);
    const stopApproving = approveEveryRun(workflow.getHandle(rolledBack.workflowId(namespace)));
    return {
      input: { cluster, namespaces: [namespace], olderThanSeconds: 0 },
      async problems(result) {
        const { volume } = await whenBound(api, namespace, app.name);
        return [
          result.status !== 'recovered' && `the run ended ${JSON.stringify(result)}`,
          (await readOld()) === 'available' && 'the old volume still exists',
          volume.spec.persistentVolumeReclaimPolicy !== 'Delete' && 'the reclaim policy was not restored',
          readMark(context, handle) !== app.mark && 'the PVC lost its data',
        ].filter(Boolean);
      },
      async remove() {
        stopApproving();
        await api.delete(resources.namespaces, { name: namespace });
      },
    };
  },
};

const situation = 'rolled-back';

export const matrix: ScenarioMatrix = {
  slug: 'cleanup',
  workflowType,
  situations: { [situation]: rolledBack },
  steeredIn: { situation, activity: 'removeLeftovers' },
  entries: {
    findLeftovers: [{ situation, points: ['after'] }],
    removeLeftovers: [{ situation }, { situation, call: 2, points: ['effect'] }],
  },
};
