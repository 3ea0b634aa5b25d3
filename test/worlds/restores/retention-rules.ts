import { DeleteSnapshotCommand, DescribeSnapshotsCommand, EC2Client } from '@aws-sdk/client-ec2';
import { CreateRuleCommand, DeleteRuleCommand, RbinClient } from '@aws-sdk/client-rbin';
import { homeRegion } from '../../../sandbox/aws/account.ts';
import { sandboxCredentials } from '../../../sandbox/environment-file.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';

function asAdministrator({ context }: Sandbox) {
  const endpoint = `http://127.0.0.1:${context.state.knownPort('aws-front')}`;
  return { endpoint, region: homeRegion, credentials: sandboxCredentials };
}

/** Keeps the deleted volumes or snapshots of one namespace in the Recycle Bin. Returns a function that deletes the rule. */
export async function retainDeleted(
  sandbox: Sandbox,
  namespace: string,
  ResourceType: 'EBS_VOLUME' | 'EBS_SNAPSHOT',
): Promise<() => Promise<unknown>> {
  const rbin = new RbinClient(asAdministrator(sandbox));
  const { Identifier } = await rbin.send(
    new CreateRuleCommand({
      ResourceType,
      RetentionPeriod: { RetentionPeriodValue: 1, RetentionPeriodUnit: 'DAYS' },
      ResourceTags: [{ ResourceTagKey: 'kubernetes.io/created-for/pvc/namespace', ResourceTagValue: namespace }],
    }),
  );
  return () => rbin.send(new DeleteRuleCommand({ Identifier })).finally(() => rbin.destroy());
}

export async function deleteSnapshotsOf(sandbox: Sandbox, volumeId: string): Promise<void> {
  const ec2 = new EC2Client(asAdministrator(sandbox));
  const Filters = [{ Name: 'volume-id', Values: [volumeId] }];
  for (const { SnapshotId } of (await ec2.send(new DescribeSnapshotsCommand({ Filters }))).Snapshots ?? [])
    await ec2.send(new DeleteSnapshotCommand({ SnapshotId }));
  ec2.destroy();
}
