import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { V1Secret } from '@kubernetes/client-node';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import type { Kind } from '../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../../activities/kubernetes/api/port.ts';
import { type Slug, slugs } from '../../../contracts/catalogue.ts';
import { decideUpdate } from '../../../contracts/recovery/messages.ts';
import type { RecoveryStatus } from '../../../contracts/recovery/result.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { sandboxCredentials } from '../../../sandbox/environment-file.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { deployServer, redisCommands } from '../../../sandbox/seed/servers.ts';
import { saveClaim } from '../../../sandbox/seed/workloads.ts';
import { scenarios } from '../../../workflows/scenarios/index.ts';
import { replay } from '../../replay/replay.ts';
import { recordIfAsked, slugOf } from '../../replay/stored-histories.ts';
import { type HostAgent, startHostAgent } from '../../worlds/etcd/host-agents.ts';
import { lookInBucket, lookInHistories } from '../../worlds/leak-places.ts';
import { LeakSearch, searchedPlaces } from '../../worlds/leak-search.ts';
import { type NodeWorld, nodeWorld } from '../../worlds/nodes/node-world.ts';
import { openRecoveryGround, progressAtRest, type RecoveryGround } from '../../worlds/recovery-in-namespace.ts';
import { openPort, webNamespace } from '../../worlds/restores/restore-world.ts';
import { runRekindle } from '../cli/run-rekindle.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const program = fileURLToPath(new URL('../../../bin/rekindle.js', import.meta.url));
const mark = randomBytes(3).toString('hex');
const namespace = `leaks-${mark}`;
const scratch = join(sandbox.dir, namespace);
const canary = () => `canary-${randomBytes(12).toString('hex')}`;
const planted = {
  'a Secret of the cluster': canary(),
  'what a 422 quotes': canary(),
  'the environment of a pod': canary(),
  'the password of a database': canary(),
  'what a database holds, and its snapshot': canary(),
  'the token for Alertmanager': canary(),
};
/** In every place on purpose, metrics name it: a search that does not find it there finds nothing else either. */
const leak = namespace;
const search = new LeakSearch({ ...planted, ...keysOfTheSandbox(), 'the planted leak': leak });

const secretKind: Kind = { apiVersion: 'v1', kind: 'Secret', plural: 'secrets', namespaced: true };
const quoted = { namespace: 'kube-system', name: `quoted-${mark}` };
const admission = { apiVersion: 'admissionregistration.k8s.io/v1', namespaced: false };
const policies = [
  { ...admission, kind: 'ValidatingAdmissionPolicy', plural: 'validatingadmissionpolicies' },
  { ...admission, kind: 'ValidatingAdmissionPolicyBinding', plural: 'validatingadmissionpolicybindings' },
] as const;

let port: KubernetesPort;
let access: ClusterAccess;
let ground: RecoveryGround;
let agents: HostAgent[] = [];
let nodes: NodeWorld;
const processes: ChildProcess[] = [];
let stopWatching = () => {};

/** What opens something, by where it is kept. */
function keysOfTheSandbox(): Record<string, string> {
  const secret = (file: string) => readFileSync(join(sandbox.dir, 'secrets', file), 'utf8');
  const keys = JSON.parse(secret('codec-keys.json')) as { keys: { key: string }[] };
  const clientKeys = readFileSync(sandbox.kubeconfigPath, 'utf8').matchAll(/(?:client-key-data|token): (\S{40,})/g);
  const [identity = ''] = /AGE-SECRET-KEY-\S+/.exec(secret('age-identity.txt')) ?? [];
  const tokens = Object.entries(JSON.parse(secret('api-tokens.json')) as Record<string, string>);
  return {
    'the secret key of AWS': sandboxCredentials.secretAccessKey,
    'the identity that opens archives': identity,
    'the token of the codec server': secret('codec-token').trim(),
    ...Object.fromEntries(keys.keys.map(({ key }, index) => [`codec key ${index + 1}`, key])),
    ...Object.fromEntries([...clientKeys].map(([, key = ''], index) => [`key ${index + 1} of the kubeconfig`, key])),
    ...Object.fromEntries(tokens.map(([role, token]) => [`the API token of ${role}`, token])),
  };
}

