import { listBlockingPvFinalizers } from '../../../contracts/finalizers.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { Ec2Region } from '../../aws/ec2/port.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { eagerIntervals, poll } from '../../runtime/polling.ts';
import {
  formerPolicyAnnotation,
  reboundAnnotation,
  recoveryAnnotations,
  swappedAnnotation,
} from '../api/annotations.ts';
import { withAnnotations } from '../api/definitions.ts';
import { kinds } from '../api/kinds.ts';
import type { PersistentVolume, PersistentVolumeClaim, VolumeAttachment } from '../api/objects.ts';
import type { KubernetesPort, MergePatch } from '../api/port.ts';
import { describeDetachError, findStuckAttachments, type VolumeSystems } from '../nodes/stuck-attachments.ts';
import type { TerminatedInstanceCleaner } from '../nodes/terminated-instances.ts';
import { listAttachments } from './attachments.ts';
import type { RestoreVolumeInput, SwappedVolume, SwapVolumeInput } from './contract.ts';
import { retainVolume } from './reclaim-policy.ts';

/** A volume in a fenced zone cannot be detached. Its PV is retained only now, so a PVC that never moves is not changed. */
export async function replacePv(
  port: KubernetesPort,
  input: SwapVolumeInput,
  pace: ActivityRuntime,
  isFenced: boolean,
  ec2?: Ec2Region,
): Promise<void> {
  const { oldUid: uid, desired } = input;
  if (isFenced && uid !== null) await retainVolume(port, { ...input, name: desired.metadata.name, uid });
  await swapPersistentVolume(port, input, pace, isFenced ? 'attached-in-fenced-zone' : 'detached', ec2);
}

/**
 * Replaces or creates the PV. Reads first, to find its own work after a crash. A volume in a fenced zone cannot be
 * detached, so its PV is replaced despite its VolumeAttachment. So is the PV of a deleted volume that the driver fails
 * to detach: no pod may then start before `waitForEarlierAttachments`.
 */
export async function swapPersistentVolume(
  port: KubernetesPort,
  input: SwapVolumeInput,
  pace: ActivityRuntime,
  oldVolume: 'detached' | 'attached-in-fenced-zone' = 'detached',
  ec2?: Ec2Region,
): Promise<SwappedVolume> {
  const { name } = input.desired.metadata;
  const there = await port.read<PersistentVolume>(kinds.volume, { name }, pace.signal());
  if (there !== null && isOurs(there, input)) {
    await annotatePvc(port, input.claim, input.recoveryId);
    return { name, uid: there.metadata.uid ?? '', alreadyThere: true };
  }
  await requireClaim(port, input, pace);
  if (there !== null) {
    if (input.oldUid === null || there.metadata.uid !== input.oldUid) {
      throw new RekindleError('drifted', `PV ${name} was created or recreated after planning`);
    }
    if (oldVolume === 'detached') await requireUnattached({ port, ec2, pace }, there);
    await removeVolumeObject(port, there, pace);
  }
  const created = await createVolumeObject(port, input);
  if (input.claim !== null) await waitForPvController(port, created, pace);
  await annotatePvc(port, input.claim, input.recoveryId);
  return { name, uid: created.metadata.uid ?? '', alreadyThere: false };
}

/** The EBS driver's attacher retries at intervals of up to five minutes. */
const attacherRetrySeconds = 330;

/**
 * A VolumeAttachment that outlived a deleted PV refers to the new PV by name. It would pass for the attachment of an undeleted volume, and
 * its late removal would detach a new volume from the running pod. The attacher can remove it only while a PV of that name exists.
 * Its next attempt names the new volume, so it also succeeds if EC2 has denied it the deleted one.
 */
