/**
 * The VolumeAttachments that outlive a deleted EBS volume. AWS's policies let the CSI driver detach a volume only by
 * its tags, and a deleted volume has none. The driver tolerates only "not found", so after a denial its finalizer stays for good.
 */

import { createHash } from 'node:crypto';
import { parseVolumeHandle } from '../../../contracts/ebs-driver.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { forEachLimited } from '../../../lib/concurrency.ts';
import { vendorMessage } from '../../../lib/vendor-message.ts';
import type { Ec2Region } from '../../aws/ec2/port.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { kinds } from '../api/kinds.ts';
import type { PersistentVolume, VolumeAttachment } from '../api/objects.ts';
import { ignoreForbidden, type KubernetesPort } from '../api/port.ts';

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
export const driverPatienceMs = 30_000;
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
    if (await isVolumeDeleted(systems, await findVolumeId(systems, attachment))) stuck.add(attachment);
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

/** The first error of the CSI driver, to append to a status line. Empty if there is none. */
export function describeDetachError(attachments: readonly VolumeAttachment[]): string {
  const [message] = attachments.flatMap(({ status }) => status?.detachError?.message ?? []);
  return message === undefined ? '' : `; the CSI driver reports: ${vendorMessage(message)}`;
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
  const handle = pv?.spec.csi?.volumeHandle ?? pv?.spec.awsElasticBlockStore?.volumeID ?? '';
  return parseVolumeHandle(handle)?.volumeId ?? null;
}

/** Only EC2's answer to a query by ID counts. A query that fails, as in an impaired zone, proves nothing. */
export async function isVolumeDeleted({ ec2, pace }: VolumeSystems, volumeId: string | null): Promise<boolean> {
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
    if (!(error instanceof RekindleError)) throw error;
    if (['forbidden', 'rejected-by-api'].includes(error.code)) return false;
    if (!['not-found', 'conflict'].includes(error.code)) throw error;
  }
  return true;
}
