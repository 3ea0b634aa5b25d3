import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { V1Node, V1PersistentVolumeClaim } from '@kubernetes/client-node';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { withSession } from '../../../client/session.ts';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { readServerEnvironment } from '../../../config/environment/server-environment.ts';
import type { InventoryFile } from '../../../config/schema.ts';
import { loadSettings } from '../../../config/settings.ts';
import { queries } from '../../../deploy/monitoring/dashboard.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { isReady } from '../../../sandbox/controllers/nodes/decide-node.ts';
import { ensurePart } from '../../../sandbox/parts/ensure-part.ts';
import { runTool } from '../../../sandbox/parts/run-tool.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { type RunningServer, startServer } from '../../../server/main.ts';
import { workflowId } from '../../../workflows/scenarios/node-replacement/contract.ts';
import { approveWhenAsked } from '../../matrix/approve.ts';
import { type OwnNamespace, openNamespace } from '../../matrix/temporal-namespace.ts';
import { startWorkerProcess, type WorkerProcess } from '../../matrix/worker/worker-process.ts';
import { openBrowser } from '../../worlds/browser.ts';
import { type ClaimWorld, lightWorld, workflowIdOf } from '../../worlds/claim-world.ts';
import { metricsOf, watchWithPrometheus } from '../../worlds/integrations/prometheus.ts';
import { type NodeWorld, nodeWorld } from '../../worlds/nodes/node-world.ts';
import { withInventory } from '../../worlds/own-inventory.ts';
import { awaitsApproval, progressAtRest } from '../../worlds/recovery-in-namespace.ts';
import { deleteByForce } from '../../worlds/restores/objects-deleted.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const namespace = `alert-${randomBytes(3).toString('hex')}`;
const folder = join(sandbox.dir, namespace);
const tokens = JSON.parse(readFileSync(sandbox.env.REKINDLE_API_TOKENS ?? '', 'utf8')) as Record<
  'operator' | 'approver' | 'viewer',
  string
>;
const ends: (() => unknown)[] = [];
let access: ClusterAccess;
let temporal: OwnNamespace;
let worker: WorkerProcess;
let browser: Browser;
let server: RunningServer;
let world: ClaimWorld;
let workerMetrics: string;
/** One of its two nodes dies. */
let nodes: NodeWorld;
let dead: string;
let isScraped = false;

/** The server, for as long as the tests run. */
async function serve(variables: Readonly<Record<string, string>>): Promise<RunningServer> {
  let stop = () => {};
  const stopped = new Promise<void>((resolve) => {
    stop = resolve;
  });
  return new Promise((started, failed) => {
    const session = withSession(
      async (session) => {
        const server = await startServer(session, readServerEnvironment(variables), { tls: null, behindProxy: false });
        started(server);
        await stopped;
        await server.close();
      },
      loadSettings(readEnvironment(variables)),
    );
    session.catch(failed);
    ends.push(async () => {
      stop();
      await session;
    });
  });
}

beforeAll(async () => {
  const port = () => sandbox.context.state.port(`${namespace}-${randomBytes(2).toString('hex')}`);
  [access, temporal, browser] = await Promise.all([
    openCluster(sandbox.context),
    openNamespace(sandbox, namespace),
    openBrowser(),
  ]);
  nodes = await nodeWorld(sandbox, access, namespace);
  // First of all: Kubernetes gives a node 50 s, in which the claim comes back.
  const broken = await sandbox.break('nodes-dead', { group: nodes.group });
  dead = nodes.instances.find((id) => broken.includes(id)) ?? 'none of them';
  const { env: own } = withInventory(sandbox, namespace, (inventory) => ({ ...inventory, alerts: { rules } }));
  workerMetrics = `127.0.0.1:${await port()}`;
  const env = {
    ...own,
    ...temporal.env,
    REKINDLE_CONFIG: own.REKINDLE_CONFIG ?? '',
    REKINDLE_METRICS_ADDRESS: workerMetrics,
  };
  worker = await startWorkerProcess(env, join(sandbox.dir, 'logs', `${namespace}.log`));
  server = await serve({ ...env, REKINDLE_AUDIT_LOG: join(sandbox.dir, `${namespace}.jsonl`) });
  world = await lightWorld(access, namespace);
  const state = await metricsOf(stateMetrics);
  ends.push(state.close);
  const authorization = { credentials: tokens.operator };
  const webhook = { url: `${server.url}/v1/alerts/alertmanager`, http_config: { authorization } };
  const served = await metricsOf(readLostPvcs);
  ends.push(served.close);
  const jobs = {
    'kube-state-metrics': { targets: [state.target], labels: { cluster: 'prod' } },
    'rekindle-server': { targets: [served.target] },
  };
  ends.push(await watchWithPrometheus({ folder, ports: [await port(), await port()], jobs, webhook }));
});

/** The server's series of this file's namespace. Other tests lose volumes in the same cluster. */
async function readLostPvcs(): Promise<string> {
  if (!isScraped) return '';
  const headers = { authorization: `Bearer ${tokens.viewer}` };
  const lines = (await (await fetch(`${server.url}/metrics`, { headers })).text()).split('\n');
  return `${lines.filter((line) => line.startsWith('rekindle_pvc_lost{') && line.includes(namespace)).join('\n')}\n`;
}

