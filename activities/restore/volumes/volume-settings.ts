/**
 * The type, performance and tags that restored EBS volumes need. Velero's AWS plugin restores only the type, and the IOPS of io1 and io2. It copies
 * the cluster tags that the drivers' IAM policies check from the snapshot, even with `AWS_CLUSTER_NAME`.
 */

import { classTags } from '../../../contracts/class-parameters.ts';
import { clustersOf } from '../../../contracts/cluster-tags.ts';
import {
  autoModeClusterTag,
  driverClusterTag,
  ebsDriver,
  inTreeEbs,
  isEbsDriver,
  parameterOf,
} from '../../../contracts/ebs-driver.ts';
import {
  type AttributesClasses,
  findVolumeAttributes,
  getAttributesClassName,
  getClassParameters,
  getDefaultPerformance,
  listShortfalls,
  mergeAttributes,
  parseAttributes,
  requiresIops,
  type VolumeAttributes,
} from '../../../contracts/ebs-volume-types.ts';
import { gibibytes, quantityBytes } from '../../../contracts/quantity.ts';
import { ownValue } from '../../../lib/objects.ts';
import type { Ec2Snapshot } from '../../aws/ec2/port.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { PersistentVolume, StorageClass } from '../../kubernetes/api/objects.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import type { StorageClassState } from '../../kubernetes/volumes/contract.ts';
import { indexParameters, listAttributesClasses, storageClassState } from '../../kubernetes/volumes/volume-state.ts';
import type { NativeSnapshot } from '../../velero/api/volume-infos.ts';
import type { SnapshotVolume } from '../core/contract.ts';
import type { LiveKinds } from '../core/live-kinds.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import type { SavedClaim } from './lineage.ts';

/** A class of the cluster overrides the saved one of the same name, because the restored PVC refers to it. */
export interface VolumeClasses {
  readonly attributes: AttributesClasses;
  readonly storage: AttributesClasses;
  /** The cluster's own. A saved class may name a key of another account or region. */
  readonly live: readonly StorageClassState[];
}

export async function readVolumeClasses(
  { port, live, signal }: { readonly port: KubernetesPort; readonly live: LiveKinds; readonly signal: AbortSignal },
  saved: readonly SavedObject[],
  claims: readonly SavedClaim[],
): Promise<VolumeClasses> {
  const getSaved = (plural: string) =>
    indexParameters(
      saved.filter(({ resource }) => resource === `${plural}.storage.k8s.io`).map(({ object }) => object),
    );
  const hasClass = claims.some(({ claim, volume }) => getAttributesClassName(claim) ?? getAttributesClassName(volume));
  const attributes = hasClass ? await listAttributesClasses(port, signal) : { parameters: {} };
  const listed = claims.length === 0 ? [] : ((await live.list(kinds.storageClass, {})) as readonly StorageClass[]);
  const storage = indexParameters(listed);
  return {
    live: listed.map(storageClassState),
    attributes: { ...attributes, parameters: { ...getSaved('volumeattributesclasses'), ...attributes.parameters } },
    storage: { parameters: { ...getSaved('storageclasses'), ...storage } },
  };
}

/**
 * What a saved PVC requests beyond the type and IOPS that the backup records. Undefined if that is nothing. A class that
 * the operator chose also decides the type.
 */
export function findRestoredAttributes(
  { claim, volume }: Pick<SavedClaim, 'claim' | 'volume'>,
  { type, iops }: Pick<NativeSnapshot, 'type' | 'iops'>,
  classes: VolumeClasses,
  classMapping: Readonly<Record<string, string>>,
  isClassChosen = false,
): VolumeAttributes | undefined {
  const savedName = claim.spec.storageClassName ?? '';
  const names = [ownValue(classMapping, savedName), savedName];
  const ofClass = (isClassChosen ? names : names.toReversed())
    .flatMap((name) => {
      const parameters = getClassParameters(classes.storage, name);
      return parameters === undefined ? [] : { type: 'gp3', ...parseAttributes(`StorageClass ${name}`, parameters) };
    })
    // The values of a class are for its own type, and the volume may have been modified since.
    .find((one) => isClassChosen || one.type === type);
  const addsValues =
    ofClass !== undefined &&
    (iops === null || isClassChosen) &&
    listShortfalls(ofClass, { ...getDefaultPerformance(type), sizeGiB: getSizeGiB(volume) }).length > 0;
  const merged = mergeAttributes([
    addsValues ? ofClass : undefined,
    findVolumeAttributes(claim, volume ?? null, classes.attributes),
  ]);
  if (!requiresIops(merged?.type ?? type) || (iops ?? merged?.iops ?? merged?.iopsPerGiB) !== undefined) return merged;
  return mergeAttributes([
    merged,
    { sources: [], problems: [`the backup does not record the IOPS of the ${type} volume`] },
  ]);
}

