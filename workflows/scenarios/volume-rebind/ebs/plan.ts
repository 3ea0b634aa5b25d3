import type { KubernetesDefinition } from '../../../../activities/kubernetes/api/objects.ts';
import { dataTime } from '../../../../contracts/backup-tools.ts';
import { chooseZone, keepVolumeZone } from '../../../../contracts/choose-zone.ts';
import { describeColdVolume } from '../../../../contracts/ebs-timing.ts';
import { subdomain } from '../../../../contracts/names.ts';
import type { PlanDraft, Verdict } from '../../../../contracts/recovery/plan.ts';
import { flags } from '../../../engine/flags.ts';
import { claimToCreate } from '../../../shared/volumes/claim-object.ts';
import { getClaimLifecycle, preparePlan, warnOfDroppedOwners } from '../claim-plan.ts';
import { computeRecoveryPoint, draftPlan, unreadWarnings } from '../draft.ts';
import type { DataSource, EbsPlanData, RebindFacts, RebindPlanData, RebindRequest } from '../model.ts';
import { nameOverride } from '../options.ts';
import { computeFormerLoss } from '../restore-points/former-volumes.ts';
import { savedVolume } from '../storage.ts';
import { assembleVolume } from './assemble-volume.ts';
import { listOwnReleasedPvs } from './choose-source.ts';
import { listTaggedPvNames } from './choose-volume.ts';
import { describeHealth } from './impaired.ts';
import { listClusterTagNames } from './other-volumes.ts';
import type { FoundSource } from './source-choice.ts';
import { classifyLoss } from './source-choice.ts';

