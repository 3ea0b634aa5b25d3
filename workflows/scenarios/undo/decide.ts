/** Plans an undo, or says why there can be none. Pure. */

import type { LostObject, UndoRecord } from '../../../activities/undo/contract.ts';
import { createRerun, formatStartCommand } from '../../../contracts/recovery/advice.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { PlanDraft, Verdict } from '../../../contracts/recovery/plan.ts';
import { describeObject, formatList, formatTime, plural } from '../../../lib/text.ts';
import { refuse } from '../../engine/scenario.ts';
import { checkSet } from '../../shared/volumes/rules.ts';
import type { UndoInput } from './contract.ts';
import type { UndoFacts, UndoPlanData } from './model.ts';
import { explainNotOffered, groupPvcs, namePvc, type PlannedPvc, type PvcGroup, toSet } from './sets.ts';

export function decide(
  { input, settings }: Admitted<UndoInput>,
  { record, pvcs, overwritten }: UndoFacts,
  now: number,
): Verdict<UndoPlanData> {
  if (record === null) return refuseUnknown(input);
  if (pvcs.length === 0) return refuseUndo(input, record, explainNoVolumes(record));

  const groups = groupPvcs(pvcs, record.volumes, now);
  const blocked = groups.filter(({ obstacles }) => obstacles.length > 0);
  const returning = groups.flatMap(({ planned, obstacles }) =>
    obstacles.length === 0 && planned.length > 0 ? [planned] : [],
  );
  const planned = returning.flat();
  // The objects belong to all the data, so they return only with all of it.
  const hasObjects = overwritten.objects.length > 0;
  if (blocked.length > 0 && (hasObjects || planned.length === 0))
    return refuseUndo(
      input,
      record,
      blocked.flatMap(({ obstacles }) => obstacles),
    );
  if (planned.length === 0)
    return {
      kind: 'nothing-to-do',
      code: 'already-undone',
      message: `${input.recovery} is already undone`,
      notes: describeKept(overwritten.objects.map(describeObject)),
    };
  const secrets = input.changedSecrets === 'keep' ? [] : listNeededSecrets(overwritten.lost, planned);
  if (secrets.length > 0) return refuseWithoutSecrets(input, secrets);

  const work: UndoPlanData = {
    cluster: input.cluster,
    region: settings.region,
    bucket: settings.artefactBucket,
    sources: record.sources,
    sets: hasObjects ? [toSet(planned, overwritten.clients.workloads)] : returning.map((own) => toSet(own)),
    objects: overwritten.objects,
    releases: overwritten.releases,
    notes: [...blocked.map(describeBlocked), ...describeKept(overwritten.lost.map(describeLost))],
  };
  const reason = `${input.recovery} replaced ${plural(record.volumes.length, 'volume')} at ${formatTime(record.startedAt)}`;
  const doubts = [...listDoubts(work, planned), ...overwritten.clients.doubts];
  return { kind: 'proceed', reason, work, draft: draftPlan(work, planned, doubts, { since: record.startedAt, now }) };
}

function refuseUnknown({ cluster, recovery, run }: UndoInput): Verdict<never> {
  return refuse(
    'undo-impossible',
    `cluster ${cluster} has no report of ${recovery}${run ? ` with the run id ${run}` : ''}`,
    'Use the full workflow id of a finished recovery. If it was terminated or could not save its report, bind each old volume with `rekindle recover pvc NAME --volume-id ID --force`.',
  );
}

function explainNoVolumes({ volumes }: UndoRecord): string[] {
  if (volumes.length === 0) return ['its report lists no replaced volume'];
  const unbindable = volumes.filter(({ oldVolumeId }) => !oldVolumeId?.startsWith('vol-'));
  return (unbindable.length > 0 ? unbindable : volumes).map(explainNotOffered);
}

function refuseUndo(
  { recovery }: UndoInput,
  { otherActions, volumes }: UndoRecord,
  causes: readonly string[],
): Verdict<never> {
  const refusal = refuse('undo-impossible', `${recovery} cannot be undone: ${formatList(causes)}`);
  if (otherActions.length === 0) return refusal;
  const commands = otherActions.map(formatStartCommand).join('; ');
  const next = volumes.length === 0 ? `To revert its changes, run: ${commands}` : `Run this first: ${commands}`;
  return { ...refusal, next, nextActions: otherActions };
}

