import type { NodeSelectorTerm, PersistentVolume } from '../../../activities/kubernetes/api/objects.ts';
import type { ClaimState, StorageClassState } from '../../../activities/kubernetes/volumes/contract.ts';
import { fileSystemOf, volumeAttributesOf } from '../../../contracts/class-parameters.ts';
import { isZoneLabel, zoneLabels } from '../../../contracts/ebs-driver.ts';
import { marks } from '../../../contracts/marks.ts';

/** Set by the volume controller when it binds a PV itself. The new PV is pre-bound through its claimRef. */
const boundByController = 'pv.kubernetes.io/bound-by-controller';

/** The PV to create, without the volume id. */
export interface VolumeObjectPlan {
  readonly name: string;
  /** The volume handle is empty until the volume exists. */
  readonly template: PersistentVolume;
  readonly handleForm: 'csi' | 'in-tree' | 'in-tree-with-zone';
}

interface NewVolume {
  readonly name: string;
  readonly namespace: string;
  readonly claim: string;
  readonly zone: string;
  readonly sizeGiB: number;
  /** The VolumeAttributesClass of the PVC: Kubernetes matches a PVC only with a PV of the same class. */
  readonly attributesClassName?: string | undefined;
}

/**
 * Copies the old PV (driver, attributes, secrets, file system, mode, class and mount options), with a new volume, the
 * reclaim policy `Retain` and the new zone. Pure.
 */
export function planVolumeObject(old: PersistentVolume, wanted: NewVolume): VolumeObjectPlan {
  const { awsElasticBlockStore, csi } = old.spec;
  const handleForm =
    awsElasticBlockStore === undefined
      ? 'csi'
      : awsElasticBlockStore.volumeID.startsWith('aws://')
        ? 'in-tree-with-zone'
        : 'in-tree';
  const { [boundByController]: _bound, [marks.lastNode]: _node, ...annotations } = old.metadata.annotations ?? {};
  const labels = inZone(old.metadata.labels ?? {}, wanted.zone);
  return {
    name: wanted.name,
    handleForm,
    template: {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: wanted.name, annotations, ...(old.metadata.labels && { labels }) },
      spec: {
        ...old.spec,
        ...(csi && wanted.attributesClassName && { volumeAttributesClassName: wanted.attributesClassName }),
        ...(csi && { csi: { ...csi, volumeHandle: '' } }),
        ...(awsElasticBlockStore && { awsElasticBlockStore: { ...awsElasticBlockStore, volumeID: '' } }),
        capacity: { ...old.spec.capacity, storage: `${wanted.sizeGiB}Gi` },
        claimRef: claimRefOf(wanted),
        persistentVolumeReclaimPolicy: 'Retain',
        nodeAffinity: { required: { nodeSelectorTerms: movedTerms(old, wanted.zone) } },
      },
    },
  };
}

/** Builds the PV as `driver` would provision it, if no old PV remains. Pure. */
export function newVolumeObject(
  wanted: NewVolume,
  claim: Pick<ClaimState, 'accessModes' | 'volumeMode' | 'storageClassName'>,
  storageClass: StorageClassState | null,
  driver: string,
): VolumeObjectPlan {
  const volumeAttributes = volumeAttributesOf(storageClass);
  const mountOptions = storageClass?.mountOptions ?? [];
  return {
    name: wanted.name,
    handleForm: 'csi',
    template: {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: wanted.name, annotations: { 'pv.kubernetes.io/provisioned-by': driver } },
      spec: {
        capacity: { storage: `${wanted.sizeGiB}Gi` },
        accessModes: claim.accessModes.length > 0 ? claim.accessModes : ['ReadWriteOnce'],
        ...(claim.storageClassName !== null && { storageClassName: claim.storageClassName }),
        ...(wanted.attributesClassName && { volumeAttributesClassName: wanted.attributesClassName }),
        ...(mountOptions.length > 0 && { mountOptions }),
        volumeMode: claim.volumeMode,
        persistentVolumeReclaimPolicy: 'Retain',
        claimRef: claimRefOf(wanted),
        csi: {
          driver,
          volumeHandle: '',
          ...(claim.volumeMode === 'Filesystem' && { fsType: fileSystemOf(storageClass) }),
          ...(Object.keys(volumeAttributes).length > 0 && { volumeAttributes }),
        },
        nodeAffinity: { required: { nodeSelectorTerms: [zoneTerm(wanted.zone)] } },
      },
    },
  };
}

/** Completes the PV with the volume id and the PVC's uid. Pure. */
export function volumeObject(
  { template, handleForm }: VolumeObjectPlan,
  volume: { readonly volumeId: string; readonly zone: string; readonly claimUid: string | undefined },
): PersistentVolume {
  const { volumeId, zone, claimUid } = volume;
  const { csi, awsElasticBlockStore, claimRef } = template.spec;
  const volumeID = handleForm === 'in-tree-with-zone' ? `aws://${zone}/${volumeId}` : volumeId;
  return {
    ...template,
    spec: {
      ...template.spec,
      ...(csi && { csi: { ...csi, volumeHandle: volumeId } }),
      ...(awsElasticBlockStore && { awsElasticBlockStore: { ...awsElasticBlockStore, volumeID } }),
      claimRef: { ...claimRef, ...(claimUid !== undefined && { uid: claimUid }) },
    },
  };
}

export function zoneOfTemplate({ template }: VolumeObjectPlan): string {
  for (const { matchExpressions = [] } of template.spec.nodeAffinity?.required?.nodeSelectorTerms ?? []) {
    const zone = matchExpressions.find(({ key }) => isZoneLabel(key))?.values?.[0];
    if (zone !== undefined) return zone;
  }
  return '';
}

function claimRefOf({ namespace, claim }: NewVolume) {
  return { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name: claim };
}

function zoneTerm(zone: string): NodeSelectorTerm {
  return { matchExpressions: [{ key: zoneLabels[0], operator: 'In', values: [zone] }] };
}

/** Replaces the zone in every term. A PV without a zone gets one, or pods could be scheduled in another zone. */
function movedTerms(old: PersistentVolume, zone: string): readonly NodeSelectorTerm[] {
  const terms = old.spec.nodeAffinity?.required?.nodeSelectorTerms ?? [];
  const named = terms.some(({ matchExpressions }) => matchExpressions?.some(({ key }) => isZoneLabel(key)));
  if (!named) return [zoneTerm(zone)];
  return terms.map((term) => ({
    ...term,
    ...(term.matchExpressions && {
      matchExpressions: term.matchExpressions
        .filter(({ key }) => key !== marks.hold)
        .map((expression) =>
          isZoneLabel(expression.key) ? { ...expression, operator: 'In', values: [zone] } : expression,
        ),
    }),
  }));
}

function inZone(labels: Readonly<Record<string, string>>, zone: string): Record<string, string> {
  return Object.fromEntries(Object.entries(labels).map(([key, value]) => [key, isZoneLabel(key) ? zone : value]));
}
