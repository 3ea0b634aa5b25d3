/** Causes each symptom of docs/on-call.md in one cluster, and runs that section's commands. The console then shows those recoveries. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { kind, kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { query } from '../../../sandbox/controllers/postgres/wire.ts';
import { startConsole } from '../../../sandbox/demo/start-console.ts';
import { openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { readOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { openBrowser } from '../../worlds/browser.ts';
import { openConsole } from '../../worlds/console-browser.ts';
import { holdDefaultAddress, openDeadAddress } from '../../worlds/dead-address.ts';
import { listCommands, withTime } from '../../worlds/documented-commands.ts';
import { startHostAgent } from '../../worlds/etcd/host-agents.ts';
import { withInventory } from '../../worlds/own-inventory.ts';
import { record } from '../../worlds/recordings.ts';
import { openPort } from '../../worlds/restores/restore-world.ts';
import { ownSandbox } from '../own-sandbox.ts';
import { runInTerminal, runRekindle, startWorkerCommand } from './run-rekindle.ts';

const own = ownSandbox();
const { sandbox } = own;
const sections = listCommands('docs/on-call.md');
const unrun = new Set([...sections.values()].flat());
const rebindId = 'volume-rebind/prod/shop/data-db-0';
let env: Record<string, string>;
let worker: Awaited<ReturnType<typeof startWorkerCommand>>;
let agent: Awaited<ReturnType<typeof startHostAgent>>;
let table: object;
let zone: string;
let backedUpAt: Date;

async function rekindle(args: string, code = 0) {
  const ran = await runRekindle(env, ...args.split(' '));
  expect(ran.code, ran.stdout + ran.stderr).toBe(code);
  return ran.stdout;
}

/** As written, except for the cluster, the ID, the zone and the times. Returns the output of each command. */
async function runSection(heading: string, prepare = async (_command: string) => {}, codes = []) {
  const outputs: string[] = [];
  for (const command of sections.get(heading)) {
    await prepare(command);
    const args = withTime(command, backedUpAt)
      .replace('rekindle ', '')
      .replace('us-east-1a', zone)
      .replace(/\bID\b/, rebindId);
    const { code, output } = await runInTerminal(
      env,
      /^(recover|run|start (?!cross))/.test(args) ? `${args} -c prod` : args,
    );
    expect(code, `${args}\n${output}`).toBe(codes[outputs.length] ?? 0);
    outputs.push(output);
    unrun.delete(command);
  }
  return outputs;
}

const database = (cluster = 'prod') => podDatabase(sandbox.context, { cluster, namespace: 'shop', name: 'db-0' });
const loseVolume = () => sandbox.break('volume-deleted', { namespace: 'shop', pvc: 'data-db-0' });

async function expectRecovered(...args: Parameters<typeof runSection>) {
  const outputs = await runSection(...args);
  expect(outputs.at(-1)).toMatch(/^recovered: /m);
  expect(await readOrders(database())).toEqual(table);
}

function configure(schedules = {}) {
  ({ env } = withInventory(sandbox, 'on-call', ({ clusters: { prod, dr }, ...rest }) => ({
    ...rest,
    clusters: {
      prod: {
        ...prod,
        schedules,
        criticalNamespaces: [{ name: 'shop', priority: 1 }],
        policies: { backups: { default: { namespaces: ['shop'] } } },
      },
      dr: { ...dr, kind: 'eks', controlPlane: undefined, approval: { default: 'required' } },
    },
  })));
  env = { ...env, REKINDLE_ACTOR: 'on-call', XDG_STATE_HOME: join(sandbox.dir, 'state') };
}

beforeAll(async () => {
  await sandbox.up({ extras: ['velero', 'dr'] });
  configure();
  ({ table } = await deployDatabase(await openCluster(sandbox.context), { namespace: 'shop' }));
  [worker, agent] = await Promise.all([startWorkerCommand(env), startHostAgent(sandbox.hosts('prod')[0], env)]);
  await rekindle('start cluster-backup -c prod --wait');
  backedUpAt = new Date();
}, 900_000);

