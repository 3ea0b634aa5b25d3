/** The other direction of a rollback: live objects that were created after the backup. They are named, and deleted only with `prune`. */

import { backupScope, describeMissingContent, describeUnreadPolicy } from '../../../contracts/backup-scope.ts';
import { forEachLimited } from '../../../lib/concurrency.ts';
import { groupBy } from '../../../lib/objects.ts';
import { formatList } from '../../../lib/text.ts';
import { type LabelSelector, selects } from '../../kubernetes/api/label-selector.ts';
import { findMissingPermissions } from '../../kubernetes/api/permissions.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';
import { clusterManaged } from '../apply/rollback.ts';
import type { PlannedObject, Requirement } from '../core/contract.ts';
import { resourceOf } from '../core/live-kinds.ts';
import { getGroup, indexSavedObjects, isCustomResource, keyOf, nameOf } from '../core/saved-objects.ts';
import { explainNeverRecreated } from '../plan/against-live.ts';
import type { Selection } from '../plan/select-objects.ts';
import { decodeRevision, findOwningRelease, parseRecordName } from './helm-records.ts';
import { listLiveRecords, listObjectsElsewhere, type ReleaseObject } from './helm-releases.ts';
import type { ApplicationSources } from './sources.ts';

/** As for the plan of the saved objects. */
const kindsAtOnce = 6;
const maxNamed = 20;

/** Live measurements, and the records of backup tools. */
export const toolGroups = /(^|\.)(metrics\.k8s\.io|velero\.io|kasten\.io|snapshot\.storage\.k8s\.io)$/;

interface NewObject extends ReleaseObject {
  /** Why `prune` keeps it. */
  readonly obstacle: string | null;
}

export interface NewObjectsPlan {
  /** With the action `recreate`, for which objects are saved and deleted. No engine gets this list. */
  readonly pruned: readonly PlannedObject[];
  readonly requirements: readonly Requirement[];
}

/** `selection.namespaces`: those that exist and keep their names. */
export async function planNewObjects(sources: ApplicationSources, selection: Selection): Promise<NewObjectsPlan> {
  const found = [...(await listInNamespaces(sources, selection)), ...(await listOfLaterRevisions(sources))];
  const all = [...new Map(found.map((one) => [keyOf(one), one])).values()].sort((one, other) =>
    keyOf(one) < keyOf(other) ? -1 : 1,
  );
  const isPruning = sources.input.prune === true;
  const checked = isPruning ? await withPermissions(all, sources) : all;
  const pruned = checked.filter(({ obstacle }) => isPruning && obstacle === null);
  const kept = checked.filter(({ obstacle }) => !isPruning || obstacle !== null);
  return {
    pruned: pruned.map(({ obstacle: _none, ...one }) => ({ ...one, from: one.namespace, action: 'recreate' })),
    requirements: [...groupBy(kept, ({ obstacle }) => obstacle)].map(([obstacle, objects]) => ({
      detail: `Created after the backup, and kept: ${formatList(objects.map(nameOf), maxNamed)}`,
      next:
        obstacle === null
          ? 'To delete them, run the restore with `prune: true`.'
          : `\`prune\` skips each, because ${obstacle}. Use \`kubectl delete\` if it is unwanted.`,
      isUnmet: false,
    })),
  };
}