/** The sandbox with a folder of its own for temporary files, metrics, and a rule for alerts. */
function environment(metricsPort: number): Record<string, string> {
  mkdirSync(join(scratch, 'tmp'), { recursive: true });
  const tokenFile = join(scratch, 'alertmanager-token');
  writeFileSync(tokenFile, planted['the token for Alertmanager'], { mode: 0o600 });
  const inventory = parse(readFileSync(sandbox.inventoryPath, 'utf8'));
  const input = { cluster: 'prod', namespace: '{{ namespace }}', dryRun: true };
  const match = { alertname: 'DatabaseIll' };
  inventory.alerts = {
    alertmanager: { url: `http://127.0.0.1:${metricsPort}`, tokenFile },
    rules: [{ name: 'ill', match, scenario: 'consistency-check', input }],
  };
  const file = join(scratch, 'rekindle.yaml');
  writeFileSync(file, stringify(inventory));
  return {
    TMPDIR: join(scratch, 'tmp'),
    REKINDLE_CONFIG: file,
    REKINDLE_METRICS_ADDRESS: `127.0.0.1:${metricsPort}`,
  };
}

beforeAll(async () => {
  port = openPort(sandbox);
  access = await openCluster(sandbox.context);
  stopWatching = search.watchArguments();
  const env = { ...sandbox.env, ...environment(await sandbox.context.state.port('test-metrics')) };
  ground = await openRecoveryGround({ ...sandbox, env }, namespace);
  // Of both clusters: readiness waits more than a minute for an agent that is not there.
  const starting = ['prod', 'dr'].flatMap(sandbox.hosts).map((host) => startHostAgent(host, withoutMetrics()));
  await webNamespace(port, namespace);
  const world = nodeWorld(sandbox, access, namespace, { nodes: 1 });
  [nodes] = await Promise.all([world, plantSecrets(), plantDatabase()]);
  agents = await Promise.all(starting);
});

afterAll(async () => {
  stopWatching();
  for (const child of processes) child.kill('SIGKILL');
  for (const kind of policies) await port.remove(kind, { name: quoted.name });
  await port.remove(secretKind, quoted);
  await Promise.all(agents.map((agent) => agent.kill()));
  await ground?.close();
  await nodes?.remove();
  const dr = await openCluster(sandbox.context, 'dr');
  await Promise.all([access, dr].map((cluster) => removeNamespace(cluster, namespace)));
  rmSync(scratch, { recursive: true, force: true });
});

/** For the programs beside the worker, which has that address. */
function withoutMetrics(): Record<string, string> {
  return { ...ground.temporal.env, REKINDLE_METRICS_ADDRESS: '' };
}

async function plantSecrets(): Promise<void> {
  const of = (ref: object, password: string) =>
    port.create<KubernetesObject>(secretKind, { metadata: ref, stringData: { password } } as never);
  await of({ namespace, name: 'planted' }, planted['a Secret of the cluster']);
  await of(quoted, planted['what a 422 quotes']);
  const container = {
    name: 'env',
    image: 'busybox',
    env: [{ name: 'TOKEN', value: planted['the environment of a pod'] }],
  };
  const pod: Kind = { apiVersion: 'v1', kind: 'Pod', plural: 'pods', namespaced: true };
  await port.create<KubernetesObject>(pod, {
    metadata: { namespace, name: 'env' },
    spec: { containers: [container] },
  } as never);
}

async function plantDatabase(): Promise<void> {
  const password = planted['the password of a database'];
  const redis = await deployServer(access, { namespace, name: 'redis', password });
  const row = planted['what a database holds, and its snapshot'];
  await redisCommands(access, redis, [`SET card ${row}`, 'SAVE'], password);
  await saveClaim(access, namespace, redis.claim, 'ec2');
}

/** From now on the API server refuses the Secret, and quotes what it holds, as it does for a value that is not valid. */
async function refuseQuoting(): Promise<void> {
  const { name } = quoted;
  const rules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE', 'UPDATE'], resources: ['secrets'] }];
  const validation = {
    expression: `object.metadata.name != '${name}'`,
    messageExpression: `'data.password: Invalid value: "' + string(object.data.password) + '": must be another'`,
  };
  const specs = [
    { matchConstraints: { resourceRules: rules }, validations: [validation] },
    { policyName: name, validationActions: ['Deny'] },
  ];
  for (const [index, kind] of policies.entries())
    await port.create<KubernetesObject>(kind, { metadata: { name }, spec: specs[index] } as never);
  // Past everything of the product, which would filter the answer. Until the policy acts, the name is taken.
  const again: V1Secret = { metadata: quoted, stringData: { password: 'not-this-one' } };
  const refusal = () => access.api.create(resources.secrets, again).then(() => '', String);
  const asWritten = Buffer.from('not-this-one').toString('base64');
  await waitFor('the refusal', async () => (await refusal()).includes(asWritten), { timeoutMs: 60_000 });
}

