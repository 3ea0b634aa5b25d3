import type { KubernetesObject } from '../../kubernetes/api/port.ts';
import type { LiveKinds } from '../core/live-kinds.ts';
import type { SavedObject } from '../core/saved-objects.ts';

/** The kind of the definitions of custom kinds; each is called as Velero calls what it defines: `widgets.example.org`. */
export const definitionResource = 'customresourcedefinitions.apiextensions.k8s.io';

/**
 * The definitions that have to come back before anything else: with a definition all objects of its kind were lost. Where one that is
 * needed is gone and in the backup, these are all that are gone and in the backup, since a Restore takes a kind whole.
 */
export async function lostDefinitions(
  selected: readonly SavedObject[],
  saved: readonly SavedObject[],
  live: LiveKinds,
): Promise<readonly SavedObject[]> {
  const definitions = saved.filter(({ resource }) => resource === definitionResource);
  const unserved = new Set(
    selected.flatMap(({ resource }) =>
      live.kind(resource) === null && live.silence(resource) === null ? [resource] : [],
    ),
  );
  if (!definitions.some(({ name }) => unserved.has(name))) return [];
  const there = await Promise.all(definitions.map(({ name }) => live.find(definitionResource, null, name)));
  const lost = definitions.filter((_definition, index) => there[index] === null);
  return lost.some(({ name }) => unserved.has(name)) ? lost : [];
}

/** Begins every path of a lost owner. */
export const ownerPath = 'metadata.ownerReferences';

/** Their controllers take them back by their labels. */
const adopted: ReadonlySet<string> = new Set(['pods', 'replicasets.apps', 'controllerrevisions.apps']);

export function isAdopted(resource: string): boolean {
  return adopted.has(resource);
}

/**
 * Owners that the saved object had and the live one has not, as `metadata.ownerReferences[Certificate web]`. Velero drops them all: then
 * nothing deletes the object with its owner, and an operator may refuse to touch it. Pure.
 */
export function lostOwners(resource: string, saved: KubernetesObject, found: KubernetesObject): string[] {
  if (isAdopted(resource)) return [];
  const there = new Set((found.metadata.ownerReferences ?? []).map(({ kind, name }) => `${kind} ${name}`));
  return (saved.metadata.ownerReferences ?? [])
    .map(({ kind, name }) => `${kind} ${name}`)
    .filter((owner) => !there.has(owner))
    .map((owner) => `${ownerPath}[${owner}]`);
}
