import { createHash, generateKeyPairSync, randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { GetObjectCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import type { V1CronJob, V1NetworkPolicy, V1ServiceAccount } from '@kubernetes/client-node';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Evidence } from '../../../client/reports/evidence.ts';
import type { DrillFinding } from '../../../contracts/recovery/drill.ts';
import { reportQuery } from '../../../contracts/recovery/messages.ts';
import { query } from '../../../sandbox/controllers/postgres/wire.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { medians } from '../../../workflows/engine/eta.ts';
import * as real from '../../../workflows/scenarios/cross-cluster-restore/contract.ts';
import { drillKinds, workflowId, workflowType } from '../../../workflows/scenarios/recovery-drill/contract.ts';
import type { ClusterReadiness } from '../../../workflows/services/readiness/contract.ts';
import { remainsOf } from '../../worlds/drill-world.ts';
import { startHostAgent } from '../../worlds/etcd/host-agents.ts';
import { withInventory } from '../../worlds/own-inventory.ts';
import {
  inTheMiddle,
  openRecoveryGround,
  progressUntil,
  type RecoveryGround,
  resultOf,
  type StartedRecovery,
} from '../../worlds/recovery-in-namespace.ts';
import { objectContent } from '../../worlds/restores/object-content.ts';
import { everything, openPort } from '../../worlds/restores/restore-world.ts';
import { plainBackup } from '../../worlds/restores/velero-world.ts';
import { sandboxS3 } from '../../worlds/sandbox-s3.ts';
import { storedObjects } from '../../worlds/stored-objects.ts';
import { startTemporal } from '../../worlds/temporary-temporal.ts';
import { runRekindle } from '../cli/run-rekindle.ts';
import { bucketContent } from '../cross-cluster-restore/bucket-content.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const signing = generateKeyPairSync('ed25519');
const namespace = 'till';
/** Of this run alone: a standing sandbox keeps the backups of earlier ones. */
const backup = `till-${Date.now()}`;
const clusters = { cluster: 'prod', drillCluster: 'dr' };
const prodPort = openPort(sandbox);
const drPort = openPort(sandbox, 'dr');
let known: Sandbox;
let ground: RecoveryGround;
let prod: ClusterAccess;
/** The drill that the later tests look back at. */
let rehearsed: string;

/** What a real namespace has that must not act, or let anything out, in a drill. */
async function deployTill(): Promise<void> {
  await deployDatabase(prod, { namespace, rows: 50, snapshot: 'none' });
  const address = podDatabase(sandbox.context, { cluster: 'prod', namespace, name: 'db-0' });
  await query(address, "INSERT INTO orders VALUES (1000, 'last customer', 1, now())");
  const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'job', image: 'busybox' }] } };
  const jobs = { apiVersion: 'batch/v1', kind: 'CronJob', plural: 'cronjobs', namespaced: true };
  const accounts = { apiVersion: 'v1', kind: 'ServiceAccount', plural: 'serviceaccounts', namespaced: true };
  const policies = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    plural: 'networkpolicies',
    namespaced: true,
  };
  await prod.api.create<V1CronJob>(jobs, {
    metadata: { name: 'close', namespace },
    spec: { schedule: '0 4 1 1 *', jobTemplate: { spec: { template } } },
  });
  await prod.api.create<V1ServiceAccount>(accounts, {
    metadata: { name: 'payer', namespace, annotations: { 'eks.amazonaws.com/role-arn': 'arn:aws:iam::1:role/pay' } },
  });
  const { host } = new URL(await prodPort.getServer());
  const [address4 = '', port] = host.split(':');
  await prod.api.create<V1NetworkPolicy>(policies, {
    metadata: { name: 'lets-out', namespace },
    spec: {
      podSelector: {},
      policyTypes: ['Egress'],
      egress: [{ to: [{ ipBlock: { cidr: `${address4}/32` } }], ports: [{ port: Number(port) }] }],
    },
  });
}

/** Everything of production that a drill could touch. */
async function production() {
  const objects = await everything(prodPort, namespace);
  return {
    objects: [...objects]
      .filter(([name]) => !name.startsWith('leases'))
      .map(([name, object]) => `${name} ${objectContent(object)}`)
      .sort(),
    volumes: (await prod.cloud.volumes({}))
      .filter(({ State }) => !/^delet/.test(State ?? ''))
      .map(({ VolumeId, State }) => `${VolumeId} ${State}`)
      .sort(),
    snapshots: (await prod.cloud.snapshots({})).map(({ SnapshotId }) => SnapshotId).sort(),
    bucket: await bucketContent(sandbox, 'rekindle-velero'),
  };
}

