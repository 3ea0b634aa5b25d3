/** Writes and reads an application's data: a file on every volume, and rows in every database. */

import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { promisify } from 'node:util';
import { databaseAnnotation, primaryAnnotation } from '../../sandbox/cluster/kwok-stages.ts';
import { resources } from '../../sandbox/controllers/kubernetes/resource.ts';
import { dataDirectory } from '../../sandbox/controllers/postgres/postgres-server.ts';
import { waitFor } from '../../sandbox/processes/wait-for.ts';
import { boundVolume } from '../../sandbox/seed/bound-volume.ts';
import { type Installation, makeUnique, patience } from './installation.ts';

const sqlRead = 'select id from orders order by id';
const sqlWrite = (id) => `create table if not exists orders (id text); insert into orders values ('${id}')`;

const createMysql = (program) => ({
  client: `MYSQL_PWD=\${MARIADB_ROOT_PASSWORD:-$MYSQL_ROOT_PASSWORD} ${program} -uroot -N -e "create database if not exists shop; use shop; $1"`,
  read: sqlRead,
  write: sqlWrite,
});

const engines = {
  postgresql: { client: 'psql -XqAt -c "$1"', read: sqlRead, write: sqlWrite },
  mysql: createMysql('mysql'),
  mariadb: createMysql('mariadb'),
  redis: {
    client: '[ -z "$REDIS_PASSWORD" ] || export REDISCLI_AUTH="$REDIS_PASSWORD"; redis-cli -e -p $REDIS_PORT_NUMBER $1',
    read: 'lrange orders 0 -1',
    write: (id) => `rpush orders ${id}`,
  },
  mongodb: {
    client: `[ -z "$MONGO_INITDB_ROOT_PASSWORD" ] || set -- "$1" -u "$MONGO_INITDB_ROOT_USERNAME" -p "$MONGO_INITDB_ROOT_PASSWORD" --authenticationDatabase admin
      mongosh --quiet --port $MONGODB_PORT_NUMBER shop --eval "$@"`,
    read: "db.orders.distinct('_id').join(' ')",
    write: (id) => `db.orders.insertOne({ _id: '${id}' }, { writeConcern: { j: true } })`,
  },
};

/** The bound PVCs: primaries first, then other databases. */
export async function listVolumes(installation: Installation) {
  const { access, namespace } = installation;
  const pods = (await installation.list(resources.pods)).filter(({ metadata }) => !metadata.deletionTimestamp);
  const getFirstPvc = ({ spec }) =>
    spec.volumes?.find((one) => one.persistentVolumeClaim)?.persistentVolumeClaim.claimName;
  const volumes = [];
  for (const { metadata } of await installation.list(resources.claims)) {
    const bound = await boundVolume(access.api, namespace, metadata.name);
    if (bound === undefined) continue;
    const pod = pods.find((one) => getFirstPvc(one) === metadata.name)?.metadata;
    const primary = pod?.annotations?.[primaryAnnotation];
    volumes.push({
      pvc: metadata.name,
      bound,
      file: access.context.path('volumes', bound.handle, 'mark'),
      pod: pod?.name,
      engine: engines[pod?.annotations?.[databaseAnnotation]],
      primary,
      isReplica: primary !== undefined && primary !== pod.name,
    });
  }
  const rank = ({ engine, primary, isReplica }) => (engine && !isReplica ? 1 + Number(primary !== undefined) : 0);
  return volumes.sort((one, other) => rank(other) - rank(one));
}

/** Runs the engine's client with the variables that `kubectl exec` would have. */
async function query({ access, namespace }: Installation, { pod, engine }, statement: string) {
  const { spec } = await access.api.get(resources.execs, { namespace, name: pod });
  const env = Object.fromEntries(spec.execs[0].local.envs.map(({ name, value = '' }) => [name, value]));
  const { stdout } = await promisify(execFile)('/bin/sh', ['-c', engine.client, 'sh', statement], {
    env,
    timeout: 90_000,
  });
  return stdout.trim().replaceAll('\n', ' ');
}

export const readFile = ({ file }) => (existsSync(file) ? readFileSync(file, 'utf8') : 'no file');

/** By PVC. */
export async function readData(installation: Installation): Promise<Record<string, { file: string; rows?: string }>> {
  const data = {};
  for (const volume of await listVolumes(installation)) {
    const rows =
      volume.engine &&
      (await query(installation, volume, volume.engine.read).catch(
        (error) => `unreadable: ${error.stderr ?? error.message}`,
      ));
    data[volume.pvc] = { file: readFile(volume), rows };
  }
  return data;
}

/** Returns all data once the replicas have the new row too. */
export async function writeData(installation: Installation, word: string) {
  const id = makeUnique(word);
  for (const volume of await listVolumes(installation)) {
    // A primary and its replicas hold the same data.
    writeFileSync(volume.file, `${volume.primary ?? volume.pvc} ${id}`);
    if (volume.engine && !volume.isReplica) await query(installation, volume, volume.engine.write(id));
  }
  const readReplicated = async () => {
    const data = await readData(installation);
    return Object.values(data).every(({ rows }) => rows?.includes(id) ?? true) && data;
  };
  return waitFor(`row ${id} on every server`, readReplicated, { ...patience, timeoutMs: 90_000 });
}

/** The sandbox's PostgreSQL ignores PGDATA. This links that path to its files, in each snapshot. */
export async function linkDataDirectories(installation: Installation) {
  const { api, cloud, context } = installation.access;
  for (const { pod, engine, bound } of await listVolumes(installation)) {
    if (engine !== engines.postgresql) continue;
    const { spec } = await api.get(resources.pods, { namespace: installation.namespace, name: pod });
    const [{ env = [], volumeMounts }] = spec.containers;
    const named = env.find(({ name }) => name === 'PGDATA')?.value;
    const mount = volumeMounts.find(({ mountPath }) => named?.startsWith(`${mountPath}/`));
    if (mount === undefined) continue;
    for (const { SnapshotId } of await cloud.snapshots({ 'volume-id': bound.handle })) {
      const root = context.path('snapshots', SnapshotId);
      const link = join(root, mount.subPath ?? '', relative(mount.mountPath, named));
      if (existsSync(link)) continue;
      mkdirSync(dirname(link), { recursive: true });
      symlinkSync(relative(dirname(link), dataDirectory(root)), link);
    }
  }
}
