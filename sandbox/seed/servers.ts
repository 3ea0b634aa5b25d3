/** Real servers beside PostgreSQL, for checks of their data: each in a pod, with content that a check can count. */
import { execFile } from 'node:child_process';
import { connect } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { programEnvironment } from '../controllers/servers/installed-libraries.ts';
import { inheritedEnvironment } from '../environment.ts';
import { ensurePart } from '../parts/ensure-part.ts';
import type { ClusterAccess } from './cluster-access.ts';
import { podServer } from './pod-database.ts';
import { type ServerName, serverObjects } from './server-objects.ts';
import { readyPods } from './wait-for-workload.ts';

export interface DeployedServer {
  readonly name: ServerName;
  readonly namespace: string;
  readonly pod: string;
  readonly claim: string;
}

export interface ServerOptions {
  readonly namespace: string;
  readonly name: ServerName;
  /** Default `sandbox-only`. */
  readonly password?: string;
}

/** Returns once the pod is ready. The namespace must exist; the server starts empty. */
export async function deployServer(access: ClusterAccess, options: ServerOptions): Promise<DeployedServer> {
  const { namespace, name, password = 'sandbox-only' } = options;
  const { api, context } = access;
  // Fetched here, where the progress of it is seen.
  if (name !== 'web') await ensurePart(name, context.report);
  if (name === 'mongodb') await ensurePart('mongosh', context.report);
  for (const { resource, object } of serverObjects(namespace, name, password)) await api.ensure(resource, object);
  await readyPods(api, namespace, name);
  return { name, namespace, pod: `${name}-0`, claim: `data-${name}-0` };
}

/** Runs statements as root of a pod's MariaDB or MySQL and gives what they answer, tab-separated. */
export async function sqlQuery(
  { context, cluster }: ClusterAccess,
  { namespace, pod }: Pick<DeployedServer, 'namespace' | 'pod'>,
  statements: string,
  password = 'sandbox-only',
): Promise<string> {
  const server = podServer(context, { cluster, namespace, name: pod });
  if (server?.kind !== 'mariadb' && server?.kind !== 'mysql')
    throw new Error(`no MariaDB and no MySQL runs for pod ${namespace}/${pod}`);
  const { path } = await ensurePart(server.kind, context.report);
  const env = { ...programEnvironment(path), MYSQL_PWD: password };
  const socket = join(server.socketDirectory, 'mysqld.sock');
  const args = ['--no-defaults', '--user=root', `--socket=${socket}`, '--batch', '--skip-column-names'];
  return new Promise((resolve, reject) => {
    const child = execFile(join(path, 'bin', server.kind), args, { env }, (error, stdout) => {
      if (error) reject(error);
      else resolve(stdout);
    });
    child.stdin?.end(statements);
  });
}

/** A table `orders` in the database `shop`, with that many rows, and one of MyISAM. */
export async function fillSql(access: ClusterAccess, server: DeployedServer, rows: number, password?: string) {
  const orders = Array.from(
    { length: rows },
    (_, id) => `(${id}, 'customer-${id % 97}-${'x'.repeat(40)}', ${(id * 7_919) % 100_000})`,
  );
  await sqlQuery(
    access,
    server,
    `CREATE DATABASE IF NOT EXISTS shop;
     DROP TABLE IF EXISTS shop.orders, shop.visits;
     CREATE TABLE shop.orders (id int PRIMARY KEY, customer varchar(80) NOT NULL, cents int NOT NULL, KEY (customer));
     INSERT INTO shop.orders VALUES ${orders.join(', ')};
     CREATE TABLE shop.visits (id int PRIMARY KEY) ENGINE=MyISAM;
     INSERT INTO shop.visits VALUES (1), (2), (3);`,
    password,
  );
}

/** A collection `orders` in the database `shop`, with that many documents. */
export function fillMongodb(access: ClusterAccess, server: DeployedServer, count: number, password?: string) {
  const documents = `[...Array(${Math.trunc(count)}).keys()].map((_id) => ({ _id }))`;
  // Otherwise a snapshot that follows at once may lack them.
  const insert = `db.getSiblingDB('shop').orders.insertMany(${documents}, { writeConcern: { j: true } })`;
  return mongodbScript(access, server, insert, password);
}

/** Runs a script of MongoDB's shell as root. */
export async function mongodbScript(
  { context, cluster }: ClusterAccess,
  { namespace, pod }: DeployedServer,
  script: string,
  password = 'sandbox-only',
): Promise<void> {
  const port = podServer(context, { cluster, namespace, name: pod })?.port;
  if (port === undefined) throw new Error(`no MongoDB runs for pod ${namespace}/${pod}`);
  const { path } = await ensurePart('mongosh', context.report);
  const whole = `db.getSiblingDB('admin').auth('root', process.env.PASSWORD); ${script};`;
  const env = { ...inheritedEnvironment(), HOME: context.dir, PASSWORD: password };
  await promisify(execFile)(path, ['--quiet', '--norc', '--port', `${port}`, '--eval', whole], { env });
}

/** Sends commands to a pod's Redis, one a line, and gives its answers as they came. */
export async function redisCommands(
  { context, cluster }: ClusterAccess,
  { namespace, pod }: Pick<DeployedServer, 'namespace' | 'pod'>,
  commands: readonly string[],
  password = 'sandbox-only',
): Promise<string> {
  const port = podServer(context, { cluster, namespace, name: pod })?.port;
  if (port === undefined) throw new Error(`no Redis runs for pod ${namespace}/${pod}`);
  return new Promise((resolve, reject) => {
    const socket = connect(port, '127.0.0.1');
    let answer = '';
    socket.on('data', (chunk) => {
      answer += chunk.toString();
    });
    socket.once('error', reject);
    socket.once('close', () => resolve(answer));
    socket.write(`${[`AUTH ${password}`, ...commands, 'QUIT'].join('\r\n')}\r\n`);
  });
}
