/** Creates the scratch namespace of a recovery, and the objects that belong to it. */
import { excludeFromBackupLabel } from '../../contracts/marks.ts';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { getRecoveryId, recoveryAnnotations } from '../kubernetes/api/annotations.ts';
import { type Kind, kind, kinds } from '../kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../kubernetes/api/port.ts';
import { type StagingContext, stagingRef } from './context.ts';

const serviceAccount = kind('v1', 'ServiceAccount', 'serviceaccounts');

/** The scratch namespace. Objects elsewhere name it as their owner, so they are garbage-collected with it. */
export interface ScratchOwner {
  readonly apiVersion: 'v1';
  readonly kind: 'Namespace';
  readonly name: string;
  readonly uid: string;
}

export interface ScratchWriter extends Pick<StagingContext, 'port' | 'pace'> {
  readonly input: RecoveryIdentity;
}

/** @throws RekindleError `not-yet` until pods can be created in it */
export async function ensureScratchNamespace(
  writer: ScratchWriter,
  { labels, annotations = {} }: Pick<KubernetesObject['metadata'], 'labels' | 'annotations'> = {},
): Promise<ScratchOwner> {
  const { port, pace, input } = writer;
  const { namespace: name } = stagingRef(input);
  const metadata = { name, annotations, labels: { ...labels, [excludeFromBackupLabel]: 'true' } };
  const uid = await ensure(writer, kinds.namespace, { metadata });
  if ((await port.read(serviceAccount, { namespace: name, name: 'default' }, pace.signal())) === null)
    throw new RekindleError('not-yet', `namespace ${name} has no default ServiceAccount yet`);
  return { apiVersion: 'v1', kind: 'Namespace', name, uid };
}

/** Returns its uid. */
export async function ensure(
  { port, pace, input }: ScratchWriter,
  of: Kind,
  object: KubernetesObject,
): Promise<string> {
  const metadata = {
    ...object.metadata,
    annotations: { ...object.metadata.annotations, ...recoveryAnnotations(input) },
  };
  const found = (await port.read(of, metadata, pace.signal())) ?? (await port.create(of, { ...object, metadata }));
  // K10 stores its objects itself, and may drop annotations.
  if (getRecoveryId(found) !== input.recoveryId && !of.apiVersion.includes('kasten.io'))
    throw new RekindleError('drifted', `${of.kind} ${metadata.name} was not created by this recovery`);
  if (found.metadata.deletionTimestamp !== undefined)
    throw new RekindleError('not-yet', `${of.kind} ${metadata.name} is being deleted`);
  return found.metadata.uid ?? '';
}
