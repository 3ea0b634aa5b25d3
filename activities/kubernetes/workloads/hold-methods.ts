import { z } from 'zod';
import { marks } from '../../../contracts/marks.ts';
import { buildFieldPatch, readField } from '../../../contracts/operators/match.ts';
import type { OperatorAccess } from '../../../contracts/operators/schema.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { isUnsupportedFormat } from '../../../errors/formats.ts';
import { fieldsOf, ownValue, stringsOf } from '../../../lib/objects.ts';
import { holdAnnotation, parseJsonAnnotation } from '../api/annotations.ts';
import { type Kind, kind, kinds } from '../api/kinds.ts';
import type { Workload } from '../api/objects.ts';
import type { KubernetesObject, MergePatch } from '../api/port.ts';
import { mergePatches } from '../api/port.ts';
import type { Reconciler, ReconcilerKind } from './contract.ts';

/**
 * Merge patches that pause and restore one kind. `restore` restores the previous values exactly, including absent
 * fields, but keeps values that another client has changed since.
 */
export interface HoldMethod {
  readonly kind: Kind;
  capture(object: KubernetesObject): PreviousState;
  /** A patch that the controller must observe before `hold`; null if none is needed. */
  prepare(object: KubernetesObject): MergePatch | null;
  /** Whether `before` shows that a preparation was needed. */
  prepared(before: PreviousState): boolean;
  hold(object: KubernetesObject): MergePatch;
  /** The field that `hold` sets, to look up its field manager. */
  readonly field: readonly string[];
  /** Whether the object's fields show the hold in effect. */
  holds(object: KubernetesObject): boolean;
  restore(before: PreviousState, object: KubernetesObject): MergePatch;
}

const unprepared = { prepare: () => null, prepared: () => false } as const;

const scaleMethod = (kind: Kind): HoldMethod => ({
  kind,
  capture: (object) => ({ replicas: (object as Workload).spec.replicas ?? 1 }),
  ...unprepared,
  hold: () => ({ spec: { replicas: 0 } }),
  field: ['spec', 'replicas'],
  holds: (object) => (object as Workload).spec.replicas === 0,
  restore: ({ replicas }, object) => ((object as Workload).spec.replicas === 0 ? { spec: { replicas } } : {}),
});

const plainStatefulSet = scaleMethod(kinds.statefulSet);

/** With `whenScaled: Delete`, a scale-down deletes the PVCs, so the policy is set to Retain first. */
const statefulSet: HoldMethod = {
  ...plainStatefulSet,
  capture: (object) => ({
    ...plainStatefulSet.capture(object),
    ...(whenScaledOf(object) === 'Delete' && { whenScaled: 'Delete' }),
  }),
  prepare: (object) =>
    whenScaledOf(object) === 'Delete'
      ? { spec: { persistentVolumeClaimRetentionPolicy: { whenScaled: 'Retain' } } }
      : null,
  prepared: ({ whenScaled }) => whenScaled === 'Delete',
  restore: (before, object) =>
    mergePatches(
      plainStatefulSet.restore(before, object),
      before.whenScaled ? { spec: { persistentVolumeClaimRetentionPolicy: { whenScaled: before.whenScaled } } } : {},
    ),
};

function whenScaledOf(object: KubernetesObject): string | undefined {
  return (object as Workload).spec.persistentVolumeClaimRetentionPolicy?.whenScaled;
}

const suspendMethod = (kind: Kind): HoldMethod => ({
  kind,
  capture: (object) => ({ suspend: (object as Workload).spec.suspend ?? null }),
  ...unprepared,
  hold: () => ({ spec: { suspend: true } }),
  field: ['spec', 'suspend'],
  holds: (object) => (object as Workload).spec.suspend === true,
  restore: ({ suspend = null }, object) => ((object as Workload).spec.suspend === true ? { spec: { suspend } } : {}),
});

const kedaPaused = 'autoscaling.keda.sh/paused';

/** KEDA scales the workload to this number whenever it handles a pause. */
const kedaReplicas = 'autoscaling.keda.sh/paused-replicas';

const scaledObject: HoldMethod = {
  kind: kinds.scaledObject,
  capture: ({ metadata: { annotations = {} } }) => ({
    paused: annotations[kedaPaused] ?? null,
    ...(kedaReplicas in annotations && { pausedReplicas: annotations[kedaReplicas] ?? null }),
  }),
  ...unprepared,
  hold: ({ metadata: { annotations = {} } }) => ({
    metadata: { annotations: { [kedaPaused]: 'true', ...(kedaReplicas in annotations && { [kedaReplicas]: '0' }) } },
  }),
  field: ['metadata', 'annotations', kedaPaused],
  holds: ({ metadata: { annotations = {} } }) =>
    annotations[kedaPaused] === 'true' && (annotations[kedaReplicas] ?? '0') === '0',
  restore: ({ paused = null, pausedReplicas = null }, { metadata: { annotations = {} } }) => ({
    metadata: {
      annotations: {
        ...(annotations[kedaPaused] === 'true' && { [kedaPaused]: paused }),
        ...(pausedReplicas !== null && annotations[kedaReplicas] === '0' && { [kedaReplicas]: pausedReplicas }),
      },
    },
  }),
};

