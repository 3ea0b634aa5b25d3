/**
 * One host whose etcd a runbook moved: another hostPath, and a disk of its own for the log. Everything that an agent does is done to a real
 * member by the agent's own activities; there is no cluster around it, so this takes seconds.
 */
import { execFile, spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { parse, stringify } from 'yaml';
import { createHostActivities } from '../../../activities/etcd/agent/activities.ts';
import type { HostActivities } from '../../../activities/etcd/agent/host/contract.ts';
import type { ActivityRuntime } from '../../../activities/runtime/activity-runtime.ts';
import { childEnvironment, loadAgentSettings } from '../../../config/agent.ts';
import { writeControlPlaneFiles } from '../../../sandbox/cluster/control-plane-files.ts';
import { planControlPlane } from '../../../sandbox/cluster/control-plane-plan.ts';
import { ensureClusterPki } from '../../../sandbox/cluster/pki.ts';
import { openContext } from '../../../sandbox/context.ts';
import { runningContainer } from '../../../sandbox/hosts/containers.ts';
import { etcdctlEnvironment } from '../../../sandbox/hosts/etcdctl.ts';
import { hostDirectory } from '../../../sandbox/hosts/host-directory.ts';
import { HostSupervisor } from '../../../sandbox/hosts/host-supervisor.ts';
import { binariesDirectory, linkParts } from '../../../sandbox/parts/binaries-directory.ts';
import { isRunning, readProcess } from '../../../sandbox/processes/process-identity.ts';
import { FakeS3Region } from '../../adapters/fake-s3.ts';

const identity = { recoveryId: '01234567-89ab-7cde-8f01-23456789abcd', workflowId: 'etcd-restore/prod' };
const [region, bucket] = ['us-east-1', 'snapshots'];
const places = {
  region,
  artefactBucket: 'artefacts',
  ownSnapshotBucket: bucket,
  kmsDemanded: false,
  snapshotBuckets: [bucket],
};
const context = openContext(mkdtempSync(join(tmpdir(), 'rekindle-etcd-host-')));
const host = hostDirectory(context, 'prod', 1);
const manifest = join(host.manifests, 'etcd.yaml');
const moved = { data: join(host.dir, 'moved'), log: join(host.dir, 'log-disk') };
const objects = new FakeS3Region();
const pace: ActivityRuntime = {
  now: () => Date.now(),
  began: () => Date.now(),
  sleep: (milliseconds) => sleep(milliseconds),
  signal: () => new AbortController().signal,
  report: () => {},
};
let supervisor: HostSupervisor;
let agent: HostActivities;
let member: { readonly name: string; readonly peerUrl: string; readonly clientUrl: string };

interface Manifest {
  spec: {
    containers: [{ command: string[]; volumeMounts: { name: string; mountPath: string }[] }];
    volumes: { name: string; hostPath: { path: string } }[];
  };
}

/** As etcd would be told after the move: the container sees the data where kubeadm has it. */
function asMoved(text: string): string {
  const pod = parse(text) as Manifest;
  const [container] = pod.spec.containers;
  const others = container.command.filter((word) => !word.startsWith('--data-dir='));
  container.command = [...others, '--data-dir=/var/lib/etcd', '--wal-dir=/var/lib/etcd-log/wal'];
  const folders = { data: [moved.data, '/var/lib/etcd'], log: [moved.log, '/var/lib/etcd-log'] } as const;
  for (const [name, [path, mountPath]] of Object.entries(folders)) {
    container.volumeMounts.push({ name, mountPath });
    pod.spec.volumes.push({ name, hostPath: { path } });
  }
  return stringify(pod, { lineWidth: 0 });
}

async function etcdctl(...args: string[]): Promise<string> {
  const program = join(binariesDirectory(context), 'etcdctl');
  return (await promisify(execFile)(program, args, { env: etcdctlEnvironment(host) })).stdout;
}

const stop = () => agent.stopStaticPods({ pods: ['etcd'], limitSeconds: 120 });
async function start(): Promise<void> {
  await agent.startStaticPods({ pods: ['etcd'], limitSeconds: 120, untilListening: true });
  const wanted = { endpoints: [member.clientUrl], members: [member.name], minimumRevision: 0, limitSeconds: 120 };
  await agent.waitEtcdHealthy(wanted);
}

beforeAll(async () => {
  await linkParts(context, ['etcd', 'etcdctl', 'etcdutl']);
  const plan = await planControlPlane(context, [host]);
  await writeControlPlaneFiles(plan, await ensureClusterPki(context, 'prod'), host);
  for (const file of readdirSync(host.manifests)) if (file !== 'etcd.yaml') rmSync(join(host.manifests, file));
  for (const folder of Object.values(moved)) mkdirSync(folder);
  writeFileSync(manifest, asMoved(readFileSync(manifest, 'utf8')));
  const { etcdPeer: peerUrl, etcdClient: clientUrl } = plan.of(host).endpoints;
  member = { name: host.name, peerUrl, clientUrl };
  agent = createHostActivities({
    settings: loadAgentSettings(join(host.dir, 'agent.yaml')),
    environment: childEnvironment(),
    stores: objects.regions,
    sealing: null,
    places,
    pace,
  });
  supervisor = new HostSupervisor(host, binariesDirectory(context), () => {});
  void supervisor.run();
  await start();
});

afterAll(async () => {
  await supervisor?.stop();
  rmSync(context.dir, { recursive: true, force: true });
});

it('the agent finds its data and its log, and the log is that of the member that answers', async () => {
  const { problems, etcd } = await agent.readHostFacts();
  expect(problems).toEqual([]);
  expect(etcd).toMatchObject({ dataFound: true, name: 'prod-1' });
  expect(existsSync(host.etcd) && readdirSync(host.etcd)).toEqual([]);
});

it('a second file that defines etcd is named, and nothing is stopped', async () => {
  writeFileSync(`${manifest}.bak`, readFileSync(manifest, 'utf8').replace(moved.data, host.etcd));
  const named = /etcd\.yaml and .*etcd\.yaml\.bak both define etcd/;
  expect((await agent.readHostFacts()).problems.join()).toMatch(named);
  await expect(stop()).rejects.toThrow(named);
  rmSync(`${manifest}.bak`);
  expect((await agent.readHostFacts()).etcd.status).not.toBeNull();
});

it('a tenant’s container that is called etcd too is neither stopped nor waited for', async () => {
  const child = spawn('sleep', ['600'], { detached: true });
  onTestFinished(() => void child.kill());
  const { pid = 0 } = child;
  const tenant = { pid, startTime: readProcess(pid)?.startTime ?? '', namespace: 'apisix', id: 'f'.repeat(64) };
  writeFileSync(host.tenantsFile, JSON.stringify([{ ...runningContainer(host, 'etcd'), ...tenant }]));
  await stop();
  expect(runningContainer(host, 'etcd')).toBeUndefined();
  expect(isRunning(tenant)).toBe(true);
  await start();
});

it('data and log go back to a snapshot together, and come back together', async () => {
  await etcdctl('put', 'note', 'before');
  const { key, sha256, revision } = await agent.takeEtcdSnapshot({ ...identity, region, bucket, lockDays: 0 });
  await etcdctl('put', 'note', 'after');
  const tokenKey = `etcd/prod/restores/${identity.recoveryId}/token-1`;
  await objects.put({
    bucket,
    key: tokenKey,
    body: '0123456789abcdef0123456789abcdef',
    contentType: 'text/plain',
    metadata: {},
  });
  const initialCluster = [{ name: member.name, peerUrl: member.peerUrl }];
  const snapshot = { region, bucket, key };
  await agent.prepareEtcdData({ ...identity, snapshot, sha256, initialCluster, tokenKey, bumpRevision: 1_000 });
  const { recoveryId } = identity;

  await stop();
  const { before } = await agent.swapEtcdData({ recoveryId });
  expect(before?.path).toContain(moved.data);
  await start();
  expect(await etcdctl('get', 'note', '--print-value-only')).toBe('before\n');
  expect((await agent.readHostFacts()).etcd.status?.revision).toBeGreaterThanOrEqual(revision + 1_000);
  expect((await agent.readHostFacts()).problems).toEqual([]);

  await stop();
  await agent.putBackEtcdData({ recoveryId });
  await start();
  expect(await etcdctl('get', 'note', '--print-value-only')).toBe('after\n');
  expect((await agent.readHostFacts()).problems).toEqual([]);
});

it('a member alone on a copy leaves its real data and its real log as they are', async () => {
  const { recoveryId } = identity;
  await stop();
  expect(await agent.readSurvivingData()).toMatchObject({ member: 'prod-1' });
  await agent.startSurvivor({ recoveryId });
  await etcdctl('put', 'note', 'on the copy');
  await agent.endSurvivor({ recoveryId });
  await start();
  expect(await etcdctl('get', 'note', '--print-value-only')).toBe('after\n');
});

it('the wait for a member in a crash loop ends by itself, with what it saw last', async () => {
  const { id } = runningContainer(host, 'etcd') ?? {};
  writeFileSync(manifest, readFileSync(manifest, 'utf8').replace('--wal-dir=', '--no-such-flag='));
  await expect.poll(() => runningContainer(host, 'etcd')?.id).not.toBe(id);
  const wanted = { endpoints: [member.clientUrl], members: [member.name], minimumRevision: 0, limitSeconds: 2 };
  await expect(agent.waitEtcdHealthy(wanted)).rejects.toMatchObject({
    code: 'etcd-not-healthy',
    message: expect.stringContaining(`${member.clientUrl}: not serving`),
  });
});
