import { quantityBytes } from '../../../contracts/quantity.ts';
import { isObject, objectsOf, ownValue } from '../../../lib/objects.ts';
import { maxNestingDepth } from './nesting.ts';
import type { KubernetesObject } from './port.ts';

/** Annotations that controllers, tools and recoveries set, not users. */
const ownAnnotations =
  /^(deployment\.kubernetes\.io\/revision|deprecated\.daemonset\.template\.generation$|control-plane\.alpha\.kubernetes\.io\/leader$|kubectl\.kubernetes\.io\/last-applied-configuration|(pv|volume|volume\.beta)\.kubernetes\.io\/|([a-z-]+\.)?velero\.io\/|rekindle\.io\/|kubernetes\.io\/service-account\.uid$)/;
const ownLabels = /^(velero\.io\/|kubernetes\.io\/metadata\.name$)/;

/** Kinds that a controller regenerates. Only their existence is compared. */
export const byPresence: ReadonlySet<string> = new Set([
  'persistentvolumes',
  'pods',
  'jobs.batch',
  'leases.coordination.k8s.io',
  'volumesnapshots.snapshot.storage.k8s.io',
  'volumesnapshotcontents.snapshot.storage.k8s.io',
]);

type Tree = Readonly<Record<string, unknown>>;

/**
 * The fields that must be equal before and after a restore. Omits those that the API server, controllers and Velero
 * set. `mapping` renames namespaces.
 */
export function comparable(
  resource: string,
  object: KubernetesObject,
  mapping: Readonly<Record<string, string>> = {},
): Tree {
  const { apiVersion: _version, kind: _kind, status: _status, metadata, ...rest } = object;
  const head = {
    labels: without(metadata.labels ?? {}, ownLabels),
    annotations: without(metadata.annotations ?? {}, ownAnnotations),
  };
  if (byPresence.has(resource)) return {};
  // Namespace labels control Pod Security and sidecar injection. Annotations mostly come from controllers.
  if (resource === 'namespaces') return { labels: head.labels };
  return { ...head, ...bodyOf(resource, rest, mapping) };
}

function bodyOf(resource: string, rest: Tree, mapping: Readonly<Record<string, string>>): Tree {
  switch (resource) {
    case 'services':
      return { ...rest, spec: withoutAddresses(treeOf(rest.spec)) };
    case 'persistentvolumeclaims':
      return { ...rest, spec: omit(treeOf(rest.spec), ['volumeName']) };
    case 'serviceaccounts':
      return omit(rest, ['secrets']);
    case 'secrets':
      return rest.type === 'kubernetes.io/service-account-token' ? { type: rest.type } : rest;
    case 'rolebindings.rbac.authorization.k8s.io':
    case 'clusterrolebindings.rbac.authorization.k8s.io':
      return { ...rest, subjects: objectsOf(rest.subjects).map((subject) => mapSubjectNamespace(subject, mapping)) };
    default:
      return rest;
  }
}

/** Removes cluster-assigned IPs and ports. A headless Service keeps `None`. */
function withoutAddresses(spec: Tree): Tree {
  const kept = omit(spec, ['clusterIPs', 'healthCheckNodePort', ...(spec.clusterIP === 'None' ? [] : ['clusterIP'])]);
  return { ...kept, ports: objectsOf(spec.ports).map((port) => omit(port, ['nodePort'])) };
}

function mapSubjectNamespace(subject: Tree, mapping: Readonly<Record<string, string>>): Tree {
  const { namespace } = subject;
  return typeof namespace === 'string' && ownValue(mapping, namespace) !== undefined
    ? { ...subject, namespace: mapping[namespace] }
    : subject;
}

/** Up to `most` paths at which two values differ, such as `spec.containers[0].image`. Never includes values. */
export function differences(left: unknown, right: unknown, most = maxDifferences): string[] {
  const found: string[] = [];
  // The API omits empty values.
  const isEmpty = createEmptyCheck((value) => value === undefined || value === null);
  const walk = (one: unknown, other: unknown, path: string): void => {
    if (found.length >= most || one === other || (isEmpty(one) && isEmpty(other))) return;
    if (Array.isArray(one) && Array.isArray(other) && one.length === other.length) {
      for (const [index, value] of one.entries()) walk(value, other[index], `${path}[${index}]`);
    } else if (isObject(one) && isObject(other)) {
      for (const field of [...new Set([...Object.keys(one), ...Object.keys(other)])].sort())
        walk(one[field], other[field], path === '' ? field : `${path}.${field}`);
    } else {
      found.push(path.slice(0, maxPathLength));
    }
  };
  walk(left, right, '');
  return found;
}

function treeOf(value: unknown): Tree {
  return isObject(value) ? value : {};
}

function omit(tree: Tree, fields: readonly string[]): Tree {
  return Object.fromEntries(Object.entries(tree).filter(([field]) => !fields.includes(field)));
}

function without(tree: Readonly<Record<string, string>>, names: RegExp): Tree {
  return Object.fromEntries(Object.entries(tree).filter(([name]) => !names.test(name)));
}

