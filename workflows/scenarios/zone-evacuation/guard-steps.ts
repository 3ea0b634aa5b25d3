/** The steps that keep an evacuation from losing writes or stranding a pod (`activities/kubernetes/zones/hold-volumes.ts`). */

import type { FreshSnapshots, HeldPvcsInput } from '../../../activities/kubernetes/zones/contract.ts';
import { groupBy } from '../../../lib/objects.ts';
import { plural } from '../../../lib/text.ts';
import { failure } from '../../engine/failure.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { createEarlySnapshotStep } from '../../shared/volumes/fresh-snapshots.ts';
import { rehearseCreateVolume } from '../../shared/volumes/proxies.ts';
import type { EvacuationPlanData, PlannedMove, ZoneStepState } from './model.ts';
import { keyOf, stateOf } from './model.ts';
import { holdZoneVolumes, releaseZoneVolumes, returnZoneVolumes } from './proxies.ts';
import { toSnapshotInput } from './snapshots.ts';
import {
  deleteVolumes,
  listRestorableSets,
  listSavedPvs,
  planReplacement,
  savePvs,
  toBatches,
} from './volume-steps.ts';

/** Calls the activity for whole sets, in batches. */
async function callInBatches<Result>(
  activity: (input: HeldPvcsInput) => Promise<Result>,
  { cluster, zone }: EvacuationPlanData,
  moves: readonly PlannedMove[],
  { recoveryId, workflowId }: ScenarioContext,
): Promise<Result[]> {
  const results: Result[] = [];
  for (const batch of toBatches([...groupBy(moves, ({ set }) => set).values()])) {
    const pvcs = batch.map(({ namespace, name, set, claimUid, pvUid, pv, lastNode }) => ({
      ...{ namespace, name, set, claimUid, pvUid, pv },
      ...(lastNode !== undefined && { lastNode }),
    }));
    results.push(await activity({ cluster, zone, recoveryId, workflowId, pvcs }));
  }
  return results;
}

/** They come before the pods are stopped. */
export function listGuardSteps(
  work: EvacuationPlanData,
  memory: ZoneStepState,
  context: ScenarioContext,
): readonly Step[] {
  if (!work.guardsPvcs) return [];
  const dryRun = work.dryRunsVolumes ? [createDryRunStep(work, memory, context)] : [];
  if (work.snapshotTimeoutSeconds === 0) return dryRun;
  const release = async (): Promise<string> => {
    const unmoved = work.moves.filter((move) => {
      const { isHeld, movedAt, isReturned } = stateOf(memory, move);
      return isHeld !== false && movedAt === undefined && !isReturned;
    });
    const counts = await callInBatches(releaseZoneVolumes, work, unmoved, context);
    return `released ${plural(
      counts.reduce((sum, count) => sum + count, 0),
      'PV',
    )}`;
  };
  const recordEarly = (completed: FreshSnapshots['completed']): void => {
    for (const move of work.moves) {
      const early = completed[move.volumeId];
      if (early !== undefined) stateOf(memory, move).early = early;
    }
  };
  const hold: Step = {
    id: 'hold-pvs',
    title: 'Recreate the PVs of reachable pods with a node affinity that keeps new pods off them',
    target: plural(work.moves.length, 'PV'),
    effect: 'delete',
    expectedSeconds: 5 + Math.ceil(work.moves.length / 10),
    skippable: true,
    undo: { kind: 'put-back', title: 'Recreate the original PVs of the PVCs that have not moved', run: release },
    run: async () => {
      await savePvs(
        work,
        work.moves.map(({ pv }) => pv),
        context,
      );
      const held = new Set((await callInBatches(holdZoneVolumes, work, work.moves, context)).flat());
      for (const move of work.moves) stateOf(memory, move).isHeld = held.has(keyOf(move));
      return `${held.size} of ${plural(work.moves.length, 'PV')} held`;
    },
  };
  return [
    ...(work.looksHealthy ? [createEarlySnapshotStep(toSnapshotInput(work, context), context, recordEarly)] : []),
    ...dryRun,
    hold,
  ];
}

/** A missing permission must show while the pods still run. Dry runs count toward EC2's rate limit, so one stands for each type, key and zone. */
function createDryRunStep(
  work: EvacuationPlanData,
  memory: ZoneStepState,
  { recoveryId, workflowId }: ScenarioContext,
): Step {
  return {
    id: 'dry-run-volumes',
    title: 'Check that EC2 allows creating the volumes',
    target: plural(work.moves.length, 'EBS volume'),
    effect: 'read',
    expectedSeconds: 1,
    skippable: true,
    undo: null,
    run: async () => {
      const volumes = listRestorableSets(work, memory).flatMap((set) =>
        set.map((one) => planReplacement(work, one).volume),
      );
      const samples = new Map(volumes.map((one) => [`${one.type} ${one.kmsKeyId} ${one.zone}`, one]));
      for (const volume of samples.values()) {
        const result = await rehearseCreateVolume({
          ...volume,
          region: work.region,
          recoveryId,
          workflowId,
          attempt: 1,
        });
        if (result.outcome === 'refused') throw failure(result.code, `PV ${volume.pvName}: ${result.message}`);
      }
      return samples.size === 0
        ? 'not checked: no snapshot exists yet'
        : `${plural(samples.size, 'dry run')} succeeded`;
    },
  };
}

export function createReturnStep(work: EvacuationPlanData, memory: ZoneStepState, context: ScenarioContext): Step {
  return {
    id: 'return-pvcs',
    title: 'Give the PVCs of pods that cannot be scheduled their old volumes back, and delete their unused new ones',
    target: 'PVCs whose pods are Pending',
    effect: 'delete',
    expectedSeconds: 1,
    skippable: false,
    undo: null,
    run: async () => {
      const unready = new Set(work.moves.flatMap((move) => (stateOf(memory, move).isUnready ? move.set : [])));
      const waiting = work.moves.filter(({ set }) => unready.has(set));
      // Kubernetes has detached the volume of a pod that stopped.
      const pvcs = waiting.map((move): PlannedMove => {
        const { lastNode: _node, ...detached } = move;
        return stateOf(memory, move).isStopped ? detached : move;
      });
      for (const { set, cause } of (await callInBatches(returnZoneVolumes, work, pvcs, context)).flat()) {
        for (const state of waiting.flatMap((move) => (move.set === set ? stateOf(memory, move) : []))) {
          Object.assign(state, { isReturned: true, failure: cause });
          delete state.movedAt;
        }
      }
      const returned = waiting.filter((move) => stateOf(memory, move).isReturned);
      if (returned.length === 0) return 'no PVC needed it';
      // The last save records the old volumes as abandoned.
      await savePvs(work, listSavedPvs(work, memory), context);
      return `${plural(returned.length, 'PVC')} moved back; ${await deleteVolumes(work, returned, memory, context)}`;
    },
  };
}
