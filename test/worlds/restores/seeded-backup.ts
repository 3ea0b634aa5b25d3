/** A backup that is in the bucket as Velero stores it, without any Velero that would have to take it. */
import { PutObjectCommand } from '@aws-sdk/client-s3';
import type { Kind } from '../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../../activities/kubernetes/api/port.ts';
import { resourceOf } from '../../../activities/restore/core/live-kinds.ts';
import { veleroKinds } from '../../../activities/velero/api/objects.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import { findCluster } from '../../../sandbox/topology.ts';
import { sandboxS3 } from '../sandbox-s3.ts';
import { veleroNamespace } from './restore-world.ts';
import { type Member, storedFiles } from './tarball.ts';

/** One object as a backup has it. */
export interface SeededObject {
  readonly kind: Kind;
  readonly object: KubernetesObject;
}

export function memberOf({ kind, object }: SeededObject): Member {
  const { name, namespace } = object.metadata;
  const folder = namespace === undefined ? 'cluster' : `namespaces/${namespace}`;
  const whole = { apiVersion: kind.apiVersion, kind: kind.kind, ...object };
  return { path: `resources/${resourceOf(kind)}/${folder}/${name}.json`, content: JSON.stringify(whole) };
}

/** Puts a completed backup into the bucket of `prod`; a Velero that is there knows it at once, and not only when it looks the next time. */
export async function seedBackup(
  { awsEndpoint, context }: Sandbox,
  port: KubernetesPort,
  name: string,
  objects: readonly SeededObject[],
): Promise<void> {
  const s3 = sandboxS3(awsEndpoint);
  const { files, record } = storedFiles(name, objects.map(memberOf), {
    // An older one would lose more than anybody accepts unasked.
    startedAt: new Date().toISOString().replace(/\.\d+Z$/, 'Z'),
  });
  const Bucket = findCluster(context, 'prod').veleroBucket;
  try {
    for (const [file, Body] of files)
      await s3.send(new PutObjectCommand({ Bucket, Key: `backups/${name}/${file}`, Body }));
  } finally {
    s3.destroy();
  }
  if (!(await port.serves(veleroKinds.backup))) return;
  const metadata = { namespace: veleroNamespace, name, labels: { 'velero.io/storage-location': 'default' } };
  await port.create<KubernetesObject>(veleroKinds.backup, { ...record, metadata }).catch((error: unknown) => {
    // Velero was quicker.
    if (!(error instanceof RekindleError && error.code === 'already-exists')) throw error;
  });
}