/** What kube-state-metrics says of the claim and the nodes, read from the same API server. */
async function stateMetrics(): Promise<string> {
  const ref = { namespace, name: world.claim };
  const claim = await access.api.find<V1PersistentVolumeClaim>(resources.claims, ref);
  const labels = `namespace="${namespace}",persistentvolumeclaim="${world.claim}",phase="Lost"`;
  const ours = nodes.instances.map((id) => nodes.nodeOf(id));
  const { items } = await access.api.list<V1Node>(resources.nodes);
  const ready = items
    .filter(({ metadata }) => ours.includes(metadata?.name ?? ''))
    .map((node) => {
      const value = isReady(node) ? 1 : 0;
      return `kube_node_status_condition{node="${node.metadata?.name}",condition="Ready",status="true"} ${value}\n`;
    });
  const lost = claim?.status?.phase === 'Lost' ? 1 : 0;
  return `kube_persistentvolumeclaim_status_phase{${labels}} ${lost}\n${ready.join('')}`;
}

afterAll(async () => {
  await browser?.close();
  for (const end of ends.reverse()) await end();
  await worker?.kill();
  await temporal?.close();
  await Promise.all([removeNamespace(access, namespace), nodes?.remove()]);
});

const rules: NonNullable<InventoryFile['alerts']>['rules'] = [
  {
    name: 'lost-claim',
    match: { alertname: 'PersistentVolumeClaimLost' },
    scenario: 'volume-rebind',
    input: { cluster: '{{ cluster }}', namespace: '{{ namespace }}', pvc: '{{ persistentvolumeclaim }}' },
  },
  {
    name: 'nodes-not-ready',
    match: { alertname: ['NodesNotReady', 'NodeNotReady'] },
    scenario: 'node-replacement',
    // Other tests have groups of their own in this cluster.
    input: { cluster: '{{ cluster }}', autoScalingGroups: [namespace] },
  },
];

it('a lost claim fires a rule, its plan is prepared, a person is told, approves on a phone, and it comes back', async () => {
  await deleteByForce(access, resources.volumes, { name: world.volumeName });

  const asked = async () =>
    (await access.front.notices()).find(
      ({ type, data }) => type === 'recovery.approval' && data.title.includes(`${namespace}/`),
    );
  await expect.poll(asked).toBeDefined();
  const link = (await asked())?.data.link ?? '';

  const page = await browser.newPage({ viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true });
  const errors: string[] = [];
  page.on('console', (message) => message.type() === 'error' && errors.push(message.text()));
  await page.goto(link);
  await page.getByLabel('API token').fill(tokens.approver);
  await page.getByRole('button', { name: 'Log in' }).tap();
  await page.getByRole('heading', { name: 'Approve this plan?' }).waitFor();
  expect(await page.locator('main').textContent()).toMatch(/Data loss[\s\S]*What is deleted/);
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(390);
  await page.locator('.ask').getByLabel('Comment').fill('from my phone');
  await page.getByRole('button', { name: 'Approve' }).tap();
  await page.locator('#live .badge', { hasText: /Recovered$/ }).waitFor({ timeout: 120_000 });
  expect(errors).toEqual([]);
  await page.close();

  const handle = temporal.client.workflow.getHandle(workflowIdOf(world));
  const report = await handle.query<{ decisions: unknown[] }>('report');
  expect(report.decisions).toMatchObject([
    { actor: 'token:approver', actorProof: 'server', what: expect.stringContaining('from my phone') },
  ]);
});

it('a node whose instance has died fires a rule, and the plan that replaces it waits for a person', async () => {
  const handle = temporal.client.workflow.getHandle(workflowId({ cluster: 'prod' }));
  const { plan } = await progressAtRest(handle, 'the question for an approval', awaitsApproval);
  expect(JSON.stringify(plan)).toContain(nodes.nodeOf(dead));
  await expect.poll(async () => JSON.stringify(await access.front.notices())).toContain(plan?.hash);
  await handle.terminate('the test is over');
});

it('each alert has started one recovery, however often Alertmanager repeated it', async () => {
  const { url } = server;
  const headers = { authorization: `Bearer ${tokens.viewer}` };
  const metrics = await (await fetch(`${url}/metrics`, { headers })).text();
  expect(metrics).toMatch(/^rekindle_api_alerts_total\{source="alertmanager",outcome="started"\} 2$/m);
  expect(metrics).toMatch(
    /^rekindle_api_alerts_total\{source="alertmanager",outcome="(under-way|repeated|cooling-down)"\} [1-9]/m,
  );
  expect(metrics).toMatch(/^rekindle_workers\{task_queue="rekindle"\} 1$/m);
});

it('a deleted EBS volume fires a rule although its PVC stays Bound, and is recovered', {
  timeout: 300_000,
}, async () => {
  const other = await lightWorld(access, `${namespace}-ebs`);
  ends.push(() => removeNamespace(access, other.namespace));
  await sandbox.break('volume-deleted', { namespace: other.namespace, pvc: other.claim });
  isScraped = true;

  const handle = temporal.client.workflow.getHandle(workflowIdOf(other));
  await expect.poll(() => handle.describe().catch(() => null), { timeout: 150_000 }).not.toBeNull();
  await approveWhenAsked(handle, 120_000);
  expect(await handle.result()).toMatchObject({ status: 'recovered' });
});

it('what the dashboard asks of a worker is served by it', async () => {
  const served = await (await fetch(`http://${workerMetrics}/metrics`)).text();
  const asked = new Set(queries.flatMap((query) => query.match(/\btemporal_\w+/g) ?? []));
  // Of failed attempts there is a series from the first on.
  const missing = [...asked].filter(
    (name) => !served.includes(`${name}{`) && name !== 'temporal_activity_execution_failed_total',
  );
  expect(missing).toEqual([]);
});

it('promtool finds that each rule fires when it should, and not otherwise', async () => {
  const { path } = await ensurePart('prometheus', console.log);
  const tests = new URL('../../../deploy/monitoring/rules.test.yaml', import.meta.url).pathname;
  expect(await runTool(join(path, 'bin', 'promtool'), ['test', 'rules', tests])).toContain('SUCCESS');
});
