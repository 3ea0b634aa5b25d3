/** A PostgreSQL with a table of any size. Its first pages have rows, and the rest are valid, empty pages in sparse files. */
import { chownSync, closeSync, ftruncateSync, openSync, statSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { dataDirectory } from '../../sandbox/controllers/postgres/postgres-server.ts';
import { query } from '../../sandbox/controllers/postgres/wire.ts';
import { boundVolume } from '../../sandbox/seed/bound-volume.ts';
import type { ClusterAccess } from '../../sandbox/seed/cluster-access.ts';
import { podDatabase, podServer } from '../../sandbox/seed/pod-database.ts';
import { snapshotVolume } from '../../sandbox/seed/workloads.ts';
import { databaseWorld } from './claim-world.ts';

const [pageBytes, segmentBytes] = [8_192, 1024 ** 3];

/** One row on each page. */
export const createHistory = (pages: number) =>
  `create table history with (fillfactor = 10, autovacuum_enabled = off) as select n, repeat('x', 800) as note from generate_series(1, ${pages}) n`;

export function extendTable(file: string, gibibytes: number): void {
  const { uid, gid } = statSync(file);
  for (let segment = 0; segment < gibibytes; segment += 1) {
    const path = segment === 0 ? file : `${file}.${segment}`;
    const handle = openSync(path, 'a', 0o600);
    ftruncateSync(handle, segmentBytes);
    closeSync(handle);
    chownSync(path, uid, gid);
  }
}

export function damagePage(file: string, page: number): void {
  const handle = openSync(file, 'r+');
  writeSync(handle, 'garbage '.repeat(8), page * pageBytes);
  closeSync(handle);
}

export async function largeDatabaseWorld(access: ClusterAccess, namespace: string, { sizeGiB = 2, pages = 100 } = {}) {
  const world = await databaseWorld(access, namespace, { size: `${sizeGiB}Gi`, snapshot: 'none' });
  const pod = { cluster: 'prod', namespace, name: 'db-0' };
  const sql = (text: string) => query(podDatabase(access.context, pod), text);
  for (const statement of [createHistory(pages), 'vacuum freeze history', 'checkpoint']) await sql(statement);
  const [[path]] = await sql("select pg_relation_filepath('history')");
  const file = join(dataDirectory(podServer(access.context, pod).directory), path);
  extendTable(file, sizeGiB);
  const getVolumeId = async () => (await boundVolume(access.api, namespace, world.claim)).handle;
  const snapshot = async () => snapshotVolume(access, namespace, world.claim, await getVolumeId());
  return { ...world, file, sql, getVolumeId, snapshot };
}
