/** The stop of the pods, the snapshots that follow it, and which sets can move on. */

import type { SnapshotZoneVolumesInput, StopZonePodsInput } from '../../../activities/kubernetes/zones/contract.ts';
import { estimateChangesSeconds } from '../../../contracts/ebs-timing.ts';
import { quantityGiB } from '../../../contracts/quantity.ts';
import { duration, plural } from '../../../lib/text.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { createSnapshotFailure, takeSnapshots } from '../../shared/volumes/fresh-snapshots.ts';
import type { LateSetOptions } from '../../shared/volumes/steps.ts';
import type { MoveState } from './model.ts';
import {
  type EvacuationPlanData,
  formatNames,
  getProgress,
  getProgressSeconds,
  keyOf,
  type PlannedMove,
  stateOf,
  type ZoneStepState,
} from './model.ts';
import { limits, stopZonePods } from './proxies.ts';

/** Records which of `work.moves` have no writer, and returns their number. */
export async function stopPods(
  { cluster, zone, moves, keptOwners }: EvacuationPlanData,
  memory: ZoneStepState,
  options: Omit<StopZonePodsInput, 'cluster' | 'zone' | 'pvcs'>,
): Promise<number> {
  const result = await stopZonePods({
    cluster,
    zone,
    pvcs: moves.map(keyOf),
    ...(keptOwners && { keptOwners }),
    ...options,
  });
  const stopped = new Set('stopped' in result ? result.stopped : result);
  const stopping = new Set('stopping' in result ? result.stopping : []);
  for (const move of moves) {
    const state = stateOf(memory, move);
    // A pod may start again on a PVC that is not held.
    state.isStopped = stopped.has(keyOf(move)) && getProgress(memory, move).isHeld === true;
    state.isStopping = stopping.has(keyOf(move));
  }
  return stopped.size;
}

function listWholeSets({ moves }: EvacuationPlanData, some: readonly PlannedMove[]): PlannedMove[] {
  const sets = new Set(some.map(({ set }) => set));
  return moves.filter(({ set }) => sets.has(set));
}

export function toSnapshotInput(
  work: EvacuationPlanData,
  { recoveryId, workflowId }: ScenarioContext,
): SnapshotZoneVolumesInput {
  const { region, clusterName, moves, snapshotTimeoutSeconds: limitSeconds } = work;
  const volumes = moves.map(({ namespace, name, volumeId, pv, set }) => ({
    namespace,
    name,
    volumeId,
    set,
    pvName: pv.metadata.name,
  }));
  return { region, recoveryId, workflowId, clusterName, volumes, limitSeconds };
}

export function getLargestGiB({ moves }: EvacuationPlanData): number {
  return Math.max(0, ...moves.map(({ pv }) => quantityGiB(pv.spec.capacity?.storage)));
}

/** In an outage, an operator then decides whether the last writes are worth more downtime. */
const maxWaitsInOutage = 5;

/** Sets whose snapshots complete within this time of each other move together. */
const leastGatherSeconds = 15;

export function createSnapshotStep(work: EvacuationPlanData, memory: ZoneStepState, context: ScenarioContext): Step {
  const { moves, snapshotTimeoutSeconds: limitSeconds } = work;
  return {
    id: 'snapshot-volumes',
    label: 'Take fresh snapshots',
    title: `Take fresh snapshots, waiting up to ${duration(getProgressSeconds(work))} for progress`,
    target: plural(moves.length, 'EBS volume'),
    effect: 'create',
    expectedSeconds: Math.max(
      estimateChangesSeconds(getLargestGiB(work)),
      work.looksHealthy ? 0 : Math.min(limitSeconds, 180),
    ),
    skippable: true,
    undo: null,
    run: async () => {
      memory.snapshotDeadline = Date.now() + limitSeconds * 1000;
      const { waiting, detail } = await waitForSnapshots(work, memory, context, leastGatherSeconds);
      if (waiting.length === moves.length) throw createStallFailure(waiting, detail);
      for (const move of waiting) stateOf(memory, move).late = 'waiting';
      return waiting.length === 0 ? detail : `${detail}; ${plural(waiting.length, 'PVC')} will move later`;
    },
  };
}

