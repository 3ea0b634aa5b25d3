/** How an agent reads its host. What it does not understand it names, before anything is stopped. */
import { mkdirSync, symlinkSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { findDataMismatch } from '../../../../../../activities/etcd/agent/data/facts.ts';
import type { HostEtcdFacts } from '../../../../../../activities/etcd/agent/host/contract.ts';
import { joinWithin } from '../../../../../../activities/etcd/agent/host/host.ts';
import { withFlags } from '../../../../../../activities/etcd/agent/host/join-manifest.ts';
import {
  findManifest,
  findManifestProblem,
  manifestOf,
} from '../../../../../../activities/etcd/agent/host/manifests.ts';
import { getMemberPaths, resolveMemberPaths } from '../../../../../../activities/etcd/agent/host/member-paths.ts';
import { startPods, stopPods } from '../../../../../../activities/etcd/agent/host/pods.ts';
import { parseStaticPod } from '../../../../../../activities/etcd/agent/host/static-pod.ts';
import { TestPace } from '../../../../../adapters/test-pace.ts';
import {
  etcdManifest,
  type HostFolder,
  hostFolder,
  type ManifestChange,
  setRuntime,
} from '../../../../../worlds/etcd/host-folder.ts';

import { hostOf } from '../../../../workflows/scenarios/etcd-restore/members-world.ts';

let here: HostFolder;
const stop = () => stopPods(here.host, { pods: ['etcd'], limitSeconds: 5 }, new TestPace());

beforeEach(() => {
  here = hostFolder();
  here.write('manifests/etcd.yaml', etcdManifest(here));
  setRuntime(here, []);
});
afterEach(() => here.remove());

describe('a second file that defines etcd', () => {
  it.each(['etcd.yaml.bak', 'etcd-old.yaml', 'copy'])('is named before anything is stopped: %s', async (file) => {
    here.write(`manifests/${file}`, etcdManifest(here, { flags: { 'data-dir': here.at('old') } }));
    await expect(stop()).rejects.toMatchObject({
      code: 'host-not-ready',
      message: expect.stringContaining('both define etcd'),
    });
    expect(findManifestProblem(here.host, 'etcd')).toContain(file);
    expect([here.has('manifests/etcd.yaml'), here.has(`manifests/${file}`)]).toEqual([true, true]);
  });

  it('is none when the kubelet does not read it', async () => {
    here.write('manifests/.etcd.yaml', etcdManifest(here, { flags: { name: 'hidden' } }));
    here.write('manifests/notes.txt', 'a: [');
    mkdirSync(here.at('manifests/etcd'));
    expect(findManifestProblem(here.host, 'etcd')).toBeNull();
    await stop();
  });

  it('that comes after the first was parked is not parked by a repeat, nor started in its place', async () => {
    await stop();
    const second = etcdManifest(here, { flags: { 'data-dir': here.at('old') } });
    here.write('manifests/etcd.yaml', second);
    await expect(stop()).rejects.toThrow('both define etcd');
    await expect(startPods(here.host, ['etcd'], 5, false, new TestPace())).rejects.toThrow('both define etcd');
    expect(here.read('manifests/etcd.yaml')).toBe(second);
    expect(here.read('parked/etcd.yaml')).toBe(etcdManifest(here));
  });

  it('may be the same again, as kubeadm writes it: then it stays, and the parked one is kept beside', async () => {
    await stop();
    here.write('manifests/etcd.yaml', etcdManifest(here));
    expect(await startPods(here.host, ['etcd'], 5, false, new TestPace())).toContain('restored');
    expect([here.has('manifests/etcd.yaml'), here.has('parked/etcd.yaml.superseded')]).toEqual([true, true]);
  });

  it('may call its pod otherwise and run on the same data', async () => {
    here.write(
      'manifests/z.yaml',
      etcdManifest(here).replace('"name":"etcd","namespace"', '"name":"etcd-2","namespace"'),
    );
    await expect(stop()).rejects.toThrow('etcd-2 in z.yaml also uses');
    expect(here.has('manifests/etcd.yaml')).toBe(true);
  });
});

describe('the data of etcd', () => {
  it.each<[string, ManifestChange]>([
    ['its flag', {}],
    ['the environment', { flags: { 'data-dir': '' }, env: [] }],
    [
      'a volume that the container sees elsewhere',
      { flags: { 'data-dir': '/var/lib/etcd' }, mountPaths: { data: '/var/lib/etcd' } },
    ],
    ['a folder below such a volume', { flags: { 'data-dir': '/data/etcd' }, mountPaths: { all: '/data' } }],
    ['a variable in its flag', { flags: { 'data-dir': '$(ROOT)/etcd' }, env: [] }],
  ])('is found by %s', (by, change) => {
    const env = by.includes('environment')
      ? [{ name: 'ETCD_DATA_DIR', value: here.at('etcd') }]
      : [{ name: 'ROOT', value: here.at() }];
    const hostPaths = by.includes('below') ? { all: here.at() } : {};
    const text = etcdManifest(here, { ...change, env, hostPaths }).replace('"--data-dir=",', '');
    here.write('manifests/etcd.yaml', text);
    expect(getMemberPaths(here.host)).toEqual({ data: here.at('etcd'), log: null });
  });

  it('may lie behind a link of the host', () => {
    symlinkSync(here.at('etcd'), here.at('linked'));
    const change = {
      flags: { 'data-dir': '/var/lib/etcd' },
      hostPaths: { data: here.at('linked') },
      mountPaths: { data: '/var/lib/etcd' },
    };
    here.write('manifests/etcd.yaml', etcdManifest(here, change));
    expect(getMemberPaths(here.host).data).toBe(here.at('etcd'));
  });

  it('has its log elsewhere by --wal-dir', () => {
    const change = {
      flags: { 'wal-dir': '/log/wal' },
      hostPaths: { log: here.at('disk') },
      mountPaths: { log: '/log' },
    };
    here.write('manifests/etcd.yaml', etcdManifest(here, change));
    expect(getMemberPaths(here.host)).toEqual({ data: here.at('etcd'), log: here.at('disk/wal') });
  });

  it.each<[string, ManifestChange, (text: string) => string]>([
    ['--config-file', { flags: { 'config-file': '/etc/etcd.yaml' } }, (text) => text],
    ['--config-file', { env: [{ name: 'ETCD_CONFIG_FILE', value: '/etc/etcd.yaml' }] }, (text) => text],
    ['is not in a hostPath volume', { flags: { 'data-dir': '/elsewhere' } }, (text) => text],
    ['is not in a hostPath volume', {}, (text) => text.replace('"hostPath"', '"emptyDir"')],
    ['--wal-dir=/log/wal is not in a hostPath volume', { flags: { 'wal-dir': '/log/wal' } }, (text) => text],
    [
      'is a mount point of its pod',
      { flags: { 'wal-dir': '/log' }, hostPaths: { log: '/srv' }, mountPaths: { log: '/log' } },
      (text) => text,
    ],
    [
      'is a mount point and cannot',
      { flags: { 'wal-dir': '/log/proc' }, hostPaths: { log: '/' }, mountPaths: { log: '/log' } },
      (text) => text,
    ],
    ['no absolute --data-dir', { flags: { 'data-dir': 'default.etcd' } }, (text) => text],
    ['does not start etcd directly', {}, (text) => text.replace('"etcd","--name', '"/bin/sh","-c","exec etcd --name')],
    ['the value of --name is not in its manifest', { flags: { name: '$(NODE)' } }, (text) => text],
    ['runs as user 2001', {}, (text) => text.replace('"volumes"', '"securityContext":{"runAsUser":2001},"volumes"')],
  ])('is not touched where the manifest is not understood: %s', async (reason, change, edit) => {
    here.write('manifests/etcd.yaml', edit(etcdManifest(here, change)));
    expect(resolveMemberPaths(here.host)).toContain(reason);
    await expect(stop()).rejects.toMatchObject({ code: 'host-not-ready' });
    expect(here.has('manifests/etcd.yaml')).toBe(true);
  });

  it.each(['member', 'member/wal', 'member/snap'])('is not touched where a link stands for %s', async (name) => {
    mkdirSync(here.at('disk'));
    if (name !== 'member') mkdirSync(here.at('etcd/member'));
    symlinkSync(here.at('disk'), here.at('etcd', name));
    await expect(stop()).rejects.toThrow('is a symbolic link');
  });
});

describe('a member that answers', () => {
  /** The beginning of a log as etcd 3.6 writes it. */
  const log = Buffer.from(
    '040000000000008408041000000000002000000000000000080110bb81c7fc051a1608cdd2918bd2b881cf8e0110b298eaf1948386fccd01',
    'hex',
  );
  const owner = { memberId: '10276657743932975437', clusterId: '14841639068965178418' };
  const answering = (change: object = {}, dataFound = true) => {
    const { etcd } = hostOf('one');
    return { ...etcd, dataFound, status: etcd.status && { ...etcd.status, ...owner, ...change } };
  };
  const strange = (etcd: HostEtcdFacts) => findDataMismatch(getMemberPaths(here.host), etcd);

  it('runs on the data that its manifest names when the log there is its own', async () => {
    here.write('etcd/member/wal/0000000000000000-0000000000000000.wal', log);
    expect(await strange(answering())).toBeNull();
    expect(await strange(answering({ memberId: '1' }))).toContain(`belongs to member ${owner.memberId}`);
    expect(await strange(answering({ clusterId: '1' }))).toContain('different data directory');
  });

  it('runs on other data when there is none, or no log', async () => {
    expect(await strange(answering({}, false))).toContain('contains no data');
    expect(await strange(answering())).toContain('cannot be read');
    here.write('etcd/member/wal/0000000000000000-0000000000000000.wal', log.subarray(0, 40));
    expect(await strange(answering())).toContain('cannot be read');
  });

  it('is the only one of which that is asked', async () => {
    expect(await strange({ ...answering({}, false), status: null })).toBeNull();
  });
});

describe('flags that a recovery sets', () => {
  const text = `metadata: {name: etcd}
spec:
  containers:
    - {name: exporter, command: [exporter, --data-dir=/x]}
    - name: etcd
      command: [etcd]
      args: [--name, prod-1, --data-dir, /old, -wal-dir=/old-wal]
      env: [{name: ETCD_INITIAL_CLUSTER_STATE, value: new}, {name: GOGC, value: "50"}]
`;

  it('take the place of those that were there, in whatever form, and of the environment', () => {
    const changed = withFlags(text, { 'data-dir': '/new', 'wal-dir': '/new-wal', 'initial-cluster-state': 'existing' });
    const flags = { name: 'prod-1', 'data-dir': '/new', 'wal-dir': '/new-wal', 'initial-cluster-state': 'existing' };
    expect(parseStaticPod(changed)?.flags).toEqual(flags);
    expect(changed).not.toMatch(/old|ETCD_/);
    expect(changed).toContain('GOGC');
    expect(changed).toContain('--data-dir=/x');
  });
});

it('a path that is built from a name stays in its folder', () => {
  symlinkSync('/etc', here.at('etcd/rekindle-link'));
  symlinkSync('/nowhere/at/all', here.at('etcd/rekindle-lost'));
  expect(joinWithin(here.at('etcd'), 'rekindle-1', 'survivor')).toBe(here.at('etcd/rekindle-1/survivor'));
  for (const name of ['..', '.', '', 'a/b', '../x', 'rekindle-link', 'rekindle-lost']) {
    expect(() => joinWithin(here.at('etcd'), name)).toThrow();
  }
});

it('a manifest in place wins for looking, and none is named as such', () => {
  expect(findManifest(here.host, 'etcd')).toMatchObject({ file: 'etcd.yaml', place: 'in-place' });
  expect(findManifest(here.host, 'kube-scheduler')).toBeNull();
  expect(() => manifestOf(here.host, 'kube-scheduler')).toThrow('no manifest of kube-scheduler');
});
