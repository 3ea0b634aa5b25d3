/** Compares the objects that a recovery overwrote or deleted with their saved content. */

import { RekindleError } from '../../errors/rekindle-error.ts';
import { groupBy } from '../../lib/objects.ts';
import { getRecoveryId } from '../kubernetes/api/annotations.ts';
import { comparable, differences } from '../kubernetes/api/compare-objects.ts';
import { cleanDefinition } from '../kubernetes/api/definitions.ts';
import { findObject } from '../kubernetes/api/find-object.ts';
import { type Kind, kinds } from '../kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../kubernetes/api/port.ts';
import { isLoginFailure } from '../kubernetes/client/credentials.ts';
import { readNamespaceContents } from '../kubernetes/volumes/read-claim-facts.ts';
import { templateOf } from '../kubernetes/workloads/workload-reference.ts';
import { getRecordStatus, parseRecordName } from '../restore/application/helm-records.ts';
import { patchFor } from '../restore/apply/apply-object.ts';
import { listConfigReferences } from '../restore/core/config-references.ts';
import type { PlannedObject } from '../restore/core/contract.ts';
import { LiveKinds } from '../restore/core/live-kinds.ts';
import type { SavedObject } from '../restore/core/saved-objects.ts';
import { findLaterRelease } from '../restore/plan/later-release.ts';
import type {
  LostObject,
  ObjectName,
  ObjectQuery,
  OverwrittenObjects,
  ReturnedObject,
  ReturnedRelease,
} from './contract.ts';
import { getObjectKey, listPlannedOverwrites, readPreviousObjects, type UndoDependencies } from './saved-objects.ts';

type Change = Pick<ReturnedObject, 'action'> & Pick<PlannedObject, 'differs'>;

export async function findOverwrittenObjects(deps: UndoDependencies, query: ObjectQuery): Promise<OverwrittenObjects> {
  const [port, signal] = [deps.clusters.cluster(query.cluster), deps.pace.signal()];
  const [previous, planned] = await Promise.all([readPreviousObjects(deps, query), listPlannedOverwrites(deps, query)]);
  if (previous.size + planned.length === 0)
    return { objects: [], lost: [], releases: [], clients: { workloads: [], doubts: [] } };

  const live = await LiveKinds.of(port, signal);
  const changes: (ObjectName & Change)[] = [];
  const lost: LostObject[] = [];
  for (const saved of previous.values()) {
    const kind = live.kind(saved.resource);
    const name = getName({ ...saved, kind: kind?.kind ?? saved.resource });
    const change = kind ? await planChange(port, kind, saved).catch(explainRejection) : 'its kind is not served';
    if (typeof change === 'string') lost.push(await describeLost(port, name, change, signal));
    else if (change !== null) changes.push({ ...name, ...change });
  }
  for (const one of planned.filter((object) => !previous.has(getObjectKey(object))))
    lost.push(await describeLost(port, getName(one), 'its previous content was not saved', signal));

  const namespaces = [...new Set([...query.namespaces, ...changes.flatMap(({ namespace }) => namespace ?? [])])];
  return {
    objects: changes.map(({ differs: _differs, ...object }) => object),
    lost,
    releases: changes.length === 0 ? [] : await findReleases(port, namespaces, query),
    clients: await findClients(port, { ...query, namespaces }, changes, signal),
  };
}

function getName({ resource, kind, namespace, name }: ObjectName): ObjectName {
  return { resource, kind, namespace, name };
}

/** Null if the object has its previous content. A string says why it cannot get it. */
async function planChange(
  port: KubernetesPort,
  kind: Kind,
  { resource, object }: SavedObject,
): Promise<Change | string | null> {
  const current = await findObject(port, kind, object.metadata);
  if (current === null) {
    await port.dryRun({ verb: 'create', kind, object: cleanDefinition(object) });
    return { action: 'create' };
  }
  const patch = patchFor(resource, current, object);
  if (patch === null) return null;
  const differs = differences(comparable(resource, current), comparable(resource, object));
  if ((await port.rehearsePatch(kind, object.metadata, patch)) === null) return { action: 'update', differs };
  if (current.immutable !== true) return 'the API server rejects its previous content';
  await port.dryRun({ verb: 'delete', kind, ref: object.metadata });
  return { action: 'recreate', differs };
}

/** The message may quote values of the object. */
function explainRejection(error: unknown): string {
  if (!(error instanceof RekindleError) || error.retryable || isLoginFailure(error)) throw error;
  return `the API server rejects the change (${error.code})`;
}

async function describeLost(
  port: KubernetesPort,
  object: ObjectName,
  cause: string,
  signal: AbortSignal,
): Promise<LostObject> {
  if (object.resource !== kinds.secret.plural) return { ...object, cause, readers: [] };
  const { workloads, pods } = await readNamespaceContents(port, object.namespace ?? '', signal);
  const reference = `Secret ${object.name}`;
  const readers = [
    ...workloads.filter((one) => listConfigReferences(templateOf(one) ?? { spec: {} }).has(reference)),
    ...pods.filter((pod) => listConfigReferences(pod).has(reference)),
  ];
  return { ...object, cause, readers: readers.flatMap(({ metadata }) => metadata.uid ?? []) };
}

/** A workload that does not change itself is a client too if it reads a Secret or ConfigMap that does. */
async function findClients(
  port: KubernetesPort,
  { namespaces, veleroNamespace }: ObjectQuery,
  changes: readonly (ObjectName & Change)[],
  signal: AbortSignal,
): Promise<OverwrittenObjects['clients']> {
  const unchanged: PlannedObject[] = [];
  for (const namespace of namespaces) {
    for (const { kind = '', metadata } of (await readNamespaceContents(port, namespace, signal)).workloads)
      unchanged.push({ resource: '', kind, from: namespace, namespace, name: metadata.name, action: 'keep' });
  }
  const objects = [...unchanged, ...changes.map((one) => ({ ...one, from: one.namespace }))];
  const selection = { selector: null, resources: null, veleroNamespace };
  return findLaterRelease(port, selection, { namespaces: new Set(namespaces), objects }, signal);
}

/** The Helm releases to which the recovery added a revision, each with the revision that this superseded. */
async function findReleases(
  port: KubernetesPort,
  namespaces: readonly string[],
  { sources }: ObjectQuery,
): Promise<ReturnedRelease[]> {
  const isAdded = (record: KubernetesObject): boolean =>
    sources.some(({ recoveryId }) => recoveryId === getRecoveryId(record));
  const releases: ReturnedRelease[] = [];
  for (const namespace of namespaces) {
    for (const [resource, kind] of [
      ['secrets', kinds.secret],
      ['configmaps', kinds.configMap],
    ] as const) {
      const records = (await port.list(kind, { namespace, labelSelector: 'owner=helm' })).flatMap((object) => {
        const parsed = parseRecordName({ resource, name: object.metadata.name });
        return parsed === null ? [] : { ...parsed, object };
      });
      records.sort((one, other) => other.revision - one.revision);
      for (const [name, history] of groupBy(records, ({ release }) => release)) {
        const added = history.find(({ object }) => isAdded(object))?.revision ?? 0;
        const superseded = history.find(
          ({ revision, object }) => revision < added && !isAdded(object) && getRecordStatus(object) === 'superseded',
        );
        const lastRevision = history[0]?.revision ?? added;
        if (superseded) releases.push({ resource, namespace, name, revision: superseded.revision, lastRevision });
      }
    }
  }
  return releases;
}
