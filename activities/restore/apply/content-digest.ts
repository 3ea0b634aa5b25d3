import { createHash } from 'node:crypto';
import { canonicalJson } from '../../../lib/canonical-json.ts';

import { objectsOf } from '../../../lib/objects.ts';
import { comparable } from '../../kubernetes/api/compare-objects.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';

/**
 * A digest of the user-set fields, unaffected by status and controller annotations. For a Secret it is the
 * resourceVersion, because a digest would allow guessing a weak password.
 */
export function computeContentDigest(resource: string, object: KubernetesObject): string {
  if (resource === 'secrets') return `version ${object.metadata.resourceVersion}`;
  const text = textOf(comparable(resource, object));
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}

/** An object nested too deeply to serialize cannot be the one that we created. */
function textOf(tree: unknown): string {
  try {
    return canonicalJson(tree);
  } catch (error) {
    if (error instanceof RangeError) return 'nested too deeply';
    throw error;
  }
}

/** API timestamps are whole seconds, and our managedFields patch follows the create immediately. */
const toleranceMs = 2_000;

/**
 * Whether user-set fields changed since we created the object. If the worker died before recording `mark`, the
 * managedFields timestamps decide: those restored from the backup predate the object.
 */
export function isModifiedSinceCreation(resource: string, object: KubernetesObject, mark: string | undefined): boolean {
  if (mark !== undefined) return computeContentDigest(resource, object) !== mark;
  const created = Date.parse(object.metadata.creationTimestamp ?? '');
  const written = objectsOf(object.metadata.managedFields).filter(
    ({ subresource, manager }) => !subresource && manager !== 'kube-controller-manager',
  );
  return !written.every(({ time }) => Date.parse(String(time)) - created <= toleranceMs);
}
