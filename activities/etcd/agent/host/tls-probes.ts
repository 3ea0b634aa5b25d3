import { readFileSync } from 'node:fs';
import { Agent, get } from 'node:https';
import { join } from 'node:path';
import { connect } from 'node:tls';
import type { Host } from './host.ts';
import { addressOfUrl } from './static-pod.ts';

/**
 * Whether the server completes a TLS handshake in time. An etcd member accepts TCP connections long before it has a
 * leader, but completes handshakes only once it can serve requests. No client certificate is needed.
 */
export function completesHandshake(url: string, limitMs: number): Promise<boolean> {
  const [address] = addressOfUrl(url);
  // Without TLS there is no handshake to wait for.
  if (address === undefined || !url.startsWith('https:')) return Promise.resolve(true);
  return new Promise((resolve) => {
    const socket = connect({ ...address, rejectUnauthorized: false });
    const settle = (answer: boolean): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(answer);
    };
    const timer = setTimeout(() => settle(false), limitMs);
    socket.once('secureConnect', () => settle(true));
    socket.once('error', () => settle(false));
  });
}

/**
 * Whether an etcd member responds on its peer port in time. It completes handshakes from the start, but responds only
 * after comparing its data with its peers. A member that rejects the health-check certificate is also past that point.
 */
export function respondsToPeers({ settings }: Host, url: string, limitMs: number): Promise<boolean> {
  const [address] = addressOfUrl(url);
  if (address === undefined || !url.startsWith('https:')) return Promise.resolve(true);
  const file = (name: string): Buffer => readFileSync(join(settings.pki, 'etcd', `healthcheck-client.${name}`));
  return new Promise((resolve) => {
    const request = get(
      {
        ...address,
        path: '/version',
        cert: file('crt'),
        key: file('key'),
        // The response body is not used, so the server need not be verified.
        rejectUnauthorized: false,
        agent: new Agent({ keepAlive: false }),
      },
      (reply) => {
        reply.resume();
        settle(true);
      },
    );
    const settle = (answer: boolean): void => {
      clearTimeout(timer);
      request.destroy();
      resolve(answer);
    };
    const timer = setTimeout(() => settle(false), limitMs);
    request.on('error', (error: NodeJS.ErrnoException) => settle(error.code?.startsWith('ERR_SSL') ?? false));
  });
}
