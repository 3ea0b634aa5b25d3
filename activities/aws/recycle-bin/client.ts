import {
  EC2Client,
  ListVolumesInRecycleBinCommand,
  paginateListSnapshotsInRecycleBin,
  RestoreSnapshotFromRecycleBinCommand,
  RestoreVolumeFromRecycleBinCommand,
  type VolumeRecycleBinInfo,
} from '@aws-sdk/client-ec2';
import { GetRuleCommand, paginateListRules, RbinClient, type ResourceTag } from '@aws-sdk/client-rbin';
import { SharedReads } from '../../../lib/shared-reads.ts';
import { withMiddleware } from '../core/client.ts';
import { clientsByAccess, type RoleResolver } from '../core/cluster-scope.ts';
import { roleConnection } from '../core/connection.ts';
import type { AwsAccess } from '../core/port.ts';
import { awsErrorName, translateAwsError } from '../core/translate.ts';
import { ec2ErrorCodes } from '../ec2/translate.ts';
import type { BinnedSnapshot, BinnedVolume, RetentionRule, RuleTag } from './contract.ts';
import type { RecycleBin, RecycleBins } from './port.ts';

/** The maximum of ListVolumesInRecycleBin. */
const pageSize = 500;

export function awsRecycleBins(getRole: RoleResolver = () => null): RecycleBins & { close(): void } {
  return clientsByAccess(getRole, connect);
}

function connect(access: AwsAccess): RecycleBin & { close(): void } {
  const ec2 = withMiddleware(new EC2Client(roleConnection('ec2', access)));
  const ec2Once = withMiddleware(new EC2Client(roleConnection('ec2', access, 'throttled-only')));
  const rbin = withMiddleware(new RbinClient(roleConnection('rbin', access)));
  const shared = new SharedReads();

  async function call<Result>(operation: string, target: string, effect: boolean, run: () => Promise<Result>) {
    try {
      return await run();
    } catch (error) {
      throw translateAwsError(error, { operation, target, region: access.region, effect }, ec2ErrorCodes);
    }
  }

  const list = <Result>(operation: string, signal: AbortSignal | undefined, run: () => Promise<Result>) =>
    shared.read(operation, () => call(operation, 'the Recycle Bin', false, run), signal);

  /** Null if the rule was deleted since it was listed. */
  async function getRule(id: string, resourceType: RetentionRule['resourceType']): Promise<RetentionRule | null> {
    try {
      const rule = await rbin.send(new GetRuleCommand({ Identifier: id }));
      return {
        id,
        resourceType,
        retentionDays: rule.RetentionPeriod?.RetentionPeriodValue ?? 0,
        status: rule.Status === 'available' || rule.Status === 'pending' ? rule.Status : 'unknown',
        isLocked: rule.LockState === 'locked',
        tags: toRuleTags(rule.ResourceTags),
        excludedTags: toRuleTags(rule.ExcludeResourceTags),
      };
    } catch (error) {
      if (awsErrorName(error) === 'ResourceNotFoundException') return null;
      throw error;
    }
  }

  return {
    listVolumes: (signal) =>
      list('EC2 ListVolumesInRecycleBin', signal, async () => {
        const volumes: BinnedVolume[] = [];
        let NextToken: string | undefined;
        do {
          const page = await ec2.send(new ListVolumesInRecycleBinCommand({ MaxResults: pageSize, NextToken }));
          volumes.push(...(page.Volumes ?? []).map(toBinnedVolume));
          NextToken = page.NextToken || undefined;
        } while (NextToken !== undefined);
        return volumes;
      }),
    listSnapshots: (signal) =>
      list('EC2 ListSnapshotsInRecycleBin', signal, async () => {
        const snapshots: BinnedSnapshot[] = [];
        for await (const page of paginateListSnapshotsInRecycleBin({ client: ec2, pageSize }, {})) {
          for (const one of page.Snapshots ?? []) {
            const names = { snapshotId: one.SnapshotId ?? '', volumeId: one.VolumeId || null };
            snapshots.push({ ...names, description: one.Description ?? '', ...toRetention(one) });
          }
        }
        return snapshots;
      }),
    listRules: (signal) =>
      list('Recycle Bin ListRules and GetRule', signal, async () => {
        const rules: RetentionRule[] = [];
        for (const ResourceType of ['EBS_VOLUME', 'EBS_SNAPSHOT'] as const) {
          for await (const page of paginateListRules({ client: rbin }, { ResourceType })) {
            for (const { Identifier = '' } of page.Rules ?? []) {
              const rule = await getRule(Identifier, ResourceType);
              if (rule !== null) rules.push(rule);
            }
          }
        }
        return rules;
      }),
    restoreVolume: (VolumeId) =>
      call('EC2 RestoreVolumeFromRecycleBin', VolumeId, true, async () => {
        await ec2Once.send(new RestoreVolumeFromRecycleBinCommand({ VolumeId }));
      }),
    restoreSnapshot: (SnapshotId) =>
      call('EC2 RestoreSnapshotFromRecycleBin', SnapshotId, true, async () => {
        await ec2Once.send(new RestoreSnapshotFromRecycleBinCommand({ SnapshotId }));
      }),
    close() {
      for (const client of [ec2, ec2Once, rbin]) client.destroy();
    },
  };
}

function toBinnedVolume(volume: VolumeRecycleBinInfo): BinnedVolume {
  return {
    volumeId: volume.VolumeId ?? '',
    zone: volume.AvailabilityZone ?? '',
    type: volume.VolumeType ?? 'unknown',
    sizeGiB: volume.Size ?? 0,
    iops: volume.Iops ?? null,
    throughputMiBps: volume.Throughput ?? null,
    createdAt: volume.CreateTime?.toISOString() ?? null,
    sourceSnapshotId: volume.SnapshotId || null,
    ...toRetention(volume),
  };
}

/** Without an exit time the resource counts as expired: nothing shows that it can be restored. */
function toRetention(listed: Pick<VolumeRecycleBinInfo, 'RecycleBinEnterTime' | 'RecycleBinExitTime'>) {
  const { RecycleBinEnterTime = new Date(0), RecycleBinExitTime = new Date(0) } = listed;
  return { deletedAt: RecycleBinEnterTime.toISOString(), expiresAt: RecycleBinExitTime.toISOString() };
}

function toRuleTags(tags: readonly ResourceTag[] = []): RuleTag[] {
  return tags.map((tag) => ({ key: tag.ResourceTagKey ?? '', value: tag.ResourceTagValue || null }));
}
