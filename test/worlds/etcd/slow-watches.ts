import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, createSecureServer, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { etcdctlEnvironment } from '../../../sandbox/hosts/etcdctl.ts';
import type { HostDirectory } from '../../../sandbox/hosts/host-directory.ts';

export interface SlowWatches {
  /** To be given to an API server in place of etcd's. */
  readonly url: string;
  /** From now on watches hear nothing, while reads and writes go on: every watch cache and informer falls behind. */
  hold(): void;
  /** Gives how many parts of answers were held back. */
  release(): number;
  close(): void;
}

/** A gRPC proxy before the etcd of a host, with its certificates. */
export async function slowWatches(host: HostDirectory): Promise<SlowWatches> {
  const [ca, cert, key] = ['ca.crt', 'peer.crt', 'peer.key'].map((file) => readFileSync(join(host.pki, 'etcd', file)));
  const etcd = connect(etcdctlEnvironment(host).ETCDCTL_ENDPOINTS ?? '', { ca, cert, key }).on('error', () => {});
  let held: (() => void)[] | null = null;

  const passOn = (asked: ServerHttp2Stream, headers: IncomingHttpHeaders) => {
    asked.on('error', () => {});
    if (etcd.destroyed || etcd.closed) return asked.destroy();
    const answer = etcd.request(headers).on('error', () => asked.destroy());
    const inTurn = (send: () => void) => {
      const ifOpen = () => void (asked.closed || asked.destroyed || send());
      if (held !== null && headers[':path'] === '/etcdserverpb.Watch/Watch') held.push(ifOpen);
      else ifOpen();
    };
    let trailers = {};
    asked.pipe(answer);
    asked.on('close', () => answer.destroy()).on('wantTrailers', () => asked.sendTrailers(trailers));
    answer.on('trailers', (last) => {
      trailers = last;
    });
    answer.on('response', (first) => {
      // An error of gRPC has its status in the headers, and nothing after them.
      inTurn(() => asked.respond(first, 'grpc-status' in first ? { endStream: true } : { waitForTrailers: true }));
      answer.on('data', (part) => inTurn(() => asked.write(part))).on('end', () => inTurn(() => asked.end()));
    });
  };
  const server = createSecureServer({ cert, key }).on('stream', passOn).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
    hold() {
      held = [];
    },
    release() {
      const waiting = held ?? [];
      held = null;
      for (const send of waiting) send();
      return waiting.length;
    },
    close() {
      server.close();
      etcd.destroy();
    },
  };
}
