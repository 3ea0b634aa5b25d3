import { afterAll, beforeAll, expect, test } from 'vitest';
import { startHostInstance } from '../../sandbox/aws/host-instances.ts';
import { frontAdmin } from '../../sandbox/aws/parts.ts';
import { hostInstanceFact } from '../../sandbox/topology.ts';
import { Database } from './lab/database.ts';
import { cloud } from './lab/ec2-hardware.ts';
import { kubectl } from './lab/kubernetes.ts';
import { lab } from './lab/layout.ts';
import { recover, startWorker } from './lab/rekindle.ts';
import { expectRecovered } from './lab/reports.ts';

const database = new Database('power-loss');

beforeAll(() => Promise.all([database.create('ext4'), startWorker()]));
afterAll(() => database.delete());

test('when a host loses power, its database pod runs on another host with every committed row', async () => {
  const getNode = () => database.get(`pod/${database.pod}`, '.spec.nodeName');
  const node = await getNode();
  const getReady = () => database.get(`node/${node}`, '.status.conditions[?(@.type=="Ready")].status');
  await database.sql("insert into orders values (0, 'committed just before the power loss')");
  const contents = await database.getContents();
  expect(contents).toMatch(/^50001\|/);

  await frontAdmin(lab).endInstance(lab.state.fact(hostInstanceFact(node)) ?? '', 'stopped');
  try {
    await expect.poll(getReady).toBe('Unknown');
    // A CSI controller on the node tolerates the taint for 300 s, and is force-deleted after `stuckPodSeconds`.
    expectRecovered(await recover('node-replacement', { stuckPodSeconds: 10 }));

    expect(await getNode()).not.toBe(node);
    expect(await database.getContents()).toBe(contents);
    expect(await database.kubectl('logs', database.pod)).toContain('automatic recovery in progress');
  } finally {
    await startHostInstance(cloud, node);
    await expect.poll(getReady).toBe('True');
  }
  await expect.poll(() => database.get(`node/${node}`, '.spec.taints')).toBe('');
  await kubectl([
    '-n',
    'kube-system',
    'wait',
    '--for=condition=Ready',
    'pod',
    '-l',
    'tier=control-plane',
    '--timeout=3m',
  ]);
  expect(await database.getContents()).toBe(contents);
});