/** The old data may open only with the previous content of these Secrets. */
function listNeededSecrets(lost: readonly LostObject[], planned: readonly PlannedPvc[]): LostObject[] {
  const consumers = new Set(planned.flatMap(({ facts }) => facts.cluster.consumers.map(({ uid }) => uid)));
  return lost.filter(({ readers }) => readers.some((uid) => consumers.has(uid)));
}

function refuseWithoutSecrets(input: UndoInput, secrets: readonly LostObject[]): Verdict<never> {
  const action = createRerun('undo', input, { changedSecrets: 'keep' });
  const refusal = refuse(
    'undo-impossible',
    `the old data may need Secrets that the recovery overwrote: ${formatList(secrets.map(describeLost))}`,
    `Apply the Secrets and workloads as they were before the recovery, then run: ${formatStartCommand(action)}`,
  );
  return { ...refusal, nextActions: [action] };
}

function describeLost(object: LostObject): string {
  return `${describeObject(object)} (${object.cause})`;
}

function describeBlocked({ planned, obstacles }: PvcGroup): string {
  const others = planned.map(({ recorded }) => namePvc(recorded));
  return `Not undone: ${formatList(obstacles)}${others.length > 0 ? `, so PVC ${formatList(others)} stays too` : ''}`;
}

function describeKept(objects: readonly string[]): string[] {
  return objects.length === 0 ? [] : [`These objects keep their current content: ${formatList(objects)}`];
}

function listDoubts({ sets, notes }: UndoPlanData, planned: readonly PlannedPvc[]): string[] {
  const consumers = planned.flatMap(({ facts }) => facts.cluster.consumers);
  // Each PVC's own plan has the risks of the stop that it foresaw.
  const restarted = new Set(
    planned.flatMap(({ work }) => work.workloads.flatMap(({ pod, workload }) => (pod ? workload.uid : []))),
  );
  const holds = sets.flatMap((set) => set.holds.filter(({ pod, workload }) => !pod && restarted.has(workload.uid)));
  const replacedAgain = planned.flatMap(({ recorded, facts: { ec2Volume } }) =>
    ec2Volume === null || ec2Volume.volumeId === recorded.volumeId
      ? []
      : `PVC ${namePvc(recorded)} got ${ec2Volume.volumeId} after that recovery, and loses it too`,
  );
  return [
    ...replacedAgain,
    ...notes,
    ...planned.flatMap(({ draft }) => draft.approvalBecause ?? []),
    ...checkSet({ holds, consumers, isServing: true }).flatMap((one) => (one.needsApproval ? one.message : [])),
  ];
}

function draftPlan(
  { objects, releases }: UndoPlanData,
  planned: readonly PlannedPvc[],
  doubts: readonly string[],
  { since, now }: { readonly since: string; readonly now: number },
): PlanDraft {
  const names = formatList(planned.map(({ recorded }) => namePvc(recorded)));
  const withObjects = objects.length === 0 ? '' : `, and restore ${plural(objects.length, 'overwritten object')}`;
  return {
    summary: `Return PVC ${names} to the previous ${planned.length === 1 ? 'volume' : 'volumes'}${withObjects}`,
    items: [
      ...planned.map(({ recorded }) => `PVC ${namePvc(recorded)}: ${recorded.oldVolumeId}`),
      ...objects.map(describeObject),
      ...releases.map(({ namespace, name, revision }) => `Helm release ${namespace}/${name}: revision ${revision}`),
    ],
    recoveryPoint: {
      seconds: Math.max(0, Math.round((now - Date.parse(since)) / 1000)),
      basis: 'all writes to the recovered volumes',
    },
    preconditions: planned.flatMap(({ recorded, draft }) =>
      draft.preconditions.flatMap((one) => (one.met ? [] : { ...one, name: `PVC ${namePvc(recorded)}: ${one.name}` })),
    ),
    warnings: [...new Set(planned.flatMap(({ draft }) => draft.warnings))],
    approvalBecause: [
      'the writes since the recovery remain only on the current volumes, which are kept',
      ...new Set(doubts),
    ].join('; '),
  };
}