export async function waitForEarlierAttachments(
  port: KubernetesPort,
  name: string,
  pace: ActivityRuntime,
  cleaner?: TerminatedInstanceCleaner,
): Promise<void> {
  await poll(pace, attacherRetrySeconds, 'earlier-attachment', async () => {
    const all = await listAttachments(port, name, pace.signal());
    const volume = all.length === 0 ? null : await port.read<PersistentVolume>(kinds.volume, { name }, pace.signal());
    // Timestamps have whole seconds, so one that is being deleted may be earlier too.
    const earlier = all.filter((one) => isOlder(one, volume) || one.metadata.deletionTimestamp !== undefined);
    if (earlier.length === 0) return { done: true };
    for (const attachment of earlier) await cleaner?.releaseAttachment(attachment);
    const cause = describeDetachError(earlier);
    const outlook = cause === '' ? '' : ', and the detach is retried within 5 min';
    return { missing: `the deleted PV ${name} is still attached to ${earlier[0]?.spec.nodeName}${outlook}${cause}` };
  });
}

function isOlder({ metadata }: VolumeAttachment, pv: PersistentVolume | null): boolean {
  return (metadata.creationTimestamp ?? '') < (pv?.metadata.creationTimestamp ?? '');
}

/**
 * Rollback: deletes this recovery's PV and recreates the original with `Retain` and its previous policy in an
 * annotation, for `restoreReclaimPolicy`. Leaves a PV that was never replaced. Returns a summary.
 */
export async function restorePersistentVolume(
  port: KubernetesPort,
  input: RestoreVolumeInput,
  pace: ActivityRuntime,
): Promise<string> {
  const { name, original, recoveryId } = input;
  const there = await port.read<PersistentVolume>(kinds.volume, { name }, pace.signal());
  if (there !== null) {
    if (!isSwapped(there, recoveryId)) {
      await annotatePvc(port, input.claim, null);
      return `PV ${name} is still the original`;
    }
    await requireUnattached({ port, pace }, there);
    await removeVolumeObject(port, there, pace);
  }
  if (original === null) return `PV ${name} is deleted, as before the recovery`;
  await port.create(kinds.volume, originalOf(input, original));
  await annotatePvc(port, input.claim, null);
  return `restored the original PV ${name}`;
}

/** The original PV as the rollback creates it. */
export function originalOf(holder: RecoveryIdentity, original: PersistentVolume): PersistentVolume {
  const former = original.spec.persistentVolumeReclaimPolicy ?? 'Retain';
  const retained = { ...original, spec: { ...original.spec, persistentVolumeReclaimPolicy: 'Retain' } };
  const marks = { ...recoveryAnnotations(holder), [formerPolicyAnnotation]: former };
  return withAnnotations(retained, marks) as PersistentVolume;
}

const pvControllerPatienceMs = 3_000;

/**
 * The PV controller binds a new or changed PVC only if its cache already has the new PV. Otherwise the PVC stays Pending or Lost
 * until the controller's next resync, up to 15 s later.
 */
export async function waitForPvController(
  port: KubernetesPort,
  created: PersistentVolume,
  pace: ActivityRuntime,
): Promise<void> {
  const deadline = pace.now() + pvControllerPatienceMs;
  let volume: PersistentVolume | null = created;
  for (
    let pauseMs = eagerIntervals.firstMs;
    volume?.status?.phase === 'Pending' && pace.now() < deadline;
    pauseMs *= 2
  ) {
    await pace.sleep(pauseMs);
    volume = await port.read<PersistentVolume>(kinds.volume, { name: created.metadata.name }, pace.signal());
  }
}

/** Null removes the annotation. Ignores a deleted or recreated PVC. */
async function annotatePvc(
  port: KubernetesPort,
  claim: { readonly namespace: string; readonly name: string; readonly uid?: string } | null,
  recoveryId: string | null,
): Promise<void> {
  if (claim === null) return;
  try {
    await port.patch(kinds.claim, claim, reboundPatch(recoveryId), claim.uid === undefined ? {} : { uid: claim.uid });
  } catch (error) {
    const gone = error instanceof RekindleError && (error.code === 'not-found' || error.code === 'conflict');
    if (!gone) throw error;
  }
}

export function reboundPatch(recoveryId: string | null): MergePatch {
  return { metadata: { annotations: { [reboundAnnotation]: recoveryId } } };
}

function isSwapped(volume: PersistentVolume, recoveryId: string): boolean {
  return volume.metadata.annotations?.[swappedAnnotation] === recoveryId;
}

function isOurs(volume: PersistentVolume, { recoveryId }: SwapVolumeInput): boolean {
  return isSwapped(volume, recoveryId) && volume.metadata.deletionTimestamp === undefined;
}

