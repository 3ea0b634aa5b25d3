import pLimit from 'p-limit';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { createYielder, limitConcurrency } from '../../../lib/concurrency.ts';
import { groupBy, ownValue } from '../../../lib/objects.ts';
import type { KubernetesObject, KubernetesPort } from '../../kubernetes/api/port.ts';
import type { BackupMethod } from '../../velero/api/volume-infos.ts';
import type { PlannedObject, RestoreSelectionInput } from '../core/contract.ts';
import type { LiveKinds } from '../core/live-kinds.ts';
import { findVersion, keyOf, type SavedObject } from '../core/saved-objects.ts';
import { readModifiers } from '../transform/modifiers.ts';
import {
  automaticReason,
  excludedKinds,
  finishedReason,
  getRunState,
  getSkipReason,
  hasRestoreHooks,
  isRecreatedPod,
  kedaReason,
  recreatedPodReason,
  staticPodReason,
} from '../transform/skipped-objects.ts';
import { explainReprovisioning } from '../transform/volumes.ts';
import {
  type ActionDecision,
  type ComparisonContext,
  explainUnserved,
  planAgainstLive,
  type TargetObject,
} from './against-live.ts';
import { indexAutoscaled } from './created-object.ts';

import { isRecreatedForService } from './service-endpoints.ts';

export interface PlanSources {
  readonly cluster: KubernetesPort;
  readonly live: LiveKinds;
  readonly volumes: ReadonlyMap<string, BackupMethod>;
  /** Kinds whose CRD is restored first. */
  readonly returning: ReadonlySet<string>;
  /** The whole backup; default: the selected objects. */
  readonly saved?: readonly SavedObject[];
  /** Whether an object is held back; default none. */
  readonly holdsBack?: (saved: SavedObject) => boolean;
  /** Whether a failed Job or a finished one-time object is restored; default none. */
  readonly includesFinished?: (saved: SavedObject) => boolean;
  /** Pods that are restored for their init container hooks, although their controllers would recreate them. */
  readonly hookPods?: ReadonlySet<SavedObject>;
  /** Objects that must stay in the cluster that they were saved in, with the reason; default none. */
  readonly leftOut?: ReadonlyMap<SavedObject, string>;
  readonly options: Pick<RestoreSelectionInput, 'existing' | 'namespaceMapping' | 'modifiers'>;
}

export interface PlannedRestore {
  /** Sorted by resource, namespace and name. */
  readonly objects: readonly PlannedObject[];
  /** Kinds that the Restore excludes, because all their objects are skipped or their saved version is not served. */
  readonly excludedResources: readonly string[];
}

const snapshotKinds: ReadonlySet<string> = new Set([
  'volumesnapshots.snapshot.storage.k8s.io',
  'volumesnapshotcontents.snapshot.storage.k8s.io',
]);

const serviceReason = 'its Service recreates it';
const heldBackReason = 'held back: it may act outside the cluster';

/** These also hold in a kind that Velero restores: the objects are excluded, or the cluster overwrites them. */
const reasonsInAnyKind: ReadonlySet<string> = new Set([
  finishedReason,
  staticPodReason,
  automaticReason,
  serviceReason,
  recreatedPodReason,
  kedaReason,
]);

/** Concurrency limits for listing kinds and for dry runs. */
const kindsAtOnce = 6;
const dryRunsAtOnce = 16;

/** Plans the action for each object against the live cluster. Changes nothing. */
export async function planObjects(selected: readonly SavedObject[], sources: PlanSources): Promise<PlannedRestore> {
  const { volumes } = sources;
  const usesCsiSnapshots = [...volumes.values()].includes('csi-snapshot');
  const fileSystem = [...volumes.values()].includes('file-system');
  const services = new Map(
    (sources.saved ?? selected).flatMap((one) => (one.resource === 'services' ? [[keyOf(one), one] as const] : [])),
  );
  const why = (saved: SavedObject) => {
    const findService = (name: string) =>
      services.get(keyOf({ resource: 'services', namespace: saved.namespace, name }));
    if (sources.leftOut?.has(saved)) return sources.leftOut.get(saved) ?? null;
    if (isRecreatedForService(saved, findService)) return serviceReason;
    if (getRunState(saved) === 'finished' && !sources.includesFinished?.(saved)) return finishedReason;
    if (sources.holdsBack?.(saved)) return getSkipReason(saved, { usesCsiSnapshots }) ?? heldBackReason;
    // A file-system backup is restored through the pods, and so is an init container hook.
    if (saved.resource === 'pods' && (fileSystem || sources.hookPods?.has(saved))) return null;
    // Velero would race with the controller for such a pod, or leave it without one.
    if (isRecreatedPod(saved) && (sources.hookPods?.size || hasRestoreHooks(saved.object))) return recreatedPodReason;
    return getSkipReason(saved, { usesCsiSnapshots });
  };
  const excludedResources = excludedKinds(selected, why);
  const plan = {
    ...{ ...sources, why, excluded: new Set(excludedResources), outdated: new Set<string>() },
    autoscaled: indexAutoscaled(sources.saved ?? selected),
    ...{ modifiers: readModifiers(sources.options.modifiers), rehearse: limitConcurrency(dryRunsAtOnce) },
  };
  const limited = pLimit(kindsAtOnce);
  const planned = await Promise.all(
    [...groupBy(selected, ({ resource }) => resource)].map(([resource, group]) =>
      limited(() => planKind(resource, group, plan)),
    ),
  );
  const objects = planned.flat();
  const unserved = objects.flatMap(({ action, resource }) => (action === 'unserved' ? resource : []));
  // Velero would wait forever for a cache of a removed API version.
  const excluded = new Set([...excludedResources, ...unserved, ...plan.outdated]);
  return { objects: objects.sort(byName), excludedResources: [...excluded].sort() };
}

