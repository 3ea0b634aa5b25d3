/**
 * Chooses the engine for each kind: direct where the result is the same, Velero where only Velero is able or
 * permitted. The choice is per kind because a Velero Restore selects by kind.
 */

import type { EngineChoice } from '../../../contracts/restore-selection.ts';
import { createYielder } from '../../../lib/concurrency.ts';
import { objectsOf } from '../../../lib/objects.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort, ObjectMeta } from '../../kubernetes/api/port.ts';
import type { BackupMethod } from '../../velero/api/volume-infos.ts';
import type { EngineSplit, ModifierRule, PlannedObject, SurveyInput } from '../core/contract.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { indexSavedObjects } from '../core/saved-objects.ts';
import { crdResource } from '../plan/definitions.ts';
import { changingActions } from '../plan/namespaces.ts';
import { findKindsWithoutPermission } from '../plan/permissions.ts';
import { updatePlannedObject } from '../plan/plan-objects.ts';
import { wantsStatus } from '../transform/prepare-object.ts';
import { getCreationSkip, getSkipReason, hasRestoreHooks, onlyHooks } from '../transform/skipped-objects.ts';
import { classifyVolumes } from '../transform/volumes.ts';
import { isNeededFirst } from './order.ts';

export interface EngineFacts {
  readonly engine: EngineChoice;
  /** Why Velero must restore everything in this cluster, or null. */
  readonly onlyVelero: string | null;
  readonly modifiers: readonly ModifierRule[];
  /** Kinds that the worker may not create, with the missing permissions. */
  readonly forbidden: ReadonlyMap<string, string>;
  readonly volumes: ReadonlyMap<string, BackupMethod>;
  /** Whether Rekindle creates volumes from snapshots itself. */
  readonly ownVolumes: boolean;
  readonly savedOf: (planned: PlannedObject) => SavedObject | undefined;
  /** Why Velero skips an object, or null. The direct engine skips it too. */
  readonly passedOver: (saved: SavedObject) => string | null;
}

/** If the worker may not create namespaces, a Velero Restore creates them. */
const namespaces = 'namespaces';
const volumeKinds: ReadonlySet<string> = new Set(['persistentvolumeclaims', 'persistentvolumes']);

/** Assigns an engine to each changed object, and summarizes the split for the plan. */
export function chooseEngines(
  planned: readonly PlannedObject[],
  facts: EngineFacts,
): { readonly objects: readonly PlannedObject[]; readonly share: EngineSplit } {
  const changed = planned.filter(({ action }) => changingActions.has(action));
  const whole =
    facts.engine === 'velero'
      ? '`engine: velero` was requested'
      : (facts.onlyVelero ?? explainVeleroOnly(changed, facts));
  const kinds = whole === null ? findVeleroKinds(changed, facts) : new Map<string, string>();
  // A Restore creates namespaces itself, so they alone do not justify a second engine.
  if (kinds.size > 0 && changed.every(({ resource }) => resource === namespaces || kinds.has(resource)))
    for (const { resource } of changed)
      if (!kinds.has(resource)) kinds.set(resource, 'Velero restores all of their contents');
  const becauseOf = ({ resource }: PlannedObject) => whole ?? kinds.get(resource) ?? null;
  const needsDirect = (one: PlannedObject) =>
    one.apiVersion !== undefined && changingActions.has(one.action) && becauseOf(one) !== null;
  if (planned.some(needsDirect)) {
    const unserved = (one: PlannedObject) => {
      const why = `the cluster does not serve the backup's preferred version, and only the direct engine can restore the saved ${one.apiVersion}, but Velero restores this kind: ${becauseOf(one)}`;
      return updatePlannedObject(one, { action: 'unserved', why });
    };
    return chooseEngines(
      planned.map((one) => (needsDirect(one) ? unserved(one) : one)),
      facts,
    );
  }
  const objects = planned.map((one) => {
    if (!changingActions.has(one.action)) return one;
    const because = becauseOf(one);
    return because === null
      ? assignDirectEngine(one, facts)
      : updatePlannedObject(one, { engine: 'velero', engineWhy: because });
  });
  const ours = objects.filter(({ engine }) => engine === 'direct');
  return {
    objects,
    share: {
      direct: ours.length,
      velero: objects.filter(({ engine }) => engine === 'velero').length,
      whole,
      kinds: [...kinds]
        .map(([resource, why]) => ({ resource, why, first: isNeededFirst(resource) }))
        .sort((one, other) => (one.resource < other.resource ? -1 : 1)),
      owned: planned.filter((one, index) => objects[index]?.engine === 'direct' && isOwned(facts.savedOf(one))).length,
    },
  };
}

