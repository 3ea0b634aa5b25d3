import type { Kind, ObjectRef } from './kinds.ts';
import type { KubernetesObject, KubernetesPort } from './port.ts';

/**
 * One object of any kind, by a list of its name; null when it is not there. A worker may list every kind but get few: `get` on everything
 * would open every subresource too, and with it a shell in every container.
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