/** Plans a new EBS volume from a snapshot, or rebinds the existing volume if only the PV or PVC was deleted. Pure. */
export function planEbs(
  admitted: RebindRequest,
  facts: RebindFacts,
  driver: string,
  chosen: FoundSource,
  now: number,
): Verdict<RebindPlanData> {
  const { input, settings } = admitted;
  const { namespace, pvc } = input;
  const { claim, volume, zones, csiDrivers } = facts.cluster;
  const target = `PVC ${namespace}/${pvc}`;
  const lifecycle = getClaimLifecycle(claim);
  const { own, snapshot, loss } = chosen;
  const sizeGiB = snapshot?.sizeGiB ?? own?.shape?.sizeGiB ?? null;
  const found = preparePlan(admitted, facts, sizeGiB);
  if (found.kind === 'refuse') return found;
  // The PV of a deleted PVC binds the pod to its zone, too.
  const [siblingZone] = (facts.siblings ?? []).flatMap((one) => one.facts.cluster.volume?.zone ?? []);
  const originalZone = volume?.zone ?? own?.zone ?? siblingZone ?? null;
  const placed =
    chosen.kind === 'volume'
      ? keepVolumeZone(zones, own?.zone ?? '', input.zone ?? null)
      : chooseZone(zones, originalZone, input.zone ?? null);
  if (placed.kind === 'refused')
    return { kind: 'refuse', code: 'no-schedulable-zone', message: `${target}: ${placed.message}` };
  const { zone } = placed;

  const name = choosePvName(facts, namespace, pvc, chosen);
  const assembled = assembleVolume(
    {
      cluster: input.cluster,
      clusterNames: listClusterTagNames(admitted, facts),
      awsClusterName: settings.awsClusterName,
      namespace,
      claimName: pvc,
      name,
      zone,
      driver,
      snapshot: snapshot,
      definition: found.definition,
      initializationRateMiBps: input.initializationRateMiBps ?? null,
    },
    { ...facts, ec2Volume: own },
  );
  const { volumeObject, smallerRequest, attributes } = assembled;
  const source = completeSource(assembled.source, chosen, settings.snapshotCopies?.completionMinutes);
  const { dataFrom, recoveryPoint } = dateSource(chosen, now);
  const keeps = lifecycle === 'bound' || lifecycle === 'never-bound';
  const isAttached = ({ instanceId }: { readonly instanceId: string }): boolean =>
    own?.attachments.some((one) => one.instanceId === instanceId) ?? false;
  const isCurrent = flags.readsPvCreationTime.isOn(volume);
  const isOther = snapshot === null && isCurrent && own?.volumeId !== facts.ec2Volume?.volumeId;
  const attachedTo = isOther ? (facts.volumeUsers?.nodes ?? []).filter(isAttached).map((node) => node.name) : [];
  const isFull = zone !== originalZone && zones.some((one) => one.zone === zone && one.shortage);
  const mayStrand = snapshot === null ? isOther : isFull || (isCurrent && placed.moved);
  const zoneDoubt = mayStrand ? placed.warning : null;
  const released = (source.kind === 'ebs-volume' ? listOwnReleasedPvs(input, facts, source.volumeId) : []).flatMap(
    (one) => (one.released ? { ...one.released, name: one.name } : []),
  );
  const work: EbsPlanData = {
    ...found.work,
    save: [...found.work.save, ...released.map(({ definition }) => definition)],
    ...(released.length > 0 && { releasedPvs: released.map((one) => ({ name: one.name, uid: one.uid })) }),
    claimUid: keeps ? (claim?.uid ?? null) : null,
    newClaim: keeps
      ? null
      : {
          desired: claimToCreate(found.definition, {
            volumeName: name,
            ...(smallerRequest !== null && { storage: smallerRequest }),
          }),
          replaceUid: claim?.uid ?? null,
        },
    undoClaim: null,
    volumeObject,
    source,
    ...(attachedTo.length > 0 && { attachedTo }),
    ...(zoneDoubt !== null && { mayStayPending: true }),
    ...(attributes !== undefined && { attributes }),
    dataFrom,
  };
  const draft = draftPlan({
    ...found.draft,
    summary: summarizePlan(target, source, assembled.basis, placed),
    recoveryPoint,
    doubts: chosen.doubts.concat(zoneDoubt ?? []),
    conditions: (chosen.kind === 'snapshot' && chosen.conditions) || [],
    driver: { name: driver, installed: csiDrivers.includes(driver) },
    rehearsal: facts.rehearsal,
    fetches: 'fetch' in source,
    deleted: { volume, claim: keeps ? null : claim },
    formerPolicy: volume?.reclaimPolicy ?? null,
    warnings: [
      ...chosen.warnings,
      placed.warning,
      placed.moved ? `the volume moves from zone ${originalZone} to ${zone}: ${placed.reason}` : null,
      keeps ? null : `the PVC is recreated from ${found.basis}; its uid changes`,
      keeps ? null : warnOfDroppedOwners(found.definition),
      loss.kind !== 'lost' && input.force && !admitted.returnsWith && (!('fresh' in source) || source.fresh?.replica)
        ? warnOfOverride(input, (isOther ? classifyLoss(facts.ec2Volume, null) : loss).basis)
        : null,
      own?.health?.status === 'impaired' ? `${describeHealth(own)}; it is kept for inspection` : null,
      ...released.map((one) => warnOfReleasedPv(one.name, name)),
      ...assembled.warnings,
      ...unreadWarnings(facts),
    ],
  });
  // If nothing is left to save, the new PVC takes the lineage to the bucket.
  const save =
    work.save.length === 0 && work.newClaim !== null && facts.savedRecord
      ? [work.newClaim.desired as KubernetesDefinition]
      : work.save;
  return { kind: 'proceed', reason: chosen.reason, work: { ...work, save }, draft };
}

function dateSource(
  chosen: FoundSource,
  now: number,
): Pick<EbsPlanData, 'dataFrom'> & Pick<PlanDraft, 'recoveryPoint'> {
  const keepAll = (basis: string): ReturnType<typeof dateSource> => ({
    dataFrom: 'now',
    recoveryPoint: { seconds: 0, basis },
  });
  if (chosen.kind === 'snapshot') {
    if (chosen.fresh) return keepAll('the snapshot is taken after the pods have stopped');
    const time = dataTime(chosen.snapshot);
    return { dataFrom: time ?? 'unknown', recoveryPoint: computeRecoveryPoint(chosen.snapshot.snapshotId, time, now) };
  }
  const { former, binned, loss } = chosen;
  if (former === undefined) return keepAll(binned ? loss.basis : `the volume still exists: ${loss.basis}`);
  return { dataFrom: former.isUndated ? 'unknown' : former.time, recoveryPoint: computeFormerLoss(former, now) };
}

