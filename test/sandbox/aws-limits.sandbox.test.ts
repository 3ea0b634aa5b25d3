/** Rekindle's AWS clients and IAM policies against the emulator's request limits, empty pages and KMS checks. Needs no cluster. */
import { Readable } from 'node:stream';
import {
  CreateAutoScalingGroupCommand,
  CreateOrUpdateTagsCommand,
  DeleteTagsCommand,
} from '@aws-sdk/client-auto-scaling';
import { type DescribeSnapshotsRequest, EC2, paginateDescribeSnapshots } from '@aws-sdk/client-ec2';
import { S3 } from '@aws-sdk/client-s3';
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { awsAutoScalingRegions } from '../../activities/aws/autoscaling/client.ts';
import { findSnapshots } from '../../activities/aws/snapshot-sharing/plan.ts';
import { connectSites } from '../../activities/offsite/client.ts';
import type { Site } from '../../activities/offsite/port.ts';
import {
  accountId,
  awsManagedEbsKey,
  homeRegion,
  otherAccountId,
  secondAccountId,
  standbyRegion,
} from '../../sandbox/aws/account.ts';
import type { ServiceMarks } from '../../sandbox/aws/front/admin.ts';
import { readerKeyId, standbyVeleroKeyId } from '../../sandbox/aws/front/identities.ts';
import { attachClusterPolicy } from '../../sandbox/aws/parts.ts';
import { type SeededAws, seedAws } from '../../sandbox/aws/seed.ts';
import { sandboxCredentials, secondAccountKeyId } from '../../sandbox/environment-file.ts';
import { offsite, offsiteBucket } from '../worlds/restores/offsite-world.ts';
import { type AwsAlone, startAwsAlone } from './aws-alone.ts';

const hourMs = 3_600_000;
const { signal } = new AbortController();
const openSite = connectSites(true);
const prodRole = { roleArn: `arn:aws:iam::${accountId}:role/rekindle-prod` };
const drRole = { ...offsite, roleArn: `arn:aws:iam::${secondAccountId}:role/rekindle-dr` };
const forbidden = { code: 'forbidden' };
let aws: AwsAlone;
let seeded: SeededAws;
let ec2: EC2;
let prod: Site;

function connectAs(accessKeyId: string, region = homeRegion) {
  return { endpoint: aws.endpoint, region, credentials: { ...sandboxCredentials, accessKeyId }, forcePathStyle: true };
}

function getKey(account: string, region = homeRegion): string {
  return `arn:aws:kms:${region}:${account}:key/11111111-1111-4111-8111-111111111111`;
}

async function addSnapshot(marks: ServiceMarks = {}, visibility: 'private' | 'public' = 'private'): Promise<string> {
  const { snapshotId } = await aws.admin.addForeignSnapshot({ ownerId: accountId, volumeSize: 1, visibility });
  await aws.admin.markSnapshot(snapshotId, marks);
  return snapshotId;
}

async function addVolume(): Promise<string> {
  const { VolumeId = '' } = await ec2.createVolume({ AvailabilityZone: 'us-east-1a', Size: 1 });
  await expect.poll(() => prod.ec2.volume(VolumeId)).toMatchObject({ state: 'available' });
  return VolumeId;
}

async function getSnapshot(site: Site, id: string) {
  return (await findSnapshots(site.ec2, [id], signal)).get(id);
}

beforeAll(async () => {
  aws = await startAwsAlone();
  vi.stubEnv('AWS_ENDPOINT_URL', aws.endpoint);
  vi.stubEnv('AWS_PROFILE', '');
  vi.stubEnv('AWS_ACCESS_KEY_ID', sandboxCredentials.accessKeyId);
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', sandboxCredentials.secretAccessKey);
  await aws.admin.setTiming({ volumeCreating: 0, snapshotPending: 0 });
  const cluster = { cluster: 'prod', addressBlock: 0, instancesPerGroup: 0, veleroBucket: 'rekindle-velero' };
  seeded = await seedAws({ endpoint: aws.endpoint, credentials: sandboxCredentials, ...cluster });
  ec2 = new EC2(connectAs('administrator'));
  prod = await openSite({ region: homeRegion, role: prodRole });
});

