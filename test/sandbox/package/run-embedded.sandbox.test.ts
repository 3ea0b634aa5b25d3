import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { listens } from '../../../sandbox/processes/listens.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { installPacked } from '../../worlds/packed-package.ts';
import { sharedSandbox } from '../shared-sandbox.ts';
import { isHeld, rebindGround } from '../volume-rebind/rebind-ground.ts';

const sandbox = sharedSandbox();
const ground = rebindGround('embedded');
let folder: string;
let program: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'rekindle-embedded-'));
  program = join(await installPacked(folder), 'bin', 'rekindle.js');
});
afterAll(() => rm(folder, { recursive: true, force: true }));

/** In the empty folder, with the package alone, and no Temporal to be had but its own. */
function run(...args: string[]): ChildProcess & { readonly printed: Promise<string>; readonly said: Promise<string> } {
  const env = {
    ...process.env,
    ...sandbox.env,
    TEMPORAL_ADDRESS: '127.0.0.1:1',
    XDG_STATE_HOME: join(folder, 'state'),
    REKINDLE_ACTOR: 'jo@example.com',
  };
  const child = spawn(process.execPath, [program, 'run', ...args], {
    cwd: folder,
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  return Object.assign(child, { printed: text(child.stdout), said: text(child.stderr) });
}

const exit = (child: ChildProcess) => new Promise<number | null>((resolve) => child.once('close', resolve));

it('recovers without a Temporal, killed in the middle and continued by the same command', async () => {
  const namespace = ground.namespace('embedded');
  const database = await deployDatabase(ground.access, { namespace });
  const [claim] = database.claims;
  await ground.loseVolume(namespace, claim.name);
  const input = JSON.stringify({ namespace, pvc: claim.name });
  const command = ['volume-rebind', '--cluster', 'prod', '--input', input, '--approval', 'automatic', '-o', 'json'];

  const first = run(...command);
  await waitFor('the recovery to hold the workload', async () => isHeld(await ground.statefulSet(namespace)), {
    timeoutMs: 120_000,
    intervalMs: 50,
    giveUp: () => (first.exitCode === null ? undefined : `it ended with ${first.exitCode}`),
  });
  first.kill('SIGKILL');
  await exit(first);
  const [inventory = ''] = await readdir(join(folder, 'state', 'rekindle'));
  const port = Number(await readFile(join(folder, 'state', 'rekindle', inventory, 'port'), 'utf8'));
  await waitFor('its Temporal to end with it', async () => !(await listens(port)), { timeoutMs: 15_000 });

  const second = run(...command);
  const code = await exit(second);
  expect(await second.said).toContain('with its original input');
  expect(code).toBe(0);
  const { result, report } = JSON.parse(await second.printed);
  expect(result.status).toBe('recovered');
  expect(report.requestedBy).toBe('jo@example.com');
  expect(await ground.volumesOf(report.recoveryId)).toEqual([await ground.handleOf(claim.volumeName)]);
  expect(await ground.rows(database)).toEqual(database.table);
  expect(isHeld(await ground.statefulSet(namespace))).toBe(false);
});
