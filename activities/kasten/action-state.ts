/** How an action stands. K10 offers no watch, so it is polled. */
import { fieldsOf } from '../../contracts/plain-objects.ts';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import { vendorWords } from '../../contracts/vendor-words.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { recoveryMarks } from '../kubernetes/marks.ts';
import type { KubernetesObject } from '../kubernetes/port.ts';
import { poll } from '../polling.ts';
import type { PlanDependencies } from '../restores/dependencies.ts';
import type { ActionInput, ActionState } from './contract.ts';
import { actionKinds, withDetails } from './kinds.ts';

/** Any other state may still change, `AttemptFailed` too: K10 tries three times. */
const endings: readonly unknown[] = ['Complete', 'Failed', 'Cancelled', 'Skipped'];
/** Of problems, and of the causes of one. */
const most = 8;

/** Pure. */
export function actionState(action: KubernetesObject | null): ActionState {
  if (action === null) return { state: 'Gone', ended: true, percent: null, problems: ['K10 has no such action'] };
  const { state, progress, error, exceptions, actionDetails } = fieldsOf(action.status);
  // The phases of a complete action include those of attempts that failed before it.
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
    state: vendorWords(textOf(state), 40) || 'Pending',
    ended: endings.includes(state),
    percent: typeof progress === 'number' ? progress : null,
    problems: [...new Set(problems)].slice(0, most).map((line) => vendorWords(line)),
  };
}

const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const textOf = (value: unknown): string => (typeof value === 'string' ? value : '');

/** A cause is an object, the same as JSON text, or a sentence. */
function causesOf(error: unknown, depth = 0): string[] {
  if (!error || depth === most) return [];
  try {
    const { message, cause } = fieldsOf(typeof error === 'string' ? JSON.parse(error) : error);
    return [textOf(message), ...causesOf(cause, depth + 1)].filter((line) => line !== '');
  } catch {
    return [textOf(error)];
  }
}

/** Waits for the end; at the limit, answers with the last state that was seen, `Unreachable` where none was. */
export async function watchAction(
  { clusters, pace }: Omit<PlanDependencies, 'regions'>,
  input: ActionInput,
  of = actionKinds.restore,
): Promise<ActionState> {
  const cluster = clusters.cluster(input.cluster);
  let last: ActionState = { state: 'Unreachable', ended: false, percent: null, problems: [] };
  try {
    return await poll(pace, input.limitSeconds, 'not-yet', async () => {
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

/** K10 cancels as best it can: the answer says whether the action has really ended. */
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
      metadata: { namespace, name, annotations: recoveryMarks(input) },
      spec: { subject: { apiVersion, kind, namespace, name } },
    });
  } catch (error) {
    const askedBefore = error instanceof RekindleError && error.code === 'already-exists';
    if (!askedBefore && !(await look()).ended) throw error;
  }
  return watchAction(deps, input);
}
