import type { SnapshotSurvey, SurveyedSnapshot } from '../../../activities/aws/ec2/contract.ts';
import type { CsiSnapshotSummary } from '../../../activities/kubernetes/csi-snapshots/contract.ts';
import type { ScopeClaim } from '../../../activities/velero/backup/contract.ts';
import { inferClusterName } from '../../../contracts/cluster-tags.ts';
import { isEbsSnapshot } from '../../../contracts/ebs-driver.ts';
import { snapshotKey } from '../../../contracts/restore-point-key.ts';
import { listAncestors } from '../../../contracts/restore-points/lineage.ts';
import { classifyOwner } from '../../../contracts/restore-points/ownership.ts';
import { copyAdvice, snapshotObstacle } from '../volumes/snapshot-volume.ts';
import type { RestoreProof } from './contract.ts';
import type { PointFacts } from './found-point.ts';
import { driverOf, type FoundPoint, lastOf, noLocation, pathOf } from './found-point.ts';
import { volumeIdOf } from './list-volume-copies.ts';

/** Lists each volume snapshot once. For a VolumeSnapshot backed by EBS, EC2's state is used. */
export function snapshotPoints(facts: PointFacts, proofs: readonly RestoreProof[]): readonly FoundPoint[] {
  const { held, ebs } = facts;
  const objects = held.kind === 'answer' ? held.answer.snapshots : [];
  const survey = ebs.kind === 'answer' ? ebs.answer : null;
  const missing = new Set(survey?.missing);
  // A snapshot that EC2 has is either in its listing or older than the listed ones of its volume.
  const isLeft = ({ handle }: CsiSnapshotSummary) => !isEbsSnapshot(handle) || survey === null || missing.has(handle);
  return [...ebsPoints(facts, objects, proofs), ...objects.filter(isLeft).map((one) => heldPoint(one, facts))];
}

function heldPoint(held: CsiSnapshotSummary, { standing, region, ebs }: PointFacts): FoundPoint {
  const { name, claim, driver, handle, volumeHandle, createdAt, restoreSizeBytes } = held;
  const behind = standing.claims.find((one) => sameVolume(one, volumeHandle));
  const because = isEbsSnapshot(handle) ? missingInEc2(handle, ebs) : notReady(held);
  return {
    ...{ kind: 'volume-snapshot', name, maker: null, namespaces: [], takenAt: createdAt, sizeBytes: restoreSizeBytes },
    claim: claim !== null ? pathOf(claim) : behind === undefined ? null : pathOf(behind),
    ...noLocation,
    ...(isEbsSnapshot(handle)
      ? { domain: 'region', region }
      : { domain: 'storage', driver: driver ?? driverOf(behind) }),
    ...{
      usable: because === null,
      because,
      certain: true,
      ofVolume: behind !== undefined,
      volume: volumeHandle,
      provedAt: null,
    },
    keys: handle === null ? [] : [snapshotKey(handle)],
  };
}

function missingInEc2(handle: string, ebs: PointFacts['ebs']): string {
  return ebs.kind === 'answer'
    ? `${handle} does not exist in this region and account`
    : `${handle} could not be looked up in EC2 (${ebs.because})`;
}

function notReady({ readyToUse, error }: CsiSnapshotSummary): string | null {
  return readyToUse ? null : (error ?? 'it is not ready to use');
}

function sameVolume({ volume }: ScopeClaim, handle: string | null): boolean {
  return handle !== null && volume !== null && volume.backedBy.kind !== 'other' && volume.backedBy.handle === handle;
}

const gibibyte = 1024 ** 3;
const doubtful = 'its tags name the PVC but no cluster, so it may belong to a PVC of the same name in another cluster';

/** Maps snapshots to PVCs. */
interface Owners {
  /** The PVC of each volume or snapshot id, where that is certain. */
  readonly claims: ReadonlyMap<string, string>;
  /**
   * The PVC of each snapshot id according to backups. Velero also lists backups of other clusters that share its
   * bucket.
   */
  readonly backedUp: ReadonlyMap<string, string>;
  /** The Velero backup of each snapshot id. */
  readonly backups: ReadonlyMap<string | null, string>;
  /** The PVC of each volume that a recovery has replaced. */
  readonly ancestors: ReadonlyMap<string, string>;
  /** The PVC of each snapshot that its volume was created from. */
  readonly sources: ReadonlyMap<string | undefined, string>;
  /** This cluster's names in tags. */
  readonly names: ReadonlySet<string>;
}

