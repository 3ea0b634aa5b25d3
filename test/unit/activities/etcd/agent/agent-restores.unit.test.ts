/** An agent is asked for one step after the other, as a recovery does it; the steps themselves have tests of their own. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { S3Regions } from '../../../../../activities/aws/s3/port.ts';
import { createHostActivities } from '../../../../../activities/etcd/agent/activities.ts';
import type { HostActivities } from '../../../../../activities/etcd/agent/host/contract.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';
import { etcdManifest, type HostFolder, hostFolder, setRuntime } from '../../../../worlds/etcd/host-folder.ts';

const recoveryId = '01234567-89ab-7cde-8f01-23456789abcd';
const places = {
  ...{ region: 'us-east-1', artefactBucket: 'artefacts', ownSnapshotBucket: 'snapshots', kmsDemanded: true },
  snapshotBuckets: ['snapshots'],
};
const etcd = { pods: ['etcd'] } as const;
const initialCluster = [
  { name: 'prod-1', peerUrl: 'https://10.0.0.1:2380' },
  { name: '', peerUrl: 'https://10.0.0.2:2380' },
];
let here: HostFolder;
let agent: HostActivities;

beforeEach(() => {
  here = hostFolder();
  here.write('manifests/etcd.yaml', etcdManifest(here));
  mkdirSync(here.at('etcd', 'member'));
  writeFileSync(here.at('etcd', 'member', 'db'), 'old');
  setRuntime(here, []);
  agent = createHostActivities({ ...here.host, stores: {} as S3Regions, sealing: null, places, pace: new TestPace() });
});
afterEach(() => here.remove());

const flagsOf = (path: string): readonly string[] => parse(here.read(path)).spec.containers[0].command;

describe('an agent', () => {
  it('lets a member join anew without its old data, and puts back what was', async () => {
    await agent.stopStaticPods({ ...etcd, limitSeconds: 5 });
    expect(await agent.proveStopped(etcd)).toMatchObject([{ pod: 'etcd' }]);
    expect(await agent.setAsideEtcdData({ recoveryId })).toMatchObject({ bytes: 3 });
    expect(existsSync(here.at('etcd', 'member'))).toBe(false);
    expect(await agent.joinEtcdCluster({ recoveryId, initialCluster })).toContain('2 members');
    await agent.joinEtcdCluster({ recoveryId, initialCluster });
    expect(flagsOf('parked/etcd.yaml').filter((flag) => flag.startsWith('--initial-cluster'))).toEqual([
      '--initial-cluster-state=existing',
      '--initial-cluster=prod-1=https://10.0.0.1:2380,=https://10.0.0.2:2380',
    ]);
    expect(here.read(`parked/etcd.yaml.before-${recoveryId}`)).toBe(etcdManifest(here));
    expect(await agent.putBackEtcdData({ recoveryId })).toContain('the old data is in place');
    expect(await agent.startStaticPods({ ...etcd, limitSeconds: 5, untilListening: false })).toBe(
      'prod-1: manifests restored: etcd',
    );
    expect(here.has('manifests/etcd.yaml')).toBe(true);
  });

  it('changes no manifest that is in place, and swaps no data that nobody prepared', async () => {
    await expect(agent.joinEtcdCluster({ recoveryId, initialCluster })).rejects.toMatchObject({
      code: 'not-proved-stopped',
    });
    await expect(agent.proveStopped(etcd)).rejects.toMatchObject({ code: 'not-proved-stopped' });
    await agent.stopStaticPods({ ...etcd, limitSeconds: 5 });
    await expect(agent.swapEtcdData({ recoveryId })).rejects.toMatchObject({ code: 'restore-failed' });
    expect(here.read('etcd/member/db')).toBe('old');
  });

  it('changes its host for one request after the other, also when the one before failed', async () => {
    await agent.stopStaticPods({ ...etcd, limitSeconds: 5 });
    const crictl = `#!/bin/sh\necho begin >> ${here.at('order')}\nsleep 0.1\necho end >> ${here.at('order')}\necho '{"containers": []}'\n`;
    here.write('crictl', crictl, 0o755);
    const asked = [agent.swapEtcdData, agent.setAsideEtcdData, agent.putBackEtcdData].map((ask) => ask({ recoveryId }));
    const ends = (await Promise.allSettled<unknown>(asked)).map(({ status }) => status);
    expect(ends).toEqual(['rejected', 'fulfilled', 'fulfilled']);
    const order = here.read('order').trim().split('\n');
    expect(order.length).toBeGreaterThan(2);
    expect(order).toEqual(order.map((_, index) => (index % 2 === 0 ? 'begin' : 'end')));
  });
});
