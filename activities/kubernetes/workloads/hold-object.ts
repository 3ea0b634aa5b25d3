import type { OperatorAccess } from '../../../contracts/operators/schema.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { formats } from '../../../errors/formats.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { poll } from '../../runtime/polling.ts';
import { holdAnnotation } from '../api/annotations.ts';
import { releasePatchedFields } from '../api/field-managers.ts';
import { describeRef } from '../api/kinds.ts';
import type { Workload } from '../api/objects.ts';
import type { KubernetesObject, KubernetesPort, MergePatch } from '../api/port.ts';
import { mergePatches } from '../api/port.ts';
import {
  canHold,
  type HoldRecord,
  holdMethodOf,
  holdRecordOf,
  isHeldBy,
  readHold,
  restorePausedField,
  withHolder,
  withoutHolder,
} from './hold-methods.ts';

export interface HeldObjectRef {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  /** If set, only the object with this uid matches. */
  readonly uid?: string;
  readonly operator?: OperatorAccess;
}

/** Compare-and-set attempts per call. Temporal retries beyond that. */
const rounds = 6;
const observationLimitSeconds = 20;

/**
 * Adds a holder to the object; null if it does not exist. Writes the record and any preparation first, and the hold
 * once the controller has observed them. See `HoldRecord` for the invariants.
 */
export async function holdObject(
  port: KubernetesPort,
  ref: HeldObjectRef,
  holder: RecoveryIdentity,
  pace: ActivityRuntime,
): Promise<HoldRecord | null> {
  const method = holdMethodOf(ref);
  let wasHolder = false;
  for (let round = 1; ; round++) {
    const object = await port.read(method.kind, ref, pace.signal());
    if (object === null) return null;
    requireSame(ref, object);
    const known = holdRecordOf(object);
    const isHolder = known !== null && isHeldBy(known, holder.recoveryId);
    if (round > 1 && !isHolder && (wasHolder || known === null)) {
      // A later attempt may have taken and released the hold. Temporal retries the activity only if this attempt is current.
      throw new RekindleError('conflict', `${describeRef(method.kind, ref)} changed while it was being paused`);
    }
    wasHolder = isHolder;
    const record = withHolder(known, holder, known?.before ?? method.capture(object));
    try {
      const preparation = method.prepare(object);
      if (preparation !== null) {
        await write(port, ref, object, mergePatches(recordPatch(record), preparation));
        wasHolder = true;
        continue;
      }
      if (!method.holds(object) && method.prepared(record.before)) await waitUntilObserved(port, ref, object, pace);
      if (!method.holds(object)) await write(port, ref, object, mergePatches(recordPatch(record), method.hold(object)));
      else if (record !== known) await write(port, ref, object, recordPatch(record));
      return record;
    } catch (error) {
      await backOffOnConflict(error, round, pace);
    }
  }
}

/** All writes of `holdObject` as one patch. */
export function holdPatch(ref: HeldObjectRef, object: KubernetesObject, holder: RecoveryIdentity): MergePatch {
  const method = holdMethodOf(ref);
  const known = holdRecordOf(object);
  const record = withHolder(known, holder, known?.before ?? method.capture(object));
  return mergePatches(mergePatches(recordPatch(record), method.prepare(object) ?? {}), method.hold(object));
}

/**
 * For a held object that is updated to `wanted`: the patch that keeps it held, and makes its release give it the state of `wanted`. Null
 * unless this recovery holds it.
 */
export function buildKeepHeldPatch(
  live: KubernetesObject,
  wanted: KubernetesObject,
  recoveryId: string,
): MergePatch | null {
  const record = readHold(live);
  if (record === null || !isHeldBy(record, recoveryId) || !canHold(wanted.kind ?? '')) return null;
  const method = holdMethodOf(wanted.kind ?? '');
  const held = mergePatches(method.prepare(wanted) ?? {}, method.hold(wanted));
  return mergePatches(held, recordPatch({ ...record, before: method.capture(wanted) }));
}

export interface Released {
  /** False if other recoveries still hold the object, or if it was deleted. */
  readonly restored: boolean;
  readonly stillHeldBy: readonly RecoveryIdentity[];
  /** A few words for the timeline. */
  readonly state: string;
}

