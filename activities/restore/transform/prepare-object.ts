import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { fieldsOf, ownValue } from '../../../lib/objects.ts';
import { ofOneObject } from '../../kubernetes/api/definitions.ts';
import { recoveryMarks } from '../../kubernetes/api/marks.ts';
import { deepest } from '../../kubernetes/api/nesting.ts';
import type { KubernetesObject, ObjectMeta } from '../../kubernetes/api/port.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { labelValue } from '../core/saved-objects.ts';
import { omit } from './fields.ts';
import { type ActionContext, actedOn } from './item-actions.ts';
import { whySkipped } from './left-alone.ts';
import type { Modifiers } from './modifiers.ts';
import { noVolumes } from './volumes.ts';

export interface PrepareContext extends ActionContext, RecoveryIdentity {
  readonly modifiers: Modifiers;
  /** Name of the Velero backup. */
  readonly backup: string;
  /** What objects of this restore are labelled with, as those of a Velero Restore are. */
  readonly restoreName: string;
  /** Kinds that get their status back, by Velero's names; `*`: all. An object's annotation `velero.io/restore-status` wins. */
  readonly restoreStatus: readonly string[];
}

export type Prepared =
  | {
      readonly kind: 'create';
      /** As it is to be created, without managed fields; its owners are linked once they are there. */
      readonly object: KubernetesObject;
      /** To be written to the subresource afterwards; absent: the controllers make their own. */
      readonly status?: unknown;
      /** Who had written which field. A create takes none of it. */
      readonly managedFields: readonly unknown[];
    }
  | { readonly kind: 'skip'; readonly why: string }
  | { readonly kind: 'refuse'; readonly why: string };

export type Ready = Extract<Prepared, { kind: 'create' }>;

/**
 * A saved object as Velero 1.18 would create it: without what the old cluster's server and controllers wrote, changed as its kind wants it,
 * then by the modifiers, then under its namespace and labels here. Pure.
 */
export function prepareObject(saved: SavedObject, context: PrepareContext): Prepared {
  const { resource, object } = saved;
  const strange = otherThanItsPath(saved);
  if (strange !== null) return { kind: 'refuse', why: strange };
  const skipped = whySkipped(saved, context.volumes);
  if (skipped !== null) return skipped;
  let made: KubernetesObject;
  try {
    made = withModifiers(saved, context) ?? resetObject(saved, context);
  } catch (error) {
    if (!(error instanceof RekindleError)) throw error;
    return { kind: 'refuse', why: error.message };
  }
  const why = renamed(made, object) ?? unsendable(made);
  if (why !== null) return { kind: 'refuse', why };
  const { managedFields = [], ...metadata } = made.metadata;
  return {
    kind: 'create',
    object: { ...made, metadata: named(saved, metadata as ObjectMeta, context) },
    ...(object.status !== undefined && wantsStatus(resource, made, context) && { status: object.status }),
    managedFields: managedFields as readonly unknown[],
  };
}

/** Without what the old cluster wrote, and as its kind wants it. */
function resetObject({ resource, object }: SavedObject, context: ActionContext): KubernetesObject {
  const reset = { ...omit(object, ['status']), metadata: omit(object.metadata, ofOldCluster) } as KubernetesObject;
  return actedOn(resource, reset, context);
}

/** What the object is changed by on its way; nobody who only compares knows the volumes. */
type ModifyContext = Partial<ActionContext> & { readonly modifiers: Modifiers };

/** Whether a modifier meets the object. Velero creates namespaces without asking them. Pure. */
export function meetsModifier(saved: SavedObject, { modifiers, ...context }: ModifyContext): boolean {
  if (modifiers.rules === 0 || saved.resource === 'namespaces') return false;
  return modifiers.meets(saved.resource, resetObject(saved, { ...nothingKnown, ...context }));
}

/**
 * The object as the modifiers change it, but for its names and labels here; null where none meets it. Pure.
 * @throws RekindleError `invalid-input` for a modifier that meets the object and does not apply
 */
export function withModifiers(saved: SavedObject, context: ModifyContext): KubernetesObject | null {
  if (!meetsModifier(saved, context)) return null;
  return context.modifiers.modified(saved.resource, resetObject(saved, { ...nothingKnown, ...context }));
}

const nothingKnown: ActionContext = { mapping: {}, keepNodePorts: false, volumes: noVolumes };

const ofOldCluster = [...ofOneObject, 'generateName', 'ownerReferences'];

/** The plan, the approval and the undo know an object by the path of its file. */
function otherThanItsPath({ resource, namespace, name, object }: SavedObject): string | null {
  const { name: called, namespace: home = null } = object.metadata;
  if (called === name && home === namespace) return null;
  return `the backup's file ${resource}/${namespace ?? 'cluster'}/${name} holds another object`;
}

function renamed(made: KubernetesObject, { apiVersion, kind, metadata }: KubernetesObject): string | null {
  const same = made.kind === kind && made.apiVersion === apiVersion && fieldsOf(made.metadata).name === metadata.name;
  return same ? null : 'a modifier gives it another kind or name';
}

function named(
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
    annotations: { ...metadata.annotations, ...recoveryMarks(holder) },
  };
}

const statusAnnotation = 'velero.io/restore-status';

/** Whether an object gets its status back: as its annotation says, else as was asked for its kind. Pure. */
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
 * Why an object cannot be sent as it was saved, or null. A whole number beyond 2^53 has lost digits when it was read: writing it back would
 * change it without a word. Pure.
 */
function unsendable(object: unknown): string | null {
  const found = search(object, 0);
  return found === null ? null : `${found.path.reverse().join('.')} ${found.why}`;
}

interface Found {
  /** From the inside to the outside: only what is found costs a path. */
  readonly path: string[];
  readonly why: string;
}

function search(value: unknown, depth: number): Found | null {
  if (typeof value === 'number') {
    const exact = !Number.isInteger(value) || Number.isSafeInteger(value);
    return exact ? null : { path: [], why: 'is a whole number of more than 53 bits' };
  }
  if (typeof value !== 'object' || value === null) return null;
  if (depth >= deepest) return { path: ['...'], why: `is nested more than ${deepest} deep` };
  for (const [field, inner] of Object.entries(value)) {
    const found = search(inner, depth + 1);
    if (found === null) continue;
    if (found.path.at(-1) !== '...') found.path.push(field);
    return found;
  }
  return null;
}
