import { expect, it, vi } from 'vitest';
import {
  deleteCopies,
  startFetch,
  waitFetched,
  waitSettled,
} from '../../../../../activities/aws/ec2/snapshot-search.ts';
import { copyTags, recoveryResourceTags } from '../../../../../activities/aws/ec2/tags.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { FakeEc2Region } from '../../../../adapters/fake-ec2.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';

const ours = { region: 'us-east-1', recoveryId: 'r', workflowId: 'w', pvName: 'pv' };
const pace = new TestPace();
const failed = { code: 'snapshot-fetch-failed' };

it('a restore from the archive is asked for once, and again only after it failed', async () => {
  const ec2 = new FakeEc2Region();
  const { snapshotId } = ec2.addSnapshot({ storageTier: 'archive' });
  const start = () => startFetch(ec2, { ...ours, fetch: { kind: 'unarchive', snapshotId } }, pace);
  await start().then(start);
  expect(ec2.effects).toHaveLength(1);
  await expect(waitFetched(ec2, snapshotId, 60, pace)).rejects.toMatchObject({ code: 'not-yet' });
  ec2.tiering.set(snapshotId, 'temporary-restore-failed');
  await expect(waitFetched(ec2, snapshotId, 60, pace)).rejects.toMatchObject(failed);
  await start();
  expect(ec2.effects).toHaveLength(2);
});

it('a failed copy is followed by another; the undo deletes both, and no backup that inherited the tags of the volume', async () => {
  const ec2 = new FakeEc2Region();
  const backup = ec2.addSnapshot({ tags: recoveryResourceTags('r', 'pv') });
  const broken = ec2.addSnapshot({ tags: copyTags('r', 'pv'), state: 'error' });
  await expect(waitFetched(ec2, broken.snapshotId, 60, pace)).rejects.toMatchObject(failed);
  const fetch = {
    kind: 'copy',
    snapshotId: 'snap-1',
    fromRegion: 'eu-west-1',
    encrypted: false,
    kmsKeyId: null,
  } as const;
  await startFetch(ec2, { ...ours, fetch }, pace);
  expect(await deleteCopies(ec2, ours, pace)).toHaveLength(2);
  expect([...ec2.known.values()]).toEqual([backup]);
});

it.each([
  ['until the last one completes', 3_600, 1],
  ['until its limit, and returns those still pending', 86_400, 4],
])('the wait for snapshots lasts %s', async (_, completesAfterSeconds, hours) => {
  const [ec2, clock] = [new FakeEc2Region(), new TestPace()];
  const [done, slow, broken] = [
    ec2.addSnapshot({}),
    ec2.addSnapshot({ state: 'pending' }),
    ec2.addSnapshot({ state: 'error' }),
  ];
  clock.onSleep = (ms) => ms >= completesAfterSeconds * 1000 && ec2.addSnapshot({ ...slow, state: 'completed' });
  const queries = vi.spyOn(ec2, 'snapshots');
  const snapshotIds = [done.snapshotId, slow.snapshotId, broken.snapshotId, 'snap-deleted'];
  expect(await waitSettled(ec2, { region: 'us-east-1', snapshotIds, limitSeconds: 4 * 3_600 }, clock)).toEqual(
    hours === 1
      ? { completed: [done.snapshotId, slow.snapshotId], pending: [] }
      : { completed: [done.snapshotId], pending: [slow.snapshotId] },
  );
  expect((clock.now() - clock.began()) / 3_600_000).toBeCloseTo(hours, 1);
  expect(JSON.stringify(queries.mock.lastCall)).not.toContain(done.snapshotId);
});

it.each(['never', 'only once'])('the wait for snapshots fails if EC2 answers %s', async (when) => {
  const ec2 = new FakeEc2Region();
  const query = vi.spyOn(ec2, 'snapshots').mockRejectedValue(new RekindleError('unavailable', 'EC2 is down'));
  if (when === 'only once') query.mockResolvedValueOnce([ec2.addSnapshot({ state: 'pending' })]);
  const waited = waitSettled(ec2, { region: 'us-east-1', snapshotIds: ['snap-1'], limitSeconds: 60 }, new TestPace());
  await expect(waited).rejects.toThrow('EC2 is down');
});
