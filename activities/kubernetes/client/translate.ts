import type { Code } from '../../../errors/codes.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { vendorMessage } from '../../../lib/vendor-message.ts';
import type { Eviction } from '../api/port.ts';

export interface KubernetesCall {
  readonly cluster: string;
  /** HTTP method: `GET`, `PATCH`, ... */
  readonly method: string;
  /** For example `PersistentVolumeClaim production/data-db-0`. */
  readonly target: string;
}

/** The fields of a `Status` object that are read. */
export interface StatusBody {
  readonly reason?: string;
  readonly message?: string;
}

/** These take precedence over the HTTP status. */
const reasonCodes: Readonly<Record<string, Code>> = {
  NotFound: 'not-found',
  AlreadyExists: 'already-exists',
  Conflict: 'conflict',
  Expired: 'conflict',
  TooManyRequests: 'throttled',
  Unauthorized: 'unauthenticated',
  Forbidden: 'forbidden',
  Invalid: 'rejected-by-api',
  BadRequest: 'rejected-by-api',
  MethodNotAllowed: 'rejected-by-api',
  ServerTimeout: 'unavailable',
  ServiceUnavailable: 'unavailable',
};

/**
 * Admission errors reuse other reasons (`Forbidden`, `Invalid`) or a webhook's own, so only the message identifies
 * them. The first match wins.
 */
const admissionCodes: readonly (readonly [RegExp, Code])[] = [
  [/exceeded quota: /, 'quota-exceeded'],
  // Reported as 500, but a retry cannot help.
  [/etcdserver: request is too large|trying to send message larger than max/, 'rejected-by-api'],
  // The usage of a new quota is not calculated yet.
  [/status unknown for quota: /, 'unavailable'],
  // The webhook was unreachable, so nothing changed.
  [/failed calling webhook /, 'unavailable'],
  [/denied (the )?request/, 'admission-refused'],
  // Other admission errors: LimitRanges, Pod Security, a terminating namespace. RBAC errors start with the user.
  [/ is forbidden: (?!user |not yet ready )/i, 'admission-refused'],
];

/** The connection was never established, so the call had no effect. */
const neverConnected: ReadonlySet<string> = new Set([
  'ECONNREFUSED',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENOTFOUND',
  'EAI_AGAIN',
]);

/** Parses the `Status` of an error response. A proxy may return plain text instead. */
export function statusBody(text: string): StatusBody {
  try {
    return JSON.parse(text) as StatusBody;
  } catch {
    return { message: text.trim().slice(0, 300) };
  }
}

export function translateStatus(
  status: number,
  body: StatusBody,
  call: KubernetesCall,
  retryAfterSeconds: number | null = null,
): RekindleError {
  const words = body.message ?? body.reason ?? 'no message';
  const byReason = body.reason === undefined ? undefined : reasonCodes[body.reason];
  const code = admissionCode(status, words, call) ?? byReason ?? codeOfStatus(status, call);
  const detail = vendorMessage(words);
  return new RekindleError(code, `${call.method} ${call.target} in ${call.cluster}: ${status}: ${detail}`, {
    details: {
      cluster: call.cluster,
      target: call.target,
      status,
      reason: body.reason ?? null,
      ...(retryAfterSeconds !== null && { retryAfterSeconds }),
    },
  });
}

/** A write whose reply was lost may have taken effect, so the step must check before it writes again. */
export function translateConnection(error: unknown, call: KubernetesCall): unknown {
  if (error instanceof RekindleError || isAbort(error)) return error;
  const mark = getNodeErrorCode(error);
  const certain = neverConnected.has(mark) || isReading(call.method);
  const message = vendorMessage(error instanceof Error ? error.message : String(error));
  return new RekindleError(
    certain ? 'unavailable' : 'reply-lost',
    `${call.method} ${call.target} in ${call.cluster}: ${mark === '' ? message : `${mark}: ${message}`}`,
    { cause: error, details: { cluster: call.cluster, target: call.target, connection: mark } },
  );
}

/** Retryable: a server that is not ready may not have loaded RBAC and CRDs yet. */
export function serverNotReadyError(detail: string): RekindleError {
  return new RekindleError('unavailable', `${detail}; the API server is not ready yet`);
}

function admissionCode(status: number, detail: string, { method }: KubernetesCall): Code | undefined {
  if (isReading(method) || status < 400 || status === 404 || status === 409) return undefined;
  const start = detail.slice(0, 2_000);
  return admissionCodes.find(([words]) => words.test(start))?.[1];
}

function codeOfStatus(status: number, call: KubernetesCall): Code {
  if (status === 401) return 'unauthenticated';
  if (status === 403) return 'forbidden';
  if (status === 404 || status === 410) return 'not-found';
  if (status === 409) return 'conflict';
  if (status === 429) return 'throttled';
  if (status >= 500) return isReading(call.method) ? 'unavailable' : 'reply-lost';
  return 'rejected-by-api';
}

function isReading(method: string): boolean {
  return method === 'GET' || method === 'EXEC' || method === 'CONNECT';
}

function isAbort(error: unknown): boolean {
  return error instanceof Error && error.name === 'AbortError';
}

/** The innermost Node.js error code, also from an AggregateError. */
function getNodeErrorCode(error: unknown): string {
  if (typeof error !== 'object' || error === null) return '';
  const { code, cause, errors } = error as { code?: unknown; cause?: unknown; errors?: unknown };
  if (typeof code === 'string') return code;
  if (Array.isArray(errors) && errors.length > 0) return getNodeErrorCode(errors[0]);
  return cause === undefined ? '' : getNodeErrorCode(cause);
}

/**
 * Interprets an eviction response. 429 means a blocking budget or overload, 500 may mean several budgets, and 409
 * means that the pod was replaced.
 */
export async function toEvictionResult(ask: () => Promise<unknown>): Promise<Eviction> {
  try {
    await ask();
    return { outcome: 'accepted', message: '' };
  } catch (error) {
    if (!(error instanceof RekindleError)) throw error;
    const { message, details } = error;
    if (error.code === 'not-found' || error.code === 'conflict') return { outcome: 'gone', message };
    if (details?.status === 429 && /disruption budget/i.test(message)) return { outcome: 'refused', message };
    if (/more than one PodDisruptionBudget/.test(message)) return { outcome: 'several-budgets', message };
    throw error;
  }
}
