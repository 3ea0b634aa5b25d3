import { DeleteSnapshotCommand, EC2Client, paginateDescribeSnapshots } from '@aws-sdk/client-ec2';
import {
  DeleteBucketCommand,
  DeleteObjectCommand,
  ListObjectVersionsCommand,
  NoSuchBucket,
  S3Client,
} from '@aws-sdk/client-s3';
import { homeRegion } from '../aws/account.ts';
import { FaultKind } from '../aws/admin-client.ts';
import { frontAdmin } from '../aws/parts.ts';
import { ensureBuckets } from '../aws/seed.ts';
import type { SandboxContext } from '../context.ts';
import { getAdminCredentials } from '../environment-file.ts';
import { findCluster, hasRegions } from '../topology.ts';
import { fault as apiServerDown } from './api-server-down.ts';
import type { Fault } from './fault.ts';

const cluster = 'prod';

function getClientOptions(context: SandboxContext) {
  return {
    endpoint: `http://127.0.0.1:${context.state.knownPort('aws-front')}`,
    region: homeRegion,
    credentials: getAdminCredentials(findCluster(context, cluster)),
    customUserAgent: 'sandbox-fault',
  };
}

async function deleteSnapshots(context: SandboxContext): Promise<void> {
  const client = new EC2Client(getClientOptions(context));
  const ids: (string | undefined)[] = [];
  for await (const { Snapshots = [] } of paginateDescribeSnapshots({ client }, { OwnerIds: ['self'] }))
    ids.push(...Snapshots.map(({ SnapshotId }) => SnapshotId));
  for (const SnapshotId of ids) await client.send(new DeleteSnapshotCommand({ SnapshotId }));
  client.destroy();
}

async function deleteVeleroBucket(context: SandboxContext): Promise<void> {
  const client = new S3Client({ ...getClientOptions(context), forcePathStyle: true });
  const Bucket = findCluster(context, cluster).veleroBucket;
  try {
    for (;;) {
      const { Versions = [], DeleteMarkers = [] } = await client.send(new ListObjectVersionsCommand({ Bucket }));
      if (Versions.length + DeleteMarkers.length === 0) break;
      for (const { Key, VersionId } of [...Versions, ...DeleteMarkers])
        await client.send(new DeleteObjectCommand({ Bucket, Key, VersionId }));
    }
    await client.send(new DeleteBucketCommand({ Bucket }));
  } catch (error) {
    if (!(error instanceof NoSuchBucket)) throw error;
  } finally {
    client.destroy();
  }
}

async function reconnectRegion(context: SandboxContext): Promise<void> {
  const admin = frontAdmin(context);
  for (const { id, region } of (await admin.faults()).rules) if (region === homeRegion) await admin.removeFault(id);
}

export const fault: Fault = {
  name: 'region-down',
  summary: `stops the API server of ${cluster} and drops every AWS request to ${homeRegion}`,
  parameters: [
    { name: 'delete', summary: 'true: first deletes its EBS snapshots and its Velero bucket', default: 'false' },
  ],

  async break(sandbox, parameters) {
    const { context } = sandbox;
    if (!hasRegions(context)) throw new Error('this sandbox has one region: npm run sandbox -- up --with regions');
    const { delete: deletes = 'false' } = parameters;
    if (deletes !== 'true' && deletes !== 'false') throw new Error(`--delete must be true or false, not ${deletes}`);
    await apiServerDown.break(sandbox, { cluster });
    await reconnectRegion(context);
    if (deletes === 'true') await Promise.all([deleteSnapshots(context), deleteVeleroBucket(context)]);
    await frontAdmin(context).addFault({ kind: FaultKind.requestLost, region: homeRegion });
    const deleted = deletes === 'true' ? '; its snapshots and Velero bucket are deleted' : '';
    return `${homeRegion} and ${cluster} are unreachable${deleted}`;
  },

  async heal(sandbox) {
    const { context } = sandbox;
    await reconnectRegion(context);
    const client = new S3Client({ ...getClientOptions(context), forcePathStyle: true });
    const { veleroBucket: name, veleroRegion } = findCluster(context, cluster);
    if (veleroRegion === undefined) await ensureBuckets([{ s3: client, name, objectLock: false }]);
    client.destroy();
    await apiServerDown.heal(sandbox, { cluster });
    return `${homeRegion} and ${cluster} are reachable; deleted snapshots and backups stay deleted`;
  },
};
