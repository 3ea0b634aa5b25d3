import { drillLabel } from '../../contracts/marks.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { plural } from '../../lib/text.ts';
import type { Ec2Region } from '../aws/ec2/port.ts';
import { folderOf } from '../aws/s3/keys.ts';
import type { S3Region } from '../aws/s3/port.ts';
import { getRecoveryId, recoveryAnnotations } from '../kubernetes/api/annotations.ts';
import { type Kind, kinds } from '../kubernetes/api/kinds.ts';
import type { PersistentVolume, VolumeAttachment } from '../kubernetes/api/objects.ts';
import type { KubernetesObject, KubernetesPort } from '../kubernetes/api/port.ts';
import type { VolumeSystems } from '../kubernetes/nodes/stuck-attachments.ts';
import { deleteAttachment } from '../kubernetes/nodes/terminated-instances.ts';
import { finishPvDeletion } from '../kubernetes/volumes/deleted-volumes.ts';
import { getEbsVolumeId } from '../kubernetes/volumes/volume-state.ts';
import { findUnusedIngressClass, ingressClassKind } from '../restore/cross-cluster/ingress-class.ts';
import { isShared } from '../restore/cross-cluster/location.ts';
import type { ActivityRuntime } from '../runtime/activity-runtime.ts';
import { type PollResult, poll } from '../runtime/polling.ts';
import type { BackupObject, StorageLocationObject } from '../velero/api/objects.ts';
import { veleroKinds } from '../velero/api/objects.ts';
import type { DeleteDrillResourcesInput, DrillResources, DrillVolume, FindDrillResourcesInput } from './contract.ts';
import { probePod } from './isolate.ts';

const provisionedBy = 'pv.kubernetes.io/provisioned-by';
/** Controllers that recreate pods. Deleting them cascades to the objects they own. */
const workloads = [
  kinds.cronJob,
  kinds.job,
  kinds.deployment,
  kinds.statefulSet,
  kinds.daemonSet,
  kinds.replicaSet,
  kinds.replicationController,
] as const;
/** Deleting a pod and its PVC together delays the detach by up to a minute. A stuck pod must not block the cleanup. */
const podsSeconds = 90;

/**
 * Deletes the drill's resources in dependency order: pods (which detaches the volumes), then namespaces and their
 * PVCs, after which the CSI driver deletes the volumes. A UID precondition protects any object recreated under the
 * same name.
 * @throws RekindleError `not-yet` if resources still exist at the limit
 */
export async function deleteDrillResources(
  drill: KubernetesPort,
  input: DeleteDrillResourcesInput,
  pace: ActivityRuntime,
  ec2?: Ec2Region,
): Promise<string> {
  const { remains, veleroNamespace } = input;
  const began = pace.began();
  await Promise.all(remains.volumes.map((volume) => releaseVolume(drill, volume, input)));
  await deletePods(drill, input, pace);
  const inVelero = (name: string) => ({ namespace: veleroNamespace, name });
  for (const name of remains.restores) await drill.remove(veleroKinds.restore, inVelero(name));
  await Promise.all(remains.namespaces.map(({ name, uid }) => deleteByUid(drill, kinds.namespace, name, uid)));
  await poll(pace, input.limitSeconds, 'deletion', () => checkDeleted({ port: drill, ec2, pace }, input), began);
  for (const { name, uid } of remains.definitions) await deleteByUid(drill, kinds.definition, name, uid);
  for (const { name, uid } of remains.ingressClasses ?? []) await deleteByUid(drill, ingressClassKind, name, uid);
  for (const name of remains.locations) await deleteStorageLocation(drill, input, name, pace);
  for (const name of remains.configMaps) await drill.remove(kinds.configMap, inVelero(name));
  const { namespaces, volumes, restores, locations } = remains;
  return `deleted ${plural(namespaces.length, 'namespace')}, ${plural(volumes.length, 'volume')}, ${plural(restores.length, 'Restore')} and ${plural(locations.length, 'BackupStorageLocation')}`;
}

/** Sets the reclaim policy to Delete, even if the backup had Retain, so that the driver deletes the volume. */
async function releaseVolume(
  drill: KubernetesPort,
  { name, uid, driver }: DrillVolume,
  holder: DeleteDrillResourcesInput,
): Promise<void> {
  const annotations = { ...recoveryAnnotations(holder), ...(driver !== null && { [provisionedBy]: driver }) };
  const body = { metadata: { annotations }, spec: { persistentVolumeReclaimPolicy: 'Delete' } };
  await ignoreIfDeleted(() => drill.patch(kinds.volume, { name }, body, { uid }));
}

