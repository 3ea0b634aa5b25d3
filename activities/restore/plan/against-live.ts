import { isDeepStrictEqual } from 'node:util';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { limitConcurrency } from '../../../lib/concurrency.ts';
import { isObject, objectsOf, ownValue } from '../../../lib/objects.ts';
import { comparable, differences } from '../../kubernetes/api/compare-objects.ts';
import { cleanDefinition } from '../../kubernetes/api/definitions.ts';
import type { Kind } from '../../kubernetes/api/kinds.ts';
import type { Change, KubernetesObject, KubernetesPort } from '../../kubernetes/api/port.ts';
import { isLoginFailure } from '../../kubernetes/client/credentials.ts';
import type { PlannedObject, RestoreSelectionInput } from '../core/contract.ts';
import type { LiveKinds } from '../core/live-kinds.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { applyItemActions } from '../transform/item-actions.ts';
import { type Modifiers, noModifiers } from '../transform/modifiers.ts';
import { matchesModifier } from '../transform/prepare-object.ts';
import { noVolumes } from '../transform/volumes.ts';
import { type CreatedContext, findLostFields } from './created-object.ts';
import { withLiveFields, withLiveReplicas } from './live-fields.ts';

/** A saved object with its target namespace and name. */
export interface TargetObject extends Omit<PlannedObject, 'action'> {
  readonly saved: SavedObject;
}

export interface ComparisonContext {
  readonly cluster: Pick<KubernetesPort, 'rehearsePatch' | 'dryRun'>;
  readonly live: LiveKinds;
  readonly options: Pick<RestoreSelectionInput, 'existing' | 'namespaceMapping'>;
  readonly modifiers: Modifiers;
  readonly autoscaled?: CreatedContext['autoscaled'];
  readonly rehearse: ReturnType<typeof limitConcurrency>;
}

export type ActionDecision = Pick<
  PlannedObject,
  'action' | 'why' | 'differs' | 'heldBack' | 'isLeftOut' | 'shared' | 'apiVersion' | 'keepsReplicas'
>;

/** Deleting one of these also deletes the objects that it contains or defines. */
const neverRecreated: ReadonlySet<string> = new Set(['namespaces', 'customresourcedefinitions.apiextensions.k8s.io']);

/** Chooses the action by comparing the saved object with the live one. Only intended changes are dry-run. */
export async function planAgainstLive(
  wanted: TargetObject,
  found: KubernetesObject | null,
  context: ComparisonContext,
): Promise<ActionDecision> {
  const { saved } = wanted;
  if (found === null || matchesModifier(saved, { modifiers: context.modifiers }))
    return compareWithLive(wanted, found, context);
  const { resource, namespace, name } = saved;
  const keepsReplicas = context.autoscaled?.(saved) || undefined;
  const kept = keepsReplicas === undefined ? {} : { keepsReplicas };
  // A recreated StatefulSet gets its saved templates.
  const object =
    context.options.existing === 'recreate' && resource === 'statefulsets.apps'
      ? withLiveReplicas(saved.object, found, keepsReplicas)
      : withLiveFields({ resource, ...kept }, saved.object, found);
  const compared = object === saved.object ? wanted : { ...wanted, saved: { resource, namespace, name, object } };
  return { ...(await compareWithLive(compared, found, context)), ...kept };
}

