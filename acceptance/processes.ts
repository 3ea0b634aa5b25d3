import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

export interface Output {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunOptions {
  readonly input?: string;
  /** Default: a time limit of 5 min. */
  readonly signal?: AbortSignal;
}

/** Runs in a session of its own, so that Ctrl-C interrupts neither a creation nor the clean-up. */
export async function runProgram(
  [program = '', ...args]: readonly string[],
  { input = '', signal = AbortSignal.timeout(300_000) }: RunOptions = {},
): Promise<Output> {
  const child = spawn(program, args, { detached: true, signal });
  // A program that exits early reports the cause itself.
  child.stdin.on('error', () => {}).end(input);
  const [[code, endedBy], stdout, stderr] = await Promise.all([
    once(child, 'close'),
    text(child.stdout),
    text(child.stderr),
  ]);
  // Ctrl-C can reach the child only before it has its own session, and so before the program has begun.
  if (endedBy === 'SIGINT') return runProgram([program, ...args], { input, signal });
  return { code, stdout, stderr };
}

/** Polls until `check` is true. After the signal's time limit, the error names what was awaited. */
export async function waitUntil(awaited: string, signal: AbortSignal, check: () => Promise<boolean>): Promise<void> {
  while (!(await check())) {
    await sleep(2_000, undefined, { signal }).catch(() => {
      throw new Error(`stopped waiting for ${awaited}`);
    });
  }
}

export function describeError(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if ('$metadata' in error) return `api error ${error.name}: ${error.message}`;
  return 'advice' in error && error.advice ? `${error.message}. ${error.advice}` : error.message;
}
