import { ownValue } from '../../../lib/objects.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../kubernetes/api/objects.ts';
import { zoneOfVolume } from '../../kubernetes/volumes/volume-state.ts';
import type { NativeSnapshot } from '../../velero/api/volume-infos.ts';
import type { SnapshotVolume } from '../core/contract.ts';
import type { SavedObject } from '../core/saved-objects.ts';

/** The volumes of the selected PVCs that have EBS snapshots, each in its original zone. */
export function snapshotVolumes(
  selected: readonly SavedObject[],
  snapshots: ReadonlyMap<string, NativeSnapshot>,
  storageClasses: Readonly<Record<string, string>> = {},
): readonly SnapshotVolume[] {
  const volumes = new Map(
    selected.flatMap(({ resource, name, object }) =>
      resource === 'persistentvolumes' ? [[name, object as PersistentVolume] as const] : [],
    ),
  );
  const namespaces = new Map(
    selected.flatMap(({ resource, name, object }) => (resource === 'namespaces' ? [[name, object] as const] : [])),
  );
  return selected.flatMap(({ resource, namespace, object }) => {
    if (resource !== 'persistentvolumeclaims' || namespace === null) return [];
    const claim = object as PersistentVolumeClaim;
    const volume = volumes.get(claim.spec.volumeName ?? '');
    const snapshot = snapshots.get(claim.spec.volumeName ?? '');
    if (volume === undefined || snapshot === undefined) return [];
    const zone = snapshot.zone ?? zoneOfVolume(volume);
    if (zone === null) return [];
    const { labels = {}, annotations = {} } = namespaces.get(namespace)?.metadata ?? {};
    const { snapshotId, type, iops } = snapshot;
    return [
      {
        ...{ snapshotId, type, iops, fromZone: zone, zone },
        volume: mapStorageClass(volume, storageClasses) as PersistentVolume,
        claim: mapStorageClass(claim, storageClasses) as PersistentVolumeClaim,
        namespace: { name: namespace, labels, annotations },
      },
    ];
  });
}

/**
 * The volumes whose zone is mapped, with the new zone. A modifier cannot move them: Velero takes the zone from its
 * backup metadata, not from the PV (`pkg/restore/pv_restorer.go` in 1.18).
 */
export function mapVolumeZones(
  volumes: readonly SnapshotVolume[],
  zones: Readonly<Record<string, string>>,
): readonly SnapshotVolume[] {
  return volumes.flatMap((one) => {
    const zone = ownValue(zones, one.fromZone);
    return zone === undefined || zone === one.fromZone ? [] : [{ ...one, zone }];
  });
}

function mapStorageClass(object: PersistentVolume | PersistentVolumeClaim, classes: Readonly<Record<string, string>>) {
  const { status: _status, metadata: whole, spec, ...rest } = object;
  const to = classes[spec.storageClassName ?? ''];
  const { managedFields: _managed, ...metadata } = whole;
  return { ...rest, metadata, spec: { ...spec, ...(to !== undefined && { storageClassName: to }) } };
}
