/** `prod` is copied to the region and account of `dr`. Then its region answers nothing, and its snapshots and bucket are deleted. */

import { DeleteObjectCommand, GetObjectCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../../activities/kubernetes/api/port.ts';
import type { InventoryFile } from '../../../config/schema.ts';
import { reportQuery } from '../../../contracts/recovery/messages.ts';
import { accountId, homeRegion, secondAccountId, standbyRegion } from '../../../sandbox/aws/account.ts';
import { assumeOnlyKeyId, standbyVeleroKeyId } from '../../../sandbox/aws/front/identities.ts';
import { boundVolume } from '../../../sandbox/seed/bound-volume.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { deployLightWorkloads, type LightWorkload, readMark } from '../../../sandbox/seed/light-workloads.ts';
import { readOrders, type TableState, writeOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import * as backup from '../../../workflows/scenarios/cluster-backup/contract.ts';
import * as crossCluster from '../../../workflows/scenarios/cross-cluster-restore/contract.ts';
import * as drill from '../../../workflows/scenarios/recovery-drill/contract.ts';
import * as rebind from '../../../workflows/scenarios/volume-rebind/contract.ts';
import { approveWhenAsked } from '../../matrix/approve.ts';
import { startFailoverClusters } from '../../worlds/failover-stacks.ts';
import { withInventory } from '../../worlds/own-inventory.ts';
import { openRecoveryGround, type RecoveryGround, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { offsite, offsiteBucket, openDestination } from '../../worlds/restores/offsite-world.ts';
import { openPort } from '../../worlds/restores/restore-world.ts';
import { runRekindle } from '../cli/run-rekindle.ts';
import { ownSandbox } from '../own-sandbox.ts';

const own = ownSandbox();
const { sandbox } = own;
const suffix = Date.now().toString(36);
const [database, files] = [`till-${suffix}`, `files-${suffix}`];
const rolledBack = `undone-${suffix}`;
const fileVolumes = 3;
const assumeOnly = { AWS_ACCESS_KEY_ID: assumeOnlyKeyId };
const clusters = { cluster: 'dr', fromCluster: 'prod', toCluster: 'dr' };
let ground: RecoveryGround;
let env: Readonly<Record<string, string>>;
let dr: ClusterAccess;
let workloads: LightWorkload[];
let older: TableState;
let newer: TableState;
let betweenBackups: string;
let beforeMistake: TableState;
let outage: number;

async function run(workflowType: string, workflowId: string, input: object) {
  const handle = await ground.start(workflowType, workflowId, input);
  const result = await resultOf(handle, 600_000);
  const report = await handle.query(reportQuery);
  return { result, report, log: JSON.stringify([result, report.plan?.warnings, report.timeline], null, 1) };
}

async function copyBackup(policy: string): Promise<void> {
  const input = { cluster: 'prod', policy };
  const { result, log } = await run(backup.workflowType, backup.workflowId(input), input);
  expect(result, log).toMatchObject({ status: 'recovered' });
}

function restore(namespace: string, options: object = {}) {
  const input = { ...clusters, backup: 'latest', namespaces: [namespace], ...options };
  return run(crossCluster.workflowType, crossCluster.workflowId(clusters), input);
}

function connect(cluster: string, namespace: string) {
  return podDatabase(sandbox.context, { cluster, namespace, name: 'db-0' });
}

/** Calls by the worker to the source's region, or with its role. */
async function listSourceCalls() {
  return (await dr.front.journal({ after: outage, userAgent: 'rekindle' })).filter(
    ({ region, accessKeyId, parameters }) =>
      region === homeRegion || accessKeyId.startsWith(`ASIA${accountId}`) || parameters.RoleArn?.includes(accountId),
  );
}

async function copyMistakeAndRollBack(prod: ClusterAccess) {
  ({ table: beforeMistake } = await deployDatabase(prod, { namespace: rolledBack, rows: 20, snapshot: 'none' }));
  await copyBackup(rolledBack);
  const input = { cluster: 'prod', namespace: rolledBack, pvc: 'data-db-0', asOf: new Date().toISOString() };
  await writeOrders(connect('prod', rolledBack), 66);
  await copyBackup(rolledBack);
  const handle = await ground.start(rebind.workflowType, rebind.workflowId(input), input);
  await approveWhenAsked(handle, 200_000);
  const result = await resultOf(handle);
  expect(result).toMatchObject({ status: 'recovered' });
  expect(result.nextActions).toContainEqual({
    scenario: 'cluster-backup',
    input: { cluster: 'prod', policy: rolledBack },
  });
}

beforeAll(async () => {
  await startFailoverClusters(sandbox);
  await sandbox.heal('region-down');
  const prod = await openCluster(sandbox.context);
  dr = await openCluster(sandbox.context, 'dr');
  const backups = {
    [database]: { namespaces: [database], copies: [offsite] },
    [rolledBack]: { namespaces: [rolledBack], copies: [{ ...offsite, lockDays: 7 }] },
    [files]: { namespaces: [files], copies: [offsite] },
  };
  const configured = withInventory(sandbox, 'offsite', (inventory) => ({
    ...inventory,
    clusters: {
      ...inventory.clusters,
      prod: { ...(inventory.clusters.prod as InventoryFile['clusters'][string]), policies: { backups } },
    },
  }));
  env = { ...configured.env, ...assumeOnly };
  [ground, { table: older }] = await Promise.all([
    openRecoveryGround(configured, `offsite-${suffix}`, assumeOnly),
    deployDatabase(prod, { namespace: database, rows: 50, snapshot: 'none' }),
  ]);
  await copyBackup(database);
  betweenBackups = new Date().toISOString();
  newer = await writeOrders(connect('prod', database), 80);
  workloads = await deployLightWorkloads(prod, files, fileVolumes);
  await Promise.all([copyBackup(database), copyBackup(files)]);
  await writeOrders(connect('prod', database), 90);
  await copyMistakeAndRollBack(prod);
  await sandbox.break('region-down', { delete: 'true' });
  outage = await dr.front.journalMark();
}, 900_000);

afterAll(async () => {
  await ground?.close();
  await own.dispose();
});

describe('with the source region down and its backups deleted', { timeout: 600_000 }, () => {
  it('a drill passes, leaves no volume, and its report is in the drill cluster’s bucket', async () => {
    const input = { cluster: 'prod', drillCluster: 'dr', namespaces: [database] };
    const { result, report, log } = await run(drill.workflowType, drill.workflowId(input), input);
    expect(result, log).toMatchObject({ status: 'recovered' });
    expect(log).toContain('Report saved: s3://rekindle-artefacts-dr/');
    const tagged = { 'tag:rekindle.io/recovery': report.recoveryId, status: ['available', 'in-use'] };
    expect(await dr.cloud.volumes(tagged)).toEqual([]);
    expect(await dr.front.carriedOut('CreateVolume', { after: outage })).toBe(1);
    // The isolation probe tries to get the source's endpoint from EKS, and does without it.
    expect((await listSourceCalls()).filter(({ action }) => !/^(AssumeRole|DescribeCluster)$/.test(action))).toEqual(
      [],
    );
    outage = await dr.front.journalMark();
  });

  it('the database comes back with its rows, in the other region and account', async () => {
    const { result, report, log } = await restore(database);
    expect(result, log).toMatchObject({ status: 'recovered', summary: expect.stringContaining('switch DNS to dr') });
    expect(await readOrders(connect('dr', database))).toEqual(newer);
    const [volume] = await dr.cloud.volumes({ 'tag:rekindle.io/recovery': report.recoveryId });
    expect(volume?.AvailabilityZone).toContain(standbyRegion);
    expect(volume?.KmsKeyId).toContain(`:${standbyRegion}:${secondAccountId}:`);
    expect(volume?.Tags?.filter(({ Key }) => Key?.includes('offsite'))).toEqual([]);
    expect(await listSourceCalls()).toEqual([]);
    // Velero tries to write restore results even to a read-only location.
    const calls = (await dr.front.journal({ after: outage })).filter(
      ({ accessKeyId, action }) => accessKeyId !== standbyVeleroKeyId || !/^(Put|Delete)Object$/.test(action),
    );
    expect(calls.filter(({ denied }) => denied !== undefined)).toEqual([]);
  });

  // The remaining tests restore from these versions too.
  it('every file of the bucket can be hidden or overwritten, and the rows still come back', async () => {
    expect(await openDestination(sandbox).tamper()).toBeGreaterThan(30);
    const { result, log } = await restore(database, { namespaceMapping: { [database]: `${database}-attacked` } });
    expect(result, log).toMatchObject({ status: 'recovered' });
    expect(log).toContain('Files of this copy were hidden or overwritten');
    expect(await readOrders(connect('dr', `${database}-attacked`))).toEqual(newer);
  });

  it('a forged newer manifest is not used', async () => {
    const { s3, listFiles } = openDestination(sandbox);
    const [snapshot] = await dr.cloud.snapshots({ 'tag:rekindle.io/backup-policy': files });
    const name = snapshot.Tags.find(({ Key }) => Key === 'rekindle.io/offsite-backup').Value;
    const { Key, VersionId } = (await listFiles(name)).at(-1);
    const { Body } = await s3.send(new GetObjectCommand({ Bucket: offsiteBucket, Key, VersionId }));
    const forged = { ...JSON.parse(await Body.transformToString()), backup: 'forged', takenAt: new Date() };
    const target = { Bucket: offsiteBucket, Key: 'manifests/prod/forged.json' };
    const stored = await s3.send(new PutObjectCommand({ ...target, Body: JSON.stringify(forged) }));
    const { report, log } = await restore(files, { dryRun: true });
    await s3.send(new DeleteObjectCommand({ ...target, VersionId: stored.VersionId }));
    expect(report.plan?.summary, log).toContain(name);
    expect(report.plan?.approvalBecause, log).toMatch(/forged\.json is not trusted/);
  });

  it('rows that a rollback discarded do not come back with the newest copy', async () => {
    const { result, log } = await restore(rolledBack);
    expect(result, log).toMatchObject({ status: 'recovered' });
    expect(await readOrders(connect('dr', rolledBack))).toEqual(beforeMistake);
    expect(await listSourceCalls()).toEqual([]);
  });

  it('asOf restores the older copy under another name, also through Velero', async () => {
    const namespaceMapping = { [database]: `${database}-old` };
    const { result, log } = await restore(database, { asOf: betweenBackups, namespaceMapping, engine: 'velero' });
    expect(result, log).toMatchObject({ status: 'recovered' });
    expect(await readOrders(connect('dr', `${database}-old`))).toEqual(older);
    expect(await listSourceCalls()).toEqual([]);
  });

  it('restores a batch of volumes, each with its own data', async () => {
    const { report, log } = await restore(files);
    const volumes = await dr.cloud.volumes({ 'tag:rekindle.io/recovery': report.recoveryId });
    expect(volumes.map(({ VolumeId = '' }) => readMark(sandbox.context, VolumeId)).sort(), log).toEqual(
      workloads.map(({ mark }) => mark).sort(),
    );
    for (const { name, mark } of workloads)
      expect(readMark(sandbox.context, (await boundVolume(dr.api, files, name)).handle), name).toBe(mark);
    expect(report.evidence.find(({ claim }) => claim === 'bound')?.outcome, log).toBe('proved');
  });

  it('never uses a copy whose snapshot was deleted without saying so', async () => {
    const copies = await dr.cloud.snapshots({ 'tag:rekindle.io/backup-policy': database });
    const [newest] = copies.toSorted((one, other) => Number(other.StartTime) - Number(one.StartTime));
    const name = newest?.Tags?.find(({ Key }) => Key === 'rekindle.io/offsite-backup')?.Value;
    await dr.cloud.deleteSnapshot(newest?.SnapshotId ?? '');
    const target = `${database}-again`;
    const options = { namespaceMapping: { [database]: target } };
    const named = await restore(database, { ...options, backup: name });
    expect(named.result).toMatchObject({
      status: 'refused',
      message: expect.stringContaining(`${newest?.SnapshotId}`),
    });
    const { report, log } = await restore(database, { ...options, dryRun: true });
    expect(report.plan?.approvalBecause, log).toContain(`the newer copy of ${name} is incomplete`);
    expect(await openPort(sandbox, 'dr').read<KubernetesObject>(kinds.namespace, { name: target })).toBeNull();
  });

  it('the CLI reads the drill’s report from the bucket', async () => {
    const id = drill.workflowId({ cluster: 'prod', drillCluster: 'dr' });
    const { stdout, stderr } = await runRekindle(env, 'report', id, '-o', 'json');
    expect(stdout, stderr).toContain(database);
  });
});
