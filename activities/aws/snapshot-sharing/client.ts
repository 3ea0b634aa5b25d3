import {
  CreateTagsCommand,
  DeleteTagsCommand,
  DescribeSnapshotAttributeCommand,
  EC2Client,
  ModifySnapshotAttributeCommand,
} from '@aws-sdk/client-ec2';
import { DescribeKeyCommand, KMSClient } from '@aws-sdk/client-kms';
import { withMiddleware } from '../core/client.ts';
import { clientsByAccess, type RoleResolver } from '../core/cluster-scope.ts';
import { roleConnection } from '../core/connection.ts';
import type { AwsAccess } from '../core/port.ts';
import { awsErrorName, translateAwsError } from '../core/translate.ts';
import { ec2ErrorCodes } from '../ec2/translate.ts';
import type { SnapshotPermissions } from './port.ts';

export function awsSnapshotPermissions(getRole: RoleResolver): { region(name: string): SnapshotPermissions } {
  return clientsByAccess(getRole, connect);
}

function connect(access: AwsAccess): SnapshotPermissions & { close(): void } {
  const ec2 = withMiddleware(new EC2Client(roleConnection('ec2', access)));
  const kms = withMiddleware(new KMSClient(roleConnection('kms', access)));

  async function call<Result>(operation: string, target: string, effect: boolean, run: () => Promise<Result>) {
    try {
      return await run();
    } catch (error) {
      throw translateAwsError(error, { operation, target, region: access.region, effect }, ec2ErrorCodes);
    }
  }

  const modify = (SnapshotId: string, UserId: string, isShared: boolean, DryRun: boolean) =>
    call('EC2 ModifySnapshotAttribute', SnapshotId, !DryRun, async () => {
      const CreateVolumePermission = isShared ? { Add: [{ UserId }] } : { Remove: [{ UserId }] };
      await ec2
        .send(new ModifySnapshotAttributeCommand({ SnapshotId, CreateVolumePermission, DryRun }))
        .catch(ignore(isShared ? 'DryRunOperation' : 'InvalidSnapshot.NotFound'));
    });

  return {
    listAccounts: (SnapshotId) =>
      call('EC2 DescribeSnapshotAttribute', SnapshotId, false, async () => {
        const command = new DescribeSnapshotAttributeCommand({ SnapshotId, Attribute: 'createVolumePermission' });
        const { CreateVolumePermissions = [] } = await ec2.send(command);
        return CreateVolumePermissions.flatMap(({ UserId, Group }) => UserId ?? Group ?? []);
      }),
    setShared: (snapshotId, accountId, isShared) => modify(snapshotId, accountId, isShared, false),
    checkMayShare: (snapshotId, accountId) => modify(snapshotId, accountId, true, true),
    setTag: (snapshotId, Key, Value) =>
      call(Value === null ? 'EC2 DeleteTags' : 'EC2 CreateTags', snapshotId, true, async () => {
        const Resources = [snapshotId];
        const sent =
          Value === null
            ? ec2.send(new DeleteTagsCommand({ Resources, Tags: [{ Key }] }))
            : ec2.send(new CreateTagsCommand({ Resources, Tags: [{ Key, Value }] }));
        // Velero may delete an expired backup at any time.
        await sent.catch(ignore('InvalidSnapshot.NotFound'));
      }),
    isAwsManagedKey: (KeyId) =>
      call('KMS DescribeKey', KeyId, false, async () => {
        const { KeyMetadata } = await kms.send(new DescribeKeyCommand({ KeyId }));
        return KeyMetadata?.KeyManager === 'AWS';
      }),
    close() {
      ec2.destroy();
      kms.destroy();
    },
  };
}

function ignore(errorName: string): (error: unknown) => void {
  return (error) => {
    if (awsErrorName(error) !== errorName) throw error;
  };
}