async function deletePods(
  drill: KubernetesPort,
  { remains }: DeleteDrillResourcesInput,
  pace: ActivityRuntime,
): Promise<void> {
  for (const { name: namespace, uid } of remains.namespaces) {
    // Skip a namespace that was recreated under the same name.
    const there = await drill.read(kinds.namespace, { name: namespace }, pace.signal());
    if (there === null || there.metadata.uid !== uid) continue;
    for (const kind of workloads) {
      const found = await drill.list(kind, { namespace }, pace.signal());
      const roots = found.filter(({ metadata }) => metadata.ownerReferences === undefined);
      await Promise.all(roots.map(({ metadata }) => drill.remove(kind, { namespace, name: metadata.name })));
    }
    const pods = await drill.list(kinds.pod, { namespace }, pace.signal());
    const roots = pods.filter(({ metadata }) => metadata.ownerReferences === undefined || metadata.name === probePod);
    await Promise.all(roots.map(({ metadata }) => drill.remove(kinds.pod, { namespace, name: metadata.name })));
    await poll(pace, podsSeconds, 'deletion', async () => {
      const left = await drill.list(kinds.pod, { namespace }, pace.signal());
      if (left.length > 0) return { missing: `waiting for ${plural(left.length, 'pod')} in ${namespace} to terminate` };
      const attached = await releaseAttachments(drill, remains.volumes, namespace, pace);
      return attached === 0 ? { done: true } : { missing: `waiting for ${plural(attached, 'volume')} to detach` };
    }).catch((error: unknown) => {
      if (!(error instanceof RekindleError && error.code === 'not-yet')) throw error;
    });
  }
}

/**
 * Counts the VolumeAttachments of the drill's volumes, and deletes those whose Node is gone. An evacuation leaves these, and Kubernetes
 * would keep them, and so the PVs, for six minutes. Call only when the drill's pods in the namespace are gone.
 */
async function releaseAttachments(
  drill: KubernetesPort,
  volumes: readonly DrillVolume[],
  namespace: string,
  pace: ActivityRuntime,
): Promise<number> {
  const all = await drill.list<VolumeAttachment>(kinds.attachment, {}, pace.signal());
  const findVolume = ({ spec }: VolumeAttachment) =>
    volumes.find(({ name }) => name === spec.source.persistentVolumeName);
  const attachments = all.filter((one) => findVolume(one) !== undefined);
  if (attachments.length === 0) return 0;
  const nodes = new Set((await drill.list(kinds.node, {}, pace.signal())).map(({ metadata }) => metadata.name));
  for (const attachment of attachments) {
    if (nodes.has(attachment.spec.nodeName) || findVolume(attachment)?.claim?.namespace !== namespace) continue;
    await ignoreIfDeleted(() => deleteAttachment(drill, attachment)).catch((error: unknown) => {
      // Without the permission, the clean-up waits for Kubernetes.
      if (!(error instanceof RekindleError && error.code === 'forbidden')) throw error;
    });
  }
  return attachments.length;
}

/** Also deletes the PV of a volume that the drill itself has deleted, if the driver does not. */
async function checkDeleted(systems: VolumeSystems, { remains }: DeleteDrillResourcesInput): Promise<PollResult<true>> {
  const { port, pace } = systems;
  const left: string[] = [];
  for (const { name, uid } of remains.namespaces) {
    const namespace = await port.read(kinds.namespace, { name }, pace.signal());
    if (namespace?.metadata.uid === uid) left.push(`Namespace ${name}`);
  }
  for (const { name, uid } of remains.volumes) {
    const pv = await port.read<PersistentVolume>(kinds.volume, { name }, pace.signal());
    if (pv?.metadata.uid === uid && (await finishPvDeletion(systems, pv)) !== 'deleted')
      left.push(`PersistentVolume ${name}`);
  }
  return left.length === 0 ? { done: true } : { missing: `not yet deleted: ${left.slice(0, 10).join(', ')}` };
}

/**
 * Deletes the BackupStorageLocation and its Backup objects, unless a recovery now uses it. The bucket is not changed.
 */
