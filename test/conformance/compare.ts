import type { KubernetesObject } from '../../activities/kubernetes/api/port.ts';
import { omit } from '../../activities/restore/transform/fields.ts';
import { fieldsOf, isObject, objectsOf } from '../../lib/objects.ts';
import type { ConformanceCase } from './cases.ts';

type Objects = ReadonlyMap<string, KubernetesObject>;
type CompareOptions = Pick<ConformanceCase, 'keepNodePorts' | 'existing'>;

/** What is of one API server: its own objects, events, and Velero with all that it needs. */
const ofServer =
  /^(events|ipaddresses|apiservices)|\.velero\.io( |$)|^\S+ velero\/|^namespaces \/velero$|^leases\S+ kube-system\/|^services default\/kubernetes$/;

/**
 * Every difference between what two API servers hold, but for what a server gives out anew and for what is meant to be different:
 * `configmaps shop/settings .data.a: "1" | "2"`. Pure.
 */
export function differing(left: Objects, right: Objects, options: CompareOptions = {}): string[] {
  const keys = [...new Set([...left.keys(), ...right.keys()])].filter((key) => !ofServer.test(key)).sort();
  return keys.flatMap((key) => {
    const [one, other] = [left.get(key), right.get(key)];
    if (one === undefined) return [`${key}: only on the right`];
    if (other === undefined) return [`${key}: only on the left`];
    return paths(comparable(one, options), comparable(other, options), '').map((path) => `${key} ${path}`);
  });
}

/** Given out by the API server at each create. */
const givenOut = ['uid', 'resourceVersion', 'creationTimestamp', 'managedFields', 'generation'];
/** Ports above these are never given out for good: the cluster chooses among the others. */
const highestStaticPort = 30_085;

function comparable({ metadata, ...object }: KubernetesObject, { keepNodePorts = false, existing }: CompareOptions) {
  const annotations = Object.entries(metadata.annotations ?? {}).filter(([name]) => !name.startsWith('rekindle.io/'));
  // Velero drops owners, and labels also what it finds as it was saved.
  const labels = Object.entries(metadata.labels ?? {}).filter(
    ([name]) => existing !== 'update' || !/^velero\.io\/(backup|restore)-name$/.test(name),
  );
  const own = omit(metadata, [...givenOut, 'ownerReferences']);
  const read = { ...own, labels: Object.fromEntries(labels), annotations: Object.fromEntries(annotations) };
  return { ...(withoutGiven(withSortedConditions(object), keepNodePorts) as object), metadata: read };
}

/** The controllers of an API server add the conditions of a definition in any order. */
function withSortedConditions(object: Omit<KubernetesObject, 'metadata'>): object {
  if (object.kind !== 'CustomResourceDefinition') return object;
  const status = fieldsOf(object.status);
  const conditions = objectsOf(status.conditions).toSorted((one, other) =>
    `${one.type}`.localeCompare(`${other.type}`),
  );
  return { ...object, status: { ...status, conditions } };
}

function withoutGiven(value: unknown, keepNodePorts: boolean): unknown {
  if (Array.isArray(value)) return value.map((item) => withoutGiven(item, keepNodePorts));
  if (!isObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([field, inner]) => [
      field,
      isGiven(field, inner, keepNodePorts) ? 'given' : withoutGiven(inner, keepNodePorts),
    ]),
  );
}

function isGiven(field: string, value: unknown, keepNodePorts: boolean): boolean {
  if (/TransitionTime$|controller-uid$/.test(field)) return true;
  if (field === 'clusterIP') return value !== 'None';
  if (field === 'clusterIPs') return Array.isArray(value) && value[0] !== 'None';
  return !keepNodePorts && /odePort$/.test(field) && Number(value) > highestStaticPort;
}

function paths(left: unknown, right: unknown, path: string): string[] {
  if (JSON.stringify(left) === JSON.stringify(right)) return [];
  if (!isTree(left) || !isTree(right)) return [`${path}: ${JSON.stringify(left)} | ${JSON.stringify(right)}`];
  const fields = [...new Set([...Object.keys(left), ...Object.keys(right)])];
  return fields.flatMap((field) => paths(left[field], right[field], `${path}.${field}`));
}

function isTree(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}