beforeAll(async () => {
  prod = await openCluster(sandbox.context);
  const signingKeyFile = join(sandbox.dir, 'secrets', 'report-key.pem');
  writeFileSync(signingKeyFile, signing.privateKey.export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600 });
  known = withInventory(sandbox, 'recovery-drill', (inventory) => {
    const { prod: source, dr } = inventory.clusters;
    if (source === undefined || dr === undefined) throw new Error('the sandbox has no second cluster');
    const { criticalNamespaces: critical = [] } = source;
    const figures = { 'newest-row': 'select extract(epoch from max(placed)) from orders' };
    const check = { name: 'orders', kind: 'postgresql', namespace, selector: 'app=db', figures } as const;
    return {
      ...inventory,
      reports: { signingKeyFile },
      clusters: {
        ...inventory.clusters,
        prod: {
          ...source,
          consistencyChecks: [check],
          criticalNamespaces: [...critical, { name: namespace, priority: 9 }],
        },
        twin: structuredClone(source),
      },
    };
  });
  ground = await openRecoveryGround(known, `drill-${backup}`);
  await deployTill();
  const taken = await plainBackup(prod, backup, { includedNamespaces: [namespace] });
  expect(taken.status?.phase).toBe('Completed');
});

afterAll(async () => {
  await sandbox.heal('network-policies-ignored', { cluster: 'dr' });
  await ground?.close();
  if (prod !== undefined) await removeNamespace(prod, namespace);
});

function begin(input: object) {
  const target = { ...clusters, ...input };
  const whole = { backup, namespaces: [namespace], ...target };
  return ground.start(workflowType, workflowId(target), whole);
}

async function run(input: object = {}) {
  return ended(await begin(input));
}

async function ended(handle: StartedRecovery) {
  const result = await resultOf(handle, 300_000);
  return { result, report: await handle.query(reportQuery) };
}

const unproved = (findings: readonly DrillFinding[] = []) => findings.filter(({ outcome }) => outcome !== 'proved');

describe('the loss of a namespace of prod, rehearsed in dr', () => {
  it('brings it back with its data where nothing gets out, measures it, and leaves nothing, there or in production', async () => {
    const before = await production();
    const { result, report } = await run();
    expect(result, JSON.stringify([result, report.timeline], null, 1)).toMatchObject({ status: 'recovered' });
    const { drill, times } = report;
    rehearsed = report.recoveryId;
    expect(drill?.isolation.length).toBe(4);
    expect(unproved(drill?.isolation)).toEqual([]);
    expect(drill?.cleanup.length).toBe(7);
    expect(unproved(drill?.cleanup)).toEqual([]);
    expect(times.recoveryPointBasis).toMatch(/^newest row of orders: 20/);
    expect(times.recoveryPointSeconds).toBeGreaterThan(0);
    expect(times.recoveryTimeSeconds).toBeGreaterThan(0);
    expect(await remainsOf(drPort, report.recoveryId)).toEqual([]);
    expect(await production()).toEqual(before);
  });

  it('again, although its worker is killed, is compared with the first time, and says which target was missed', async () => {
    withInventory(known, 'recovery-drill', ({ clusters: { prod: source, ...others }, ...inventory }) => {
      if (source === undefined) throw new Error('the inventory has no prod');
      const targets = { recoveryTimeMinutes: 60, recoveryPointMinutes: 1 };
      return { ...inventory, clusters: { ...others, prod: { ...source, targets } } };
    });
    await ground.worker().kill();
    await ground.startWorker();
    const handle = await begin({ backup: 'random' });
    await progressUntil(handle, 'half of the drill', inTheMiddle);
    await ground.worker().kill();
    await ground.startWorker();
    const { result, report } = await ended(handle);
    const said = JSON.stringify([result, report.timeline], null, 1);
    expect(result, said).toMatchObject({ status: 'partial', problems: [{ target: 'recovery point' }] });
    expect(report.drill?.problems, said).toMatchObject([{ message: expect.stringMatching(/"in-time" check failed/) }]);
    expect(report.drill?.previous[0]).toMatchObject({ recoveryId: rehearsed, status: 'recovered', problems: [] });
    expect(unproved(report.drill?.cleanup)).toEqual([]);
    expect(await remainsOf(drPort, report.recoveryId)).toEqual([]);
  });

  it('tells how long the recovery of production will take', async () => {
    const input = { cluster: 'dr', fromCluster: 'prod', toCluster: 'dr', backup, namespaces: [namespace] };
    const handle = await ground.start(real.workflowType, real.workflowId(input), { ...input, dryRun: true });
    expect(await resultOf(handle)).toMatchObject({ status: 'planned' });
    const { plan } = await handle.query(reportQuery);
    const measured = medians((await run({ dryRun: true })).report.drill?.previous ?? []);
    expect(measured['restore-1']).toBeGreaterThan(0);
    const planned = Object.fromEntries(plan?.steps.map(({ id, expectedSeconds }) => [id, expectedSeconds]) ?? []);
    expect(measured).toMatchObject(planned);
  });
});

