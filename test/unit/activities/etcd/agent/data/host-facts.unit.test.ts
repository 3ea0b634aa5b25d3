import { readFileSync } from 'node:fs';
/** All that an agent tells of its host before a plan is made, and the files that it saves before anything is changed. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { readHostFacts } from '../../../../../../activities/etcd/agent/data/facts.ts';
import { saveHostFiles, unseal } from '../../../../../../activities/etcd/agent/data/saved-files.ts';
import { KeyRing } from '../../../../../../config/keys/key-ring.ts';
import { makeAuthority, makeLeaf } from '../../../../../../sandbox/cluster/certificates.ts';
import { FakeS3Region } from '../../../../../adapters/fake-s3.ts';
import {
  containerOf,
  etcdManifest,
  type HostFolder,
  hostFolder,
  setRuntime,
} from '../../../../../worlds/etcd/host-folder.ts';

let here: HostFolder;
const apiServer = (flags: readonly string[], image = 'registry.k8s.io/kube-apiserver:v1.36.3') =>
  JSON.stringify({
    metadata: { name: 'kube-apiserver', namespace: 'kube-system' },
    spec: {
      containers: [
        {
          name: 'kube-apiserver',
          image,
          command: ['kube-apiserver', ...flags],
          volumeMounts: [{ name: 'conf', mountPath: '/conf' }],
        },
      ],
      volumes: [{ name: 'conf', hostPath: { path: here.at('conf') } }],
    },
  });

beforeEach(() => {
  here = hostFolder();
  here.write('manifests/etcd.yaml', etcdManifest(here));
  here.write(
    'etcdutl',
    '#!/bin/sh\n[ "$*" = version ] && echo "etcdutl version: 3.6.16"\necho "API version: 3.6"\n',
    0o755,
  );
  setRuntime(here, [containerOf('etcd', 'EXITED')]);
});
afterEach(() => here.remove());

describe('the facts of a host', () => {
  it('are what stands in its manifests, what runs, and what its tools are', async () => {
    here.write('manifests/api.yaml', apiServer(['--encryption-provider-config=/conf/keys.yaml']));
    here.write(
      'parked/scheduler.yaml',
      '{metadata: {name: kube-scheduler}, spec: {containers: [{command: [kube-scheduler]}]}}',
    );
    here.write(
      'conf/keys.yaml',
      'resources: [{resources: [secrets], providers: [{secretbox: {keys: [{name: one, secret: b25l}]}}]}]',
    );
    here.write('pki/sa.pub', 'public');
    here.write('etcd/member/snap/db', '');
    const facts = await readHostFacts(here.host);
    expect(facts).toMatchObject({
      host: 'prod-1',
      pods: [
        { name: 'etcd', manifest: 'in-place', running: false },
        { name: 'kube-apiserver', manifest: 'in-place', running: false },
        { name: 'kube-controller-manager', manifest: 'missing', running: false },
        { name: 'kube-scheduler', manifest: 'parked', running: false },
      ],
      etcd: {
        ...{ name: 'prod-1', peerUrl: 'https://127.0.0.1:2', clientUrl: 'https://127.0.0.1:1', initialCluster: [] },
        ...{ version: '3.6.16', toolVersion: '3.6.16', dataFound: true, status: null },
      },
      ...{ kubernetesVersion: '1.36.3', problems: [] },
      encryptionKeys: [expect.stringMatching(/^secretbox\/one\//)],
      serviceAccountKey: expect.stringMatching(/^[0-9a-f]{64}$/),
    });
    expect(facts.etcd.freeBytes).toBeGreaterThan(2 ** 24);
  });

  it('name the members that the manifest lists, and a second manifest of etcd once', async () => {
    const flags = { 'initial-cluster': 'a=https://a', 'initial-advertise-peer-urls': 'https://a ,https://b' };
    for (const file of ['etcd.yaml', 'etcd.yaml.bak']) here.write(`manifests/${file}`, etcdManifest(here, { flags }));
    here.write('etcdutl', '#!/bin/sh\n', 0o755);
    expect(await readHostFacts(here.host)).toMatchObject({
      etcd: { peerUrl: 'https://a', initialCluster: [{ name: 'a' }], toolVersion: '' },
      problems: [expect.stringContaining('both define etcd')],
    });
  });

  it('say what is running and what is not there', async () => {
    setRuntime(here, [containerOf('etcd', 'RUNNING')]);
    const facts = await readHostFacts(here.host);
    expect(facts.pods[0]).toMatchObject({ name: 'etcd', running: true });
    expect(facts).toMatchObject({ kubernetesVersion: null, encryptionKeys: [], serviceAccountKey: null, problems: [] });
    expect(facts.etcd.dataFound).toBe(false);
  });

  it('name what is not understood, and hide none of the rest', async () => {
    here.write('manifests/api.yaml', apiServer(['--encryption-provider-config=/conf/none.yaml']));
    here.write('manifests/api.yaml.bak', apiServer(['--secure-port=1']));
    here.write('manifests/etcd.yaml', etcdManifest(here, { flags: { 'data-dir': '/elsewhere' } }));
    const { problems, etcd, encryptionKeys } = await readHostFacts(here.host);
    expect(encryptionKeys).toEqual([]);
    expect(problems).toEqual([
      expect.stringContaining('--data-dir=/elsewhere is not in a hostPath volume'),
      expect.stringContaining('both define kube-apiserver'),
      expect.stringContaining('EncryptionConfiguration cannot be read'),
    ]);
    expect(etcd).toMatchObject({ dataFound: false, freeBytes: 0 });
  });

  it.each([
    ['no manifest of etcd', () => here.write('manifests/etcd.yaml', '{}'), 'no manifest of etcd'],
    [
      'an etcd without TLS',
      () => here.write('manifests/etcd.yaml', etcdManifest(here, { flags: { 'advertise-client-urls': 'http://a:1' } })),
      'no --advertise-client-urls with https://',
    ],
  ])('are none with %s', async (_what, change, message) => {
    change();
    await expect(readHostFacts(here.host)).rejects.toMatchObject({
      code: 'host-not-ready',
      message: expect.stringContaining(message),
    });
  });
});

it('the certificates of a host are those that its pods and the agent show, each once, where the host has them', async () => {
  const authority = await makeAuthority('etcd-ca');
  const leaf = await makeLeaf(authority, { commonName: 'etcd', usages: ['server'], addresses: ['127.0.0.1'] });
  for (const name of ['server', 'peer', 'healthcheck-client']) {
    here.write(`pki/etcd/${name}.crt`, leaf.certificate);
    here.write(`pki/etcd/${name}.key`, leaf.key);
  }
  here.write('pki/etcd/ca.crt', authority.certificate);
  const mountPaths = { certs: '/certs' };
  const flags = {
    ...{ 'cert-file': '/certs/server.crt', 'key-file': '/certs/server.key', 'trusted-ca-file': '/certs/ca.crt' },
    ...{
      'peer-cert-file': '/certs/peer.crt',
      'peer-key-file': '/certs/server.key',
      'peer-trusted-ca-file': '/certs/ca.crt',
    },
    ...{ 'initial-advertise-peer-urls': 'https://10.0.0.1:2380' },
  };
  here.write('manifests/etcd.yaml', etcdManifest(here, { flags, mountPaths }));
  here.write('manifests/api.yaml', apiServer(['--etcd-certfile=/conf/none.crt', '--etcd-keyfile=/conf/none.key']));
  const { certificates = [] } = await readHostFacts(here.host);
  expect(certificates.map(({ file, problem, unnamed }) => [file, problem, unnamed])).toEqual([
    [here.at('pki/etcd/server.crt'), null, undefined],
    [here.at('pki/etcd/peer.crt'), null, '10.0.0.1'],
    [here.at('pki/etcd/ca.crt'), null, undefined],
    [here.at('pki/etcd/healthcheck-client.crt'), null, undefined],
    [here.at('conf/none.crt'), 'cannot be read', undefined],
  ]);
});

describe('the files of a host are saved', () => {
  const ring = new KeyRing([{ id: 'k', bytes: new Uint8Array(32).fill(7) }]);
  const input = { recoveryId: 'r1', workflowId: 'w', region: 'us-east-1', bucket: 'artefacts' };
  const key = 'hosts/prod/prod-1/r1.json';
  const save = (store: FakeS3Region, keys: KeyRing | null) => saveHostFiles(here.host, store, keys, input);

  beforeEach(() => {
    here.write('pki/ca.key', 'private');
    here.write('pki/etcd/ca.crt', 'public');
    here.write('parked/old.yaml', 'manifest');
  });

  it('sealed, with everything that is needed to bring the host back', async () => {
    const store = new FakeS3Region();
    const saved = await save(store, ring);
    expect(saved).toMatchObject({ uri: `s3://artefacts/${key}`, files: 4, withPrivateKeys: true });
    const text = store.objects.get(`artefacts/${key}`)?.body ?? '';
    expect(text).not.toContain(Buffer.from('private').toString('base64'));
    const files = unseal(ring, key, JSON.parse(text));
    expect(files[here.at('pki/ca.key')]?.toString()).toBe('private');
    expect(files[here.at('parked/old.yaml')]?.toString()).toBe('manifest');
  });

  it('on the host, encrypted and only once, when the bucket is unreachable', async () => {
    const store = new FakeS3Region();
    const saveOnHost = () => saveHostFiles(here.host, store, ring, { ...input, onHost: true });
    const saved = await saveOnHost();
    const path = `${here.host.settings.scratch}/${key}`;
    expect([saved.uri, store.objects.size]).toEqual([`prod-1:${path}`, 0]);
    here.write('pki/ca.key', 'changed');
    expect((await saveOnHost()).sha256).toBe(saved.sha256);
    expect(unseal(ring, key, JSON.parse(readFileSync(path, 'utf8')))[here.at('pki/ca.key')]?.toString()).toBe(
      'private',
    );
  });

  it('with the EncryptionConfiguration wherever it is, but only encrypted', async () => {
    here.write('manifests/api.yaml', apiServer(['--encryption-provider-config=/conf/keys.yaml']));
    here.write('conf/keys.yaml', 'encryption keys');
    const store = new FakeS3Region();
    await save(store, ring);
    const files = unseal(ring, key, JSON.parse(store.objects.get(`artefacts/${key}`)?.body ?? ''));
    expect(files[here.at('conf/keys.yaml')]?.toString()).toBe('encryption keys');
    expect(await save(new FakeS3Region(), null)).toMatchObject({ files: 4, withPrivateKeys: false });
  });

  it('without a private key where nothing can seal it', async () => {
    expect(await save(new FakeS3Region(), null)).toMatchObject({ files: 3, withPrivateKeys: false });
  });

  it('once a recovery: a repeat tells what was saved before anything was changed', async () => {
    const store = new FakeS3Region();
    const first = await save(store, ring);
    here.write('parked/old.yaml', 'changed');
    expect((await save(store, ring)).sha256).toBe(first.sha256);
  });
});
