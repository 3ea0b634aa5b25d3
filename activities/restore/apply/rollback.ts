/**
 * Rolls back what the direct engine created. Invariants:
 * 1. Only objects with this recovery's annotation are deleted, by uid and resourceVersion.
 * 2. Objects that were modified since, or that may contain data or other objects, are kept.
 * 3. An object counts as deleted only once it is confirmed absent. All others are listed.
 */

import { RekindleError } from '../../../errors/rekindle-error.ts';
import { groupBy } from '../../../lib/objects.ts';
import { plural } from '../../../lib/text.ts';
import { getRecoveryId } from '../../kubernetes/api/annotations.ts';
import { findObject } from '../../kubernetes/api/find-object.ts';
import { type Kind, kinds } from '../../kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../kubernetes/api/port.ts';
import { isLoginFailure } from '../../kubernetes/client/credentials.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { poll } from '../../runtime/polling.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import type { AppliedObject, RollbackInput, RollbackResult } from '../core/contract.ts';
import { LiveKinds, resourceOf } from '../core/live-kinds.ts';
import { labelValue, nameOf } from '../core/saved-objects.ts';
import { readList, storeList } from '../core/stored-list.ts';
import { isModifiedSinceCreation } from './content-digest.ts';
import { buildWaves } from './order.ts';
import { AdaptiveWritePool } from './write-pool.ts';

interface CreatedObject {
  readonly resource: string;
  readonly kind: string;
  readonly from: null;
  readonly namespace: string | null;
  readonly name: string;
  readonly action: 'create';
  readonly served: Kind;
  readonly object: KubernetesObject;
}

interface RemovalContext {
  readonly port: KubernetesPort;
  readonly live: LiveKinds;
  readonly lanes: AdaptiveWritePool;
  /** The content digest of each object at creation, by uid. */
  readonly marks: ReadonlyMap<string, string>;
}

const maxSamples = 10;

/** Deleting these could destroy more than the restore created. */
const neverDeleted: Readonly<Record<string, string>> = {
  persistentvolumeclaims: 'it may already contain data',
  persistentvolumes: 'it may already contain data',
  'customresourcedefinitions.apiextensions.k8s.io': 'deleting it would delete all of its custom resources',
};

export async function takeBackCreated(deps: RestoreDependencies, input: RollbackInput): Promise<RollbackResult> {
  const { clusters, regions, pace } = deps;
  const port = clusters.cluster(input.cluster);
  const live = await LiveKinds.of(port, pace.signal());
  const created = await listCreatedObjects(port, live, input);
  const { marks, unmet } = await readAppliedObjects(deps, input, created);
  const left: RemainingObject[] = [];
  const gone: DeletedObject[] = [...unmet];
  if (input.way === 'leave') {
    const there = created.filter((one) => !isTerminating(one));
    left.push(...there.map((one) => toRemainingObject(one, 'kept, as requested')));
  } else {
    const lanes = new AdaptiveWritePool(pace);
    const takeBack = async (one: CreatedObject) => {
      // Already deleted by an earlier attempt, or with its namespace.
      const why = isTerminating(one)
        ? null
        : (neverDeleted[one.resource] ?? (await remove({ port, live, lanes, marks }, one)));
      if (why === null) gone.push({ ...one, uid: uidOf(one) });
      else left.push(toRemainingObject(one, why));
    };
    // Reverse order, so that dependents are deleted before their dependencies.
    for (const { objects } of buildWaves(created, []).toReversed())
      await lanes.all(objects as readonly CreatedObject[], takeBack);
  }
  const still = await findRemainingObjects(port, live, pace, gone);
  left.push(...still);
  // Includes deletions by earlier attempts.
  const removed = input.way === 'leave' ? 0 : gone.length - still.length;
  return {
    removed,
    left: left.length,
    samples: left.slice(0, maxSamples).map((one) => `${nameOf(one)} (${one.why})`),
    silences: live.silences().slice(0, maxSamples),
    list: left.length === 0 ? null : await storeList(regions, input.lists, input, 'left', left),
  };
}

/** Selects by the restore-name label, which all objects except namespaces have. Velero Restores use other values. */
async function listCreatedObjects(
  port: KubernetesPort,
  live: LiveKinds,
  input: RollbackInput,
): Promise<readonly CreatedObject[]> {
  const labelSelector = `velero.io/restore-name=${labelValue(input.restoreName)}`;
  const lists = await Promise.all(
    live.all().map(async (served) => {
      const isNamespace = served.plural === kinds.namespace.plural && served.apiVersion === 'v1';
      const objects = isNamespace ? await port.list(served) : await live.list(served, { labelSelector });
      return objects
        .filter((object) => getRecoveryId(object) === input.recoveryId)
        .map((object): CreatedObject => {
          const { name, namespace = null } = object.metadata;
          const about = { resource: resourceOf(served), kind: served.kind, from: null, namespace, name };
          return { ...about, action: 'create', served, object };
        });
    }),
  );
  return lists.flat();
}

function isTerminating({ object }: CreatedObject): boolean {
  return object.metadata.deletionTimestamp !== undefined;
}

function uidOf({ object }: CreatedObject): string {
  return object.metadata.uid ?? '';
}

/**
 * Returns the content digests by uid, and the created objects that were not found by label and annotation. Those were
 * deleted, were rewritten without them, or cannot be listed.
 */
