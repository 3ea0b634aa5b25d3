/**
 * Velero runs restore hooks only in the pods that it creates. These functions run exec hooks in the pods that controllers recreate,
 * with Velero's annotations and defaults. A hook starts at most once: where that cannot be guaranteed, it is reported instead.
 */

import { RekindleError } from '../../../errors/rekindle-error.ts';
import { parseDurationSeconds } from '../../../lib/duration.ts';
import { groupBy } from '../../../lib/objects.ts';
import { createExecutionId, runDetached } from '../../databases/run-detached.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { ContainerStatus, Pod } from '../../kubernetes/api/objects.ts';
import { listPvcNames } from '../../kubernetes/api/objects.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import { describeUnhealthyPod } from '../../kubernetes/health/pods.ts';
import { StuckPods } from '../../kubernetes/health/stuck-pods.ts';
import type { ControllerRef } from '../../kubernetes/nodes/contract.ts';
import { formatController, listPodsOfController, readDesiredPods } from '../../kubernetes/nodes/node-workloads.ts';
import { poll } from '../../runtime/polling.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import type { ModifierRule, PlannedObject, RestoreSurvey, SurveyInput } from '../core/contract.ts';
import { nameOf, type SavedObject } from '../core/saved-objects.ts';
import { readList, storeList } from '../core/stored-list.ts';
import type { OwnerIndex } from '../plan/owner-index.ts';
import { readSavedPod } from '../plan/owner-index.ts';
import { getRunState } from '../transform/skipped-objects.ts';
import {
  type FindHookPodInput,
  type FinishActivities,
  finishLimits,
  type HookResult,
  type RunHookInput,
} from './contract.ts';

/** The exec hook of one saved pod. */
export interface RestoreHook {
  readonly workload: ControllerRef;
  readonly pod: string;
  readonly container: string;
  readonly command: readonly string[];
  readonly waitsForReady: boolean;
  readonly waitSeconds: number;
  readonly execSeconds: number;
}

export interface SavedHooks {
  /** Those that Velero does not run, ordered by workload and pod. */
  readonly exec: readonly RestoreHook[];
  /** The pods whose init container hook Velero does not run, and whether the restore creates the workload. */
  readonly init: readonly {
    readonly workload: PlannedObject;
    readonly pod: SavedObject;
    readonly isCreated: boolean;
  }[];
}

const prefix = 'post.hook.restore.velero.io/';
const initImage = 'init.hook.restore.velero.io/container-image';
const defaultExecSeconds = 30;

/** The hooks of the pods that are recreated by a restored workload, or restarted on restored data. Pure. */
export function listSavedHooks(saved: readonly SavedObject[], index: OwnerIndex): SavedHooks {
  const [exec, init]: [RestoreHook[], SavedHooks['init'][number][]] = [[], []];
  for (const one of saved) {
    const source = one.resource === 'pods' ? index.findWorkload(one) : null;
    // Velero runs the hooks of a pod that it creates.
    if (source === null || index.findPlanned(one)?.action === 'create') continue;
    const pod = readSavedPod(one);
    const planned = 'workload' in source ? source.workload : index.findPlanned(source.saved);
    if (planned?.namespace == null || planned.resource === 'pods') continue;
    if (pod.metadata.deletionTimestamp !== undefined || getRunState(one) === 'finished') continue;
    const isCreated = planned.action === 'create' || planned.action === 'recreate';
    if (!isCreated && !listPvcNames(pod).some((name) => index.isReplacedPvc(one.namespace, name))) continue;
    if (pod.metadata.annotations?.[initImage]) init.push({ workload: planned, pod: one, isCreated });
    const hook = parseExecHook(pod);
    if (hook !== null)
      exec.push({ workload: { kind: planned.kind, namespace: planned.namespace, name: planned.name }, ...hook });
  }
  const keyOf = ({ workload, pod }: RestoreHook): string => `${formatController(workload)} ${pod}`;
  return { exec: exec.sort((one, other) => keyOf(one).localeCompare(keyOf(other), 'en', { numeric: true })), init };
}

export async function planHooks(
  { regions }: RestoreDependencies,
  input: SurveyInput,
  { exec, init }: SavedHooks,
): Promise<Pick<RestoreSurvey, 'hooks' | 'skippedHooks'>> {
  const names = exec.map(({ workload }) => formatController(workload));
  const workloads = [...groupBy(names, (name) => name)].map(([workload, all]) => ({
    workload,
    from: names.indexOf(workload),
    count: all.length,
  }));
  return {
    ...(exec.length > 0 && { hooks: { list: await storeList(regions, input.lists, input, 'hooks', exec), workloads } }),
    ...(init.length > 0 && { skippedHooks: [...new Set(init.map(({ workload }) => nameOf(workload)))].sort() }),
  };
}

/** Like Velero, ignores a timeout that it cannot parse. */
function parseExecHook({ metadata: { name, annotations = {} }, spec }: Pod): Omit<RestoreHook, 'workload'> | null {
  const command = annotations[`${prefix}command`];
  if (!command) return null;
  const getSeconds = (key: string, fallback: number): number =>
    Math.min(parseDurationSeconds(annotations[`${prefix}${key}`] ?? '') || fallback, finishLimits.hook);
  return {
    pod: name,
    container: annotations[`${prefix}container`] || (spec.containers?.[0]?.name ?? ''),
    command: parseCommand(command),
    waitsForReady: /^(1|t|true)$/i.test(annotations[`${prefix}wait-for-ready`] ?? ''),
    waitSeconds: getSeconds('wait-timeout', finishLimits.podStart),
    execSeconds: getSeconds('exec-timeout', defaultExecSeconds),
  };
}

