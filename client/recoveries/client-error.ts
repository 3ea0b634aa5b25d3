import { adviceFor, isCodecCause, listAdvice, type Unreadable } from '../../contracts/recovery/unreadable.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
export const clientErrorCodes = [
  'already-running',
  'unknown-recovery',
  'unknown-run',
  'not-a-recovery',
  'over',
  'rejected',
  'failed',
  'no-worker',
  'no-search-attributes',
  'unknown-namespace',
  'not-allowed',
  'unreachable',
  'unreadable',
  'temporal-refused',
  'schedule-not-valid',
  'unknown-schedule',
  'not-our-schedule',
] as const;

export type ClientErrorCode = (typeof clientErrorCodes)[number];

/**
 * A call to Temporal or a recovery failed. The message says what failed, why and what to do, and never contains a
 * payload.
 */
export class ClientError extends Error {
  override readonly name = 'ClientError';
  readonly code: ClientErrorCode;
  readonly #clauses: readonly Clause[];

  constructor(code: ClientErrorCode, message: string | readonly Clause[], options?: ErrorOptions) {
    const clauses = typeof message === 'string' ? [message] : message;
    super(clauses.map((clause) => (typeof clause === 'string' ? clause : clause.needsService)).join(' '), options);
    this.code = code;
    this.#clauses = clauses;
  }

  /** The same error, followed by a further sentence. */
  append(sentence: string): ClientError {
    return new ClientError(this.code, [...this.#clauses, sentence], { cause: this });
  }

  /** The message for a Temporal that exists only inside one command, which `show`, `approve` or `worker` cannot reach. */
  get withoutService(): string {
    const kept = this.#clauses.filter((clause) => typeof clause === 'string').join(' ');
    return kept.endsWith(';') ? `${kept.slice(0, -1)}.` : kept;
  }
}

/** A part of a message. Advice that names a command which needs a Temporal service says so. */
export type Clause = string | { readonly needsService: string };

const unreadableCodes: readonly string[] = [
  'unreadable',
  'codec-key-missing',
  'codec-payload-damaged',
  'format-unsupported',
];

/** Whether the error is about the data of one run, so that other runs may still be readable. */
export function isUnreadable(error: unknown): error is ClientError | RekindleError {
  return (error instanceof ClientError || error instanceof RekindleError) && unreadableCodes.includes(error.code);
}

/** `outcome` opens the message: `could not show volume-rebind/prod/a/b`. Codec errors keep their own codes. */
export function createUnreadableError(
  outcome: string,
  { workflowId, status }: { readonly workflowId: string; readonly status: string },
  unreadable: Unreadable,
): ClientError | RekindleError {
  const { cause, detail } = unreadable;
  const message = `${outcome}: the run is unreadable: ${detail}`;
  if (isCodecCause(cause))
    return new RekindleError(cause, message, { advice: adviceFor(workflowId, unreadable, status === 'running') });
  const [remedy, termination] = listAdvice(workflowId, unreadable, status === 'running');
  return new ClientError('unreadable', [
    `${message}. ${remedy}`,
    ...(termination ? [{ needsService: termination }] : []),
  ]);
}

/** The cause and the next command, for a place that shows only text. */
export function explainUnreadable(error: ClientError | RekindleError): string {
  return error instanceof RekindleError ? `${error.message}. ${error.next}` : error.message;
}
