import { claimProtection, listBlockingPvcFinalizers } from '../../../contracts/finalizers.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { poll } from '../../runtime/polling.ts';
import { getRecoveryId, recoveryAnnotations } from '../api/annotations.ts';
import { withAnnotations } from '../api/definitions.ts';
import { releaseCreatedFields } from '../api/field-managers.ts';
import { kinds } from '../api/kinds.ts';
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '../api/objects.ts';
import { hasPodFinished } from '../api/objects.ts';
import type { KubernetesPort } from '../api/port.ts';
import { isPodHeld } from '../workloads/hold-pod.ts';
import { podUsesClaim } from '../workloads/workload-reference.ts';
import type { RecreateClaimInput, RecreatedClaim, RestoreClaimInput } from './contract.ts';

const limitSeconds = 60;

export async function recreateClaim(
  port: KubernetesPort,
  input: RecreateClaimInput,
  pace: ActivityRuntime,
): Promise<RecreatedClaim> {
  const { desired, replaceUid, recoveryId } = input;
  const marked = claimOf(input);
  const ref = { namespace: desired.metadata.namespace ?? '', name: desired.metadata.name };
  return poll<RecreatedClaim>(pace, limitSeconds, 'deletion', async () => {
    const there = await port.read<PersistentVolumeClaim>(kinds.claim, ref, pace.signal());
    if (there === null) {
      const created = await createOnce(port, marked);
      return created === null
        ? { missing: 'the PVC was created concurrently' }
        : { done: { uid: created, alreadyThere: false } };
    }
    const { uid = '', deletionTimestamp, finalizers = [] } = there.metadata;
    const target = `PVC ${ref.namespace}/${ref.name}`;
    const guards = listBlockingPvcFinalizers(finalizers);
    const guarded = guards.length === 0 ? '' : `, blocked by finalizer ${guards.join(', ')}`;
    if (deletionTimestamp !== undefined) {
      await liftProtection(port, there, input, pace);
      return { missing: `${target} is being deleted${guarded}` };
    }
    if (getRecoveryId(there) === recoveryId) {
      await releaseCreatedFields(port, kinds.claim, there);
      return { done: { uid, alreadyThere: true } };
    }
    if (uid !== replaceUid) {
      throw new RekindleError('drifted', `${target} was created by another client after planning`);
    }
    // With a foreign finalizer, the PVC would be stuck in Terminating.
    if (guards.length > 0) return { missing: `${target} still exists${guarded}` };
    await requireRetained(port, there);
    await port.remove(kinds.claim, ref, { uid });
    return { missing: `${target} is being deleted` };
  });
}

export function claimOf(input: RecreateClaimInput): PersistentVolumeClaim {
  return withAnnotations(input.desired, recoveryAnnotations(input)) as PersistentVolumeClaim;
}

/**
 * Rollback: deletes the PVC that this recovery created, and recreates the original if there was one. Returns a
 * summary.
 */
export async function restoreClaim(
  port: KubernetesPort,
  input: RestoreClaimInput,
  pace: ActivityRuntime,
): Promise<string> {
  const { namespace, name, original, recoveryId } = input;
  const ref = { namespace, name };
  const target = `PVC ${namespace}/${name}`;
  return poll<string>(pace, limitSeconds, 'deletion', async () => {
    const there = await port.read<PersistentVolumeClaim>(kinds.claim, ref, pace.signal());
    if (there === null) {
      if (original === null) return { done: `${target} is deleted, as before the recovery` };
      await freeVolume(port, original, pace);
      return (await createOnce(port, original)) === null
        ? { missing: 'the PVC was created concurrently' }
        : { done: `${target} was restored with a new UID` };
    }
    const { uid = '', deletionTimestamp } = there.metadata;
    if (deletionTimestamp !== undefined) {
      await liftProtection(port, there, input, pace);
      return { missing: `${target} is being deleted` };
    }
    if (getRecoveryId(there) !== recoveryId) return { done: `${target} was left unchanged` };
    await port.remove(kinds.claim, ref, { uid });
    return { missing: `${target} is being deleted` };
  });
}

/** Kubernetes protects a PVC for as long as a pod object references it. Lifts that if all such pods have finished, so that they and their logs can stay. */
async function liftProtection(
  port: KubernetesPort,
  { metadata }: PersistentVolumeClaim,
  { heldPod, recoveryId }: Pick<RecreateClaimInput, 'heldPod' | 'recoveryId'>,
  pace: ActivityRuntime,
): Promise<void> {
  const { name, namespace = '', uid = '', resourceVersion = '', finalizers = [] } = metadata;
  if (!finalizers.includes(claimProtection)) return;
  const pods = await port.list<Pod>(kinds.pod, { namespace }, pace.signal());
  const users = pods.filter((pod) => podUsesClaim(pod.spec, name));
  // A StatefulSet recreates its finished pod, unless this recovery holds it.
  const isStopped = (pod: Pod): boolean =>
    hasPodFinished(pod) && (pod.metadata.name !== heldPod || isPodHeld(pod, recoveryId));
  if ((heldPod === undefined && users.length === 0) || !users.every(isStopped)) return;
  const patch = { metadata: { finalizers: listBlockingPvcFinalizers(finalizers) } };
  await port.patch(kinds.claim, metadata, patch, { uid, resourceVersion }).catch((error: unknown) => {
    if (!(error instanceof RekindleError) || (error.code !== 'conflict' && error.code !== 'not-found')) throw error;
  });
}

/** The new PVC's uid; null if the name is taken. */
async function createOnce(port: KubernetesPort, claim: PersistentVolumeClaim): Promise<string | null> {
  try {
    const created = await port.create(kinds.claim, claim);
    await releaseCreatedFields(port, kinds.claim, created);
    return created.metadata.uid ?? '';
  } catch (error) {
    if (error instanceof RekindleError && error.code === 'already-exists') return null;
    throw error;
  }
}

/** A PVC is deleted only if its PV's reclaim policy is Retain. */
async function requireRetained(port: KubernetesPort, { metadata, spec }: PersistentVolumeClaim): Promise<void> {
  if (!spec.volumeName) return;
  const volume = await port.read<PersistentVolume>(kinds.volume, { name: spec.volumeName });
  if (volume === null || volume.spec.persistentVolumeReclaimPolicy === 'Retain') return;
  throw new RekindleError(
    'drifted',
    `the reclaim policy of the PV of PVC ${metadata.name} is not Retain, so deleting the PVC would delete the volume`,
  );
}

/** A PV whose claimRef has the uid of a deleted PVC stays Released. Without the uid it binds again. */
async function freeVolume(
  port: KubernetesPort,
  { metadata, spec }: PersistentVolumeClaim,
  pace: ActivityRuntime,
): Promise<void> {
  if (!spec.volumeName) return;
  const volume = await port.read<PersistentVolume>(kinds.volume, { name: spec.volumeName }, pace.signal());
  const { claimRef } = volume?.spec ?? {};
  if (volume === null || claimRef?.name !== metadata.name || claimRef.namespace !== metadata.namespace) return;
  if (claimRef.uid === undefined) return;
  const { uid = '', resourceVersion = '' } = volume.metadata;
  const patch = { spec: { claimRef: { uid: null, resourceVersion: null } } };
  await port.patch(kinds.volume, volume.metadata, patch, { uid, resourceVersion });
}
