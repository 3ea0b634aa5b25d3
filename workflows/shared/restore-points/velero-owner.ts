/** Whose PVC a copy in a Velero backup is of. Velero lists the backups of every cluster whose bucket it can read. Pure. */

import type { FileCopy, SavedVolume, ScopeClaim } from '../../../activities/velero/backup/contract.ts';
import { classifyOwner, getLocationCluster } from '../../../contracts/restore-points/ownership.ts';
import { type FoundPoint, withDoubt } from './found-point.ts';

/** A file-system backup records the UID of its PVC. */
export function withFileCopyOwner(point: FoundPoint, copy: FileCopy, pvc: ScopeClaim | undefined): FoundPoint {
  const { claimUid, startedAt, storageLocation } = copy;
  if (claimUid === undefined || pvc?.uid === undefined) return withOwner(point, storageLocation, false);
  // An older one may be of this PVC before a restore recreated it.
  const isOfOtherPvc = claimUid !== pvc.uid && Date.parse(startedAt ?? '') > Date.parse(pvc.createdAt ?? '');
  if (isOfOtherPvc) return withDoubt(point, 'it belongs to a PVC of the same name in another cluster');
  return withOwner(point, storageLocation, claimUid === pvc.uid);
}

/** The volume info of a backup records only the name of the PV, which a restore into another cluster keeps. */
export function withSavedVolumeOwner(
  point: FoundPoint,
  saved: SavedVolume,
  location: string,
  pvc: ScopeClaim | undefined,
): FoundPoint {
  return withOwner(point, location, saved.volume === pvc?.volume?.name && getLocationCluster(location) === undefined);
}

function withOwner(point: FoundPoint, location: string, isLinked: boolean): FoundPoint {
  const cluster = getLocationCluster(location);
  const owner = classifyOwner(cluster === undefined ? [] : [cluster], [], isLinked);
  return owner === 'foreign' ? withDoubt(point, `it is a backup of ${cluster}`) : { ...point, isOwn: owner === 'own' };
}