const rekindle = (...args: string[]) => runRekindle(ground.temporal.env, ...args);

describe('the readiness of production', () => {
  it('is better by a drill that brings it back: what none has rehearsed is overdue', async () => {
    // Readiness asks the agents too, and waits more than a minute for one that is not there.
    const agents = await Promise.all(sandbox.hosts('prod').map((host) => startHostAgent(host, ground.temporal.env)));
    onTestFinished(async () => {
      await Promise.all(agents.map((agent) => agent.kill()));
    });
    const { stdout, stderr } = await rekindle('readiness', '-c', 'prod', '-o', 'json');
    const [found] = (JSON.parse(stdout || '{"clusters":[]}') as { clusters: ClusterReadiness[] }).clusters;
    const proved = found?.targets.filter(({ kind }) => kind === 'namespace').map((one) => [one.name, one.proved]);
    expect(proved, stderr).toEqual(
      expect.arrayContaining([
        [namespace, 'yes'],
        ['production', 'no'],
      ]),
    );
  });
});

describe('for an auditor', () => {
  const folder = (name: string) => join(sandbox.dir, `${name}-${backup}`);

  it('the drill is in the evidence of the period, and in the trend of the index', async () => {
    const today = new Date().toISOString().slice(0, 10);
    const place = folder('evidence');
    const made = await rekindle('evidence', '-c', 'prod', '--from', today, '--to', today, '--output', place);
    expect(made, made.stderr).toMatchObject({ code: 0, stdout: expect.stringContaining('a drill passed in every') });
    const evidence = JSON.parse(readFileSync(join(place, 'evidence.json'), 'utf8')) as Evidence;
    const drill = evidence.runs.find(({ scenario, result }) => scenario === 'recovery-drill' && result === 'recovered');
    const report = readFileSync(join(place, drill?.report?.file ?? ''), 'utf8');
    expect(createHash('sha256').update(report).digest('hex')).toBe(drill?.report?.sha256);
    expect(await rekindle('report', 'index', '-c', 'prod', '--output', folder('index'))).toMatchObject({ code: 0 });
    expect(readFileSync(join(folder('index'), 'index.html'), 'utf8')).toContain('id="trend-time-title"');
  });

  it('the evidence, the trend and the report are the same with an empty Temporal and no worker', async () => {
    const empty = await startTemporal();
    onTestFinished(() => empty.stop());
    const afterLoss = (...args: string[]) =>
      runRekindle({ ...ground.temporal.env, TEMPORAL_ADDRESS: empty.address, TEMPORAL_NAMESPACE: 'default' }, ...args);
    expect(JSON.parse((await afterLoss('list', '-o', 'json')).stdout)).toEqual([]);

    const today = new Date().toISOString().slice(0, 10);
    const place = folder('evidence-after-loss');
    const made = await afterLoss('evidence', '-c', 'prod', '--from', today, '--to', today, '--output', place);
    expect(made.code, made.stderr).toBe(0);
    const drills = (name: string) =>
      (JSON.parse(readFileSync(join(folder(name), 'evidence.json'), 'utf8')) as Evidence).runs
        .filter(({ scenario }) => scenario === 'recovery-drill')
        .map(({ runId, result, planHash, report }) => ({ runId, result, planHash, report }));
    expect(drills('evidence-after-loss')).toContainEqual(expect.objectContaining({ runId: rehearsed }));
    expect(drills('evidence-after-loss')).toEqual(drills('evidence'));
    expect(await afterLoss('report', 'verify', join(place, `${rehearsed}.json`))).toMatchObject({ code: 0 });

    expect(await afterLoss('report', 'index', '-c', 'prod', '--output', folder('index-after-loss'))).toMatchObject({
      code: 0,
    });
    const trend = (name: string) =>
      /<desc id="trend-time-desc">(.*?)</.exec(readFileSync(join(folder(name), 'index.html'), 'utf8'))?.[1];
    expect(trend('index-after-loss')).toMatch(/^\d+ drill/);
    expect(trend('index-after-loss')).toBe(trend('index'));

    for (const command of ['report', 'show']) {
      const args = [command, workflowId(clusters), '--run', rehearsed, '-o', 'json'];
      expect(await afterLoss(...args)).toEqual({ ...(await rekindle(...args)), code: 0, stderr: '' });
    }
  });

  it('its stored report is known by the public key alone, and fails when it was altered', async () => {
    const stored = await storedObjects(sandbox, 'reports/recovery-drill/prod/dr/');
    const isOurs = ([name, text]: readonly [string, string]) =>
      name.endsWith('/report.json') && text.includes(backup) && text.includes('"status": "recovered"');
    const [, text = ''] = [...stored].find(isOurs) ?? [];
    const [file, key] = [folder('report.json'), folder('public.pem')];
    writeFileSync(key, signing.publicKey.export({ type: 'spki', format: 'pem' }));
    writeFileSync(file, text, 'latin1');
    const verify = () => rekindle('report', 'verify', file, '--public-key', key);
    expect(await verify()).toMatchObject({ code: 0, stdout: expect.stringContaining('authentic') });
    writeFileSync(file, text.replace('"recovered"', '"refused"'), 'latin1');
    expect(await verify()).toMatchObject({ code: 2, stdout: expect.stringContaining('ALTERED') });
  });
});

