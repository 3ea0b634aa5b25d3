import type { ZoneFit } from '../../../../activities/kubernetes/volumes/contract.ts';
import { dataTime } from '../../../../contracts/backup-tools.ts';
import { subdomain } from '../../../../contracts/names.ts';
import type { Admitted } from '../../../../contracts/recovery/input.ts';
import type { Verdict } from '../../../../contracts/recovery/plan.ts';
import { plural } from '../../../../lib/text.ts';
import { claimToCreate } from '../../../shared/volumes/claim-object.ts';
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
import type { EbsPlanData, RebindFacts, RebindPlanData } from '../model.ts';
import { nameOverride } from '../options.ts';
import { quiesce } from '../quiesce.ts';
import { type StorageRoute, savedVolume } from '../storage.ts';
import { assembleVolume } from './assemble-volume.ts';
import { chooseSource } from './choose-source.ts';
import { listTaggedPvNames } from './choose-volume.ts';
import { describeHealth } from './impaired.ts';
import { listClusterTagNames } from './other-volumes.ts';
import { newestCondition } from './skipped-snapshots.ts';
import type { FoundSource } from './source-choice.ts';

/** Plans a new EBS volume from a snapshot, or rebinds the existing volume if only the PV or PVC was deleted. Pure. */
export function decideEbs(
  admitted: Admitted<VolumeRebindInput>,
  facts: RebindFacts,
  { driver }: Extract<StorageRoute, { kind: 'ebs' }>,
  now: number,
): Verdict<RebindPlanData> {
  const { input, settings } = admitted;
  const { namespace, pvc, force = false } = input;
  const { cluster: observed, saved } = facts;
  const { claim, volume, zones, consumers } = observed;
  const target = `PVC ${namespace}/${pvc}`;
  const lifecycle = getClaimLifecycle(claim);
  const chosen = chooseSource(admitted, facts);
  if (chosen.kind === 'stop') return { ...chosen.verdict, message: `${target}: ${chosen.verdict.message}` };
  const { own, snapshot, loss } = chosen;

  const stop = quiesce(consumers, claim?.accessModes ?? [], lifecycle === 'going');
  if (stop.kind === 'impossible') return { kind: 'refuse', code: 'workload-not-quiescable', message: stop.message };

  const found = findClaimDefinition(namespace, pvc, observed, saved, snapshot?.sizeGiB ?? own?.shape?.sizeGiB ?? null);
  if (found === null) {
    return { kind: 'refuse', code: 'definition-unknown', message: `${target}: no definition of the PVC was found` };
  }
  const originalZone = volume?.zone ?? own?.zone ?? null;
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
  const isBinned = chosen.kind === 'volume' && chosen.binned !== undefined;
  const source: EbsPlanData['source'] =
    isBinned && assembled.source.kind === 'ebs-volume' ? { ...assembled.source, undelete: true } : assembled.source;
  const keeps = lifecycle === 'bound' || lifecycle === 'never-bound';
  const work: EbsPlanData = {
    cluster: input.cluster,
    region: settings.region,
    bucket: settings.artefactBucket,
    namespace,
    claim: pvc,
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
    oldVolume: getOldVolume(observed),
    volumeObject,
    source,
    ...(attributes !== undefined && { attributes }),
    workloads: stop.workloads,
    save: definitionsToSave(facts),
    database: findDatabase(facts),
    dataFrom: snapshot === null ? 'now' : (dataTime(snapshot) ?? 'unknown'),
  };
  const draft = draftPlan({
    summary: summarizePlan(target, source, assembled.basis, placed),
    recoveryPoint:
      snapshot === null
        ? { seconds: 0, basis: isBinned ? loss.basis : `the volume still exists: ${loss.basis}` }
        : computeRecoveryPoint(snapshot.snapshotId, dataTime(snapshot), now),
    doubts: chosen.doubts,
    conditions: chosen.kind === 'snapshot' ? [newestCondition(chosen.passedOver)] : [],
    targetSeconds: settings.targets.recoveryPointSeconds,
    workloads: stop.workloads,
    consumers,
    driver: { name: driver, installed: observed.csiDrivers.includes(driver) },
    rehearsal: facts.rehearsal,
    fetches: facts.fetched !== undefined,
    dryRun: facts.dryRun,
    deleted: { volume, claim: keeps ? null : claim },
    formerPolicy: volume?.reclaimPolicy ?? null,
    warnings: [
      ...chosen.warnings,
      placed.warning,
      placed.moved ? `the volume moves from zone ${originalZone} to ${zone}: ${placed.reason}` : null,
      keeps ? null : `the PVC is recreated from ${found.basis}; its uid changes`,
      keeps ? null : warnOfDroppedOwners(found.definition),
      loss.kind === 'lost'
        ? null
        : force
          ? `${nameOverride(input)} is set, so the current data is treated as lost; ${loss.basis}; that volume is not changed or deleted`
          : null,
      own?.health?.status === 'impaired' ? `${describeHealth(own)}; it is kept for inspection` : null,
      ...assembled.warnings,
      ...unreadWarnings(facts),
    ],
  });
  return { kind: 'proceed', reason: chosen.reason, work, draft };
}