/** For the sets whose snapshots take longer than those of the first. */
export function followLateSnapshots(
  work: EvacuationPlanData,
  memory: ZoneStepState,
  context: ScenarioContext,
): Pick<LateSetOptions, 'waitForSources' | 'useOlderSources'> {
  const list = (late: MoveState['late']): PlannedMove[] =>
    work.moves.filter((move) => stateOf(memory, move).late === late);
  const mark = (moves: readonly PlannedMove[], late: NonNullable<MoveState['late']>): void => {
    for (const move of moves) stateOf(memory, move).late = late;
  };
  let began: number | undefined;
  return {
    async waitForSources() {
      began ??= Date.now();
      mark(list('asked'), 'waiting');
      const moves = list('waiting');
      if (moves.length === 0) return false;
      // Waves become rarer, which bounds the history.
      const gatherSeconds = Math.max(leastGatherSeconds, Math.round((Date.now() - began) / 10_000));
      const { waiting, detail } = await waitForSnapshots({ ...work, moves }, memory, context, gatherSeconds);
      if (waiting.length === moves.length) {
        mark(waiting, 'asked');
        throw createStallFailure(waiting, detail);
      }
      mark(
        moves.filter((one) => !waiting.includes(one)),
        'ready',
      );
      return true;
    },
    useOlderSources: () => mark(list('asked'), 'accepted'),
  };
}

interface Wave {
  /** The PVCs of the sets that cannot move yet. */
  readonly waiting: readonly PlannedMove[];
  readonly detail: string;
}

/** Waits until at least one set of `work.moves` can move, or none makes progress. A set is snapshotted only after its pods have exited. */
async function waitForSnapshots(
  work: EvacuationPlanData,
  memory: ZoneStepState,
  context: ScenarioContext,
  gatherSeconds: number,
): Promise<Wave> {
  const listStopping = (): PlannedMove[] =>
    listWholeSets(
      work,
      work.moves.filter((move) => stateOf(memory, move).isStopping),
    );
  const followStopped = async (): Promise<Wave> => {
    const stopping = new Set(listStopping());
    const moves = work.moves.filter((move) => !stopping.has(move));
    const wave = moves.length === 0 ? null : await followSnapshots({ ...work, moves }, memory, context, gatherSeconds);
    const cause =
      stopping.size === 0
        ? []
        : `the pods of PVC ${formatNames([...stopping].map(keyOf))} are within their termination grace period`;
    return { waiting: [...(wave?.waiting ?? []), ...stopping], detail: [wave?.detail ?? [], cause].flat().join('; ') };
  };
  const waitForAnyExit = async (limitSeconds: number): Promise<boolean> => {
    const moves = listStopping();
    if (moves.length > 0) await stopPods({ ...work, moves }, memory, { onlyPvcs: true, limitSeconds });
    return listStopping().length < moves.length;
  };
  await waitForAnyExit(0);
  let wave = await followStopped();
  for (let waited = 0; waited < work.snapshotTimeoutSeconds; waited += limits.stopAgain) {
    if (listStopping().length === 0 || wave.waiting.length < work.moves.length) break;
    if (await waitForAnyExit(limits.stopAgain)) wave = await followStopped();
  }
  return wave;
}

async function followSnapshots(
  work: EvacuationPlanData,
  memory: ZoneStepState,
  context: ScenarioContext,
  gatherSeconds: number,
): Promise<Wave> {
  const maxWaits = work.looksHealthy ? Infinity : maxWaitsInOutage;
  for (let { moves } = work, cause = ''; ; ) {
    const input = { ...toSnapshotInput({ ...work, moves }, context), gatherSeconds };
    const result = await takeSnapshots(input, context, { ...work.snapshotPatience, maxWaits });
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
    const waiting = listWholeSets(work, readable);
    // A set whose snapshot failed must not end the wait for the others.
    const running = listWholeSets(
      work,
      open.filter(({ volumeId }) => volumeId in pending),
    );
    if (waiting.length === work.moves.length && ![0, moves.length].includes(running.length)) {
      moves = running;
      continue;
    }
    return { waiting, detail: `${work.moves.length - open.length} of ${work.moves.length} completed${cause}` };
  }
}

function createStallFailure(waiting: readonly PlannedMove[], detail: string): Error {
  return createSnapshotFailure(
    `${detail}; still waiting for fresh snapshots: PVC ${formatNames(waiting.map(keyOf))}`,
    'Decide `retry` to keep waiting, or `skip` to use older snapshots and lose the writes since.',
  );
}
