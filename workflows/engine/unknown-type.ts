import { ApplicationFailure, makeContinueAsNewFunc, workflowInfo } from '@temporalio/workflow';
import { slugs, workflowTypeOf } from '../../contracts/catalogue.ts';
import type { Code } from '../../errors/codes.ts';

/** Runs in place of a workflow type that no worker exports, as when an operator types one in the Temporal UI. */
export async function runUnknownType(input: unknown): Promise<never> {
  const { workflowType, workflowId } = workflowInfo();
  const slug = slugs.find((one) => one === workflowType);
  if (slug !== undefined) return makeContinueAsNewFunc({ workflowType: workflowTypeOf(slug) })(input);
  const message = `unknown workflow type ${JSON.stringify(workflowType)}; use one of ${slugs.join(', ')}`;
  // Any other workflow may be from a later release. A plain error leaves it to that release's workers.
  if (!slugs.some((one) => workflowId.startsWith(`${one}/`))) throw new Error(message);
  const type: Code = 'invalid-input';
  throw ApplicationFailure.create({ type, message, nonRetryable: true });
}
