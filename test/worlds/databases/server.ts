/** A database server of a chosen version in a temporary directory, and the product's check of it. */

import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { vi } from 'vitest';
import type { Baseline, CheckAnswer } from '../../../activities/databases/contract.ts';
import { engines } from '../../../activities/databases/run-in-pod.ts';
import { ScriptOutput } from '../../../activities/databases/script-output.ts';
import { programEnvironment } from '../../../sandbox/controllers/servers/installed-libraries.ts';
import type { PartName } from '../../../sandbox/parts/catalogue.ts';
import { ensurePart } from '../../../sandbox/parts/ensure-part.ts';
import { reviewForBaseline } from '../../../workflows/scenarios/consistency-check/steps.ts';
import { type EvaluationOptions, evaluateCheck } from '../../../workflows/shared/database-checks/evaluate.ts';

type Variables = Record<string, string>;

export const password = 'sandbox-only';
const budgetSeconds = '160';

export function readFixture(name: string): string {
  return readFileSync(new URL(`./fixtures/${name}`, import.meta.url), 'utf8');
}

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

export class DatabaseServer {
  readonly #engine: keyof typeof engines;
  #child: ChildProcess | undefined;
  directory = '';
  prefix = '';
  /** The variables of its container. */
  env: Variables = {};

  constructor(engine: keyof typeof engines) {
    this.#engine = engine;
  }

  /** Also changes the programs of a stopped server. */
  async install(part: PartName): Promise<void> {
    this.prefix = (await ensurePart(part)).path;
    this.directory ||= mkdtempSync(join(tmpdir(), 'rekindle-features-'));
    chmodSync(this.directory, 0o777);
    this.env = { ...this.env, ...programEnvironment(this.prefix), HOME: this.directory };
  }

  async run(command: string, args: readonly string[], input?: string, variables: Variables = {}): Promise<string> {
    const running = promisify(execFile)(command, args, { cwd: this.directory, env: { ...this.env, ...variables } });
    // A client that cannot connect exits before it reads its input.
    running.child.stdin?.on('error', () => {}).end(input);
    return (await running).stdout.trim();
  }

  async start(command: string, args: readonly string[], connect: () => Promise<unknown>): Promise<void> {
    const child = spawn(command, args, { cwd: this.directory, env: this.env });
    this.#child = child;
    let log = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk) => {
        log = `${log}${chunk}`.slice(-2_000);
      });
    await vi.waitFor(() => child.exitCode ?? connect(), { timeout: 180_000, interval: 1_000 });
    if (child.exitCode !== null) throw new Error(`${command} exited: ${log}`);
  }

  /** Leaves the files as a snapshot has them. PostgreSQL passes SIGQUIT on to its other processes. */
  async crash(): Promise<void> {
    if (this.#child?.kill(this.#engine === 'postgresql' ? 'SIGQUIT' : 'SIGKILL')) await once(this.#child, 'exit');
  }

  async remove(): Promise<void> {
    await this.crash();
    if (this.directory !== '') rmSync(this.directory, { recursive: true, force: true, maxRetries: 5 });
  }

  /** A `bounded` check treats the database as large, so that it samples too. */
  async check(variables: Variables = {}, args: readonly string[] = ['', '', budgetSeconds]) {
    const { script, judge } = engines[this.#engine];
    const sampling = script.replace(/^ {2}sampling=$/m, '[ "$depth" = bounded ] && sampling=yes');
    const shell = ['-c', sampling, 'check', ...(this.#engine === 'mongodb' ? [budgetSeconds] : args)];
    const lines = new ScriptOutput(await this.run('sh', shell, undefined, { depth: 'full', ...variables }));
    return { lines, ...evaluate(this.#engine, judge(lines)) };
  }
}

function evaluate(kind: string, answer: CheckAnswer) {
  const check = { name: 'db', namespace: 'shop', pod: 'db-0', kind, claims: [], tolerancePercent: null };
  const { entry } = reviewForBaseline(check, answer, null, false);
  return {
    ...evaluateCheck(check, answer, null),
    figures: answer.figures,
    /** What `consistency-check --baseline record` saves. */
    baseline: entry && { uri: 's3://a/b', recordedAt: '2026-01-01T00:00:00Z', checks: [entry] },
    inRecovery: (baseline: Baseline | null = null, options: EvaluationOptions = {}) =>
      evaluateCheck(check, answer, baseline, { restored: true, purpose: 'recovery', ...options }),
  };
}
