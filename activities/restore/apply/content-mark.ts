import { createHash } from 'node:crypto';
import { canonicalJson } from '../../../lib/canonical-json.ts';

import { objectsOf } from '../../../lib/objects.ts';
import { comparable } from '../../kubernetes/api/compare-objects.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';

/**
 * A digest of what people write in an object: equal as long as nobody changes it, whatever controllers add to its status and annotations. Of a
 * Secret it is the version, which only people change: from a digest a weak password could be guessed. Pure.
 */
export function contentMark(resource: string, object: KubernetesObject): string {
  if (resource === 'secrets') return `version ${object.metadata.resourceVersion}`;
  const text = textOf(comparable(resource, object));
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}

/** What somebody has nested deeper than any text of it can be made is not what we have created. */
function textOf(tree: unknown): string {
  try {
    return canonicalJson(tree);
  } catch (error) {
    if (error instanceof RangeError) return 'nested too deeply';
    throw error;
  }
}

/** Times of the API are whole seconds; our second call for the managers comes right after the first. */
const toleranceMs = 2_000;

/**
 * Whether somebody has changed what people write in an object since we created it. `mark`: how it was then; where a worker died before it could say
 * so, the times at which its fields were written decide: those of the backup, which we give back to their managers, are older than the object. Pure.
 */
export function changedSince(resource: string, object: KubernetesObject, mark: string | undefined): boolean {
  if (mark !== undefined) return contentMark(resource, object) !== mark;
  const created = Date.parse(object.metadata.creationTimestamp ?? '');
  const written = objectsOf(object.metadata.managedFields).filter(
    ({ subresource, manager }) => !subresource && manager !== 'kube-controller-manager',
  );
  return !written.every(({ time }) => Date.parse(String(time)) - created <= toleranceMs);
}
