import { type Code, entryOf } from './codes.ts';

interface RekindleErrorOptions {
  readonly cause?: unknown;
  readonly details?: Record<string, unknown>;
  readonly advice?: string;
  readonly isStuck?: true;
}

/**
 * The only error that an adapter throws. `message` names the operation, the target and the response. It is written to
 * Temporal's history, so it never contains a secret, a manifest or raw command output.
 */
export class RekindleError extends Error {
  override readonly name = 'RekindleError';
  readonly code: Code;
  /** Structured, non-secret facts: names, ids, counts. */
  readonly details: Readonly<Record<string, unknown>>;
  /** Advice for this cause, when the code's general advice is not specific enough. Like `message`, it holds no secret. */
  readonly advice: string | undefined;
  /** A wait cannot succeed until something changes. Its step asks an operator at once, and keeps watching. */
  readonly isStuck: boolean;

  constructor(code: Code, message: string, options: RekindleErrorOptions = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.details = options.details ?? {};
    this.advice = options.advice;
    this.isStuck = options.isStuck ?? false;
  }

  /** What the operator should do next. */
  get next(): string {
    return this.advice ?? entryOf(this.code).next;
  }

  get retryable(): boolean {
    return !this.isStuck && entryOf(this.code).retryable;
  }
}

/** For a read whose failure is part of the result. Any other error is a bug, and is thrown. */
export function catchFailure<Result>(read: Promise<Result>): Promise<Result | RekindleError> {
  return read.catch((error: unknown) => {
    if (error instanceof RekindleError) return error;
    throw error;
  });
}
