import type { KubernetesDefinition } from '../../../../activities/kubernetes/api/objects.ts';
import { dataTime } from '../../../../contracts/backup-tools.ts';
import { chooseZone, keepVolumeZone } from '../../../../contracts/choose-zone.ts';
import { describeColdVolume } from '../../../../contracts/ebs-timing.ts';
import { subdomain } from '../../../../contracts/names.ts';
import type { PlanDraft, Verdict } from '../../../../contracts/recovery/plan.ts';
import { flags } from '../../../engine/flags.ts';
import { refuse } from '../../../engine/scenario.ts';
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
  const { claim, volume, csiDrivers } = facts.cluster;
  const target = `PVC ${input.namespace}/${input.pvc}`;
  const found = preparePlan(admitted, facts, chosen.snapshot?.sizeGiB ?? chosen.own?.shape?.sizeGiB ?? null);
  if (found.kind === 'refuse') return found;
  const placed = placeVolume(facts, chosen, input.zone ?? null);
  if (placed.kind === 'refused') return refuse('no-schedulable-zone', `${target}: ${placed.message}`);

  const name = choosePvName(facts, input.namespace, input.pvc, chosen);
  const assembled = describeNewVolume(admitted, facts, chosen, {
    name,
    zone: placed.zone,
    driver,
    definition: found.definition,
  });
  const source = completeSource(assembled.source, chosen, settings.snapshotCopies?.completionMinutes);
  const { dataFrom, recoveryPoint } = dateSource(chosen, now);
  const { attachedTo, zoneDoubt } = checkReachability(facts, chosen, placed);
  const released = source.kind === 'ebs-volume' ? listReleasedPvs(input, facts, source.volumeId) : [];
  const pvc = planPvc(claim, found.definition, name, assembled.smallerRequest);
  const work: EbsPlanData = {
    ...found.work,
    ...pvc,
    save: listSaved([...found.work.save, ...released.map(({ definition }) => definition)], pvc, facts),
    ...(released.length > 0 && { releasedPvs: released.map((one) => ({ name: one.name, uid: one.uid })) }),
    volumeObject: assembled.volumeObject,
    source,
    ...(attachedTo.length > 0 && { attachedTo }),
    ...(zoneDoubt !== null && { mayStayPending: true }),
    ...(assembled.attributes !== undefined && { attributes: assembled.attributes }),
    dataFrom,
  };

  const keepsPvc = pvc.newClaim === null;
  const draft = draftPlan({
    ...found.draft,
    summary: summarizePlan(target, source, assembled.basis, placed),
    recoveryPoint,
    doubts: chosen.doubts.concat(zoneDoubt ?? []),
    conditions: (chosen.kind === 'snapshot' && chosen.conditions) || [],
    driver: { name: driver, installed: csiDrivers.includes(driver) },
    rehearsal: facts.rehearsal,
    fetches: 'fetch' in source,
    deleted: { volume, claim: keepsPvc ? null : claim },
    formerPolicy: volume?.reclaimPolicy ?? null,
    warnings: [
      ...chosen.warnings,
      ...warnOfZone(placed),
      ...(keepsPvc
        ? []
        : [`the PVC is recreated from ${found.basis}; its uid changes`, warnOfDroppedOwners(found.definition)]),
      ...warnOfOldVolume(admitted, facts, chosen, source),
      ...released.map((one) => warnOfReleasedPv(one.name, name)),
      ...assembled.warnings,
      ...unreadWarnings(facts),
    ],
  });
  return { kind: 'proceed', reason: chosen.reason, work, draft };
}

type Placement = ReturnType<typeof chooseZone> & { readonly originalZone: string | null };
type Placed = Exclude<Placement, { readonly kind: 'refused' }>;

/** An existing volume stays in its zone. A new one leaves it only if its pod cannot run there, or if `zone` says so. */
export function placeVolume(
  { cluster: { volume, zones }, siblings = [] }: Pick<RebindFacts, 'cluster' | 'siblings'>,
  { kind, own }: Pick<FoundSource, 'kind' | 'own'>,
  requested: string | null,
): Placement {
  // The PV of a deleted PVC binds the pod to its zone, too.
  const [siblingZone] = siblings.flatMap((one) => one.facts.cluster.volume?.zone ?? []);
  const originalZone = volume?.zone ?? own?.zone ?? siblingZone ?? null;
  const placed =
    kind === 'volume' ? keepVolumeZone(zones, own?.zone ?? '', requested) : chooseZone(zones, originalZone, requested);
  return { ...placed, originalZone };
}