describe('a drill is refused', () => {
  it('in a cluster that is production by another name', async () => {
    const { result, report } = await run({ drillCluster: 'twin' });
    expect(result).toMatchObject({ status: 'refused', reason: 'drill-not-isolated' });
    expect(report.drill?.problems).toMatchObject([{ code: 'drill-not-isolated', severity: 'high' }]);
  });

  it('where pods reach production, with nothing restored and nothing left', async () => {
    await sandbox.break('network-policies-ignored', { cluster: 'dr' });
    const { result, report } = await run();
    await sandbox.heal('network-policies-ignored', { cluster: 'dr' });
    expect(result, JSON.stringify(report.timeline)).toMatchObject({ status: 'refused', reason: 'drill-not-isolated' });
    expect(result).toHaveProperty('message', expect.stringMatching(/reaches 127\.0\.0\.1:\d+/));
    const metadataMock = `127.0.0.1:${sandbox.context.state.knownPort('aws-metadata')}`;
    expect(result).toHaveProperty('message', expect.stringContaining(metadataMock));
    expect(report.steps.find(({ id }) => id === 'restore-1')).toMatchObject({ state: 'pending' });
    expect(await remainsOf(drPort, report.recoveryId)).toEqual([]);
  });

  it('of every kind that would break a cluster which the inventory does not mark, whatever the input says', async () => {
    for (const kind of drillKinds) {
      const { result } = await run({ cluster: 'dr', drillCluster: 'prod', kind });
      expect(result, kind).toMatchObject({ status: 'refused', reason: 'drill-cluster-unmarked' });
    }
  });

  it('from a backup that is damaged, whose name it says', async () => {
    const s3 = sandboxS3(sandbox.awsEndpoint);
    const at = { Bucket: 'rekindle-velero', Key: `backups/${backup}/${backup}.tar.gz` };
    const whole = (await (await s3.send(new GetObjectCommand(at))).Body?.transformToByteArray()) ?? '';
    await s3.send(new PutObjectCommand({ ...at, Body: randomBytes(4_096) }));
    // A later run on a standing sandbox may choose this backup.
    const { result, report } = await run().finally(() => s3.send(new PutObjectCommand({ ...at, Body: whole })));
    s3.destroy();
    expect(result).toMatchObject({
      status: 'refused',
      reason: 'backup-unreadable',
      message: expect.stringContaining(backup),
    });
    expect(report.drill?.problems).toMatchObject([{ severity: 'high' }]);
    expect(await remainsOf(drPort, report.recoveryId)).toEqual([]);
  });
});
