/** Restore tests of real servers, through the CLI. */
import { readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { listRbac } from '../../../config/rbac.ts';
import { applyObjects } from '../../../sandbox/cluster/apply-objects.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { dataDirectory } from '../../../sandbox/controllers/postgres/postgres-server.ts';
import { query } from '../../../sandbox/controllers/postgres/wire.ts';
import { deployLightWorkloads } from '../../../sandbox/seed/light-workloads.ts';
import { readOrders, writeOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { deployServer, fillSql, redisCommands } from '../../../sandbox/seed/servers.ts';
import { deployDatabase, saveClaim } from '../../../sandbox/seed/workloads.ts';
import { type Ground, openGround } from '../../apps/ground.ts';
import { makeUnique } from '../../apps/installation.ts';
import { listLeftovers, runPrinted } from '../../worlds/restore-test-world.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const patience = { timeout: 180_000, interval: 500 };
const namespaces: string[] = [];
let ground: Ground;

beforeAll(async () => {
  ground = await openGround(sandbox);
  await applyObjects(sandbox.kubeconfigPath, 'prod', listRbac(['restore-test'], null));
});
afterAll(() => Promise.all([ground.close(), ...namespaces.map((name) => removeNamespace(ground.prod, name))]));

function nameNamespace() {
  namespaces.push(makeUnique('tested'));
  return namespaces.at(-1);
}

const database = (namespace) => podDatabase(sandbox.context, { cluster: 'prod', namespace, name: 'db-0' });

async function takeSnapshot(namespace, pvc = 'data-db-0') {
  // EC2 reports whole seconds.
  await sleep(1100);
  const { snapshot } = await saveClaim(ground.prod, namespace, pvc, 'ec2');
  return sandbox.context.path('snapshots', snapshot);
}

async function testRestore(namespace, ...more) {
  const { status, result, report } = await ground.recover('test-restore', '-c', 'prod', '-n', namespace, ...more);
  const checks = report.evidence.map(({ outcome, target, detail }) => `${outcome} ${target}: ${detail}`).join('\n');
  return { status, notes: result.notes ?? [], checks, listLeft: () => listLeftovers(ground.prod, report.recoveryId) };
}

it('starts MariaDB and Redis, reads another volume, and leaves nothing', { timeout: 600_000 }, async () => {
  const namespace = nameNamespace();
  await deployLightWorkloads(ground.prod, namespace, 1);
  const [mariadb, redis] = await Promise.all(
    ['mariadb', 'redis'].map((name) => deployServer(ground.prod, { namespace, name })),
  );
  await fillSql(ground.prod, mariadb, 100);
  await redisCommands(ground.prod, redis, ['SET basket:1 apples', 'SAVE']);
  await Promise.all([mariadb, redis].map(({ claim }) => takeSnapshot(namespace, claim)));

  const { status, checks, listLeft } = await testRestore(namespace);
  expect(status, checks).toBe('recovered');
  expect(checks).toMatch(/^proved .*data-mariadb-0: .*MariaDB/m);
  expect(checks).toMatch(/^proved .*data-redis-0: .*keys: db0 1/m);
  expect(checks).toMatch(/^proved .*: read [\d.]+ MiB of 1 file/m);
  expect(await listLeft()).toEqual([]);
});

it('fetches a dropped table from a kept copy, which is cut off from production', { timeout: 600_000 }, async () => {
  const namespace = nameNamespace();
  await deployDatabase(ground.prod, { namespace, snapshot: 'none' });
  const run = (statement) => query(database(namespace), statement);
  await run('CREATE TABLE coupons AS SELECT generate_series(1, 40) AS id');
  const settings = { archive_mode: 'on', archive_command: 'cp %p /archive/%f', primary_conninfo: 'host=db' };
  for (const [name, value] of Object.entries(settings)) await run(`ALTER SYSTEM SET ${name} = '${value}'`);
  writeFileSync(join(dataDirectory(await takeSnapshot(namespace)), 'standby.signal'), '');
  await run('DROP TABLE coupons');
  const newer = await writeOrders(database(namespace), 150);

  const { status, checks, notes, listLeft } = await testRestore(namespace, '--as-of', 'now', '--keep', '1m');
  expect(status, checks).toBe('recovered');
  const show = `select current_setting('archive_mode'), current_setting('primary_conninfo'), current_setting('listen_addresses'), pg_is_in_recovery()`;
  const ask = (line) => `${line.replace(' -it', '')} -Atc "${show}"`;
  expect(await runPrinted(sandbox, notes, 'Query', ask)).toBe('off|||f\n');
  await runPrinted(sandbox, notes, 'Dump', (line) => line.replace('DATABASE TABLE', 'postgres coupons'));
  await runPrinted(sandbox, notes, 'Copy', (line) =>
    line.replace('FILE FILE', `${dataDirectory('.')}/PG_VERSION copied`),
  );
  expect(readFileSync(join(sandbox.dir, 'copied'), 'utf8')).toMatch(/^\d+\n$/);
  await runPrinted(
    sandbox,
    [`Load: \`kubectl -n ${namespace} exec db-0 -- psql -U postgres -f $PWD/dump.sql\``],
    'Load',
  );
  expect(await run('SELECT count(*) FROM coupons')).toEqual([['40']]);
  expect(await readOrders(database(namespace))).toEqual(newer);
  await expect.poll(listLeft, patience).toEqual([]);
});

it('fails for a collapse, a corrupt snapshot and an empty one, and a recovery warns', {
  timeout: 900_000,
}, async () => {
  const namespace = nameNamespace();
  await deployDatabase(ground.prod, { namespace, rows: 1000 });
  expect((await testRestore(namespace)).status).toBe('recovered');
  async function expectFailure(reason) {
    const { status, checks, listLeft } = await testRestore(namespace);
    expect(checks).toMatch(reason);
    expect([status, await listLeft()]).toEqual(['partial', []]);
  }

  await query(database(namespace), 'DELETE FROM orders WHERE id > 10');
  await takeSnapshot(namespace);
  await expectFailure(/^disproved .*orders has \d+ of 1,?000 rows/);

  truncateSync(join(dataDirectory(await takeSnapshot(namespace)), 'global', 'pg_control'), 100);
  await expectFailure(/^disproved .*the server does not start/);

  const emptied = await takeSnapshot(namespace);
  for (const name of readdirSync(emptied)) rmSync(join(emptied, name), { recursive: true });
  await expectFailure(/^disproved .*the snapshot holds no database/);

  const rebind = `recover pvc data-db-0 -n ${namespace} -c prod --force --dry-run`;
  const { plan } = await ground.recover(...rebind.split(' '));
  expect(plan.preconditions.filter(({ met }) => !met)).toMatchObject([
    { problem: expect.stringContaining('failed its restore test'), blocking: false },
  ]);
});

it('refuses a namespace without snapshots', async () => {
  const namespace = nameNamespace();
  await ground.prod.api.ensure(resources.namespaces, { metadata: { name: namespace } });
  await deployServer(ground.prod, { namespace, name: 'web' });
  expect(await ground.recover('test-restore', '-c', 'prod', '-n', namespace)).toMatchObject({
    status: 'refused',
    result: { reason: 'no-snapshot' },
  });
});