export function volumeObjectOf(input: SwapVolumeInput): PersistentVolume {
  const { desired, formerPolicy, recoveryId } = input;
  return withAnnotations(desired, {
    ...recoveryAnnotations(input),
    [swappedAnnotation]: recoveryId,
    ...(formerPolicy !== null && { [formerPolicyAnnotation]: formerPolicy }),
  }) as PersistentVolume;
}

async function createVolumeObject(port: KubernetesPort, input: SwapVolumeInput): Promise<PersistentVolume> {
  const { desired, recoveryId } = input;
  try {
    return await port.create(kinds.volume, volumeObjectOf(input));
  } catch (error) {
    if (!(error instanceof RekindleError) || error.code !== 'already-exists') throw error;
    // Created by an earlier attempt whose reply was lost, or by another client.
    const there = await port.read<PersistentVolume>(kinds.volume, desired.metadata);
    if (there !== null && isSwapped(there, recoveryId)) return there;
    throw new RekindleError('drifted', `PV ${desired.metadata.name} was created by another client`);
  }
}

async function requireClaim(port: KubernetesPort, { claim }: SwapVolumeInput, pace: ActivityRuntime): Promise<void> {
  if (claim === null) return;
  const there = await port.read<PersistentVolumeClaim>(kinds.claim, claim, pace.signal());
  if (there?.metadata.uid === claim.uid && there.metadata.deletionTimestamp === undefined) return;
  throw new RekindleError('drifted', `PVC ${claim.namespace}/${claim.name} was deleted or recreated after planning`);
}

/** The VolumeAttachment that an earlier PV of the name has left does not count, and neither does that of a deleted volume. */
async function requireUnattached(systems: VolumeSystems, pv: PersistentVolume): Promise<void> {
  const { name } = pv.metadata;
  const all = await listAttachments(systems.port, name, systems.pace.signal());
  const own = all.filter((one) => one.metadata.deletionTimestamp === undefined || !isOlder(one, pv));
  const stuck = await findStuckAttachments(systems, own);
  const attached = own.find((one) => !stuck.has(one));
  if (attached === undefined) return;
  throw new RekindleError('workload-not-quiet', `PV ${name} is attached to ${attached.spec.nodeName}`);
}

const limitSeconds = 30;

/**
 * Deletes the PV but never the volume: the PV must be `Retain` and unattached. A bound PV stays in Terminating, so its
 * known finalizers are then removed.
 */
async function removeVolumeObject(port: KubernetesPort, seen: PersistentVolume, pace: ActivityRuntime): Promise<void> {
  const { name, uid = '' } = seen.metadata;
  if (seen.spec.persistentVolumeReclaimPolicy !== 'Retain') {
    throw new RekindleError(
      'drifted',
      `the reclaim policy of PV ${name} is no longer Retain, so deleting the PV could delete data`,
    );
  }
  const foreign = listBlockingPvFinalizers(seen.metadata.finalizers ?? [])[0];
  if (foreign !== undefined) {
    throw new RekindleError('volume-object-guarded', `PV ${name} has the finalizer ${foreign}`);
  }
  if (seen.metadata.deletionTimestamp === undefined) await port.remove(kinds.volume, { name }, { uid });
  await poll(
    pace,
    limitSeconds,
    'deletion',
    async () => {
      const volume = await port.read<PersistentVolume>(kinds.volume, { name }, pace.signal());
      if (volume === null || volume.metadata.uid !== uid) return { done: true };
      if ((volume.metadata.finalizers ?? []).length > 0) await removeFinalizers(port, volume);
      return { missing: `PV ${name} is being deleted` };
    },
    pace.now(),
    eagerIntervals,
  );
}

async function removeFinalizers(port: KubernetesPort, { metadata }: PersistentVolume): Promise<void> {
  const { name, uid = '', resourceVersion = '' } = metadata;
  try {
    await port.patch(kinds.volume, { name }, { metadata: { finalizers: null } }, { uid, resourceVersion });
  } catch (error) {
    // The PV is deleted, or a controller changed it. The next poll decides.
    const harmless = error instanceof RekindleError && (error.code === 'not-found' || error.code === 'conflict');
    if (!harmless) throw error;
  }
}
