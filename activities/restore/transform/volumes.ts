import { fieldsOf, isObject, ownValue } from '../../../lib/objects.ts';
import { withoutAnnotations } from '../../kubernetes/api/definitions.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';
import type { BackupMethod } from '../../velero/api/volume-infos.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { changeAt, omit, removeAt } from './fields.ts';

/** How each PV of the backup is restored, by name. */
export interface RestoredVolumes {
  /** PVs that are not restored, because their PVCs get newly provisioned volumes. */
  readonly provisioned: ReadonlySet<string>;
  /** PVs whose EBS volume must first be created from a snapshot. */
  readonly snapshots: ReadonlySet<string>;
  /** The ids of the EBS volumes that were created. */
  readonly made: Readonly<Record<string, string>>;
}

export const noVolumes: RestoredVolumes = { provisioned: new Set(), snapshots: new Set(), made: {} };

export function classifyVolumes(
  saved: readonly SavedObject[],
  data: ReadonlyMap<string, BackupMethod>,
  made: RestoredVolumes['made'] = {},
): RestoredVolumes {
  const volumes = saved.filter(({ resource }) => resource === 'persistentvolumes');
  const dataOf = (name: string) => data.get(name) ?? 'none';
  const provisioned = volumes.filter(({ name, object }) => explainReprovisioning(object, dataOf(name)) !== null);
  const snapshots = volumes.filter(({ name }) => dataOf(name) === 'native-snapshot');
  return {
    provisioned: new Set(provisioned.map(({ name }) => name)),
    snapshots: new Set(snapshots.map(({ name }) => name)),
    made,
  };
}

/** Why Velero skips the PV and provisions a new volume for the PVC, or null. */
export function explainReprovisioning({ spec }: KubernetesObject, data: BackupMethod): string | null {
  const { persistentVolumeReclaimPolicy: policy } = fieldsOf(spec);
  if (data === 'csi-snapshot' || data === 'file-system') return 'its PVC gets a new volume, filled from the backup';
  return data === 'none' && policy === 'Delete' ? 'its PVC gets a new, empty volume' : null;
}

/** The volume controller and the scheduler record the old binding in these annotations. */
const bindingAnnotations = ['pv.kubernetes.io/bind-completed', 'pv.kubernetes.io/bound-by-controller'];
const claimAnnotations = [
  ...bindingAnnotations,
  'volume.kubernetes.io/storage-provisioner',
  'volume.beta.kubernetes.io/storage-provisioner',
  'volume.kubernetes.io/selected-node',
  'velero.io/volume-snapshot-name',
  'velero.io/data-upload-name',
];

export function prepareClaim(claim: KubernetesObject, { provisioned }: RestoredVolumes): KubernetesObject {
  const free = withoutAnnotations(claim, claimAnnotations);
  const { volumeName } = fieldsOf(claim.spec);
  return typeof volumeName === 'string' && provisioned.has(volumeName) ? removeAt(free, ['spec', 'volumeName']) : free;
}

export function prepareVolume(
  volume: KubernetesObject,
  { made }: RestoredVolumes,
  mapping: Readonly<Record<string, string>>,
): KubernetesObject {
  const free = changeAt(withoutAnnotations(volume, bindingAnnotations), ['spec', 'claimRef'], (claim) =>
    isObject(claim) ? omit(claim, ['uid', 'resourceVersion']) : claim,
  );
  const claimed = changeAt(free, ['spec', 'claimRef', 'namespace'], (name) => ownValue(mapping, String(name)) ?? name);
  const volumeId = ownValue(made, volume.metadata.name);
  return volumeId === undefined ? claimed : withVolume(claimed, volumeId);
}

/** As in Velero's AWS plugin, an in-tree volume id includes the zone if the PV has the zone label. */
function withVolume(volume: KubernetesObject, volumeId: string): KubernetesObject {
  const zone = volume.metadata.labels?.['failure-domain.beta.kubernetes.io/zone'];
  const inTree = zone === undefined ? volumeId : `aws://${zone}/${volumeId}`;
  const named = changeAt(volume, ['spec', 'csi', 'volumeHandle'], () => volumeId);
  return changeAt(named, ['spec', 'awsElasticBlockStore', 'volumeID'], () => inTree);
}