beforeEach(() => aws.admin.setIam({ layout: 'regions', attached: [] }));

afterAll(async () => {
  await aws?.stop();
  vi.unstubAllEnvs();
});

it('a slow snapshot shows rising progress and can be finished early, while others stay quick', async () => {
  const [VolumeId, other] = [await addVolume(), await addVolume()];
  await aws.admin.slowSnapshots(10 * hourMs, VolumeId);
  const { SnapshotId = '', StartTime } = await ec2.createSnapshot({ VolumeId });
  const { SnapshotId: quick = '' } = await ec2.createSnapshot({ VolumeId: other });
  expect(await getSnapshot(prod, quick)).toMatchObject({ state: 'completed' });
  for (const progressPercent of [0, 30, 60]) {
    expect(await getSnapshot(prod, SnapshotId)).toMatchObject({ state: 'pending', progressPercent });
    await aws.admin.advanceSnapshots(3 * hourMs);
  }
  await aws.admin.finishSnapshots();
  expect(await getSnapshot(prod, SnapshotId)).toMatchObject({
    state: 'completed',
    startedAt: StartTime?.toISOString(),
  });
  expect((await aws.admin.faults()).standing.slowSnapshots).toEqual({});
});

describe('request limits', () => {
  it('the emulator rejects 26 tags and 201 filter values', async () => {
    const Tags = Array.from({ length: 26 }, (_, index) => ({ ResourceId: 'prod-workers-a', Key: `k${index}` }));
    await expect(aws.autoScaling.send(new CreateOrUpdateTagsCommand({ Tags }))).rejects.toThrow('25');
    await expect(aws.autoScaling.send(new DeleteTagsCommand({ Tags }))).rejects.toThrow('25');
    await aws.autoScaling.send(new CreateOrUpdateTagsCommand({ Tags: Tags.slice(1) }));
    const Filters = [{ Name: 'tag-key', Values: Array.from({ length: 201 }, (_, index) => `k${index}`) }];
    await expect(ec2.describeVolumes({ Filters })).rejects.toMatchObject({ name: 'FilterLimitExceeded' });
  });

  it('Rekindle tags and untags nine Auto Scaling groups', async () => {
    const names = Array.from({ length: 9 }, (_, index) => `group-${index}`);
    const group = {
      ...{ MinSize: 0, MaxSize: 1, VPCZoneIdentifier: seeded.subnets['us-east-1a'] },
      LaunchTemplate: { LaunchTemplateId: seeded.launchTemplateId },
      Tags: [{ Key: 'kubernetes.io/cluster/prod', Value: 'owned' }],
    };
    for (const AutoScalingGroupName of names)
      await aws.autoScaling.send(new CreateAutoScalingGroupCommand({ ...group, AutoScalingGroupName }));
    const region = awsAutoScalingRegions().region(homeRegion);
    const countTags = async () => (await region.groups(names)).flatMap((one) => Object.keys(one.tags)).length;
    const tags = { 'rekindle.io/former': 'a', 'rekindle.io/recovery': 'b', 'rekindle.io/workflow-id': 'c' };
    await region.tag(names.map((name) => ({ name, tags })));
    expect(await countTags()).toBe(36);
    await region.untag(names.map((name) => ({ name, keys: Object.keys(tags) })));
    expect(await countTags()).toBe(9);
  });
});

