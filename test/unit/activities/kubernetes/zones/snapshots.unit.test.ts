import { expect, it } from 'vitest';
import { snapshotZoneVolumes } from '../../../../../activities/kubernetes/zones/snapshots.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { FakeEc2Region } from '../../../../adapters/fake-ec2.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';

const volumes = [{ namespace: 'shop', name: 'data', volumeId: 'vol-1', pvName: 'pv-1' }];
const input = { recoveryId: 'r1', workflowId: 'w1', clusterName: 'prod', volumes, limitSeconds: 10 };

it.each([
  ['waits for a pending one', { state: 'pending', progressPercent: 40 }, { completed: {}, pending: { 'vol-1': 40 } }],
  ['keeps a completed one', {}, { completed: { 'vol-1': { snapshotId: 'snap-0' } } }],
  ['replaces a failed one', { state: 'error' }, { completed: { 'vol-1': { snapshotId: 'snap-1' } } }],
  [
    'does not use an early one',
    { tags: { 'rekindle.io/early': 'true' } },
    { completed: { 'vol-1': { snapshotId: 'snap-1' } } },
  ],
])('a second request for a snapshot %s', async (_title, first, expected) => {
  const common = {
    volumeId: 'vol-1',
    state: 'completed',
    tier: 'standard',
    startedAt: '2026-01-01T00:00:00.000Z',
    tags: {},
  };
  const all = [{ ...common, snapshotId: 'snap-0', ...first }];
  const region = {
    snapshots: async () => all,
    createSnapshot: async (_id, tags) => all[all.push({ ...common, snapshotId: `snap-${all.length}`, tags }) - 1],
  };
  expect(await snapshotZoneVolumes(region, input, new TestPace())).toMatchObject(expected);
});

/** EC2 refuses the snapshot of vol-1 for a while. */
async function takeDespite(code, seconds, options = {}) {
  const [ec2, pace] = [new FakeEc2Region(), new TestPace()];
  const getElapsed = () => (pace.now() - pace.began()) / 1000;
  ec2.createSnapshot = async (volumeId, tags) => {
    if (volumeId === 'vol-1' && getElapsed() < seconds) throw new RekindleError(code, 'refused');
    return ec2.addSnapshot({ volumeId, tags });
  };
  const result = await snapshotZoneVolumes(ec2, { ...input, limitSeconds: 180, ...options }, pace);
  return { ...result, completed: Object.keys(result.completed), seconds: getElapsed() };
}

it.each(['unavailable', 'reply-lost', 'throttled'])('retries a snapshot after %s until its deadline', async (code) => {
  expect(await takeDespite(code, 140)).toMatchObject({ completed: ['vol-1'], error: null });
  expect(await takeDespite(code, 999)).toMatchObject({ completed: [], error: 'refused', seconds: 180 });
});

it('does not wait for a permission', async () => {
  expect((await takeDespite('forbidden', 999)).seconds).toBeLessThan(10);
});

it('lets another set move while it retries', async () => {
  const two = ['vol-1', 'vol-2'].map((volumeId) => ({ ...volumes[0], volumeId, set: volumeId }));
  expect(await takeDespite('unavailable', 999, { volumes: two, gatherSeconds: 15 })).toMatchObject({
    isInterim: true,
    completed: ['vol-2'],
    pending: { 'vol-1': 0 },
  });
});
