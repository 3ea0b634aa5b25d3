import type { ActionInput, ActionState, ChosenPoint } from '../../../activities/kasten/contract.ts';
import type { ScenarioContext, Step, StepUndo } from '../../recovery/scenario.ts';
import { listed } from '../direct-steps.ts';
import { restoreName } from '../restore-object.ts';
import { failure } from '../run-restore.ts';
import type { KastenWork, RestoreMemory } from '../work.ts';
import { cancelKastenRestore, findKastenRestored, limits, startKastenRestore, watchKastenRestore } from './proxies.ts';

/** One RestoreAction for each namespace, in the order of the input. */
export function kastenSteps(work: KastenWork, memory: RestoreMemory, context: ScenarioContext): readonly Step[] {
  return work.points.map((point, index) => {
    const name = () => actionName(memory, context, index);
    return {
      id: `kasten-restore-${index + 1}`,
      title: 'Restore with Kasten K10, and wait for its end',
      target: `namespace ${point.target} from ${point.name}`,
      effect: 'create',
      // Not measured: it depends on the size of the volumes, which K10 does not give for an export.
      expectedSeconds: work.claimsWithData > 0 ? 300 : 60,
      skippable: true,
      undo: {
        kind: 'revert',
        title: 'Ask K10 to cancel, and name what it created',
        run: () => cancel(work, point, name(), context),
      },
      run: async () => {
        // K10 has tried three times by itself: only an operator's retry makes another action.
        const before = memory.actions?.[name()];
        if (before !== undefined && before.state !== 'Complete')
          memory.attempts[index] = (memory.attempts[index] ?? 1) + 1;
        await startKastenRestore({ ...listed(work, context), name: name(), point, transforms: work.transforms });
        const ended = await untilEnded({ cluster: work.cluster, namespace: point.target, name: name() }, context);
        memory.actions = { ...memory.actions, [name()]: ended };
        if (ended.state !== 'Complete') throw failure('kasten-restore-failed', described(name(), ended));
        return described(name(), ended);
      },
    };
  });
}

/** Of the current attempt. */
export function actionName({ attempts }: RestoreMemory, { recoveryId }: ScenarioContext, index: number): string {
  return restoreName(recoveryId, index + 1, attempts[index] ?? 1);
}

export function described(name: string, { state, ended, percent, problems }: ActionState): string {
  return [`RestoreAction ${name} is ${state}${ended || percent === null ? '' : ` at ${percent}%`}`, ...problems].join(
    '; ',
  );
}

async function untilEnded(action: Omit<ActionInput, 'limitSeconds'>, context: ScenarioContext): Promise<ActionState> {
  let shown = '';
  let changedAt = Date.now();
  for (;;) {
    const seen = await watchKastenRestore({ ...action, limitSeconds: shown === '' ? 2 : limits.watch });
    if (seen.ended) return seen;
    const line = described(action.name, seen);
    if (line !== shown) changedAt = Date.now();
    shown = line;
    context.report(line);
    const still = Math.round((Date.now() - changedAt) / 1000);
    if (still >= limits.stall) throw failure('kasten-restore-stalled', `${line}, and has been for ${still} s`);
  }
}

async function cancel(
  work: KastenWork,
  { target: namespace }: ChosenPoint,
  name: string,
  context: ScenarioContext,
): ReturnType<StepUndo['run']> {
  const { recoveryId, workflowId } = context;
  const seen = await cancelKastenRestore({
    cluster: work.cluster,
    namespace,
    name,
    limitSeconds: limits.cancel,
    recoveryId,
    workflowId,
  });
  const { present } = await findKastenRestored({ ...listed(work, context), namespace });
  const action = `${described(name, seen)}${seen.ended ? '' : ' and goes on despite the cancel'}`;
  if (seen.ended && present.count === 0)
    return `${action}; nothing was restored, and namespace ${namespace} is not deleted`;
  const partial =
    work.claimsWithData > 0 && seen.state !== 'Complete'
      ? '; new claims may lack data: delete them before restoring again'
      : '';
  return { left: `${action}; ${present.count} objects exist: ${present.samples.join(', ') || 'none yet'}${partial}` };
}
