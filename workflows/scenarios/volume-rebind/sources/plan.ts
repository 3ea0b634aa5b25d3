/** Plans a restore from a copy of the PVC in Velero or Kasten K10. Pure. */

import type { ClaimCopy } from '../../../../activities/volume-staging/contract.ts';
import { getAttributesClassName, getClassParameters } from '../../../../contracts/ebs-volume-types.ts';
import { quantityBytes } from '../../../../contracts/quantity.ts';
import type { Admitted } from '../../../../contracts/recovery/input.ts';
import type { Verdict } from '../../../../contracts/recovery/plan.ts';
import type { RefusalCode } from '../../../../errors/codes.ts';
import { fieldsOf } from '../../../../lib/objects.ts';
import { formatTime } from '../../../../lib/text.ts';
import { claimToCreate } from '../../../shared/volumes/claim-object.ts';
import { checkStagingPermissions, stagingSeconds } from '../../../shared/volumes/stage-copy.ts';
import {
  definitionsToSave,
  findClaimDefinition,
  findDatabase,
  getClaimLifecycle,
  getOldVolume,
  warnOfDroppedOwners,
} from '../claim-plan.ts';
import type { VolumeRebindInput } from '../contract.ts';
import { computeRecoveryPoint, draftPlan, unreadWarnings } from '../draft.ts';
import { describeVolume } from '../ebs/choose-volume.ts';
import { listOtherVolumes } from '../ebs/other-volumes.ts';
import { classifyLoss } from '../ebs/source-choice.ts';
import type { CopyPlanData, RebindFacts } from '../model.ts';
import { nameOverride } from '../options.ts';
import { quiesce } from '../quiesce.ts';
import type { SourcePlan } from './offer.ts';

type Refusal = Extract<Verdict<never>, { kind: 'refuse' }>;

const labels = {
  files: 'Velero file-system backup',
  moved: 'moved snapshot of Velero backup',
  kasten: 'K10 restore point',
} as const;

/** Risks that require approval unless the backup was named. */
const weaknesses = {
  files: 'files were copied one by one, and may be inconsistent if the application was writing',
  moved: null,
  kasten: 'K10 does not report whether the restore point contains the PVC’s data or only its definition',
} as const;

