/** Off-site copies of `prod`'s backups in the second account and the standby region, and an administrator's view of them. */
import { EC2Client, paginateDescribeSnapshots, type Snapshot } from '@aws-sdk/client-ec2';
import {
  DeleteObjectCommand,
  ListObjectVersionsCommand,
  PutObjectCommand,
  paginateListObjectsV2,
  S3Client,
} from '@aws-sdk/client-s3';
import { getDefaultCopyBucket } from '../../../config/copy-destinations.ts';
import { secondAccountId, standbyRegion } from '../../../sandbox/aws/account.ts';
import { sandboxCredentials, secondAccountKeyId } from '../../../sandbox/environment-file.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';

/** An entry of a policy's `copies`. After `up --with regions`, the role has `offsite-destination.json` and nothing else. */
export const offsite = {
  region: standbyRegion,
  roleArn: `arn:aws:iam::${secondAccountId}:role/rekindle-copies`,
  externalId: 'sandbox-external-id',
} as const;
export const offsiteBucket = getDefaultCopyBucket(secondAccountId, standbyRegion);

/** Clients for the standby region. Default: as the administrator of the second account. */
export function openDestination(sandbox: Sandbox, accessKeyId: string = secondAccountKeyId) {
  const connection = {
    endpoint: sandbox.awsEndpoint,
    region: standbyRegion,
    credentials: { ...sandboxCredentials, accessKeyId },
  };
  const [ec2, s3] = [new EC2Client(connection), new S3Client({ ...connection, forcePathStyle: true })];
  return {
    ec2,
    s3,
    async listSnapshots(backup: string): Promise<Snapshot[]> {
      const Filters = [{ Name: 'tag:rekindle.io/offsite-backup', Values: [backup] }];
      const found: Snapshot[] = [];
      for await (const { Snapshots = [] } of paginateDescribeSnapshots({ client: ec2 }, { Filters }))
        found.push(...Snapshots);
      return found;
    },
    /** Hides every second object whose key has this text, and overwrites the others at their size. Returns their number. */
    async tamper(text = '') {
      const found = [];
      for await (const { Contents = [] } of paginateListObjectsV2({ client: s3 }, { Bucket: offsiteBucket }))
        found.push(...Contents.filter(({ Key }) => Key.includes(text)));
      for (const [index, { Key, Size }] of found.entries()) {
        if (index % 2 === 0) await s3.send(new DeleteObjectCommand({ Bucket: offsiteBucket, Key }));
        else await s3.send(new PutObjectCommand({ Bucket: offsiteBucket, Key, Body: 'x'.repeat(Size) }));
      }
      return found.length;
    },
    async listMarks(namespace: string) {
      const Prefix = `manifests/prod/lineage/${namespace}/`;
      return (await s3.send(new ListObjectVersionsCommand({ Bucket: offsiteBucket, Prefix }))).Versions ?? [];
    },
    /** Every version of the backup's files and manifest. */
    async listFiles(backup: string) {
      const list = (Prefix: string) => s3.send(new ListObjectVersionsCommand({ Bucket: offsiteBucket, Prefix }));
      const pages = await Promise.all([`velero/prod/backups/${backup}/`, `manifests/prod/${backup}.json`].map(list));
      return pages.flatMap(({ Versions = [] }) => Versions);
    },
  };
}
