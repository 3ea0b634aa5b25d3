import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { recoveryAnnotations } from '../../kubernetes/api/annotations.ts';
import type { Kind } from '../../kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../kubernetes/api/port.ts';
import type { EnsureOutcome } from './contract.ts';
import { policyLabel } from './translate.ts';

export interface WantedObject {
  readonly kind: Kind;
  readonly namespace: string;
  readonly name: string;
  readonly policy: string;
  readonly holder: RecoveryIdentity;
  /** `{ spec }` or `{ data }`. Null deletes the object. */
  readonly body: Readonly<Record<string, unknown>> | null;
}

/**
 * Reconciles an object of a backup policy with the inventory. Never changes an object without the policy's label.
 * @throws RekindleError `already-exists`, or `conflict` after a concurrent change
 */
export async function ensureObject(
  cluster: KubernetesPort,
  wanted: WantedObject,
  signal: AbortSignal,
): Promise<EnsureOutcome> {
  const { kind, namespace, name, policy, holder, body } = wanted;
  const ref = { namespace, name };
  const before = await cluster.read<KubernetesObject>(kind, ref, signal);
  if (before !== null && before.metadata.labels?.[policyLabel] !== policy) {
    if (body === null) return 'as it was';
    const message = `${kind.kind} ${namespace}/${name} already exists and does not belong to backup policy ${policy}`;
    throw new RekindleError('already-exists', message);
  }
  if (before === null) {
    if (body === null) return 'as it was';
    const metadata = { ...ref, labels: { [policyLabel]: policy }, annotations: recoveryAnnotations(holder) };
    await cluster.create<KubernetesObject>(kind, { metadata, ...body });
    return 'created';
  }
  const { uid = '', resourceVersion = '' } = before.metadata;
  if (body === null) return (await cluster.remove(kind, ref, { uid })) ? 'removed' : 'as it was';
  if (containsFields(before, body)) return 'as it was';
  const annotations = recoveryAnnotations(holder);
  await cluster.patch(
    kind,
    ref,
    { metadata: { annotations }, ...buildReplacingPatch(before, body) },
    { resourceVersion },
  );
  return 'changed';
}

/** Whether all desired fields match. The API server may have defaulted others. */
function containsFields(seen: unknown, wanted: unknown): boolean {
  if (Array.isArray(wanted)) {
    return (
      Array.isArray(seen) &&
      seen.length === wanted.length &&
      wanted.every((item, index) => containsFields(seen[index], item))
    );
  }
  if (wanted === null || typeof wanted !== 'object') return seen === wanted;
  if (seen === null || typeof seen !== 'object') return false;
  const there = seen as Readonly<Record<string, unknown>>;
  return Object.entries(wanted).every(([field, value]) => containsFields(there[field], value));
}

/** A merge patch that also removes the fields that are no longer desired. */
function buildReplacingPatch(before: unknown, wanted: unknown): Record<string, unknown> {
  const former = (before ?? {}) as Readonly<Record<string, unknown>>;
  const patch: Record<string, unknown> = {};
  for (const [field, value] of Object.entries(wanted as object)) {
    const nested = value !== null && typeof value === 'object' && !Array.isArray(value);
    if (!nested) patch[field] = value;
    else {
      const gone = Object.keys((former[field] ?? {}) as object).filter((key) => !Object.hasOwn(value, key));
      patch[field] = {
        ...buildReplacingPatch(former[field], value),
        ...Object.fromEntries(gone.map((key) => [key, null])),
      };
    }
  }
  return patch;
}
