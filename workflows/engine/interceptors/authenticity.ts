import { ApplicationFailure, log, type WorkflowInterceptors, workflowInfo } from '@temporalio/workflow';
import { leaseWorkflowType } from '../../../contracts/lease/contract.ts';
import { notificationsWorkflowType } from '../../../contracts/notifications/contract.ts';
import { type Approval, approveUpdate } from '../../../contracts/recovery/messages.ts';
import { distrusted, fromAnybody, fromCodecServer } from '../../../contracts/unauthenticated.ts';
import type { Code } from '../../../errors/codes.ts';
import { getCurrentCluster, setCurrentCluster } from '../journal.ts';
import { answerTo, markedArguments } from './run-mark.ts';

/** Anybody who could start these would hold scopes, or write to people in our name. */
const onlyFromUs: readonly string[] = [leaseWorkflowType, notificationsWorkflowType];

/**
 * Where codec keys are configured, a workflow acts only on what was encrypted for it. The one exception is the input of a scenario, which
 * an operator may write in the Temporal UI by hand: it is admitted by its schema, and what follows from it is planned and approved.
 */
export function interceptors(): WorkflowInterceptors {
  return {
    inbound: [
      {
        async execute(input, next) {
          const [first, ...rest] = input.args;
          const { workflowType } = workflowInfo();
          if (onlyFromUs.includes(workflowType)) demandAuthentic(`the start of ${workflowType}`, [first]);
          demandAuthentic('the state that a recovery takes along', rest);
          if (rest.length > 0 && workflowInfo().continuedFromExecutionRunId === undefined) {
            // It holds an approved plan: one that was kept from an earlier run must not begin another.
            throw refusal('the state that a recovery takes along', 'this run continues no other');
          }
          const given = fromAnybody(first);
          // A recovery replaces it once its input is admitted.
          const { cluster } = Object(given) as { cluster?: unknown };
          if (typeof cluster === 'string' && cluster.length <= 253) setCurrentCluster(cluster);
          return next(input.args.length === 0 ? input : { ...input, args: [given, ...rest] });
        },
        async handleSignal(input, next) {
          const because = firstDistrusted(input.args);
          // An error would end the recovery, and anybody could send one.
          if (because !== null) log.warn(`the signal ${input.signalName} was ignored: ${because}`);
          else await next(input);
        },
        validateUpdate(input, next) {
          next({ ...input, args: messageOf(input) });
        },
        async handleUpdate(input, next) {
          return next({ ...input, args: messageOf(input) });
        },
      },
    ],
    outbound: [
      {
        async scheduleActivity(input, next) {
          const info = workflowInfo();
          const result = await next({ ...input, args: markedArguments(info, input.args, getCurrentCluster()) });
          const what = `the result of ${input.activityType}`;
          demandAuthentic(what, [result]);
          const answer = answerTo(info, result);
          if (answer === null) throw refusal(what, 'it was given to another run');
          return answer.value;
        },
      },
    ],
  };
}

/** An approval may come from the Temporal UI, since it names its recovery and its plan: sent anywhere else, it approves nothing. */
function messageOf({ name, args }: { readonly name: string; readonly args: unknown[] }): unknown[] {
  const message = name === approveUpdate.name ? args.map(fromCodecServer) : args;
  demandAuthentic(`the update ${name}`, message);
  const { firstExecutionRunId } = workflowInfo();
  for (const [index, value] of message.entries()) {
    if (value === args[index] || (value as Partial<Approval> | null)?.recoveryId === firstExecutionRunId) continue;
    throw refusal(`the update ${name}`, `it does not say "recoveryId": "${firstExecutionRunId}"`);
  }
  return message;
}

function firstDistrusted(values: readonly unknown[]): string | null {
  return values.map(distrusted).find((because) => because !== null) ?? null;
}

function demandAuthentic(what: string, values: readonly unknown[]): void {
  const because = firstDistrusted(values);
  if (because !== null) throw refusal(what, because);
}

function refusal(what: string, because: string): ApplicationFailure {
  const type: Code = 'codec-payload-foreign';
  const message = `${what} was refused: ${because}; \`rekindle\` with the codec keys sends what is accepted`;
  return ApplicationFailure.create({ type, message, nonRetryable: true });
}
