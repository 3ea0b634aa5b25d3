import { expect, it } from 'vitest';
import { deleteCopies, startFetch, waitFetched } from '../../../../../activities/aws/ec2/snapshot-search.ts';
import { copyTags, recoveryResourceTags } from '../../../../../activities/aws/ec2/tags.ts';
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
