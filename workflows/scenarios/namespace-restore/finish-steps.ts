/** After the objects are restored: restore hooks, and restarts of the workloads that read reverted configuration. */
import { proxyActivities } from '@temporalio/workflow';
import type { ConfigReader, RestoreSurvey } from '../../../activities/restore/core/contract.ts';
import type { FinishActivities } from '../../../activities/restore/finish/contract.ts';
import { formatList, plural } from '../../../lib/text.ts';
import { runLimited } from '../../engine/concurrency.ts';
import { reading, waiting } from '../../engine/retries.ts';
import type { Check, ScenarioContext, Step } from '../../engine/scenario.ts';
import type { RestorePlanData, RestoreStepState } from './model.ts';

/** Each activity ends at its own, shorter limit. */
const longestSeconds = 4 * 3_600 + 60;
const { findHookPod, runRestoreHook, restartStalePod } = proxyActivities<FinishActivities>(waiting(longestSeconds));
const { findStalePods } = proxyActivities<FinishActivities>(reading);

/** Workloads at one time. The pods of one workload go in order, because a StatefulSet may start the next only after the hook. */
const concurrency = 20;

const nameOf = ({ kind, namespace, name }: ConfigReader): string => `${kind} ${namespace}/${name}`;

export function listFinishSteps(
  work: RestorePlanData,
  memory: RestoreStepState,
  context: ScenarioContext,
): readonly Step[] {
  const restarted = (work.configReaders ?? []).filter(({ kind }) => kind !== 'Pod');
  return [
    ...(work.hooks === undefined ? [] : [createHookStep(work, work.hooks, memory, context)]),
    ...(restarted.length === 0 ? [] : [createRestartStep(work, restarted, memory)]),
  ];
}

function createHookStep(
  { cluster, region, artefactBucket: bucket }: RestorePlanData,
  { list, workloads }: NonNullable<RestorePlanData['hooks']>,
  memory: RestoreStepState,
  { recoveryId }: ScenarioContext,
): Step {
  const runInPods = async ({ workload, from, count }: (typeof workloads)[number]): Promise<void> => {
    memory.hooks ??= {};
    memory.hooks[workload] ??= { pods: [], done: 0 };
    const state = memory.hooks[workload];
    while (state.done < count && state.problem === undefined) {
      const hook = { cluster, lists: { region, bucket }, list, index: from + state.done };
      // The pod is recorded first, so that a retry never gives the hook to another one.
      const known = state.pods[state.done];
      const found = known ? { pod: known } : await findHookPod({ ...hook, taken: state.pods.map(({ uid }) => uid) });
      if ('pod' in found) state.pods[state.done] = found.pod;
      const { problem } =
        'pod' in found
          ? await runRestoreHook({ ...hook, recoveryId, pod: found.pod, isRepeated: known !== undefined })
          : found;
      if (problem === null) state.done += 1;
      else state.problem = problem;
    }
  };
  return {
    id: 'run-hooks',
    title: `Run the Velero restore hooks of ${plural(list.objects, 'pod')}`,
    target: formatList(workloads.map(({ workload }) => workload)),
    effect: 'change',
    expectedSeconds: 40,
    skippable: true,
    undo: null,
    run: async () => {
      await runLimited(workloads, concurrency, runInPods);
      const done = Object.values(memory.hooks ?? {}).reduce((sum, one) => sum + one.done, 0);
      return `${done} of ${list.objects} succeeded`;
    },
  };
}

