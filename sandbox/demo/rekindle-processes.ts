/** Runs the Rekindle CLI, a worker and agents against a sandbox. `sandbox down` also stops them. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { quote } from '../../lib/shell-quote.ts';
import { repositoryRoot, toolEnvironment } from '../environment.ts';
import { ensureProcess, stopProcess, untilServing } from '../processes/detached-process.ts';
import type { Sandbox } from '../sandbox.ts';

const rekindle = join(repositoryRoot, 'bin', 'rekindle.js');

/** In a checkout, any command first brings `dist/` up to date. */
export async function buildRekindle(): Promise<void> {
  await promisify(execFile)(process.execPath, [rekindle, '--version']);
}

/** Runs a command of Rekindle on this terminal. Throws unless it succeeds. */
export async function runRekindle(sandbox: Sandbox, args: readonly string[]): Promise<void> {
  console.log(`$ rekindle ${args.map(quote).join(' ')}`);
  const child = spawn(process.execPath, [rekindle, ...args], {
    stdio: 'inherit',
    env: { ...toolEnvironment(), ...quiet, ...sandbox.env, REKINDLE_ACTOR: 'demo' },
  });
  const [code] = await once(child, 'exit');
  if (code !== 0) throw new Error(`\`rekindle ${args[0]}\` ended with exit code ${code}`);
}

/** Replaces the agent of each control-plane host. Returns when they are ready. */
export async function startAgents(sandbox: Sandbox): Promise<void> {
  const { context, env } = sandbox;
  for (const host of sandbox.hosts('prod')) {
    const name = `rekindle-agent-${host.name}`;
    await stopProcess(context, name);
    rmSync(context.path('logs', `${name}.log`), { force: true });
    const args = [rekindle, 'agent', '--config', join(host.dir, 'agent.yaml')];
    await ensureProcess(context, {
      name,
      command: process.execPath,
      args,
      env: { ...quiet, ...env, REKINDLE_LOG_LEVEL: 'info' },
    });
    await untilServing(context, name, () =>
      readFileSync(context.path('logs', `${name}.log`), 'utf8').includes('agent ready'),
    );
  }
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
