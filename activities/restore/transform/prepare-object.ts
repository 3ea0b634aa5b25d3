import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { fieldsOf, ownValue } from '../../../lib/objects.ts';
import { recoveryAnnotations } from '../../kubernetes/api/annotations.ts';
import { instanceMetadataFields } from '../../kubernetes/api/definitions.ts';
import { maxNestingDepth } from '../../kubernetes/api/nesting.ts';
import type { KubernetesObject, ObjectMeta } from '../../kubernetes/api/port.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { labelValue } from '../core/saved-objects.ts';
import { omit } from './fields.ts';
import { type ActionContext, applyItemActions } from './item-actions.ts';
import type { Modifiers } from './modifiers.ts';
import { getCreationSkip } from './skipped-objects.ts';
import { noVolumes } from './volumes.ts';

export interface PrepareContext extends ActionContext, RecoveryIdentity {
  readonly modifiers: Modifiers;
  /** Name of the Velero backup. */
  readonly backup: string;
  /** The value of the restore-name label, as for a Velero Restore. */
  readonly restoreName: string;
  /** The resources whose status is restored, or `*`. The annotation `velero.io/restore-status` overrides this. */
  readonly restoreStatus: readonly string[];
}

export type Prepared =
  | {
      readonly kind: 'create';
      /** The object to create, without managedFields and ownerReferences. */
      readonly object: KubernetesObject;
      /** Written to the status subresource after creation. */
      readonly status?: unknown;
      /** The saved field managers, which a create request ignores. */
      readonly managedFields: readonly unknown[];
    }
  | { readonly kind: 'skip'; readonly why: string }
  | { readonly kind: 'refuse'; readonly why: string };

export type CreatableObject = Extract<Prepared, { kind: 'create' }>;

/**
 * Prepares a saved object as Velero 1.18 does: removes server-set fields, runs the item actions and the modifiers,
 * then sets the target namespace and labels.
 */
export function prepareObject(saved: SavedObject, context: PrepareContext): Prepared {
  const { resource, object } = saved;
  const strange = findPathMismatch(saved);
  if (strange !== null) return { kind: 'refuse', why: strange };
  const skipped = getCreationSkip(saved, context.volumes);
  if (skipped !== null) return skipped;
  let made: KubernetesObject;
  try {
    made = withModifiers(saved, context) ?? resetObject(saved, context);
  } catch (error) {
    if (!(error instanceof RekindleError)) throw error;
    return { kind: 'refuse', why: error.message };
  }
  const why = findIdentityChange(made, object) ?? findUnsafeValue(made);
  if (why !== null) return { kind: 'refuse', why };
  const { managedFields = [], ...metadata } = made.metadata;
  return {
    kind: 'create',
    object: { ...made, metadata: buildTargetMetadata(saved, metadata as ObjectMeta, context) },
    ...(object.status !== undefined && wantsStatus(resource, made, context) && { status: object.status }),
    managedFields: managedFields as readonly unknown[],
  };
}

/** Removes server-set fields and runs the item actions. */
function resetObject({ resource, object }: SavedObject, context: ActionContext): KubernetesObject {
  const reset = { ...omit(object, ['status']), metadata: omit(object.metadata, serverSetFields) } as KubernetesObject;
  return applyItemActions(resource, reset, context);
}

/** The object as Velero would create it without modifiers, still in its saved namespace. */
export function resetSavedObject(saved: SavedObject): KubernetesObject {
  return resetObject(saved, defaultActionContext);
}

/** Callers that only compare objects have no volume information. */
type ModifyContext = Partial<ActionContext> & { readonly modifiers: Modifiers };

/** Velero does not apply modifiers to namespaces. */
export function matchesModifier(saved: SavedObject, { modifiers, ...context }: ModifyContext): boolean {
  if (modifiers.rules === 0 || saved.resource === 'namespaces') return false;
  return modifiers.meets(saved.resource, resetObject(saved, { ...defaultActionContext, ...context }));
}

/**
 * The object after modifiers, with its saved namespace and labels. Null if no rule matches.
 * @throws RekindleError `invalid-input` for a matching modifier that cannot be applied
 */
export function withModifiers(saved: SavedObject, context: ModifyContext): KubernetesObject | null {
  if (!matchesModifier(saved, context)) return null;
  return context.modifiers.modified(saved.resource, resetObject(saved, { ...defaultActionContext, ...context }));
}

const defaultActionContext: ActionContext = { mapping: {}, keepNodePorts: false, volumes: noVolumes };

const serverSetFields = [...instanceMetadataFields, 'generateName', 'ownerReferences'];

/** The plan, the approval and the rollback identify an object by its path in the archive. */
function findPathMismatch({ resource, namespace, name, object }: SavedObject): string | null {
  const { name: called, namespace: home = null } = object.metadata;
  if (called === name && home === namespace) return null;
  return `the backup's file ${resource}/${namespace ?? 'cluster'}/${name} contains a different object`;
}

function findIdentityChange(made: KubernetesObject, { apiVersion, kind, metadata }: KubernetesObject): string | null {
  const same = made.kind === kind && made.apiVersion === apiVersion && fieldsOf(made.metadata).name === metadata.name;
  return same ? null : 'a modifier changes its kind or name';
}

function buildTargetMetadata(
  { resource, namespace, name }: SavedObject,
  metadata: ObjectMeta,
  { mapping, backup, restoreName, ...holder }: PrepareContext,
): ObjectMeta {
  const called = resource === 'namespaces' ? (ownValue(mapping, name) ?? name) : name;
  const home = namespace === null ? null : (ownValue(mapping, namespace) ?? namespace);
  const labels = { 'velero.io/backup-name': labelValue(backup), 'velero.io/restore-name': labelValue(restoreName) };
  return {
    ...metadata,
    name: called,
    ...(home !== null && { namespace: home }),
    ...(resource !== 'namespaces' && { labels: { ...metadata.labels, ...labels } }),
    annotations: { ...metadata.annotations, ...recoveryAnnotations(holder) },
  };
}

const statusAnnotation = 'velero.io/restore-status';

/** Whether the status is restored. The object's annotation overrides the option. */
export function wantsStatus(
  resource: string,
  { metadata }: KubernetesObject,
  { restoreStatus }: Pick<PrepareContext, 'restoreStatus'>,
): boolean {
  const said = metadata.annotations?.[statusAnnotation]?.trim().toLowerCase();
  if (said === 'true' || said === 'false') return said === 'true';
  return restoreStatus.includes('*') || restoreStatus.includes(resource);
}

/**
 * Why an object cannot be sent unchanged, or null. An integer beyond 2^53 lost digits during parsing, and writing it
 * back would silently change it.
 */
function findUnsafeValue(object: unknown): string | null {
  const found = search(object, 0);
  return found === null ? null : `${found.path.reverse().join('.')} ${found.why}`;
}

interface Found {
  /** Innermost field first, so that a path is built only for a match. */
  readonly path: string[];
  readonly why: string;
}

function search(value: unknown, depth: number): Found | null {
  if (typeof value === 'number') {
    const exact = !Number.isInteger(value) || Number.isSafeInteger(value);
    return exact ? null : { path: [], why: 'is an integer of more than 53 bits' };
  }
  if (typeof value !== 'object' || value === null) return null;
  if (depth >= maxNestingDepth) return { path: ['...'], why: `is nested more than ${maxNestingDepth} levels deep` };
  for (const [field, inner] of Object.entries(value)) {
    const found = search(inner, depth + 1);
    if (found === null) continue;
    if (found.path.at(-1) !== '...') found.path.push(field);
    return found;
  }
  return null;
}