interface Autoscaler extends KubernetesObject {
  readonly spec: { readonly behavior?: { readonly scaleUp?: { readonly selectPolicy?: string } } };
}

/** Only for an autoscaler that scales from zero. Others are inactive at 0 replicas. */
const autoscaler: HoldMethod = {
  kind: kinds.autoscaler,
  // Record all of `behavior`, because the API server adds defaults once any part is set.
  capture: (object) => ({ behavior: (object as Autoscaler).spec.behavior ?? null }),
  ...unprepared,
  hold: () => ({ spec: { behavior: { scaleUp: { selectPolicy: 'Disabled' } } } }),
  field: ['spec', 'behavior'],
  holds: (object) => (object as Autoscaler).spec.behavior?.scaleUp?.selectPolicy === 'Disabled',
  restore: ({ behavior = null }) => ({ spec: { behavior } }),
};

function getAutomatedSync({ spec }: KubernetesObject): { readonly enabled?: boolean } | null {
  return fieldsOf(fieldsOf(spec).syncPolicy).automated ?? null;
}

const argoApplication: HoldMethod = {
  kind: kinds.argoApplication,
  capture: (object) => ({ automated: getAutomatedSync(object) }),
  ...unprepared,
  hold: () => ({ spec: { syncPolicy: { automated: null } } }),
  field: ['spec', 'syncPolicy', 'automated'],
  holds: (object) => getAutomatedSync(object) === null || getAutomatedSync(object)?.enabled === false,
  restore: ({ automated = null }, object) =>
    automated !== null && getAutomatedSync(object) === null ? { spec: { syncPolicy: { automated } } } : {},
};

interface ApplicationSetSpec {
  readonly ignoreApplicationDifferences?: readonly object[];
  readonly preservedFields?: { readonly annotations?: readonly string[]; readonly labels?: readonly string[] };
}

const ignoreAutomatedSync = { jsonPointers: ['/spec/syncPolicy/automated'] };
const isIgnoreRule = (rule: object) => JSON.stringify(rule) === JSON.stringify(ignoreAutomatedSync);

function readApplicationSet({ spec }: KubernetesObject) {
  const { ignoreApplicationDifferences: rules = [], preservedFields = {} } = fieldsOf(spec) as ApplicationSetSpec;
  const { annotations = [] } = preservedFields;
  const [hasRule, preservesRecord] = [rules.some(isIgnoreRule), annotations.includes(marks.hold)];
  return { rules, preservedFields, annotations, hasRule, preservesRecord };
}

/**
 * An ApplicationSet cannot be suspended, and its controller overwrites the spec and the annotations of its Applications. The pause exempts their
 * automated sync and the hold record from that. `applicationsSync: create-only` would work only if the controller allowed policy overrides.
 */
const argoApplicationSet: HoldMethod = {
  kind: kinds.argoApplicationSet,
  capture: (object) => {
    const { hasRule, preservesRecord } = readApplicationSet(object);
    return { hasRule, preservesRecord };
  },
  ...unprepared,
  hold: (object) => {
    const { rules, annotations, hasRule, preservesRecord } = readApplicationSet(object);
    return {
      spec: {
        ...(!hasRule && { ignoreApplicationDifferences: [...rules, ignoreAutomatedSync] }),
        ...(!preservesRecord && { preservedFields: { annotations: [...annotations, marks.hold] } }),
      },
    };
  },
  field: ['spec', 'ignoreApplicationDifferences'],
  holds: (object) => {
    const { hasRule, preservesRecord } = readApplicationSet(object);
    return hasRule && preservesRecord;
  },
  restore: (before, object) => {
    const { rules, preservedFields, annotations } = readApplicationSet(object);
    const orNull = <T>(list: readonly T[]) => (list.length === 0 ? null : list);
    const others = orNull(annotations.filter((key) => key !== marks.hold));
    const isEmpty = others === null && preservedFields.labels === undefined;
    return {
      spec: {
        ...(!before.hasRule && { ignoreApplicationDifferences: orNull(rules.filter((rule) => !isIgnoreRule(rule))) }),
        ...(!before.preservesRecord && { preservedFields: isEmpty ? null : { annotations: others } }),
      },
    };
  },
};

const hasFinalizer = ({ metadata }: KubernetesObject) => metadata.finalizers?.includes(marks.hold) ?? false;

