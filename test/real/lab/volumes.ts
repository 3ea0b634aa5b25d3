/** What happens to EBS volumes behind the back of Kubernetes. */
import {
  CreateSnapshotCommand,
  DeleteVolumeCommand,
  DescribeSnapshotsCommand,
  DescribeVolumesCommand,
  DetachVolumeCommand,
  type Volume,
} from '@aws-sdk/client-ec2';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { ec2 } from './ec2-hardware.ts';

export function until(what: string, condition: () => Promise<boolean>): Promise<unknown> {
  return waitFor(what, condition, { timeoutMs: 120_000, intervalMs: 500 });
}

async function describeVolume(id: string): Promise<Volume | undefined> {
  return (await ec2.send(new DescribeVolumesCommand({ VolumeIds: [id] }))).Volumes?.[0];
}

/** Of the mounted volume and with its tags, as Data Lifecycle Manager takes it. */
export async function createSnapshot(VolumeId: string): Promise<string> {
  const TagSpecifications = [{ ResourceType: 'snapshot' as const, Tags: (await describeVolume(VolumeId))?.Tags }];
  const { SnapshotId = '' } = await ec2.send(new CreateSnapshotCommand({ VolumeId, TagSpecifications }));
  const state = async () =>
    (await ec2.send(new DescribeSnapshotsCommand({ SnapshotIds: [SnapshotId] }))).Snapshots?.[0]?.State;
  await until('the snapshot', async () => (await state()) === 'completed');
  return SnapshotId;
}

/** EC2 deletes only a detached volume. The pod keeps its mount, and its I/O fails. */
export async function deleteVolume(VolumeId: string): Promise<void> {
  await ec2.send(new DetachVolumeCommand({ VolumeId, Force: true }));
  await until('the detach', async () => (await describeVolume(VolumeId))?.State === 'available');
  await ec2.send(new DeleteVolumeCommand({ VolumeId }));
}
