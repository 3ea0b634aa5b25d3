/**
 * Lets a recovery finish while the artefact bucket is unreachable (docs/temporal-loss.md). An operator must agree once
 * for each run.
 */

import { type ActivityOptions, ApplicationFailure, isCancellation, workflowInfo } from '@temporalio/workflow';
import type { RecoveryResult } from '../../contracts/recovery/result.ts';
import { failureDetails, isBucketFailure } from '../../errors/advice.ts';
import { type Code, entryOf } from '../../errors/codes.ts';
import { type FailureFacts, failureFacts } from './failure.ts';
import { flags } from './flags.ts';
import type { Journal, JournalState } from './journal.ts';
import type { Gate } from './steering/gate.ts';

export interface BucketOutage {
  /** Whether an operator has agreed to continue without the bucket. */
  isAccepted(): boolean;
  /** Asks an operator, unless one has agreed already. False means: try the bucket again. `alternative` completes "Decide `skip` to ...". */
  accept(failure: Pick<FailureFacts, 'code' | 'message'>, alternative: string): Promise<boolean>;
  /** Adds a sentence to the result that says where something was saved instead. */
  record(location: string): void;
}

/** For read-only workflows. */
export const noBucketOutage: BucketOutage = { isAccepted: () => false, accept: async () => false, record: () => {} };

/** An unreadable checkpoint is part of the plan that is approved, and giving up checkpoints is an operator's decision. */
export function isOutageAccepted({ lostRunUnknown, checkpoints, bucketOutageAccepted }: JournalState): boolean {
  return lostRunUnknown === true || checkpoints === 'given-up' || bucketOutageAccepted === true;
}

export function createBucketOutage({ state }: Journal, gate: Gate): BucketOutage {
  return {
    isAccepted: () => isOutageAccepted(state),
    async accept({ code, message }, alternative) {
      if (isOutageAccepted(state)) return true;
      const advice = `Restore access to the artefact bucket and decide \`retry\`, or decide \`skip\` to ${alternative} and continue.`;
      const failure = ApplicationFailure.create({ type: code, message, details: failureDetails({}, advice) });
      const { id = 'artefact-bucket', title = 'Save to the artefact bucket' } =
        state.steps.find((step) => step.state === 'running') ?? {};
      const decision = await gate.park(id, title, failure, ['retry', 'skip', 'abort']);
      await gate.pass();
      if (decision === 'skip') state.bucketOutageAccepted = true;
      return decision === 'skip';
    },
    record(location) {
      state.savedElsewhere = [...new Set([...(state.savedElsewhere ?? []), location])];
    },
  };
}

/** Limits the retries of a call that a recovery can do without: about one minute, or one retry if the outage is already known. */
export function withBucketRetries(options: ActivityOptions, isOutageKnown = false): ActivityOptions {
  return { ...options, retry: { ...options.retry, maximumAttempts: isOutageKnown ? 2 : 12 } };
}

/** Returns null if the bucket is unreachable and an operator has agreed to the alternative. */
export async function saveToBucket<T>(
  outage: BucketOutage,
  alternative: string,
  save: (isOutageKnown: boolean) => Promise<T>,
): Promise<T | null> {
  for (;;) {
    try {
      return await save(outage.isAccepted());
    } catch (error) {
      const failure = failureFacts(error);
      if (isCancellation(error) || !isBucketFailure(failure.code)) throw error;
      if (!flags.continuesWithoutBucket.isOn()) throw error;
      if (await outage.accept(failure, alternative)) return null;
    }
  }
}

export function describeHistory(): string {
  const { workflowId, runId } = workflowInfo();
  return `the workflow history (\`temporal workflow show --workflow-id ${workflowId} --run-id ${runId} --output json\`)`;
}

/** Adds to the result what was saved outside the bucket. Pure. */
export function withSavedLocations<R extends RecoveryResult | null>(result: R, state: JournalState): R {
  if (result === null || state.savedElsewhere === undefined) return result;
  const message = ['The artefact bucket was unreachable.', ...state.savedElsewhere].join(' ');
  const append = (text: string) => `${text.replace(/\.$/, '')}. ${message}`;
  if (result.status === 'recovered') return { ...result, summary: append(result.summary) };
  if (result.status === 'cancelled') return { ...result, reason: append(result.reason) };
  if (result.status !== 'partial') return result;
  const code: Code = 'saved-outside-bucket';
  const problem = { code, target: 'artefact bucket', message, next: entryOf(code).next };
  return { ...result, problems: [...result.problems, problem] };
}
