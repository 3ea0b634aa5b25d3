/** Probes a Service by connecting to one of its ready pods through the API server. */

import { request } from 'node:http';
import type { Duplex } from 'node:stream';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import type { ConsistencyCheck } from '../../config/schema.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { plural } from '../../lib/text.ts';
import type { KubernetesPort } from '../kubernetes/api/port.ts';
import type { ActivityRuntime } from '../runtime/activity-runtime.ts';
import type { CheckAnswer, CheckFinding, LocatedCheck } from './contract.ts';
import { finding, summarizeFinding } from './script-output.ts';

type HttpCheck = Extract<ConsistencyCheck, { kind: 'http' }>;
type TcpCheck = Extract<ConsistencyCheck, { kind: 'tcp' }>;

const decisive = { decides: true } as const;
/** Expected text beyond this size is not found. */
const maxBytes = 1024 * 1024;
/** Timeout of one attempt. */
const attemptMs = 10_000;
/** Wait for the rest of a partial reply. */
const restMs = 2_000;
const dayMs = 86_400_000;

export interface ProbeRequest {
  readonly check: LocatedCheck & { readonly pod: string; readonly port: number };
  readonly options: HttpCheck | TcpCheck;
}

/** Makes one attempt. A failed connection or an empty reply is `unknown`, and the caller retries. */
export async function probe(
  cluster: KubernetesPort,
  question: ProbeRequest,
  pace: ActivityRuntime,
): Promise<CheckAnswer> {
  const { check, options } = question;
  const server = options.kind;
  try {
    const connection = await cluster.connect({ namespace: check.namespace, pod: check.pod, port: check.port });
    const stop = () => connection.destroy(new Error('timed out'));
    const timer = setTimeout(stop, attemptMs);
    const signal = pace.signal();
    signal.addEventListener('abort', stop, { once: true });
    try {
      const findings =
        options.kind === 'http' ? await probeHttp(connection, options) : await probeTcp(connection, options);
      return { server, findings, figures: {} };
    } finally {
      clearTimeout(timer);
      signal.removeEventListener('abort', stop);
      connection.destroy();
    }
  } catch (error) {
    pace.signal().throwIfAborted();
    if (error instanceof RekindleError && !error.retryable && error.code !== 'not-found') throw error;
    const detail = `no response: ${(error as Error).message}`;
    return { server, findings: [finding('answers', 'unknown', detail, { ...decisive, passing: true })], figures: {} };
  }
}

async function probeHttp(connection: Duplex, options: HttpCheck): Promise<readonly CheckFinding[]> {
  const host = `${options.service}.${options.namespace}.svc`;
  const secure = options.tls ? await handshake(connection, host) : null;
  const { status, body } = await exchange(secure ?? connection, host, options.path);
  const right = status === options.expectStatus;
  const findings = [
    finding('status', right ? 'proved' : 'disproved', `${options.path} returned HTTP ${status}`, {
      ...decisive,
      passing: !right,
    }),
  ];
  const { expectBody, rejectBody } = options;
  if (expectBody !== undefined) {
    const found = body.includes(expectBody);
    const detail = found
      ? 'the body contains the expected text'
      : 'the body does not contain the expected text; a different page may be served';
    findings.push(finding('body', found ? 'proved' : 'disproved', detail, { ...decisive, passing: !found }));
  }
  if (rejectBody !== undefined) {
    const wrong = body.includes(rejectBody) ? ['the body contains the `rejectBody` text'] : [];
    findings.push(
      summarizeFinding('page', wrong, [], 'the body does not contain the `rejectBody` text', {
        ...decisive,
        passing: wrong.length > 0,
      }),
    );
  }
  if (secure !== null) findings.push(checkCertificate(secure));
  return findings;
}

function exchange(connection: Duplex, host: string, path: string): Promise<{ status: number; body: string }> {
  return new Promise((resolve, reject) => {
    connection.once('error', reject);
    const asked = request({ createConnection: () => connection, host, path, headers: { host, connection: 'close' } });
    asked.once('error', reject);
    asked.once('response', (response) => {
      let body = '';
      response.setEncoding('utf8');
      response.on('data', (chunk: string) => {
        body += chunk;
        if (body.length > maxBytes) response.destroy();
      });
      response.once('error', reject);
      response.once('close', () => resolve({ status: response.statusCode ?? 0, body }));
    });
    asked.end();
  });
}

/** Does not verify the issuer, which inside a cluster is usually a private CA. */
function handshake(connection: Duplex, servername: string): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const socket = connectTls({ socket: connection, servername, rejectUnauthorized: false });
    socket.once('secureConnect', () => resolve(socket));
    socket.once('error', reject);
  });
}

function checkCertificate(socket: TLSSocket): CheckFinding {
  const days = Math.floor((Date.parse(socket.getPeerCertificate().valid_to) - Date.now()) / dayMs);
  if (Number.isNaN(days)) return finding('certificate', 'unknown', 'the server presented no certificate', decisive);
  return finding(
    'certificate',
    days >= 0 ? 'proved' : 'disproved',
    days >= 0
      ? `the certificate expires in ${plural(days, 'day')}`
      : `the certificate expired ${plural(-days, 'day')} ago`,
    decisive,
  );
}

/** Requires a reply: a connection through the API server opens even if nothing listens on the port. */
function probeTcp(connection: Duplex, { send, expectReply }: TcpCheck): Promise<readonly CheckFinding[]> {
  return new Promise((resolve, reject) => {
    let reply = '';
    const answer = (): readonly CheckFinding[] => {
      const found = reply.includes(expectReply);
      const detail = found
        ? 'received the expected reply'
        : `received an unexpected reply of ${plural(reply.length, 'character')}`;
      return [finding('reply', found ? 'proved' : 'disproved', detail, { ...decisive, passing: !found })];
    };
    connection.on('data', (chunk: Buffer) => {
      reply += chunk.toString();
      // A different service may reply and then keep the connection open, so do not wait for its end.
      setTimeout(() => resolve(answer()), restMs).unref();
      if (reply.includes(expectReply) || reply.length > maxBytes) resolve(answer());
    });
    connection.once('error', reject);
    connection.once('end', () =>
      reply === '' ? reject(new Error('the server closed the connection')) : resolve(answer()),
    );
    if (send !== undefined) connection.write(send);
  });
}
