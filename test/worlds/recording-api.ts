/** A loopback API server that records who calls which path, with certificates, kubeconfigs and exec plugins in a temporary directory. */
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, connect, createServer as createTcpServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { stringify } from 'yaml';
import { makeAuthority, makeLeaf } from '../../sandbox/cluster/certificates.ts';

export interface RecordedRequest {
  readonly path: string;
  readonly authorization: string | null;
  /** The common name of the client certificate. */
  readonly certificate: string | null;
  /** Each header line, in lower case up to the colon, sorted. */
  readonly impersonation: readonly string[];
  /** SNI */
  readonly serverName: string | null;
  readonly proxy: 'http' | 'socks' | null;
}

export const base64 = (text: string): string => Buffer.from(text).toString('base64');
export const execVersion = 'client.authentication.k8s.io/v1beta1';

export function execCredential(status: object, apiVersion: string = execVersion): string {
  return JSON.stringify({ kind: 'ExecCredential', apiVersion, status });
}

export type RecordingApi = Awaited<ReturnType<typeof startRecordingApi>>;

export async function startRecordingApi() {
  const directory = mkdtempSync(join(tmpdir(), 'rekindle-kubeconfig-'));
  const authority = await makeAuthority('test');
  const leaf = (commonName: string) => makeLeaf(authority, { commonName, usages: ['client'] });
  const own = await makeLeaf(authority, {
    commonName: 'api',
    usages: ['server'],
    addresses: ['127.0.0.1'],
    dnsNames: ['api.test'],
  });
  const requests: RecordedRequest[] = [];
  const sockets = new Set<Socket>();
  const tunnels = new Map<number | undefined, 'http' | 'socks'>();
  const behaviour = { accepts: (_request: RecordedRequest): boolean => true };

  function record({ url = '', headers, rawHeaders, socket }: IncomingMessage): boolean {
    const lines = rawHeaders.flatMap((name, index) =>
      index % 2 === 0 ? [`${name.toLowerCase()}: ${Buffer.from(rawHeaders[index + 1] ?? '', 'latin1')}`] : [],
    );
    const tls = socket as Partial<TLSSocket>;
    const request = {
      path: url.replace(/\?.*/, ''),
      authorization: headers.authorization ?? null,
      certificate: tls.getPeerCertificate?.().subject?.CN?.toString() ?? null,
      impersonation: lines.filter((line) => line.startsWith('impersonate-')).sort(),
      serverName: tls.servername || null,
      proxy: tunnels.get(socket.remotePort) ?? null,
    };
    requests.push(request);
    return behaviour.accepts(request);
  }

  function answer(request: IncomingMessage, response: ServerResponse): void {
    const accepted = record(request);
    const body = accepted ? { metadata: {}, items: [], groups: [], resources: [] } : { reason: 'Unauthorized' };
    request.resume();
    response.writeHead(accepted ? 200 : 401, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  }

  /** Both proxies lead to the TLS server, whatever the client names. */
  function tunnel(kind: 'http' | 'socks', client: Socket, reply: string | Buffer): void {
    const upstream = connect(ports.https, '127.0.0.1', () => {
      tunnels.set(upstream.localPort, kind);
      client.write(reply);
      client.pipe(upstream).pipe(client);
    });
    upstream.on('error', () => client.destroy());
    const forget = (port: number | undefined) => upstream.once('close', () => tunnels.delete(port));
    upstream.once('connect', () => forget(upstream.localPort));
  }

  const tlsOptions = { key: own.key, cert: own.certificate, requestCert: true, rejectUnauthorized: false };
  const servers = {
    https: createHttpsServer(tlsOptions, answer).on('upgrade', (request, socket) => {
      socket.end(`HTTP/1.1 ${record(request) ? '400 Bad Request' : '401 Unauthorized'}\r\n\r\n`);
    }),
    http: createHttpServer(answer),
    httpProxy: createHttpServer().on('connect', (_request, socket) =>
      tunnel('http', socket as Socket, 'HTTP/1.1 200 OK\r\n\r\n'),
    ),
    socksProxy: createTcpServer((socket) => {
      socket.once('data', () => {
        socket.write(Buffer.from([5, 0]));
        socket.once('data', () => tunnel('socks', socket, Buffer.from([5, 0, 0, 1, 0, 0, 0, 0, 0, 0])));
      });
    }),
  };
  async function listen(server: Server): Promise<number> {
    server.on('connection', (socket) => sockets.add(socket.on('error', () => {})));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return (server.address() as AddressInfo).port;
  }
  const ports = {
    https: await listen(servers.https),
    http: await listen(servers.http),
    httpProxy: await listen(servers.httpProxy),
    socksProxy: await listen(servers.socksProxy),
  };
  const server = `https://127.0.0.1:${ports.https}`;

  function write(name: string, content: string | Buffer, mode = 0o600): string {
    const file = join(directory, name);
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    writeFileSync(file, content);
    chmodSync(file, mode);
    return file;
  }

  /** YAML with the context `prod`. `cluster` overrides the fields that lead to the TLS server. */
  function kubeconfig(user: object = { token: 'one' }, cluster: object = {}): string {
    const fields = { server, 'certificate-authority-data': base64(authority.certificate), ...cluster };
    return stringify({
      apiVersion: 'v1',
      kind: 'Config',
      'current-context': 'prod',
      clusters: [{ name: 'prod', cluster: fields }],
      contexts: [{ name: 'prod', context: { cluster: 'prod', user: 'admin' } }],
      users: [{ name: 'admin', user }],
    });
  }

  function dropConnections(): void {
    for (const socket of sockets) socket.destroy();
  }

  return {
    directory,
    authority: authority.certificate,
    alice: await leaf('alice'),
    bob: await leaf('bob'),
    server,
    ports,
    requests,
    behaviour,
    write,
    kubeconfig,
    dropConnections,
    /** Writes a shell script that counts its runs; `$RUN` is the number of the current one. */
    plugin(name: string, script: string) {
      const command = write(name, `#!/bin/sh\necho >> "$0.runs"\nRUN=$(($(wc -l < "$0.runs")))\n${script}\n`, 0o700);
      const runs = () => (existsSync(`${command}.runs`) ? readFileSync(`${command}.runs`).length : 0);
      return { exec: { apiVersion: execVersion, command }, runs };
    },
    close(): void {
      for (const one of Object.values(servers)) one.close();
      dropConnections();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
