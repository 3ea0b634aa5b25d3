/** Temporal's own CLI, through the codec server, with every `temporal workflow` command that the manual names. */
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ensurePart } from '../../../sandbox/parts/ensure-part.ts';
import { codecTokenFile } from '../../../sandbox/temporal/ui-part.ts';
import { type CodecServer, startCodecServer } from '../../../server/codec/server.ts';
import { workflowId } from '../../../workflows/scenarios/config-backup/contract.ts';
import {
  awaitsApproval,
  openRecoveryGround,
  progressAtRest,
  type RecoveryGround,
} from '../../worlds/recovery-in-namespace.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const namespace = `cli-${randomBytes(2).toString('hex')}`;
const input = { cluster: 'prod', approval: 'required' };
const id = workflowId(input);
const used = new Set<string>();
let ground: RecoveryGround;
let codec: CodecServer;

beforeAll(async () => {
  ground = await openRecoveryGround(sandbox, namespace);
  const tokenFile = codecTokenFile(sandbox.context);
  codec = await startCodecServer({ keyFile: sandbox.codecKeysPath, tokenFile, port: 0, uiOrigins: [] });
});

afterAll(async () => {
  await codec?.close();
  await ground?.close();
});

async function temporal(command: string, ...words: string[]): Promise<string> {
  used.add(command);
  const token = readFileSync(codecTokenFile(sandbox.context), 'utf8').trim();
  const options = [
    ...['--address', `127.0.0.1:${sandbox.context.state.knownPort('temporal')}`, '--namespace', namespace],
    ...['--codec-endpoint', codec.url, '--codec-auth', `Bearer ${token}`],
    ...(command === 'list' ? [] : ['--workflow-id', id]),
  ];
  const { path } = await ensurePart('temporal');
  return (await promisify(execFile)(path, ['workflow', command, ...words, ...options], { env: { HOME: sandbox.dir } }))
    .stdout;
}

async function start() {
  await temporal('start', '--task-queue', 'rekindle', '--type', 'configBackup', '--input', JSON.stringify(input));
  return (await progressAtRest(ground.temporal.client.workflow.getHandle(id), 'the plan', awaitsApproval)).plan;
}

it('starts, reads and approves a run, and prints its result', async () => {
  const { hash } = await start();
  expect(await temporal('describe')).toContain(id);
  expect(await temporal('list')).toContain(id);
  expect(await temporal('show', '--detailed')).toContain('required');
  expect(await temporal('query', '--name', 'progress')).toContain(hash);
  expect(await temporal('query', '--name', 'report-markdown')).toContain('config-backup');
  expect(await temporal('stack')).toContain('at ');

  const approval = JSON.parse(/`(\{[^`]*"planHash"[^`]*\})`/.exec(await temporal('metadata'))[1]);
  await temporal('update', 'execute', '--name', 'approve', '--input', JSON.stringify({ ...approval, actor: 'sam' }));
  expect(await temporal('result')).toContain('recovered');
});

it.each([
  ['cancel', /^(CANCELLED|COMPLETED)$/],
  ['terminate', /^TERMINATED$/],
])('%s ends a run', async (command, status) => {
  await start();
  await temporal(command);
  const handle = ground.temporal.client.workflow.getHandle(id);
  await handle.result().catch(() => {});
  expect((await handle.describe()).status.name).toMatch(status);
});

it('the commands of the manual were all run', () => {
  const manual = readFileSync(new URL('../../../docs/temporal-ui.md', import.meta.url), 'utf8');
  const named = [...manual.matchAll(/`temporal workflow (\w+)/g)].map(([, command]) => command);
  expect(new Set(named)).toEqual(used);
});
