/** A loopback gRPC proxy that makes a real Temporal server behave like Temporal Cloud across a WAN: it denies calls and adds latency. */
import { once } from 'node:events';
import { connect, createServer, type IncomingHttpHeaders, type ServerHttp2Session } from 'node:http2';
import type { AddressInfo } from 'node:net';

const workflowService = '/temporal.api.workflowservice.v1.WorkflowService/';
/** Calls of the workflow service that no namespace permission grants: https://docs.temporal.io/cloud/manage-access/permissions-reference */
const ungranted =
  /^((Register|Update|Deprecate)Namespace|ListNamespaces|GetClusterInfo|(Scan|ListArchived)WorkflowExecutions)$/;
const permissionDenied = 7;
const unavailable = 14;

export interface ProxiedCall {
  readonly method: string;
  readonly isDenied: boolean;
  readonly headers: IncomingHttpHeaders;
}

export interface CloudProxy {
  readonly address: string;
  readonly calls: readonly ProxiedCall[];
  close(): void;
}

/** Cloud routes by the header `temporal-namespace`, which every call but GetSystemInfo must have. */
function isAllowed({ ':path': path = '', 'temporal-namespace': namespace }: IncomingHttpHeaders): boolean {
  if (!path.startsWith(workflowService)) return false;
  const method = path.slice(workflowService.length);
  return method === 'GetSystemInfo' ? namespace === undefined : namespace !== undefined && !ungranted.test(method);
}

/** `latencyMs` is added to each round trip, half in each direction. */
export async function startCloudProxy(temporalAddress: string, latencyMs = 150): Promise<CloudProxy> {
  const calls: ProxiedCall[] = [];
  const sessions = new Set<ServerHttp2Session>();
  const upstream = connect(`http://${temporalAddress}`).on('error', () => {});
  // Timers of equal length fire in the order in which they were set.
  const later = (action: () => void) => void setTimeout(action, latencyMs / 2);
  const server = createServer();
  server.on('session', (session) => sessions.add(session));
  server.on('stream', (stream, headers) => {
    const isDenied = !isAllowed(headers);
    calls.push({ method: headers[':path']?.split('/').at(-1) ?? '', isDenied, headers });
    stream.on('error', () => {});
    const answer = (action: () => void) => later(() => stream.closed || stream.destroyed || action());
    const fail = (status: number, message: string) =>
      answer(() => {
        const reply = {
          ':status': 200,
          'content-type': 'application/grpc',
          'grpc-status': status,
          'grpc-message': message,
        };
        if (stream.headersSent) stream.close();
        else stream.respond(reply, { endStream: true });
      });
    const body: Buffer[] = [];
    stream.on('data', (part: Buffer) => body.push(part));
    const forward = () => {
      if (isDenied) return fail(permissionDenied, 'Request unauthorized.');
      if (upstream.closed || upstream.destroyed) return fail(unavailable, 'Temporal is unreachable');
      const request = upstream.request(headers);
      const parts: Buffer[] = [];
      let head: IncomingHttpHeaders = {};
      let trailers: IncomingHttpHeaders | null = null;
      request.on('response', (received) => {
        head = received;
      });
      request.on('trailers', (received) => {
        trailers = received;
      });
      request.on('data', (part: Buffer) => parts.push(part));
      request.on('error', () => {});
      request.on('close', () => {
        if (trailers === null && head['grpc-status'] === undefined)
          return fail(unavailable, 'Temporal closed the call');
        answer(() => {
          if (trailers === null) return stream.respond(head, { endStream: true });
          stream.respond(head, { waitForTrailers: true });
          stream.once('wantTrailers', () => stream.sendTrailers({ ...trailers }));
          stream.end(Buffer.concat(parts));
        });
      });
      request.end(Buffer.concat(body));
      // A long poll that its caller has cancelled must not take a task.
      const cancel = () => later(() => request.destroy());
      if (stream.closed) cancel();
      else stream.once('close', cancel);
    };
    // All of Temporal's calls are unary.
    stream.once('end', () => later(forward));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    calls,
    close() {
      for (const session of sessions) session.destroy();
      upstream.destroy();
      server.close();
    },
  };
}

/** The methods that the proxy has denied, each once. */
export function listDenied({ calls }: CloudProxy): string[] {
  return [...new Set(calls.filter(({ isDenied }) => isDenied).map(({ method }) => method))];
}
