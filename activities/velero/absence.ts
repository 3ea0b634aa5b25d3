import { RekindleError } from '../../errors/rekindle-error.ts';
import { findObject } from '../kubernetes/find-object.ts';
import { kinds } from '../kubernetes/kinds.ts';
import type { KubernetesPort } from '../kubernetes/port.ts';
import { veleroKinds } from './kinds.ts';

const isForbidden = (error: unknown) => error instanceof RekindleError && error.code === 'forbidden';

/**
 * What is missing of Velero, where that is why a call in its namespace was forbidden; else null. The API server judges rights first, and a worker
 * has none in a namespace that is gone, or in which Velero was never installed.
 */
export async function absenceBehind(
  cluster: KubernetesPort,
  name: string,
  error: unknown,
  signal: AbortSignal,
): Promise<string | null> {
  if (!isForbidden(error)) return null;
  const found = await findObject(cluster, kinds.namespace, { name }, signal);
  if (found === null || found.metadata.deletionTimestamp !== undefined) return `it has no namespace ${name}`;
  const { backup } = veleroKinds;
  try {
    return (await cluster.serves(backup, signal)) ? null : `it serves no ${backup.kind} of ${backup.apiVersion}`;
  } catch (other) {
    if (isForbidden(other)) return null;
    throw other;
  }
}