export function warnOfOverride(input: RebindRequest['input'], state: string): string {
  return `${nameOverride(input)} is set, so the current data is treated as lost; ${state}; that volume is not changed or deleted`;
}

/** Adds what must happen before the volume exists. */
function completeSource(
  source: EbsPlanData['source'],
  chosen: FoundSource,
  completionMinutes?: number,
): EbsPlanData['source'] {
  if (source.kind === 'ebs-volume') return 'binned' in chosen ? { ...source, undelete: true } : source;
  if (chosen.kind !== 'snapshot') return source;
  const { fetch: kind, fresh, snapshot } = chosen;
  const { snapshotId, encrypted, kmsKeyId = null } = source.volume;
  if (kind === 'unarchive') return { ...source, fetch: { kind, snapshotId } };
  if (kind === 'copy')
    return {
      ...source,
      fetch: {
        kind,
        snapshotId,
        fromRegion: snapshot.region,
        encrypted,
        kmsKeyId,
        ...(completionMinutes && { completionMinutes }),
      },
    };
  return { ...source, ...(fresh && { fresh }) };
}

/** Fast Snapshot Restore initializes the volume at once, while its credits last. Given a rate too, EC2 uses the rate. */
export function describeFastRestore(
  source: DataSource,
  fastZones: readonly string[] = [],
): Pick<PlanDraft, 'initialization'> {
  if (source.kind !== 'ebs-snapshot' || !fastZones.includes(source.volume.zone)) return {};
  return { initialization: { ...describeColdVolume({ sizeGiB: source.volume.sizeGiB, rateMiBps: null }), seconds: 0 } };
}

/** A surviving PVC names its PV, so that name must be kept. Otherwise the old name is reused if known. */
function choosePvName(facts: RebindFacts, namespace: string, pvc: string, source: FoundSource): string {
  const { claim, volume } = facts.cluster;
  const { own, snapshot } = source;
  const mark = (snapshot?.snapshotId ?? own?.volumeId ?? '').replace(/^(snap|vol)-/, '');
  if (facts.replacedPv !== undefined) return `${facts.replacedPv.name.slice(0, 230)}-${mark.slice(-8)}`;
  const known = volume?.name ?? claim?.volumeName ?? savedVolume(facts.saved)?.metadata.name;
  if (known) return known;
  if (claim !== null) return `pvc-${claim.uid}`;
  const tagged = listTaggedPvNames(snapshot ?? own ?? { tags: {} }).find((tag) => subdomain.accepts(tag));
  return tagged ?? `rekindle-${namespace}-${pvc}-${mark}`.slice(0, 253);
}

function summarizePlan(
  target: string,
  source: EbsPlanData['source'],
  basis: string | null,
  { zone, reason }: { readonly zone: string; readonly reason: string },
): string {
  if (source.kind === 'ebs-volume') {
    return source.undelete
      ? `Restore EBS volume ${source.volumeId} from the Recycle Bin, and rebind ${target} to it`
      : `Rebind ${target} to its existing EBS volume ${source.volumeId}`;
  }
  const { snapshotId, type, sizeGiB } = source.volume;
  const { replica, volumeId } = source.fresh ?? {};
  const from = source.fresh
    ? `a fresh snapshot of ${replica ? `the replica's PVC ${replica.name}` : volumeId}`
    : snapshotId;
  return `Restore ${target} from ${from} to a new ${sizeGiB} GiB ${type} EBS volume in ${zone} (${reason}; volume type from ${basis})`;
}

export function warnOfReleasedPv(released: string, successor: string): string {
  return `Released PV ${released} is deleted once PV ${successor} has its volume`;
}
