import { workflowId, workflowType } from '../../workflows/scenarios/node-replacement/contract.ts';
import { createKarpenterWorld } from '../worlds/nodes/karpenter-world.ts';
import type { ScenarioMatrix, Situation } from './scenario-matrix.ts';

/** Settles when the latest world is removed. A lane prepares the next world during a run, which would replace that world's node too. */
let lastRemoval: Promise<void> = Promise.resolve();

/** Waits until earlier worlds are removed, and returns the function that lets the next one begin. */
async function waitForTurn(): Promise<() => void> {
  const earlier = lastRemoval;
  let endTurn = (): void => {};
  lastRemoval = new Promise((resolve) => {
    endTurn = resolve;
  });
  await earlier;
  return endTurn;
}

/** One of two Karpenter nodes dies while it runs a StatefulSet pod with a volume. */
function situation(cancelledIn?: string): Situation {
  const end = cancelledIn === undefined ? 'recovered' : 'cancelled';
  return {
    workflowId: (name) => `${workflowId({ cluster: 'prod' })}/${name}`,
    ...(cancelledIn !== undefined && { cancelledIn }),
    async prepare({ access }, name) {
      const endTurn = await waitForTurn();
      const fail = (error: unknown): never => {
        endTurn();
        throw error;
      };
      const world = await createKarpenterWorld(access, name, 2).catch(fail);
      const dead = await world.kill(1).catch(fail);
      return {
        input: { cluster: 'prod', approval: 'automatic', maxUnhealthyPercent: 100 },
        async problems(result) {
          if (result.status !== end) return [`the run ended ${JSON.stringify(result)} instead of ${end}`];
          return end === 'recovered' ? world.listProblems(dead) : world.listLeftovers();
        },
        remove: () => world.remove().finally(endTurn),
      };
    },
  };
}

const situations = {
  'karpenter-dead': situation(),
  'karpenter-cancelled': situation('deleteNodeClaims'),
};

const everyTime = [{ situation: 'karpenter-dead' }] as const;
const once = [{ situation: 'karpenter-dead', points: ['before'] }] as const;

/** One case after another on a sandbox of its own: each run acts on all Karpenter nodes and NodePools of the cluster. */
export const matrix: ScenarioMatrix<keyof typeof situations> = {
  slug: 'node-replacement',
  workflowType,
  hosts: 1,
  apart: true,
  extras: ['karpenter'],
  situations,
  entries: {
    pauseDisruption: everyTime,
    readNodeClaims: once,
    deleteNodeClaims: everyTime,
    waitNodeClaimsRemoved: once,
    findRemainingNodeClaims: once,
    resumeDisruption: [...everyTime, { situation: 'karpenter-cancelled', points: ['effect'] }],
  },
};
