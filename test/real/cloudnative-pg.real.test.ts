import { setTimeout as sleep } from 'node:timers/promises';
import {
  CreateBucketCommand,
  GetObjectCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  S3Client,
} from '@aws-sdk/client-s3';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { homeRegion } from '../../sandbox/aws/account.ts';
import { readerSecretName } from '../../sandbox/velero/velero-objects.ts';
import { struckInLab } from '../matrix/storms/operator-storms.ts';
import { installAddOns } from './lab/add-ons.ts';
import { createDrillCluster, drillCluster, drillWorkerKubeconfig } from './lab/drill-cluster.ts';
import { cloud } from './lab/ec2-hardware.ts';
import { toolsImage } from './lab/images.ts';
import { apply, kubectl, production } from './lab/kubernetes.ts';
import { cluster } from './lab/layout.ts';
import { archiveBucket, PostgresCluster, storageClass } from './lab/postgres-cluster.ts';
import {
  configureRekindle,
  describeInventory,
  rekindle,
  startWorker,
  stopWorker,
  withCrashes,
} from './lab/rekindle.ts';
import { expectRecovered } from './lab/reports.ts';
import { createSnapshot, deleteVolume, until } from './lab/volumes.ts';

const db = new PostgresCluster('shop');
const s3 = new S3Client({ ...cloud, region: homeRegion, forcePathStyle: true });

function describeClusters() {
  const { clusters, ...settings } = describeInventory();
  const { controlPlane: _hosts, ...prod } = { ...clusters[cluster], kind: 'eks' };
  const drills = { ...prod.drills, probeImage: toolsImage };
  return {
    ...settings,
    clusters: {
      [cluster]: {
        ...{ ...prod, drills, criticalNamespaces: [{ name: 'shop', priority: 1 }] },
        buckets: { ...prod.buckets, velero: 'rekindle-velero' },
        velero: { readCredential: { secret: readerSecretName(cluster) } },
        policies: { backups: { default: { namespaces: ['shop'] } } },
      },
      dr: { ...prod, drills, context: 'rekindle@dr', kubeconfig: drillWorkerKubeconfig },
    },
  };
}

beforeAll(async () => {
  for (const Bucket of [archiveBucket, 'rekindle-velero-dr']) await s3.send(new CreateBucketCommand({ Bucket }));
  await installAddOns(production, 'rekindle-velero');
  const restores = ['namespace-restore', 'namespace-restore-existing'];
  const features = [
    'velero',
    'volume-rebind',
    'cluster-backup',
    'cluster-recovery',
    'recovery-drill-source',
    ...restores,
  ];
  await configureRekindle(describeClusters(), features);
  await stopWorker();
  await startWorker();
  await db.create({ instances: 3, postgresql: { synchronous: { method: 'any', number: 1 } } }, { archives: true });
}, 20 * 60_000);

afterAll(stopWorker);

const showJson = async (...args: string[]) =>
  JSON.parse(await rekindle([...args, '-o', 'json'], { exitCodes: [0, 2, 3, 4, 5, 6] }));

/** Runs the command, and approves its plan. `meanwhile` runs once it is approved. */
async function recover(command: readonly string[], meanwhile = async (_workflowId: string) => {}) {
  const planned = await showJson(...command, '-c', cluster);
  if (planned.report?.result) return planned.report;
  const { workflowId } = planned;
  await rekindle(['approve', workflowId, '--plan', (await showJson('show', workflowId)).plan.hash]);
  await meanwhile(workflowId);
  const { report } = await showJson('watch', workflowId, '--timeout=10m');
  if (!report?.result) throw new Error(`${workflowId} did not finish:\n${await rekindle(['show', workflowId])}`);
  return report;
}

const rebind = (pvc: string, flags = [], { namespace } = db, meanwhile = undefined) =>
  recover(['recover', 'pvc', pvc, '-n', namespace, ...flags], meanwhile);