export function planToolCopy(
  { input, settings }: Admitted<VolumeRebindInput>,
  facts: RebindFacts,
  copy: ClaimCopy,
  now: number,
): SourcePlan | Refusal {
  const { cluster, namespace, pvc, force = false } = input;
  const { cluster: observed, ec2Volume } = facts;
  const { claim, volume, consumers } = observed;
  const { from, takenAt } = copy;
  const label = `${labels[from.kind]} ${copy.name}`;
  const target = `PVC ${namespace}/${pvc}`;
  const refuse = (code: RefusalCode, why: string): Refusal => ({
    kind: 'refuse',
    code,
    message: `${target} is in ${label}, but ${why}`,
  });
  const lost = classifyLoss(ec2Volume, volume?.zone ?? null).kind === 'lost';
  if (!force && (volume !== null || ec2Volume !== null) && !lost)
    return refuse('volume-state-unknown', 'the loss of its volume cannot be confirmed');
  const stop = quiesce(consumers, claim?.accessModes ?? [], claim !== null);
  if (stop.kind === 'impossible') return refuse('workload-not-quiescable', stop.message);
  const found = findClaimDefinition(namespace, pvc, observed, facts.saved, null);
  const { accessModes = [], storageClassName, volumeMode, resources, selector } = found?.definition.spec ?? {};
  const storage = resources?.requests?.storage;
  if (found === null || storage === undefined)
    return refuse('definition-unknown', 'no definition of the PVC was found');
  if (volumeMode === 'Block') return refuse('driver-unsupported', 'a raw block volume needs namespace-restore');
  // A scratch PVC would bind any available PV instead, and overwrite its data.
  if (!storageClassName || selectsVolume(selector))
    return refuse('driver-unsupported', 'it selects its PV by name or label: use namespace-restore');
  const zones = observed.zones.filter(({ fittingNodes }) => fittingNodes > 0).map(({ zone }) => zone);
  if (zones.length === 0 && observed.zones.length > 0) return refuse('no-schedulable-zone', 'no node can run its pods');

  const { workloads } = stop;
  const className = getAttributesClassName(found.definition);
  const classes = observed.attributesClasses;
  // The scratch PVC would wait for a class that does not exist.
  const isClassMissing =
    className !== undefined && classes !== undefined && !classes.unreadable && !getClassParameters(classes, className);
  const volumeAttributesClassName = isClassMissing ? undefined : className;
  const staging = {
    ...{ claim: pvc, from, zones, like: workloads[0]?.workload ?? null },
    volume: {
      storage,
      accessModes,
      ...(storageClassName !== undefined && { storageClassName }),
      ...(volumeAttributesClassName !== undefined && { volumeAttributesClassName }),
    },
  };
  const work: CopyPlanData = {
    ...{ cluster, region: settings.region, bucket: settings.artefactBucket, namespace, claim: pvc, claimUid: null },
    newClaim: {
      desired: claimToCreate(found.definition, { volumeName: 'filled-by-the-recovery' }),
      replaceUid: claim?.uid ?? null,
    },
    undoClaim:
      claim === null || getClaimLifecycle(claim) === 'going'
        ? null
        : claimToCreate(found.definition, claim.volumeName === null ? {} : { volumeName: claim.volumeName }),
    ...{ oldVolume: getOldVolume(observed), volumeObject: null, workloads, dataFrom: takenAt },
    lostVolume: lost ? (volume?.name ?? null) : null,
    ...{ save: definitionsToSave(facts), database: findDatabase(facts) },
    source: {
      kind: 'tool-copy',
      label,
      staging,
      seconds: stagingSeconds(estimateBytes(copy, facts) ?? quantityBytes(storage) ?? 0),
    },
  };
  const doubts = listOwnershipDoubts(copy, facts, force);
  const notes = [...doubts, weaknesses[from.kind] ?? []].flat();
  const draft = draftPlan({
    summary: `Restore ${target} from ${label} to a new volume`,
    recoveryPoint: computeRecoveryPoint(label, takenAt, now),
    targetSeconds: settings.targets.recoveryPointSeconds,
    conditions: facts.missingRights === undefined ? [] : [checkStagingPermissions(facts.missingRights)],
    ...{
      workloads,
      consumers,
      driver: null,
      dryRun: facts.dryRun,
      deleted: { volume: null, claim },
      formerPolicy: null,
    },
    doubts: input.backup === undefined ? notes : [],
    warnings: [
      ...notes,
      `the PVC is ${claim === null ? '' : 'deleted and '}recreated from ${found.basis}; its uid changes, and its new PV has the reclaim policy Retain`,
      from.kind === 'files'
        ? `if StorageClass ${storageClassName} has an available PV, the files are written to it, so it must be empty`
        : null,
      isClassMissing
        ? `VolumeAttributesClass ${className} does not exist: the new volume gets the performance of its StorageClass`
        : null,
      warnOfDroppedOwners(found.definition),
      volume === null
        ? null
        : `the old PV ${volume.name} is kept, Released and with the reclaim policy Retain; delete it when you no longer need it`,
      force ? `${nameOverride(input)} is set, so the current data is treated as lost` : null,
      ...unreadWarnings(facts),
    ],
  });
  return {
    verdict: { kind: 'proceed', reason: `${label}, taken at ${formatTime(takenAt)}`, work, draft },
    certain: doubts.length === 0,
  };
}

/** Ignores the selector that Velero leaves on PVCs restored from moved data. */
function selectsVolume(selector: unknown): boolean {
  const { matchLabels, matchExpressions } = fieldsOf(selector);
  return (
    matchExpressions !== undefined || Object.keys(fieldsOf(matchLabels)).some((key) => !key.startsWith('velero.io/'))
  );
}

/** The largest of Velero's copies, so that an older one never wins by being a little smaller. K10 gives no size. */
function estimateBytes(copy: ClaimCopy, { tools }: RebindFacts): number | null {
  if (copy.from.kind === 'kasten') return null;
  return Math.max(0, ...(tools?.copies ?? []).map(({ from }) => (from.kind === 'kasten' ? 0 : from.sizeBytes)));
}

/** Velero also lists backups of other clusters that share its bucket, and PVC names are reused. */
function listOwnershipDoubts(
  { name, claimUid, takenAt, from }: ClaimCopy,
  facts: RebindFacts,
  force: boolean,
): string[] {
  const { claim, volume } = facts.cluster;
  const own =
    from.kind === 'kasten'
      ? Date.parse(takenAt) >= Date.parse(claim?.createdAt ?? takenAt)
      : claimUid !== null && claimUid === (claim?.uid ?? volume?.claimUid);
  const living = force ? [] : listOtherVolumes(facts, facts.ec2Volume?.volumeId ?? null);
  return [
    ...(own ? [] : [`${name} may contain an earlier PVC of this name, or one from another cluster`]),
    ...living.map((other) => `${describeVolume(other)} exists and may have newer data for the PVC`),
  ];
}
