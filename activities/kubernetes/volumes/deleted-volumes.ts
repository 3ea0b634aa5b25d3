/**
 * The VolumeAttachments and PVs that outlive a deleted EBS volume. AWS's policies let the CSI driver detach and delete a volume only by
 * its tags, and a deleted volume has none. The driver tolerates only "not found", so after a denial its finalizers stay for good.
 */

import { createHash } from 'node:crypto';
import { listBlockingPvFinalizers } from '../../../contracts/finalizers.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { forEachLimited } from '../../../lib/concurrency.ts';
import type { Ec2Region } from '../../aws/ec2/port.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { kinds } from '../api/kinds.ts';
import type { PersistentVolume, VolumeAttachment } from '../api/objects.ts';
import { ignoreForbidden, type KubernetesPort } from '../api/port.ts';
import { listAttachments } from './attachments.ts';
import { getEbsVolumeId, getReleaseTime } from './volume-state.ts';

export interface VolumeSystems {
  readonly port: KubernetesPort;
  /** Without it, no volume counts as deleted. */
  readonly ec2?: Ec2Region | undefined;
  readonly pace: Pick<ActivityRuntime, 'now' | 'signal'>;
}

export interface AttachmentRelease {
  /** Their volumes may exist, or the driver may still remove them. */
  readonly awaited: readonly VolumeAttachment[];
  /** What happened to the others. */
  readonly notes: readonly string[];
}

/** A driver that gets "not found" is done in seconds. One that gets no response reports no error for six minutes. */
const driverPatienceMs = 30_000;
/** The EC2 client merges simultaneous queries. */
const concurrency = 20;

/** The attach-detach controller's name for a VolumeAttachment. */
export function getAttachmentName(volumeId: string, attacher: string, nodeName: string): string {
  return `csi-${createHash('sha256').update(`${volumeId}${attacher}${nodeName}`).digest('hex')}`;
}

/** Those that Kubernetes has deleted, that the driver fails to detach, and whose volume EC2 reports as deleted. Reads only. */
export async function findStuckAttachments(
  systems: VolumeSystems,
  attachments: readonly VolumeAttachment[],
): Promise<ReadonlySet<VolumeAttachment>> {
  const stuck = new Set<VolumeAttachment>();
  const overdue = attachments.filter((one) => isDetachOverdue(one, systems.pace.now()));
  await forEachLimited(overdue, concurrency, async (attachment) => {
    if (await isDeleted(systems, await findVolumeId(systems, attachment))) stuck.add(attachment);
  });
  return stuck;
}

/** Removes the attacher's finalizer from the stuck ones. Where that is not permitted they stay, but are not worth a wait. */
export async function releaseStuckAttachments(
  systems: VolumeSystems,
  attachments: readonly VolumeAttachment[],
): Promise<AttachmentRelease> {
  const stuck = await findStuckAttachments(systems, attachments);
  const notes: string[] = [];
  for (const attachment of stuck) {
    const { nodeName, source } = attachment.spec;
    const outcome = (await removeAttacherFinalizer(systems.port, attachment))
      ? 'removed the finalizer of its VolumeAttachment'
      : 'its VolumeAttachment is left to the driver, because patching it is not permitted (update deploy/rbac)';
    notes.push(
      `the CSI driver did not detach the deleted volume of PV ${source.persistentVolumeName} from ${nodeName}: ${outcome}`,
    );
  }
  return { awaited: attachments.filter((one) => !stuck.has(one)), notes };
}

/** Whether Kubernetes should have deleted the PV by now, if its volume is deleted. */
export function isPvDeletionOverdue(pv: PersistentVolume, now: number): boolean {
  const isWanted = pv.spec.persistentVolumeReclaimPolicy === 'Delete' || pv.metadata.deletionTimestamp !== undefined;
  return isWanted && pv.status?.phase === 'Released' && now - Date.parse(getReleaseTime(pv)) >= driverPatienceMs;
}