/** The worker is killed in each of the activities, after its effect and before Temporal knows of it. */
const rebindWithCrashes = (activities: readonly string[], pvc: string, flags = [], meanwhile = undefined) =>
  withCrashes({ workflowId: `volume-rebind/${cluster}/shop/${pvc}`, point: 'effect', activities }, () =>
    rebind(pvc, flags, db, meanwhile),
  );

async function expectSameOnAll(database: PostgresCluster, contents: string, instances = 3) {
  const pods = await database.listInstances();
  expect(pods).toHaveLength(instances);
  for (const pod of pods) await expect.poll(() => database.getContents(pod)).toBe(contents);
  expect(await database.get('.metadata.annotations')).not.toMatch(
    /reconciliationLoop|fencedInstances|rekindle.io\/hold/,
  );
}

async function listArchive() {
  const { Contents = [] } = await s3.send(new ListObjectsV2Command({ Bucket: archiveBucket }));
  return Contents.map(({ Key, ETag, LastModified }) => `${Key} ${ETag} ${LastModified.toISOString()}`);
}

/** No object is replaced, and the new ones are as many as production has archived. */
async function expectArchiveUnchanged(act: () => Promise<void>) {
  const countArchived = async () => Number(await db.sql('select archived_count from pg_stat_archiver'));
  await db.archiveWal();
  const [before, archived] = [await listArchive(), await countArchived()];
  await act();
  await db.archiveWal();
  const after = await listArchive();
  expect(after).toEqual(expect.arrayContaining(before));
  expect(after.length - before.length).toBe((await countArchived()) - archived);
}

test.each(['replica', 'primary'])(
  'a lost %s is rebuilt from its peers, and no acknowledged row is lost',
  async (role) => {
    const primary = await db.getPrimary();
    const member = role === 'primary' ? primary : (await db.listInstances()).find((name) => name !== primary);
    const volumeId = await db.getVolumeId(member);
    await createSnapshot(volumeId);
    await deleteVolume(volumeId);

    const report = await (role === 'primary' ? rebindWithCrashes(struckInLab.peers, member) : rebind(member));

    expectRecovered(report);
    expect(report.plan.summary).toContain(`Rebuild ${member} `);
    expect(report.evidence.map(({ detail }) => detail).join()).toContain('caught up');
    expect(await db.listMissing(await db.listAcknowledged())).toEqual([]);
    await expectSameOnAll(db, await db.getContents());
    expect((await db.getPrimary()) === primary).toBe(role === 'replica');
    expect((await rebind(member)).result.status).toBe('nothing-to-do');
  },
);

test('backups and readiness show the recovery window', async () => {
  const [listed] = (await showJson('backups', '-c', cluster, '-n', 'shop')).clusters;
  expect(listed.archives).toMatchObject([{ name: 'db', path: 's3://wal-archive/shop/db', problem: null }]);
  const [ready] = (await showJson('readiness', '-c', cluster)).clusters;
  expect(ready.archives).toMatchObject([{ state: 'ok', detail: expect.stringContaining('recoverable from') }]);
});

test('the state one second before a dropped table comes back, with rows that are newer than any snapshot', async () => {
  await db.sql('create table invoices as select generate_series(1, 500) id');
  await db.addRows(100);
  const [contents, acknowledged] = [await db.getContents(), await db.listAcknowledged()];
  await sleep(2_000);
  const second = 'to_char(clock_timestamp() - interval \'1 second\', \'YYYY-MM-DD"T"HH24:MI:SS"Z"\')';
  const asOf = await db.sql(`drop table invoices; select ${second}`);

  const report = await rebindWithCrashes(struckInLab.archive, await db.getPrimary(), ['--as-of', asOf]);

  expectRecovered(report);
  expect(report.result.notes.join()).toContain('point the applications at Service db-r1-rw');
  const recovered = new PostgresCluster('shop', 'db-r1');
  expect(await recovered.sql('select count(*) from invoices')).toBe('500');
  await expectSameOnAll(recovered, contents);
  expect(await recovered.listMissing(acknowledged)).toEqual([]);
  expect(await db.sql("select to_regclass('invoices') is null")).toBe('t');
  await recovered.archiveWal();
  expect((await listArchive()).join()).toMatch(/shop\/db-r1-\w{8}\/wals/);
  // The printed switch-over, and back.
  await recovered.restartClient();
  expect(await recovered.listMissing(await recovered.listAcknowledged())).toEqual([]);
  await db.restartClient();
  await db.kubectl('delete', 'clusters.postgresql.cnpg.io', 'db-r1', '--cascade=foreground');
});