/** A JSON array of arguments, or else the name of a program. */
function parseCommand(value: string): readonly string[] {
  try {
    const parsed: unknown = JSON.parse(value);
    return Array.isArray(parsed) && parsed.length > 0 && parsed.every((one) => typeof one === 'string')
      ? parsed
      : [value];
  } catch {
    return [value];
  }
}

async function readHook(
  { regions, pace }: RestoreDependencies,
  { lists, list, index }: Omit<FindHookPodInput, 'taken'>,
): Promise<RestoreHook> {
  const hook = (await readList<RestoreHook>(regions, lists.region, list, pace.signal()))[index];
  if (hook === undefined) throw new RekindleError('invalid-input', `index: the list has no hook ${index}`);
  return hook;
}

function findContainer({ status }: Pod, container: string): ContainerStatus | undefined {
  return status?.containerStatuses?.find(({ name }) => name === container);
}

export async function findHookPod(
  deps: RestoreDependencies,
  input: FindHookPodInput,
): ReturnType<FinishActivities['findHookPod']> {
  const { pace } = deps;
  const port = deps.clusters.cluster(input.cluster);
  const { workload, pod: name, container, waitsForReady, waitSeconds } = await readHook(deps, input);
  const stuckPods = new StuckPods(port, pace);
  const check = async () => {
    const pods = (await listPodsOfController(port, workload, pace.signal())).filter(
      ({ metadata }) => metadata.deletionTimestamp === undefined && !input.taken.includes(metadata.uid ?? ''),
    );
    const desired = await readDesiredPods(port, workload, pace.signal());
    if (desired !== null && desired <= input.taken.length) return { done: { desired } };
    // A pod with a stable name has its own volume.
    const named = pods.filter(({ metadata }) => metadata.name === name);
    const candidates = named.length > 0 || workload.kind === 'StatefulSet' ? named : pods;
    for (const pod of candidates) {
      const { ready, state, restartCount = 0 } = findContainer(pod, container) ?? {};
      if (waitsForReady ? ready : state?.running !== undefined)
        return { done: { pod: { name: pod.metadata.name, uid: pod.metadata.uid ?? '', restartCount } } };
    }
    const [first] = candidates;
    if (first !== undefined && !first.spec.containers?.some((one) => one.name === container))
      return { done: { problem: `it did not run, because pod ${first.metadata.name} has no container ${container}` } };
    const stuck = await stuckPods.explain(candidates);
    if (stuck !== null) return { stuck };
    return {
      missing:
        first === undefined
          ? `no pod replaces ${name}`
          : `pod ${first.metadata.name} is ${describeUnhealthyPod(first)}`,
    };
  };
  try {
    return await poll<Awaited<ReturnType<FinishActivities['findHookPod']>>>(
      pace,
      waitSeconds,
      'hook-pod',
      check,
      pace.began(),
    );
  } catch (error) {
    if (error instanceof RekindleError && error.code === 'not-yet')
      return { problem: `it did not run: ${error.message}` };
    throw error;
  }
}

export async function runRestoreHook(deps: RestoreDependencies, input: RunHookInput): Promise<HookResult> {
  const { pace } = deps;
  const port = deps.clusters.cluster(input.cluster);
  const { workload, container, command, execSeconds } = await readHook(deps, input);
  const place = { namespace: workload.namespace, pod: input.pod.name, container };
  const describe = (text: string): HookResult => ({ problem: `in pod ${place.pod}, ${text}` });
  const evaluate = (exitCode: number | null): HookResult =>
    exitCode === 0
      ? { problem: null }
      : describe(exitCode === null ? 'its result is unknown' : `it exited with code ${exitCode}`);
  const isFirstAttempt = (pace.attempt?.() ?? 1) === 1 && !input.isRepeated;
  // The record of a started hook is a file in the container, which a restart deletes.
  const mayAttach = async (): Promise<boolean> => isSameContainer(port, place, input.pod);
  const script = {
    ...place,
    id: createExecutionId(input.recoveryId, 'hook', input.pod.uid),
    script: '"$@" >/dev/null',
    args: command,
  };
  const result = await runDetached(
    port,
    { ...script, once: { isFirstAttempt, mayAttach } },
    pace,
    pace.now() + execSeconds * 1000,
  );
  if (result.kind === 'done') return evaluate(result.exitCode);
  if (!result.lacksShell || !isFirstAttempt) return describe(`its result is unknown: ${result.why}`);
  const outcome = await port.exec({ ...place, command, limitSeconds: execSeconds, signal: pace.signal() });
  return evaluate(outcome.status === 'success' ? 0 : outcome.exitCode);
}

async function isSameContainer(
  port: KubernetesPort,
  { namespace, container }: { readonly namespace: string; readonly container: string },
  { name, uid, restartCount }: RunHookInput['pod'],
): Promise<boolean> {
  const [pod] = await port.list<Pod>(kinds.pod, { namespace, fieldSelector: `metadata.name=${name}` });
  return pod?.metadata.uid === uid && (findContainer(pod, container)?.restartCount ?? 0) === restartCount;
}

/** The pods that Velero must create, before the controller that then adopts them, so that it can add their init containers. */
export function listPodsForVelero({ init }: SavedHooks, rules: readonly ModifierRule[]): ReadonlySet<SavedObject> {
  // A workload that a modifier scales, as in a standby cluster, may not want its saved pods.
  const isScaled = (resource: string): boolean =>
    rules.some(
      (rule) => [resource, '*'].includes(rule.conditions.groupResource) && JSON.stringify(rule).includes('replicas'),
    );
  return new Set(
    init.flatMap(({ workload, pod, isCreated }) => (isCreated && !isScaled(workload.resource) ? pod : [])),
  );
}