/** The EBS snapshots in the cluster's region and their copies in other regions, excluding those of other clusters. */
function ebsPoints(
  facts: PointFacts,
  objects: readonly CsiSnapshotSummary[],
  proofs: readonly RestoreProof[],
): readonly FoundPoint[] {
  const { ebs, copies, region } = facts;
  const owners = ownersOf(facts, objects);
  const all = [{ region, survey: ebs }, ...copies];
  return all.flatMap(({ region: place, survey }) =>
    survey.kind === 'silence'
      ? []
      : survey.answer.snapshots.flatMap((one) => pointOf(one, survey.answer, { owners, place, home: region, proofs })),
  );
}

function ownersOf(
  { cluster, ownNames = [cluster], otherClusters, standing, ebs, saved }: PointFacts,
  objects: readonly CsiSnapshotSummary[],
): Owners {
  const claims = new Map<string, string>();
  for (const claim of standing.claims) {
    const volumeId = volumeIdOf(claim);
    if (volumeId !== null) claims.set(volumeId, pathOf(claim));
  }
  const ofVolumes =
    ebs.kind === 'answer' ? ebs.answer.snapshots.filter(({ volumeId }) => claims.has(volumeId ?? '')) : [];
  for (const { handle, claim } of objects) if (handle !== null && claim !== null) claims.set(handle, pathOf(claim));
  const volumes = Object.values(saved).flatMap((one) => one ?? []);
  const backedUp = new Map(volumes.map(({ namespace, claim, handle }) => [handle ?? '', `${namespace}/${claim}`]));
  const ancestors = new Map(
    standing.claims.flatMap((claim) => listAncestors(claim.lineage).map((id) => [id, pathOf(claim)] as const)),
  );
  const sources = new Map(standing.claims.map((claim) => [claim.lineage?.restoredFrom?.id, pathOf(claim)]));
  return {
    claims,
    backedUp,
    backups: new Map(
      Object.entries(saved).flatMap(([name, own]) => (own ?? []).map(({ handle }) => [handle, name] as const)),
    ),
    ancestors,
    sources,
    names: new Set([...ownNames, ...inferClusterName(ofVolumes, otherClusters)]),
  };
}

interface SnapshotContext {
  readonly owners: Owners;
  /** Region of the snapshot. */
  readonly place: string;
  /** Region of the cluster. */
  readonly home: string;
  readonly proofs: readonly RestoreProof[];
}

function pointOf(
  snapshot: SurveyedSnapshot,
  survey: SnapshotSurvey,
  { owners, place, home, proofs }: SnapshotContext,
): FoundPoint[] {
  const { snapshotId, volumeId, claim: tagged, clusters, startedAt, sizeGiB, maker, ownerAccountId, isCopy } = snapshot;
  const byRecord = owners.claims.get(volumeId ?? '') ?? owners.claims.get(snapshotId) ?? null;
  const linked = byRecord ?? owners.sources.get(snapshotId) ?? owners.ancestors.get(volumeId ?? '') ?? null;
  const owner = classifyOwner(clusters, owners.names, linked !== null);
  if (owner === 'foreign') return [];
  const known = linked ?? owners.backedUp.get(snapshotId) ?? null;
  const certain = known !== null || owner === 'own';
  const obstacle = snapshotObstacle(snapshot, survey.vantage);
  const notes = [
    ...(obstacle === null ? [] : [`${obstacle.message}. ${obstacle.next}`]),
    ...(certain ? [] : [doubtful]),
    ...(isCopy ? ['it is a copy, and its data is older than the time shown'] : []),
    ...(place === home ? [] : [copyAdvice(snapshot, place, home)]),
  ];
  const made = survey.restored.filter((one) => one.snapshotId === snapshotId).map(({ recoveryId }) => recoveryId);
  return [
    {
      // No spreads: they are slow for tens of thousands of snapshots, and workflow code must yield within 5 s.
      kind: 'ebs-snapshot',
      name: snapshotId,
      maker,
      backup: owners.backups.get(snapshotId),
      namespaces: [],
      takenAt: startedAt,
      certain,
      region: place,
      account: ownerAccountId,
      bucket: null,
      driver: null,
      sizeBytes: sizeGiB * gibibyte,
      claim: known ?? (tagged === null ? null : pathOf(tagged)),
      domain: place === home ? 'region' : 'elsewhere',
      isCopy,
      keys: [snapshotKey(snapshotId)],
      volume: volumeId,
      ofVolume: owners.claims.has(volumeId ?? ''),
      usable: obstacle === null,
      because: notes.length === 0 ? null : notes.join('. '),
      provedAt: lastOf(proofs.filter(({ recoveryId }) => made.includes(recoveryId))),
    },
  ];
}
