import { Writable } from 'node:stream';
import { vendorMessage } from '../../../lib/vendor-message.ts';

/** What the API server sends on the status channel when a command has ended. */
export interface ExecStatus {
  readonly status?: string | undefined;
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
  readonly details?:
    | { readonly causes?: readonly { readonly reason?: string; readonly message?: string }[] }
    | undefined;
}

export interface ExecResultStatus {
  readonly status: 'success' | 'failure' | 'unknown';
  readonly exitCode: number | null;
  readonly reason: string | null;
}

/** Some runtimes report the exit code only at the end of the message. */
const exitTail = /exit status (\d{1,3})$/;

/**
 * Without a status or an exit code, the outcome is `unknown`: the command may not have run, or may still be running.
 */
export function parseExecStatus(status: ExecStatus | null, ended: string): ExecResultStatus {
  if (status === null) return { status: 'unknown', exitCode: null, reason: ended };
  if (status.status === 'Success') return { status: 'success', exitCode: 0, reason: null };
  const structured = status.details?.causes?.find(({ reason }) => reason === 'ExitCode')?.message;
  const code = structured ?? exitTail.exec(status.message ?? '')?.[1];
  const exitCode = code === undefined ? Number.NaN : Number(code);
  const detail = status.message ?? status.reason;
  const reason = detail === undefined ? null : vendorMessage(detail);
  if (Number.isInteger(exitCode) && exitCode > 0) return { status: 'failure', exitCode, reason };
  return { status: 'unknown', exitCode: null, reason };
}

/** Collects a command's output up to a size limit. */
export class OutputBuffer extends Writable {
  readonly #parts: Buffer[] = [];
  readonly #limit: number;
  #size = 0;

  /** `limit` in bytes. */
  constructor(limit = 1024 * 1024) {
    super();
    this.#limit = limit;
  }

  override _write(chunk: Buffer, _encoding: string, done: (error?: Error | null) => void): void {
    const room = this.#limit - this.#size;
    if (room > 0) {
      const part = chunk.subarray(0, room);
      this.#parts.push(part);
      this.#size += part.length;
    }
    done();
  }

  text(): string {
    return Buffer.concat(this.#parts).toString('utf8');
  }
}
