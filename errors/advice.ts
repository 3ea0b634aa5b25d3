/**
 * Cause-specific advice crosses Temporal as the second element of an ApplicationFailure's `details`. The first element holds the error's
 * own details. A worker of an earlier release ignores the second element and shows the code's general advice.
 */
import type { Code } from './codes.ts';

/** Advice is one or two sentences. The limit keeps a faulty sender from filling a report. */
const maxAdviceLength = 1_000;

export function failureDetails(details: unknown, advice: string | undefined, isStuck = false): unknown[] {
  return advice === undefined ? [details] : [details, { advice, ...(isStuck && { isStuck }) }];
}

/** Whether the `details` are those of a stuck wait. */
export function hasStuckMark(details: readonly unknown[] | null | undefined): boolean {
  return Object(details?.[1]).isStuck === true;
}

/** The advice in the `details` of a failure, or undefined when there is none. */
export function findAdvice(details: readonly unknown[] | null | undefined): string | undefined {
  const advice = (details?.[1] as { readonly advice?: unknown } | null | undefined)?.advice;
  return typeof advice === 'string' && advice !== '' ? advice.slice(0, maxAdviceLength) : undefined;
}

const codes: ReadonlySet<Code> = new Set([
  'bucket-missing',
  'forbidden',
  'key-unusable',
  'rejected-by-api',
  'reply-lost',
  'throttled',
  'unauthenticated',
  'unavailable',
]);

/** Whether a failed S3 call means that the bucket cannot be used, as opposed to invalid or damaged data. */
export function isBucketFailure(code: Code): boolean {
  return codes.has(code);
}