describe('snapshot lookups', () => {
  const deleted = Array.from({ length: 300 }, (_, index) => `snap-${String(index).padStart(17, '0')}`);

  it('the emulator returns one empty page for a filter, and twenty without an owner', async () => {
    const Filters = [{ Name: 'snapshot-id', Values: [await addSnapshot()] }];
    const listSizes = async (request: DescribeSnapshotsRequest) => {
      const sizes: number[] = [];
      for await (const { Snapshots = [] } of paginateDescribeSnapshots({ client: ec2, pageSize: 500 }, request))
        sizes.push(Snapshots.length);
      return sizes;
    };
    expect(await listSizes({ Filters, OwnerIds: ['self'] })).toEqual([0, 1]);
    expect(await listSizes({ Filters })).toEqual([...Array(20).fill(0), 1]);
  });

  it('an empty page does not count towards a page limit', async () => {
    const filters = { 'snapshot-id': [await addSnapshot()] };
    expect(await prod.ec2.snapshots({ owner: 'self', filters, mostPages: 1 })).toHaveLength(1);
  });

  it('concurrent lookups by ID share their requests', async () => {
    const ids = await Promise.all(Array.from({ length: 30 }, () => addSnapshot()));
    const after = await aws.admin.journalMark();
    const found = await Promise.all(ids.map((id) => getSnapshot(prod, id)));
    expect(found.map((one) => one?.snapshotId)).toEqual(ids);
    expect(await aws.admin.carriedOut('DescribeSnapshots', { after })).toBeLessThanOrEqual(2);
  });

  it('deleted and malformed IDs hide no owned, shared or public snapshot', async () => {
    const ids = [
      await addSnapshot(),
      await addSnapshot({ ownerId: otherAccountId, sharedWith: [accountId] }),
      await addSnapshot({ ownerId: otherAccountId }, 'public'),
    ];
    const found = await findSnapshots(prod.ec2, [...deleted.slice(0, 2), 'snap-x', '0001-ceph', ...ids], signal);
    expect([...found.keys()]).toEqual(ids);
  });

  it('hundreds of deleted snapshots take few requests', async () => {
    const id = await addSnapshot();
    const after = await aws.admin.journalMark();
    expect([...(await findSnapshots(prod.ec2, [...deleted, id], signal)).keys()]).toEqual([id]);
    expect(await aws.admin.carriedOut('DescribeSnapshots', { after })).toBeLessThanOrEqual(20);
  });

  it('a denied lookup is an error, not a missing snapshot', async () => {
    // Without the off-site policies, the role may read only its own region.
    await aws.admin.setIam({ layout: 'accounts', attached: [] });
    const elsewhere = await openSite({ region: standbyRegion, role: prodRole });
    await expect(getSnapshot(elsewhere, await addSnapshot())).rejects.toMatchObject(forbidden);
  });

  it('the reason for a failed copy is read from owned snapshots only', async () => {
    const after = await aws.admin.journalMark();
    await prod.getStateMessage(await addSnapshot());
    expect(await aws.admin.journal({ after, service: 'ec2' })).toMatchObject([{ parameters: { 'Owner.1': 'self' } }]);
  });
});