/** Runs a scenario to its end; a step that would wait for a person is given up. */
async function run(slug: Slug, more: object): Promise<RecoveryStatus> {
  const scenario = scenarios.find((one) => one.slug === slug);
  if (scenario === undefined) throw new Error(`no scenario ${slug}`);
  const input = { cluster: 'prod', approval: 'automatic' as const, incident: leak, ...more };
  const handle = await ground.start(scenario.workflowType, scenario.workflowId(input), input);
  const ended = ({ result, standstill }: { result: unknown; standstill: string | null }) =>
    result !== null || standstill === 'needs-operator';
  const { result, operatorRequest } = await progressAtRest(handle, `the end of ${slug}`, ended);
  if (result === null && operatorRequest !== null) {
    const decision = { actor: 'test', decision: 'abort', stepId: operatorRequest.stepId } as const;
    await handle.executeUpdate(decideUpdate, { args: [decision] });
  }
  return ((await handle.result()) as { status: RecoveryStatus }).status;
}

/** Those of a step come side by side. The last one has a volume brought back by `volume-rebind`. */
const steps: readonly Readonly<Partial<Record<Slug, () => Promise<RecoveryStatus>>>>[] = [
  {
    undo: () => run('undo', { recovery: 'volume-rebind/prod/unknown' }),
    cleanup: () => run('cleanup', {}),
    'restore-test': () => run('restore-test', { namespace, pvc: 'data-redis-0' }),
    'etcd-backup': () => run('etcd-backup', {}),
    'config-backup': () => run('config-backup', {}),
    'cluster-backup': () => run('cluster-backup', {}),
    'consistency-check': () => run('consistency-check', { namespace, baseline: 'record' }),
  },
  {
    'cross-cluster-restore': () =>
      run('cross-cluster-restore', {
        ...{ cluster: 'dr', fromCluster: 'prod', toCluster: 'dr' },
        ...{ backup: 'latest', namespaces: [namespace] },
      }),
    async 'namespace-restore'() {
      await port.remove(secretKind, { namespace, name: 'planted' });
      return run('namespace-restore', { backup: 'latest', namespaces: [namespace], resources: ['secrets'] });
    },
    async 'config-backup'() {
      await refuseQuoting();
      await port.remove(secretKind, quoted);
      return run('config-backup', { restore: { archive: 'latest', kinds: ['Secret'] } });
    },
    'etcd-restore': () => run('etcd-restore', { force: true, dryRun: true }),
    'zone-evacuation': () => run('zone-evacuation', { zone: 'us-east-1a', dryRun: true }),
    'node-replacement': () => run('node-replacement', { ...nodes.input, desiredCapacity: 2 }),
  },
  {
    async 'cluster-recovery'() {
      await sandbox.break('volume-deleted', { namespace, pvc: 'data-redis-0' });
      return run('cluster-recovery', { layers: ['data'], namespaces: [namespace] });
    },
    'recovery-drill': () => run('recovery-drill', { drillCluster: 'dr', backup: 'latest', namespaces: [namespace] }),
  },
];

