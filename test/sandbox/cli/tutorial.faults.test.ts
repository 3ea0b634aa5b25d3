/** Runs the commands of docs/tutorial.md, with each recovery in a terminal of 100 × 30. Then a new user's first checks. */
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { workerKubeconfig } from '../../../sandbox/cluster/worker-rights.ts';
import { openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { readRepositoryFile } from '../../unit/architecture/source-file.ts';
import { withInventory } from '../../worlds/own-inventory.ts';
import { openPort } from '../../worlds/restores/restore-world.ts';
import { ownSandbox } from '../own-sandbox.ts';
import { runInTerminal, runRekindle, startWorkerCommand } from './run-rekindle.ts';

const own = ownSandbox();
const { sandbox } = own;
const commands = readRepositoryFile('docs/tutorial.md').match(
  /^(npx rekindle (?!worker)|npm run sandbox -- break ).+$/gm,
);
let env: Record<string, string>;
let worker: Awaited<ReturnType<typeof startWorkerCommand>>;

beforeAll(async () => {
  await sandbox.up({ extras: ['eks', 'velero'] });
  ({ env } = withInventory(sandbox, 'tutorial', (inventory) => inventory));
  worker = await startWorkerCommand(env);
}, 900_000);

afterAll(async () => {
  worker?.kill('SIGKILL');
  await own.dispose();
});

it.each(commands)('%s', { timeout: 600_000 }, async (command) => {
  const [, fault, args] = /^(?:npm run sandbox -- break (.+)|npx rekindle (.+))$/.exec(command);
  if (fault !== undefined) return expect(await sandbox.break(fault)).not.toBe('');
  if (!args.startsWith('recover ')) {
    const { code, stdout, stderr } = await runRekindle(env, ...args.split(' '));
    expect(code, stdout + stderr).toBe(0);
    if (args === 'schedules apply') expect(stdout, stderr).toMatch(/^created +velero\/prod\/default$/m);
    return;
  }
  const { code, plans, output } = await runInTerminal(env, args);
  expect({ code, questions: plans.length }, output).toEqual({ code: 0, questions: 1 });
  expect(output).toMatch(/^recovered: /m);
  const lines = plans[0].split(/\r?\n/);
  expect(lines.length, plans[0]).toBeLessThanOrEqual(30);
  expect(lines.filter((one) => one.length > 100)).toEqual([]);
});

it('a running worker applies a schedule that was changed in the inventory', async () => {
  writeFileSync(env.REKINDLE_CONFIG, readFileSync(env.REKINDLE_CONFIG, 'utf8').replace('17 2 * * *', '19 3 * * *'));
  const list = async () => (await runRekindle(env, 'schedules', 'list')).stdout;
  expect(await list()).toMatch(/^velero\/prod\/default +19 3 \* \* \* +not applied/m);
  expect((await runRekindle(env, 'schedules', 'apply')).stdout).toMatch(/^updated +velero\/prod\/default$/m);
  expect(await list()).toMatch(/^velero\/prod\/default +19 3 \* \* \* +waiting/m);
});

it('readiness and backups need only read-only credentials', { timeout: 600_000 }, async () => {
  const apiGroup = 'rbac.authorization.k8s.io';
  const kindOf = (kind) => ({
    apiVersion: `${apiGroup}/v1`,
    kind,
    plural: `${kind.toLowerCase()}s`,
    namespaced: false,
  });
  const metadata = { name: 'viewers' };
  const port = openPort(sandbox);
  await port.create(kindOf('ClusterRole'), {
    metadata,
    rules: [{ apiGroups: ['*'], resources: ['*'], verbs: ['get', 'list'] }],
  });
  const subjects = [{ apiGroup, kind: 'Group', name: 'viewers' }];
  await port.create(kindOf('ClusterRoleBinding'), {
    metadata,
    subjects,
    roleRef: { apiGroup, kind: 'ClusterRole', ...metadata },
  });
  const viewer = {
    ...Object.fromEntries(Object.entries(env).filter(([name]) => name.startsWith('AWS_'))),
    KUBECONFIG: await workerKubeconfig(sandbox.context, 'prod', ['viewers']),
  };
  const { front } = await openCluster(sandbox.context);
  worker.kill('SIGKILL');
  const after = await front.journalMark();

  const readiness = await runRekindle(viewer, 'readiness', '--context', 'prod', '-o', 'json');
  const backups = await runRekindle(viewer, 'backups', '--eks', 'Shop_Prod', '-n', 'production');

  const { reasons } = JSON.parse(readiness.stdout).clusters[0];
  const unrecoverable = reasons.filter(({ question }) => question === 'recoverable').flatMap(({ targets }) => targets);
  expect(unrecoverable.join(), readiness.stdout).toContain('staging');
  expect(unrecoverable.join(), readiness.stdout).not.toContain('production');
  expect(backups.stdout, backups.stderr).toContain('rekindle-production-');
  const calls = (await front.journal({ after })).filter(({ userAgent }) =>
    /(^|\s)rekindle(-init)?(\s|$)/.test(userAgent),
  );
  expect(calls.length).toBeGreaterThan(0);
  expect(calls.filter(({ action }) => !/^(Describe|Get|Head|List)/.test(action))).toEqual([]);
  expect(JSON.stringify(calls)).not.toContain('amzn-s3-demo');
});
