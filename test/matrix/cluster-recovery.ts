import { approveUpdate, progressQuery } from '../../contracts/recovery/messages.ts';
import { waitFor } from '../../sandbox/processes/wait-for.ts';
import { deployLightWorkloads } from '../../sandbox/seed/light-workloads.ts';
import { removeNamespace } from '../../sandbox/seed/remove-namespace.ts';
import { workflowId, workflowType } from '../../workflows/scenarios/cluster-recovery/contract.ts';
import { recoveredProblems, undoneProblems } from '../worlds/claim-problems.ts';
import { inputOf, lightWorld, lose, workflowIdOf, worldOfLight } from '../worlds/claim-world.ts';
import type { ScenarioMatrix, Situation } from './scenario-matrix.ts';

/** A claim of a namespace has lost its volume; the whole finds it and has it recovered. `isOpen`: an alert has started that recovery already. */
function situation({
  cancelledIn,
  approveEach,
  isOpen,
}: {
  cancelledIn?: string;
  approveEach?: true;
  isOpen?: true;
} = {}): Situation {
  // One of its own for each case: they run side by side.
  const getId = (name: string) => `${workflowId({ cluster: 'prod' })}/${name}`;
  return {
    workflowId: getId,
    cancelledIn,
    async prepare({ sandbox, access, temporal }, namespace) {
      const world = await lightWorld(access, namespace);
      await lose(sandbox, world);
      if (isOpen) {
        await temporal.client.workflow.start('volumeRebind', {
          workflowId: workflowIdOf(world),
          taskQueue: temporal.settings.inventory.temporal.taskQueue,
          args: [{ ...inputOf(world), approval: 'required' }],
        });
      }
      let isOver = false;
      const handle = temporal.client.workflow.getHandle(getId(namespace));
      const approveLayer = async () => {
        if (isOver) return true;
        const { standstill, plan } = await handle.query(progressQuery);
        const approval = { actor: 'matrix', planHash: plan?.hash, decision: 'approve' } as const;
        return standstill === 'awaiting-approval' && handle.executeUpdate(approveUpdate, { args: [approval] });
      };
      const approved =
        approveEach && waitFor('the approval', approveLayer, { timeoutMs: 300_000, intervalMs: 500 }).catch(() => {});
      return {
        input: { cluster: 'prod', approval: 'automatic', layers: ['data'], namespaces: [namespace], approveEach },
        async problems(result) {
          if (result.status !== (cancelledIn ? 'cancelled' : 'recovered'))
            return [`the run ended ${JSON.stringify(result)}`];
          // The changed resources have the recovery id of the child.
          const { raw } = await temporal.client.workflow.getHandle(workflowIdOf(world)).describe();
          const findProblems = cancelledIn ? undoneProblems : recoveredProblems;
          return findProblems(access, world, raw.workflowExecutionInfo?.firstRunId ?? '');
        },
        async remove() {
          isOver = true;
          await approved;
          await removeNamespace(access, namespace);
        },
      };
    },
  };
}

/** `isChildStruck`: the worker dies in a member's own workflow. Release 0.4.0 needs 11 volumes for a batch. */
function batchSituation({ isChildStruck = false } = {}): Situation {
  return {
    workflowId: situation().workflowId,
    ...(isChildStruck && { struckWorkflowId: (name) => `volume-rebind/prod/${name}/*` }),
    async prepare({ sandbox, access, temporal }, namespace, options) {
      const worlds = (await deployLightWorkloads(access, namespace, options?.isUpgraded ? 11 : 3)).map(worldOfLight);
      for (const world of worlds) await lose(sandbox, world);
      const findProblems = async (world) => {
        const { raw } = await temporal.client.workflow.getHandle(workflowIdOf(world)).describe();
        return recoveredProblems(access, world, raw.workflowExecutionInfo.firstRunId);
      };
      return {
        input: { cluster: 'prod', approval: 'automatic', layers: ['data'], namespaces: [namespace] },
        problems: async (result) =>
          result.status === 'recovered'
            ? (await Promise.all(worlds.map(findProblems))).flat()
            : [`the run ended ${JSON.stringify(result)}`],
        remove: () => removeNamespace(access, namespace),
      };
    },
  };
}

const inBatch = [{ situation: 'batch' }] as const;

const situations = {
  batch: batchSituation(),
  'batch-child': batchSituation({ isChildStruck: true }),
  'volume-deleted': situation(),
  'open-run': situation({ isOpen: true }),
  'each-layer': situation({ approveEach: true }),
  cancelled: situation({ cancelledIn: 'stopVolumeSets' }),
};

export const matrix: ScenarioMatrix<keyof typeof situations> = {
  slug: 'cluster-recovery',
  workflowType,
  situations,
  steeredIn: { situation: 'volume-deleted', activity: 'acquireScopes' },
  entries: {
    findImpairedZones: [{ situation: 'volume-deleted' }],
    planRecovery: [{ situation: 'volume-deleted' }],
    planBatch: [{ situation: 'batch', points: ['effect'] }],
    placeVolumes: [{ situation: 'batch', points: ['effect'] }],
    saveBatchCheckpoints: inBatch,
    saveBatchDefinitions: inBatch,
    createVolumeSets: inBatch,
    stopVolumeSets: inBatch,
    bindVolumeSets: inBatch,
    commitVolumeSets: inBatch,
    startVolumeSets: inBatch,
    waitWorkloadReady: [{ situation: 'batch-child', points: ['effect'] }],
    listOpenRuns: [{ situation: 'open-run', points: ['effect'] }],
    takeOverRun: [{ situation: 'open-run' }],
    previewLayer: [{ situation: 'each-layer' }],
    findFailingWorkloads: [{ situation: 'volume-deleted' }],
    findLosses: [{ situation: 'volume-deleted' }],
    checkOutcome: [{ situation: 'volume-deleted' }],
  },
};
