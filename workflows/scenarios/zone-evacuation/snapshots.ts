/** The snapshots that follow the stop of the pods, and which sets can move on. */

import type { SnapshotZoneVolumesInput } from '../../../activities/kubernetes/zones/contract.ts';
import { duration, plural } from '../../../lib/text.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { createSnapshotFailure, takeSnapshots } from '../../shared/volumes/fresh-snapshots.ts';
import { type EvacuationPlanData, formatNames, keyOf, type PlannedMove, stateOf, type ZoneStepState } from './model.ts';

export function toSnapshotInput(
  work: EvacuationPlanData,
  { recoveryId, workflowId }: ScenarioContext,
): SnapshotZoneVolumesInput {
  const { region, clusterName, moves, snapshotTimeoutSeconds: limitSeconds } = work;
  const volumes = moves.map(({ namespace, name, volumeId, pv, set }) => ({
    ...{ namespace, name, volumeId, pvName: pv.metadata.name },
    ...(work.movesInWaves && { set }),
  }));
  return { region, recoveryId, workflowId, clusterName, volumes, limitSeconds };
}

/** In an outage, an operator then decides whether the last writes are worth more downtime. */
const maxWaitsInOutage = 5;

/** Sets whose snapshots complete within this time of each other move together. */
export const leastGatherSeconds = 15;

export function createSnapshotStep(work: EvacuationPlanData, memory: ZoneStepState, context: ScenarioContext): Step {
  const { moves, snapshotTimeoutSeconds: limitSeconds, guardsPvcs = false } = work;
  return {
    id: 'snapshot-volumes',
    title: `Take fresh snapshots, waiting up to ${duration(limitSeconds)}${guardsPvcs ? ' for progress' : ''}`,
    target: plural(moves.length, 'EBS volume'),
    effect: 'create',
    expectedSeconds: Math.min(limitSeconds, guardsPvcs ? 180 : Infinity),
    skippable: guardsPvcs,
    undo: null,
    run: async () => {
      if (work.movesInWaves) memory.snapshotDeadline = Date.now() + limitSeconds * 1000;
      const { waiting, detail } = await waitForSnapshots(work, memory, context, leastGatherSeconds);
      if (waiting.length > 0 && (!work.movesInWaves || waiting.length === moves.length))
        throw createStallFailure(waiting, detail);
      for (const move of waiting) stateOf(memory, move).late = 'waiting';
      return waiting.length === 0 ? detail : `${detail}; ${plural(waiting.length, 'PVC')} will move later`;
    },
  };
}

/** Waits until at least one set of `work.moves` can move, or no snapshot makes progress. Returns the PVCs of the other sets. */
export async function waitForSnapshots(
  work: EvacuationPlanData,
  memory: ZoneStepState,
  context: ScenarioContext,
  gatherSeconds: number,
): Promise<{ readonly waiting: readonly PlannedMove[]; readonly detail: string }> {
  const maxWaits = work.looksHealthy ? Infinity : maxWaitsInOutage;
  const withSets = (some: readonly PlannedMove[]): PlannedMove[] => {
    const sets = new Set(some.map(({ set }) => set));
    return work.moves.filter(({ set }) => sets.has(set));
  };
  for (let { moves } = work, cause = ''; ; ) {
    const input = { ...toSnapshotInput({ ...work, moves }, context), ...(work.movesInWaves && { gatherSeconds }) };
    const result = await takeSnapshots(input, context, maxWaits);
    const { completed, pending = {}, error } = result;
    const mayStart = result.isInterim && Date.now() < (memory.snapshotDeadline ?? 0);
    for (const move of moves) {
      const fresh = completed[move.volumeId];
      if (fresh !== undefined) stateOf(memory, move).fresh = fresh;
      if ((pending[move.volumeId] ?? 0) > 0) stateOf(memory, move).hasProgressed = true;
    }
    if (error !== null) [memory.snapshotError, cause] = [error, `; ${error}`];
    const open = work.moves.filter((move) => stateOf(memory, move).fresh === undefined);
    // The plan accepts an older snapshot for a volume that is out of reach, but these volumes can still be read.
    const readable = open.filter((move) => {
      const { isStopped, hasProgressed, late } = stateOf(memory, move);
      const isReachable = work.looksHealthy || work.isIdle || (isStopped && move.lastNode);
      // EC2 did not respond, so a snapshot that was pending may have completed.
      const isUnknown = late !== undefined && result.pending === undefined;
      return isReachable || hasProgressed || isUnknown || (mayStart && move.volumeId in pending);
    });
    const waiting = work.guardsPvcs ? withSets(readable) : [];
    // A set whose snapshot failed must not end the wait for the others.
    const running = withSets(open.filter(({ volumeId }) => volumeId in pending));
    if (work.movesInWaves && waiting.length === work.moves.length && ![0, moves.length].includes(running.length)) {
      moves = running;
      continue;
    }
    return { waiting, detail: `${work.moves.length - open.length} of ${work.moves.length} completed${cause}` };
  }
}

export function createStallFailure(waiting: readonly PlannedMove[], detail: string): Error {
  return createSnapshotFailure(
    `${detail}; still waiting for fresh snapshots: PVC ${formatNames(waiting.map(keyOf))}`,
    'Decide `retry` to keep waiting, or `skip` to use older snapshots and lose the writes since.',
  );
}