function createRestartStep(
  { cluster }: RestorePlanData,
  readers: readonly ConfigReader[],
  memory: RestoreStepState,
): Step {
  const restart = async (reader: ConfigReader): Promise<void> => {
    memory.restarts ??= {};
    const { restarts } = memory;
    let state = restarts[nameOf(reader)] ?? { remaining: await findStalePods({ cluster, reader }), problem: null };
    restarts[nameOf(reader)] = state;
    while (state.remaining.length > 0 && state.problem === null) {
      state = await restartStalePod({ cluster, reader, uids: state.remaining });
      restarts[nameOf(reader)] = state;
    }
  };
  return {
    id: 'restart-workloads',
    title: 'Restart the pods that read a reverted Secret or ConfigMap, one at a time per workload',
    target: formatList(readers.map(nameOf)),
    effect: 'change',
    expectedSeconds: 40,
    skippable: true,
    undo: null,
    run: async () => {
      await runLimited(readers, concurrency, restart);
      const done = Object.values(memory.restarts ?? {}).filter(({ remaining }) => remaining.length === 0);
      return `${done.length} of ${plural(readers.length, 'workload')} restarted`;
    },
  };
}

/** A hook that did not succeed, or a pod that still uses replaced configuration, makes the result partial. */
export function listFinishChecks(
  { cluster, hooks, skippedHooks = [], configReaders = [] }: RestorePlanData,
  memory: RestoreStepState,
): Check[] {
  const check = (
    target: string,
    source: string,
    passed: string,
    next: string,
    findProblem: () => Promise<string | null>,
  ): Check => ({
    ...{ claim: 'restored', target },
    run: async () => {
      const problem = await findProblem();
      const result =
        problem === null
          ? ({ outcome: 'proved', detail: passed } as const)
          : ({ outcome: 'disproved', detail: problem, next } as const);
      return { claim: 'restored', target, source, ...result };
    },
  });
  const byHand =
    "Check the data, then run the command in the pod's hook.restore.velero.io annotations with `kubectl exec`. A second restore does not run it again.";
  return [
    ...(hooks?.workloads ?? []).map(({ workload, count }) =>
      check(
        `restore hook of ${workload}`,
        'exec in its pods',
        `succeeded in ${plural(count, 'pod')}`,
        byHand,
        async () => {
          const { done = 0, problem = 'it did not run' } = memory.hooks?.[workload] ?? {};
          return done === count ? null : `succeeded in ${done} of ${plural(count, 'pod')}; ${problem}`;
        },
      ),
    ),
    ...skippedHooks.map((workload) =>
      check(
        `restore hook of ${workload}`,
        'the backup',
        '',
        'Run the command of the init container hook by hand.',
        async () => skippedInitHook,
      ),
    ),
    ...configReaders.map((reader) => {
      const isBare = reader.kind === 'Pod';
      const next = isBare
        ? 'Recreate the pod.'
        : `Fix the cause, then restart the remaining pods with \`kubectl -n ${reader.namespace} delete pod\`.`;
      return check(
        nameOf(reader),
        'GET pods',
        `no pod uses the replaced ${formatList(reader.reads)}`,
        next,
        async () => {
          const { remaining, problem } = memory.restarts?.[nameOf(reader)] ?? {
            remaining: await findStalePods({ cluster, reader }),
            problem: isBare ? 'it has no controller, so it was not restarted' : 'the restart was skipped',
          };
          return remaining.length === 0
            ? null
            : `${plural(remaining.length, 'pod')} may still use the replaced ${formatList(reader.reads)}: ${problem}`;
        },
      );
    }),
  ];
}

const skippedInitHook =
  'its init container hook cannot run, because Velero adds it only to the pods of a workload that is restored with them';

/** The known reasons for a partial result, for the plan. Pure. */
export function listFinishShortfalls({ skippedHooks = [], configReaders = [] }: RestoreSurvey): string[] {
  return [
    ...skippedHooks.map((workload) => `${workload}: ${skippedInitHook}`),
    ...configReaders.flatMap((one) =>
      one.kind === 'Pod' ? `${nameOf(one)} reads a reverted object, and has no controller to restart it` : [],
    ),
  ];
}

/** Pure. */
export function listRestartApprovals({ configReaders = [] }: RestoreSurvey): string[] {
  const blocked = configReaders.filter(({ kind, overridesBudget }) => overridesBudget && kind !== 'Pod');
  return blocked.length === 0 ? [] : [`restarting ${formatList(blocked.map(nameOf))} overrides a PodDisruptionBudget`];
}
