/** A direct restore into an API server whose etcd changes its leader, and whose caches do not hear of what it writes. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { apiServerAnswers } from '../../../sandbox/cluster/api-server-health.ts';
import { untilBalanced } from '../../../sandbox/hosts/balancer.ts';
import { endContainer } from '../../../sandbox/hosts/container-process.ts';
import { runningContainer } from '../../../sandbox/hosts/containers.ts';
import { setFlag } from '../../../sandbox/hosts/etcd-flags.ts';
import { etcdctl } from '../../../sandbox/hosts/etcdctl.ts';
import type { HostDirectory } from '../../../sandbox/hosts/host-directory.ts';
import { parkManifest } from '../../../sandbox/hosts/parked-manifests.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { clusterHosts } from '../../../sandbox/topology.ts';
import { type SlowWatches, slowWatches } from '../../worlds/etcd/slow-watches.ts';
import { notRestored } from '../../worlds/layered-namespace.ts';
import { type AppliedGround, manyObjects, openAppliedGround } from './applied-ground.ts';

let ground: AppliedGround;
let hosts: HostDirectory[];
let watches: SlowWatches;

/** Three members, and one API server, which reaches its member through a proxy. */
beforeAll(async () => {
  ground = await openAppliedGround(3);
  const { context, host } = ground.bare;
  hosts = clusterHosts(context, 'prod');
  for (const one of hosts) {
    const pods = ['kube-controller-manager', 'kube-scheduler', ...(one.name === host.name ? [] : ['kube-apiserver'])];
    for (const pod of pods) parkManifest(one, `${pod}.yaml`);
  }
  watches = await slowWatches(host);
  const before = runningContainer(host, 'kube-apiserver')?.id;
  setFlag(host, 'kube-apiserver', 'etcd-servers', watches.url);
  const isAnother = () => (runningContainer(host, 'kube-apiserver')?.id ?? before) !== before;
  await waitFor('the new API server', () => isAnother() && apiServerAnswers(context, host), { timeoutMs: 180_000 });
  await untilBalanced(context, hosts);
});

afterAll(async () => {
  await ground?.bare.close();
  watches?.close();
});

it('a watch cache that is behind: what a former attempt has created is found, and not created again', async () => {
  const objects = manyObjects('behind', 100);
  const restore = await ground.restore('behind', objects);
  let creations = 0;
  restore.onCreated = () => {
    creations += 1;
  };
  watches.hold();
  const [first, repeat] = [await restore.apply(), await restore.apply()];
  expect(watches.release()).toBeGreaterThan(0);
  const all = { created: objects.length, failed: 0 };
  expect([first, repeat, creations]).toMatchObject([all, all, objects.length]);
  expect(await notRestored(ground.admin, objects)).toEqual([]);
});

it('the leader of etcd is killed in the middle of a wave: every object is there', async () => {
  const objects = manyObjects('elected');
  const before = await leader();
  const restore = await ground.restore('elected', objects);
  const killed = new Promise<void>((resolve, reject) => {
    restore.onCreated = (_kind, created) => {
      if (created === 100) endContainer(before.member, 0).then(resolve, reject);
    };
  });
  expect(await restore.apply()).toMatchObject({ created: objects.length, failed: 0 });
  await killed;
  await expect.poll(async () => (await statusOf(ground.bare.host)).term).toBeGreaterThan(before.term);
  expect(await notRestored(ground.admin, objects)).toEqual([]);
});

/** Another member than that of the API server, which would only be away. */
async function leader() {
  const seen = await Promise.all(hosts.map(statusOf));
  const [from, to] = [seen.find(({ leads }) => leads), seen.at(-1)];
  const member = to && runningContainer(to.host, 'etcd');
  if (from === undefined || to === undefined || member === undefined) throw new Error('etcd has no leader');
  if (from !== to) await etcdctl(ground.bare.context, from.host, 'move-leader', to.id.toString(16));
  return { member, term: (await statusOf(to.host)).term };
}

/** Ids have 64 bits, which JSON.parse would round. */
async function statusOf(host: HostDirectory) {
  const text = await etcdctl(ground.bare.context, host, 'endpoint', 'status', '-w', 'json');
  const field = (name: string) => BigInt(new RegExp(`"${name}":(\\d+)`).exec(text)?.[1] ?? 0);
  return { host, id: field('member_id'), leads: field('leader') === field('member_id'), term: field('raftTerm') };
}
