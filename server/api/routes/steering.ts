import { z } from 'zod';
import { terminationReason } from '../../../client/recoveries/termination-record.ts';
import { line, paragraphs, sha256 } from '../../../contracts/name-schemas.ts';
import type { Acted } from '../../../contracts/recovery/messages.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { Caller, Role } from '../../auth/caller.ts';
import { answered } from '../answers.ts';
import { type Api, type Operation, operation } from '../operation.ts';

const comment = paragraphs(2_000).optional().describe('Kept in the report.');
const planHash = sha256.describe('Hash of the plan that was read; another one is rejected.');

const onlyComment = z.strictObject({ comment });
const aboutPlan = z.strictObject({ planHash, comment });
const aboutStep = z.strictObject({
  decision: z.enum(['retry', 'skip', 'abort']),
  stepId: line(800).optional().describe('The step that it is about; default: the one that waits.'),
  comment,
});

type Words = z.infer<typeof onlyComment>;

/** The actor is always the authenticated caller, never a value from the body. */
function acted({ actor, account }: Caller, words: Words): Acted {
  return {
    actor,
    ...(account !== undefined && { account }),
    ...(words.comment !== undefined && { comment: words.comment }),
  };
}

function steer<Body extends Words>(
  verb: string,
  role: Role,
  summary: string,
  body: z.ZodType<Body>,
  send: (api: Api, workflowId: string, acted: Acted, body: Body) => Promise<string>,
): Operation {
  return operation({
    id: `${verb}Recovery`,
    method: 'POST',
    path: `/v1/recoveries/{workflowId}/${verb}`,
    summary,
    role,
    body,
    answers: answered,
    handle: async (api, { caller, workflowId, body: given }) => ({
      body: { workflowId, answer: await send(api, workflowId, acted(caller, given), given) },
    }),
  });
}

const answerPlan =
  (decision: 'approve' | 'reject') =>
  async (api: Api, workflowId: string, by: Acted, { planHash: hash }: z.infer<typeof aboutPlan>) =>
    api.steering.approve(await api.recoveries.progress(workflowId), { ...by, planHash: hash, decision });

/** These use the same client as the CLI, so a request that the same actor repeats takes effect once. */
export const steering: readonly Operation[] = [
  steer('approve', 'approver', 'Approve the plan', aboutPlan, answerPlan('approve')),
  steer('reject', 'approver', 'Reject the plan: the recovery ends refused', aboutPlan, answerPlan('reject')),
  steer('pause', 'operator', 'Let the running step finish and hold the next one', onlyComment, (api, id, by) =>
    api.steering.pause(id, by),
  ),
  steer('resume', 'operator', 'Go on after a pause', onlyComment, (api, id, by) => api.steering.resume(id, by)),
  steer('cancel', 'operator', 'Undo what may be undone and end in a declared state', onlyComment, (api, id, by) =>
    api.steering.cancel(id, by),
  ),
  steer(
    'decide',
    'operator',
    'Decide about a step that ran out of retries',
    aboutStep,
    async (api, workflowId, by, { decision, stepId }) => {
      const progress = await api.recoveries.progress(workflowId);
      const step = stepId ?? progress.operatorRequest?.stepId;
      if (step === undefined) {
        const state = progress.standstill ?? progress.phase;
        throw new RekindleError('nothing-to-decide', `no step of ${workflowId} waits for a decision: it is ${state}`);
      }
      return api.steering.decide(progress, { ...by, decision, stepId: step });
    },
  ),
  operation({
    id: 'terminateRecovery',
    method: 'POST',
    path: '/v1/recoveries/{workflowId}/terminate',
    summary: 'End a run at once, without rollback; for a run that cannot be cancelled',
    // It can leave a cluster half restored, so it needs the role that may approve destructive plans.
    role: 'approver',
    body: z.strictObject({
      reason: terminationReason.describe('Recorded in the history of the run, with the caller.'),
    }),
    answers: answered,
    handle: async ({ steering }, { caller: { actor }, workflowId, body: { reason } }) => ({
      body: { workflowId, answer: await steering.terminate(workflowId, { actor, reason }) },
    }),
  }),
];
