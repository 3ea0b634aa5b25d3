/** What the policy of the worker lets through, judged as the AWS of the sandbox judges it. */
import { describe, expect, it } from 'vitest';
import { accountId, homeRegion } from '../../../sandbox/aws/account.ts';
import { isAllowed } from '../../../sandbox/aws/front/policy.ts';
import { deniedTo } from '../../../sandbox/aws/front/rights.ts';
import type { S3Call } from '../../../sandbox/aws/front/s3-requests.ts';
import { QueryParameters } from '../../../sandbox/aws/wire/query.ts';
import { sandboxCredentials } from '../../../sandbox/environment-file.ts';

const arn = (name: string) =>
  `arn:aws:autoscaling:${homeRegion}:${accountId}:autoScalingGroup:1:autoScalingGroupName/${name}`;
const group = (name: string, tags: Record<string, string>) => [
  name,
  {
    name,
    arn: arn(name),
    tags: Object.entries(tags).map(([key, value]) => ({ key, value, propagate: true })),
    members: [{ instanceId: `i-of-${name}` }],
  },
];
const ours = { 'kubernetes.io/cluster/prod': 'owned' };
const held = { 'rekindle.io/recovery': 'run' };
const known = {
  iam: { layout: 'dr', attached: [] },
  buckets: new Map(),
  groups: new Map([
    group('workers', ours),
    group('held', { ...ours, ...held }),
    group('foreign', {}),
    group('foreign-held', held),
  ] as never),
  instances: new Map([
    ['i-host', { tags: { 'rekindle.io/control-plane': 'prod' } }],
    ['i-other', { tags: { 'rekindle.io/control-plane': 'staging' } }],
    ['i-worker', { tags: ours }],
  ]),
  volumes: new Map([
    ['vol-made', { tags: held }],
    ['vol-data', { tags: ours }],
  ]),
  snapshots: new Map([
    ['snap-own', { id: 'snap-own', ownerId: accountId }],
    ['snap-shared', { id: 'snap-shared', ownerId: '999999999999' }],
  ]),
} as unknown as Parameters<typeof deniedTo>[0];

function isDenied(service: string, action: string, parameters: Record<string, string>, userAgent = 'sdk rekindle') {
  const caller = { service, region: homeRegion, accessKeyId: sandboxCredentials.accessKeyId, userAgent };
  return deniedTo(known, { caller, action, parameters: new QueryParameters(Object.entries(parameters)) }) !== undefined;
}

const tagged = (name: string, key: string) => ({ 'Tags.member.1.ResourceId': name, 'Tags.member.1.Key': key });
const volume = (tags: Record<string, string>, SnapshotId = 'snap-own') => ({
  SnapshotId,
  'TagSpecification.1.ResourceType': 'volume',
  ...Object.fromEntries(
    Object.entries(tags).flatMap(([key, value], index) => [
      [`TagSpecification.1.Tag.${index + 1}.Key`, key],
      [`TagSpecification.1.Tag.${index + 1}.Value`, value],
    ]),
  ),
});
const marks = { ...held, 'rekindle.io/workflow-id': 'volume-rebind/prod', 'ebs.csi.aws.com/cluster': 'true' };

describe('the worker', () => {
  it.each([
    ['autoscaling', 'UpdateAutoScalingGroup', { AutoScalingGroupName: 'workers' }],
    ['autoscaling', 'CreateOrUpdateTags', tagged('workers', 'rekindle.io/recovery')],
    ['autoscaling', 'TerminateInstanceInAutoScalingGroup', { InstanceId: 'i-of-held' }],
    ['ec2', 'StopInstances', { 'InstanceId.1': 'i-host' }],
    ['ec2', 'CreateTags', { 'ResourceId.1': 'i-host', 'Tag.1.Key': 'rekindle.io/fenced-by' }],
    ['ec2', 'CreateVolume', volume(marks)],
    ['ec2', 'DeleteVolume', { VolumeId: 'vol-made' }],
  ] as const)('may do its work: %s %s %o', (service, action, parameters) => {
    expect(isDenied(service, action, parameters)).toBe(false);
  });

  it.each([
    ['a group of another cluster', 'autoscaling', 'UpdateAutoScalingGroup', { AutoScalingGroupName: 'foreign' }],
    [
      'the tag that makes a group ours',
      'autoscaling',
      'CreateOrUpdateTags',
      tagged('workers', 'kubernetes.io/cluster/prod'),
    ],
    ['marks on a foreign group', 'autoscaling', 'CreateOrUpdateTags', tagged('foreign', 'rekindle.io/recovery')],
    [
      'members of a group that is not held',
      'autoscaling',
      'TerminateInstanceInAutoScalingGroup',
      { InstanceId: 'i-of-workers' },
    ],
    [
      'members of a foreign group',
      'autoscaling',
      'TerminateInstanceInAutoScalingGroup',
      { InstanceId: 'i-of-foreign-held' },
    ],
    ['a host of another cluster', 'ec2', 'StopInstances', { 'InstanceId.1': 'i-other' }],
    ['one of several instances', 'ec2', 'StopInstances', { 'InstanceId.1': 'i-host', 'InstanceId.2': 'i-worker' }],
    [
      'the tag that guards hosts',
      'ec2',
      'CreateTags',
      { 'ResourceId.1': 'i-host', 'Tag.1.Key': 'rekindle.io/control-plane' },
    ],
    [
      'the mark of a recovery on a volume with data',
      'ec2',
      'CreateTags',
      { 'ResourceId.1': 'vol-data', 'Tag.1.Key': 'rekindle.io/recovery' },
    ],
    ['a volume that no recovery made', 'ec2', 'DeleteVolume', { VolumeId: 'vol-data' }],
    ['a volume without marks', 'ec2', 'CreateVolume', volume(held)],
    ['a snapshot of another account', 'ec2', 'CreateVolume', volume(marks, 'snap-shared')],
    ['calls that it never makes', 'ec2', 'TerminateInstances', { 'InstanceId.1': 'i-worker' }],
  ] as const)('may not touch %s', (_what, service, action, parameters) => {
    expect(isDenied(service, action, parameters)).toBe(true);
    expect(isDenied(service, action, parameters, 'aws-cli')).toBe(false);
  });
});

