/** The agent against a kubelet that keeps a crash back-off, a data directory that it cannot write, and SIGTERM during a restore. */
import { rmSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { translateFileError } from '../../../../../../activities/etcd/agent/data/data-layout.ts';
import { readHostFacts } from '../../../../../../activities/etcd/agent/data/facts.ts';
import { startPods, stopPods } from '../../../../../../activities/etcd/agent/host/pods.ts';
import { isHeld, releaseHold, renewHold } from '../../../../../../activities/etcd/agent/host/restore-hold.ts';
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
});
afterEach(() => here.remove());

const removals = () =>
  here
    .read('asked')
    .split('\n')
    .filter((line) => line.startsWith('rm '));

describe('the crash back-off', () => {
  const exited = containerOf('etcd', 'EXITED');
  const tenant = { ...containerOf('etcd', 'EXITED', { 'io.kubernetes.pod.namespace': 'tenant' }), id: 'bad' };

  it('is cleared before a manifest returns, also on a rollback, and only for the static pod', async () => {
    here.write('parked/etcd.yaml', etcdManifest(here));
    setRuntime(here, [exited, tenant]);
    await startPods(here.host, ['etcd'], 60, false, new TestPace());
    expect(removals()).toEqual([`rm ${exited.id}`]);
    expect(here.read('manifests/etcd.yaml')).toBe(etcdManifest(here));
  });

  it('is cleared for a container that is still shutting down when the rollback begins', async () => {
    here.write('parked/etcd.yaml', etcdManifest(here));
    setRuntime(here, [containerOf('etcd', 'RUNNING')]);
    const pace = new TestPace();
    pace.sleep = async () => {
      expect(here.has('manifests/etcd.yaml')).toBe(false);
      setRuntime(here, [exited]);
    };
    await startPods(here.host, ['etcd'], 60, false, pace);
    expect(removals()).toEqual([`rm ${exited.id}`]);
    expect(here.has('manifests/etcd.yaml')).toBe(true);
  });

  it('does not keep a manifest parked when the kubelet never stops the container', async () => {
    here.write('parked/etcd.yaml', etcdManifest(here));
    setRuntime(here, [containerOf('etcd', 'RUNNING')]);
    const pace = new TestPace();
    const began = pace.now();
    await startPods(here.host, ['etcd'], 60, false, pace);
    expect(pace.now() - began).toBe(35_000);
    expect(removals()).toEqual([]);
    expect(here.has('manifests/etcd.yaml')).toBe(true);
  });

  it('does not keep a manifest parked when the runtime fails', async () => {
    here.write('parked/etcd.yaml', etcdManifest(here));
    setRuntime(here, [], 1);
    await startPods(here.host, ['etcd'], 60, false, new TestPace());
    expect(here.has('manifests/etcd.yaml')).toBe(true);
  });

  it('is cleared a few more times during the wait; then the error names the exit code and the time since the first attempt', async () => {
    here.write('manifests/etcd.yaml', etcdManifest(here));
    setRuntime(here, [exited]);
    const inspect = `[ "$1" = inspect ] && { echo '{"status":{"exitCode":2,"reason":"Error"}}'; exit; }`;
    here.write('crictl', here.read('crictl').replace('\n', `\n${inspect}\n`), 0o755);
    const pace = new TestPace();
    const start = (limitSeconds: number) => startPods(here.host, ['etcd'], limitSeconds, true, pace);
    await expect(start(60)).rejects.toThrow(
      /container abcdefabcdef exited with code 2 \(Error\).*back-off.*\(waited 1 min\)/,
    );
    expect(removals()).toHaveLength(3);
    await expect(start(1)).rejects.toThrow(/exited with code 2.*\(waited 1 min 01 s\)/);
    expect(removals()).toHaveLength(3);
  });
});

describe('the data directory', () => {
  beforeEach(() => {
    setRuntime(here, []);
    here.write('manifests/etcd.yaml', etcdManifest(here));
    here.write('etcdctl', '#!/bin/sh\nexit 1\n', 0o755);
    here.write('etcdutl', '#!/bin/sh\necho "      --mark-compacted   Mark the latest revision"\n', 0o755);
    rmSync(here.at('etcd'), { recursive: true });
  });

  it('may be missing, and so may the state directory', async () => {
    rmSync(here.at('scratch'), { recursive: true });
    expect(await readHostFacts(here.host)).toMatchObject({
      problems: [],
      etcd: { dataDirectoryMissing: true, storedRevision: null, missingRestoreFlags: ['--bump-revision'] },
    });
  });

  it('must be writable before anything is stopped, and the refusal names the fix', async () => {
    // Root can write to any directory, so a file stands in for a read-only mount.
    rmSync(here.at('scratch'), { recursive: true });
    here.write('scratch', '');
    expect((await readHostFacts(here.host)).problems).toEqual([
      expect.stringMatching(/cannot write to .*rekindle-agent\.service/),
    ]);
    await expect(stopPods(here.host, { pods: ['etcd'], limitSeconds: 1 }, new TestPace())).rejects.toMatchObject({
      code: 'host-not-ready',
    });
    expect(here.has('manifests/etcd.yaml')).toBe(true);
  });

  it('is blamed for a failed file operation, not Rekindle', () => {
    const error = Object.assign(new Error('failed'), { code: 'EROFS', syscall: 'mkdir', path: '/var/lib/etcd' });
    expect(translateFileError('prod-1', error)).toMatchObject({
      code: 'restore-failed',
      message: 'prod-1: mkdir /var/lib/etcd failed with EROFS',
    });
  });
});

describe('the hold that postpones an agent’s shutdown', () => {
  const later = () => Date.now() + 16 * 60_000;

  it('is not taken under systemd', () => {
    renewHold(here.host.settings);
    expect(isHeld(here.host.settings, Date.now())).toBe(false);
  });

  it('lasts until the release, and expires when idle unless a manifest is parked', () => {
    const settings = { ...here.host.settings, daemonSet: 'ns/agent' };
    expect(isHeld(settings, Date.now())).toBe(false);
    renewHold(settings);
    expect([isHeld(settings, Date.now()), isHeld(settings, later())]).toEqual([true, false]);
    here.write('parked/etcd.yaml', etcdManifest(here));
    expect(isHeld(settings, later())).toBe(true);
    releaseHold(settings);
    expect(isHeld(settings, Date.now())).toBe(false);
  });
});
