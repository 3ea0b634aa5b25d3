import type { Code } from '../../../errors/codes.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { vendorMessage } from '../../../lib/vendor-message.ts';
import type { Eviction } from '../api/port.ts';

/** The call that failed, for the message and for judging a lost reply. */
export interface KubernetesCall {
  readonly cluster: string;
  /** HTTP method: `GET`, `PATCH`, ... */
  readonly method: string;
  /** As people write it: `PersistentVolumeClaim production/data-db-0`. */
  readonly target: string;
}

/** The fields of a `Status` object that are read. */
export interface StatusBody {
  readonly reason?: string;
  readonly message?: string;
}

/** Reasons that decide before the HTTP status does. */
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
 * Admission answers with the reasons of other refusals (`Forbidden`, `Invalid`), or with one of a webhook's choice: its own words show
 * it apart. The first that matches decides.
 */
const admissionCodes: readonly (readonly [RegExp, Code])[] = [
  [/exceeded quota: /, 'quota-exceeded'],
  // With status 500, as if the server were in trouble; no repeat makes the object smaller.
  [/etcdserver: request is too large|trying to send message larger than max/, 'rejected-by-api'],
  // The use of a new quota is not counted yet.
  [/status unknown for quota: /, 'unavailable'],
  // The API server asked in vain, so nothing was changed.
  [/failed calling webhook /, 'unavailable'],
  [/denied (the )?request/, 'admission-refused'],
  // Everything else that admission forbids: limits, pod security, a namespace that ends. Rights begin with the user.
  [/ is forbidden: (?!user |not yet ready )/i, 'admission-refused'],
];

/** Node.js codes of a connection that was never made: the call had no effect. */
const neverConnected: ReadonlySet<string> = new Set([
  'ECONNREFUSED',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENOTFOUND',
  'EAI_AGAIN',
]);

/** The `Status` in an answer that is not a success; a proxy before the API server answers in other words. Pure. */
export function statusBody(text: string): StatusBody {
  try {
    return JSON.parse(text) as StatusBody;
  } catch {
    return { message: text.trim().slice(0, 300) };
  }
}

/** An answer of the API server that is not a success. Pure. */
export function translateStatus(
  status: number,
  body: StatusBody,
  call: KubernetesCall,
  retryAfterSeconds: number | null = null,
): RekindleError {
  const words = body.message ?? body.reason ?? 'no message';
  const byReason = body.reason === undefined ? undefined : reasonCodes[body.reason];
  const code = admissionCode(status, words, call) ?? byReason ?? codeOfStatus(status, call);
  const said = vendorMessage(words);
  return new RekindleError(code, `${call.method} ${call.target} in ${call.cluster}: ${status}: ${said}`, {
    details: {
      cluster: call.cluster,
      target: call.target,
      status,
      reason: body.reason ?? null,
      ...(retryAfterSeconds !== null && { retryAfterSeconds }),
    },
  });
}

/** A connection that failed. An effect whose answer was lost may have happened: the step observes before it acts again. Pure. */
export function translateConnection(error: unknown, call: KubernetesCall): unknown {
  if (error instanceof RekindleError || isAbort(error)) return error;
  const mark = codeMark(error);
  const certain = neverConnected.has(mark) || isReading(call.method);
  const message = vendorMessage(error instanceof Error ? error.message : String(error));
  return new RekindleError(
    certain ? 'unavailable' : 'reply-lost',
    `${call.method} ${call.target} in ${call.cluster}: ${mark === '' ? message : `${mark}: ${message}`}`,
    { cause: error, details: { cluster: call.cluster, target: call.target, connection: mark } },
  );
}

/** A "no" of a server that does not call itself ready: its roles and kinds may not be read yet, so the call is repeated. Pure. */
export function doubtedWhileStarting(said: string): RekindleError {
  return new RekindleError('unavailable', `${said}; the API server is not ready yet`);
}

function admissionCode(status: number, said: string, { method }: KubernetesCall): Code | undefined {
  if (isReading(method) || status < 400 || status === 404 || status === 409) return undefined;
  const start = said.slice(0, 2_000);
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

/** The innermost Node.js code: an AggregateError of several addresses carries it in its parts. */
function codeMark(error: unknown): string {
  if (typeof error !== 'object' || error === null) return '';
  const { code, cause, errors } = error as { code?: unknown; cause?: unknown; errors?: unknown };
  if (typeof code === 'string') return code;
  if (Array.isArray(errors) && errors.length > 0) return codeMark(errors[0]);
  return cause === undefined ? '' : codeMark(cause);
}

/**
 * What the API server makes of an eviction that is asked for: it answers 429 both where a budget refuses and where it has too much to
 * do, and 500 for a pod that several budgets select. Another pod of that name (409) means that the one asked for is gone.
 */
export async function evictionOf(ask: () => Promise<unknown>): Promise<Eviction> {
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