/** A surviving PVC names its PV, so that name must be kept. Otherwise the old name is reused if known. */
function choosePvName(facts: RebindFacts, namespace: string, pvc: string, source: FoundSource): string {
  const { claim, volume } = facts.cluster;
  const known = volume?.name ?? claim?.volumeName ?? savedVolume(facts.saved)?.metadata.name;
  if (known) return known;
  if (claim !== null) return `pvc-${claim.uid}`;
  const { own, snapshot } = source;
  const tagged = listTaggedPvNames(snapshot ?? own ?? { tags: {} }).find((tag) => subdomain.accepts(tag));
  const mark = (snapshot?.snapshotId ?? own?.volumeId ?? '').replace(/^(snap|vol)-/, '');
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
  return `Restore ${target} from ${snapshotId} to a new ${sizeGiB} GiB ${type} EBS volume in ${zone} (${reason}; volume type from ${basis})`;
}

export type ZoneChoice =
  | {
      readonly kind: 'chosen';
      readonly zone: string;
      readonly reason: string;
      readonly moved: boolean;
      /** Why the pods may stay Pending in that zone. */
      readonly warning: string | null;
    }
  | { readonly kind: 'refused'; readonly message: string };

/**
 * Chooses the requested zone even if it has no nodes yet, or else the old zone if the pods can run there, or else the
 * zone with the most suitable nodes. Pure.
 */
export function chooseZone(fits: readonly ZoneFit[], original: string | null, requested: string | null): ZoneChoice {
  if (requested !== null) {
    const moved = original !== null && original !== requested;
    return {
      kind: 'chosen',
      zone: requested,
      reason: 'the requested zone',
      moved,
      warning: warnIfNoNodes(fits, requested),
    };
  }
  const there = fits.find(({ zone }) => zone === original);
  if (there !== undefined && there.fittingNodes > 0) {
    return { kind: 'chosen', zone: there.zone, reason: 'the zone of the lost volume', moved: false, warning: null };
  }
  const best = fits
    .filter(({ fittingNodes }) => fittingNodes > 0)
    .toSorted((left, right) => right.fittingNodes - left.fittingNodes || left.zone.localeCompare(right.zone))[0];
  if (best === undefined)
    return { kind: 'refused', message: `no zone has a node that can run the pods; ${describeZones(fits)}` };
  const count = `${plural(best.fittingNodes, 'node')} there can run the pods`;
  if (original === null) return { kind: 'chosen', zone: best.zone, reason: count, moved: false, warning: null };
  const why = there === undefined ? 'it has no nodes' : there.reasons.join(', ');
  return {
    kind: 'chosen',
    zone: best.zone,
    reason: `${count}, none in ${original}: ${why}`,
    moved: true,
    warning: null,
  };
}

/** An existing volume cannot change its zone. Pure. */
export function keepVolumeZone(
  fits: readonly ZoneFit[],
  zone: string,
  requested: string | null,
): ZoneChoice & { kind: 'chosen' } {
  const elsewhere =
    requested !== null && requested !== zone
      ? `the existing volume stays in ${zone} and cannot move to ${requested}`
      : null;
  const warning = elsewhere ?? warnIfNoNodes(fits, zone);
  return { kind: 'chosen', zone, reason: 'the zone of the existing volume', moved: false, warning };
}

function warnIfNoNodes(fits: readonly ZoneFit[], wanted: string): string | null {
  const fit = fits.find(({ zone }) => zone === wanted);
  if (fit !== undefined && fit.fittingAlone > 0) return null;
  const why = fit === undefined ? 'it has no nodes' : fit.reasons.join(', ');
  return `no node in ${wanted} can run the pods now (${why}); they stay Pending until one can`;
}

/** Describes why no zone can run the pods. */
function describeZones(fits: readonly ZoneFit[]): string {
  if (fits.length === 0) return 'the cluster has no node with a zone label';
  return fits
    .map(({ zone, nodes, reasons }) => `${zone}: 0 of ${plural(nodes, 'node')} (${reasons.join(', ')})`)
    .join('; ');
}
