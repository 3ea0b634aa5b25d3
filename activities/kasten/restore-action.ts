/**
 * K10 replaces the PVCs and workloads that a RestoreAction covers, including their data. Therefore:
 * 1. The action lists each planned object that is still missing.
 * 2. The list is never empty, because K10 would then restore everything.
 * 3. Existing PVCs are also excluded by name, so that none is restored along with its workload.
 */

import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { fieldsOf } from '../../lib/objects.ts';
import { vendorMessage } from '../../lib/vendor-message.ts';
import { recoveryAnnotations } from '../kubernetes/api/annotations.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../kubernetes/api/port.ts';
import type { PlanDependencies } from '../restore/archive/dependencies.ts';
import type { ListedObjectsInput, PlannedObject } from '../restore/core/contract.ts';
import { ensureNamespace } from '../restore/core/ensure-namespace.ts';
import { LiveKinds } from '../restore/core/live-kinds.ts';
import { nameOf } from '../restore/core/saved-objects.ts';
import { readList } from '../restore/core/stored-list.ts';
import { poll } from '../runtime/polling.ts';
import { claims, readRestorePointContents } from './artifacts.ts';
import type { ActionInput, ActionState, Presence, StartKastenInput } from './contract.ts';
import { actionKinds, kastenKinds, withDetails } from './kinds.ts';

export async function startRestore(deps: PlanDependencies, input: StartKastenInput): Promise<void> {
  const { name, point, transforms } = input;
  const { target: namespace, profile } = point;
  const cluster = deps.clusters.cluster(input.cluster);
  const signal = deps.pace.signal();
  const existing = await cluster.read(actionKinds.restore, { namespace, name }, signal);
  if (existing !== null) {
    const subject = fieldsOf(fieldsOf(existing.spec).subject);
    if (
      (await contentOf(cluster, { namespace: String(subject.namespace), name: String(subject.name) })) === point.content
    )
      return;
    throw new RekindleError(
      'drifted',
      `RestoreAction ${namespace}/${name} already exists and does not restore ${point.content}`,
    );
  }
  if ((await readRestorePointContents(cluster, point.content, signal)).digest !== point.digest) {
    throw new RekindleError('drifted', `RestorePointContent ${point.content} changed after planning`);
  }
  const filters = await filtersOf(deps, input);
  await ensureNamespace(cluster, { name: namespace, labels: {}, annotations: {} }, input);
  const { apiVersion, kind } = kastenKinds.restorePoint;
  await cluster.create<KubernetesObject>(actionKinds.restore, {
    metadata: { namespace, name, annotations: recoveryAnnotations(input) },
    spec: {
      subject: { apiVersion, kind, ...(await ensurePoint(cluster, input)) },
      ...{ targetNamespace: namespace, filters },
      ...(profile !== null && { profile }),
      ...(transforms.length > 0 && { transforms }),
    },
  });
}

async function filtersOf(deps: PlanDependencies, input: StartKastenInput) {
  const { target: namespace } = input.point;
  const { present, missing } = await partitionByPresence(deps, input, namespace);
  const existing = await deps.clusters.cluster(input.cluster).list(kinds.claim, { namespace }, deps.pace.signal());
  const kept = existing.map(({ metadata }) => metadata.name);
  const inTheWay = [...present, ...missing].find(({ resource, name }) => resource === claims && kept.includes(name));
  if (inTheWay !== undefined) {
    throw new RekindleError(
      'kasten-claim-exists',
      `${nameOf(inTheWay)} was created after planning, and K10 would overwrite its data`,
    );
  }
  if (missing.length === 0)
    throw new RekindleError('drifted', `all objects to restore in namespace ${namespace} already exist`);
  return {
    includeResources: missing.map(({ resource: full, name }) => {
      const [resource, ...group] = full.split('.');
      return { ...(group.length > 0 && { group: group.join('.') }), resource, name };
    }),
    ...(kept.length > 0 && { excludeResources: kept.map((name) => ({ resource: claims, name })) }),
  };
}

interface PointRef {
  readonly namespace: string;
  readonly name: string;
}

/** Null if the RestorePoint does not exist. */
async function contentOf(cluster: KubernetesPort, ref: PointRef): Promise<unknown> {
  const found = await cluster.read(kastenKinds.restorePoint, ref);
  return found === null ? null : fieldsOf(fieldsOf(found.spec).restorePointContentRef).name;
}

/** Returns a RestorePoint of the approved content. Creates one if K10's was deleted with its namespace. */
async function ensurePoint(cluster: KubernetesPort, input: StartKastenInput): Promise<PointRef> {
  const { from, target, name, content } = input.point;
  const original = { namespace: from, name };
  if ((await contentOf(cluster, original)) === content) return original;
  const own = { namespace: target, name: `rekindle-${input.recoveryId}` };
  const found = await contentOf(cluster, own);
  if (found === content) return own;
  if (found !== null)
    throw new RekindleError('drifted', `RestorePoint ${target}/${own.name} does not refer to ${content}`);
  await cluster.create<KubernetesObject>(kastenKinds.restorePoint, {
    metadata: { ...own, annotations: recoveryAnnotations(input) },
    spec: { restorePointContentRef: { name: content } },
  });
  return own;
}