test('a cancel deletes the new Cluster', async () => {
  const listClusters = () => db.kubectl('get', 'clusters.postgresql.cnpg.io', '-o', 'name');
  const [before, asOf] = [await listClusters(), new Date().toISOString()];

  const report = await rebindWithCrashes(
    struckInLab.cancelled,
    await db.getPrimary(),
    ['--as-of', asOf],
    async (workflowId) => {
      await until('the new Cluster', async () => (await listClusters()) !== before);
      await rekindle(['cancel', workflowId]);
    },
  );

  expect(report.result.status).toBe('cancelled');
  expect(await listClusters()).toBe(before);
});

test('all volumes lost: one snapshot and the archive bring back every archived row', async () => {
  const pvcs = await db.listInstances();
  const volumeIds = await Promise.all(pvcs.map((pvc) => db.getVolumeId(pvc)));
  await createSnapshot(await db.getVolumeId(await db.getPrimary()));
  await db.addRows(200);
  const [contents, acknowledged] = [await db.getContents(), await db.listAcknowledged()];
  await db.archiveWal();
  await Promise.all(volumeIds.map(deleteVolume));

  const report = await rebindWithCrashes(struckInLab.snapshot, pvcs[0]);

  expectRecovered(report);
  expect(JSON.stringify(report.evidence)).toContain('the archive has no later WAL');
  await expectSameOnAll(db, contents);
  expect(await db.listMissing(acknowledged)).toEqual([]);
  await db.listAcknowledged();
  // Its log has the rows that were never archived, which later tests must not expect.
  await db.restartClient();
});

describe('from a Velero backup', () => {
  let saved = '';

  beforeAll(async () => {
    saved = await db.getContents();
    expectRecovered(await recover(['start', 'cluster-backup', '--wait']));
    await db.addRows(50);
  });

  test('a copy runs, and writes nothing to the archive', async () => {
    const copy = new PostgresCluster('shop-copy');
    await expectArchiveUnchanged(async () => {
      expectRecovered(await recover(['recover', 'namespace', 'shop', '--namespace-mapping', `shop=${copy.namespace}`]));
      await expectSameOnAll(copy, saved);
      expect(await copy.listMissing(await copy.listAcknowledged())).toEqual([]);
      await copy.sql('select pg_switch_wal()');
      await copy.delete();
    });
  });

  test('a drill checks the database, and writes nothing to the archive', async () => {
    await createDrillCluster('rekindle-velero-dr');
    await apply(null, [storageClass], drillCluster);
    await expectArchiveUnchanged(async () => {
      const report = await recover(['start', 'recovery-drill', '--drill-cluster', 'dr', '--wait']);
      expectRecovered(report);
      expect(report.evidence).toContainEqual(expect.objectContaining({ claim: 'consistent', outcome: 'proved' }));
    });
    expect(await kubectl(['get', 'clusters.postgresql.cnpg.io', '-A', '-o', 'name'], {}, drillCluster)).toBe('');
  });

  test.each(['is retained', 'was replaced, and is retained with old data'])(
    "a deleted namespace comes back with its newest rows if the volume of the backup's primary %s",
    async (fate) => {
      const getPassword = () => db.get('.data.password', 'secret/db-app');
      const pv = await db.get('.spec.volumeName', `pvc/${await db.getPrimary()}`);
      await db.kubectl('patch', 'pv', pv, '-p', JSON.stringify({ spec: { persistentVolumeReclaimPolicy: 'Retain' } }));
      if (fate !== 'is retained') expectRecovered(await rebind(await db.getPrimary(), ['--force']));
      await db.addRows(10);
      const [contents, password, acknowledged] = [
        await db.getContents(),
        await getPassword(),
        await db.listAcknowledged(),
      ];
      await db.archiveWal();
      await db.delete();

      const report = await recover(['recover', 'namespace', 'shop']);

      expectRecovered(report);
      expect(report.evidence.map(({ claim }) => claim)).toContain('consistent');
      expect(report.evidence.map(({ detail }) => detail).join()).toContain('caught up');
      expect(report.plan.approvalBecause).toContain(fate === 'is retained' ? pv : 'from WAL archive');
      await expectSameOnAll(db, contents);
      expect([await getPassword(), await db.listMissing(acknowledged)]).toEqual([password, []]);
      await db.listAcknowledged();
      await db.archiveWal();
    },
  );
});

