import { describe, expect, it } from 'vitest';
import { createRecycleBinActivities } from '../../../../activities/aws/recycle-bin/activities.ts';
import type { RecycleBin } from '../../../../activities/aws/recycle-bin/port.ts';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import { FakeEc2Region } from '../../../adapters/fake-ec2.ts';
import { TestPace } from '../../../adapters/test-pace.ts';

const region = 'us-east-1';
const volumeId = 'vol-0123456789abcdef0';

function createWorld(retainedMs: number, change: Partial<RecycleBin> = {}) {
  const [ec2, pace, restored] = [new FakeEc2Region(), new TestPace(), [] as string[]];
  const volume = {
    ...{ volumeId, zone: 'us-east-1a', type: 'gp3', sizeGiB: 8, iops: null, throughputMiBps: null },
    ...{ createdAt: null, sourceSnapshotId: null, deletedAt: new Date(pace.now()).toISOString() },
    expiresAt: new Date(pace.now() + retainedMs).toISOString(),
  };
  const bin: RecycleBin = {
    listVolumes: async () => [volume],
    listSnapshots: async () => [],
    listRules: async () => [],
    async restoreVolume(id) {
      restored.push(id);
      ec2.addVolume({ volumeId: id });
    },
    restoreSnapshot: async (id) => void restored.push(id),
    ...change,
  };
  return { restored, ...createRecycleBinActivities({ bins: { region: () => bin }, ec2: ec2.regions, pace }) };
}

describe('the Recycle Bin', () => {
  const input = { region, volumeId, limitSeconds: 300 };

  it('restores a volume once, however often the activity runs', async () => {
    const { restoreBinnedVolume, restored } = createWorld(3_600_000);
    for (const _attempt of [1, 2]) expect(await restoreBinnedVolume(input)).toMatchObject({ volumeId });
    expect(restored).toEqual([volumeId]);
  });

  it('neither lists nor restores a volume after its exit time', async () => {
    const { listBinnedVolumes, restoreBinnedVolume } = createWorld(-1);
    expect(await listBinnedVolumes({ region, volumeIds: [volumeId] })).toEqual({ volumes: [] });
    await expect(restoreBinnedVolume(input)).rejects.toMatchObject({ code: 'drifted' });
  });

  it('reports a denied read as unread, and throws an outage so that it is retried', async () => {
    const list = (code: 'forbidden' | 'unavailable') =>
      createWorld(1, { listRules: () => Promise.reject(new RekindleError(code, 'no')) }).listRetentionRules({ region });
    expect(await list('forbidden')).toEqual({ unread: 'no' });
    await expect(list('unavailable')).rejects.toMatchObject({ code: 'unavailable' });
  });
});
