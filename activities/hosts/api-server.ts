import { readFileSync } from 'node:fs';
import { Agent, get } from 'node:https';
import { join } from 'node:path';
import type { Pace } from '../pace.ts';
import { monitorStart } from './back-off.ts';
import type { Host } from './host.ts';
import { manifestOf } from './manifests.ts';
import { pollHost } from './pauses.ts';
import { addressesOf } from './static-pod.ts';

/** Asks the host's own API server, not the balancer. The certificate names `kubernetes`, whatever the address. */
function readyz(host: Host): Promise<{ status: number; text: string }> {
  const [address] = addressesOf(manifestOf(host, 'kube-apiserver').pod);
  return new Promise((resolve) => {
    const request = get(
      {
        host: address?.host ?? '127.0.0.1',
        port: address?.port ?? 6443,
        servername: 'kubernetes',
        path: '/readyz?verbose',
        ca: readFileSync(join(host.settings.pki, 'ca.crt')),
        timeout: 5_000,
        agent: new Agent({ keepAlive: false }),
      },
      (answer) => {
        let text = '';
        answer.setEncoding('utf8');
        answer.on('data', (part: string) => {
          text += part;
        });
        // A server that dies or stalls within its answer never ends it.
        answer.on('error', () => resolve({ status: 0, text: '' }));
        answer.on('end', () => resolve({ status: answer.statusCode ?? 0, text }));
      },
    );
    request.on('timeout', () => request.destroy());
    request.on('error', () => resolve({ status: 0, text: '' }));
  });
}

export async function waitApiServerReady(host: Host, limitSeconds: number, pace: Pace): Promise<string> {
  const containerState = monitorStart(host, 'kube-apiserver', limitSeconds, pace);
  return pollHost(pace, limitSeconds, 'static-pod-not-started', async () => {
    const { status, text } = await readyz(host);
    const bad = text.split('\n').filter((line) => line.startsWith('[-]'));
    if (status === 200) {
      const good = text.split('\n').filter((line) => line.startsWith('[+]')).length;
      return { done: `${host.settings.host}: /readyz is ok, ${good} checks` };
    }
    const answer = `${host.settings.host}: /readyz answers ${status || 'nothing'} ${bad[0]?.slice(3, 80) ?? ''}`.trim();
    return { missing: status === 0 ? `${answer}${await containerState()}` : answer };
  });
}
