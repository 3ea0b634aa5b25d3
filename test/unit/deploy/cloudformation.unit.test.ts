import { readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { buildTemplates } from '../../../deploy/cloudformation/templates.ts';
import { evaluateTemplate } from '../../../sandbox/aws/cloudformation/evaluate.ts';
import { readRepositoryFile } from '../architecture/source-file.ts';

const readPolicy = (name) => readRepositoryFile(`deploy/iam/${name}.json`);
const templates = buildTemplates(readPolicy);
const listFiles = (folder) => readdirSync(new URL(`../../../deploy/${folder}/`, import.meta.url));

const pseudoParameters = { 'AWS::Partition': 'aws', 'AWS::Region': 'eu-west-1', 'AWS::AccountId': '111122223333' };
const deploy = (file, given) => evaluateTemplate(templates[file], { ...pseudoParameters, ...given });

/** As deploy/iam/README.md fills a policy in. */
function fillIn(name, values) {
  const text = Object.entries(values).reduce((filled, [from, to]) => filled.replaceAll(from, to), readPolicy(name));
  return JSON.stringify(JSON.parse(text));
}

const eks = { Cluster: 'prod', EksClusterName: 'Shop_Prod', ArtefactBucketName: 'acme-rekindle' };
const workerRole = 'arn:aws:iam::999988887777:role/rekindle-worker';

describe('the CloudFormation templates', () => {
  it.each(Object.keys(templates))('%s is current', (file) => {
    expect(JSON.parse(readRepositoryFile(`deploy/cloudformation/${file}`))).toEqual(templates[file]);
  });

  it.each(Object.keys(templates))('%s deploys without an S3 bucket', (file) => {
    expect(Buffer.byteLength(readRepositoryFile(`deploy/cloudformation/${file}`))).toBeLessThanOrEqual(51_200);
  });

  it('grant exactly the policies of deploy/iam', () => {
    const created = deploy('stack.json', {
      ...eks,
      ...{ EtcdBucketName: 'acme-etcd', VeleroBucketName: 'acme-velero', VeleroPrefix: 'eks/prod' },
    });
    const values = {
      ...{ REGION: 'eu-west-1', ACCOUNT: '111122223333', CLUSTER: 'prod', EKS_NAME: 'Shop_Prod' },
      ...{ ARTEFACT_BUCKET: 'acme-rekindle', ETCD_BUCKET: 'acme-etcd', VELERO_BUCKET: 'acme-velero' },
      VELERO_PREFIX: 'eks/prod',
    };
    expect(created.WorkerRole.ManagedPolicyArns.map((id) => created[id].PolicyDocument)).toEqual([
      fillIn('orchestrator', values),
      fillIn('orchestrator-buckets', values),
      fillIn('orchestrator-resilience', values),
    ]);
    expect(created.HostAgentPolicy.PolicyDocument).toBe(fillIn('host-agent', values));
    expect(created.VeleroReaderPolicy.PolicyDocument).toBe(fillIn('velero-reader', values));
    const worker = deploy('worker.json', {});
    expect(worker.WorkerRole.ManagedPolicyArns.map((id) => worker[id].PolicyDocument)).toEqual([
      fillIn('assume-cluster-roles', {}),
    ]);
  });

  it('create Recycle Bin rules only on request', () => {
    expect(deploy('stack.json', eks).VolumeRetentionRule).toBeUndefined();
    expect(deploy('stack.json', { ...eks, RecycleBinDays: '3' })).toMatchObject({
      VolumeRetentionRule: { ResourceType: 'EBS_VOLUME', RetentionPeriod: { RetentionPeriodValue: '3' } },
      SnapshotRetentionRule: { ResourceType: 'EBS_SNAPSHOT' },
    });
  });

  it('keep the resources of a stack that was created with the first four parameters', () => {
    const created = deploy('stack.json', {
      ...{ Cluster: 'prod', ArtefactBucketName: 'acme-rekindle' },
      ...{ EtcdBucketName: 'acme-etcd', VeleroBucketName: 'acme-velero' },
    });
    expect(Object.keys(created)).toEqual(
      expect.arrayContaining(['Key', 'ArtefactBucket', 'EtcdBucket', 'HostAgentPolicy', 'VeleroReaderPolicy']),
    );
    expect(created.AccessEntry).toBeUndefined();
    expect(created.OrchestratorPolicy.PolicyDocument).toContain('kubernetes.io/cluster/prod"');
    expect(created.OrchestratorBucketsPolicy.PolicyDocument).toContain('acme-velero/backups/*');
    expect(created.WorkerRole.AssumeRolePolicyDocument.Statement).toMatchObject([
      { Principal: { Service: 'pods.eks.amazonaws.com' } },
    ]);
  });

  it('give an EKS cluster an access entry with every group that deploy/rbac binds, and no etcd bucket', () => {
    const { AccessEntry, EtcdBucket, OrchestratorBucketsPolicy } = deploy('stack.json', eks);
    expect(AccessEntry).toMatchObject({ ClusterName: 'Shop_Prod', PrincipalArn: 'WorkerRole' });
    const files = AccessEntry.KubernetesGroups.map((group) => `${group.replace('rekindle:', '')}.yaml`);
    expect([...files, 'README.md', 'velero.yaml'].sort()).toEqual(listFiles('rbac').sort());
    expect(EtcdBucket).toBeUndefined();
    expect(OrchestratorBucketsPolicy.PolicyDocument).not.toMatch(/:::[/"]/);
  });

  it.each([
    ['', undefined],
    ['secret-7', { StringEquals: { 'sts:ExternalId': 'secret-7' } }],
  ])('let only the worker role assume a cluster role (external ID %j)', (ExternalId, Condition) => {
    const { WorkerRole } = deploy('stack.json', { ...eks, TrustedRoleArn: workerRole, ExternalId });
    expect(WorkerRole.AssumeRolePolicyDocument.Statement).toEqual([
      { Effect: 'Allow', Action: 'sts:AssumeRole', Principal: { AWS: workerRole }, Condition },
      { Effect: 'Allow', Action: ['sts:TagSession', 'sts:SetSourceIdentity'], Principal: { AWS: workerRole } },
    ]);
  });

  it.each(['', workerRole])(
    'admit an operator whose session has a source identity or tags (worker role %j)',
    (TrustedRoleArn) => {
      const operator = 'arn:aws:iam::111122223333:role/on-call';
      const { WorkerRole } = deploy('stack.json', { ...eks, TrustedRoleArn, OperatorArns: operator });
      const own = WorkerRole.AssumeRolePolicyDocument.Statement.filter(({ Principal }) =>
        Principal.AWS?.includes(operator),
      );
      expect(own.flatMap(({ Action }) => Action)).toEqual([
        'sts:AssumeRole',
        'sts:TagSession',
        'sts:SetSourceIdentity',
      ]);
    },
  );

  it('attach an optional policy only on request', () => {
    const { WorkerRole } = deploy('stack.json', { ...eks, ChaosDrills: 'true' });
    expect(WorkerRole.ManagedPolicyArns).toEqual([
      'OrchestratorPolicy',
      'OrchestratorBucketsPolicy',
      'OrchestratorResiliencePolicy',
      'ChaosDrillsPolicy',
    ]);
  });

  it('share snapshots with the named account only', () => {
    const { WorkerRole, SnapshotSharePolicy } = deploy('stack.json', { ...eks, PeerAccountId: '444455556666' });
    expect(WorkerRole.ManagedPolicyArns).toContain('SnapshotSharePolicy');
    expect(SnapshotSharePolicy.PolicyDocument).toContain('"ec2:Add/userId":"444455556666"');
  });

  it('create no access entry for a cluster in CONFIG_MAP mode', () => {
    const created = deploy('stack.json', { ...eks, CreateAccessEntry: 'false' });
    expect(created.AccessEntry).toBeUndefined();
    expect(created.OrchestratorPolicy.PolicyDocument).toContain('Shop_Prod');
  });

  it('let operators and hosts assume a cluster role', () => {
    const operators = ['arn:aws:iam::111122223333:role/on-call', 'arn:aws:iam::111122223333:user/ci'];
    const { WorkerRole } = deploy('stack.json', { ...eks, TrustedRoleArn: workerRole, OperatorArns: operators.join() });
    expect(WorkerRole.AssumeRolePolicyDocument.Statement.at(-1).Principal).toEqual({ AWS: operators });
  });

  it('cover off-site copies in both directions', () => {
    const peer = { PeerAccountId: '444455556666', CopyToPeer: 'true', StandbyFor: 'other' };
    const { WorkerRole, OffsiteDestinationPolicy, OffsiteReaderPolicy } = deploy('stack.json', { ...eks, ...peer });
    expect(WorkerRole.ManagedPolicyArns.slice(-2)).toEqual(['OffsiteSourcePolicy', 'OffsiteDestinationPolicy']);
    expect(OffsiteDestinationPolicy.PolicyDocument).toContain(':444455556666:key/*');
    expect(OffsiteReaderPolicy.PolicyDocument).toMatch(/rekindle-copies-\d{12}-[a-z0-9-]+\/velero\/other\//);
  });

  it('keep the deleted volumes of Auto Mode too', () => {
    const { VolumeRetentionRule } = deploy('stack.json', { ...eks, RecycleBinDays: '7' });
    expect(JSON.stringify(VolumeRetentionRule.ResourceTags)).toContain('ebs.csi.eks.amazonaws.com/cluster');
  });

  it('leave the buckets to another stack on request', () => {
    const created = deploy('stack.json', { ...eks, EtcdBucketName: 'acme-etcd', CreateBuckets: 'false' });
    expect(Object.keys(created).filter((id) => /^(Key|\w+Bucket|\w+BucketPolicy)$/.test(id))).toEqual([]);
  });

  it.each(['stack.json', 'buckets.json'])('%s creates private, versioned buckets that outlive the stack', (file) => {
    const created = deploy(file, { ...eks, EtcdBucketName: 'acme-etcd' });
    for (const id of ['ArtefactBucket', 'EtcdBucket']) {
      expect(templates[file].Resources[id].DeletionPolicy).toBe('RetainExceptOnCreate');
      expect(created[id]).toMatchObject({ ObjectLockEnabled: true, VersioningConfiguration: { Status: 'Enabled' } });
      expect(Object.values(created[id].PublicAccessBlockConfiguration)).toEqual([true, true, true, true]);
    }
  });
});

it.each(listFiles('iam').filter((file) => file.endsWith('.json')))(
  '%s fits a managed policy with the longest names',
  (file) => {
    const bucket = 'b'.repeat(63);
    const filled = fillIn(file.replace('.json', ''), {
      ...{ 'arn:aws:': 'arn:aws-us-gov:', REGION: 'ap-southeast-10', ACCOUNT: '111122223333' },
      ...{ CLUSTER: 'c'.repeat(63), EKS_NAME: 'e'.repeat(100), VELERO_PREFIX: 'p'.repeat(200) },
      PEER_ID: '444455556666',
      COPY_BUCKET: bucket,
      ...{ ARTEFACT_BUCKET: bucket, ETCD_BUCKET: bucket, VELERO_BUCKET: bucket },
    });
    expect(filled).not.toMatch(/\b[A-Z]+_[A-Z]+\b/);
    expect(filled.length).toBeLessThanOrEqual(6_144);
  },
);
