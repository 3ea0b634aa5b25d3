import { CompleteAsyncError } from '@temporalio/activity';
import { ApplicationFailure, CancelledFailure, TemporalFailure } from '@temporalio/common';
import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import { failureDetails } from '../../errors/advice.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { vendorMessage, withoutSecrets, withoutValues } from '../../lib/vendor-message.ts';

/** The only place where adapter errors become Temporal failures. */
export const failureInterceptor: ActivityInterceptorsFactory = (context) => ({
  inbound: {
    async execute(input, next) {
      try {
        return await next(input);
      } catch (error) {
        if (error instanceof CompleteAsyncError) throw error;
        throw toApplicationFailure(error, context.info.activityType, context.cancellationSignal.aborted);
      }
    },
  },
});

/** Limits for third-party errors: message length and depth of causes. */
const messageLimit = 300;
const causeDepth = 3;
/** For RekindleErrors, whose third-party parts are already truncated. */
const longestMessage = 4_000;

/**
 * A RekindleError keeps its code as `type`, and an untranslated error becomes `internal`. Third-party errors keep only
 * their name and first line, because the rest may quote a request or a manifest.
 */
export function toApplicationFailure(error: unknown, activityType: string, cancelled: boolean): unknown {
  if (error instanceof TemporalFailure) return error;
  if (cancelled && isAbort(error)) return new CancelledFailure(`${activityType} was cancelled`);
  if (error instanceof RekindleError) return fromRekindleError(error);
  const { name, message } = summarizeError(error);
  const failure = ApplicationFailure.create({
    type: 'internal',
    message: `${activityType} failed with ${name}: ${message}`,
    nonRetryable: true,
    ...cause(error, causeDepth),
  });
  return withStackOf(error, failure);
}

function fromRekindleError(error: RekindleError): ApplicationFailure {
  const failure = ApplicationFailure.create({
    type: error.code,
    message: withoutValues(error.message).slice(0, longestMessage),
    nonRetryable: !error.retryable,
    details: failureDetails(withoutSecrets(error.details), error.advice, error.isStuck),
    ...cause(error, causeDepth),
  });
  return withStackOf(error, failure);
}

function cause(error: unknown, depth: number): { cause?: Error } {
  if (!(error instanceof Error) || error.cause === undefined || depth === 0) return {};
  const { name, message } = summarizeError(error.cause);
  return { cause: ApplicationFailure.create({ type: name, message, ...cause(error.cause, depth - 1) }) };
}

function summarizeError(error: unknown): { name: string; message: string } {
  const name = error instanceof Error ? error.name : typeof error;
  const [line = ''] = (error instanceof Error ? error.message : String(error)).split('\n');
  return { name, message: vendorMessage(line, messageLimit) };
}

/** Copies the original stack frames without the original message. */
function withStackOf(error: unknown, failure: ApplicationFailure): ApplicationFailure {
  const frames = error instanceof Error ? (error.stack ?? '').split('\n').filter((line) => /^\s+at /.test(line)) : [];
  failure.stack = [`${failure.name}: ${failure.message}`, ...frames].join('\n');
  return failure;
}

function isAbort(error: unknown): boolean {
  return error instanceof Error && (error.name === 'AbortError' || error.cause instanceof CancelledFailure);
}
