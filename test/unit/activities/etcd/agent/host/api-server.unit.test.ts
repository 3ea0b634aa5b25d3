/** The host's own API server says itself when it is ready. */
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { waitApiServerReady } from '../../../../../../activities/etcd/agent/host/back-off.ts';
import { type KeyedCertificate, makeAuthority, makeLeaf } from '../../../../../../sandbox/cluster/certificates.ts';
import { TestPace } from '../../../../../adapters/test-pace.ts';
import { type HostFolder, hostFolder } from '../../../../../worlds/etcd/host-folder.ts';

let here: HostFolder;
let authority: KeyedCertificate;
let server: Server;
let answer: { status: number; text: string; cut?: boolean; path?: string | undefined };

beforeAll(async () => {
  authority = await makeAuthority('kubernetes');
  const leaf = await makeLeaf(authority, { commonName: 'api', usages: ['server'], dnsNames: ['kubernetes'] });
  server = createServer({ cert: leaf.certificate, key: leaf.key }, ({ url }, response) => {
    answer.path = url;
    if (answer.cut) response.write(answer.text, () => response.destroy());
    else response.writeHead(answer.status).end(answer.text);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
});
afterAll(() => server.close());

beforeEach(() => {
  here = hostFolder();
  here.write('pki/ca.crt', authority.certificate);
  listenOn((server.address() as AddressInfo).port);
  answer = { status: 200, text: '[+]ping ok\n[+]etcd ok\nreadyz check passed\n' };
});
afterEach(() => here.remove());

function listenOn(port: number): void {
  const command = ['kube-apiserver', `--secure-port=${port}`];
  here.write(
    'manifests/api.yaml',
    JSON.stringify({ metadata: { name: 'kube-apiserver' }, spec: { containers: [{ command }] } }),
  );
}
const wait = () => waitApiServerReady(here.host, 0.1, new TestPace());

it('it is ready when all of its checks pass', async () => {
  expect(await wait()).toBe('prod-1: /readyz is ok, 2 checks');
  expect(answer.path).toBe('/readyz?verbose');
});

it('it is waited for, and the first check that fails is named', async () => {
  answer = { status: 500, text: '[+]ping ok\n[-]etcd failed: reason withheld\n[-]other failed\n' };
  await expect(wait()).rejects.toMatchObject({
    code: 'static-pod-not-started',
    message: expect.stringMatching(/^prod-1: \/readyz returned 500 etcd failed: reason withheld \(waited/),
  });
});

it('one that does not answer, or is another one, is told as such', async () => {
  listenOn(1);
  await expect(wait()).rejects.toThrow('prod-1: /readyz returned no response (waited');
  listenOn((server.address() as AddressInfo).port);
  here.write('pki/ca.crt', (await makeAuthority('kubernetes')).certificate);
  await expect(wait()).rejects.toThrow('prod-1: /readyz returned no response (waited');
});

it('one that dies within its answer is not waited for beyond the limit', async () => {
  answer.cut = true;
  await expect(wait()).rejects.toThrow('prod-1: /readyz returned no response (waited');
});
