/** The tests run in order on one cluster: each leaves it healthy, and later ones restore the snapshots of earlier ones. */
import { existsSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, describe, expect, test, vi } from 'vitest';
import type { Report } from '../../contracts/recovery/report.ts';
import { waitFor } from '../../sandbox/processes/wait-for.ts';
import { type Host, hosts } from './lab/host.ts';
import { toolsImage } from './lab/images.ts';
import { apply, kubectl } from './lab/kubernetes.ts';
import { awsEnvironment, cluster, lab } from './lab/layout.ts';
import { describeInventory, installAgent, installChart, recover, rekindle, startWorker } from './lab/rekindle.ts';
import { expectRecovered } from './lab/reports.ts';

const [first, second, third] = hosts;

/** By signal, in the host's PID namespace: `crictl stop` gives up after 2 s, which a busy runtime can exceed. */
async function stopEtcd(host: Host) {
  await host.sh(
    'for pid in $(pgrep --exact etcd); do kill -KILL $pid; while [ -d /proc/$pid ]; do sleep 0.1; done; done',
  );
}

/** The kubelet is stopped meanwhile, or it could restart etcd on half-overwritten data. */
async function corrupt(...targets: Host[]) {
  const overwrite = 'dd if=/dev/urandom of=/var/lib/etcd/member/snap/db bs=4096 count=64 conv=notrunc';
  await Promise.all(
    targets.map(async (host) => {
      await host.sh('systemctl kill --signal=STOP kubelet');
      try {
        await stopEtcd(host);
        await host.sh(overwrite);
      } finally {
        await host.sh('systemctl kill --signal=CONT kubelet');
      }
    }),
  );
}

async function getRevision() {
  return BigInt(JSON.parse(await kubectl(['get', '--raw', '/api/v1/namespaces?limit=1'])).metadata.resourceVersion);
}

let revision = 0n;

/**
 * A new pod starts on every node, and the pods of the previous call stop: deleted here, or by a restore of a snapshot that lacks
 * them. The container runtime is asked, not the API. The revision has not gone down.
 */
async function expectWorkingCluster() {
  expect(await getRevision()).toBeGreaterThan(revision);
  const name = `probe-${Date.now()}`;
  await kubectl(['delete', 'pods', '-n', 'default', '-l', 'probe', '--wait=false']);
  await apply(
    'default',
    hosts.map((host) => ({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: `${name}-${host.name}`, labels: { probe: name } },
      spec: {
        // Through the scheduler, which must work too.
        nodeSelector: { 'kubernetes.io/hostname': host.name },
        terminationGracePeriodSeconds: 1,
        containers: [{ name, image: toolsImage }],
      },
    })),
  );
  for (const host of hosts) {
    const listRunning = async () =>
      JSON.parse(await host.exec(['crictl', 'ps', '--name', '^probe-', '-o', 'json'])).containers.map(
        (container: { metadata: { name: string } }) => container.metadata.name,
      );
    await vi.waitFor(async () => expect(await listRunning()).toEqual([name]), { timeout: 180_000, interval: 1_000 });
  }
  await kubectl(['wait', '-n', 'default', '--for=condition=Ready', 'pods', '-l', `probe=${name}`, '--timeout=2m']);
  revision = await getRevision();
}

const getMarker = () => kubectl(['get', '-n', 'default', 'configmap/marker', '-o', 'jsonpath={.data.value}']);
const setMarker = (value: string) =>
  apply('default', [{ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'marker' }, data: { value } }]);

/** Returns the snapshot's address. The snapshot has `marker`; the cluster has another one afterwards. */
async function takeSnapshot(marker: string) {
  await setMarker(marker);
  const report = await recover('etcd-backup');
  expectRecovered(report);
  await setMarker('live');
  return JSON.stringify(report).match(/s3:\/\/[\w./:-]+\.db\b/)?.[0];
}

/** Afterwards the cluster works, and has the data with that marker. */
async function expectData(marker: string) {
  expect(await getMarker()).toBe(marker);
  await setMarker('live');
  await expectWorkingCluster();
}

async function expectRestored(report: Report, marker: string) {
  expectRecovered(report);
  await expectData(marker);
}

async function untilParked(host: Host, program: string) {
  const manifest = host.path(`/etc/kubernetes/manifests/${program}.yaml`);
  await waitFor(`${program} to be stopped on ${host.name}`, () => !existsSync(manifest), {
    timeoutMs: 180_000,
    intervalMs: 50,
  });
}

let older: string | undefined;

beforeAll(async () => {
  await Promise.all([startWorker(), ...hosts.map(installAgent)]);
  older = await takeSnapshot('older');
  await expectWorkingCluster();
});