/** Where the volume that Velero's plugin would create has less than the PVC requests. */
export function listPluginShortfalls(
  { volume }: Pick<SavedClaim, 'volume'>,
  { type, iops }: Pick<NativeSnapshot, 'type' | 'iops'>,
  attributes: VolumeAttributes | undefined,
): string[] {
  if (requiresIops(type) && iops === null) return [`no IOPS, which EC2 requires for ${type}`];
  const created = { ...getDefaultPerformance(type), ...(iops !== null && { iops }), sizeGiB: getSizeGiB(volume) };
  return attributes === undefined ? [] : listShortfalls(attributes, created);
}

/** Velero's plugin gives a volume the key of its snapshot. An alias cannot be compared with a snapshot's key. */
export function listEncryptionShortfalls(
  storageClass: StorageClassState | undefined,
  snapshot: Pick<Ec2Snapshot, 'encrypted' | 'kmsKeyId'> | undefined,
  isOwnClass: boolean,
): string[] {
  if (storageClass === undefined || snapshot === undefined) return [];
  const key = parameterOf(storageClass, 'kmsKeyId');
  if (!snapshot.encrypted)
    return key === null && parameterOf(storageClass, 'encrypted') !== 'true'
      ? []
      : [`no encryption, which StorageClass ${storageClass.name} requires`];
  const isSame = key === null || snapshot.kmsKeyId?.endsWith(key) || (isOwnClass && key.includes('alias/'));
  return isSame ? [] : [`another KMS key than that of StorageClass ${storageClass.name}`];
}

export type VolumeSettings = Pick<
  SnapshotVolume,
  'attributes' | 'awsClusterName' | 'storageClass' | 'isOtherClass' | 'replaces'
>;

/** The EBS driver that the PV needs instead of its own. Nodes of EKS Auto Mode run only its driver, and other nodes never do. */
export function findOtherDriver(
  volume: PersistentVolume | undefined,
  { storageClass, isOtherClass }: VolumeSettings,
): string | null {
  if (!volume || !storageClass || !isOtherClass) return null;
  const driver = storageClass.provisioner === inTreeEbs ? ebsDriver : storageClass.provisioner;
  return isEbsDriver(driver) && driver !== (volume.spec.csi?.driver ?? ebsDriver) ? driver : null;
}

/** A PV that changes its driver loses its node affinity, whose key the other nodes may lack. `planVolumeObject` adds the zone. */
export function applySettings(found: SnapshotVolume, settings: VolumeSettings = {}): SnapshotVolume {
  const driver = findOtherDriver(found.volume, settings);
  if (driver === null) return { ...found, ...settings };
  const { awsElasticBlockStore: inTree, csi, nodeAffinity: _affinity, ...spec } = found.volume.spec;
  const { 'pv.kubernetes.io/migrated-to': _migrated, ...annotations } = found.volume.metadata.annotations ?? {};
  const volume = {
    ...found.volume,
    metadata: { ...found.volume.metadata, annotations: { ...annotations, 'pv.kubernetes.io/provisioned-by': driver } },
    spec: {
      ...spec,
      csi: {
        volumeHandle: inTree?.volumeID ?? '',
        ...(typeof inTree?.fsType === 'string' && { fsType: inTree.fsType }),
        ...csi,
        driver,
      },
    },
  };
  return { ...found, ...settings, volume };
}

/** Velero's plugin gives a volume only the tags of its snapshot. */
export function listMissingTags(
  { claim, volume }: SavedClaim,
  { storageClass, isOtherClass }: VolumeSettings,
  tags: Tags,
): string[] {
  if (!storageClass || !isOtherClass) return [];
  const { namespace = '', name } = claim.metadata;
  return Object.entries(classTags(storageClass, { namespace, claim: name, volumeName: volume?.metadata.name ?? '' }))
    .filter(([key, value]) => tags[key] !== value)
    .map(([key, value]) => `no tag ${key}=${value}, which StorageClass ${storageClass.name} requires`);
}

type Tags = Readonly<Record<string, string>>;
const policyTags = [driverClusterTag, autoModeClusterTag];

/** The tags of a snapshot that would keep the driver of the cluster from attaching its volume. None if the cluster's name is not known. */
export function listForeignTags(tags: Tags, clusterName: string | undefined): string[] {
  return policyTags
    .filter((key) => clusterName !== undefined && (tags[key] ?? clusterName) !== clusterName)
    .map((key) => `the tag ${key}=${tags[key]} of another cluster`);
}

/** The cluster name that a driver wrote on the saved volume, unless other tags contradict it. */
export function findTaggedName(tags: Tags): string | undefined {
  const [name, ...others] = clustersOf(tags);
  return others.length === 0 && policyTags.some((key) => key in tags) ? name : undefined;
}

function getSizeGiB(volume: SavedClaim['volume']): number {
  return Math.max(1, gibibytes(quantityBytes(volume?.spec.capacity?.storage) ?? 0));
}
