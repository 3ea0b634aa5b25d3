/** `rekindle doctor` on inventories with AWS mistakes. The sandbox's own cluster, buckets and groups stay unchanged. */
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { CreateKeyCommand, DisableKeyCommand, KMSClient } from '@aws-sdk/client-kms';
import { CreateBucketCommand, PutBucketEncryptionCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { homeRegion, secondAccountId } from '../../../sandbox/aws/account.ts';
import { frontAdmin } from '../../../sandbox/aws/parts.ts';
import { sandboxCredentials } from '../../../sandbox/environment-file.ts';
import { sandboxS3 } from '../../worlds/sandbox-s3.ts';
import { sharedSandbox } from '../shared-sandbox.ts';
import { runRekindle } from './run-rekindle.ts';

const sandbox = sharedSandbox();

async function runDoctor(changes, variables = {}) {
  const { env } = sandbox;
  const inventory = parse(readFileSync(env.REKINDLE_CONFIG, 'utf8'));
  const { controlPlane: _, ...prod } = inventory.clusters.prod;
  const file = sandbox.context.path(`doctor-${randomBytes(3).toString('hex')}.yaml`);
  writeFileSync(file, stringify({ ...inventory, clusters: { prod: { ...prod, kind: 'eks', ...changes } } }));
  const ran = await runRekindle({ ...env, ...variables, REKINDLE_CONFIG: file }, 'doctor', '-o', 'json');
  const findings = JSON.parse(ran.stdout).map(({ check, state, found }) => [check, `${state}: ${found}`]);
  return { code: ran.code, findings: Object.fromEntries(findings) };
}

it('fails when the role is in another account than the cluster', async () => {
  const roleArn = `arn:aws:iam::${secondAccountId}:role/rekindle-dr`;
  const { code, findings } = await runDoctor({ roleArn, externalId: 'sandbox-external-id' });
  expect(findings['cluster prod: AWS account']).toMatch(new RegExp(`^fail: .*account ${secondAccountId}`));
  expect(code).toBe(1);
});

it('names a missing access entry, untagged groups and a disabled key, and reads a backup under a prefix', async () => {
  const name = `doctor-${randomBytes(3).toString('hex')}`;
  const endpoint = sandbox.awsEndpoint;
  const [s3, kms] = [
    sandboxS3(endpoint),
    new KMSClient({ endpoint, region: homeRegion, credentials: sandboxCredentials }),
  ];
  const { KeyId, Arn } = (await kms.send(new CreateKeyCommand({}))).KeyMetadata;
  await s3.send(new CreateBucketCommand({ Bucket: name }));
  await s3.send(new PutObjectCommand({ Bucket: name, Key: 'eks/backups/daily/velero-backup.json', Body: '{}' }));
  const Rules = [{ ApplyServerSideEncryptionByDefault: { SSEAlgorithm: 'aws:kms', KMSMasterKeyID: Arn } }];
  await s3.send(new PutBucketEncryptionCommand({ Bucket: name, ServerSideEncryptionConfiguration: { Rules } }));
  await kms.send(new DisableKeyCommand({ KeyId }));
  s3.destroy();
  kms.destroy();
  const unused = { endpoint: 'https://127.0.0.1:1', certificateAuthority: 'unused', stsEndpoint: endpoint };
  await frontAdmin(sandbox.context).setEksCluster(name, { ...unused, authenticationMode: 'API' });

  // The shipped policies cover only the sandbox's own names, so this runs as an administrator.
  const { code, findings } = await runDoctor(
    { eks: { name }, buckets: { artefacts: name, velero: name, veleroPrefix: 'eks' } },
    { AWS_ACCESS_KEY_ID: 'administrator' },
  );
  expect(findings).toMatchObject({
    'cluster prod: AWS account': expect.stringMatching(/^ok/),
    'cluster prod: EKS': `ok: ${name} is ACTIVE`,
    'cluster prod: access entry': expect.stringMatching(/^fail: arn:aws:iam::.* has none/),
    'cluster prod: Auto Scaling groups': expect.stringMatching(`^fail: .*no tag kubernetes.io/cluster/${name}=owned`),
    'cluster prod: KMS keys of buckets': `fail: key ${Arn} of bucket ${name} is Disabled`,
    'cluster prod: EBS CSI driver': expect.stringMatching(/^ok/),
    'cluster prod: EBS StorageClass': expect.stringMatching(/^ok/),
    'cluster prod: KMS keys of volumes': expect.stringMatching(/^ok/),
    'cluster prod: bucket velero': expect.stringMatching(/^ok: .*contains 1 backup,/),
  });
  expect(code).toBe(1);
});