describe('the documented IAM policies', () => {
  async function addEncrypted(kmsKeyId: string): Promise<string> {
    const { SnapshotId = '' } = await ec2.createSnapshot({ VolumeId: await addVolume() });
    await aws.admin.markSnapshot(SnapshotId, { encrypted: true, kmsKeyId, sharedWith: [secondAccountId] });
    return SnapshotId;
  }

  /** Returns the state of the copy. */
  async function copy(site: Site, sourceKey: string, kmsKeyId: string | null): Promise<string | undefined> {
    const source = { sourceRegion: homeRegion, sourceSnapshotId: await addEncrypted(sourceKey) };
    const id = await site.copySnapshot({ ...source, kmsKeyId, description: '', tags: { test: 'true' } });
    return (await getSnapshot(site, id ?? ''))?.state;
  }

  async function restoreVolume(site: Site, key: string) {
    const snapshotId = await addEncrypted(key);
    const { volumeId } = await site.ec2.createVolume({
      ...{ clientToken: snapshotId, snapshotId, zone: 'us-east-1a', sizeGiB: 1, type: 'gp3', encrypted: true },
      ...{ iops: null, throughputMiBps: null, kmsKeyId: null, multiAttach: false, initializationRateMiBps: null },
      tags: { 'rekindle.io/recovery': 'a', 'rekindle.io/workflow-id': 'b', 'ebs.csi.aws.com/cluster': 'true' },
    });
    await expect.poll(() => site.ec2.volume(volumeId)).not.toMatchObject({ state: 'creating' });
    return site.ec2.volume(volumeId);
  }

  async function encryptBucket(s3: S3, Bucket: string, KMSMasterKeyID: string): Promise<void> {
    const Rules = [{ ApplyServerSideEncryptionByDefault: { SSEAlgorithm: 'aws:kms' as const, KMSMasterKeyID } }];
    await s3.putBucketEncryption({ Bucket, ServerSideEncryptionConfiguration: { Rules } });
  }

  it('allow a worker to copy snapshots only with snapshot-fetch.json', async () => {
    await aws.admin.setIam({ layout: 'single' });
    const worker = await openSite({ region: homeRegion, role: null });
    await expect(copy(worker, getKey(accountId), null)).rejects.toMatchObject(forbidden);
    await attachClusterPolicy(aws.context, 'prod', 'snapshot-fetch');
    expect(await copy(worker, getKey(accountId), null)).toBe('completed');
  });

  it('allow a staging copy under a customer managed key', async () => {
    expect(await copy(prod, awsManagedEbsKey(accountId), getKey(accountId))).toBe('completed');
  });

  it('allow an off-site copy between customer managed keys, but not from the key of a third account', async () => {
    const site = await openSite({ region: standbyRegion, role: offsite });
    expect(await copy(site, getKey(accountId), getKey(secondAccountId, standbyRegion))).toBe('completed');
    expect(await copy(site, getKey(otherAccountId), null)).toBe('error');
  });

  it('allow a volume from a shared snapshot under the key of the peer only', async () => {
    const dr = await openSite({ region: homeRegion, role: drRole });
    await expect(restoreVolume(dr, getKey(accountId))).rejects.toMatchObject(forbidden);
    await aws.admin.setIam({ layout: 'accounts' });
    expect(await restoreVolume(dr, getKey(accountId))).toMatchObject({ state: 'available' });
    expect(await restoreVolume(dr, getKey(otherAccountId))).toHaveProperty('notFound');
  });

  describe('with a customer managed key on the bucket', () => {
    const stored = { Bucket: offsiteBucket, Key: 'velero/prod/backups/a/stored' };

    beforeAll(async () => {
      const owner = new S3(connectAs(secondAccountKeyId, standbyRegion));
      await owner.createBucket({ Bucket: offsiteBucket });
      await encryptBucket(owner, offsiteBucket, getKey(secondAccountId, standbyRegion));
      await owner.putObject({ ...stored, Body: 'data' });
    });

    it('allow the destination role to write and read', async () => {
      const { objects } = (await openSite({ region: standbyRegion, role: offsite })).openBucket(offsiteBucket);
      const object = { bucket: offsiteBucket, key: 'velero/prod/a', contentType: 'text/plain', metadata: {} };
      await objects.upload({ ...object, body: Readable.from([Buffer.from('data')]) });
      expect(await objects.getText(offsiteBucket, object.key)).toBe('data');
    });

    it('allow the standby Velero to read copies, but not to write', async () => {
      const velero = new S3(connectAs(standbyVeleroKeyId, standbyRegion));
      expect(await (await velero.getObject(stored)).Body?.transformToString()).toBe('data');
      await expect(velero.putObject({ ...stored, Body: '' })).rejects.toMatchObject({ name: 'AccessDenied' });
    });

    it('allow the read-only credential to read backups, but not under the key of a third account', async () => {
      const [owner, reader] = [new S3(connectAs('administrator')), new S3(connectAs(readerKeyId))];
      const object = { Bucket: 'rekindle-velero', Key: 'backups/a' };
      const writeAndRead = async (key: string) => {
        await encryptBucket(owner, object.Bucket, key);
        await owner.putObject({ ...object, Body: 'data' });
        return (await reader.getObject(object)).Body?.transformToString();
      };
      expect(await writeAndRead(getKey(accountId))).toBe('data');
      await expect(writeAndRead(getKey(otherAccountId))).rejects.toThrow('kms:Decrypt');
    });
  });
});
