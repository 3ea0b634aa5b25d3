import { closeSync, fstatSync, openSync, readSync, writeSync } from 'node:fs';
import { ConfigError } from '../../config/config-error.ts';
import { parseJsonObject } from '../../config/keys/report-hmac.ts';
import { checkFormat, formats } from '../../errors/formats.ts';
import { digest } from './tokens.ts';

/** A mutating request, whether or not it succeeded. */
export interface AuditEntry {
  readonly requestId: string;
  /** Null for an unauthenticated caller. */
  readonly actor: string | null;
  readonly issuer: string | null;
  /** The immutable id of the actor's account, if there is one. */
  readonly subject?: string;
  readonly role: string | null;
  readonly address: string;
  readonly action: string;
  /** The recovery's workflow id, if the request names one. */
  readonly target: string | null;
  readonly outcome: 'done' | 'refused' | 'failed';
  readonly status: number;
  readonly code: string | null;
}

/** Upper bound for a line, because every field is bounded. */
const maxLineBytes = 16 * 1024;

/**
 * An append-only JSON Lines log. Each line holds the SHA-256 of the previous one, which exposes edits and deletions.
 * Each replica needs its own file.
 */
export class AuditLog {
  readonly #descriptor: number;
  #previous: string;

  /** `file`: null for standard output. */
  constructor(file: string | null) {
    this.#descriptor = file === null ? 1 : openLogFile(file);
    const last = file === null ? null : readLastLine(this.#descriptor);
    if (file !== null && last !== null) this.#checkVersion(file, last);
    this.#previous = last === null ? '' : digest(last);
  }

  /** Called before the response is sent, so that every result a caller receives is logged. */
  write(entry: AuditEntry): void {
    const line = JSON.stringify({
      version: formats['audit-log'].current,
      time: new Date().toISOString(),
      ...entry,
      previous: this.#previous,
    });
    writeSync(this.#descriptor, `${line}\n`);
    this.#previous = digest(line);
  }

  /** Entries of this release must not continue the chain of a newer format. */
  #checkVersion(file: string, readLastLine: string): void {
    try {
      checkFormat('audit-log', file, parseJsonObject(readLastLine));
    } catch (error) {
      this.close();
      throw error;
    }
  }

  close(): void {
    if (this.#descriptor !== 1) closeSync(this.#descriptor);
  }
}

function openLogFile(file: string): number {
  try {
    return openSync(file, 'a+', 0o600);
  } catch (cause) {
    throw new ConfigError(
      file,
      `the audit log cannot be written (${(cause as NodeJS.ErrnoException).code ?? 'unknown reason'})`,
    );
  }
}

function readLastLine(descriptor: number): string | null {
  const { size } = fstatSync(descriptor);
  const bytes = Buffer.alloc(Math.min(size, maxLineBytes));
  readSync(descriptor, bytes, 0, bytes.length, size - bytes.length);
  return bytes.toString('utf8').trimEnd().split('\n').at(-1) || null;
}