describe('with agents under the systemd unit', () => {
  test('one corrupt member is replaced, and nothing is lost', async () => {
    await corrupt(first);
    await expectRestored(await recover('etcd-restore'), 'live');
  });

  test('an agent starts while the data directory is missing', async () => {
    await third.sh('mv /var/lib/etcd /var/lib/etcd.aside; systemctl restart rekindle-agent');
    try {
      const invocation = await third.sh('systemctl show --property=InvocationID --value rekindle-agent');
      await expect.poll(() => third.sh(`journalctl _SYSTEMD_INVOCATION_ID=${invocation}`)).toContain('agent ready');
    } finally {
      await third.sh('mv -T /var/lib/etcd.aside /var/lib/etcd');
    }
  });

  test('a member whose data directory was deleted is replaced', async () => {
    await second.sh('rm -rf /var/lib/etcd');
    await stopEtcd(second);
    await expectRestored(await recover('etcd-restore'), 'live');
  });

  test('two corrupt members: all are restored from the snapshot', async () => {
    await corrupt(second, third);
    const report = await recover('etcd-restore');
    // One member cannot tell whether the other two had committed further writes, so the list of lost objects may be incomplete.
    expect(report.evidence.find(({ source }) => source === 'the old data')?.detail).toContain(
      'based on the data of 1 of 3 members, and the others may have had later writes',
    );
    await expectRestored(report, 'older');
  });

  test('three corrupt members that crash-looped for six minutes are restored from the same snapshot again', async () => {
    await corrupt(...hosts);
    await sleep(6 * 60_000);
    for (const host of hosts) {
      const log = await host.exec(['journalctl', '--unit=kubelet', '--since=-2min', '--grep=container=etcd']);
      expect(log).toMatch(/back-off (2m40s|5m0s) restarting failed container=etcd/);
    }
    await expectRestored(await recover('etcd-restore'), 'older');
  });

  test('a restore that is cancelled while etcd is stopped leaves the live data', async () => {
    const restore = recover('etcd-restore', { force: true });
    await untilParked(first, 'etcd');
    // The paused agent keeps the restore from reaching its point of no return before the cancel does.
    await third.sh('systemctl kill --signal=STOP rekindle-agent');
    await rekindle(['cancel', `etcd-restore/${cluster}`]).finally(() =>
      third.sh('systemctl kill --signal=CONT rekindle-agent'),
    );
    expect((await restore).result).toMatchObject({ status: 'cancelled', left: [] });
    // The rollback restores the manifests and does not wait for the API servers.
    await expect.poll(getMarker).toBe('live');
    await expectData('live');
  });

  test('three corrupt members are restored although the worker and an agent are killed meanwhile', async () => {
    await takeSnapshot('newer');
    await corrupt(...hosts);
    const restore = recover('etcd-restore');
    await untilParked(first, 'kube-apiserver');
    process.kill(await startWorker(), 'SIGKILL');
    await sleep(1_000);
    await startWorker();
    await untilParked(second, 'etcd');
    await second.sh('systemctl kill --signal=KILL rekindle-agent');
    await expectRestored(await restore, 'newer');
    expect(await second.sh('systemctl show --property=NRestarts --value rekindle-agent')).toBe('1');
  });

  test('the saved control-plane files open with the codec keys', async () => {
    const list = ['host-files', 'list', '-c', cluster, '-o', 'json'];
    const env = { AWS_ACCESS_KEY_ID: 'administrator' };
    const { archives } = JSON.parse(await rekindle(list, { env }));
    const { uri } = archives.find(({ host }: { host: string }) => host === first.name);
    await rekindle(['host-files', 'extract', uri, '--to', lab.path('extracted')], { env });
    const key = '/etc/kubernetes/pki/ca.key';
    expect(readFileSync(lab.path('extracted', key))).toEqual(readFileSync(first.path(key)));
  });
});

describe("with agents under the chart's DaemonSet", () => {
  beforeAll(async () => {
    await Promise.all(hosts.map((host) => host.sh('systemctl disable --now rekindle-agent')));
    await installChart({
      inventory: describeInventory(),
      worker: { replicas: 0 },
      agent: { enabled: true, cluster, env: awsEnvironment },
    });
  });

  test('a member whose data directory was moved away is replaced', async () => {
    await third.sh('mv /var/lib/etcd /var/lib/etcd.moved');
    await stopEtcd(third);
    await expectRestored(await recover('etcd-restore'), 'live');
    expect(existsSync(third.path('/var/lib/etcd.moved/member/snap/db'))).toBe(true);
  });

  test('an older snapshot is restored after a newer one, although it lacks the DaemonSet', async () => {
    const report = await recover('etcd-restore', { force: true, snapshot: older });
    await expectRestored(report, 'older');
    expect(await kubectl(['get', 'daemonsets', '-n', 'rekindle', '-o', 'name'])).toBe('');
    for (const host of hosts) await expect.poll(() => host.exec(['crictl', 'ps', '-q', '--name', '^agent$'])).toBe('');
  });
});
