import { z } from 'zod';
import { terminationReason } from '../../../client/recoveries/termination-record.ts';
import { line, paragraphs, sha256 } from '../../../contracts/name-schemas.ts';
import type { Acted } from '../../../contracts/recovery/messages.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { Caller, Role } from '../../auth/caller.ts';
import { type Api, type Operation, operation } from '../operation.ts';
import { controlResponse } from '../response-schemas.ts';

const comment = paragraphs(2_000).optional().describe('Recorded in the report.');
const planHash = sha256.describe('Hash of the reviewed plan. The request is rejected if the plan has changed.');

const commentBody = z.strictObject({ comment });
const approvalBody = z.strictObject({ planHash, comment });
const decisionBody = z.strictObject({
  decision: z.enum(['retry', 'skip', 'abort']),
  stepId: line(800).optional().describe('Default: the step that is waiting for a decision.'),
  comment,
});

type CommentBody = z.infer<typeof commentBody>;

/** The actor is always the authenticated caller, never a value from the body. */
function attributeToCaller({ actor, account }: Caller, words: CommentBody): Acted {
  return {
    actor,
    ...(account !== undefined && { account }),
    ...(words.comment !== undefined && { comment: words.comment }),
  };
}

function defineControlOperation<Body extends CommentBody>(
  verb: string,
  role: Role,
  summary: string,
  body: z.ZodType<Body>,
  send: (api: Api, workflowId: string, attributeToCaller: Acted, body: Body) => Promise<string>,
): Operation {
  return operation({
    id: `${verb}Recovery`,
    method: 'POST',
    path: `/v1/recoveries/{workflowId}/${verb}`,
    summary,
    role,
    body,
    answers: controlResponse,
    handle: async (api, { caller, workflowId, body: given }) => ({
      body: { workflowId, answer: await send(api, workflowId, attributeToCaller(caller, given), given) },
    }),
  });
}

const sendApproval =
  (decision: 'approve' | 'reject') =>
  async (api: Api, workflowId: string, by: Acted, { planHash: hash }: z.infer<typeof approvalBody>) =>
    api.steering.approve(await api.recoveries.progress(workflowId), { ...by, planHash: hash, decision });

/** These use the same client as the CLI, so a request that the same actor repeats takes effect once. */
export const controlOperations: readonly Operation[] = [
  defineControlOperation('approve', 'approver', 'Approve the plan', approvalBody, sendApproval('approve')),
  defineControlOperation(
    'reject',
    'approver',
    'Reject the plan; the recovery ends with the status `refused`',
    approvalBody,
    sendApproval('reject'),
  ),
  defineControlOperation('pause', 'operator', 'Pause after the current step', commentBody, (api, id, by) =>
    api.steering.pause(id, by),
  ),
  defineControlOperation('resume', 'operator', 'Resume a paused recovery', commentBody, (api, id, by) =>
    api.steering.resume(id, by),
  ),
  defineControlOperation(
    'cancel',
    'operator',
    'Cancel the recovery and roll back the steps that can be rolled back',
    commentBody,
    (api, id, by) => api.steering.cancel(id, by),
  ),
  defineControlOperation(
    'decide',
    'operator',
    'Retry, skip or abort a step that has exhausted its retries',
    decisionBody,
    async (api, workflowId, by, { decision, stepId }) => {
      const progress = await api.recoveries.progress(workflowId);
      const step = stepId ?? progress.operatorRequest?.stepId;
      if (step === undefined) {
        const state = progress.standstill ?? progress.phase;
        throw new RekindleError(
          'nothing-to-decide',
          `no step of ${workflowId} is waiting for a decision (state: ${state})`,
        );
      }
      return api.steering.decide(progress, { ...by, decision, stepId: step });
    },
  ),
  operation({
    id: 'terminateRecovery',
    method: 'POST',
    path: '/v1/recoveries/{workflowId}/terminate',
    summary: 'Terminate a run immediately, without rollback; for a run that cannot be cancelled',
    // It can leave a cluster half restored, so it needs the role that may approve destructive plans.
    role: 'approver',
    body: z.strictObject({
      reason: terminationReason.describe('Recorded in the history of the run, with the caller.'),
    }),
    answers: controlResponse,
    handle: async ({ steering: controlOperations }, { caller: { actor }, workflowId, body: { reason } }) => ({
      body: { workflowId, answer: await controlOperations.terminate(workflowId, { actor, reason }) },
    }),
  }),
];
