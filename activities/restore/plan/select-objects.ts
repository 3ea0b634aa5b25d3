import { groupBy } from '../../../lib/objects.ts';
import type { LabelSelector } from '../../kubernetes/api/label-selector.ts';
import { selects } from '../../kubernetes/api/label-selector.ts';
import type { ModifierRule, PlannedObject } from '../core/contract.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { finishedReason, recreatedPodReason } from '../transform/skipped-objects.ts';

/** The selection, with full resource names. */
export interface Selection {
  readonly namespaces: readonly string[] | null;
  readonly resources: readonly string[] | null;
  readonly labelSelector: LabelSelector | null;
}

/** Never restored by Velero. */
const neverRestored: ReadonlySet<string> = new Set([
  'nodes',
  'events',
  'events.events.k8s.io',
  'backups.velero.io',
  'restores.velero.io',
  'resticrepositories.velero.io',
  'csinodes.storage.k8s.io',
  'volumeattachments.storage.k8s.io',
  'backuprepositories.velero.io',
  'datauploads.velero.io',
]);

/**
 * Selects objects as Velero 1.18 does. Cluster-scoped objects are included only if no namespaces are named, except for
 * the PVs of selected PVCs and the namespaces of selected objects.
 */
export function selectObjects(saved: readonly SavedObject[], selection: Selection): SavedObject[] {
  const { namespaces, resources, labelSelector } = selection;
  const kindMeant = (resource: string) =>
    !neverRestored.has(resource) && (resources === null || resources.includes(resource));
  const chosen = saved.filter(
    (one) =>
      kindMeant(one.resource) &&
      one.resource !== 'namespaces' &&
      (namespaces === null || (one.namespace !== null && namespaces.includes(one.namespace))) &&
      (labelSelector === null || selects(labelSelector, one.object.metadata.labels)),
  );
  const taken = new Set(chosen);
  const volumes = new Set(
    chosen.flatMap((one) => (one.resource === 'persistentvolumeclaims' ? volumeOf(one.object) : [])),
  );
  const homes = new Set(chosen.flatMap(({ namespace }) => namespace ?? []));
  const wholeNamespace = labelSelector === null && kindMeant('namespaces');
  const added = saved.filter((entry) => {
    if (taken.has(entry)) return false;
    if (entry.resource === 'persistentvolumes') return kindMeant(entry.resource) && volumes.has(entry.name);
    return entry.resource === 'namespaces' && (homes.has(entry.name) || (namespaces === null && wholeNamespace));
  });
  return [...chosen, ...added];
}

function volumeOf({ spec, status }: SavedObject['object']): string[] {
  const { volumeName } = (spec ?? {}) as { volumeName?: string };
  const { phase } = (status ?? {}) as { phase?: string };
  return volumeName !== undefined && volumeName !== '' && phase === 'Bound' ? [volumeName] : [];
}

// Keeps single objects out of a Velero Restore. Velero selects by kind, namespace and label, and a resource modifier cannot skip an object. So a
// modifier gives the object an invalid label value: the API server rejects it, and Velero restores the rest of the kind.

const label = 'rekindle.io/excluded';
/** Invalid because of its spaces. Velero's log shows it in the rejection. */
const invalidValue = 'excluded by the Rekindle plan';

/** Whether Velero would do harm by creating or updating the object. */
function mustExclude({ action, why, heldBack, isLeftOut, shared, namespace }: PlannedObject): boolean {
  // Cluster-scoped objects of a copy have a Restore of their own, which never updates.
  if (action === 'keep') return shared === true && namespace !== null;
  return (
    action === 'leave' && ([finishedReason, recreatedPodReason].includes(why ?? '') || (heldBack ?? isLeftOut ?? false))
  );
}

/** `isRestoredByVelero`: whether a Restore would try to create or update the object. */
export function buildExclusionRules(
  planned: readonly PlannedObject[],
  isRestoredByVelero: (object: PlannedObject) => boolean,
): ModifierRule[] {
  const excluded = new Set(planned.filter((object) => mustExclude(object) && isRestoredByVelero(object)));
  const resources = new Set([...excluded].map(({ resource }) => resource));
  const groups = groupBy(
    planned.filter(({ resource }) => resources.has(resource)),
    ({ resource, from }) => `${resource} ${from}`,
  );
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    const rejected = group.filter((object) => excluded.has(object));
    const accepted = group.filter((object) => !excluded.has(object));
    if (first === undefined || rejected.length === 0) return [];
    // The rules are stored in the workflow history, so they name the shorter list.
    if (rejected.length <= accepted.length) return [buildRule(first, rejected, invalidValue)];
    return [buildRule(first, null, invalidValue), ...(accepted.length > 0 ? [buildRule(first, accepted, null)] : [])];
  });
}

/** `objects` null: the whole kind in that namespace. `value` null removes the label. */
function buildRule(
  { resource, from }: PlannedObject,
  objects: readonly PlannedObject[] | null,
  value: string | null,
): ModifierRule {
  const names = objects?.map(({ name }) => name.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'));
  return {
    conditions: {
      groupResource: resource,
      ...(from !== null && { namespaces: [from] }),
      ...(names !== undefined && { resourceNameRegex: `^(${names.join('|')})$` }),
    },
    mergePatches: [{ patchData: JSON.stringify({ metadata: { labels: { [label]: value } } }) }],
  };
}
