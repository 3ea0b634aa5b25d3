import type { PersistentVolume, PersistentVolumeClaim } from '../../../activities/kubernetes/api/objects.ts';

/** Annotations of a bound PVC. They would make a new PVC `Lost`, or tie it to a node that may no longer exist. */
const bindingAnnotations: ReadonlySet<string> = new Set([
  'pv.kubernetes.io/bind-completed',
  'pv.kubernetes.io/bound-by-controller',
  'volume.kubernetes.io/selected-node',
  'volume.kubernetes.io/storage-provisioner',
  'volume.beta.kubernetes.io/storage-provisioner',
]);

/** Overrides for the PVC's definition. */
export interface ClaimBinding {
  /** The PV to bind; if absent, the driver provisions one. */
  readonly volumeName?: string;
  /** The VolumeSnapshot to use as the data source. */
  readonly snapshotName?: string;
  readonly storage?: string;
}

/** The PVC to recreate from a definition: unbound, without owners, finalizers or status. Pure. */
export function claimToCreate(definition: PersistentVolumeClaim, binding: ClaimBinding): PersistentVolumeClaim {
  const { name, namespace = '', labels, annotations = {} } = definition.metadata;
  const { volumeName: _volume, dataSource: _source, dataSourceRef: _reference, ...spec } = definition.spec;
  const kept = Object.fromEntries(Object.entries(annotations).filter(([key]) => !bindingAnnotations.has(key)));
  const { volumeName, snapshotName, storage } = binding;
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: {
      name,
      namespace,
      ...(labels && { labels }),
      ...(Object.keys(kept).length > 0 && { annotations: kept }),
    },
    spec: {
      ...spec,
      ...(volumeName !== undefined && { volumeName }),
      ...(snapshotName !== undefined && {
        dataSource: { apiGroup: 'snapshot.storage.k8s.io', kind: 'VolumeSnapshot', name: snapshotName },
      }),
      ...(storage !== undefined && {
        resources: { ...spec.resources, requests: { ...spec.resources?.requests, storage } },
      }),
    },
  };
}

/** Derives a PVC from its PV, if no definition of the PVC remains. Pure. */
export function claimFromVolume(volume: PersistentVolume, namespace: string, name: string): PersistentVolumeClaim {
  const {
    accessModes = ['ReadWriteOnce'],
    storageClassName,
    volumeMode,
    capacity,
    volumeAttributesClassName,
  } = volume.spec;
  return buildMinimalClaim(namespace, name, {
    accessModes,
    storage: capacity?.storage ?? '1Gi',
    ...(storageClassName !== undefined && { storageClassName }),
    ...(volumeMode !== undefined && { volumeMode }),
    ...(volumeAttributesClassName && { volumeAttributesClassName }),
  });
}

export function buildMinimalClaim(
  namespace: string,
  name: string,
  known: {
    readonly accessModes: readonly string[];
    readonly storage: string;
    readonly storageClassName?: string;
    readonly volumeMode?: string;
    readonly volumeAttributesClassName?: string;
  },
): PersistentVolumeClaim {
  const { accessModes, storage, ...optional } = known;
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name, namespace },
    spec: {
      accessModes,
      resources: { requests: { storage } },
      ...optional,
    },
  };
}
