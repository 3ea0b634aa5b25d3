import { adviceFor, isCodecCause, type Unreadable } from '../../contracts/recovery/unreadable.ts';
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

  constructor(code: ClientErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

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
  const next = adviceFor(workflowId, unreadable, status === 'running');
  if (isCodecCause(cause)) {
    return new RekindleError(cause, message, { advice: next });
  }
  return new ClientError('unreadable', `${message}. ${next}`);
}

/** The cause and the next command, for a place that shows only text. */
export function explainUnreadable(error: ClientError | RekindleError): string {
  return error instanceof RekindleError ? `${error.message}. ${error.next}` : error.message;
}
