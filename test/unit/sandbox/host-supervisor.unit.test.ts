/** The supervisor of a host reads the manifests folder as a kubelet does. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { readContainers, removeExitedContainers, runningContainer } from '../../../sandbox/hosts/containers.ts';
import { type HostDirectory, hostDirectoryAt } from '../../../sandbox/hosts/host-directory.ts';
import { HostSupervisor } from '../../../sandbox/hosts/host-supervisor.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';

let folder: string;
let host: HostDirectory;
let supervisor: HostSupervisor;
let running: Promise<void>;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rekindle-supervisor-'));
  host = hostDirectoryAt(join(folder, 'prod-1'), 'prod', 'prod-1');
  mkdirSync(host.manifests, { recursive: true });
  writeFileSync(join(folder, 'etcd'), '#!/bin/sh\nexec sleep 600\n', { mode: 0o755 });
  supervisor = new HostSupervisor(host, folder, () => {});
  running = supervisor.run();
});
afterEach(async () => {
  await supervisor.stop();
  await running;
  rmSync(folder, { recursive: true });
});

const place = (file: string, data: string, name = 'etcd') =>
  writeFileSync(
    join(host.manifests, file),
    JSON.stringify({
      metadata: { name, namespace: 'kube-system' },
      spec: {
        containers: [
          {
            command: ['etcd', '--data-dir=/var/lib/etcd/x'],
            env: [{ name: 'ETCD_WAL_DIR', value: '/var/lib/etcd/wal' }],
            volumeMounts: [{ name: 'data', mountPath: '/var/lib/etcd' }],
          },
        ],
        volumes: [{ name: 'data', hostPath: { path: data } }],
      },
    }),
  );

/** By the environment of its process, which outlasts the shell's exec. */
const runsOn = (data: string) => () => {
  const pid = runningContainer(host, 'etcd')?.pid;
  return pid !== undefined && readFileSync(`/proc/${pid}/environ`, 'utf8').includes(`ETCD_WAL_DIR=${data}/wal`);
};
const limits = { timeoutMs: 30_000, intervalMs: 50 };

it('a copy of a manifest counts as one, waits while the other runs, and starts when that one goes', async () => {
  place('etcd.yaml', '/srv/new');
  await waitFor('the first', runsOn('/srv/new'), limits);
  const first = runningContainer(host, 'etcd')?.id;
  place('.etcd.yaml', '/srv/hidden');
  place('etcd.yaml.bak', '/srv/old');
  writeFileSync(join(host.manifests, 'notes.txt'), 'a: [');
  // Once this one runs, the others were looked at.
  place('kube-scheduler', '/srv/any', 'kube-scheduler');
  await waitFor('the last', () => runningContainer(host, 'kube-scheduler') !== undefined, limits);
  expect(runningContainer(host, 'etcd')?.id).toBe(first);
  rmSync(join(host.manifests, 'etcd.yaml'));
  await waitFor('the copy', runsOn('/srv/old'), limits);
  rmSync(join(host.manifests, 'etcd.yaml.bak'));
  await waitFor('the end', () => runningContainer(host, 'etcd') === undefined, limits);
});

it('the crash back-off outlasts a manifest that leaves and returns, and ends when the exited container is removed', async () => {
  writeFileSync(host.maxBackOffFile, '');
  place('etcd.yaml', '/srv/data');
  await waitFor('the start', runsOn('/srv/data'), limits);
  rmSync(join(host.manifests, 'etcd.yaml'));
  await waitFor('the exit', () => readContainers(host)[0]?.state === 'exited', limits);
  place('etcd.yaml', '/srv/data');
  // Once this one runs, the manifest of etcd was read.
  place('kube-scheduler', '/srv/any', 'kube-scheduler');
  await waitFor('the other pod', () => runningContainer(host, 'kube-scheduler') !== undefined, limits);
  expect(runningContainer(host, 'etcd')).toBeUndefined();
  removeExitedContainers(host);
  await waitFor('the restart', runsOn('/srv/data'), limits);
});
