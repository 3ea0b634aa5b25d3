/** Steps of the direct engine. Each batch is one activity, so a worker crash repeats at most one batch. */

import { CancellationScope, CancelledFailure, condition } from '@temporalio/workflow';
import type { DirectInput } from '../../../activities/restore/core/contract.ts';
import { duration, plural } from '../../../lib/text.ts';
import type { ScenarioContext, Step, StepUndo } from '../../engine/scenario.ts';
import { applyObjects, linkOwners, takeBackCreated } from '../../shared/velero/proxies.ts';
import { listCreatedVolumes } from './claim-data/sets.ts';
import type {
  ApplyProgress,
  CommonRestorePlanData,
  DirectPlanData,
  RestorePlanData,
  RestoreStepState,
} from './model.ts';
import { locateList } from './model.ts';
import { directName } from './restore-object.ts';

/** A few seconds of work: short enough to pause quickly, and about 100 history events for 100,000 objects. */
const batchSize = 2_000;
/** Measured on two cores shared with the API server. */
const objectsPerSecond = 250;

export function buildListInput(
  { cluster, region, artefactBucket, list }: CommonRestorePlanData,
  { recoveryId, workflowId }: ScenarioContext,
) {
  return { cluster, list, lists: { region, bucket: artefactBucket }, recoveryId, workflowId };
}

export function directInput(
  work: RestorePlanData,
  { priorities }: Pick<DirectPlanData, 'priorities'>,
  context: ScenarioContext,
): DirectInput {
  const { veleroNamespace, backup, store, content = '', namespaceMapping } = work;
  return {
    ...{ ...buildListInput(work, context), veleroNamespace, backup, content, namespaceMapping, priorities },
    ...(store !== undefined && { store }),
  };
}

export function applyStep(
  work: RestorePlanData,
  direct: DirectPlanData,
  memory: RestoreStepState,
  context: ScenarioContext,
): Step {
  return {
    id: 'apply-objects',
    label: 'Restore the objects',
    title:
      work.existing === 'keep'
        ? 'Create the missing objects'
        : 'Create the missing objects, and overwrite those that differ',
    target: `${plural(direct.objects, 'object')} in ${work.cluster}`,
    effect: 'create',
    expectedSeconds: 2 + Math.ceil(direct.objects / objectsPerSecond),
    // Skipping would leave the objects that were deleted for recreation missing.
    skippable: work.recreated === 0,
    undo: createApplyUndo(work, direct, memory, context),
    run: () => applyAll(work, direct, memory, context),
  };
}

/** Tries the rejected objects again. The others are found as they are. */
export async function applyAgain(
  work: RestorePlanData,
  memory: RestoreStepState,
  context: ScenarioContext,
): Promise<void> {
  if (work.direct === undefined || memory.applied === undefined) return;
  const again = { ...memory, applied: { position: 0, lists: memory.applied.lists, created: 0, changed: 0, failed: 0 } };
  await applyAll(work, work.direct, again, context);
  memory.applied = { ...again.applied, changed: Math.max(again.applied.changed, memory.applied.changed) };
}

async function applyAll(
  work: RestorePlanData,
  direct: DirectPlanData,
  memory: RestoreStepState,
  context: ScenarioContext,
): Promise<string> {
  const applied: ApplyProgress = memory.applied ?? { position: 0, lists: [], created: 0, changed: 0, failed: 0 };
  memory.applied = applied;
  const made = listCreatedVolumes(work, memory);
  applied.volumes ??= Object.keys(made).length;
  const { modifiers, existing, keepNodePorts = false, restoreStatus } = work;
  const began = { at: Date.now(), position: applied.position };
  while (applied.position < direct.objects) {
    if (context.paused()) {
      context.report(`paused after ${applied.position} of ${direct.objects} objects`);
      await condition(() => !context.paused());
    }
    const count = Math.min(batchSize, direct.objects - applied.position);
    const part = await applyObjects({
      ...directInput(work, direct, context),
      restoreName: directName(context.recoveryId),
      ...{ modifiers, existing, keepNodePorts, from: applied.position, count },
      ...(restoreStatus !== undefined && { restoreStatus }),
      ...(direct.volumes !== undefined && { made }),
    });
    if (part.list !== null) applied.lists.push(part.list);
    const cancelled = CancellationScope.current().consideredCancelled;
    // A worker that shuts down returns an unfinished batch. The next attempt skips the finished objects.
    if (part.done < count && !cancelled) continue;
    applied.created += part.created;
    applied.changed += part.changed;
    applied.failed += part.failed;
    if (part.done < count)
      throw new CancelledFailure(`cancelled after ${plural(applied.position + part.done, 'object')}`);
    applied.position += count;
    context.report(describeProgress(applied, direct.objects, began, Date.now()));
  }
  const { created, changed, failed } = applied;
  return `${created} created, ${changed} updated${failed === 0 ? '' : `, ${failed} rejected (listed by the verification)`}`;
}

/** Estimates the remaining time from the rate so far. Pure. */
export function describeProgress(
  { position, failed }: Pick<ApplyProgress, 'position' | 'failed'>,
  objects: number,
  began: { readonly at: number; readonly position: number },
  now: number,
): string {
  const rate = (position - began.position) / Math.max(1, now - began.at);
  const seconds = Math.ceil((objects - position) / rate / 1000);
  const refused = failed === 0 ? '' : `, ${failed} rejected`;
  return `${position} of ${objects} objects${refused}${position < objects ? `, about ${duration(seconds)} left` : ''}`;
}

function createApplyUndo(
  work: RestorePlanData,
  { onCancel: way }: DirectPlanData,
  memory: RestoreStepState,
  context: ScenarioContext,
): StepUndo {
  return {
    kind: 'revert',
    title:
      way === 'take-back'
        ? 'Delete the created objects that have not been modified since'
        : 'List the created objects and leave them in place',
    run: async () => {
      const { applied } = memory;
      if (applied === undefined) return 'nothing was created';
      const input = { ...buildListInput(work, context), restoreName: directName(context.recoveryId), way };
      const result = await takeBackCreated({ ...input, applied: applied.lists });
      const { removed, left, samples, silences, list } = result;
      applied.left = left;
      const changed =
        applied.changed === 0 || work.savesUpdated ? '' : `; ${plural(applied.changed, 'updated object')} not reverted`;
      const unchecked = silences.length === 0 ? '' : `; not checked: ${silences.join('; ')}`;
      const gone = `${removed} deleted`;
      if (left === 0 && changed === '' && unchecked === '') return gone;
      const where = list === null ? '' : `; full list: ${locateList(list)}`;
      const there = left === 0 ? '' : `, ${plural(left, 'object')} left in place: ${samples.join(', ')}${where}`;
      return { left: `${gone}${there}${changed}${unchecked}` };
    },
  };
}

export function ownersStep(work: RestorePlanData, direct: DirectPlanData, context: ScenarioContext): Step {
  return {
    id: 'link-owners',
    title: 'Restore ownerReferences',
    target: `${plural(direct.owned, 'object')} in ${work.cluster}`,
    effect: 'change',
    expectedSeconds: 1 + Math.ceil(direct.owned / objectsPerSecond),
    skippable: true,
    undo: null,
    run: () => linkOwners(directInput(work, direct, context)),
  };
}