async function deleteStorageLocation(
  drill: KubernetesPort,
  { veleroNamespace: namespace }: DeleteDrillResourcesInput,
  name: string,
  pace: ActivityRuntime,
): Promise<void> {
  const ref = { namespace, name };
  const location = await drill.read<StorageLocationObject>(veleroKinds.storageLocation, ref, pace.signal());
  if (location !== null) {
    if (isShared(location)) return;
    const { resourceVersion = '' } = location.metadata;
    await drill.remove(veleroKinds.storageLocation, ref, { resourceVersion });
  }
  const backups = await drill.list<BackupObject>(veleroKinds.backup, { namespace }, pace.signal());
  for (const { metadata } of backups.filter(({ spec }) => spec.storageLocation === name))
    await drill.remove(veleroKinds.backup, { namespace, name: metadata.name });
}

async function deleteByUid(drill: KubernetesPort, kind: Kind, name: string, uid: string): Promise<void> {
  await ignoreIfDeleted(() => drill.remove(kind, { name }, { uid }));
}

/** `conflict` means that another object now has the name. */
async function ignoreIfDeleted(change: () => Promise<unknown>): Promise<void> {
  try {
    await change();
  } catch (error) {
    if (!(error instanceof RekindleError && (error.code === 'not-found' || error.code === 'conflict'))) throw error;
  }
}

const restoreLabel = 'velero.io/restore-name';
const maxNames = 20;
const goneStates: readonly string[] = ['deleting', 'deleted'];

/** Finds the resources annotated with this drill's id or owned by one of its namespaces, and no others. */
export async function findDrillResources(
  drill: KubernetesPort,
  ec2: Ec2Region,
  backups: S3Region,
  { veleroNamespace, recoveryId, volumeIds, store }: FindDrillResourcesInput,
  signal: AbortSignal,
): Promise<DrillResources> {
  const inVelero = { namespace: veleroNamespace };
  const [namespaces, volumes, definitions, restores, locations, configMaps] = await Promise.all([
    drill.list(kinds.namespace, {}, signal),
    drill.list<PersistentVolume>(kinds.volume, {}, signal),
    drill.list(kinds.definition, { labelSelector: restoreLabel }, signal),
    drill.list(veleroKinds.restore, inVelero, signal),
    drill.list<StorageLocationObject>(veleroKinds.storageLocation, inVelero, signal),
    drill.list(kinds.configMap, inVelero, signal),
  ]);
  const ours = (object: KubernetesObject) => getRecoveryId(object) === recoveryId;
  const own = namespaces.filter((one) => ours(one) && one.metadata.labels?.[drillLabel] === recoveryId);
  const names = new Set(own.map(({ metadata }) => metadata.name));
  const restored = ({ metadata }: KubernetesObject) =>
    metadata.labels?.[restoreLabel]?.startsWith(`rekindle-${recoveryId}-`) === true;
  const ingressClass = await findUnusedIngressClass(drill, recoveryId, names, signal);
  return {
    ...(ingressClass !== undefined && { ingressClasses: [toNameAndUid(ingressClass)] }),
    namespaces: own.map(toNameAndUid),
    volumes: volumes
      .filter((one) => names.has(one.spec.claimRef?.namespace ?? '') || ours(one) || restored(one))
      .map((volume) => volumeOf(volume, names)),
    definitions: definitions.filter(restored).map(toNameAndUid),
    restores: restores.filter(ours).map(({ metadata }) => metadata.name),
    locations: locations.filter((one) => ours(one) && !isShared(one)).map(({ metadata }) => metadata.name),
    configMaps: configMaps.filter(ours).map(({ metadata }) => metadata.name),
    ec2Volumes: await listExistingVolumes(ec2, volumeIds, signal),
    // Velero writes restore results next to the backup whatever the location's access mode, if its credentials allow
    // it.
    bucketObjects: (store
      ? await backups.list(store.bucket, `${folderOf(store, 'restores')}rekindle-${recoveryId}`, signal)
      : []
    )
      .map(({ key }) => key)
      .slice(0, maxNames),
  };
}

function toNameAndUid({ metadata }: KubernetesObject): { readonly name: string; readonly uid: string } {
  return { name: metadata.name, uid: metadata.uid ?? '' };
}

function volumeOf(volume: PersistentVolume, namespaces: ReadonlySet<string>): DrillVolume {
  const { csi, claimRef: { namespace = '', name = '' } = {} } = volume.spec;
  const claim = namespaces.has(namespace) ? { namespace, name } : null;
  return { ...toNameAndUid(volume), driver: csi?.driver ?? null, volumeId: getEbsVolumeId(volume), claim };
}

async function listExistingVolumes(
  ec2: Ec2Region,
  ids: readonly string[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  const seen = await Promise.all(ids.map((id) => ec2.volume(id, signal)));
  return seen.flatMap((one) => ('notFound' in one || goneStates.includes(one.state) ? [] : [one.volumeId]));
}
