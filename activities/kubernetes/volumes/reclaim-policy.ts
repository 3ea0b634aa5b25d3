import { getFormerPolicy } from '../../../contracts/pv-rules.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import {
  formerPolicyAnnotation,
  getRecoveryId,
  recoveryAnnotation,
  recoveryAnnotations,
  swappedAnnotation,
  workflowAnnotation,
} from '../api/annotations.ts';
import { kinds } from '../api/kinds.ts';
import type { PersistentVolume } from '../api/objects.ts';
import type { KubernetesPort, MergePatch } from '../api/port.ts';
import type { RestoreReclaimPolicyInput, RetainVolumeInput } from './contract.ts';

/** Returns the reclaim policy from before this recovery. `known`: the PV, if the caller has just read it. */
export async function retainVolume(
  port: KubernetesPort,
  input: RetainVolumeInput,
  known?: PersistentVolume,
): Promise<{ former: string }> {
  const volume = known ?? (await port.read<PersistentVolume>(kinds.volume, input));
  const ours = volume !== null && getRecoveryId(volume) === input.recoveryId;
  if (volume === null || (volume.metadata.uid !== input.uid && !ours)) {
    throw new RekindleError('drifted', `PV ${input.name} was deleted or recreated after planning`);
  }
  const policy = volume.spec.persistentVolumeReclaimPolicy ?? 'Retain';
  const former = getFormerPolicy(volume);
  if (policy === 'Retain') return { former };
  await port.patch(kinds.volume, input, retainPatch(input, former), {
    uid: volume.metadata.uid ?? '',
    resourceVersion: volume.metadata.resourceVersion ?? '',
  });
  return { former };
}

export function retainPatch(holder: RecoveryIdentity, former: string): MergePatch {
  return {
    metadata: { annotations: { ...recoveryAnnotations(holder), [formerPolicyAnnotation]: former } },
    spec: { persistentVolumeReclaimPolicy: 'Retain' },
  };
}

/** Reverts `retainVolume`, only on a PV with this recovery's annotations. Returns a summary. */
export async function restoreReclaimPolicy(port: KubernetesPort, input: RestoreReclaimPolicyInput): Promise<string> {
  const volume = await port.read<PersistentVolume>(kinds.volume, input);
  if (volume === null) return `PV ${input.name} was deleted`;
  const former = volume.metadata.annotations?.[formerPolicyAnnotation];
  if (volume.metadata.annotations?.[swappedAnnotation] === input.recoveryId)
    return 'the new PV keeps the reclaim policy Retain';
  if (getRecoveryId(volume) !== input.recoveryId || former === undefined) return 'the reclaim policy was not changed';
  await port.patch(
    kinds.volume,
    input,
    {
      metadata: {
        annotations: { [recoveryAnnotation]: null, [workflowAnnotation]: null, [formerPolicyAnnotation]: null },
      },
      spec: { persistentVolumeReclaimPolicy: former },
    },
    { uid: volume.metadata.uid ?? '', resourceVersion: volume.metadata.resourceVersion ?? '' },
  );
  return `restored the reclaim policy ${former}`;
}
