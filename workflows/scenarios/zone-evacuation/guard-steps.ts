/** The steps that keep an evacuation from stopping a pod in vain, or stranding it. */

import type { FreshSnapshots, HeldPvc } from '../../../activities/kubernetes/zones/contract.ts';
import type { Precondition } from '../../../contracts/recovery/plan.ts';
import { deletions } from '../../../contracts/recovery/plan.ts';
import { maxSetsPerCall } from '../../../contracts/volume-sets.ts';
import { groupBy } from '../../../lib/objects.ts';
import { formatList, plural } from '../../../lib/text.ts';
import { failure } from '../../engine/failure.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { checkRestoreTests } from '../../shared/database-checks/failed-tests.ts';
import { createEarlySnapshotStep } from '../../shared/volumes/fresh-snapshots.ts';
import { describePvcs, type VolumeMachine } from '../../shared/volumes/machine.ts';
import { checkDryRun, dryRunSets } from '../../shared/volumes/rules.ts';
import type { EvacuationPlanData, PlannedMove, ZonePlanData, ZoneStepState } from './model.ts';
import { createMemory, getProgress, keyOf, stateOf } from './model.ts';
import { returnZoneVolumes } from './proxies.ts';
import { createSaveStep, listSavedPvs, savePvs } from './saved-pvs.ts';
import { planSets } from './sets.ts';
import { getLargestGiB, toSnapshotInput } from './snapshots.ts';

/** They come before the PVs are held and the pods are stopped. */
export function listGuardSteps(
  work: EvacuationPlanData,
  memory: ZoneStepState,
  context: ScenarioContext,
): readonly Step[] {
  if (work.moves.length === 0) return [];
  const dryRun = work.looksHealthy ? [createDryRunStep(work, memory, context)] : [];
  if (work.snapshotTimeoutSeconds === 0) return dryRun;
  const recordEarly = (completed: FreshSnapshots['completed']): void => {
    for (const move of work.moves) {
      const early = completed[move.volumeId];
      if (early !== undefined) stateOf(memory, move).early = early;
    }
  };
  const save = createSaveStep(work, memory, context);
  const hasHappened = (): boolean => work.moves.some((move) => getProgress(memory, move).volumeId !== undefined);
  return [
    ...(work.looksHealthy
      ? [
          createEarlySnapshotStep(toSnapshotInput(work, context), context, {
            largestGiB: getLargestGiB(work),
            patience: work.snapshotPatience,
            record: recordEarly,
          }),
        ]
      : []),
    ...dryRun,
    { ...save, id: 'save-original-pvs', label: save.title, observed: { hasHappened } },
  ];
}

/** The plan could not try a volume that had no snapshot yet. A missing permission must show while the pods still run. */
function createDryRunStep(work: EvacuationPlanData, memory: ZoneStepState, context: ScenarioContext): Step {
  return {
    id: 'dry-run-volumes',
    title: 'Check that EC2 allows creating the volumes',
    target: plural(work.moves.length, 'EBS volume'),
    effect: 'read',
    expectedSeconds: 1,
    skippable: true,
    undo: null,
    run: async () => {
      const result = await dryRunSets(planSets(work, memory), work.region, context);
      if (result.outcome === 'refused') throw failure(result.code, result.message);
      return result.outcome === 'skipped' ? 'not checked: no snapshot exists yet' : 'the dry run succeeded';
    },
  };
}

/** It does not block the plan: the pods without a volume, and the sets that EC2 accepts, can still move. */
export async function dryRunVolumes(work: ZonePlanData, context: ScenarioContext): Promise<Precondition[]> {
  if (work.kind === 'end') return [];
  const result = await dryRunSets(planSets(work, createMemory()), work.region, context);
  return checkDryRun(result).map((one) => ({
    ...one,
    blocking: false,
    fix: 'Correct the IAM permission, quota or parameter that EC2 reports, or these PVCs stay in the zone.',
  }));
}

/** Of the snapshots that are used if no fresh one completes. */
export async function checkTestsOfSnapshots(work: ZonePlanData, context: ScenarioContext): Promise<Precondition[]> {
  if (work.kind === 'end' || work.looksHealthy) return [];
  const { cluster, moves } = work;
  const times = moves.flatMap((move) => (move.snapshot ? [[keyOf(move), move.snapshot.startedAt] as const] : []));
  const namespaces = [...new Set(moves.map(({ namespace }) => namespace))];
  const advise = (pvc: string, asOf: string): string =>
    `If it gets no fresh snapshot, run \`rekindle recover pvc ${pvc} -c ${cluster} --as-of ${asOf}\` afterwards.`;
  return checkRestoreTests({ cluster, namespaces, dataFrom: Object.fromEntries(times) }, context, advise);
}

/** The one way back after a commit: the API server confirms that the new volumes were never attached. */
export function createReturnStep(
  work: EvacuationPlanData,
  memory: ZoneStepState,
  context: ScenarioContext,
  machine: VolumeMachine,
): Step {
  const { cluster, zone } = work;
  const { recoveryId, workflowId } = context;
  const toHeldPvc = (move: PlannedMove): HeldPvc => {
    const { namespace, name, set, claimUid, pvUid, pv, lastNode } = move;
    // Kubernetes has detached the volume of a pod that stopped.
    const isAttached = lastNode !== undefined && !stateOf(memory, move).isStopped;
    return { namespace, name, set, claimUid, pvUid, pv, ...(isAttached && { lastNode }) };
  };
  return {
    id: 'return-pvcs',
    label: 'Revert unschedulable PVCs',
    deletes: deletions.bindings,
    title: 'Give the PVCs of pods that cannot be scheduled their old volumes back, and delete their unused new ones',
    target: 'PVCs whose pods are Pending',
    effect: 'delete',
    expectedSeconds: 1,
    skippable: false,
    undo: null,
    run: async () => {
      const bySet = groupBy(work.moves, ({ set }) => set);
      const unready = [...bySet.values()].filter((set) => set.some((move) => stateOf(memory, move).isUnready));
      for (let from = 0; from < unready.length; from += maxSetsPerCall) {
        const pvcs = unready
          .slice(from, from + maxSetsPerCall)
          .flat()
          .map(toHeldPvc);
        for (const { set, cause } of await returnZoneVolumes({ cluster, zone, recoveryId, workflowId, pvcs })) {
          for (const move of bySet.get(set) ?? [])
            Object.assign(stateOf(memory, move), { isReturned: true, failure: cause });
        }
      }
      const returned = machine
        .listSets()
        .filter(({ id }) => bySet.get(id)?.some((move) => stateOf(memory, move).isReturned));
      if (returned.length === 0) return 'no PVC needed it';
      // The last save records the old volumes as abandoned.
      await savePvs(work, listSavedPvs(work, memory), context);
      const details = await machine.revert(returned);
      machine.throwIfFailed(returned.filter((set) => !machine.getState(set).isReverted));
      return `${describePvcs(returned)} moved back; ${formatList(details)}`;
    },
  };
}
