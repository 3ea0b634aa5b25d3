/** Follows "Add a scenario" in CONTRIBUTING.md, in a copy of the sources. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { cp, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { progressQuery } from '../../../contracts/recovery/messages.ts';
import { type OwnNamespace, openNamespace } from '../../matrix/temporal-namespace.ts';
import { repositoryPaths, repositoryRoot } from '../../unit/architecture/source-file.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const name = `added-${randomBytes(3).toString('hex')}`;
const services: ChildProcess[] = [];
let copy: string;
let temporal: OwnNamespace;
let env: NodeJS.ProcessEnv;

const entry = `
  'release-rollback': {
    summary: 'Roll a Deployment back',
    kind: 'recovery',
    priority: 3,
    permissions: [],
    result: { recovered: 'Rolled back', partial: 'Partly rolled back', namesTarget: true },
  },`;

/** Its step has the id of a namespace restore's step, and must keep its own words. */
const folder = {
  'contract.ts': `
import type { RecoveryInput } from '../../../contracts/recovery/input.ts';
export interface RollbackInput extends RecoveryInput { readonly deployment: string }
export const workflowType = 'releaseRollback';
export const workflowId = ({ cluster, deployment }: RollbackInput): string => \`release-rollback/\${cluster}/\${deployment}\`;`,
  'input-schema.ts': `
import { z } from 'zod';
import { recoveryInputFields } from '../../../contracts/recovery/input-schema.ts';
export const inputSchema = z.strictObject({ ...recoveryInputFields, deployment: z.string().describe('Its name.') });`,
  'by-hand.ts': `
import type { Procedure } from '../../shared/by-hand/procedure.ts';
export const procedure: Procedure = { repairs: true, symptom: () => 'A release is bad.', starts: () => [], byHand: () => [] };`,
  'workflow.ts': `
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { ContinueAsNewState } from '../../engine/carry.ts';
import { runRecovery } from '../../engine/run-recovery.ts';
import type { Scenario } from '../../engine/scenario.ts';
import type { RollbackInput } from './contract.ts';

export async function releaseRollback(input: RollbackInput, carry?: ContinueAsNewState): Promise<RecoveryResult> {
  return runRecovery(scenario, input, carry);
}

export const scenario: Scenario<RollbackInput, null, { target: string }, { isDone: boolean }> = {
  slug: 'release-rollback',
  plansInActivity: true,
  target: ({ deployment }) => \`Deployment \${deployment}\`,
  assess: async () => null,
  decide: ({ input }) => ({
    kind: 'proceed',
    reason: 'the release is bad',
    work: { target: scenario.target(input) },
    draft: { summary: 'Roll back one release', recoveryPoint: { seconds: 0, basis: 'no volume is changed' }, preconditions: [], warnings: [] },
  }),
  scopes: () => [],
  memory: () => ({ isDone: false }),
  steps: ({ target }, state) => [{
    id: 'restore', title: 'Restore the previous ReplicaSet', target, effect: 'change', expectedSeconds: 1, skippable: false, undo: null,
    async run() { state.isDone = true; return 'restored'; },
  }],
  verify: ({ target }, state) => [{
    claim: 'restored', target,
    run: async () => ({ claim: 'restored', target, source: 'state', outcome: state.isDone ? 'proved' : 'disproved', detail: 'the step ran' }),
  }],
};`,
};

function run(program: string, ...args: string[]) {
  return new Promise<{ code: unknown; output: string }>((resolve) => {
    execFile(process.execPath, [join(copy, program), ...args], { cwd: copy, env }, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, output: stdout + stderr }),
    );
  });
}

beforeAll(async () => {
  copy = await mkdtemp(join(tmpdir(), 'rekindle-added-'));
  for (const path of repositoryPaths().filter((one) => !one.startsWith('test/')))
    await cp(join(repositoryRoot, path), join(copy, path));
  await symlink(join(repositoryRoot, 'node_modules'), join(copy, 'node_modules'));
  await mkdir(join(copy, 'workflows/scenarios/release-rollback'));
  for (const [file, text] of Object.entries(folder))
    await writeFile(join(copy, 'workflows/scenarios/release-rollback', file), text);
  const catalogue = join(copy, 'contracts/catalogue.ts');
  await writeFile(catalogue, (await readFile(catalogue, 'utf8')).replace('const entries = {', `$&${entry}`));

  temporal = await openNamespace(sandbox, name);
  const address = `127.0.0.1:${await sandbox.context.state.port(name)}`;
  const audit = join(copy, 'audit.jsonl');
  env = { ...process.env, ...temporal.env, REKINDLE_SERVER_ADDRESS: address, REKINDLE_AUDIT_LOG: audit };
  expect(await run('bin/rekindle.js', '--version')).toMatchObject({ code: 0 });
  for (const command of ['worker', 'server'])
    services.push(spawn(process.execPath, [join(copy, 'bin/rekindle.js'), command], { env, stdio: 'ignore' }));
});

afterAll(async () => {
  const running = services.filter((service) => service.kill('SIGKILL'));
  await Promise.all(running.map((service) => once(service, 'exit')));
  await temporal?.close();
  await rm(copy, { recursive: true, force: true });
});

it('runs from the command line, in its own words', async () => {
  const start = ['start', 'release-rollback', '-c', 'prod', '--deployment', 'web'];
  const planned = await run('bin/rekindle.js', ...start, '--dry-run', '--wait');
  expect(planned.output).toContain('Restore the previous ReplicaSet');
  const ended = await run('bin/rekindle.js', ...start, '--approval', 'automatic', '--wait');
  expect(ended).toMatchObject({ code: 0, output: expect.stringMatching(/^rolled back: Deployment web$/m) });
  expect(planned.output + ended.output).not.toContain('Velero');
});

it('runs from the API', async () => {
  const { operator } = JSON.parse(await readFile(env.REKINDLE_API_TOKENS ?? '', 'utf8'));
  const headers = { authorization: `Bearer ${operator}`, 'content-type': 'application/json', 'idempotency-key': name };
  const url = `http://${env.REKINDLE_SERVER_ADDRESS}`;
  await expect.poll(async () => (await fetch(`${url}/readyz`)).status).toBe(200);
  const body = JSON.stringify({ cluster: 'prod', deployment: 'api', dryRun: true });
  const started = await fetch(`${url}/v1/recoveries/release-rollback`, { method: 'POST', headers, body });
  expect(started.status).toBe(202);
  const handle = temporal.client.workflow.getHandle('release-rollback/prod/api');
  expect(await handle.result()).toMatchObject({ status: 'planned' });
  expect((await handle.query(progressQuery)).plan.steps).toMatchObject([
    { id: 'restore', label: 'Restore the previous ReplicaSet' },
  ]);
});

it("lacks only the library's input type, which the type checker names", async () => {
  const exclude = ['node_modules', 'dist', 'vitest.config.ts'];
  const sources = {
    extends: './tsconfig.json',
    exclude,
    compilerOptions: { incremental: false, tsBuildInfoFile: null },
  };
  await writeFile(join(copy, 'tsconfig.added.json'), JSON.stringify(sources));
  const { output } = await run('node_modules/typescript/bin/tsc', '--project', 'tsconfig.added.json');
  const files = [...output.matchAll(/^(\S+)\(\d+,\d+\): error/gm)].map(([, file]) => file);
  expect([...new Set(files)]).toEqual(['client/recoveries/scenario-input.ts']);
});