afterAll(async () => {
  worker?.kill('SIGKILL');
  await agent?.kill();
  await own.dispose();
});

it('a drill fires from its schedule and stores its report', async () => {
  const due = new Date(Date.now() + 80_000);
  configure({
    'recovery-drill': { cron: `${due.getUTCMinutes()} ${due.getUTCHours()} * * *`, input: { drillCluster: 'dr' } },
  });
  await rekindle('schedules apply');
  const list = async () => JSON.parse(await rekindle('list -s recovery-drill -o json'));

  await expect.poll(list, { timeout: 400_000, interval: 10_000 }).toMatchObject([{ status: 'completed' }]);

  // Without Temporal, only the bucket has the report.
  const offline = { ...env, TEMPORAL_ADDRESS: await openDeadAddress() };
  const [{ workflowId, runId }] = await list();
  const { stdout } = await runRekindle(offline, 'report', workflowId, '--run', runId, '-o', 'json');
  expect(JSON.parse(stdout), stdout).toMatchObject({ slug: 'recovery-drill', result: { status: 'recovered' } });
  record('drill-report.json', stdout);
});

it('The API server is down, or etcd has lost a member', async ({ task }) => {
  await rekindle('start etcd-backup -c prod --wait');
  await sandbox.break('etcd-corrupt-all');
  await expectRecovered(task.name);
});

it('A PVC is Lost, or its EBS volume was deleted', async ({ task }) => {
  await loseVolume();
  await expectRecovered(task.name);
});

it('Data is wrong or corrupt', ({ task }) =>
  expectRecovered(task.name, async (command) => {
    expect(await readOrders(database())).toEqual(table);
    if (command.includes('--as-of')) await query(database(), 'DELETE FROM orders');
  }));

it('A namespace or its objects were deleted', async ({ task }) => {
  const [port, apiGroup] = [openPort(sandbox), 'rbac.authorization.k8s.io'];
  const bindings = { ...kind(`${apiGroup}/v1`, 'ClusterRoleBinding', 'clusterrolebindings'), namespaced: false };
  const { metadata } = await port.create(bindings, {
    metadata: { name: 'viewers' },
    roleRef: { apiGroup, kind: 'ClusterRole', name: 'view' },
  });
  await rekindle('start config-backup -c prod --wait');
  await port.remove(bindings, metadata, { uid: metadata.uid });
  await sandbox.break('namespace-deleted', { namespace: 'shop' });

  await expectRecovered(task.name);

  expect(await port.read(bindings, metadata)).not.toBeNull();
});

it('Nodes are NotReady', async ({ task }) => {
  await sandbox.break('nodes-dead');
  await expectRecovered(task.name);
});

it('Several things are down, or the cause is unknown', async ({ task }) => {
  await loseVolume();
  await sandbox.break('nodes-dead');
  await expectRecovered(task.name);
});

it('A recovery is stuck', async ({ task }) => {
  await loseVolume();
  await rekindle('recover pvc data-db-0 -n shop -c prod --incident INC-42', 5);

  const [listed, shown] = await runSection(task.name);

  expect(listed).toContain('data-db-0');
  expect(shown).toContain('rekindle approve');
});