const maxPaths = 10;
/** Longer lists are treated as ordered data. */
const maxUnorderedLength = 1_000;
/** Budget per object for finding reordered list items: a few tenths of a second. */
const maxSteps = 200_000;
/** Field names can be arbitrarily long. */
const maxPathLength = 500;
export const maxDifferences = 10;

/**
 * Up to ten paths at which `found` lacks something in `wanted`. Never includes values. Additions and list order are
 * ignored. Once the search budget is spent, items are compared by position: a reordering may then be reported as a
 * loss, but a loss is never missed.
 */
export function lostPaths(wanted: unknown, found: unknown): string[] {
  const lost: string[] = [];
  new Comparison().walk(wanted, found, '', lost, maxPaths);
  return lost.map((path) => path.slice(0, maxPathLength));
}

class Comparison {
  readonly #isEmpty = createEmptyCheck((value) => value === undefined || value === null || value === '');
  /** Each list's items by name. */
  readonly #named = new Map<readonly unknown[], ReadonlyMap<unknown, unknown>>();
  #steps = maxSteps;

  /** Stops after `most` paths. With 1, it only tests whether anything is lost. */
  walk(wanted: unknown, found: unknown, path: string, lost: string[], most: number): void {
    if (most === 1) this.#steps -= 1;
    if (lost.length >= most || wanted === found || this.#isEmpty(wanted)) return;
    if (Array.isArray(wanted) && Array.isArray(found)) {
      this.#walkItems(wanted, found, path, lost, most);
    } else if (isObject(wanted) && isObject(found)) {
      const fields = Object.keys(wanted).sort();
      if (most === 1) this.#steps -= fields.length;
      for (const field of fields) {
        if (lost.length >= most) return;
        this.walk(wanted[field], found[field], path === '' ? field : `${path}.${field}`, lost, most);
      }
    } else if (!isRewritten(wanted, found, path)) {
      lost.push(path);
    }
  }

  #walkItems(wanted: readonly unknown[], found: readonly unknown[], path: string, lost: string[], most: number): void {
    for (const [index, item] of wanted.entries()) {
      if (lost.length >= most) return;
      const place = `${path}[${index}]`;
      const name = isObject(item) ? item.name : undefined;
      if (typeof name === 'string') this.walk(item, this.#counterpart(name, found), place, lost, most);
      else if (this.#steps <= 0) this.walk(item, found[index], place, lost, most);
      else if (this.#holds(found, item, index)) continue;
      // An existence test must not descend again: the cost would double with each level.
      else if (most === 1) lost.push(path);
      else this.walk(item, found[index], place, lost, most);
    }
  }

  /** Matches by name, because a webhook may insert its own items first. */
  #counterpart(name: string, found: readonly unknown[]): unknown {
    let named = this.#named.get(found);
    if (named === undefined) {
      // Reversed, so that the first of two items with the same name wins.
      named = new Map(
        found.toReversed().flatMap((one): [unknown, unknown][] => (isObject(one) ? [[one.name, one]] : [])),
      );
      this.#named.set(found, named);
    }
    return named.get(name);
  }

  /** Whether the list contains the item at any position. */
  #holds(found: readonly unknown[], item: unknown, index: number): boolean {
    const isThere = (one: unknown) => {
      const lost: string[] = [];
      this.walk(item, one, '', lost, 1);
      return lost.length === 0;
    };
    if (isThere(found[index])) return true;
    return (
      found.length <= maxUnorderedLength && found.some((one, at) => at !== index && this.#steps > 0 && isThere(one))
    );
  }
}

const isQuantity =
  /^(spec|template)\.(?:.*\.)?(requests|limits|default|defaultRequest|hard|capacity|min|max|sizeLimit)(\.|$)/;

/**
 * Whether the cluster only rewrote the value. For example, the API server normalizes `0.5` to `500m` and `1024Mi` to
 * `1Gi`.
 */
function isRewritten(wanted: unknown, found: unknown, path: string): boolean {
  if (path.length > maxPathLength) return false;
  if (/(^|\.)caBundle$/.test(path)) return true;
  const amount = isQuantity.test(path) ? amountOf(wanted) : null;
  return amount !== null && amount === amountOf(found);
}

function amountOf(value: unknown): number | null {
  return typeof value === 'string' || typeof value === 'number' ? quantityBytes(String(value)) : null;
}

/**
 * Returns a test for values that the API omits: `isNothing`, empty lists, and objects that contain only such values.
 * Memoized and depth-limited, because objects can be nested arbitrarily.
 */
function createEmptyCheck(isNothing: (value: unknown) => boolean): (value: unknown) => boolean {
  const known = new Map<object, boolean>();
  const isEmpty = (value: unknown, depth: number): boolean => {
    if (isNothing(value)) return true;
    if (Array.isArray(value)) return value.length === 0;
    if (!isObject(value)) return false;
    const before = known.get(value);
    if (before !== undefined) return before;
    const empty = depth < maxNestingDepth && Object.values(value).every((inner) => isEmpty(inner, depth + 1));
    known.set(value, empty);
    return empty;
  };
  return (value) => isEmpty(value, 0);
}