/** Only the finalizer; `holdPod` deletes the pod. A merge patch replaces the whole list, so it is built from the object. */
const pod: HoldMethod = {
  kind: kinds.pod,
  capture: () => ({}),
  prepare: (object) =>
    hasFinalizer(object) ? null : { metadata: { finalizers: [...(object.metadata.finalizers ?? []), marks.hold] } },
  prepared: () => false,
  hold: () => ({}),
  field: ['metadata', 'finalizers'],
  holds: hasFinalizer,
  restore: (_before, { metadata }) => ({
    metadata: { finalizers: (metadata.finalizers ?? []).filter((finalizer) => finalizer !== marks.hold) },
  }),
};

const methods: Readonly<Record<string, HoldMethod>> = {
  Deployment: scaleMethod(kinds.deployment),
  StatefulSet: statefulSet,
  ReplicaSet: scaleMethod(kinds.replicaSet),
  ReplicationController: scaleMethod(kinds.replicationController),
  CronJob: suspendMethod(kinds.cronJob),
  Job: suspendMethod(kinds.job),
  Pod: pod,
  ...({
    HorizontalPodAutoscaler: autoscaler,
    ScaledObject: scaledObject,
    Application: argoApplication,
    ApplicationSet: argoApplicationSet,
    Kustomization: suspendMethod(kinds.fluxKustomization),
    HelmRelease: suspendMethod(kinds.fluxHelmRelease),
  } satisfies Record<ReconcilerKind, HoldMethod>),
};

/** The record names the field, so that a restore can release a saved custom resource without its row. */
export function restorePausedField(
  { field, paused, value = null }: PreviousState,
  object: KubernetesObject,
): MergePatch {
  return readField(object, stringsOf(field)) === paused ? buildFieldPatch(stringsOf(field), value) : {};
}

function operatorMethod(name: string, { apiVersion, plural, pause: { field, value } }: OperatorAccess): HoldMethod {
  return {
    ...{ kind: kind(apiVersion, name, plural), field, ...unprepared },
    capture: (object) => ({ field, paused: value, value: (readField(object, field) as PreviousState[string]) ?? null }),
    hold: () => buildFieldPatch(field, value),
    holds: (object) => readField(object, field) === value,
    restore: restorePausedField,
  };
}

export function canHold(kind: string): boolean {
  return Object.hasOwn(methods, kind);
}

/** Throws for an unsupported kind, which a plan never contains. */
export function holdMethodOf(ref: string | Pick<Reconciler, 'kind' | 'operator'>): HoldMethod {
  const { kind: name, operator }: Pick<Reconciler, 'kind' | 'operator'> = typeof ref === 'string' ? { kind: ref } : ref;
  const method = operator === undefined ? ownValue(methods, name) : operatorMethod(name, operator);
  if (method === undefined) throw new Error(`a ${name} cannot be paused`);
  return method;
}

/** The fields that a hold changes, as they were before the first hold. Absent fields are null. */
export type PreviousState = Readonly<Record<string, string | number | boolean | null | object>>;

/**
 * Stored on the held object, so it lasts as long as the object. Invariants:
 * 1. Only the first holder captures `before`, in the write that begins the hold.
 * 2. The write that removes the last holder also restores the object.
 * 3. Every write is a compare-and-set on the resourceVersion, so concurrent recoveries see each other.
 */
export interface HoldRecord {
  readonly holders: readonly RecoveryIdentity[];
  readonly before: PreviousState;
}

const holdSchema = z.object({
  holders: z.array(z.looseObject({ workflowId: z.string(), recoveryId: z.string() })),
  before: z.record(z.string(), z.unknown()),
});

/** Null if the object is not held. Throws on an unreadable record, because ignoring it would lose `before`. */
export function holdRecordOf(object: KubernetesObject): HoldRecord | null {
  return parseJsonAnnotation('workload-hold', object, holdAnnotation, holdSchema) as HoldRecord | null;
}

export function withHolder(record: HoldRecord | null, holder: RecoveryIdentity, before: PreviousState): HoldRecord {
  if (record === null) return { holders: [holder], before };
  if (isHeldBy(record, holder.recoveryId)) return record;
  return { ...record, holders: [...record.holders, holder] };
}

/** Null when the last holder left. */
export function withoutHolder(record: HoldRecord, recoveryId: string): HoldRecord | null {
  const holders = record.holders.filter((holder) => holder.recoveryId !== recoveryId);
  return holders.length === 0 ? null : { ...record, holders };
}

export function isHeldBy(record: HoldRecord | null, recoveryId: string): boolean {
  return record?.holders.some((holder) => holder.recoveryId === recoveryId) ?? false;
}

/** Null also for a damaged record, which fails a hold but must not fail a read. */
export function readHold(object: KubernetesObject): HoldRecord | null {
  try {
    return holdRecordOf(object);
  } catch (error) {
    if (isUnsupportedFormat(error)) throw error;
    return null;
  }
}
