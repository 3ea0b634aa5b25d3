/** Removes one leftover. */

import { getFormerPolicy } from '../../contracts/pv-rules.ts';
import { catchFailure, RekindleError } from '../../errors/rekindle-error.ts';
import type { Ec2Region } from '../aws/ec2/port.ts';
import { formerPolicyAnnotation } from '../kubernetes/api/annotations.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import type { PersistentVolume } from '../kubernetes/api/objects.ts';
import type { Change, KubernetesPort, MergePatch, Precondition } from '../kubernetes/api/port.ts';
import { inclusionPatch } from '../kubernetes/volumes/leftover-label.ts';
import { getHandle } from '../kubernetes/volumes/volume-state.ts';
import type { FindInput, Leftover } from './contract.ts';
import type { Storage } from './inspect.ts';
import { listPvs } from './read-storage.ts';

export interface RemovalContext {
  readonly port: KubernetesPort;
  readonly ec2: Ec2Region;
  readonly place: FindInput;
  readonly storage: Storage;
}

type PvChange = Exclude<Change, { verb: 'create' }> & { readonly when: Precondition };

/** The EBS volume goes before its PVs, so that both stay if EC2 refuses. A retry still finds the PVs of a deleted volume. */
export async function removeLeftover(context: RemovalContext, leftover: Leftover): Promise<void> {
  const { port, ec2, storage } = context;
  const { kind, id } = leftover;
  if (kind === 'snapshot') await ec2.deleteSnapshot(id);
  if (kind === 'volume' && storage.volumes.has(id)) {
    await checkPvsUnchanged(context, id);
    await ec2.deleteVolume(id);
  }
  for (const change of listPvChanges(context, leftover)) {
    if (change.verb === 'delete') await port.remove(change.kind, change.ref, change.when);
    else await port.patch(change.kind, change.ref, change.body, change.when);
  }
}

/** The lease covers only the volume's former PVC, so another PVC may have taken the volume since it was inspected. */
async function checkPvsUnchanged({ port, storage }: RemovalContext, volumeId: string): Promise<void> {
  const versions = new Map(storage.pvs.map(({ metadata }) => [metadata.name, metadata.resourceVersion]));
  const changed = (await listPvs(port)).find(
    (pv) => getHandle(pv) === volumeId && pv.metadata.resourceVersion !== versions.get(pv.metadata.name),
  );
  if (changed) throw new RekindleError('conflict', `PV ${changed.metadata.name} of ${volumeId} has just changed`);
}

export function listPvChanges({ storage }: RemovalContext, { kind, pvs }: Leftover): PvChange[] {
  return storage.pvs
    .filter(({ metadata }) => pvs.includes(metadata.name))
    .map((pv): PvChange => {
      const { name, uid = '', resourceVersion = '' } = pv.metadata;
      const target = { kind: kinds.volume, ref: { name }, when: { uid, resourceVersion } };
      if (kind === 'volume') return { ...target, verb: 'delete' };
      return { ...target, verb: 'patch', body: kind === 'policy' ? getPolicyPatch(pv) : inclusionPatch };
    });
}

function getPolicyPatch(pv: PersistentVolume): MergePatch {
  return {
    metadata: { annotations: { [formerPolicyAnnotation]: null } },
    spec: { persistentVolumeReclaimPolicy: getFormerPolicy(pv) },
  };
}

/** Null if the call succeeds. A failure that a retry may fix is thrown. */
export async function catchRejection(call: Promise<void>): Promise<RekindleError | null> {
  const failure = await catchFailure(call);
  if (!(failure instanceof RekindleError)) return null;
  if (failure.retryable) throw failure;
  return failure;
}
