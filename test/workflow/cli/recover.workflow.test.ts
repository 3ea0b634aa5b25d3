import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, inject, it, onTestFinished, vi } from 'vitest';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { toApplicationFailure } from '../../../worker/interceptors/failure.ts';
import { startServerProcess } from '../../worlds/server-process.ts';
import { barrier, fail } from '../engine/ladder-run.ts';
import { CliWorld } from './cli-world.ts';

const launcher = fileURLToPath(new URL('../../../bin/rekindle.js', import.meta.url));
let world: CliWorld;
/** What the terminal of the running test has shown. */
let shown = '';

vi.setConfig({ testTimeout: 150_000 });

beforeEach(async () => {
  world = await CliWorld.open(inject('temporalAddress'));
  await world.startWorker();
});
afterEach(() => world?.close());

const recover = (...args: string[]) => world.rekindle('recover', 'pvc', 'data-db-0', '-n', world.namespace, ...args);

/** Runs `recover` in a pseudo-terminal from util-linux's `script`, and at each prompt types an answer or calls a function. */
async function recoverInTerminal(answers: (string | ((type: (text: string) => void) => unknown))[], environment = {}) {
  const command = `stty cols 100 rows 30; '${process.execPath}' '${launcher}' recover pvc ${world.namespace}/data-db-0 -c prod --incident INC-42`;
  const child = spawn('script', ['-qec', command, '/dev/null'], {
    env: { ...process.env, ...world.environment, REKINDLE_ACTOR: 'jo', ...environment },
  });
  onTestFinished(() => void child.kill());
  let output = '';
  let prompts = 0;
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output += text;
    shown = output;
    if (output.split('/later] ').length - 1 === prompts) return;
    const answer = answers[prompts++] ?? '\n';
    if (typeof answer === 'string') child.stdin.write(answer);
    else answer((text) => child.stdin.write(text));
  });
  const [code] = await once(child, 'close');
  return { code, output, prompts };
}

it('shows the plan once, asks once and follows to the result', async () => {
  const { code, output, prompts } = await recoverInTerminal(['y\n']);
  expect({ code, prompts }).toEqual({ code: 0, prompts: 1 });
  expect(output.match(/Action/g)).toHaveLength(1);
  expect(output).toContain('Cluster prod, requested by jo, incident INC-42');
  expect(output.split('Approve this plan?')[1]).toContain('recovered');
  expect(world.ladder.calls).toContain('climb two');
});

it('prints the steps on request, and asks again', async () => {
  const { code, output } = await recoverInTerminal(['d\n', 'y\n']);
  const [brief, details] = output.split('Approve this plan?');
  expect(code).toBe(0);
  expect(brief).not.toMatch(/step: Climb/);
  expect(details).toMatch(/step: Climb/);
});

it('does the same through a server', async () => {
  const [tokens, token] = ['tokens.json', 'token'].map((name) => join(dirname(world.actorKeyFile), name));
  writeFileSync(token, 'a'.repeat(32), { mode: 0o600 });
  writeFileSync(tokens, JSON.stringify({ admin: 'a'.repeat(32) }), { mode: 0o600 });
  const keys = { REKINDLE_API_TOKENS: tokens, REKINDLE_ACTOR_KEY: world.actorKeyFile };
  const server = await startServerProcess({ ...world.environment, ...keys });
  onTestFinished(server.kill);
  const remote = { REKINDLE_SERVER: server.url, REKINDLE_TOKEN_FILE: token, REKINDLE_CONFIG: 'missing.yaml' };
  expect(await recoverInTerminal(['y\n'], remote)).toMatchObject({ code: 0, prompts: 1 });
  expect(await world.rekindleWith(remote, 'show', world.namespace)).toMatchObject({ code: 0 });
});

it('withdraws its prompt when the recovery is cancelled elsewhere', async () => {
  const { output, prompts } = await recoverInTerminal([() => world.rekindle('cancel', world.workflowId)]);
  expect(prompts).toBe(1);
  expect(output).toMatch(/No answer is needed any more.*cancelled/s);
});

it('takes no late answer to a withdrawn prompt as the answer to the next one', async () => {
  const two = barrier();
  let isStuck = true;
  world.ladder.onClimb = async (rung) => {
    const stuck = new RekindleError('not-yet', 'no rung', { advice: 'Add it.', isStuck });
    if (rung === 'one' && isStuck) throw toApplicationFailure(stuck, 'climb', false);
    if (rung !== 'two' || world.ladder.calls.filter((call) => call === 'climb two').length > 1) return;
    await two.wait();
    throw fail('forbidden', 'denied');
  };
  const answerLate = async (type) => {
    isStuck = false;
    await two.arrived;
    await expect.poll(() => shown).toContain('No answer is needed');
    type('abort\n');
    two.open();
  };
  expect(await recoverInTerminal(['y\n', answerLate, 'retry\n'])).toMatchObject({ code: 0, prompts: 3 });
});

it('shows the plan of the same recovery that awaits approval, and takes it over', async () => {
  await recover('-c', 'prod');
  const refused = await recover('-c', 'prod');
  expect(refused.stderr).toContain(`next: rekindle approve ${world.workflowId} --plan`);
  const { code, output } = await recoverInTerminal(['y\n']);
  expect(output).toContain('is already open');
  expect(code).toBe(0);
});

it('asks again when a step is blocked', async () => {
  world.ladder.onClimb = vi.fn().mockRejectedValueOnce(fail('forbidden', 'denied'));
  expect(await recoverInTerminal(['yes\n', 'retry\n'])).toMatchObject({ code: 0, prompts: 2 });
});

it.each([
  ['n\n', 2, 'refused'],
  ['\n', 5, 'next: rekindle approve'],
  ['\u0003', 5, 'next: rekindle approve'],
])('changes nothing after the answer %j', async (answer, code, text) => {
  expect(await recoverInTerminal([answer])).toMatchObject({ code, output: expect.stringContaining(text) });
  expect(world.ladder.calls).toEqual([]);
});

it('approves nothing without a terminal, and a short id and hash then approve it', async () => {
  const asked = await recover('-o', 'json');
  expect([asked.code, JSON.parse(asked.stdout).left, world.ladder.calls]).toEqual([5, 'person', []]);
  const { plan } = await world.untilAsked();
  expect(asked.stderr).toContain(`rekindle approve ${world.workflowId} --plan ${plan.hash}`);
  const approve = (length: number) => world.rekindle('approve', world.namespace, '--plan', plan.hash.slice(0, length));
  // Temporal's list follows a moment later.
  await expect.poll(async () => (await approve(11)).stderr, { timeout: 30_000 }).toContain('the current plan is');
  expect((await approve(12)).code).toBe(0);
  expect(await world.handle.result()).toMatchObject({ status: 'recovered' });
});

it('prints the plan of a dry run, and follows the inventory with --approval automatic', async () => {
  expect(await recover('--dry-run')).toMatchObject({ code: 0, stdout: expect.stringMatching(/^Plan \w{12} /m) });
  expect(await recover('--dry-run', '--verbose')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('estimated duration'),
  });
  expect(world.ladder.calls).toEqual([]);
  const ran = await recover('--approval', 'automatic', '-o', 'json');
  expect([ran.code, JSON.parse(ran.stdout).result.status]).toEqual([0, 'recovered']);
});
