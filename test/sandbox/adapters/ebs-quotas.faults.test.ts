/** The product's EC2 client against the emulator's sizes and quotas, which concern the whole account. */

import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { awsEc2Regions } from '../../../activities/aws/ec2/client.ts';
import { createVolumeFromSnapshot } from '../../../activities/aws/ec2/creation.ts';
import { startFetch } from '../../../activities/aws/ec2/snapshot-search.ts';
import { snapshotZoneVolumes } from '../../../activities/kubernetes/zones/snapshots.ts';
import { deleteFailedAttempts } from '../../../activities/volume-sets/create.ts';
import { attachClusterPolicy } from '../../../sandbox/aws/parts.ts';
import { openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { snapshotVolume } from '../../../sandbox/seed/workloads.ts';
import { realPace } from '../../adapters/test-pace.ts';
import { ownSandbox } from '../own-sandbox.ts';

const { sandbox, dispose } = ownSandbox();
const holder = { region: 'us-east-1', recoveryId: crypto.randomUUID(), workflowId: 'w' };
const zone = 'us-east-1a';
let [access, ec2, volumeId, snapshotId] = [];

const untilAvailable = (id) => vi.waitUntil(async () => (await ec2.volume(id)).state === 'available', 60_000);
const create = (pvName, more) =>
  createVolumeFromSnapshot(
    ec2,
    {
      ...holder,
      pvName,
      name: pvName,
      attempt: 1,
      snapshotId,
      zone,
      sizeGiB: 500,
      type: 'gp3',
      encrypted: false,
      ...more,
    },
    realPace,
  );

beforeAll(async () => {
  await sandbox.up();
  for (const [name, value] of Object.entries(sandbox.env)) if (name.startsWith('AWS_')) vi.stubEnv(name, value);
  access = await openCluster(sandbox.context);
  ec2 = awsEc2Regions().region(holder.region);
  volumeId = (await access.cloud.createVolume({ AvailabilityZone: zone, Size: 500, VolumeType: 'st1' })).VolumeId;
  await untilAvailable(volumeId);
  snapshotId = await snapshotVolume(access, 'shop', 'data', volumeId);
  await sandbox.break('aws-sizes', { speed: '1', percent: '99' });
});
afterAll(dispose);

/** Completes the pending snapshots once the activity reports that it waits for the quota. */
function clearQuotaAfter(error: string) {
  const pace = {
    ...realPace,
    hasWaited: false,
    report(line) {
      pace.hasWaited ||= line.includes(error);
      if (pace.hasWaited) void access.front.finishSnapshots();
    },
  };
  return pace;
}

it('creates a volume without its rate once the region has none left', async () => {
  const created = [];
  while (created.length < 17) created.push(await create(`pv-${created.length}`, { initializationRateMiBps: 300 }));
  expect(created.map(({ rateRefusal }) => rateRefusal !== undefined)).toEqual([...Array(16).fill(false), true]);
  expect(await ec2.volumeStatus(created[16].volumeId)).toMatchObject({ initialization: { state: 'initializing' } });
});

it('deletes the volume of an attempt that only seemed to have failed', async () => {
  const [spare, used] = [await create('pv-twice'), await create('pv-twice', { attempt: 2 })];
  await untilAvailable(used.volumeId);
  const source = { kind: 'ebs-snapshot', request: { pvName: 'pv-twice' } };
  await deleteFailedAttempts(
    { ec2, holder, pace: realPace },
    { source, volumeId: used.volumeId, hasFailedAttempts: true },
  );
  expect(await ec2.volume(spare.volumeId)).toHaveProperty('notFound');
  expect(await ec2.volume(used.volumeId)).toMatchObject({ state: 'available' });
});

it('queues a fresh snapshot behind the one pending snapshot of an st1 volume', async () => {
  await access.front.setWritten(volumeId, 5);
  await access.cloud.createSnapshot(volumeId, 'nightly', {});
  expect(await access.cloud.snapshots({ status: 'pending' })).toMatchObject([{ Progress: '99%' }]);
  const pace = clearQuotaAfter('ConcurrentSnapshotLimitExceeded');
  const volumes = [{ namespace: 'shop', name: 'data', volumeId, pvName: 'pv' }];
  const { completed } = await snapshotZoneVolumes(
    ec2,
    { ...holder, clusterName: 'prod', volumes, limitSeconds: 120 },
    pace,
  );
  expect([pace.hasWaited, Object.keys(completed)]).toEqual([true, [volumeId]]);
});

it('queues the 21st time-based copy', async () => {
  await attachClusterPolicy(sandbox.context, 'prod', 'snapshot-fetch');
  const fetch = {
    kind: 'copy',
    snapshotId,
    fromRegion: holder.region,
    encrypted: false,
    kmsKeyId: null,
    completionMinutes: 15,
  };
  const pace = clearQuotaAfter('ResourceLimitExceeded');
  const waits = [];
  while (waits.length < 21) {
    await startFetch(ec2, { ...holder, pvName: `pv-${waits.length}`, fetch }, pace);
    waits.push(pace.hasWaited);
  }
  expect(waits).toEqual([...Array(20).fill(false), true]);
});
