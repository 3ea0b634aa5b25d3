/** A member that starts alone on a copy: its real data and its real log stay as they are. */
import { statSync } from 'node:fs';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { endSurvivor, startSurvivor } from '../../../../../../activities/etcd/agent/data/survivor.ts';
import { parseStaticPod } from '../../../../../../activities/etcd/agent/host/static-pod.ts';
import { TestPace } from '../../../../../adapters/test-pace.ts';
import {
  containerOf,
  etcdManifest,
  type HostFolder,
  hostFolder,
  setRuntime,
} from '../../../../../worlds/etcd/host-folder.ts';

let here: HostFolder;

beforeEach(() => {
  here = hostFolder();
  const change = {
    flags: { 'data-dir': '/var/lib/etcd', 'wal-dir': '/log/wal' },
    hostPaths: { log: here.at('disk') },
    mountPaths: { data: '/var/lib/etcd', log: '/log' },
  };
  here.write('parked/etcd.yaml', etcdManifest(here, change));
  here.write('etcd/member/snap/db', 'data');
  here.write('disk/wal/0.wal', 'log');
  setRuntime(here, []);
});
afterEach(() => here.remove());

it('takes the log along where --wal-dir has it elsewhere, and leaves no trace', async () => {
  here.write('etcd/rekindle-r1/survivor/member/wal/half.wal', 'of an attempt that died');
  const before = here.read('parked/etcd.yaml');
  // Nobody listens here, so it is waited for in vain.
  const impatient = Object.assign(new TestPace(), { ends: () => 0 });
  await expect(startSurvivor(here.host, 'r1', impatient)).rejects.toMatchObject({
    code: 'static-pod-not-started',
  });
  expect(here.has('etcd/rekindle-r1/survivor/member/wal/half.wal')).toBe(false);
  const copy = '/var/lib/etcd/rekindle-r1/survivor';
  expect(parseStaticPod(here.read('manifests/etcd.yaml'))?.flags).toMatchObject({
    'data-dir': copy,
    'wal-dir': `${copy}/member/wal`,
    'force-new-cluster': 'true',
    'initial-cluster': 'prod-1=https://127.0.0.1:2',
  });
  expect(here.read('etcd/rekindle-r1/survivor/member/snap/db')).toBe('data');
  expect(here.read('etcd/rekindle-r1/survivor/member/wal/0.wal')).toBe('log');
  expect(statSync(here.at('manifests/etcd.yaml')).mode & 0o777).toBe(0o600);
  expect(await endSurvivor(here.host, 'r1', new TestPace())).toContain('deleted the copy');
  expect(here.read('parked/etcd.yaml')).toBe(before);
  expect(statSync(here.at('parked/etcd.yaml')).mode & 0o777).toBe(0o600);
  expect([here.has('etcd/rekindle-r1/survivor'), here.has('manifests/etcd.yaml')]).toEqual([false, false]);
  expect([here.read('etcd/member/snap/db'), here.read('disk/wal/0.wal')]).toEqual(['data', 'log']);
});

it('does not start while the real one runs', async () => {
  setRuntime(here, [containerOf('etcd', 'RUNNING')]);
  await expect(startSurvivor(here.host, 'r1', new TestPace())).rejects.toMatchObject({ code: 'not-proved-stopped' });
  expect(here.has('manifests/etcd.yaml')).toBe(false);
});
