/** A static pod has started when it listens, and a member of etcd when it answers its peers as well. */

import { once } from 'node:events';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { endSurvivor, startSurvivor } from '../../../../../../activities/etcd/agent/data/survivor.ts';
import { etcdctl, etcdutl } from '../../../../../../activities/etcd/agent/host/host.ts';
import { startPods } from '../../../../../../activities/etcd/agent/host/pods.ts';
import { measureDisk } from '../../../../../../activities/etcd/agent/members/etcd-disk.ts';
import { waitEtcdHealthy } from '../../../../../../activities/etcd/agent/members/etcd-health.ts';
import { type KeyedCertificate, makeAuthority, makeLeaf } from '../../../../../../sandbox/cluster/certificates.ts';
import { TestPace } from '../../../../../adapters/test-pace.ts';
import { etcdManifest, type HostFolder, hostFolder } from '../../../../../worlds/etcd/host-folder.ts';

let authority: KeyedCertificate;
let leaf: KeyedCertificate;
let server: Server;
let url: string;
let answer: 'whole' | 'error' | 'cut' | 'none';
let asked: (string | undefined)[];

beforeAll(async () => {
  authority = await makeAuthority('etcd');
  leaf = await makeLeaf(authority, { commonName: 'member', usages: ['server', 'client'], addresses: ['127.0.0.1'] });
  server = createServer(
    { cert: leaf.certificate, key: leaf.key, ca: authority.certificate, requestCert: true },
    (request, response) => {
      asked.push(request.url);
      if (answer === 'none') response.destroy();
      else if (answer === 'cut') response.write('etcd', () => response.destroy());
      else
        response
          .writeHead(answer === 'whole' ? 200 : 503)
          .end(`etcd_disk_backend_commit_duration_seconds_count ${asked.length}\n`);
    },
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => server.close());

let here: HostFolder;

beforeEach(() => {
  here = hostFolder();
  [answer, asked] = ['whole', []];
  here.write('pki/etcd/ca.crt', authority.certificate);
  here.write('pki/etcd/healthcheck-client.crt', leaf.certificate);
  here.write('pki/etcd/healthcheck-client.key', leaf.key);
  here.write(
    'parked/etcd.yaml',
    etcdManifest(here, { flags: { 'listen-client-urls': url, 'listen-peer-urls': url, 'advertise-client-urls': url } }),
  );
});
afterEach(() => here.remove());

it('a member is waited for until it answers its peers', async () => {
  const start = () => startPods(here.host, ['etcd'], 0.1, true, new TestPace());
  expect(await start()).toBe('running: etcd');
  expect(asked).toEqual(['/version']);
  answer = 'none';
  await expect(start()).rejects.toThrow('not responding to its peers');
});

it('its metrics are read with the client certificate, and only a complete answer counts', async () => {
  const measure = (pace = new TestPace()) => measureDisk(here.host, { enoughSyncs: 0, limitSeconds: 5 }, pace);
  expect(await measure()).toMatchObject({ backendCommit: { count: 1 } });
  expect(asked).toEqual(['/metrics', '/metrics']);
  for (answer of ['error', 'cut'] as const) expect(await measure()).toBeNull();
  const cancelled = new TestPace();
  cancelled.controller.abort(new Error('cancelled'));
  await expect(measure(cancelled)).rejects.toThrow('cancelled');
});

it('members that do not serve yet are named, and nobody is asked anything', async () => {
  const input = { endpoints: [url, 'https://127.0.0.1:1'], members: ['a'], minimumRevision: 0, limitSeconds: 0.1 };
  await expect(waitEtcdHealthy(here.host, input, new TestPace())).rejects.toThrow(
    /^https:\/\/127.0.0.1:1: not serving yet/,
  );
});

it('a survivor that runs already is not copied again, and one that never ran is ended without harm', async () => {
  expect(await endSurvivor(here.host, 'r1', new TestPace())).toContain('deleted the copy');
  const flags = { 'listen-client-urls': url, 'data-dir': here.at('etcd/rekindle-r1/survivor') };
  here.write('parked/etcd.yaml', etcdManifest(here, { flags }));
  expect(await startSurvivor(here.host, 'r1', new TestPace())).toContain('single-node etcd');
});

it('etcdctl gets its endpoints and its certificate through the environment', async () => {
  here.write('etcdctl', '#!/bin/sh\necho $ETCDCTL_ENDPOINTS $ETCDCTL_CACERT $ETCDCTL_CERT $ETCDCTL_KEY\n', 0o755);
  const { stdout } = await etcdctl(here.host, ['a', 'b'], [], 30);
  expect(stdout.replaceAll(here.at('pki/etcd/'), '')).toBe(
    'a,b ca.crt healthcheck-client.crt healthcheck-client.key\n',
  );
});

it('no program is started after a cancel', async () => {
  for (const name of ['etcdctl', 'etcdutl']) here.write(name, `#!/bin/sh\n: > ${here.at('ran')}\n`, 0o755);
  const signal = AbortSignal.abort(new Error('cancelled'));
  await expect(etcdctl(here.host, [url], ['member', 'remove'], 30, signal)).rejects.toThrow('cancelled');
  await expect(etcdutl(here.host, [], 30, signal)).rejects.toThrow('cancelled');
  expect(here.has('ran')).toBe(false);
});
