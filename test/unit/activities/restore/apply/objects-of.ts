import type { KubernetesObject } from '../../../../../activities/kubernetes/api/port.ts';
import type { PlannedObject } from '../../../../../activities/restore/core/contract.ts';
import type { SavedObject } from '../../../../../activities/restore/core/saved-objects.ts';
import type { Code } from '../../../../../errors/codes.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';

export function objectOf(name: string, rest: object = {}, metadata: object = {}): KubernetesObject {
  return { metadata: { name, namespace: 'shop', ...metadata }, ...rest };
}

export function savedAs(resource: string, name: string, rest: object = {}, metadata: object = {}): SavedObject {
  return { resource, namespace: 'shop', name, object: objectOf(name, rest, metadata) };
}

export function plannedAs(resource: string, name: string, change: Partial<PlannedObject> = {}): PlannedObject {
  return { resource, kind: 'Kind', from: 'shop', namespace: 'shop', name, action: 'create', ...change };
}

/** Wraps a call so that its first attempts fail with these codes. */
export function failingWith<Call extends (...args: never[]) => Promise<unknown>>(
  failures: readonly Code[],
  call: Call,
  message = 'refused',
): Call {
  const left = [...failures];
  const failing = async (...args: never[]) => {
    const code = left.shift();
    if (code !== undefined) throw new RekindleError(code, message);
    return call(...args);
  };
  return failing as Call;
}
