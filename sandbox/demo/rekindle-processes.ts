/** Runs the Rekindle CLI and a worker against a sandbox. `sandbox down` also stops the worker. */
import { execFile, spawn } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { repositoryRoot, toolEnvironment } from '../environment.ts';
import { ensureProcess, stopProcess, untilServing } from '../processes/detached-process.ts';
import type { Sandbox } from '../sandbox.ts';

const rekindle = join(repositoryRoot, 'bin', 'rekindle.js');

/** In a checkout, any command first brings `dist/` up to date. */
export async function buildRekindle(): Promise<void> {
  await promisify(execFile)(process.execPath, [rekindle, '--version']);
}

/** Runs a command of Rekindle on this terminal. Returns its exit code. */
export function runRekindle(sandbox: Sandbox, args: readonly string[]): Promise<number> {
  const child = spawn(process.execPath, [rekindle, ...args], {
    stdio: 'inherit',
    env: { ...toolEnvironment(), ...quiet, ...sandbox.env, REKINDLE_ACTOR: 'demo' },
  });
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', (code) => resolve(code ?? 1));
  });
}

/** Replaces any earlier worker with one that runs the current code. Returns when it is ready. */
export async function startWorker({ context, env }: Sandbox): Promise<void> {
  const name = 'rekindle-worker';
  await stopProcess(context, name);
  const port = await context.state.port('rekindle-health');
  const address = `127.0.0.1:${port}`;
  await ensureProcess(context, {
    name,
    command: process.execPath,
    args: [rekindle, 'worker'],
    env: { ...quiet, ...env, REKINDLE_HEALTH_ADDRESS: address },
  });
  await untilServing(context, name, async () => (await fetch(`http://${address}/readyz`)).ok);
}

/** Hides the libraries' warnings about the Node.js version. */
const quiet = { NODE_NO_WARNINGS: '1' } as const;