/**
 * Splits the objects to create into present and missing. Throws if a kind cannot be listed, because its objects may
 * exist.
 */
async function partitionByPresence(
  { clusters, regions, pace }: PlanDependencies,
  input: ListedObjectsInput,
  namespace: string,
) {
  const planned = await readList<PlannedObject>(regions, input.lists.region, input.list, pace.signal());
  const live = await LiveKinds.of(clusters.cluster(input.cluster), pace.signal());
  const present: PlannedObject[] = [];
  const missing: PlannedObject[] = [];
  for (const object of planned.filter((one) => one.action === 'create' && one.namespace === namespace)) {
    const found = await live.find(object.resource, namespace, object.name);
    const silence = live.silence(object.resource);
    if (silence !== null) throw new RekindleError('unavailable', silence);
    (found === null ? missing : present).push(object);
  }
  return { present, missing };
}

export async function findRestored(
  deps: PlanDependencies,
  input: ListedObjectsInput & { readonly namespace: string },
): Promise<Presence> {
  const { present, missing } = await partitionByPresence(deps, input, input.namespace);
  const counted = (objects: readonly PlannedObject[]) => ({
    count: objects.length,
    samples: objects.slice(0, 10).map(nameOf),
  });
  return { present: counted(present), missing: counted(missing) };
}

/** Any other state can still change, including `AttemptFailed`: K10 tries three times. */
const terminalStates: readonly unknown[] = ['Complete', 'Failed', 'Cancelled', 'Skipped'];
/** Limits both the problems and the causes of each problem. */
const maxProblems = 8;

export function actionState(action: KubernetesObject | null): ActionState {
  if (action === null)
    return { state: 'Gone', ended: true, percent: null, problems: ['the K10 action does not exist'] };
  const { state, progress, error, exceptions, actionDetails } = fieldsOf(action.status);
  // A completed action also lists the phases of earlier, failed attempts.
  const phases = state === 'Complete' ? [] : listOf(fieldsOf(actionDetails).phases).map(fieldsOf);
  const problems = [
    ...phases
      .filter((phase) => /^failed$/i.test(textOf(phase.state)))
      .map(({ name }) => `phase "${textOf(name)}" failed`),
    ...[...(error ? [error] : []), ...listOf(exceptions)].map(
      (one) => causesOf(one).join(': ') || 'an error without a message',
    ),
  ];
  return {
    state: vendorMessage(textOf(state), 40) || 'Pending',
    ended: terminalStates.includes(state),
    percent: typeof progress === 'number' ? progress : null,
    problems: [...new Set(problems)].slice(0, maxProblems).map((line) => vendorMessage(line)),
  };
}

const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const textOf = (value: unknown): string => (typeof value === 'string' ? value : '');

/** A cause is an object, its JSON string, or plain text. */
function causesOf(error: unknown, depth = 0): string[] {
  if (!error || depth === maxProblems) return [];
  try {
    const { message, cause } = fieldsOf(typeof error === 'string' ? JSON.parse(error) : error);
    return [textOf(message), ...causesOf(cause, depth + 1)].filter((line) => line !== '');
  } catch {
    return [textOf(error)];
  }
}

/**
 * Polls until the action ends, because K10 has no watch. On timeout, returns the last state, or `Unreachable` if none
 * was read.
 */
export async function watchAction(
  { clusters, pace }: Omit<PlanDependencies, 'regions'>,
  input: ActionInput,
  of = actionKinds.restore,
): Promise<ActionState> {
  const cluster = clusters.cluster(input.cluster);
  let last: ActionState = { state: 'Unreachable', ended: false, percent: null, problems: [] };
  try {
    return await poll(pace, input.limitSeconds, 'k10-action', async () => {
      const action = await cluster.read(of, input, pace.signal());
      last = actionState(action);
      if (!last.ended) return { missing: `${input.name} is ${last.state}` };
      if (last.state !== 'Failed') return { done: last };
      return {
        done: actionState((await cluster.read(withDetails(of), input, pace.signal())) ?? action),
      };
    });
  } catch (error) {
    if (error instanceof RekindleError && error.code === 'not-yet') return last;
    throw error;
  }
}

/** Cancellation is best effort in K10. The result says whether the action ended. */
export async function cancelAction(
  deps: PlanDependencies,
  input: ActionInput & RecoveryIdentity,
): Promise<ActionState> {
  const { namespace, name } = input;
  const cluster = deps.clusters.cluster(input.cluster);
  const look = async () => actionState(await cluster.read(actionKinds.restore, input, deps.pace.signal()));
  const before = await look();
  if (before.ended) return before;
  const { apiVersion, kind } = actionKinds.restore;
  try {
    await cluster.create<KubernetesObject>(actionKinds.cancel, {
      metadata: { namespace, name, annotations: recoveryAnnotations(input) },
      spec: { subject: { apiVersion, kind, namespace, name } },
    });
  } catch (error) {
    const askedBefore = error instanceof RekindleError && error.code === 'already-exists';
    if (!askedBefore && !(await look()).ended) throw error;
  }
  return watchAction(deps, input);
}
