/** A restore test beside a PostgreSQL that archives its WAL and has a replica, under writes. The network plugin enforces no NetworkPolicy. */
import { truncateSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { DescribeVolumesCommand } from '@aws-sdk/client-ec2';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { expandFeatures } from '../../contracts/features.ts';
import { getCopyPod, getScratchNamespace } from '../../contracts/restore-test.ts';
import { Database } from './lab/database.ts';
import { ec2 } from './lab/ec2-hardware.ts';
import { postgresImage } from './lab/images.ts';
import { kubectl } from './lab/kubernetes.ts';
import { lab, labSource } from './lab/layout.ts';
import { configureRekindle, describeInventory, helm, recover, startWorker, stopWorker } from './lab/rekindle.ts';
import { expectRecovered } from './lab/reports.ts';
import { createSnapshot, until } from './lab/volumes.ts';

const [primary, replica] = ['primary', 'replica'].map((role) => new Database('tested', `ledger-${role}-0`));
/** Records each archived segment with its sender's address. Any pod can reach it. */
const archive = new Database('tested-archive');
const features = [...expandFeatures(['restore-test'])];
let isWriting = true;
let writes = Promise.resolve();

/** As Bitnami's chart and image run it. A mounted file replaces its nss_wrapper, which names the user. */
const bitnamiPod = {
  securityContext: { fsGroup: 1001 },
  volumes: [{ name: 'scratch', emptyDir: {} }],
  initContainers: [
    {
      ...{ name: 'name-user', image: postgresImage, volumeMounts: [{ name: 'scratch', mountPath: '/scratch' }] },
      command: ['sh', '-c', 'echo postgres:x:1001:1001::/tmp:/bin/false > /scratch/passwd'],
    },
  ],
  containers: [
    {
      ...{ name: 'postgresql', image: postgresImage },
      command: [
        ...['sh', '-ec'],
        'initdb -U postgres; mv $PGDATA/*.conf /tmp; sync; exec postgres -c config_file=/tmp/postgresql.conf -c hba_file=/tmp/pg_hba.conf -k /tmp',
      ],
      env: Object.entries({
        POSTGRESQL_VOLUME_DIR: '/bitnami/postgresql',
        PGDATA: '/bitnami/postgresql/data',
        PGHOST: '/tmp',
      }).map(([name, value]) => ({ name, value })),
      readinessProbe: { exec: { command: ['pg_isready'] }, periodSeconds: 3, timeoutSeconds: 5 },
      securityContext: { runAsUser: 1001, runAsGroup: 1001, readOnlyRootFilesystem: true },
      volumeMounts: [
        { name: 'data', mountPath: '/bitnami/postgresql' },
        { name: 'scratch', mountPath: '/tmp' },
        { name: 'scratch', mountPath: '/etc/passwd', subPath: 'passwd' },
      ],
    },
  ],
};

const getAddress = (database) => database.get(`pod/${database.pod}`, '.status.podIP');
const countArchived = async () => Number(await archive.sql('select count(*) from segments'));

async function startArchiving() {
  await archive.sql('create table segments (name text, sender inet default inet_client_addr())');
  const url = `postgres://postgres:not-a-secret@${await getAddress(archive)}`;
  const command = `psql ${url} -c "insert into segments values (''%f'')"`;
  const settings = { archive_mode: 'always', archive_command: command, archive_timeout: '10', log_connections: 'on' };
  for (const database of [primary, replica]) {
    for (const [name, value] of Object.entries(settings)) await database.sql(`alter system set ${name} = '${value}'`);
    await database.kubectl('delete', 'pod', database.pod);
    await until(`${database.pod} to restart`, async () => (await database.sql('select 1').catch(String)) === '1');
  }
  // After a start, archive_timeout applies only once the checkpointer has woken up.
  await primary.sql('checkpoint');
}

async function keepWriting() {
  for (let id = 50_001; isWriting; id += 1) {
    await primary.sql(`insert into orders values (${id}, 'written during the test')`);
    await sleep(500);
  }
}

beforeAll(async () => {
  await stopWorker();
  await configureRekindle(describeInventory(), features);
  await Promise.all([startWorker(), archive.create('ext4')]);
  const chart = [labSource('ledger-chart'), `--set=image=${postgresImage}`];
  await helm(primary.namespace, ['install', '--create-namespace', 'ledger', ...chart]);
  await primary.fill();
  await startArchiving();
  writes = keepWriting();
  await until('an archived segment', async () => (await countArchived()) > 0);
});

afterAll(async () => {
  isWriting = false;
  await writes;
  await Promise.all([stopWorker(), primary.delete(), archive.delete()]);
  await configureRekindle();
});

async function listVolumesLeft({ recoveryId }) {
  const Filters = [{ Name: 'tag:rekindle.io/recovery', Values: [recoveryId] }];
  const { Volumes = [] } = await ec2.send(new DescribeVolumesCommand({ Filters }));
  return Volumes.filter(({ State }) => State !== 'deleting' && State !== 'deleted');
}

test("the copies of a primary and its replica pass, and production's archive, replication and Services never see them", async () => {
  for (const database of [primary, replica]) await createSnapshot(await database.getVolumeId());

  const report = await recover('restore-test', { namespace: primary.namespace, keepSeconds: 120 });

  expectRecovered(report);
  const scratch = getScratchNamespace(report.recoveryId);
  const copies = [0, 1].map((index) => new Database(scratch, getCopyPod(index)));
  for (const copy of copies) {
    const inPostgres = ['psql', '-d', 'postgres', '-Atc'];
    const count = await copy.kubectl('exec', copy.pod, '--', ...inPostgres, 'select count(*) from orders');
    expect(Number(count)).toBeGreaterThan(50_000);
    // A server that archives would now have a segment to send.
    await copy.sql('select pg_switch_wal()');
  }
  const archived = await countArchived();
  await until('further archived segments', async () => (await countArchived()) > archived + 2);

  const production = await Promise.all([primary, replica].map(getAddress));
  const senders = (await archive.sql('select distinct host(sender) from segments')).split('\n');
  expect(senders.toSorted()).toEqual(production.toSorted());
  expect(await primary.sql('select count(*) from pg_stat_replication')).toBe('1');
  const connections = [...(await primary.kubectl('logs', primary.pod)).matchAll(/received: host=([\d.]+)/g)];
  const endpoints = await kubectl(['get', 'endpointslices', '-A', '-o', 'jsonpath={..addresses[*]}']);
  expect([connections.length > 0, endpoints.split(' ').includes(production[0])]).toEqual([true, true]);
  for (const copy of copies) {
    const address = await getAddress(copy);
    expect(connections.map(([, host]) => host)).not.toContain(address);
    expect(endpoints.split(' ')).not.toContain(address);
    await expect(primary.kubectl('exec', primary.pod, '--', 'pg_isready', '-h', address)).rejects.toThrow();
    // Nothing but its configuration keeps the copy from production.
    await copy.kubectl('exec', copy.pod, '--', 'pg_isready', '-h', production[0]);
  }
  await expect.poll(() => listVolumesLeft(report), { timeout: 300_000, interval: 2_000 }).toEqual([]);
});

test("Bitnami's layout passes: an unnamed user, a group-writable volume, and no configuration in the data directory", async ({
  onTestFinished,
}) => {
  const database = new Database('tested-bitnami');
  onTestFinished(() => database.delete());
  await database.create('ext4', '1Gi', bitnamiPod);
  await createSnapshot(await database.getVolumeId());

  const report = await recover('restore-test', { namespace: database.namespace });

  expectRecovered(report);
  expect(report.evidence[0].detail).toMatch(/PostgreSQL.*50,?000/);
});

async function expectFailure({ namespace, pvc }, reason) {
  const report = await recover('restore-test', { namespace, pvc });
  expect(report.evidence).toMatchObject([{ outcome: 'disproved', detail: expect.stringMatching(reason) }]);
  expect([report.result.status, await listVolumesLeft(report)]).toEqual(['partial', []]);
}

test('a snapshot with corrupt pages fails', async () => {
  await archive.sql('vacuum freeze orders');
  await archive.sql('checkpoint');
  const file = `$PGDATA/${await archive.sql("select pg_relation_filepath('orders')")}`;
  const overwrite = `dd if=/dev/urandom of=${file} bs=8192 seek=100 count=4 conv=notrunc,fsync`;
  await archive.kubectl('exec', archive.pod, '--', 'sh', '-c', overwrite);
  await createSnapshot(await archive.getVolumeId());

  await expectFailure(archive, /invalid page|orders/);
});

test('a snapshot of a blank volume fails', async () => {
  const snapshotId = await createSnapshot(await primary.getVolumeId());
  truncateSync(lab.path('snapshots', snapshotId, 'disk.img'));

  await expectFailure(primary, /holds no database/);
});
