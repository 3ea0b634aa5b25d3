/** Less usual forms of manifests and containers that the kubelet accepts. */

import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { afterEach, beforeEach, expect, it } from 'vitest';
import {
  createOldDataFolder,
  hasStagedData,
  layoutOf,
  listRenameParents,
  syncFolders,
} from '../../../../../../activities/etcd/agent/data/data-layout.ts';
import { containersOf } from '../../../../../../activities/etcd/agent/host/containers.ts';
import { joinWithin } from '../../../../../../activities/etcd/agent/host/host.ts';
import { backUpManifest, withFlags } from '../../../../../../activities/etcd/agent/host/join-manifest.ts';
import { allManifests } from '../../../../../../activities/etcd/agent/host/manifests.ts';
import { resolveMemberPaths } from '../../../../../../activities/etcd/agent/host/member-paths.ts';
import { proveStopped } from '../../../../../../activities/etcd/agent/host/pods.ts';
import { parseStaticPod } from '../../../../../../activities/etcd/agent/host/static-pod.ts';
import { TestPace } from '../../../../../adapters/test-pace.ts';
import { containerOf, etcdManifest, type HostFolder, hostFolder } from '../../../../../worlds/etcd/host-folder.ts';

let here: HostFolder;
beforeEach(() => {
  here = hostFolder();
});
afterEach(() => here.remove());

const manifest = (container: object, metadata: object = {}) =>
  JSON.stringify({ metadata: { name: 'etcd', ...metadata }, spec: { containers: [container] } });

it.each([
  ['-a 1 --z', '--a=2 --z'],
  ['--a --z', '--a=2 --z'],
  ['--a=1 word --a', '--a=2 word'],
  ['--ab=1', '--ab=1 --a=2'],
])('setting a flag makes of "%s" "%s"', (before, after) => {
  const changed = withFlags(manifest({ command: ['etcd', ...before.split(' ')] }), { a: '2' });
  expect(JSON.parse(changed).spec.containers[0].command).toEqual(['etcd', ...after.split(' ')]);
});

it('a flag among the arguments stays there', () => {
  const changed = withFlags(manifest({ command: ['etcd'], args: ['--a=1'] }), { a: '2' });
  expect(JSON.parse(changed).spec.containers).toEqual([{ command: ['etcd'], args: ['--a=2'] }]);
});

it('a program may be named by its path, and values and foreign variables are no flags', () => {
  const container = { command: ['/usr/local/bin/etcd', '--name', 'prod-a'], env: [{ name: 'NODE', valueFrom: {} }] };
  expect(parseStaticPod(manifest(container, { uid: 'own' }))).toEqual({
    name: 'etcd',
    namespace: 'default',
    uid: 'own',
    image: '',
    flags: { name: 'prod-a' },
    mounts: [],
    unclear: [],
  });
});

it('another user and a file of settings matter for etcd alone', () => {
  const container = { command: ['kube-scheduler', '--config-file=a'], securityContext: { runAsUser: 7 } };
  expect(parseStaticPod(manifest(container, { name: 'kube-scheduler' }))?.unclear).toEqual([]);
});

it('a container is known by the uid that its manifest sets, and one of another name is never in doubt', () => {
  const withUid = (id: string) => ({ ...containerOf('etcd', 'RUNNING', { 'io.kubernetes.pod.uid': id }), id });
  const all = [withUid('own'), withUid('a'.repeat(33)), { ...containerOf('web', 'RUNNING'), labels: {} }];
  expect(containersOf({ name: 'etcd', namespace: 'kube-system', uid: 'own' }, all, ['kube-apiserver'])).toEqual({
    running: ['own'],
    exited: [],
    doubtful: [],
  });
});

it('a log that is named at its usual place moves with the data, and a linked database does not', () => {
  here.write('manifests/etcd.yaml', etcdManifest(here, { flags: { 'wal-dir': here.at('etcd/member/wal') } }));
  expect(resolveMemberPaths(here.host)).toEqual({ data: here.at('etcd'), log: null });
  mkdirSync(here.at('etcd/member/snap'), { recursive: true });
  symlinkSync(here.at('agent.yaml'), here.at('etcd/member/snap/db'));
  expect(resolveMemberPaths(here.host)).toContain('db is a symbolic link');
});

it('two equal files are two definitions, and no proof that etcd is stopped', async () => {
  for (const name of ['etcd.new.yaml', 'etcd.yaml']) here.write(`parked/${name}`, etcdManifest(here));
  symlinkSync(here.at('gone'), here.at('manifests/link'));
  await expect(proveStopped(here.host, ['etcd'], new TestPace())).rejects.toThrow(
    `${here.at('parked/etcd.yaml')} both define etcd`,
  );
});

it('a folder of manifests that cannot be read is not an empty one', () => {
  rmSync(here.at('manifests'), { recursive: true });
  here.write('manifests', 'no folder');
  expect(() => allManifests(here.host)).toThrow('cannot be read');
});

it('the manifest that a recovery keeps is the first, whatever an attempt left unfinished', () => {
  here.write('parked/etcd.yaml.new', 'half');
  for (const text of ['first', 'second']) {
    here.write('parked/etcd.yaml', text);
    backUpManifest(here.host, 'etcd.yaml', 'r1');
  }
  expect(here.read('parked/etcd.yaml.before-r1')).toBe('first');
});

it.each(['', '.', '..'])('%j is no name, even where the path would stay in its folder', (name) => {
  expect(() => joinWithin(here.at('etcd'), 'a', name, 'b')).toThrow('resolves outside');
});

it('every folder in which data or log is renamed is flushed to its disk', () => {
  here.write(
    'parked/etcd.yaml',
    etcdManifest(here, { flags: { 'wal-dir': here.at('disk/wal') }, hostPaths: { log: here.at('disk') } }),
  );
  const layout = layoutOf(here.host, 'r1');
  expect(listRenameParents(layout)).toEqual([here.at('etcd'), here.at('disk')]);
  expect(createOldDataFolder(layout, new TestPace())).toBe(here.at('etcd/rekindle-r1/before-2026-01-01T00-00-00.000Z'));
  expect(listRenameParents(layout)).toEqual(
    ['etcd/rekindle-r1', 'etcd', 'disk/rekindle-r1-log', 'disk'].map((path) => here.at(path)),
  );
  expect(hasStagedData(layout)).toBe(false);
  expect(() => syncFolders([here.at('gone')])).toThrow('ENOENT');
});