/** Deletes a PV that only waits for the driver to delete a volume that is already deleted. `kept`: it is such a PV, but something blocks it. */
export async function finishPvDeletion(
  systems: VolumeSystems,
  pv: PersistentVolume,
): Promise<'not-stuck' | 'deleted' | 'kept'> {
  const { port, pace } = systems;
  const { name, uid = '', resourceVersion = '', finalizers = [] } = pv.metadata;
  if (!isPvDeletionOverdue(pv, pace.now()) || !(await isDeleted(systems, getEbsVolumeId(pv)))) return 'not-stuck';
  if (listBlockingPvFinalizers(finalizers).length > 0) return 'kept';
  try {
    await releaseStuckAttachments(systems, await listAttachments(port, name, pace.signal()));
    // The attacher can never remove a VolumeAttachment that has no PV.
    if ((await listAttachments(port, name, pace.signal())).length > 0) return 'kept';
    await port.remove(kinds.volume, { name }, { uid, resourceVersion });
    await port.patch(kinds.volume, { name }, { metadata: { finalizers: null } }, { uid });
    return 'deleted';
  } catch (error) {
    if (hasCode(error, 'not-found')) return 'deleted';
    if (hasCode(error, 'forbidden', 'rejected-by-api', 'conflict')) return 'kept';
    throw error;
  }
}

function isDetachOverdue({ metadata: { deletionTimestamp }, status }: VolumeAttachment, now: number): boolean {
  if (deletionTimestamp === undefined) return false;
  return status?.detachError !== undefined || now - Date.parse(deletionTimestamp) >= driverPatienceMs;
}

/** The driver's error names the volume, which needs no permission for PVs. The attachment's own name confirms that ID. */
async function findVolumeId(
  { port, pace }: VolumeSystems,
  { metadata, spec, status }: VolumeAttachment,
): Promise<string | null> {
  const named = /\bvol-[0-9a-f]{1,32}\b/.exec(status?.detachError?.message ?? '')?.[0];
  if (named !== undefined && getAttachmentName(named, spec.attacher, spec.nodeName) === metadata.name) return named;
  const pvName = spec.source.persistentVolumeName;
  if (pvName === undefined) return null;
  const selection = { fieldSelector: `metadata.name=${pvName}` };
  const pvs = await port.list<PersistentVolume>(kinds.volume, selection, pace.signal()).catch(ignoreForbidden);
  const pv = pvs.find((one) => one.metadata.name === pvName);
  return pv === undefined ? null : getEbsVolumeId(pv);
}

/** Only EC2's answer to a query by ID counts. A query that fails, as in an impaired zone, proves nothing. */
async function isDeleted({ ec2, pace }: VolumeSystems, volumeId: string | null): Promise<boolean> {
  if (ec2 === undefined || volumeId === null) return false;
  try {
    const answer = await ec2.volume(volumeId, pace.signal());
    return 'notFound' in answer || answer.state === 'deleted';
  } catch (error) {
    if (error instanceof RekindleError) return false;
    throw error;
  }
}

/** False if RBAC or an admission policy denies it. The attacher rewrites the status at each retry, so only the uid is compared. */
async function removeAttacherFinalizer(port: KubernetesPort, { metadata }: VolumeAttachment): Promise<boolean> {
  const { name, uid = '', finalizers = [] } = metadata;
  const others = finalizers.filter((one) => !one.startsWith('external-attacher/'));
  try {
    await port.patch(kinds.attachment, { name }, { metadata: { finalizers: others } }, { uid });
  } catch (error) {
    if (hasCode(error, 'forbidden', 'rejected-by-api')) return false;
    if (!hasCode(error, 'not-found', 'conflict')) throw error;
  }
  return true;
}

function hasCode(error: unknown, ...codes: readonly RekindleError['code'][]): boolean {
  return error instanceof RekindleError && codes.includes(error.code);
}
