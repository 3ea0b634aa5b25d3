/** Finds options that match nothing in the selection. They are usually misspelt, and must not be ignored silently. */

import { createYielder } from '../../../lib/concurrency.ts';
import { fieldsOf } from '../../../lib/objects.ts';
import { glob } from '../../../lib/patterns.ts';
import type { ModifierRule, PlannedObject } from '../core/contract.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { readModifiers } from '../transform/modifiers.ts';
import { matchesModifier } from '../transform/prepare-object.ts';

export interface GivenOptions {
  readonly namespaceMapping: Readonly<Record<string, string>>;
  /** By their full names. */
  readonly resources: readonly string[] | null;
  readonly restoreStatus: readonly string[] | undefined;
  readonly modifiers: readonly ModifierRule[];
  readonly storageClasses: Readonly<Record<string, string>>;
}

export async function findUnusedOptions(
  selected: readonly SavedObject[],
  planned: readonly PlannedObject[],
  { namespaceMapping, resources, restoreStatus = [], modifiers, storageClasses }: GivenOptions,
): Promise<string[]> {
  const namespaces = new Set(selected.map((one) => (one.resource === 'namespaces' ? one.name : one.namespace)));
  const kinds = new Set(selected.map(({ resource }) => resource));
  const created = new Set(planned.flatMap(({ action, resource }) => (/create$/.test(action) ? [resource, '*'] : [])));
  const classes = Object.keys(storageClasses).length === 0 ? [] : selected.flatMap(listStorageClasses);
  const unused = (option: string, values: readonly string[], reason: string) =>
    values.length === 0 ? [] : [`\`${option}\` has no effect for ${values.slice(0, 10).join(', ')}: ${reason}`];
  return [
    ...unused(
      'namespaceMapping',
      Object.keys(namespaceMapping).filter((name) => !namespaces.has(name)),
      'the selection has no such namespace',
    ),
    ...unused(
      'resources',
      // PVs are added to the kinds whenever PVCs are named.
      (resources ?? []).filter((kind) => !kinds.has(kind) && kind !== 'persistentvolumes'),
      'the selection has no object of that kind',
    ),
    ...unused(
      'restoreStatus',
      restoreStatus.filter((kind) => !created.has(kind)),
      'no object of that kind is created',
    ),
    ...unused('modifiers', await findUnusedRules(selected, modifiers), 'no selected object matches the conditions'),
    ...unused(
      'storageClassMapping',
      Object.keys(storageClasses).filter((name) => !classes.includes(name)),
      'no selected object uses that StorageClass',
    ),
  ];
}

export function listStorageClasses(saved: SavedObject): unknown[] {
  if (saved.resource === 'persistentvolumeclaims') return [fieldsOf(saved.object.spec).storageClassName];
  const templates = saved.resource === 'statefulsets.apps' && fieldsOf(saved.object.spec).volumeClaimTemplates;
  return Array.isArray(templates) ? templates.map((one) => fieldsOf(fieldsOf(one).spec).storageClassName) : [];
}

async function findUnusedRules(selected: readonly SavedObject[], rules: readonly ModifierRule[]): Promise<string[]> {
  const pause = createYielder();
  const isUsed = async (rule: ModifierRule) => {
    const [kind, modifiers] = [glob(rule.conditions.groupResource, '.'), readModifiers([rule])];
    for (const saved of selected) {
      await pause();
      if (kind.test(saved.resource) && matchesModifier(saved, { modifiers })) return true;
    }
    return false;
  };
  const unused: string[] = [];
  for (const [index, rule] of rules.entries()) if (!(await isUsed(rule))) unused.push(`rule ${index + 1}`);
  return unused;
}
