/** EBS snapshots, CSI snapshots and the copies of backup tools as one list. Pure. */

import type { SnapshotCandidate, SnapshotSearchResult } from '../../../../activities/aws/ec2/contract.ts';
import type { ClaimCopy } from '../../../../activities/volume-staging/contract.ts';
import { dataTime } from '../../../../contracts/backup-tools.ts';
import type { Admitted } from '../../../../contracts/recovery/input.ts';
import { isAtOrBefore } from '../../../../contracts/restore-points/as-of.ts';
import { epoch } from '../../../../contracts/restore-points/lineage.ts';
import type { RestorePoint } from '../../../../contracts/restore-points/lineage-record.ts';
import { type Candidate, fromEbsSnapshot, rankRestorePoints } from '../../../../contracts/restore-points/select.ts';
import type { VolumeRebindInput } from '../contract.ts';
import { fromCsiSnapshot, toCsiCandidate } from '../csi/choose-snapshot.ts';
import { listEbsCandidates } from '../ebs/choose-snapshot.ts';
import { isForeign, listClusterTagNames } from '../ebs/other-volumes.ts';
import { buildSnapshotContext } from '../ebs/snapshot-source.ts';
import type { RebindFacts, RebindPlanData } from '../model.ts';
import { storageRoute } from '../storage.ts';

function fromToolCopy({ name, takenAt }: ClaimCopy): RestorePoint {
  return { id: name, volume: null, time: takenAt, backup: null };
}

function listEbsSnapshots({ ec2Snapshots, copies = [] }: RebindFacts): SnapshotCandidate[] {
  return [ec2Snapshots, ...copies].flatMap((search) => search?.candidates ?? []);
}

/** EBS snapshots that are not those of a PVC of the same name in another cluster. */
export function listOwnEbsSnapshots(admitted: Admitted<VolumeRebindInput>, facts: RebindFacts): SnapshotCandidate[] {
  const names = listClusterTagNames(admitted, facts);
  return listEbsSnapshots(facts).filter((one) => !isForeign(one, names));
}

/** Every restore point of the PVC, usable or not. */
export function listPoints(admitted: Admitted<VolumeRebindInput>, facts: RebindFacts): RestorePoint[] {
  const snapshots =
    facts.ec2Snapshots === null
      ? facts.clusterSnapshots.snapshots.map(fromCsiSnapshot)
      : listOwnEbsSnapshots(admitted, facts).map(fromEbsSnapshot);
  return [...snapshots, ...(facts.tools?.copies ?? []).map(fromToolCopy)];
}

/** The snapshots that could be restored right now, best first. */
export function listUsablePoints(admitted: Admitted<VolumeRebindInput>, facts: RebindFacts): RestorePoint[] {
  const { cluster, saved, ec2Snapshots, clusterSnapshots } = facts;
  const route = storageRoute(cluster, saved);
  const context = buildSnapshotContext(admitted, facts);
  const candidates: readonly Candidate[] =
    route.kind === 'csi'
      ? clusterSnapshots.snapshots.map((one) =>
          toCsiCandidate(one, route.driver, { ...context.life, volumeId: route.handle }),
        )
      : ec2Snapshots === null
        ? []
        : listEbsCandidates(ec2Snapshots, context).filter(({ isUndated }) => !isUndated);
  return rankRestorePoints({ candidates });
}

/** Null if the plan binds an existing volume. */
export function findChosenPoint({ source, dataFrom }: RebindPlanData, facts: RebindFacts): RestorePoint | null {
  switch (source.kind) {
    case 'ebs-volume':
      return null;
    case 'ebs-snapshot':
      // The step that restores it from the Recycle Bin supplies the time.
      if (source.undelete?.fallbackAt === null)
        return { id: source.volume.snapshotId, volume: null, time: epoch, backup: null };
      return (
        listEbsSnapshots(facts)
          .map(fromEbsSnapshot)
          .find(({ id }) => id === source.volume.snapshotId) ?? null
      );
    case 'csi-snapshot':
      return (
        facts.clusterSnapshots.snapshots.map(fromCsiSnapshot).find(({ id }) => id === source.snapshot.snapshotHandle) ??
        null
      );
    case 'tool-copy':
      return { id: source.label, volume: null, time: dataFrom, backup: null };
  }
}

/** The facts without the restore points that `isExcluded` selects. What the operator named always stays. */
export function excludePoints(
  facts: RebindFacts,
  { backup }: VolumeRebindInput,
  isExcluded: (point: RestorePoint) => boolean,
): RebindFacts {
  const { ec2Snapshots, copies, clusterSnapshots, tools } = facts;
  const narrow = (search: SnapshotSearchResult) => ({
    ...search,
    candidates: search.candidates.filter((one) => one.matches.includes('named') || !isExcluded(fromEbsSnapshot(one))),
  });
  const snapshots = clusterSnapshots.snapshots.filter(
    (one) => one.matches.includes('named') || !isExcluded(fromCsiSnapshot(one)),
  );
  return {
    ...facts,
    ec2Snapshots: ec2Snapshots && narrow(ec2Snapshots),
    clusterSnapshots: { ...clusterSnapshots, snapshots },
    ...(copies && { copies: copies.map(narrow) }),
    ...(tools && {
      tools: { ...tools, copies: tools.copies.filter((one) => one.name === backup || !isExcluded(fromToolCopy(one))) },
    }),
  };
}

/** The restore points whose data is of unknown age, such as copied snapshots. */
export function listUndatedIds(facts: RebindFacts): ReadonlySet<string> {
  const csi = facts.ec2Snapshots === null ? facts.clusterSnapshots.snapshots.map(fromCsiSnapshot) : [];
  return new Set([
    ...listEbsSnapshots(facts).flatMap((one) => (dataTime(one) === null ? one.snapshotId : [])),
    ...csi.flatMap(({ id, time }) => (time === epoch ? id : [])),
  ]);
}

/** The facts with only the restore points whose data is known to be from `asOf` or earlier. */
export function excludeLaterPoints(facts: RebindFacts, input: VolumeRebindInput): RebindFacts {
  const { asOf } = input;
  if (asOf === undefined) return facts;
  const undated = listUndatedIds(facts);
  const narrowed = excludePoints(facts, input, ({ id, time }) => undated.has(id) || !isAtOrBefore(time, asOf));
  const { tools } = narrowed;
  if (tools === undefined) return narrowed;
  const unusable = tools.unusable.filter(({ takenAt }) => takenAt === null || isAtOrBefore(takenAt, asOf));
  return { ...narrowed, tools: { ...tools, unusable } };
}

/** The EBS volume id or CSI handle that the PVC has, or last had. */
export function findCurrentVolume({ cluster, saved, ec2Volume }: RebindFacts): string | null {
  const route = storageRoute(cluster, saved);
  return route.kind === 'csi' ? route.handle : (ec2Volume?.volumeId ?? null);
}

export function listIds(points: readonly Pick<RestorePoint, 'id'>[]): string {
  const ids = points.slice(0, 3).map(({ id }) => id);
  return points.length > ids.length ? `${ids.join(', ')} and ${points.length - ids.length} more` : ids.join(', ');
}
