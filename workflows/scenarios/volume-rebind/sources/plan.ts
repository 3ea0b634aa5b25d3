/** Plans a restore from a copy of the PVC in Velero or Kasten K10. Pure. */

import type { Staging } from '../../../../activities/volume-staging/contract.ts';
import { getAttributesClassName, getClassParameters } from '../../../../contracts/ebs-volume-types.ts';
import type { Verdict } from '../../../../contracts/recovery/plan.ts';
import { fieldsOf } from '../../../../lib/objects.ts';
import { formatTime } from '../../../../lib/text.ts';
import { refuse } from '../../../engine/scenario.ts';
import { claimToCreate } from '../../../shared/volumes/claim-object.ts';
import { checkStagingPermissions } from '../../../shared/volumes/stage-copy.ts';
import type { PreparedPlan } from '../claim-plan.ts';
import {
  getClaimLifecycle,
  listPlacementDoubts,
  preparePlan,
  warnOfDroppedOwners,
  warnOfKeptVolume,
} from '../claim-plan.ts';
import { computeRecoveryPoint, draftPlan, unreadWarnings } from '../draft.ts';
import { classifyLoss } from '../ebs/source-choice.ts';
import type { CopyPlanData, PointOf, RebindFacts, RebindPlanData, RebindRequest, Refusal } from '../model.ts';
import { claimTarget } from '../model.ts';
import { nameOverride } from '../options.ts';

/** Risks that require approval unless the backup was named. */
const weaknesses = {
  files: 'files were copied one by one, and may be inconsistent if the application was writing',
  moved: null,
  kasten: 'K10 does not report whether the restore point contains the PVC’s data or only its definition',
} as const;

interface PreparedCopy extends PreparedPlan {
  readonly isLost: boolean;
  readonly zones: readonly string[];
  readonly volume: NonNullable<Staging['volume']>;
}

/** What the restore of any copy needs. The message of a refusal continues a sentence about the copy. */
export function prepareCopy(request: RebindRequest, facts: RebindFacts): PreparedCopy | Refusal {
  const { cluster: observed, ec2Volume } = facts;
  const { volume } = observed;
  const isLost = classifyLoss(ec2Volume, volume?.zone ?? null).kind === 'lost';
  if (!request.input.force && (volume !== null || ec2Volume !== null) && !isLost)
    return refuse('volume-state-unknown', 'the loss of its volume cannot be confirmed');
  const found = preparePlan(request, facts, null);
  if (found.kind === 'refuse' && found.code !== 'definition-unknown') return found;
  const spec = found.kind === 'refuse' ? undefined : found.definition.spec;
  const { accessModes = [], storageClassName, volumeMode, resources, selector } = spec ?? {};
  const storage = resources?.requests?.storage;
  if (found.kind === 'refuse' || storage === undefined)
    return refuse('definition-unknown', 'no definition of the PVC was found');
  if (volumeMode === 'Block') return refuse('driver-unsupported', 'a raw block volume needs namespace-restore');
  // A scratch PVC would bind any available PV instead, and overwrite its data.
  if (!storageClassName || selectsVolume(selector))
    return refuse('driver-unsupported', 'it selects its PV by name or label: use namespace-restore');
  const zones = observed.zones
    .filter(({ zone, fittingNodes, conflict }) => fittingNodes > 0 && (!conflict || zone === observed.volume?.zone))
    .map(({ zone }) => zone);
  if (zones.length === 0 && observed.zones.length > 0) return refuse('no-schedulable-zone', 'no node can run its pods');

  return { ...found, isLost, zones, volume: { storage, accessModes, storageClassName } };
}

export function planToolCopy(
  request: RebindRequest,
  facts: RebindFacts,
  { copy: { from, takenAt }, label = '', doubt, isNamed, delaySeconds = 0 }: PointOf<'tool-copy'>,
  now: number,
): Verdict<RebindPlanData> {
  const { input } = request;
  const { claim, volume, attributesClasses: classes } = facts.cluster;
  const found = prepareCopy(request, facts);
  if (found.kind === 'refuse') return found;
  const className = getAttributesClassName(found.definition);
  // The scratch PVC would wait for a class that does not exist.
  const isClassMissing =
    className !== undefined && classes !== undefined && !classes.unreadable && !getClassParameters(classes, className);
  const like = found.work.workloads.find(({ workload }) => workload.kind !== 'Pod' && !workload.operator);
  const staging = {
    ...{ claim: input.pvc, from, zones: found.zones, like: like?.workload ?? null },
    volume: {
      ...found.volume,
      ...(className !== undefined && !isClassMissing && { volumeAttributesClassName: className }),
    },
  };
  const work: CopyPlanData = {
    ...{ ...found.work, claimUid: null, volumeObject: null, dataFrom: takenAt },
    newClaim: {
      desired: claimToCreate(found.definition, { volumeName: 'filled-by-the-recovery' }),
      replaceUid: claim?.uid ?? null,
    },
    undoClaim:
      claim === null || getClaimLifecycle(claim) === 'going'
        ? null
        : claimToCreate(found.definition, claim.volumeName === null ? {} : { volumeName: claim.volumeName }),
    lostVolume: found.isLost ? (volume?.name ?? null) : null,
    source: { kind: 'tool-copy', label, staging, seconds: delaySeconds },
  };
  const notes = [doubt ?? [], weaknesses[from.kind] ?? []].flat();
  const draft = draftPlan({
    ...{ ...found.draft, driver: null, deleted: { volume: null, claim }, formerPolicy: null },
    summary: `Restore ${claimTarget(work)} from ${label} to a new volume`,
    recoveryPoint: computeRecoveryPoint(label, takenAt, now),
    conditions: facts.missingRights ? [checkStagingPermissions(facts.missingRights)] : [],
    doubts: [...(isNamed ? [] : notes), ...listPlacementDoubts(facts.cluster)],
    warnings: [
      ...notes,
      `the PVC is ${claim === null ? '' : 'deleted and '}recreated from ${found.basis}; its uid changes, and its new PV has the reclaim policy Retain`,
      from.kind === 'files'
        ? `if StorageClass ${found.volume.storageClassName} has an available PV, the files are written to it, so it must be empty`
        : null,
      isClassMissing
        ? `VolumeAttributesClass ${className} does not exist: the new volume gets the performance of its StorageClass`
        : null,
      warnOfDroppedOwners(found.definition),
      warnOfKeptVolume(facts.cluster),
      input.force ? `${nameOverride(input)} is set, so the current data is treated as lost` : null,
      ...unreadWarnings(facts),
    ],
  });
  return { kind: 'proceed', reason: `${label}, taken at ${formatTime(takenAt)}`, work, draft };
}

/** Ignores the selector that Velero leaves on PVCs restored from moved data. */
function selectsVolume(selector: unknown): boolean {
  const { matchLabels, matchExpressions } = fieldsOf(selector);
  return (
    matchExpressions !== undefined || Object.keys(fieldsOf(matchLabels)).some((key) => !key.startsWith('velero.io/'))
  );
}
