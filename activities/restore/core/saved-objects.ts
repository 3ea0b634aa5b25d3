import { createHash } from 'node:crypto';
import { fieldsOf, ownValue } from '../../../lib/objects.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';
import type { PlannedObject } from './contract.ts';
import { type PlannedAction, plannedActions } from './contract.ts';

/** An object in a backup. */
export interface SavedObject {
  /** Velero's resource name, such as `deployments.apps` or `services`. */
  readonly resource: string;
  /** Null for cluster-scoped kinds. */
  readonly namespace: string | null;
  readonly name: string;
  /** Each access reads from disk and parses, so avoid repeating it. */
  readonly object: KubernetesObject;
  /** The same object in the other API versions that the backup has; absent if there are none. */
  readonly otherVersions?: readonly SavedObject[];
}

export function keyOf({ resource, namespace, name }: Pick<SavedObject, 'resource' | 'namespace' | 'name'>): string {
  return `${resource} ${namespace ?? ''} ${name}`;
}

export type SavedOf = (
  planned: Pick<PlannedObject, 'resource' | 'from' | 'name' | 'apiVersion'>,
) => SavedObject | undefined;

/** Looks up the saved object of a planned one. The plan lists a Namespace under its target name. */
export function indexSavedObjects(saved: readonly SavedObject[], mapping: Readonly<Record<string, string>>): SavedOf {
  // Nested maps, because a joined key per object would use more memory than the object.
  const folders = new Map<string, Map<string, SavedObject>>();
  for (const one of saved) {
    const { resource, namespace, name } = one;
    const folder = `${resource} ${namespace ?? ''}`;
    const called = resource === 'namespaces' ? (ownValue(mapping, name) ?? name) : name;
    folders.set(folder, (folders.get(folder) ?? new Map()).set(called, one));
  }
  return ({ resource, from, name, apiVersion }) => {
    const found = folders.get(`${resource} ${from ?? ''}`)?.get(name);
    return apiVersion === undefined || found === undefined ? found : findVersion(found, apiVersion);
  };
}

/** The saved object in an API version other than the backup's preferred one. */
export function findVersion(saved: SavedObject, apiVersion: string): SavedObject | undefined {
  return saved.otherVersions?.find(
    ({ object }) => object.apiVersion === apiVersion && object.kind === saved.object.kind,
  );
}

export interface SavedFiles {
  readonly objects: readonly SavedObject[];
  /** Archive files that contain no valid object. The other objects are still usable. */
  readonly damaged: readonly string[];
}

const maxLabelLength = 63;

/** Shortens a name as Velero does, so that its tools find the objects. */
export function labelValue(name: string): string {
  if (name.length <= maxLabelLength) return name;
  return name.slice(0, maxLabelLength - 6) + createHash('sha256').update(name).digest('hex').slice(0, 6);
}

/** Listed by name: `*.k8s.io` also has custom resources, such as Gateways. */
const builtInGroups: ReadonlySet<string> = new Set([
  ...['', 'apps', 'autoscaling', 'batch', 'extensions', 'policy'],
  ...[
    ...['admissionregistration', 'apiextensions', 'apiregistration', 'certificates', 'coordination', 'discovery'],
    ...['events', 'flowcontrol.apiserver', 'internal.apiserver', 'networking', 'node', 'rbac.authorization'],
    ...['resource', 'scheduling', 'storage', 'storagemigration'],
  ].map((name) => `${name}.k8s.io`),
]);

export function isCustomResource(resource: string): boolean {
  return !builtInGroups.has(getGroup(resource));
}

/** `deployments.apps` is in the group `apps`. */
export function getGroup(resource: string): string {
  return resource.split('.').slice(1).join('.');
}

const maxSamples = 10;

/** Counts the objects by action, with samples and a digest of those that change or cannot be restored. */
export function summarize(objects: readonly PlannedObject[]) {
  const counts = Object.fromEntries(plannedActions.map((action) => [action, 0])) as Record<PlannedAction, number>;
  const samples = Object.fromEntries(plannedActions.map((action) => [action, [] as string[]])) as Record<
    PlannedAction,
    string[]
  >;
  const digest = createHash('sha256');
  for (const object of objects) {
    const { resource, from, namespace, name, action, differs = [], engine = null } = object;
    // An object that stays as it is may change while the plan waits, as when an autoscaler scales it.
    if (!['same', 'keep', 'leave'].includes(action))
      digest.update(JSON.stringify([resource, from, namespace, name, action, differs, engine]));
    counts[object.action] += 1;
    if (samples[object.action].length < maxSamples) samples[object.action].push(describeObject(object));
  }
  return { counts, samples, actionsSha256: digest.digest('hex') };
}

/** `Deployment production/web (spec.replicas)` */
function describeObject({ why, differs = [], ...object }: PlannedObject): string {
  const told = [...(why === undefined ? [] : [why]), ...(differs.length === 0 ? [] : [differs.slice(0, 3).join(', ')])];
  return told.length === 0 ? nameOf(object) : `${nameOf(object)} (${told.join('; ')})`;
}

export function nameOf({ kind, namespace, name }: Pick<PlannedObject, 'kind' | 'namespace' | 'name'>): string {
  return `${kind} ${namespace === null ? name : `${namespace}/${name}`}`;
}

/** `Deployment shop/web` */
export function describeSaved({ resource, namespace, name, object }: SavedObject): string {
  return `${object.kind ?? resource} ${namespace === null ? name : `${namespace}/${name}`}`;
}

/** The path of each kind's pod spec below `spec`. */
export const podSpecPaths: Readonly<Record<string, readonly string[]>> = {
  pods: [],
  'deployments.apps': ['template', 'spec'],
  'statefulsets.apps': ['template', 'spec'],
  'daemonsets.apps': ['template', 'spec'],
  replicationcontrollers: ['template', 'spec'],
  'replicasets.apps': ['template', 'spec'],
  'jobs.batch': ['template', 'spec'],
  'cronjobs.batch': ['jobTemplate', 'spec', 'template', 'spec'],
};

/** Undefined for a kind without pods. */
export function findPodSpec(saved: SavedObject): Readonly<Record<string, unknown>> | undefined {
  const path = ownValue(podSpecPaths, saved.resource);
  return path?.reduce((fields, name) => fieldsOf(fields[name]), fieldsOf(saved.object.spec));
}

/** Every restored object has it. */
export const backupLabel = 'velero.io/backup-name';
