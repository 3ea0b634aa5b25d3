import {
  CopySnapshotCommand,
  DescribeLockedSnapshotsCommand,
  DescribeSnapshotsCommand,
  EC2Client,
  LockSnapshotCommand,
} from '@aws-sdk/client-ec2';
import {
  type BucketLocationConstraint,
  CreateBucketCommand,
  type DeleteMarkerEntry,
  DeleteObjectCommand,
  ListObjectVersionsCommand,
  type ListObjectVersionsCommandOutput,
  S3Client,
} from '@aws-sdk/client-s3';
import type { Code } from '../../errors/codes.ts';
import { withMiddleware } from '../aws/core/client.ts';
import { formatRole } from '../aws/core/cluster-scope.ts';
import { getRoleAccount, roleConnection } from '../aws/core/connection.ts';
import type { AwsAccess } from '../aws/core/port.ts';
import { awsErrorName, translateAwsError } from '../aws/core/translate.ts';
import { awsEc2Regions } from '../aws/ec2/client.ts';
import { ec2ErrorCodes, isConcurrencyLimit } from '../aws/ec2/translate.ts';
import { awsS3Regions, requireBucketOwners } from '../aws/s3/client.ts';
import { s3ErrorCodes } from '../aws/s3/translate.ts';
import { awsSnapshotPermissions } from '../aws/snapshot-sharing/client.ts';
import type { ObjectVersion, Site, SiteBucket, SiteOpener } from './port.ts';

/** EC2 takes at most 200 values in one filter. */
const valuesPerFilter = 200;

const errorCodes: Readonly<Record<string, Code>> = {
  ...ec2ErrorCodes,
  ...s3ErrorCodes,
  BucketAlreadyExists: 'rejected-by-api',
};

/** One set of clients for each region and role, created on first use. */
export function connectSites(forcePathStyle: boolean): SiteOpener {
  const opened = new Map<string, Promise<Site>>();
  return (access) => {
    const key = `${access.region} ${formatRole(access.role)}`;
    const site =
      opened.get(key) ??
      connect(access, forcePathStyle).catch((error: unknown) => {
        opened.delete(key);
        throw error;
      });
    opened.set(key, site);
    return site;
  };
}

