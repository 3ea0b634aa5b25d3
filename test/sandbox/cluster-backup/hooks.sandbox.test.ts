/** Runs the hooks of docs/backup-hooks.md in the pods of real servers, as Velero does. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { query } from '../../../sandbox/controllers/postgres/wire.ts';
import { ensurePart } from '../../../sandbox/parts/ensure-part.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { deployServer, fillSql, sqlQuery } from '../../../sandbox/seed/servers.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { makeUnique } from '../../apps/installation.ts';
import { readRepositoryFile } from '../../unit/architecture/source-file.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const [sandbox, namespace] = [sharedSandbox(), makeUnique('hooks')];
const examples = readRepositoryFile('docs/backup-hooks.md').matchAll(/^```yaml\n(.*?)^```/gms);
const [postgresql, mysql] = [...examples].map(([, text]) => parse(text));
let access: ClusterAccess;

beforeAll(async () => {
  access = await openCluster(sandbox.context);
  await deployDatabase(access, { namespace, snapshot: 'none' });
});
afterAll(() => removeNamespace(access, namespace));

async function expectBlockedBetweenHooks(annotations, pod, write, timeout) {
  const { path: kubectl } = await ensurePart('kubectl');
  const runHook = (phase) =>
    promisify(execFile)(
      kubectl,
      ['-n', namespace, 'exec', pod, '--', ...JSON.parse(annotations[`${phase}.hook.backup.velero.io/command`])],
      { env: { ...process.env, ...sandbox.env } },
    );
  await runHook('pre');
  await expect(write()).rejects.toThrow(timeout);
  await runHook('post');
  await write();
}

it('PostgreSQL accepts no write between its hooks', async () => {
  const address = podDatabase(sandbox.context, { cluster: 'prod', namespace, name: 'db-0' });
  const write = () => query(address, "SET lock_timeout = '3s'; DELETE FROM orders WHERE id = 1");
  await expectBlockedBetweenHooks(postgresql, 'db-0', write, /lock timeout/);
});

it('MySQL accepts no write between its hooks', { timeout: 600_000 }, async () => {
  const server = await deployServer(access, { namespace, name: 'mysql' });
  await fillSql(access, server, 10);
  const write = () => sqlQuery(access, server, 'SET lock_wait_timeout = 3; DELETE FROM shop.orders WHERE id = 1');
  await expectBlockedBetweenHooks(mysql, server.pod, write, /Lock wait timeout/);
});