test('backups and readiness report broken archiving', async () => {
  const patch = { spec: { configuration: { endpointURL: 'http://127.0.0.1:9' } } };
  await db.kubectl('patch', 'objectstore', 'store', '--type=merge', '-p', JSON.stringify(patch));
  // The plugin caches its ObjectStore, so the first segment may still be archived.
  const getArchiving = () => db.get('.status.conditions[?(@.type=="ContinuousArchiving")].status');
  await expect.poll(() => db.sql('select pg_switch_wal()').then(getArchiving), { interval: 10_000 }).toBe('False');

  expect(await rekindle(['backups', '-c', cluster, '-n', 'shop'])).toMatch(
    /WAL archive of shop\/db .*archiving fails/s,
  );
  const [ready] = (await showJson('readiness', '-c', cluster)).clusters;
  expect(ready.archives).toMatchObject([{ state: 'gap', detail: expect.stringContaining('archiving fails') }]);
});

test('a second restore from that backup names the archive path that it lacks', async () => {
  const serverName = await db.get('.spec.plugins[0].parameters.serverName');
  await db.delete();

  const { plan } = await recover(['recover', 'namespace', 'shop', '--dry-run']);

  expect(plan.approvalBecause).toContain(`gave it the serverName ${serverName}`);
});

test('a replay that stops at an unreadable segment is partial, and its advice brings the later rows back', async () => {
  const single = new PostgresCluster('single');
  await single.create({ instances: 1 }, { archives: true });
  const volumeId = await single.getVolumeId('db-1');
  await createSnapshot(volumeId);
  await single.archiveWal();
  await single.addRows(20);
  const contents = await single.getContents();
  await single.archiveWal();
  const Key = (await listArchive()).findLast((one) => one.startsWith('single/db/wals/')).split(' ')[0];
  const segment = { Bucket: archiveBucket, Key };
  const intact = await (await s3.send(new GetObjectCommand(segment))).Body.transformToByteArray();
  await s3.send(new PutObjectCommand({ ...segment, Body: 'damaged' }));
  await deleteVolume(volumeId);

  const { result } = await rebind('db-1', [], single);

  expect(result).toMatchObject({
    status: 'partial',
    problems: [{ message: expect.stringContaining('cannot be read') }],
  });
  await s3.send(new PutObjectCommand({ ...segment, Body: intact }));
  const later = new PostgresCluster('single', 'later');
  await later.createFromArchive('db', { targetTLI: /targetTLI: "(\d+)"/.exec(result.problems[0].next)[1] });
  expect(await later.getContents()).toBe(contents);
  await single.delete();
});

test('without an archive, asOf takes all members back to the snapshots of one, with its WAL volume', async () => {
  const plain = new PostgresCluster('plain');
  await plain.create({ instances: 2, walStorage: { size: '1Gi' } }, { archives: false });
  const [primary, contents] = [await plain.getPrimary(), await plain.getContents()];
  for (const pvc of [primary, `${primary}-wal`]) await createSnapshot(await plain.getVolumeId(pvc));
  await sleep(1_000);
  const asOf = new Date().toISOString();
  await plain.sql('delete from orders');

  expectRecovered(await rebind('db-2', ['--as-of', asOf], plain));

  await expectSameOnAll(plain, contents, 2);
  await plain.delete();
});