async function listInNamespaces(
  sources: ApplicationSources,
  { namespaces, resources, labelSelector }: Selection,
): Promise<NewObject[]> {
  const { live, backup } = sources;
  const savedOf = indexSavedObjects(sources.saved, {});
  const homes = new Set(namespaces);
  const scope = backupScope(backup.spec);
  const found: NewObject[] = [];
  await forEachLimited(live.all(), kindsAtOnce, async (kind) => {
    const resource = resourceOf(kind);
    if (!kind.namespaced || resources?.includes(resource) === false) return;
    if (clusterManaged.test(resource) || toolGroups.test(getGroup(resource))) return;
    // An object that the backup leaves out may only have been recreated.
    const gap =
      describeMissingContent(scope, { resources: [resource], namespaces }) ?? describeUnreadPolicy(backup.spec);
    const places = [...homes].map((namespace) => ({ namespace }));
    await live.pages(kind, places, async (page) => {
      for (const object of page) {
        const { namespace = '', name, labels } = object.metadata;
        if (!homes.has(namespace) || savedOf({ resource, from: namespace, name }) !== undefined) continue;
        if (!isCreatedByUser(resource, object) || !isNewer(object, sources) || !selects(labelSelector ?? {}, labels))
          continue;
        const isCovered = gap === null && selects((backup.spec.labelSelector ?? {}) as LabelSelector, labels);
        const obstacle = isCovered ? findObstacle(resource, object) : "the backup's filters may exclude it";
        found.push({ resource, kind: kind.kind, namespace, name, obstacle });
      }
    });
  });
  return found;
}

/** What later revisions of the Helm releases have added outside their namespaces, such as a webhook. */
async function listOfLaterRevisions(sources: ApplicationSources): Promise<NewObject[]> {
  const { input, live } = sources;
  const found: NewObject[] = [];
  if (input.resources !== null || input.selector !== null) return found;
  for (const { key, namespace, name, saved, later } of sources.releases) {
    const before = later && decodeRevision(saved.record.object);
    if (!before) continue;
    const known = new Set(listObjectsElsewhere(before, namespace, live).map(keyOf));
    // The last revision may already be a rollback that kept them.
    const records = await listLiveRecords(live, { resource: saved.record.resource, namespace, name });
    const revisions = records.flatMap((one) => (one.revision > saved.revision && decodeRevision(one.object)) || []);
    for (const one of revisions.flatMap((revision) => listObjectsElsewhere(revision, namespace, live))) {
      const object = known.has(keyOf(one)) ? null : await live.find(one.resource, one.namespace, one.name);
      if (object !== null && findOwningRelease(object) === key && isNewer(object, sources))
        found.push({ ...one, obstacle: findObstacle(one.resource, object) });
    }
  }
  return found;
}

function isCreatedByUser(resource: string, { metadata }: KubernetesObject): boolean {
  const { name, labels = {}, ownerReferences = [], deletionTimestamp } = metadata;
  return (
    ownerReferences.length === 0 &&
    deletionTimestamp === undefined &&
    labels['velero.io/exclude-from-backup'] !== 'true' &&
    !clusterManaged.test(`${resource} ${name}`) &&
    parseRecordName({ resource, name }) === null
  );
}

function isNewer({ metadata }: KubernetesObject, { backup }: ApplicationSources): boolean {
  return Date.parse(metadata.creationTimestamp ?? '') >= Date.parse(backup.status?.startTimestamp ?? '');
}

function findObstacle(resource: string, object: KubernetesObject): string | null {
  if (/^(persistentvolume|namespaces$|customresourcedefinitions\.)/.test(resource)) return 'it may hold data';
  if (isCustomResource(resource)) return 'its controller may delete data with it';
  return explainNeverRecreated(resource, object);
}

/** A cancel recreates the deleted objects. */
async function withPermissions(objects: readonly NewObject[], { cluster }: ApplicationSources): Promise<NewObject[]> {
  const checked: NewObject[] = [];
  for (const [name, group] of groupBy(objects, ({ resource }) => resource)) {
    const permissions = ['delete', 'create'].map((verb) => ({
      verb,
      group: getGroup(name),
      resource: name.split('.')[0] ?? '',
    }));
    const missing = await findMissingPermissions(cluster, permissions);
    const denial = missing.length === 0 ? null : `the worker lacks permission to ${missing.join(' or ')}`;
    for (const one of group) checked.push({ ...one, obstacle: one.obstacle ?? denial });
  }
  return checked;
}
