import { expect, it } from 'vitest';
import { snapshotZoneVolumes } from '../../../../../activities/kubernetes/zones/snapshots.ts';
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
