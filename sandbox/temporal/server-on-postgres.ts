/** Temporal as it runs in production: the server itself on PostgreSQL, beside the sandbox's development server. It ends with the sandbox. */

import { execFile } from 'node:child_process';
import { chownSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { dynamicConfiguration } from '../../temporal/server-settings.ts';
import type { SandboxContext } from '../context.ts';
import { asUser, databaseUser } from '../controllers/postgres/run-as.ts';
import { ensurePart } from '../parts/ensure-part.ts';
import { ensureProcess, untilServing } from '../processes/detached-process.ts';
import { listens } from '../processes/listens.ts';

const run = promisify(execFile);
const name = 'temporal-server';
const services = ['frontend', 'internal-frontend', 'history', 'matching', 'worker'];
/** Each is a database, and the name of the schema that Temporal's tool has for it. */
const stores = ['temporal', 'visibility'];

/** What a caller must show: a certificate of the authority, and a token that one of the keys has signed. */
export interface ServerSecurity {
  readonly certFile: string;
  readonly keyFile: string;
  readonly clientCaFile: string;
  /** Of a JSON Web Key Set. */
  readonly keysUrl: string;
}

/** Once in a sandbox. Returns the address of the frontend, which has no namespace yet. */
export async function startServerOnPostgres(context: SandboxContext, security?: ServerSecurity): Promise<string> {
  const folder = context.path(name);
  const { path: server } = await ensurePart(name, context.report);
  const database = await startPostgres(context, join(folder, 'pgdata'));
  for (const store of stores) {
    const place = ['--plugin', 'postgres12', '--ep', '127.0.0.1', '-p', `${database}`, '-u', 'temporal', '--db', store];
    const sql = (...args: string[]) => run(join(dirname(server), 'sql'), [...place, ...args]);
    await sql('create');
    await sql('setup-schema', '-v', '0.0');
    await sql('update-schema', '--schema-name', `postgresql/v12/${store}`);
  }
  const rpc: Record<string, object> = {};
  for (const service of services) {
    const grpcPort = await context.state.port(`${name}-${service}`);
    const membershipPort = await context.state.port(`${name}-${service}-membership`);
    rpc[service] = { rpc: { grpcPort, membershipPort, bindOnLocalHost: true } };
  }
  const port = context.state.knownPort(`${name}-frontend`);
  const address = `127.0.0.1:${port}`;
  const dynamicConfigClient = { filepath: join(folder, 'dynamic.yaml'), pollInterval: '60s' };
  writeFileSync(dynamicConfigClient.filepath, JSON.stringify(dynamicConfiguration));
  const config = { ...configuration(address, database, security), services: rpc, dynamicConfigClient };
  writeFileSync(join(folder, 'sandbox.yaml'), JSON.stringify(config));
  const options = ['--root', folder, '--config', '.', '--env', 'sandbox', '--allow-no-auth'];
  const args = [...options, 'start', ...services.flatMap((service) => ['--service', service])];
  await ensureProcess(context, { name, command: server, args });
  await untilServing(context, name, () => listens(port));
  return address;
}

function configuration(address: string, databasePort: number, security: ServerSecurity | undefined) {
  const sql = { pluginName: 'postgres12', connectAddr: `127.0.0.1:${databasePort}`, connectProtocol: 'tcp' };
  const datastore = (databaseName: string) => ({
    sql: { ...sql, databaseName, user: 'temporal', maxConns: 8, maxIdleConns: 8 },
  });
  const active = { enabled: true, initialFailoverVersion: 1, rpcName: 'frontend', rpcAddress: address };
  return {
    log: { stdout: true, level: 'warn' },
    persistence: {
      ...{ defaultStore: 'temporal', visibilityStore: 'visibility', numHistoryShards: 4 },
      datastores: Object.fromEntries(stores.map((store) => [store, datastore(store)])),
    },
    global: { membership: { broadcastAddress: '127.0.0.1' }, ...(security && secured(security)) },
    clusterMetadata: {
      ...{ failoverVersionIncrement: 10, masterClusterName: 'active', currentClusterName: 'active' },
      clusterInformation: { active },
    },
  };
}

function secured({ certFile, keyFile, clientCaFile, keysUrl }: ServerSecurity) {
  return {
    tls: { frontend: { server: { certFile, keyFile, requireClientAuth: true, clientCaFiles: [clientCaFile] } } },
    authorization: { authorizer: 'default', claimMapper: 'default', jwtKeyProvider: { keySourceURIs: [keysUrl] } },
  };
}

/** On loopback, without passwords. Returns its port. */
async function startPostgres(context: SandboxContext, data: string): Promise<number> {
  const { path: binaries } = await ensurePart('postgresql', context.report);
  const user = databaseUser();
  const line = (program: string, ...args: string[]) =>
    asUser(user, [data, binaries], join(binaries, program), ['-D', data, ...args]);
  mkdirSync(data, { recursive: true, mode: 0o700 });
  if (user !== undefined) chownSync(data, user.uid, user.gid);
  const initdb = line('initdb', '-U', 'temporal', '--auth=trust', '--encoding=UTF8', '--locale=C', '--no-sync');
  await run(initdb.command, initdb.args, { cwd: '/' });
  const process = `${name}-database`;
  const port = await context.state.port(process);
  const place = ['-h', '127.0.0.1', '-p', `${port}`];
  await ensureProcess(context, { name: process, cwd: '/', ...line('postgres', ...place, '-k', '') });
  const isReady = () =>
    run(join(binaries, 'pg_isready'), place).then(
      () => true,
      () => false,
    );
  await untilServing(context, process, isReady);
  return port;
}
