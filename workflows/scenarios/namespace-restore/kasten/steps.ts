import type { ActionInput, ActionState, ChosenPoint, Presence } from '../../../../activities/kasten/contract.ts';
import { duration, plural } from '../../../../lib/text.ts';
import { failure } from '../../../engine/failure.ts';
import { getPollSeconds } from '../../../engine/retries.ts';
import type { Check, ScenarioContext, Step, StepUndo } from '../../../engine/scenario.ts';
import { buildListInput } from '../direct-steps.ts';
import type { CheckResult } from '../evaluate-evidence.ts';
import type { KastenPlanData, RestoreStepState } from '../model.ts';
import { locateList } from '../model.ts';
import { restoreName } from '../restore-object.ts';
import { runningChecks } from '../verify.ts';
import { cancelKastenRestore, findKastenRestored, limits, startKastenRestore, watchKastenRestore } from './proxies.ts';

/** One RestoreAction for each namespace, in the order of the input. */
export function kastenSteps(work: KastenPlanData, memory: RestoreStepState, context: ScenarioContext): readonly Step[] {
  return work.points.map((point, index) => {
    const name = () => actionName(memory, context, index);
    return {
      id: `kasten-restore-${index + 1}`,
      title: 'Restore the missing objects with Kasten K10',
      target: `namespace ${point.target} from ${point.name}`,
      effect: 'create',
      // An assumption: K10 does not report the volume sizes of an export.
      expectedSeconds: work.claimsWithData > 0 ? 300 : 60,
      skippable: true,
      undo: {
        kind: 'revert',
        title: 'Cancel the RestoreAction, and list the objects it created',
        run: () => cancel(work, point, name(), context),
      },
      run: async () => {
        // K10 has already retried three times, so only an operator's retry creates another action.
        const before = memory.actions?.[name()];
        if (before !== undefined && before.state !== 'Complete')
          memory.attempts[index] = (memory.attempts[index] ?? 1) + 1;
        await startKastenRestore({
          ...buildListInput(work, context),
          name: name(),
          point,
          transforms: work.transforms,
        });
        const ended = await waitForAction({ cluster: work.cluster, namespace: point.target, name: name() }, context);
        memory.actions = { ...memory.actions, [name()]: ended };
        if (ended.state !== 'Complete') throw failure('kasten-restore-failed', describeAction(name(), ended));
        return describeAction(name(), ended);
      },
    };
  });
}

/** The name for the current attempt. */
export function actionName({ attempts }: RestoreStepState, { recoveryId }: ScenarioContext, index: number): string {
  return restoreName(recoveryId, index + 1, attempts[index] ?? 1);
}

export function describeAction(name: string, { state, ended, percent, problems }: ActionState): string {
  return [`RestoreAction ${name} is ${state}${ended || percent === null ? '' : ` at ${percent}%`}`, ...problems].join(
    '; ',
  );
}

async function waitForAction(
  action: Omit<ActionInput, 'limitSeconds'>,
  context: ScenarioContext,
): Promise<ActionState> {
  let shown = '';
  const beganAt = Date.now();
  let changedAt = beganAt;
  for (;;) {
    const limitSeconds = shown === '' ? 2 : getPollSeconds(limits.watch, beganAt);
    const current = await watchKastenRestore({ ...action, limitSeconds });
    if (current.ended) return current;
    const line = describeAction(action.name, current);
    if (line !== shown) changedAt = Date.now();
    shown = line;
    context.report(line);
    const still = Math.round((Date.now() - changedAt) / 1000);
    if (still >= limits.stall)
      throw failure('kasten-restore-stalled', `${line}, with no progress for ${duration(still)}`);
  }
}

async function cancel(
  work: KastenPlanData,
  { target: namespace }: ChosenPoint,
  name: string,
  context: ScenarioContext,
): ReturnType<StepUndo['run']> {
  const { recoveryId, workflowId } = context;
  const current = await cancelKastenRestore({
    cluster: work.cluster,
    namespace,
    name,
    limitSeconds: limits.cancel,
    recoveryId,
    workflowId,
  });
  const { present } = await findKastenRestored({ ...buildListInput(work, context), namespace });
  const action = `${describeAction(name, current)}${current.ended ? '' : ' and is still running despite the cancel'}`;
  if (current.ended && present.count === 0)
    return `${action}; nothing was restored, and namespace ${namespace} is not deleted`;
  const partial =
    work.claimsWithData > 0 && current.state !== 'Complete'
      ? '; new PVCs may lack data: delete them before restoring again'
      : '';
  return {
    left: `${action}; ${plural(present.count, 'object')} present: ${present.samples.join(', ') || 'none yet'}${partial}`,
  };
}

/** Checks the action and the objects of each namespace, then runs the checks common to all restores. */
export function kastenChecks(
  work: KastenPlanData,
  memory: RestoreStepState,
  context: ScenarioContext,
): readonly Check[] {
  const namespaces = work.points.map(({ target: namespace }, index) =>
    createRestoredCheck(`namespace ${namespace}`, async () => {
      const name = actionName(memory, context, index);
      return evaluateAction(
        name,
        memory.actions?.[name],
        await findKastenRestored({ ...buildListInput(work, context), namespace }),
      );
    }),
  );
  const unserved = createRestoredCheck(`${plural(work.unserved, 'object')} whose kind is not served`, async () => ({
    outcome: 'disproved',
    detail: `skipped; listed in ${locateList(work.list)}`,
    next: 'Install the CRDs or API services for these kinds, then re-run.',
  }));
  return [...namespaces, ...(work.unserved > 0 ? [unserved] : []), ...runningChecks(work, memory, context)];
}

function createRestoredCheck(target: string, judge: () => Promise<CheckResult>): Check {
  const about = { claim: 'restored', target, source: 'RestoreAction; LIST of every kind' } as const;
  return { ...about, run: async () => ({ ...about, ...(await judge()) }) };
}

/**
 * Both are needed: a `Complete` action may have skipped objects, and a PVC exists before its data is restored. Pure.
 */
export function evaluateAction(
  name: string,
  action: ActionState | undefined,
  { present, missing }: Presence,
): CheckResult {
  const detail = [
    action === undefined ? `the result of RestoreAction ${name} is unknown` : describeAction(name, action),
    `${plural(present.count, 'object')} present, not compared with the restore point`,
    ...(missing.count > 0 ? [`${missing.count} missing: ${missing.samples.join(', ')}`] : []),
  ].join('; ');
  const failed = action !== undefined && (action.state !== 'Complete' || action.problems.length > 0);
  if (failed || missing.count > 0) {
    return {
      outcome: 'disproved',
      detail,
      next: 'Check the action in the K10 dashboard, then re-run to restore the missing objects.',
    };
  }
  return { outcome: action === undefined || present.count === 0 ? 'unknown' : 'proved', detail };
}