/** Removes a holder. Removing the last one restores the object in the same write, unless `keepsState`. Idempotent. */
export async function releaseObject(
  port: KubernetesPort,
  ref: HeldObjectRef,
  recoveryId: string,
  pace: ActivityRuntime,
  keepsState = false,
): Promise<Released> {
  const method = holdMethodOf(ref);
  for (let round = 1; ; round++) {
    const object = await port.read(method.kind, ref, pace.signal());
    const record = object && holdRecordOf(object);
    // A recreated object is held only if a rollback recreated it as it was saved, with its hold.
    if (
      object === null ||
      (ref.uid !== undefined && object.metadata.uid !== ref.uid && !isHeldBy(record, recoveryId))
    ) {
      return { restored: false, stillHeldBy: [], state: 'no longer exists' };
    }
    if (record === null || !isHeldBy(record, recoveryId)) {
      // An earlier attempt may have ended between its two writes.
      if (record === null) await releasePatchedFields(port, method.kind, object);
      const others = record?.holders ?? [];
      return { restored: others.length === 0, stillHeldBy: others, state: describeHolders(others) ?? 'is not paused' };
    }
    const rest = withoutHolder(record, recoveryId);
    const patch =
      rest === null
        ? mergePatches(keepsState ? {} : method.restore(record.before, object), noRecord)
        : recordPatch(rest);
    try {
      const written = await write(port, ref, object, patch);
      if (rest === null) await releasePatchedFields(port, method.kind, written);
      const others = rest?.holders ?? [];
      return { restored: rest === null, stillHeldBy: others, state: describeHolders(others) ?? 'restored' };
    } catch (error) {
      await backOffOnConflict(error, round, pace);
    }
  }
}

/** The patch that ends all holds of an object; null if it has none. */
export function buildReleasePatch(object: KubernetesObject): MergePatch | null {
  const record = holdRecordOf(object);
  if (record === null || !('field' in record.before || canHold(object.kind ?? ''))) return null;
  const restore = 'field' in record.before ? restorePausedField : holdMethodOf(object.kind ?? '').restore;
  return mergePatches(restore(record.before, object), noRecord);
}

const noRecord: MergePatch = { metadata: { annotations: { [holdAnnotation]: null } } };

function recordPatch(record: HoldRecord): MergePatch {
  return {
    metadata: {
      annotations: { [holdAnnotation]: JSON.stringify({ version: formats['workload-hold'].current, ...record }) },
    },
  };
}

function describeHolders(others: readonly RecoveryIdentity[]): string | null {
  return others.length === 0 ? null : `still paused by ${others.map(({ workflowId }) => workflowId).join(', ')}`;
}

function write(port: KubernetesPort, ref: HeldObjectRef, seen: KubernetesObject, patch: MergePatch) {
  const { uid, resourceVersion } = seen.metadata;
  return port.patch(holdMethodOf(ref).kind, ref, patch, {
    ...(uid !== undefined && { uid }),
    ...(resourceVersion !== undefined && { resourceVersion }),
  });
}

function requireSame(ref: HeldObjectRef, object: KubernetesObject): void {
  if (ref.uid === undefined || object.metadata.uid === ref.uid) return;
  throw new RekindleError('drifted', `${describeRef(holdMethodOf(ref).kind, ref)} was recreated after planning`);
}

async function backOffOnConflict(error: unknown, round: number, pace: ActivityRuntime): Promise<void> {
  if (!(error instanceof RekindleError) || error.code !== 'conflict' || round >= rounds) throw error;
  await pace.sleep(50 * round);
}

/** Waits until the controller has observed the written generation. */
async function waitUntilObserved(
  port: KubernetesPort,
  ref: HeldObjectRef,
  written: KubernetesObject,
  pace: ActivityRuntime,
): Promise<void> {
  const method = holdMethodOf(ref);
  await poll(pace, observationLimitSeconds, 'spec-observed', async () => {
    const object = await port.read<Workload>(method.kind, ref, pace.signal());
    const seen = object === null || (object.status?.observedGeneration ?? 0) >= (written.metadata.generation ?? 0);
    return seen
      ? { done: null }
      : { missing: `${describeRef(method.kind, ref)}: its controller has not observed the change` };
  });
}
