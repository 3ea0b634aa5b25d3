/** A MongoDB on a volume's directory, whose root user is made as the official image makes it. */
import { execFile } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { currentWriter, type VolumeWriter } from '../kubelet/volume-writer.ts';
import { killServer, socketDirectory } from '../postgres/postgres-server.ts';
import { acceptanceOf } from './acceptance-of.ts';
import { programEnvironment } from './installed-libraries.ts';
import type { ServerKind, ServerPlace } from './server-kind.ts';
import { spawnServer } from './spawn-server.ts';

const run = promisify(execFile);
const containerPort = 27_017;

/** The user is there already when the volume is an old one. */
const makeRoot = `
  const { MONGO_INITDB_ROOT_USERNAME: user, MONGO_INITDB_ROOT_PASSWORD: pwd } = process.env;
  try { db.getSiblingDB('admin').createUser({ user, pwd, roles: ['root'] }); } catch (error) {
    if (!/requires authentication|already exists/.test(error.message)) throw error;
  }`;

export function mongodbKind(
  place: ServerPlace,
  locate: () => Promise<string>,
  locateShell: () => Promise<string>,
  freePort: (owner: string) => Promise<number>,
): ServerKind {
  const credentials = new Map<string, Readonly<Record<string, string>>>();
  return {
    title: 'MongoDB',

    async start({ directory, cluster, pod, environment }) {
      const [prefix, shell] = [await locate(), await locateShell()];
      const sockets = socketDirectory(directory);
      const scratch = join(sockets, 'tmp');
      credentials.set(pod.uid, environment);
      const found = (writer: VolumeWriter) => ({
        writer,
        environment: {
          // The shell is a program of Node, and keeps its settings at home.
          PATH: [dirname(shell), dirname(process.execPath), programEnvironment(prefix).PATH].join(delimiter),
          HOME: scratch,
          MONGOSH_FORCE_DISABLE_TELEMETRY_FOR_TESTING: '1',
          TMPDIR: scratch,
          MONGODB_PORT_NUMBER: `${writer.port}`,
        },
        ports: { [containerPort]: writer.port ?? 0 },
      });
      const running = currentWriter(directory);
      if (running?.pod.uid === pod.uid) return found(running);
      await killServer(directory);
      const data = join(directory, 'mongodb');
      for (const needed of [data, scratch]) mkdirSync(needed, { recursive: true });
      const port = await freePort(`mongodb ${cluster}/${pod.namespace}/${pod.name}`);
      const args = [
        ...['--dbpath', data, '--port', `${port}`, '--bind_ip', '127.0.0.1', '--nounixsocket'],
        ...['--wiredTigerCacheSizeGB', '0.25', '--setParameter', 'diagnosticDataCollectionEnabled=false'],
        ...(environment.MONGO_INITDB_ROOT_PASSWORD === undefined ? [] : ['--auth']),
      ];
      const about = { kind: 'mongodb', cluster, pod, socketDirectory: sockets, port } as const;
      const program = { command: join(prefix, 'bin', 'mongod'), args, environment: programEnvironment(prefix) };
      return found(await spawnServer(place, directory, about, program));
    },

    accepts: ({ writer }) => acceptanceOf(writer.port ?? 0),

    async prepare({ writer, environment }) {
      const own = credentials.get(writer.pod.uid) ?? {};
      if (own.MONGO_INITDB_ROOT_PASSWORD === undefined) return;
      const args = ['--quiet', '--norc', '--port', `${writer.port}`, '--eval', makeRoot];
      await run('mongosh', args, { env: { ...environment, ...own } });
    },
  };
}
