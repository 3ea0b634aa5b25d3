/** Roles, accounts and bucket regions in the sandbox's AWS, through the real SDK. */
import { Readable } from 'node:stream';
import {
  CreateVolumeCommand,
  type CreateVolumePermission,
  DescribeSnapshotsCommand,
  DescribeVolumesCommand,
  EC2Client,
  ModifySnapshotAttributeCommand,
} from '@aws-sdk/client-ec2';
import { CreateBucketCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { AssumeRoleCommand, GetCallerIdentityCommand, STSClient } from '@aws-sdk/client-sts';
import { SignatureV4 } from '@smithy/signature-v4';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { AwsCredentials } from '../../activities/aws/core/port.ts';
import { awsS3Regions, type S3Options } from '../../activities/aws/s3/client.ts';
import { accountId, buckets, homeRegion, otherAccountId, secondAccountId } from '../../sandbox/aws/account.ts';
import { assumeOnlyKeyId, readerKeyId } from '../../sandbox/aws/front/identities.ts';
import { defaultTiming } from '../../sandbox/aws/front/timing.ts';
import { sandboxCredentials } from '../../sandbox/environment-file.ts';
import { type AwsAlone, startAwsAlone } from './aws-alone.ts';

let aws: AwsAlone;

beforeAll(async () => {
  aws = await startAwsAlone();
  await aws.admin.setIam({ layout: 'accounts' });
});
afterAll(() => aws?.stop());

const prodRole = `arn:aws:iam::${accountId}:role/rekindle-prod`;
const drRole = `arn:aws:iam::${secondAccountId}:role/rekindle-dr`;
const worker = { ...sandboxCredentials, accessKeyId: assumeOnlyKeyId };

function as(credentials: AwsCredentials, region = homeRegion) {
  return { endpoint: aws.endpoint, region, credentials: { ...credentials }, maxAttempts: 1, forcePathStyle: true };
}

async function assume(RoleArn: string, ExternalId?: string, caller: AwsCredentials = worker): Promise<AwsCredentials> {
  const command = new AssumeRoleCommand({ RoleArn, RoleSessionName: 'test', ExternalId });
  const { Credentials: session } = await new STSClient(as(caller)).send(command);
  return {
    accessKeyId: session?.AccessKeyId ?? '',
    secretAccessKey: session?.SecretAccessKey ?? '',
    sessionToken: session?.SessionToken ?? '',
  };
}

describe('AssumeRole', () => {
  it('starts a session in the account of the role', async () => {
    const sts = new STSClient(as(await assume(drRole, 'sandbox-external-id')));
    expect(await sts.send(new GetCallerIdentityCommand({}))).toMatchObject({
      Account: secondAccountId,
      Arn: `arn:aws:sts::${secondAccountId}:assumed-role/rekindle-dr/test`,
    });
  });

  it.each([
    ['an unknown role', () => assume(`${prodRole}-2`)],
    ['a missing external ID', () => assume(drRole)],
    ['a wrong external ID', () => assume(drRole, 'other')],
    ['a caller without the permission', () => assume(prodRole, undefined, { ...worker, accessKeyId: readerKeyId })],
    ['the session of another role', async () => assume(drRole, 'sandbox-external-id', await assume(prodRole))],
  ])('denies %s', (_, call) => expect(call()).rejects.toMatchObject({ name: 'AccessDenied' }));

  it('gives a session the permissions of its own cluster only, and the worker none', async () => {
    const Bucket = buckets.artefacts.name;
    await aws.s3.send(new CreateBucketCommand({ Bucket }));
    const put = (caller: AwsCredentials, cluster: string) =>
      new S3Client(as(caller)).send(new PutObjectCommand({ Bucket, Key: `definitions/${cluster}/a`, Body: 'a' }));
    const session = await assume(prodRole);
    await put(session, 'prod');
    await expect(put(session, 'dr')).rejects.toMatchObject({ name: 'AccessDenied' });
    await expect(put(worker, 'prod')).rejects.toMatchObject({ name: 'AccessDenied' });
  });

  it('rejects a session without its token, and an expired one', async () => {
    const list = (caller: AwsCredentials) => new EC2Client(as(caller)).send(new DescribeVolumesCommand({}));
    await expect(list({ ...(await assume(prodRole)), sessionToken: 'test/0' })).rejects.toMatchObject({
      name: 'AuthFailure',
    });
    await aws.admin.setTiming({ roleSession: -1_000 });
    const expired = await assume(prodRole);
    await aws.admin.setTiming({ roleSession: defaultTiming.roleSession });
    await expect(list(expired)).rejects.toMatchObject({ name: 'RequestExpired' });
  });
});

it('hides the volumes of one account from the other', async () => {
  const { VolumeId = '' } = await aws.ec2.send(new CreateVolumeCommand({ AvailabilityZone: 'us-east-1a', Size: 1 }));
  const find = async (session: AwsCredentials) =>
    new EC2Client(as(session)).send(new DescribeVolumesCommand({ VolumeIds: [VolumeId] }));
  expect((await find(await assume(prodRole))).Volumes).toHaveLength(1);
  await expect(find(await assume(drRole, 'sandbox-external-id'))).rejects.toMatchObject({
    name: 'InvalidVolume.NotFound',
  });
});

it('lets a role share only Velero snapshots, and only with its peer', async () => {
  const SnapshotId = (await aws.admin.addForeignSnapshot({ ownerId: accountId, volumeSize: 1, visibility: 'private' }))
    .snapshotId;
  const ec2 = new EC2Client(as(await assume(prodRole)));
  const share = (...Add: CreateVolumePermission[]) =>
    ec2.send(new ModifySnapshotAttributeCommand({ SnapshotId, CreateVolumePermission: { Add } }));
  const [peer, denied] = [{ UserId: secondAccountId }, { name: 'UnauthorizedOperation' }];
  await expect(share(peer)).rejects.toMatchObject(denied);
  await aws.admin.markSnapshot(SnapshotId, { tags: { 'velero.io/backup': 'nightly' } });
  await expect(share({ UserId: otherAccountId })).rejects.toMatchObject(denied);
  await expect(share(peer, { Group: 'all' })).rejects.toMatchObject(denied);
  const other = new EC2Client(as(await assume(drRole, 'sandbox-external-id')));
  const find = () => other.send(new DescribeSnapshotsCommand({ SnapshotIds: [SnapshotId] }));
  await expect(find()).rejects.toMatchObject({ name: 'InvalidSnapshot.NotFound' });
  await share(peer);
  expect((await find()).Snapshots).toMatchObject([{ OwnerId: accountId }]);
});

describe('the S3 client of Rekindle', () => {
  const bucket = 'rekindle-velero';
  const object = { bucket, key: 'backups/a', contentType: 'text/plain', metadata: {} };

  beforeAll(async () => {
    const s3 = new S3Client(as(sandboxCredentials, 'eu-west-1'));
    await s3.send(new CreateBucketCommand({ Bucket: bucket }));
    await s3.send(new PutObjectCommand({ Bucket: bucket, Key: object.key, Body: 'saved' }));
    vi.stubEnv('AWS_ENDPOINT_URL', aws.endpoint);
    vi.stubEnv('AWS_PROFILE', '');
    vi.stubEnv('AWS_SECRET_ACCESS_KEY', sandboxCredentials.secretAccessKey);
    return () => void vi.unstubAllEnvs();
  });

  function connect(accessKeyId: string, options: Partial<S3Options> = {}) {
    vi.stubEnv('AWS_ACCESS_KEY_ID', accessKeyId);
    const regions = awsS3Regions({ forcePathStyle: true, ...options });
    onTestFinished(() => regions.close());
    return regions.region(homeRegion);
  }

  it.each([
    ['follows one redirect to the region of a bucket', {}, [301, 200, 200]],
    ['needs none with the region from the inventory', { regions: new Map([[bucket, 'eu-west-1']]) }, [200, 200]],
  ])('%s', async (_, options, statuses) => {
    const s3 = connect(assumeOnlyKeyId, { ...options, getRole: () => ({ roleArn: prodRole }) });
    const after = await aws.admin.journalMark();
    expect(await s3.getText(bucket, object.key)).toBe('saved');
    expect(await s3.findRegion(bucket, 'backups/')).toBe('eu-west-1');
    const calls = async () => (await aws.admin.journal({ after, service: 's3' })).map(({ status }) => status);
    await expect.poll(calls).toEqual(statuses);
  });

  it('fails a redirected upload as retryable, and sends the retry to the right region', async () => {
    const s3 = connect('administrator');
    const upload = () => s3.upload({ ...object, key: 'large', body: Readable.from([Buffer.from('data')]) });
    await expect(upload()).rejects.toMatchObject({ code: 'unavailable', retryable: true });
    await upload();
    expect(await s3.getText(bucket, 'large')).toBe('data');
  });

  it('reads with the credentials of an operator who may not assume the role, only where that is asked for', async () => {
    const getRole = () => ({ roleArn: prodRole });
    await expect(connect(readerKeyId, { getRole }).getText(bucket, object.key)).rejects.toMatchObject({
      code: 'forbidden',
      message: expect.stringContaining('AssumeRole'),
    });
    const s3 = connect(readerKeyId, { getRole, fallBackToOwnCredentials: true });
    expect(await s3.getText(bucket, object.key)).toBe('saved');
  });
});

describe('a presigned GetCallerIdentity', () => {
  async function call(credentials: AwsCredentials, sentCluster: string, signingDate = new Date()) {
    const { host, hostname } = new URL(aws.endpoint);
    const { sha256 } = aws.sts.config;
    const { query } = await new SignatureV4({ service: 'sts', region: homeRegion, credentials, sha256 }).presign(
      {
        ...{ method: 'GET', protocol: 'http:', hostname, path: '/' },
        query: { Action: 'GetCallerIdentity', Version: '2011-06-15' },
        headers: { host, 'x-k8s-aws-id': 'prod' },
      },
      { expiresIn: 60, signingDate },
    );
    const response = await fetch(`${aws.endpoint}/?${new URLSearchParams(query as Record<string, string>)}`, {
      headers: { accept: 'application/json', 'x-k8s-aws-id': sentCluster },
    });
    return { status: response.status, body: await response.json() };
  }
  const minutesAgo = (minutes: number) => new Date(Date.now() - minutes * 60_000);

  it('returns the identity as JSON for 15 minutes', async () => {
    const Arn = `arn:aws:sts::${accountId}:assumed-role/rekindle-prod/test`;
    expect(await call(await assume(prodRole), 'prod', minutesAgo(10))).toMatchObject({
      status: 200,
      body: { GetCallerIdentityResponse: { GetCallerIdentityResult: { Account: accountId, Arn } } },
    });
  });

  it.each([
    ['a changed signed header', () => call(worker, 'dr')],
    ['a wrong secret', () => call({ ...worker, secretAccessKey: 'wrong' }, 'prod')],
    ['an old signature', () => call(worker, 'prod', minutesAgo(16))],
  ])('rejects %s', async (_, send) => {
    expect(await send()).toMatchObject({ status: 403, body: { Error: { Code: 'SignatureDoesNotMatch' } } });
  });
});
