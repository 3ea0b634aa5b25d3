/** Patches that Rekindle itself applies to saved objects, as resource modifiers that both engines follow. */
import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { KubernetesObject } from '../../kubernetes/api/objects.ts';
import { mergePatches } from '../../kubernetes/api/port.ts';
import { buildReleasePatch } from '../../kubernetes/workloads/hold-object.ts';
import type { ModifierRule } from '../core/contract.ts';
import { isCustomResource, type SavedObject } from '../core/saved-objects.ts';

/** A JSON merge patch. */
export type Patch = Readonly<Record<string, unknown>>;

/** A patch that is applied to an object before it is created. */
export interface PatchedObject {
  readonly saved: SavedObject;
  readonly patch: Patch;
}

/** Builds one rule for all objects with the same kind, namespace and patch. */
export function mergeRules(changes: readonly PatchedObject[]): readonly ModifierRule[] {
  const groups = new Map<string, PatchedObject & { readonly names: string[] }>();
  for (const { saved, patch } of changes) {
    const key = JSON.stringify([saved.resource, saved.namespace, patch]);
    const group = groups.get(key) ?? { saved, patch, names: [] };
    group.names.push(saved.name);
    groups.set(key, group);
  }
  return [...groups.values()].map(({ saved, patch, names }) => ({
    conditions: matchObjects(saved, names),
    mergePatches: [{ patchData: JSON.stringify(patch) }],
  }));
}

/** The conditions of a rule for these names, with the kind and namespace of `saved`. */
export function matchObjects(
  { resource, namespace }: SavedObject,
  names: readonly string[],
): ModifierRule['conditions'] {
  return {
    groupResource: resource,
    ...(namespace === null ? {} : { namespaces: [namespace] }),
    resourceNameRegex: `^(${names.map((name) => name.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')).join('|')})$`,
  };
}

/** ReplicaSets and ControllerRevisions only inherit the annotation of a hold. */
function mayBeHeld(resource: string): boolean {
  return /^(deployments|statefulsets|cronjobs|horizontalpodautoscalers)\./.test(resource) || isCustomResource(resource);
}

/** An unreadable record must not block the restore. Its workload is then reported as paused. */
function findReleasePatch(saved: SavedObject): Patch | null {
  try {
    return mayBeHeld(saved.resource) ? buildReleasePatch(saved.object) : null;
  } catch (error) {
    if (error instanceof RekindleError) return null;
    throw error;
  }
}

/** A backup that was taken during a recovery or a move has its workloads stopped. The restore gives them their previous state. */
export function releaseHolds(saved: readonly SavedObject[]): { objects: SavedObject[]; patches: PatchedObject[] } {
  const patches: PatchedObject[] = [];
  const objects = saved.map((one) => {
    const patch = findReleasePatch(one);
    if (patch === null) return one;
    patches.push({ saved: one, patch });
    const { resource, namespace, name, object } = one;
    return { resource, namespace, name, object: mergePatches(object, patch) as KubernetesObject };
  });
  return { objects, patches };
}