async function connect(access: AwsAccess, forcePathStyle: boolean): Promise<Site> {
  const { region, role } = access;
  const reads = awsEc2Regions(() => role).region(region);
  const accountId = role === null ? await reads.callerAccountId() : getRoleAccount(role);
  const ec2 = withMiddleware(new EC2Client(roleConnection('ec2', access)));
  // CopySnapshot has no client token, so the SDK must not repeat it after a lost reply.
  const ec2Once = withMiddleware(new EC2Client(roleConnection('ec2', access, 'throttled-only')));
  const owners = new Map<string, string>();
  const objects = awsS3Regions({ forcePathStyle, owners, getRole: () => role }).region(region);
  const s3 = withMiddleware(new S3Client({ ...roleConnection('s3', access), forcePathStyle }));
  requireBucketOwners(s3, owners);

  async function call<Result>(operation: string, target: string, effect: boolean, run: () => Promise<Result>) {
    try {
      return await run();
    } catch (error) {
      throw translateAwsError(error, { operation, target, region, effect }, errorCodes);
    }
  }

  function openBucket(Bucket: string): SiteBucket {
    owners.set(Bucket, accountId);
    return {
      objects,
      create: () =>
        call('S3 CreateBucket', Bucket, true, async () => {
          // S3 blocks public access to a new bucket, and Object Lock turns versioning on.
          const command = new CreateBucketCommand({
            Bucket,
            ObjectLockEnabledForBucket: true,
            ...(region !== 'us-east-1' && {
              CreateBucketConfiguration: { LocationConstraint: region as BucketLocationConstraint },
            }),
          });
          await s3.send(command).catch((error: unknown) => {
            if (awsErrorName(error) !== 'BucketAlreadyOwnedByYou') throw error;
          });
        }),
      listVersions: (Prefix) =>
        call('S3 ListObjectVersions', `s3://${Bucket}/${Prefix}`, false, async () => {
          const found: ObjectVersion[] = [];
          let page: ListObjectVersionsCommandOutput | undefined;
          do {
            const after = { KeyMarker: page?.NextKeyMarker, VersionIdMarker: page?.NextVersionIdMarker };
            page = await s3.send(new ListObjectVersionsCommand({ Bucket, Prefix, ...after }));
            for (const version of page.Versions ?? []) found.push(toObjectVersion(version, version.Size ?? 0));
            for (const marker of page.DeleteMarkers ?? []) found.push(toObjectVersion(marker, null));
          } while (page.IsTruncated);
          return found;
        }),
      deleteVersion: ({ key, versionId }) =>
        call('S3 DeleteObject', `s3://${Bucket}/${key}`, true, async () => {
          await s3.send(new DeleteObjectCommand({ Bucket, Key: key, VersionId: versionId }));
        }),
    };
  }

  return {
    accountId,
    region,
    ec2: reads,
    permissions: awsSnapshotPermissions(() => role).region(region),
    openBucket,
    copySnapshot: ({ sourceRegion, sourceSnapshotId, kmsKeyId, completionMinutes, description, tags }) =>
      call('EC2 CopySnapshot', sourceSnapshotId, true, async () => {
        const Tags = Object.entries(tags).map(([Key, Value]) => ({ Key, Value }));
        const command = new CopySnapshotCommand({
          SourceRegion: sourceRegion,
          SourceSnapshotId: sourceSnapshotId,
          Description: description,
          CompletionDurationMinutes: completionMinutes,
          Encrypted: true,
          ...(kmsKeyId !== null && { KmsKeyId: kmsKeyId }),
          TagSpecifications: [{ ResourceType: 'snapshot', Tags }],
        });
        try {
          return (await ec2Once.send(command)).SnapshotId ?? '';
        } catch (error) {
          if (!isConcurrencyLimit(awsErrorName(error))) throw error;
          return null;
        }
      }),
    getStateMessage: (snapshotId) =>
      call('EC2 DescribeSnapshots', snapshotId, false, async () => {
        const Filters = [{ Name: 'snapshot-id', Values: [snapshotId] }];
        const { Snapshots } = await ec2.send(new DescribeSnapshotsCommand({ Filters, OwnerIds: ['self'] }));
        return Snapshots?.[0]?.StateMessage ?? 'EC2 gives no reason';
      }),
    lockSnapshot: (SnapshotId, LockDuration) =>
      call('EC2 LockSnapshot', SnapshotId, true, async () => {
        const command = new LockSnapshotCommand({ SnapshotId, LockMode: 'compliance', LockDuration });
        return (await ec2.send(command)).LockExpiresOn?.toISOString() ?? '';
      }),
    listLocks: (snapshotIds) =>
      call('EC2 DescribeLockedSnapshots', `${snapshotIds.length} snapshots`, false, async () => {
        const locks = new Map<string, string>();
        for (let start = 0; start < snapshotIds.length; start += valuesPerFilter) {
          const SnapshotIds = snapshotIds.slice(start, start + valuesPerFilter);
          let NextToken: string | undefined;
          do {
            const page = await ec2.send(new DescribeLockedSnapshotsCommand({ SnapshotIds, NextToken }));
            for (const { SnapshotId = '', LockState, LockExpiresOn } of page.Snapshots ?? [])
              if (LockState !== 'expired') locks.set(SnapshotId, LockExpiresOn?.toISOString() ?? '');
            NextToken = page.NextToken;
          } while (NextToken);
        }
        return locks;
      }),
  };
}

function toObjectVersion(entry: DeleteMarkerEntry, bytes: number | null): ObjectVersion {
  const { Key: key = '', VersionId: versionId = 'null', IsLatest: isCurrent = false, LastModified } = entry;
  return { key, versionId, bytes, isCurrent, storedAt: LastModified?.toISOString() ?? '' };
}