/** Unlike Velero, the direct engine can skip individual objects that a controller recreates. */
function assignDirectEngine(planned: PlannedObject, { savedOf, passedOver }: EngineFacts): PlannedObject {
  const saved = savedOf(planned);
  const why = saved === undefined ? null : (getSkipReason(saved, { usesCsiSnapshots: false }) ?? passedOver(saved));
  return updatePlannedObject(planned, why === null ? { engine: 'direct' } : { action: 'leave', why });
}

/** Why Velero must restore everything, or null. */
function explainVeleroOnly(
  changed: readonly PlannedObject[],
  { modifiers, volumes, savedOf, forbidden }: EngineFacts,
): string | null {
  const home = forbidden.get(namespaces);
  if (home !== undefined) return home;
  if (modifiers.some(({ strategicPatches }) => objectsOf(strategicPatches).length > 0)) {
    return 'only Velero applies strategic patches';
  }
  const data = new Set(
    changed.flatMap((one) => {
      if (one.resource !== 'persistentvolumeclaims') return [];
      const { volumeName = '' } = (savedOf(one)?.object.spec ?? {}) as { volumeName?: string };
      return volumes.get(volumeName) ?? [];
    }),
  );
  if (data.has('file-system')) return 'only Velero can restore volumes from a file-system backup';
  return data.has('csi-snapshot') ? 'only Velero can restore volumes from its CSI snapshots' : null;
}

/** The kinds that only Velero can restore correctly, each with the reason. */
function findVeleroKinds(changed: readonly PlannedObject[], facts: EngineFacts): Map<string, string> {
  const kinds = new Map<string, string>();
  const created = new Set(changed.flatMap(({ resource, name }) => (resource === 'persistentvolumes' ? name : [])));
  for (const one of changed) {
    if (kinds.has(one.resource)) continue;
    const why = facts.forbidden.get(one.resource) ?? explainVeleroObject(facts.savedOf(one), facts, created);
    if (why !== null) kinds.set(one.resource, why);
  }
  // Velero refreshes discovery only if it restored the CRDs itself.
  const defined = changed.find(({ resource, name }) => resource === crdResource && kinds.has(name));
  if (defined !== undefined) kinds.set(crdResource, `Velero restores ${defined.name}`);
  // One engine must restore both a PVC and its PV.
  const volumes = [...volumeKinds].map((kind) => kinds.get(kind)).find((why) => why !== undefined);
  if (volumes !== undefined) for (const kind of volumeKinds) kinds.set(kind, volumes);
  return kinds;
}

function explainVeleroObject(
  saved: SavedObject | undefined,
  { volumes, ownVolumes }: EngineFacts,
  created: ReadonlySet<string>,
): string | null {
  if (saved === undefined) return null;
  const { object } = saved;
  const volume = volumeOf(saved);
  // In a namespace copy the PV is in use, and Velero creates a second one.
  if (volume !== null && volumes.get(volume) === 'native-snapshot' && !(ownVolumes && created.has(volume))) {
    return 'Velero creates the volumes from their snapshots';
  }
  return hasRestoreHooks(object) ? onlyHooks : null;
}

/** The name of a PV, or of the PV that a PVC refers to. */
function volumeOf({ resource, name, object }: SavedObject): string | null {
  if (resource === 'persistentvolumes') return name;
  const { volumeName = null } = (object.spec ?? {}) as { volumeName?: string };
  return resource === 'persistentvolumeclaims' ? volumeName : null;
}

function isOwned(saved: SavedObject | undefined): boolean {
  return (saved?.object.metadata.ownerReferences ?? []).length > 0;
}

