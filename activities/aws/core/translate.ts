import type { Code } from '../../../errors/codes.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { vendorMessage } from '../../../lib/vendor-message.ts';
import { findLoginAdvice } from './login-advice.ts';

export interface AwsCall {
  /** For example `EC2 CreateVolume`. */
  readonly operation: string;
  /** For example `vol-...` or `s3://bucket/key`. */
  readonly target: string;
  readonly region: string;
  /** Whether the call mutates. If so, a broken connection is `reply-lost` instead of `unavailable`. */
  readonly effect: boolean;
}

/** All optional, because anything can be thrown. */
interface ErrorFields {
  readonly name?: unknown;
  readonly Code?: unknown;
  readonly code?: unknown;
  readonly message?: unknown;
  readonly cause?: unknown;
  readonly $metadata?: { readonly httpStatusCode?: number; readonly requestId?: string };
}

/**
 * Converts an AWS client error to a `RekindleError`. `own` maps service-specific error names. Cancellations and
 * programming errors are returned unchanged.
 */
export function translateAwsError(error: unknown, call: AwsCall, own: Readonly<Record<string, Code>> = {}): unknown {
  if (error instanceof RekindleError || isAbort(error) || isProgrammingError(error)) return error;
  const marks = getErrorFields(error);
  const name = nameOf(marks);
  const status = marks.$metadata?.httpStatusCode;
  const code = own[name] ?? awsErrorCodes[name] ?? codeOfConnection(marks, call) ?? codeOfStatus(status, call);
  const detail =
    typeof marks.message === 'string' && marks.message !== '' ? vendorMessage(marks.message) : 'no message';
  const advice = findLoginAdvice(name, detail);
  return new RekindleError(code, `${call.operation} of ${call.target} in ${call.region}: ${name}: ${detail}`, {
    cause: bareCause(name, detail),
    ...(advice !== undefined && { advice }),
    details: {
      ...(advice !== undefined && { isLoginFailure: true }),
      operation: call.operation,
      target: call.target,
      region: call.region,
      awsError: name,
      status: status ?? null,
    },
  });
}

/** The documented error code, such as `InvalidVolume.NotFound`. */
export function awsErrorName(error: unknown): string {
  return nameOf(getErrorFields(error));
}

/** The SDK's error contains the signed request and session token, which must not reach a log or a history. */
function bareCause(name: string, message: string): Error {
  return Object.assign(new Error(message), { name });
}

function isAbort(error: unknown): boolean {
  return error instanceof Error && error.name === 'AbortError';
}

function isProgrammingError(error: unknown): boolean {
  return error instanceof TypeError || error instanceof ReferenceError || error instanceof RangeError;
}

function getErrorFields(error: unknown): ErrorFields {
  return typeof error === 'object' && error !== null ? error : { message: String(error) };
}

/** For an unparsable response body, the SDK reports `UnknownError` and keeps the real name in `Code`. */
function nameOf(marks: ErrorFields): string {
  const name = typeof marks.name === 'string' && marks.name !== '' ? marks.name : 'UnknownError';
  const generic = name === 'Error' || name === 'UnknownError' || name === 'Unknown';
  return generic && typeof marks.Code === 'string' && marks.Code !== '' ? marks.Code : name;
}

function codeOfConnection(marks: ErrorFields, call: AwsCall): Code | null {
  const inner = getErrorFields(marks.cause);
  for (const mark of [marks.name, marks.code, inner.name, inner.code]) {
    const outcome = typeof mark === 'string' ? connectionOutcome(mark) : null;
    if (outcome !== null) return outcome === 'silent' && call.effect ? 'reply-lost' : 'unavailable';
  }
  return null;
}

/** Fallback for unknown error names. No status means that no response arrived. */
function codeOfStatus(status: number | undefined, call: AwsCall): Code {
  if (status === undefined) return call.effect ? 'reply-lost' : 'unavailable';
  if (status === 429) return 'throttled';
  if (status === 401) return 'unauthenticated';
  if (status === 403) return 'forbidden';
  if (status === 404) return 'not-found';
  if (status === 409) return 'conflict';
  // Below 400: the call succeeded, but its body was unreadable.
  if (status >= 500 || status < 400) return call.effect ? 'reply-lost' : 'unavailable';
  return 'rejected-by-api';
}

/** Error names common to all AWS services. A service's own table takes precedence. */
export const awsErrorCodes: Readonly<Record<string, Code>> = {
  RequestLimitExceeded: 'throttled',
  Throttling: 'throttled',
  ThrottlingException: 'throttled',
  ThrottledException: 'throttled',
  RequestThrottled: 'throttled',
  RequestThrottledException: 'throttled',
  TooManyRequestsException: 'throttled',
  BandwidthLimitExceeded: 'throttled',
  SlowDown: 'throttled',
  ServiceQuotaExceededException: 'quota-exceeded',
  UnauthorizedOperation: 'forbidden',
  AccessDenied: 'forbidden',
  AccessDeniedException: 'forbidden',
  OptInRequired: 'forbidden',
  Blocked: 'forbidden',
  AuthFailure: 'unauthenticated',
  ExpiredToken: 'unauthenticated',
  ExpiredTokenException: 'unauthenticated',
  RequestExpired: 'unauthenticated',
  InvalidClientTokenId: 'unauthenticated',
  InvalidAccessKeyId: 'unauthenticated',
  InvalidToken: 'unauthenticated',
  MissingAuthenticationToken: 'unauthenticated',
  MissingAuthenticationTokenException: 'unauthenticated',
  SignatureDoesNotMatch: 'unauthenticated',
  UnrecognizedClientException: 'unauthenticated',
  IncompleteSignature: 'unauthenticated',
  RequestTimeTooSkewed: 'unauthenticated',
  CredentialsProviderError: 'unauthenticated',
  TokenProviderError: 'unauthenticated',
  InternalError: 'unavailable',
  InternalFailure: 'unavailable',
  InternalServerError: 'unavailable',
  ServiceUnavailable: 'unavailable',
  Unavailable: 'unavailable',
  ServiceUnavailableException: 'unavailable',
};

/** The connection was never established, so the call had no effect. */
const neverConnectedCodes: ReadonlySet<string> = new Set([
  'ECONNREFUSED',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENOTFOUND',
  'EAI_AGAIN',
]);

/** The connection broke or timed out, so the call may have taken effect. */
const interruptedCodes: ReadonlySet<string> = new Set([
  'TimeoutError',
  'RequestTimeout',
  'RequestTimeoutException',
  'ECONNRESET',
  'ECONNABORTED',
  'EPIPE',
  'ETIMEDOUT',
  'ERR_STREAM_PREMATURE_CLOSE',
]);

function connectionOutcome(mark: string): 'never-connected' | 'silent' | null {
  if (neverConnectedCodes.has(mark)) return 'never-connected';
  return interruptedCodes.has(mark) ? 'silent' : null;
}
