/** Each certificate of a host is judged with the key and the authority that are used with it. */

import { createHash } from 'node:crypto';
import { rmSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { saveHostFiles } from '../../../../../../activities/etcd/agent/data/saved-files.ts';
import { evaluateCertificate, readCertificates } from '../../../../../../activities/etcd/agent/host/certificates.ts';
import { type KeyedCertificate, makeAuthority, makeLeaf } from '../../../../../../sandbox/cluster/certificates.ts';
import { FakeS3Region } from '../../../../../adapters/fake-s3.ts';
import { etcdManifest, type HostFolder, hostFolder } from '../../../../../worlds/etcd/host-folder.ts';

let authority: KeyedCertificate;
let stranger: KeyedCertificate;
let leaf: KeyedCertificate;

beforeAll(async () => {
  [authority, stranger] = await Promise.all([makeAuthority('etcd'), makeAuthority('etcd')]);
  leaf = await makeLeaf(authority, {
    commonName: 'member',
    usages: ['server'],
    addresses: ['::1'],
    notAfter: new Date(Date.now() + 3_600_000),
  });
});

let here: HostFolder;

beforeEach(() => {
  here = hostFolder();
});
afterEach(() => here.remove());

function certificates(replaced: Readonly<Record<string, string>> = {}) {
  const path = (name: string) => here.at('pki/etcd', name);
  const place = (name: string, text: string) => here.write(`pki/etcd/${name}`, replaced[name] ?? text);
  for (const name of ['server', 'peer', 'healthcheck-client', 'api-client', 'api']) {
    place(`${name}.crt`, leaf.certificate);
    place(`${name}.key`, leaf.key);
  }
  for (const name of ['ca', 'clients', 'peers']) place(`${name}.crt`, authority.certificate);
  const flags = {
    'cert-file': path('server.crt'),
    'key-file': path('server.key'),
    'trusted-ca-file': path('clients.crt'),
    'peer-cert-file': path('peer.crt'),
    'peer-key-file': path('peer.key'),
    'peer-trusted-ca-file': path('peers.crt'),
    'advertise-client-urls': 'https://[::2]:2379',
    'initial-advertise-peer-urls': 'https://[::1]:2380',
  };
  here.write('manifests/etcd.yaml', etcdManifest(here, { flags }));
  const command = [
    'kube-apiserver',
    `--etcd-certfile=${path('api-client.crt')}`,
    `--etcd-keyfile=${path('api-client.key')}`,
    `--tls-cert-file=${path('api.crt')}`,
    `--tls-private-key-file=${path('api.key')}`,
  ];
  here.write(
    'manifests/api.yaml',
    JSON.stringify({ metadata: { name: 'kube-apiserver' }, spec: { containers: [{ command }] } }),
  );
  return readCertificates(here.host, Date.now());
}

it.each([
  ['server.key', ['server']],
  ['peer.key', ['peer']],
  ['healthcheck-client.key', ['healthcheck-client']],
  ['api-client.key', ['api-client']],
  ['api.key', ['api']],
  ['ca.crt', ['server']],
  ['peers.crt', ['peers', 'peer']],
  ['clients.crt', ['clients', 'healthcheck-client', 'api-client']],
])('a damaged %s is a problem of %j', (damaged, names) => {
  const bad = certificates({ [damaged]: 'damaged' }).filter(({ problem }) => problem !== null);
  expect(bad.map(({ file }) => file).sort()).toEqual(names.map((name) => here.at(`pki/etcd/${name}.crt`)).sort());
});

it('an IPv6 address is looked for without its brackets, and no name is taken from the subject', () => {
  expect(certificates().flatMap(({ unnamed }) => unnamed ?? [])).toEqual(['::2']);
  expect(evaluateCertificate({ certificate: leaf.certificate, name: 'member' }, Date.now()).unnamed).toBe('member');
});

it('a host without TLS flags has none', () => {
  expect(readCertificates(here.host, Date.now())).toEqual([]);
});

it('a chain lasts as long as its first certificate', () => {
  const certificate = leaf.certificate + authority.certificate;
  for (const used of [{ key: leaf.key }, { authority: authority.certificate }])
    expect(evaluateCertificate({ certificate, ...used }, Date.now())).toMatchObject({ daysLeft: 0, problem: null });
});

it('a certificate does not vouch for itself', () => {
  expect(
    evaluateCertificate({ certificate: stranger.certificate, authority: authority.certificate }, Date.now()).problem,
  ).toContain('trusted CA');
});

it('unsealed, no private key leaves the host, whatever its folder is called', async () => {
  for (const name of ['parked-2025/ca.key', 'ca.crt.key', 'sa.pub']) here.write(`pki/${name}`, 'content');
  rmSync(here.at('parked'), { recursive: true });
  const store = new FakeS3Region();
  const save = () =>
    saveHostFiles(here.host, store, null, { recoveryId: 'r1', workflowId: 'w', region: 'us-east-1', bucket: 'b' });
  const { sha256 } = await save();
  const text = (await store.getText('b', 'hosts/prod/prod-1/r1.json')) ?? '';
  expect(sha256).toBe(createHash('sha256').update(text).digest('hex'));
  const { files } = JSON.parse(gunzipSync(Buffer.from(JSON.parse(text).packed, 'base64')).toString());
  expect(files).toMatchObject([{ path: here.at('pki/sa.pub') }]);
  here.write('parked', 'no folder');
  await expect(save()).rejects.toMatchObject({ code: 'host-files-unreadable' });
});

it('a certificate is valid up to its last moment', () => {
  const judged = (now: number) => evaluateCertificate({ certificate: leaf.certificate }, now);
  const last = Date.parse(judged(0).expiresAt ?? '');
  expect([judged(last).problem, judged(last + 1).problem]).toEqual([null, expect.stringContaining('expired')]);
});