/** Assigns engines after checking the worker's permissions and Velero's plugin configuration. */
export async function assignEngines(
  cluster: KubernetesPort,
  input: SurveyInput,
  planned: readonly PlannedObject[],
  { saved, volumes }: { readonly saved: readonly SavedObject[]; readonly volumes: ReadonlyMap<string, BackupMethod> },
  signal: AbortSignal,
): Promise<{ readonly objects: readonly PlannedObject[]; readonly share?: EngineSplit }> {
  const { engine, modifiers, onlyVelero = null, ownVolumes = false } = input;
  // A workflow that an earlier release started keeps using Velero.
  if (engine === undefined) return { objects: planned };
  const asked = engine === 'velero' || onlyVelero !== null;
  const restored = classifyVolumes(saved, volumes);
  const { savedOf, withStatus } = await readOnce(
    planned,
    indexSavedObjects(saved, input.namespaceMapping),
    input.restoreStatus,
  );
  return chooseEngines(planned, {
    ...{ engine, modifiers, volumes, ownVolumes },
    onlyVelero:
      onlyVelero ?? (engine === 'auto' ? await findPluginConfig(cluster, input.veleroNamespace, signal) : null),
    forbidden: asked ? new Map() : await findKindsWithoutPermission(cluster, planned, withStatus),
    savedOf,
    passedOver: (one) => {
      const skipped = getCreationSkip(one, restored);
      return skipped?.kind === 'skip' ? skipped.why : null;
    },
  });
}

/** Kinds for which the choice needs more than owners and annotations. */
const fullyReadKinds =
  /^(persistentvolume|pods$|secrets$|jobs\.|replicasets\.|controllerrevisions\.|ipaddresses\.|apiservices\.|volumesnapshot)/;

/**
 * Reads the needed fields from disk once. Yields regularly, because tens of thousands of objects would block the
 * worker's heartbeats.
 */
async function readOnce(
  planned: readonly PlannedObject[],
  savedOf: (planned: PlannedObject) => SavedObject | undefined,
  restoreStatus: readonly string[] = [],
): Promise<Pick<EngineFacts, 'savedOf'> & { readonly withStatus: ReadonlySet<string> }> {
  const marked = new Map<SavedObject, EngineMetadata>();
  const withStatus = new Set<string>();
  const pause = createYielder();
  for (const one of planned) {
    await pause();
    const saved = changingActions.has(one.action) ? savedOf(one) : undefined;
    if (saved === undefined) continue;
    const { resource, object } = saved;
    if (one.action === 'create' && object.status !== undefined && wantsStatus(resource, object, { restoreStatus }))
      withStatus.add(resource);
    const marks = getEngineMetadata(object);
    if (Object.keys(marks).length > 0) marked.set(saved, marks);
  }
  const withMarksAlone = (one: PlannedObject) => {
    const saved = savedOf(one);
    if (saved === undefined || fullyReadKinds.test(one.resource)) return saved;
    const { resource, namespace, name } = saved;
    return { resource, namespace, name, object: { metadata: { name, ...marked.get(saved) } } };
  };
  return { savedOf: withMarksAlone, withStatus };
}

type EngineMetadata = Pick<ObjectMeta, 'annotations' | 'ownerReferences'>;

function getEngineMetadata(object: KubernetesObject): EngineMetadata {
  const { annotations = {}, ownerReferences } = object.metadata;
  const asked = Object.keys(annotations).filter((key) => key.includes('velero.io/'));
  return {
    ...(asked.length > 0 && { annotations: Object.fromEntries(asked.map((key) => [key, ''])) }),
    ...(ownerReferences !== undefined && { ownerReferences }),
  };
}

/** ConfigMaps in Velero's namespace configure the plugins that rewrite images and StorageClasses. */
async function findPluginConfig(
  cluster: KubernetesPort,
  namespace: string,
  signal: AbortSignal,
): Promise<string | null> {
  const selection = { namespace, labelSelector: 'velero.io/plugin-config' };
  const rules = (await cluster.list(kinds.configMap, selection, signal)).filter(({ metadata }) =>
    Object.values(metadata.labels ?? {}).includes('RestoreItemAction'),
  );
  const names = rules.map(({ metadata }) => metadata.name).join(', ');
  return names === '' ? null : `Velero has restore plugins configured by ${names}`;
}
