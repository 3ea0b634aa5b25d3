import { CreateBucketCommand, DeleteBucketCommand, PutObjectLockConfigurationCommand } from '@aws-sdk/client-s3';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { awsS3Regions } from '../../../activities/aws/s3/client.ts';
import { createS3Activities } from '../../../activities/storage/reports/activities.ts';
import { homeRegion } from '../../../sandbox/aws/account.ts';
import { frontAdmin } from '../../../sandbox/aws/parts.ts';
import { s3Conformance } from '../../adapters/s3-conformance.ts';
import { realPace } from '../../adapters/test-pace.ts';
import { sandboxS3 } from '../../worlds/sandbox-s3.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const bucket = 'rekindle-artefacts';
/** In the user agent of this file's calls, so that its faults strike no other test. */
const caller = `s3-adapter-${process.pid}`;
const sandbox = sharedSandbox();
const admin = frontAdmin(sandbox.context);
let regions: ReturnType<typeof awsS3Regions>;

beforeAll(() => {
  for (const [name, value] of Object.entries(sandbox.env)) vi.stubEnv(name, value);
  vi.stubEnv('AWS_SDK_UA_APP_ID', caller);
  // Not the key of the sandbox's worker, which may neither write here nor learn that a bucket is missing.
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'administrator');
  regions = awsS3Regions({ forcePathStyle: true });
});

afterAll(() => {
  regions.close();
  vi.unstubAllEnvs();
});

describe('S3 through the SDK', () => {
  s3Conformance(async () => ({ region: regions.region(homeRegion), bucket }), `run${Date.now()}`);
});

it('the default retention of a bucket is read in days', async () => {
  const [s3, Bucket] = [sandboxS3(sandbox.awsEndpoint), caller];
  await s3.send(new CreateBucketCommand({ Bucket, ObjectLockEnabledForBucket: true }));
  try {
    const Rule = { DefaultRetention: { Mode: 'COMPLIANCE', Days: 7 } } as const;
    await s3.send(
      new PutObjectLockConfigurationCommand({
        Bucket,
        ObjectLockConfiguration: { ObjectLockEnabled: 'Enabled', Rule },
      }),
    );
    expect(await regions.region(homeRegion).protection(Bucket)).toMatchObject({ objectLock: true, retentionDays: 7 });
  } finally {
    await s3.send(new DeleteBucketCommand({ Bucket }));
    s3.destroy();
  }
});

describe('definitions', () => {
  let faultId = '';
  afterEach(() => admin.removeFault(faultId));

  it('are stored once when the reply of the write was lost, and found again', async () => {
    const activities = createS3Activities({ regions, pace: realPace });
    const claim = `lost-reply-${Date.now()}`;
    const input = {
      region: homeRegion,
      bucket,
      cluster: 'prod',
      claim: { namespace: 'adapters', name: claim },
      recoveryId: 'r1',
      workflowId: `volume-rebind/prod/adapters/${claim}`,
      objects: [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: claim } }],
    };
    const fault = await admin.loseReply({ service: 's3', action: 'PutObject', remaining: 1, userAgent: caller });
    faultId = fault.id;
    const saved = await activities.saveDefinitions(input);
    expect(await activities.saveDefinitions(input)).toEqual(saved);
    expect((await activities.readDefinitions(input)).found).toEqual({
      ...saved,
      authenticity: 'unsigned',
      definitions: input.objects,
    });
    expect(await regions.region(homeRegion).list(bucket, `definitions/prod/adapters/${claim}/`)).toHaveLength(1);
  });
});