describe('in S3', () => {
  const asked = (userAgent: string, operation: string, path: string, rest: Partial<S3Call> = {}) => {
    const caller = { service: 's3', region: homeRegion, accessKeyId: sandboxCredentials.accessKeyId, userAgent };
    const s3 = { operation, path, query: new URLSearchParams(), headers: {}, ...rest };
    return deniedTo(known, { caller, action: operation, parameters: new QueryParameters([]), s3 }) === undefined;
  };
  const below = (prefix: string) => ({ query: new URLSearchParams({ 'list-type': '2', prefix }) });
  const locked = { headers: { 'x-amz-object-lock-mode': 'COMPLIANCE' } };

  it.each([
    ['rekindle', 'PutObject', '/rekindle-artefacts/config/prod/a.age', {}, true],
    ['rekindle', 'PutObject', '/rekindle-artefacts/config/staging/a.age', {}, false],
    ['rekindle', 'PutObject', '/rekindle-etcd/etcd/prod/snapshots/a.db', {}, false],
    ['rekindle', 'GetObject', '/rekindle-velero-dr/backups/b/b.tar.gz', {}, true],
    ['rekindle', 'DeleteObject', '/rekindle-velero/backups/b/b.tar.gz', {}, false],
    ['rekindle', 'ListObjectsV2', '/rekindle-artefacts', below('config/prod/'), true],
    ['rekindle', 'ListObjectsV2', '/rekindle-artefacts', below(''), false],
    ['rekindle-agent', 'UploadPart', '/rekindle-etcd/etcd/prod/snapshots/a.db', {}, true],
    ['rekindle-agent', 'PutObject', '/rekindle-etcd/etcd/prod/snapshots/a.db', locked, true],
    ['rekindle-agent', 'PutObject', '/rekindle-etcd/etcd/prod/restores/r/token-1', {}, false],
    ['rekindle-agent', 'GetObject', '/rekindle-artefacts/config/prod/a.age', {}, false],
    ['aws-cli', 'DeleteBucket', '/rekindle-etcd', {}, true],
  ] as const)('%s asks for %s %s %o: %s', (who, operation, path, rest, allowed) => {
    expect(asked(`aws-sdk-js/3 ${who}`, operation, path, rest)).toBe(allowed);
  });
});

describe('a condition', () => {
  const judged = (Condition: Record<string, Record<string, string | string[]>>, context: Record<string, string[]>) =>
    isAllowed([{ Sid: 's', Effect: 'Allow', Action: 'ec2:*', Resource: '*', Condition }], {
      action: 'ec2:CreateTags',
      resource: 'arn',
      context,
    });

  it.each([
    ['holds for every value', { 'ForAllValues:StringEquals': { key: ['a', 'b'] } }, { key: ['a', 'b'] }, true],
    ['fails for one of them', { 'ForAllValues:StringEquals': { key: ['a'] } }, { key: ['a', 'c'] }, false],
    ['over all values holds for none', { 'ForAllValues:StringEquals': { key: ['a'] } }, {}, true],
    ['that the key is there fails without it', { Null: { key: 'false' } }, {}, false],
    ['that the key is there', { Null: { key: 'false' } }, { key: ['a'] }, true],
    ['takes no dot for a wildcard', { StringLike: { key: 'a.c*' } }, { key: ['abcd'] }, false],
  ])('%s', (_what, condition, context, allowed) => {
    expect(judged(condition as never, context as never)).toBe(allowed);
  });

  it('of an unknown kind is an error, not a yes', () => {
    expect(() => judged({ IpAddress: { key: 'a' } }, {})).toThrow('IpAddress');
  });
});