it('the console shows these recoveries', async ({ onTestFinished }) => {
  record('readiness.json', (await runRekindle(env, 'readiness', '-o', 'json')).stdout);
  const { link, tokenFile } = await startConsole({ context: sandbox.context, env });
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const pages = [
    ['overview', '/', /Last drill\s*\d+\smin/],
    ['approval', `/recoveries/${encodeURIComponent(rebindId)}`, 'INC-42'],
    ['timeline', `/recoveries/${encodeURIComponent('cluster-recovery/prod')}`, 'data-db-0'],
    ['restore-points', '/restore-points?cluster=prod&namespace=shop', 'data-db-0'],
    ['history', '/history', 'recovery-drill'],
  ];
  for (const [name, path, text] of pages) {
    const login = {
      width: name === 'approval' ? 390 : 1_280,
      colorScheme: 'light',
      token: readFileSync(tokenFile, 'utf8').trim(),
    };
    const tab = await openConsole(browser, new URL(link).origin, login);
    await expect
      .poll(() => tab.open(path).then(() => tab.page.textContent('main')), { timeout: 60_000, interval: 3_000 })
      .toMatch(text);
    await tab.screenshot(name);
    expect(await tab.findProblems(), name).toEqual([]);
    await tab.close();
  }
});

it('A recovery must be stopped', async ({ task }) => {
  await runSection(task.name);
  await rekindle(`watch ${rebindId}`, 4);
});

it('Temporal is unreachable', async ({ task, onTestFinished }) => {
  onTestFinished(() => configure());
  env = { ...env, TEMPORAL_ADDRESS: await openDeadAddress() };
  await expectRecovered(task.name);
});

it('`recover` runs its own Temporal where none is configured, and resumes after --timeout', async () => {
  await holdDefaultAddress();
  await loseVolume();
  const { REKINDLE_CONFIG } = withInventory(sandbox, 'alone', ({ temporal: _service, ...rest }) => rest).env;
  const alone = { ...env, REKINDLE_CONFIG, TEMPORAL_ADDRESS: undefined, TEMPORAL_NAMESPACE: undefined };

  const first = await runInTerminal(alone, 'recover pvc shop/data-db-0 -c prod --timeout 1s');
  const second = await runInTerminal(alone, 'recover pvc shop/data-db-0 -c prod');

  expect([first.code, second.code], first.output + second.output).toEqual([6, 0]);
  expect(second.output).toContain(`resuming ${rebindId}`);
  expect([...first.plans, ...second.plans]).toHaveLength(1);
  expect(await readOrders(database())).toEqual(table);
});

it('`init` writes the inventory, and exits 1 if a check of the cluster fails', async () => {
  const fresh = { ...env, REKINDLE_CONFIG: join(sandbox.dir, 'fresh.yaml') };

  const ran = await runRekindle(fresh, 'init', '--context', 'prod', '--bucket', 'missing-bucket');

  expect(ran, ran.stderr).toMatchObject({ code: 1, stdout: expect.stringMatching(/missing-bucket.*was written/s) });
  expect((await runRekindle(fresh, 'config', 'check')).code).toBe(0);
});

it('An Availability Zone is down', async ({ task, onTestFinished }) => {
  onTestFinished(() => sandbox.heal('zone-down'));
  const port = openPort(sandbox);
  const { spec } = await port.read(kinds.pod, { namespace: 'shop', name: 'db-0' });
  zone = (await port.read(kinds.node, { name: spec.nodeName })).metadata.labels['topology.kubernetes.io/zone'];
  await sandbox.break('zone-down', { zone });
  await expectRecovered(task.name);
});

it('The cluster or its region is lost', async ({ task }) => {
  await sandbox.break('api-server-down');
  await runSection(task.name, undefined, [5, 0]);
  await rekindle('watch cross-cluster-restore');
  expect(await readOrders(database('dr'))).toEqual(table);
});

it('every run can be shown', async () => {
  const runs = JSON.parse(await rekindle('list -n 100 -o json')).toReversed();
  expect(runs.length).toBeGreaterThan(0);
  for (const [index, { workflowId, runId, scenario }] of runs.entries()) {
    const { stdout } = await runRekindle(env, 'show', workflowId, '--run', runId, '-o', 'json');
    expect(JSON.parse(stdout)).toMatchObject({ workflowId, result: expect.any(Object) });
    record(`${index}-${scenario}.json`, stdout);
  }
});

it('every command of the page has run', () => {
  expect([...unrun]).toEqual([]);
});
