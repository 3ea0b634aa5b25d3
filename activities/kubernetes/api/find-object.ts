import type { Kind, ObjectRef } from './kinds.ts';
import type { KubernetesObject, KubernetesPort } from './port.ts';

/**
 * Reads one object with a list call; null if it does not exist. The worker may `list` every kind but `get` only a few,
 * because `get` on `*` would include subresources such as `pods/exec`.
 */
export async function findObject(
  port: KubernetesPort,
  kind: Kind,
  { namespace, name }: ObjectRef,
  signal?: AbortSignal,
): Promise<KubernetesObject | null> {
  const fieldSelector = `metadata.name=${name.replace(/[\\,=]/g, '\\$&')}`;
  const scope = kind.namespaced && namespace !== undefined ? { namespace } : {};
  const found = await port.list(kind, { ...scope, fieldSelector }, signal);
  return found.find(({ metadata }) => metadata.name === name) ?? null;
}
