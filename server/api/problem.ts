import { ClientError, type ClientErrorCode } from '../../client/recoveries/client-error.ts';
import type { InputProblem } from '../../config/explain-issues.ts';
import type { Code } from '../../errors/codes.ts';
import { codes, isCode } from '../../errors/codes.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { capitalize } from '../../lib/text.ts';

/** An RFC 9457 error response: `detail` and `next` are for people, `code` is for programs. */
export interface Problem {
  readonly type: string;
  readonly title: string;
  readonly status: number;
  readonly detail: string;
  readonly code: string;
  readonly next?: string;
  /** Validation errors by field. */
  readonly problems?: readonly Omit<InputProblem, 'keys'>[];
}

/**
 * 503 marks errors that a retry may fix: Temporal or a worker is unavailable, or the server's own access to Temporal
 * is misconfigured.
 */
const statusByClientCode: Readonly<Record<ClientErrorCode, number>> = {
  'already-running': 409,
  over: 409,
  rejected: 409,
  failed: 409,
  'unknown-recovery': 404,
  'unknown-run': 404,
  'not-a-recovery': 404,
  'unknown-schedule': 404,
  'schedule-not-valid': 409,
  'not-our-schedule': 409,
  'no-worker': 503,
  'no-search-attributes': 503,
  'unknown-namespace': 503,
  'not-allowed': 503,
  unreachable: 503,
  unreadable: 503,
  'temporal-refused': 503,
};

const statusByCode: Partial<Readonly<Record<Code, number>>> = {
  'invalid-input': 400,
  'unknown-cluster': 400,
  'request-unreadable': 400,
  'request-key-missing': 400,
  'caller-unknown': 401,
  'role-too-low': 403,
  'form-foreign': 403,
  'route-unknown': 404,
  'plan-missing': 404,
  'format-unavailable': 406,
  'nothing-to-decide': 409,
  'request-key-reused': 422,
  'alerts-unusable': 422,
  'alerts-truncated': 422,
  'too-many-calls': 429,
};

/** Converts an error into a response. An unexpected error reveals no details. */
export function toProblem(error: unknown): Problem {
  if (error instanceof ClientError) return problem(error.code, statusByClientCode[error.code], error.message);
  if (error instanceof RekindleError && isCode(error.code)) {
    const { problems } = error.details as { readonly problems?: readonly InputProblem[] };
    const told = problem(error.code, statusByCode[error.code] ?? 503, error.message, error.next);
    return problems === undefined
      ? told
      : { ...told, problems: problems.map(({ path, given, expected, advice }) => ({ path, given, expected, advice })) };
  }
  const status = (error as { readonly statusCode?: unknown } | null)?.statusCode;
  if (typeof status === 'number' && status >= 400 && status < 500) {
    const what = parseErrorMessages[status] ?? 'the request is malformed';
    return problem('request-unreadable', status, what, codes['request-unreadable'].next);
  }
  return problem('internal', 500, 'internal server error', codes.internal.next);
}

/** Fixed messages, because a parser's own message would quote the request. */
const parseErrorMessages: Readonly<Record<number, string>> = {
  408: 'the request timed out',
  413: 'the body is too large',
  415: 'unsupported content type: send `content-type: application/json`',
};

function problem(code: string, status: number, detail: string, next?: string): Problem {
  const words = code.replaceAll('-', ' ');
  return {
    type: `https://rekindle.io/problems/${code}`,
    title: capitalize(words),
    status,
    detail,
    code,
    ...(next !== undefined && { next }),
  };
}