type PlanContext = PlanSources &
  ComparisonContext & {
    readonly why: (saved: SavedObject) => string | null;
    readonly excluded: ReadonlySet<string>;
    /** Collects the kinds whose preferred version in the backup is no longer served. */
    readonly outdated: Set<string>;
  };

/** Plans the objects of one kind with at most one list of the cluster. */
async function planKind(
  resource: string,
  group: readonly SavedObject[],
  planning: PlanContext,
): Promise<readonly PlannedObject[]> {
  const { live, options } = planning;
  const mapping = options.namespaceMapping;
  // The archive reader has checked that all objects of a resource have the same kind.
  const saidKind = group[0]?.object.kind ?? '';
  const served = live.kind(resource);
  if (served !== null && saidKind !== served.kind) {
    const message = `${resource} has kind ${saidKind} in the backup, but ${served.kind} in the cluster`;
    throw new RekindleError('backup-unreadable', message);
  }
  // Velero saves all objects of a kind in the same preferred version.
  const savedVersion = group[0]?.object.apiVersion;
  const versions = served === null ? null : live.listVersions(resource);
  const isOutdated = savedVersion !== undefined && versions !== null && !versions.includes(savedVersion);
  if (isOutdated) planning.outdated.add(resource);
  const done: PlannedObject[] = [];
  const open: TargetObject[] = [];
  const pause = createYielder();
  for (const saved of group) {
    await pause();
    const { namespace, name } = saved;
    const target = namespace === null ? null : (ownValue(mapping, namespace) ?? namespace);
    const called = resource === 'namespaces' ? (ownValue(mapping, name) ?? name) : name;
    const wanted = { resource, kind: saidKind, from: namespace, namespace: target, name: called, saved };
    const known = planFromBackupAlone(saved, planning);
    if (known === null) open.push(wanted);
    else done.push(toPlannedObject(wanted, known));
  }
  if (open.length === 0) return done;
  const judged = await live.judge(resource, open, async (wanted, found) =>
    toPlannedObject(
      wanted,
      await (isOutdated ? planOutdated(wanted, found, versions, planning) : planAgainstLive(wanted, found, planning)),
    ),
  );
  return [...done, ...judged];
}

/** Uses another saved version that is served. Without one, an existing object can be compared but nothing can be written. */
async function planOutdated(
  wanted: TargetObject,
  found: KubernetesObject | null,
  versions: readonly string[],
  planning: PlanContext,
): Promise<ActionDecision> {
  const gone = `the cluster does not serve ${wanted.saved.object.apiVersion}`;
  for (const apiVersion of versions) {
    const saved = findVersion(wanted.saved, apiVersion);
    if (saved === undefined) continue;
    const decided = await planAgainstLive({ ...wanted, saved }, found, planning);
    return { why: `from its saved version ${apiVersion}, because ${gone}`, ...decided, apiVersion };
  }
  const options = { ...planning.options, existing: 'keep' } as const;
  const decided = await planAgainstLive(wanted, found, { ...planning, options });
  if (decided.action === 'same' || (decided.action === 'keep' && planning.options.existing === 'keep')) return decided;
  return { action: 'unserved', why: `${gone}, and the backup has none of the served versions: ${versions.join(', ')}` };
}

/** The action if it does not depend on the live object, or null. */
function planFromBackupAlone(
  saved: SavedObject,
  { live, volumes, returning, why, excluded, leftOut }: PlanContext,
): ActionDecision | null {
  const { resource, name } = saved;
  const leftBecause = why(saved);
  if (leftBecause !== null && leftOut?.has(saved)) return { action: 'leave', why: leftBecause, isLeftOut: true };
  if (leftBecause === heldBackReason) return { action: 'leave', why: leftBecause, heldBack: true };
  if (leftBecause !== null && (excluded.has(resource) || reasonsInAnyKind.has(leftBecause))) {
    return { action: 'leave', why: leftBecause };
  }
  // These kinds are restored only if the backup has CSI snapshots. Velero renames each object.
  if (snapshotKinds.has(resource)) {
    return { action: 'leave', why: 'Velero restores it under a new name to fill the PVC' };
  }
  if (live.kind(resource) === null) {
    return returning.has(resource)
      ? { action: 'create', why: 'its CRD is restored first' }
      : { action: 'unserved', why: explainUnserved(resource, live) };
  }
  if (resource !== 'persistentvolumes') return null;
  const provisioned = explainReprovisioning(saved.object, volumes.get(name) ?? 'none');
  return provisioned === null ? null : { action: 'leave', why: provisioned };
}

function byName(left: PlannedObject, right: PlannedObject): number {
  const order = (one: string, other: string) => (one < other ? -1 : one > other ? 1 : 0);
  return (
    order(left.resource, right.resource) ||
    order(left.namespace ?? '', right.namespace ?? '') ||
    order(left.name, right.name)
  );
}

type Name = 'resource' | 'kind' | 'from' | 'namespace' | 'name';

/**
 * Avoids a leading spread: Node.js 20 gives each `{ ...one, more }` its own hidden class, which triples a plan's
 * memory.
 */
function toPlannedObject(
  { resource, kind, from, namespace, name }: Pick<PlannedObject, Name>,
  decided: Omit<PlannedObject, Name>,
): PlannedObject {
  return { resource, kind, from, namespace, name, ...decided };
}

/** Avoids a spread for the same reason. */
export function updatePlannedObject(planned: PlannedObject, change: Partial<PlannedObject>): PlannedObject {
  return Object.assign({}, planned, change);
}