async function compareWithLive(
  { saved, namespace: target, name: called }: TargetObject,
  found: KubernetesObject | null,
  { cluster, live, options, modifiers, rehearse }: ComparisonContext,
): Promise<ActionDecision> {
  const { resource } = saved;
  const mapping = options.namespaceMapping;
  const kind = live.kind(resource);
  // A failed list does not show that the object is missing.
  if (live.silence(resource) !== null || kind === null)
    return { action: 'unserved', why: explainUnserved(resource, live) };
  if (found === null) return { action: 'create' };
  if (resource === 'persistentvolumes' && Object.keys(mapping).length > 0) {
    return { action: 'leave', why: 'restored under a new name, because this PV is in use' };
  }
  if (isSharedWithOriginal(saved, mapping)) {
    const differs = differences(comparable(resource, saved.object, mapping), comparable(resource, found));
    if (differs.length === 0 && !matchesModifier(saved, { modifiers })) return { action: 'same' };
    return { action: 'keep', why: 'a namespace copy never changes a cluster-scoped object', differs, shared: true };
  }
  if (grantsToOriginal(saved, mapping)) {
    const differs = differences(comparable(resource, saved.object, mapping), comparable(resource, found));
    const why = 'a namespace copy never changes a RoleBinding of another namespace that names the original';
    if (differs.length > 0) return { action: 'keep', why, differs, shared: true };
  }
  if (matchesModifier(saved, { modifiers })) {
    return options.existing === 'keep'
      ? { action: 'keep', why: 'it exists, and modifiers are not applied to existing objects' }
      : { action: 'update', why: 'a modifier changes it' };
  }
  if (resource === 'namespaces') return planExistingNamespace(saved, found, called);
  const wanted = comparable(resource, saved.object, mapping);
  const there = comparable(resource, found);
  const differs = differences(wanted, there);
  if (differs.length === 0) return { action: 'same' };
  if (options.existing === 'keep') return { action: 'keep', differs };
  if (resource === 'persistentvolumeclaims') {
    return { action: 'keep', why: 'an existing PVC is never updated, because it could lose its volume', differs };
  }
  const ref = target === null ? { name: called } : { name: called, namespace: target };
  const refusal = await rehearse('patch', () => cluster.rehearsePatch(kind, ref, patchBody(there, wanted)));
  if (refusal === null) return { action: 'update', differs };
  const why = /immutable|forbidden|may not change/i.test(refusal)
    ? 'the API server rejects the update because a field is immutable'
    : 'the API server rejects the update';
  if (options.existing === 'update') return { action: 'conflict', why, differs };
  const kept =
    explainNeverRecreated(resource, found) ??
    (await rehearse('patch', () => recreationObstacle(cluster, { kind, saved, found, mapping })));
  return kept === null
    ? { action: 'recreate', why, differs }
    : { action: 'conflict', why: `${why}, and ${kept}`, differs };
}

/** Whether the object is cluster-scoped in a restore that renames a namespace. The original namespace may still use it. */
export function isSharedWithOriginal(
  { resource, namespace }: Pick<SavedObject, 'resource' | 'namespace'>,
  mapping: Readonly<Record<string, string>>,
): boolean {
  return namespace === null && resource !== 'namespaces' && Object.entries(mapping).some(([from, to]) => from !== to);
}

/** Whether it is a RoleBinding outside the renamed namespaces with a subject in one of them. An update would revoke that subject's permissions. */
function grantsToOriginal(saved: SavedObject, mapping: Readonly<Record<string, string>>): boolean {
  const isRenamed = (namespace: unknown) =>
    typeof namespace === 'string' && (ownValue(mapping, namespace) ?? namespace) !== namespace;
  if (saved.resource !== 'rolebindings.rbac.authorization.k8s.io' || isRenamed(saved.namespace)) return false;
  return objectsOf(saved.object.subjects).some(({ namespace }) => isRenamed(namespace));
}

/** Velero's update policy applies to a whole Restore, so these kinds need their own. PVs already have one, and snapshot contents get new names. */
export function listCreateOnlyResources(
  planned: readonly PlannedObject[],
  { existing, namespaceMapping }: ComparisonContext['options'],
): string[] {
  if (existing === 'keep') return [];
  const shared = planned.filter((one) => isSharedWithOriginal(one, namespaceMapping));
  return [...new Set(shared.map(({ resource }) => resource))].filter(
    (resource) => resource !== 'persistentvolumes' && resource !== 'volumesnapshotcontents.snapshot.storage.k8s.io',
  );
}

/** Velero never updates an existing namespace. A renamed namespace has its own labels, so it is not compared. */
function planExistingNamespace(
  saved: SavedObject,
  found: KubernetesObject,
  called: string,
): Pick<PlannedObject, 'action' | 'why' | 'differs'> {
  const context = { mapping: {}, modifiers: noModifiers, autoscaled: () => false };
  const differs = called === saved.name ? findLostFields(saved, found, context) : [];
  if (differs.length === 0) return { action: 'same' };
  return { action: 'keep', why: 'an existing namespace is never updated', differs };
}

