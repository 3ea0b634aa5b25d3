import { once } from 'node:events';
import { createServer, type ServerHttp2Session } from 'node:http2';
import type { AddressInfo } from 'node:net';

/** A gRPC status code, or `hang` for a call that is never answered. */
export type Reply = number | 'hang';
export const ok = 0;
export const notFound = 5;
export const unavailable = 14;

export interface HalfStartedTemporal {
  readonly address: string;
  /** The names of the methods that were called, in order. */
  readonly calls: readonly string[];
  countOpenCalls(): number;
  close(): void;
}

/** A loopback gRPC server that acts as a Temporal frontend: it answers GetSystemInfo, and `reply` decides every other call. */
export async function startHalfStartedTemporal(
  reply: (method: string, call: number) => Reply,
): Promise<HalfStartedTemporal> {
  const calls: string[] = [];
  const sessions = new Set<ServerHttp2Session>();
  let openCalls = 0;
  const server = createServer();
  server.on('session', (session) => sessions.add(session));
  server.on('stream', (stream, headers) => {
    const method = headers[':path']?.split('/').at(-1) ?? '';
    calls.push(method);
    openCalls += 1;
    stream.on('close', () => {
      openCalls -= 1;
    });
    stream.on('error', () => {}).resume();
    const status = method === 'GetSystemInfo' ? ok : reply(method, calls.filter((name) => name === method).length);
    if (status === 'hang') return;
    stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': status, 'grpc-message': 'not ready' }));
    // Five zero bytes frame an empty protobuf message.
    stream.end(Buffer.alloc(status === ok ? 5 : 0));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    calls,
    countOpenCalls: () => openCalls,
    close() {
      for (const session of sessions) session.destroy();
      server.close();
    },
  };
}
