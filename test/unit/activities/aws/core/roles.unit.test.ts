import type { Context } from '@temporalio/activity';
import { describe, expect, it } from 'vitest';
import {
  clientsByAccess,
  clusterRoles,
  getAwsCluster,
  withAwsCluster,
} from '../../../../../activities/aws/core/cluster-scope.ts';
import { bucketRoles, getS3Options } from '../../../../../activities/aws/s3/bucket-access.ts';
import { renderRunbook } from '../../../../../client/runbook/runbook.ts';
import { parseInventory } from '../../../../../config/load.ts';
import { authenticityInterceptor } from '../../../../../worker/interceptors/authenticity.ts';
import { markArguments } from '../../../../../workflows/engine/interceptors/run-mark.ts';

const prod = { roleArn: 'arn:aws:iam::111111111111:role/rekindle-prod' };
const dr = { roleArn: 'arn:aws:iam::222222222222:role/rekindle-dr', externalId: 'secret' };

function inventoryOf(clusters: Readonly<Record<string, object>>) {
  const common = { kind: 'eks', context: 'c', region: 'us-east-1', buckets: { artefacts: 'shared' } };
  const entries = Object.entries(clusters).map(([name, fields]) => [name, { ...common, ...fields }]);
  return parseInventory(JSON.stringify({ version: 1, clusters: Object.fromEntries(entries) }), 'rekindle.yaml');
}

const inventory = inventoryOf({
  prod: {
    ...prod,
    buckets: { artefacts: 'shared', velero: 'velero', veleroPrefix: 'prod', veleroRegion: 'eu-west-1' },
  },
  'prod-dr': { ...dr, buckets: { artefacts: 'shared', etcd: 'etcd-dr', velero: 'velero' } },
  own: {},
});
const unknownRole = expect.objectContaining({ code: 'aws-role-unknown' });

describe('the role of an EC2 call', () => {
  it('is that of the current cluster', () => {
    const roles = ['prod', 'prod-dr', 'own'].map((name) => withAwsCluster(name, clusterRoles(inventory)));
    expect(roles).toEqual([prod, dr, null]);
  });

  it.each([null, 'other', 'constructor'])('is not guessed for the cluster %s', (name) => {
    expect(() => withAwsCluster(name, clusterRoles(inventory))).toThrow(unknownRole);
  });

  it('needs no cluster if all have the same role, or none', () => {
    expect(clusterRoles(inventoryOf({ a: prod, b: prod }))()).toEqual(prod);
    expect(clusterRoles(inventoryOf({ a: {}, b: {} }))()).toBeNull();
  });

  it('selects clients that no other role uses', () => {
    const clients = clientsByAccess(clusterRoles(inventory), (access) => ({ access, close() {} }));
    const [first, other, again] = ['prod', 'prod-dr', 'prod'].map((name) =>
      withAwsCluster(name, () => clients.region('us-east-1')),
    );
    expect(again).toBe(first);
    expect([first?.access.role, other?.access.role]).toEqual([prod, dr]);
  });
});

it.each([
  ['its input', { cluster: 'dr' }, 'prod', 'dr'],
  ['its workflow', { region: 'us-east-1' }, 'prod', 'prod'],
  ['nothing', { region: 'us-east-1' }, undefined, null],
])('an activity runs for the cluster that %s names', async (_, input, ofWorkflow, expected) => {
  const context = { info: { activityType: 'a', workflowExecution: { workflowId: 'w', runId: 'r' } } } as Context;
  const args = markArguments({ runId: 'r', firstExecutionRunId: 'r' }, [input], ofWorkflow);
  const { inbound } = authenticityInterceptor(true)(context);
  expect(await inbound?.execute?.({ args, headers: {} }, async () => getAwsCluster())).toMatchObject({
    value: expected,
  });
});

describe('the role of an S3 call', () => {
  it.each([
    ['etcd-dr', '', 'prod', dr],
    ['shared', 'definitions/prod-dr/a', 'prod', dr],
    ['shared', 'baselines/prod/', 'prod-dr', prod],
    ['shared', 'checkpoints/own/a', null, null],
    ['shared', 'reports/recovery-drill/prod/prod-dr/id/report.json', 'prod-dr', prod],
    ['shared', 'reports/cluster-backup/prod-dr-2026-01-02T03:04:05Z/id/report.json', null, dr],
    ['shared', 'reports/runbook/prod/a.md', null, prod],
    ['shared', '', 'prod-dr', dr],
    ['velero', 'prod/backups/a', 'prod-dr', prod],
    ['velero', 'backups/a', 'prod', dr],
    ['not-in-the-inventory', 'backups/a', 'prod', prod],
  ])('for s3://%s/%s in a recovery of %s', (bucket, key, current, role) => {
    expect(withAwsCluster(current, () => bucketRoles(inventory)(bucket, key))).toEqual(role);
  });

  it('is not guessed among clusters that share the bucket', () => {
    expect(() => withAwsCluster('own', () => bucketRoles(inventory)('velero', ''))).toThrow(unknownRole);
  });
});

it('takes the region of a bucket from any cluster that names it', () => {
  expect([...getS3Options(inventory).regions]).toEqual([['velero', 'eu-west-1']]);
});

it('writes a runbook with a profile for each account and the region of each bucket', () => {
  const runbook = renderRunbook({ inventory, inventorySha256: 'a'.repeat(64), now: 0, cluster: 'prod' });
  expect(runbook).toContain('aws --profile account-111111111111 --region us-east-1 sts get-caller-identity');
  expect(runbook).toContain('The account must be 111111111111');
  expect(runbook).toContain('--prefix prod --config region=eu-west-1');
  expect(runbook).toContain('account-111111111111 --region us-east-1 ec2 modify-snapshot-attribute');
});