export function explainUnserved(resource: string, live: LiveKinds): string {
  const silence = live.silence(resource);
  return silence === null
    ? `the cluster does not serve ${resource}, and the backup has no CRD for it`
    : `the API for ${resource} is unavailable: ${silence.slice(0, 200)}`;
}

function patchBody(
  { labels: _liveLabels, annotations: _liveAnnotations, ...there }: Readonly<Record<string, unknown>>,
  { labels, annotations, ...wanted }: Readonly<Record<string, unknown>>,
): Readonly<Record<string, unknown>> {
  return { ...mergePatchOf(there, wanted), metadata: { labels, annotations } };
}

export function explainNeverRecreated(resource: string, { metadata, spec }: KubernetesObject): string | null {
  if (neverRecreated.has(resource)) return `${resource} are never deleted and recreated`;
  const { persistentVolumeClaimRetentionPolicy: policy } = (spec ?? {}) as {
    persistentVolumeClaimRetentionPolicy?: { whenDeleted?: string };
  };
  if (resource === 'statefulsets.apps' && policy?.whenDeleted === 'Delete') return 'deleting it would delete its PVCs';
  const guard = metadata.finalizers?.find((finalizer) => finalizer !== loadBalancerFinalizer);
  return guard === undefined ? null : `the finalizer ${guard} could block its deletion`;
}

/** Kubernetes removes this finalizer itself. Any other may block forever or destroy an external resource. */
const loadBalancerFinalizer = 'service.kubernetes.io/load-balancer-cleanup';

interface Recreation {
  readonly kind: Kind;
  readonly saved: SavedObject;
  readonly found: KubernetesObject;
  readonly mapping: Readonly<Record<string, string>>;
}

/**
 * Why the live object must not be deleted, or null. Dry-runs the deletion, the creation and the rollback, because
 * whatever rejects the update may reject these too.
 */
async function recreationObstacle(
  cluster: Pick<KubernetesPort, 'dryRun'>,
  { kind, saved, found, mapping }: Recreation,
): Promise<string | null> {
  const { namespace } = found.metadata;
  const wanted = applyItemActions(saved.resource, cleanDefinition(saved.object), {
    mapping,
    keepNodePorts: false,
    volumes: noVolumes,
  });
  const object = { ...wanted, metadata: { ...wanted.metadata, ...(namespace !== undefined && { namespace }) } };
  const changes: Readonly<Record<string, Change>> = {
    'deleting it': { verb: 'delete', kind, ref: found.metadata },
    'creating the saved version': {
      verb: 'create',
      kind: { ...kind, apiVersion: object.apiVersion ?? kind.apiVersion },
      object,
    },
    'rolling it back': { verb: 'create', kind, object: cleanDefinition(found) },
  };
  for (const [what, change] of Object.entries(changes)) {
    try {
      await cluster.dryRun(change);
    } catch (error) {
      if (!(error instanceof RekindleError) || isLoginFailure(error)) throw error;
      if (isHeldByOldObject(error)) continue;
      if (error.retryable && !/failed calling webhook/.test(error.message)) throw error;
      // The error message may quote values of the object.
      return `${what} fails in a dry run (${error.code})`;
    }
  }
  return null;
}

/** Until it is deleted, the live object holds its name, its addresses and its share of a quota. */
function isHeldByOldObject({ code, message }: RekindleError): boolean {
  return code === 'already-exists' || code === 'quota-exceeded' || /is already allocated/.test(message);
}

type Tree = Readonly<Record<string, unknown>>;

/** The JSON merge patch from `live` to `wanted`. It removes fields that only `live` has. */
export function mergePatchOf(live: Tree, wanted: Tree): Tree {
  const patch: Record<string, unknown> = {};
  for (const field of new Set([...Object.keys(live), ...Object.keys(wanted)])) {
    const before = live[field];
    const after = wanted[field];
    if (isObject(before) && isObject(after)) {
      const inner = mergePatchOf(before, after);
      if (Object.keys(inner).length > 0) patch[field] = inner;
    } else if (!isDeepStrictEqual(before, after)) {
      patch[field] = after === undefined ? null : after;
    }
  }
  return patch;
}
