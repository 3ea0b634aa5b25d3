/** After the objects are restored: restore hooks, and restarts of the workloads that read reverted configuration. */

import { proxyActivities, workflowInfo } from '@temporalio/workflow';
import type { ConfigReader, RestoreSurvey } from '../../../activities/restore/core/contract.ts';
import type { FinishActivities } from '../../../activities/restore/finish/contract.ts';
import { formatList, plural } from '../../../lib/text.ts';
import { runLimited } from '../../engine/concurrency.ts';
import { reading, waiting } from '../../engine/retries.ts';
import type { Check, ScenarioContext, Step } from '../../engine/scenario.ts';
import { listNoteChecks } from '../../engine/scenario.ts';
import { longestFinishSeconds, restartPods, workloadsAtOnce } from '../../shared/velero/restart-pods.ts';
import type { RestorePlanData, RestoreStepState } from './model.ts';

const { findHookPod, runRestoreHook } = proxyActivities<FinishActivities>(waiting(longestFinishSeconds));
const { findStalePods } = proxyActivities<FinishActivities>(reading);

const nameOf = ({ kind, namespace, name }: ConfigReader): string => `${kind} ${namespace}/${name}`;

function listStalePods(cluster: string, reader: ConfigReader): ReturnType<typeof findStalePods> {
  return findStalePods({ cluster, reader, startedAt: workflowInfo().startTime.getTime() });
}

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
    memory.hooks[workload] ??= { pods: [], results: [] };
    const state = memory.hooks[workload];
    // As with Velero, a failure does not stop the hooks of other pods. A pod that never came does, or each would wait again.
    while (state.results.length < (state.desired ?? count) && state.results.length <= state.pods.length) {
      const index = state.results.length;
      const hook = { cluster, lists: { region, bucket }, list, index: from + index };
      // The pod is recorded first, so that a retry never gives the hook to another one.
      const known = state.pods[index];
      const found = known ? { pod: known } : await findHookPod({ ...hook, taken: state.pods.map(({ uid }) => uid) });
      if ('desired' in found) state.desired = found.desired;
      else if ('problem' in found) state.results.push(found.problem);
      else {
        state.pods[index] = found.pod;
        const { problem } = await runRestoreHook({
          ...hook,
          recoveryId,
          pod: found.pod,
          isRepeated: known !== undefined,
        });
        state.results.push(problem);
      }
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
      await runLimited(workloads, workloadsAtOnce, runInPods);
      const done = Object.values(memory.hooks ?? {})
        .flatMap(({ results }) => results)
        .filter((one) => one === null).length;
      return `${done} of ${list.objects} succeeded`;
    },
  };
}

function createRestartStep(
  { cluster, failingBefore = [] }: RestorePlanData,
  readers: readonly ConfigReader[],
  memory: RestoreStepState,
): Step {
  const restart = async (reader: ConfigReader): Promise<void> => {
    memory.restarts ??= {};
    const { restarts } = memory;
    const name = nameOf(reader);
    if (restarts[name] === undefined) {
      const { uids, podCount } = await listStalePods(cluster, reader);
      const minHealthy = failingBefore.find(({ target }) => target === name)?.healthy ?? podCount;
      restarts[name] = { remaining: uids, minHealthy, problem: null };
    }
    await restartPods(cluster, reader, restarts[name]);
  };
  return {
    id: 'restart-workloads',
    label: 'Restart the workloads',
    title: 'Restart the pods that read a reverted Secret or ConfigMap, one at a time per workload',
    target: formatList(readers.map(nameOf)),
    effect: 'change',
    expectedSeconds: 40,
    skippable: true,
    undo: null,
    run: async () => {
      await runLimited(readers, workloadsAtOnce, restart);
      const done = Object.values(memory.restarts ?? {}).filter(({ problem }) => problem === null);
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
    ...(hooks?.workloads ?? []).flatMap(({ workload, count }) => {
      const { results = [], desired = count } = memory.hooks?.[workload] ?? {};
      if (desired === 0)
        return listNoteChecks([
          `The restore hook of ${workload} did not run, because it has no replicas. Run it by hand after scaling up`,
        ]);
      const succeeded = results.filter((one) => one === null).length;
      const outcome = `succeeded in ${succeeded} of ${plural(desired, 'pod')}`;
      const problem =
        succeeded >= desired ? null : `${outcome}; ${results.find((one) => one !== null) ?? 'it did not run'}`;
      return check(`restore hook of ${workload}`, 'exec in its pods', outcome, byHand, async () => problem);
    }),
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
            remaining: (await listStalePods(cluster, reader)).uids,
            problem: null,
          };
          if (remaining.length === 0) return problem;
          const cause =
            problem ?? (isBare ? 'it has no controller, so it was not restarted' : 'the restart was skipped');
          return `${plural(remaining.length, 'pod')} may still use the replaced ${formatList(reader.reads)}: ${cause}`;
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