async function readAppliedObjects(
  { regions, pace }: RestoreDependencies,
  { lists, applied }: RollbackInput,
  created: readonly CreatedObject[],
) {
  const marks = new Map<string, string>();
  const unmet = new Map<string, DeletedObject>();
  const met = new Set(created.map(uidOf));
  for (const list of applied) {
    for (const one of await readList<AppliedObject>(regions, lists.region, list, pace.signal())) {
      const { outcome, uid = '', mark } = one;
      if (outcome !== 'created' || uid === '') continue;
      if (!met.has(uid)) unmet.set(uid, { ...one, uid });
      if (mark !== undefined) marks.set(uid, mark);
    }
  }
  return { marks, unmet: [...unmet.values()] };
}

/** Returns null if the object was deleted, or else the reason for keeping it. */
async function remove(removing: RemovalContext, one: CreatedObject): Promise<string | null> {
  const { port, live, lanes, marks } = removing;
  const { resource, served, object } = one;
  const { uid = '', resourceVersion = '', name } = object.metadata;
  if (isModifiedSinceCreation(resource, object, marks.get(uid))) return 'it was modified after the restore created it';
  if (resource === 'namespaces') {
    const others = await findOtherObjects(port, live, name);
    if (others !== null) return others;
  }
  try {
    await lanes.call(() => port.remove(served, object.metadata, { uid, resourceVersion }));
    return null;
  } catch (error) {
    if (!(error instanceof RekindleError) || isLoginFailure(error)) throw error;
    if (error.code !== 'conflict') {
      if (error.retryable) throw error;
      return error.message;
    }
  }
  // The conflict is either a status update or a user's change.
  const again = await lanes.call(() => findObject(port, served, object.metadata));
  if (again === null || again.metadata.uid !== uid) return null;
  if (again.metadata.resourceVersion === resourceVersion) return 'the API server rejected its deletion';
  return remove(removing, { ...one, object: again });
}

/** Objects that Kubernetes creates in every namespace, or for the objects being deleted. */
export const clusterManaged =
  /^(events(\.events\.k8s\.io)?|configmaps (kube-root-ca|openshift-service-ca)\.crt|serviceaccounts default|endpoints|endpointslices\.discovery\.k8s\.io|leases\.coordination\.k8s\.io)( |$)/;

/** Why deleting the namespace would destroy other objects, or null. */
export async function findOtherObjects(
  port: KubernetesPort,
  live: LiveKinds,
  namespace: string,
): Promise<string | null> {
  for (const kind of live.all().filter(({ namespaced }) => namespaced)) {
    const silence = live.silence(resourceOf(kind));
    if (silence !== null) return `it may contain ${kind.plural}, which cannot be listed`;
    const found = (await port.list(kind, { namespace })).find(
      ({ metadata }) =>
        metadata.deletionTimestamp === undefined &&
        (metadata.ownerReferences ?? []).length === 0 &&
        !clusterManaged.test(`${resourceOf(kind)} ${metadata.name}`),
    );
    if (found !== undefined) return `it contains ${kind.kind} ${found.metadata.name}`;
  }
  // The loop above misses the kinds of unavailable API groups.
  const [unknown] = live.silences();
  return unknown === undefined ? null : `it may contain other objects: ${unknown}`;
}

interface Named {
  readonly resource: string;
  readonly kind: string;
  readonly namespace: string | null;
  readonly name: string;
}

/** An object that should no longer exist. */
export interface DeletedObject extends Named {
  readonly uid: string;
}

export interface RemainingObject extends Named {
  readonly why: string;
}

function toRemainingObject({ resource, kind, namespace, name }: Named, why: string): RemainingObject {
  return { resource, kind, namespace, name, why };
}

/** A namespace terminates after its pods, whose default grace period is 30 seconds. */
const goneSeconds = 120;

/**
 * Returns the objects that may still exist, each with the reason. Waits for terminating ones, which could block the
 * next rollback step. An object counts as deleted only if a successful list lacks its uid.
 */
async function findRemainingObjects(
  port: KubernetesPort,
  live: LiveKinds,
  pace: ActivityRuntime,
  expected: readonly DeletedObject[],
): Promise<readonly RemainingObject[]> {
  const served = (resource: string) => (live.silence(resource) === null ? live.kind(resource) : null);
  const unknown = expected.filter(({ resource }) => served(resource) === null);
  const asked = expected.filter(({ resource }) => served(resource) !== null);
  const kinds = [...groupBy(asked, ({ resource }) => resource).keys()].flatMap((resource) => served(resource) ?? []);
  const uids = new Set(asked.map(({ uid }) => uid));
  let still = asked.map((one) => toRemainingObject(one, 'its deletion was requested but could not be confirmed'));
  await poll(pace, goneSeconds, 'deletion', async () => {
    /** Whether each object is terminating, by uid. */
    const there = new Map<string, boolean>();
    const take = async (page: readonly KubernetesObject[]) => {
      for (const { metadata } of page)
        if (metadata.uid !== undefined && uids.has(metadata.uid))
          there.set(metadata.uid, metadata.deletionTimestamp !== undefined);
    };
    await Promise.all(kinds.map((kind) => port.pages(kind, {}, take, pace.signal())));
    still = asked.flatMap((one) => {
      const isTerminating = there.get(one.uid);
      if (isTerminating === undefined) return [];
      return toRemainingObject(
        one,
        isTerminating
          ? 'it is terminating and blocked by a finalizer'
          : "another client removed this recovery's label or annotation",
      );
    });
    const leaving = [...there.values()].filter((isTerminating) => isTerminating).length;
    return leaving === 0 ? { done: true } : { missing: `waiting for ${plural(leaving, 'object')} to terminate` };
  }).catch((error: unknown) => {
    if (!(error instanceof RekindleError && error.code === 'not-yet')) throw error;
  });
  return [...unknown.map((one) => toRemainingObject(one, 'it may still exist: its kind cannot be listed')), ...still];
}
