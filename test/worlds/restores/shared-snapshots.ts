import { DescribeSnapshotAttributeCommand, EC2Client } from '@aws-sdk/client-ec2';
import { homeRegion } from '../../../sandbox/aws/account.ts';
import { sandboxCredentials } from '../../../sandbox/environment-file.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import type { ClusterAccess } from '../../../sandbox/seed/cluster-access.ts';

/** The EBS snapshots of a Velero backup of `prod`, with the accounts that may use them and the tags of the recoveries that shared them. */
export async function readSharing(sandbox: Sandbox, prod: ClusterAccess, backup: string) {
  const ec2 = new EC2Client({ endpoint: sandbox.awsEndpoint, region: homeRegion, credentials: sandboxCredentials });
  try {
    const snapshots = await prod.cloud.snapshots({ 'tag:velero.io/backup': backup });
    return await Promise.all(
      snapshots.map(async ({ SnapshotId = '', Tags = [] }) => {
        const command = new DescribeSnapshotAttributeCommand({ SnapshotId, Attribute: 'createVolumePermission' });
        const { CreateVolumePermissions = [] } = await ec2.send(command);
        return {
          snapshotId: SnapshotId,
          accounts: CreateVolumePermissions.map(({ UserId }) => UserId),
          tags: Tags.flatMap(({ Key = '' }) => (Key.startsWith('rekindle.io/shared/') ? Key : [])),
        };
      }),
    );
  } finally {
    ec2.destroy();
  }
}