function describeNewVolume(
  request: RebindRequest,
  facts: RebindFacts,
  { own, snapshot }: FoundSource,
  decided: Pick<Parameters<typeof assembleVolume>[0], 'name' | 'zone' | 'driver' | 'definition'>,
): ReturnType<typeof assembleVolume> {
  const { cluster, namespace, pvc: claimName, initializationRateMiBps = null } = request.input;
  const { awsClusterName } = request.settings;
  const clusterNames = listClusterTagNames(request, facts);
  return assembleVolume(
    { ...decided, cluster, clusterNames, awsClusterName, namespace, claimName, snapshot, initializationRateMiBps },
    { ...facts, ec2Volume: own },
  );
}

/** Whether the PVC gets an existing volume other than the one that its PV names. */
function isOtherVolume({ cluster, ec2Volume }: RebindFacts, { own, snapshot }: FoundSource): boolean {
  return snapshot === null && flags.readsPvCreationTime.isOn(cluster.volume) && own?.volumeId !== ec2Volume?.volumeId;
}

/** What may keep the pod from using the volume: the nodes that still have it attached, and a zone without room. */
export function checkReachability(
  facts: RebindFacts,
  chosen: FoundSource,
  { zone, originalZone, moved, warning }: Placed,
): { readonly attachedTo: string[]; readonly zoneDoubt: string | null } {
  const { volume, zones } = facts.cluster;
  if (chosen.snapshot !== null) {
    const isFull = zone !== originalZone && zones.some((one) => one.zone === zone && one.shortage);
    return { attachedTo: [], zoneDoubt: isFull || (moved && flags.readsPvCreationTime.isOn(volume)) ? warning : null };
  }
  if (!isOtherVolume(facts, chosen)) return { attachedTo: [], zoneDoubt: null };
  const instanceIds = chosen.own.attachments.map(({ instanceId }) => instanceId);
  const nodes = (facts.volumeUsers?.nodes ?? []).filter(({ instanceId }) => instanceIds.includes(instanceId));
  return { attachedTo: nodes.map(({ name }) => name), zoneDoubt: warning };
}

type ReleasedPv = NonNullable<ReturnType<typeof listOwnReleasedPvs>[number]['released']> & { readonly name: string };

function listReleasedPvs(input: RebindRequest['input'], facts: RebindFacts, volumeId: string): ReleasedPv[] {
  return listOwnReleasedPvs(input, facts, volumeId).flatMap(({ name, released }) =>
    released ? { ...released, name } : [],
  );
}

type PlannedPvc = Pick<EbsPlanData, 'claimUid' | 'newClaim' | 'undoClaim'>;

/** A PVC that can still bind is kept. Any other is created from `definition`. */
export function planPvc(
  claim: RebindFacts['cluster']['claim'],
  definition: Parameters<typeof claimToCreate>[0],
  volumeName: string,
  smallerRequest: string | null,
): PlannedPvc {
  const lifecycle = getClaimLifecycle(claim);
  const uid = claim?.uid ?? null;
  if (lifecycle === 'bound' || lifecycle === 'never-bound') return { claimUid: uid, newClaim: null, undoClaim: null };
  const desired = claimToCreate(definition, {
    volumeName,
    ...(smallerRequest !== null && { storage: smallerRequest }),
  });
  return { claimUid: null, newClaim: { desired, replaceUid: uid }, undoClaim: null };
}

/** If nothing is left to save, the new PVC takes the lineage to the bucket. */
function listSaved(
  existing: EbsPlanData['save'],
  { newClaim }: PlannedPvc,
  { savedRecord }: RebindFacts,
): EbsPlanData['save'] {
  return existing.length === 0 && newClaim !== null && savedRecord
    ? [newClaim.desired as KubernetesDefinition]
    : existing;
}

function warnOfZone({ warning, moved, originalZone, zone, reason }: Placed): (string | null)[] {
  return [warning, moved ? `the volume moves from zone ${originalZone} to ${zone}: ${reason}` : null];
}

function warnOfOldVolume(
  { input, returnsWith }: RebindRequest,
  facts: RebindFacts,
  chosen: FoundSource,
  source: EbsPlanData['source'],
): (string | null)[] {
  const { own, loss } = chosen;
  const keepsData = 'fresh' in source && !source.fresh?.replica;
  const isOverridden = loss.kind !== 'lost' && input.force && !returnsWith && !keepsData;
  const { basis } = isOtherVolume(facts, chosen) ? classifyLoss(facts.ec2Volume, null) : loss;
  return [
    isOverridden ? warnOfOverride(input, basis) : null,
    own?.health?.status === 'impaired' ? `${describeHealth(own)}; it is kept for inspection` : null,
  ];
}

export function dateSource(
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
