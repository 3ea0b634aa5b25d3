/**
 * Moves a staged volume out of the scratch namespace, or deletes it. Invariants:
 * 1. The patch that assigns it to the real PVC also sets `Retain`.
 * 2. `Delete` is set only on a volume that was provisioned for the scratch PVC and still belongs to it.
 */
import { excludeFromBackupLabel } from '../../contracts/marks.ts';
import { getFormerPolicy } from '../../contracts/pv-rules.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { getRecoveryId } from '../kubernetes/api/annotations.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import type { PersistentVolume } from '../kubernetes/api/objects.ts';
import type { KubernetesPort, MergePatch } from '../kubernetes/api/port.ts';
import { retainPatch } from '../kubernetes/volumes/reclaim-policy.ts';
import { reboundPatch } from '../kubernetes/volumes/swap-volume.ts';
import { waitWorkloadQuiet } from '../kubernetes/volumes/waits.ts';
import { poll } from '../runtime/polling.ts';
import { type StagingContext, stagingRef } from './context.ts';
import type { StagingTarget } from './contract.ts';

/** Per activity attempt. */
const limitSeconds = 90;

interface MoveVolumeInput extends StagingTarget {
  readonly namespace: string;
  readonly claim: string;
  readonly volumeName: string;
  /** The old PV if its volume is confirmed lost. It is excluded from Velero backups, which would fail on it. */
  readonly lostVolume: string | null;
  readonly to: 'claim' | 'staging';
}

export async function moveVolume(
  { port, pace }: Pick<StagingContext, 'port' | 'pace'>,
  input: MoveVolumeInput,
): Promise<string> {
  const { claim: name, volumeName, to } = input;
  const pod = stagingRef(input);
  const [from, namespace] = to === 'claim' ? [pod.namespace, input.namespace] : [input.namespace, pod.namespace];
  const target = `PVC ${namespace}/${name}`;
  if (to === 'claim') {
    await port.remove(kinds.pod, pod);
    await waitWorkloadQuiet(
      port,
      { ...input, namespace: from, volumeName: null, completedPodsCount: false, limitSeconds },
      pace,
    );
  }
  const claim = await port.read(kinds.claim, { namespace, name }, pace.signal());
  if (claim === null || (to === 'claim' && getRecoveryId(claim) !== input.recoveryId))
    throw new RekindleError('drifted', `${target} is missing or was not created by this recovery`);
  const { uid = '' } = claim.metadata;
  const volume = await port.read<PersistentVolume>(kinds.volume, { name: volumeName }, pace.signal());
  const { claimRef } = volume?.spec ?? {};
  if (claimRef?.uid !== uid) {
    if (volume === null || claimRef?.namespace !== from || claimRef.name !== name)
      throw new RekindleError('drifted', `PV ${volumeName} no longer belongs to PVC ${from}/${name}`);
    const former = getFormerPolicy(volume);
    await change(port, volume, {
      ...retainPatch(input, former),
      spec: {
        persistentVolumeReclaimPolicy: to === 'claim' ? 'Retain' : former,
        claimRef: { namespace, uid, resourceVersion: null },
      },
    });
  }
  await port.patch(kinds.claim, claim.metadata, reboundPatch(input.recoveryId), { uid });
  const lost =
    input.lostVolume === null
      ? null
      : await port.read<PersistentVolume>(kinds.volume, { name: input.lostVolume }, pace.signal());
  if (lost !== null)
    await change(port, lost, { metadata: { labels: { [excludeFromBackupLabel]: to === 'claim' ? 'true' : null } } });
  return `assigned PV ${volumeName} to ${target}`;
}

export async function removeStaging({ port, pace }: StagingContext, input: StagingTarget): Promise<readonly string[]> {
  const { namespace: name } = stagingRef(input);
  await poll(pace, limitSeconds, 'deletion', async () => {
    const found = await port.read(kinds.namespace, { name }, pace.signal());
    if (found === null) return { done: true };
    if (getRecoveryId(found) !== input.recoveryId)
      throw new RekindleError('drifted', `namespace ${name} was not created by this recovery`);
    const { uid = '', deletionTimestamp } = found.metadata;
    if (deletionTimestamp === undefined) await port.remove(kinds.namespace, { name }, { uid });
    return { missing: `namespace ${name} is being deleted` };
  });
  const kept: string[] = [];
  for (const volume of await port.list<PersistentVolume>(kinds.volume, {}, pace.signal())) {
    const { claimRef, persistentVolumeReclaimPolicy: policy } = volume.spec;
    if (claimRef?.namespace !== name || policy === 'Delete') continue;
    if (volume.metadata.name === `pvc-${claimRef.uid}`)
      await change(port, volume, { spec: { persistentVolumeReclaimPolicy: 'Delete' } });
    else kept.push(volume.metadata.name);
  }
  return kept;
}

function change(port: KubernetesPort, { metadata }: PersistentVolume, patch: MergePatch): Promise<unknown> {
  const { uid = '', resourceVersion = '' } = metadata;
  return port.patch(kinds.volume, metadata, patch, { uid, resourceVersion });
}
