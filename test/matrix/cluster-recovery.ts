import { removeNamespace } from '../../sandbox/seed/remove-namespace.ts';
import { workflowId, workflowType } from '../../workflows/scenarios/cluster-recovery/contract.ts';
import { recoveredProblems } from '../worlds/claim-problems.ts';
import { lightWorld, lose, workflowIdOf } from '../worlds/claim-world.ts';
import type { ScenarioMatrix, Situation } from './scenario-matrix.ts';

/** A claim of a namespace has lost its volume; the whole finds it and has it recovered. */
const volumeDeleted: Situation = {
  // One of its own for each case: they run side by side.
  workflowId: (name) => `${workflowId({ cluster: 'prod' })}/${name}`,
  async prepare({ sandbox, access, temporal }, namespace) {
    const world = await lightWorld(access, namespace);
    await lose(sandbox, world);
    return {
      input: { cluster: 'prod', approval: 'automatic', layers: ['data'], namespaces: [namespace] },
      async problems(result) {
        if (result.status !== 'recovered') return [`the run ended ${JSON.stringify(result)}`];
        // What was made carries the id of the part that made it.
        const { raw } = await temporal.client.workflow.getHandle(workflowIdOf(world)).describe();
        return recoveredProblems(access, world, raw.workflowExecutionInfo?.firstRunId ?? '');
      },
      remove: () => removeNamespace(access, namespace),
    };
  },
};

const situations = { 'volume-deleted': volumeDeleted };

export const matrix: ScenarioMatrix<keyof typeof situations> = {
  slug: 'cluster-recovery',
  workflowType,
  situations,
  steeredIn: { situation: 'volume-deleted', activity: 'acquireScopes' },
  entries: {
    findImpairedZones: [{ situation: 'volume-deleted' }],
    findLosses: [{ situation: 'volume-deleted' }],
    checkOutcome: [{ situation: 'volume-deleted' }],
  },
};