/** What the HTTP API and the command line answer, an alert that starts something, and the metrics of both programs. */
async function lookAtAnswers(): Promise<void> {
  const { env } = ground.temporal;
  const ofServer = withoutMetrics();
  const tokens = JSON.parse(readFileSync(env.REKINDLE_API_TOKENS ?? '', 'utf8')) as { admin: string };
  const api = `http://${env.REKINDLE_SERVER_ADDRESS}`;
  const server = spawn(process.execPath, [program, 'server'], { env: { ...process.env, ...ofServer }, stdio: 'pipe' });
  processes.push(server);
  for (const stream of [server.stdout, server.stderr])
    stream.on('data', (chunk: Buffer) => search.look('log', 'rekindle server', chunk.toString('latin1')));
  await waitFor('the server', async () => (await fetch(`${api}/healthz`)).ok, { timeoutMs: 60_000 });

  const ask = async (path: string, body?: object) => {
    const headers = { authorization: `Bearer ${tokens.admin}`, 'content-type': 'application/json' };
    const wanted = body === undefined ? { headers } : { headers, method: 'POST', body: JSON.stringify(body) };
    const answer = await fetch(`${api}${path}`, wanted);
    const text = await answer.text();
    search.look(path === '/metrics' ? 'metrics' : 'answer', path, text);
    return { status: answer.status, text };
  };
  const labels = { alertname: 'DatabaseIll', namespace: 'production' };
  const alert = { status: 'firing', labels, annotations: {}, startsAt: new Date().toISOString(), fingerprint: mark };
  // One alert was left out, so that the Alertmanager of the inventory is asked for it with its token. It is none.
  const group = {
    version: '4',
    status: 'firing',
    receiver: 'rekindle',
    groupLabels: {},
    truncatedAlerts: 1,
    alerts: [alert],
  };
  expect((await ask('/v1/alerts/alertmanager', group)).status).toBe(503);
  const listed = JSON.parse((await ask('/v1/recoveries')).text) as { recoveries: { workflowId: string }[] };
  for (const { workflowId } of listed.recoveries) await ask(`/v1/recoveries/${encodeURIComponent(workflowId)}/report`);
  for (const path of ['/v1/runbook', '/metrics']) expect((await ask(path)).status).toBe(200);
  search.look('metrics', 'worker', await (await fetch(`http://${env.REKINDLE_METRICS_ADDRESS}/metrics`)).text());
  for (const command of ['readiness', 'doctor']) {
    const { stdout, stderr } = await runRekindle(ofServer, command, '-o', 'json');
    expect(stdout).toContain('{');
    search.look('answer', `rekindle ${command}`, `${stdout}${stderr}`);
  }
}

// All scenarios, one after another: on a busy machine that takes as long as many tests.
it('every scenario, readiness, runbook and alerts leave no secret anywhere', { timeout: 900_000 }, async () => {
  const ends: Partial<Record<Slug, RecoveryStatus>>[] = [];
  for (const step of steps) {
    const running = Object.entries(step).map(async ([slug, runs]) => [slug, await runs()]);
    ends.push(Object.fromEntries(await Promise.all(running)));
  }
  const saved = { 'cluster-backup': 'recovered', 'consistency-check': 'recovered', 'etcd-backup': 'recovered' };
  expect(ends).toEqual([
    { ...saved, undo: 'refused', cleanup: 'nothing-to-do', 'restore-test': 'recovered', 'config-backup': 'recovered' },
    {
      ...{ 'namespace-restore': 'recovered', 'cross-cluster-restore': 'recovered', 'node-replacement': 'recovered' },
      // Refused in words that quote a Secret, and planned alone.
      ...{ 'config-backup': 'refused', 'etcd-restore': 'planned', 'zone-evacuation': 'planned' },
    },
    { 'cluster-recovery': 'recovered', 'recovery-drill': expect.stringMatching(/^(recovered|partial)$/) },
  ]);
  await lookAtAnswers();

  writeFileSync(join(sandbox.dir, 'logs', `planted-${mark}.log`), `${leak}\n`);
  writeFileSync(join(scratch, 'tmp', 'planted'), Buffer.from(`x${leak}`).toString('base64'));
  const wait = 'setTimeout(() => {}, 120_000)';
  processes.push(spawn(process.execPath, ['-e', wait, leak], { stdio: 'ignore' }));
  await lookInBucket(search, sandbox, 'rekindle-artefacts');
  const runs = await lookInHistories(search, sandbox, namespace);
  expect(runs.map(slugOf)).toEqual(expect.arrayContaining([...slugs, 'readiness']));
  // A worker that takes a run over in the middle does the same: with all scenarios here, this is where each of them shows it.
  expect(await replay(runs)).toEqual(runs.map(() => undefined));
  recordIfAsked(runs);
  search.lookInFiles('raw store of Temporal', join(sandbox.dir, 'temporal'));
  search.lookInFiles('log', join(sandbox.dir, 'logs'));
  // Beside them lies the audit log of the API server, which repeats its own refusals.
  for (const host of sandbox.hosts('prod')) search.lookInFiles('log', host.logs, 'agent-');
  search.lookInFiles('temporary file', join(scratch, 'tmp'));

  const wanted = ({ secret }: { secret: string }) => secret === 'the planted leak';
  expect(search.leaks.filter((found) => !wanted(found))).toEqual([]);
  const places = new Set(search.leaks.filter(wanted).map(({ place }) => place));
  expect([...places].sort()).toEqual([...searchedPlaces].sort());
});
