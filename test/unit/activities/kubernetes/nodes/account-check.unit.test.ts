import { expect, it } from 'vitest';
import type { AutoScalingRegion } from '../../../../../activities/aws/autoscaling/port.ts';
import { withAwsCluster } from '../../../../../activities/aws/core/cluster-scope.ts';
import type { Ec2Region } from '../../../../../activities/aws/ec2/port.ts';
import type { KubernetesPort } from '../../../../../activities/kubernetes/api/port.ts';
import { withAccountCheck } from '../../../../../activities/kubernetes/nodes/account-check.ts';
import { parseInventory } from '../../../../../config/load.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';

interface Situation {
  readonly context?: string;
  /** The Ready condition of each node, and the state of its instance. Null: the API server is down. */
  readonly nodes: readonly (readonly [ready: string, state: string])[] | null;
}

function connect({ context = 'prod', nodes }: Situation) {
  const inventory = parseInventory(
    `{version: 1, clusters: {prod: {kind: eks, context: '${context}', region: us-east-1, buckets: {artefacts: some}}}}`,
    'rekindle.yaml',
  );
  const calls = { lists: 0 };
  const list = async () => {
    calls.lists += 1;
    if (nodes === null) throw new RekindleError('unavailable', 'down');
    return nodes.map(([status], index) => ({
      metadata: { name: `node-${index}` },
      spec: { providerID: `aws:///us-east-1a/i-${index}` },
      status: { conditions: [{ type: 'Ready', status }] },
    }));
  };
  const volumes = { callerAccountId: async () => '111111111111', volume: async () => ({ notFound: 'none' }) };
  const instances = {
    machines: async (ids: readonly string[]) => ids.map((id) => ({ state: nodes?.[+id.slice(2)]?.[1] ?? 'missing' })),
  };
  const { ec2, machines } = withAccountCheck({
    inventory,
    clusters: { cluster: () => ({ list }) as unknown as KubernetesPort },
    ec2: { region: () => volumes as unknown as Ec2Region },
    machines: { region: () => instances as unknown as AutoScalingRegion },
  });
  return {
    calls,
    readVolume: () => withAwsCluster('prod', () => ec2.region('us-east-1').volume('vol-1')),
    readInstance: () => withAwsCluster('prod', () => machines.region('us-east-1').machines(['i-99'])),
  };
}

it.each<[string, Situation]>([
  [
    'the context is the ARN of a cluster elsewhere',
    { context: 'arn:aws:eks:us-east-1:222222222222:cluster/a', nodes: null },
  ],
  ['EC2 knows no instance of a Ready node', { nodes: [['True', 'missing']] }],
])('reports nothing as missing if %s', async (_, situation) => {
  const { readVolume, readInstance } = connect(situation);
  const mismatch = { code: 'aws-account-mismatch', message: expect.stringContaining('account 111111111111') };
  await expect(readVolume()).rejects.toMatchObject(mismatch);
  await expect(readInstance()).rejects.toMatchObject(mismatch);
});

it.each<[string, Situation]>([
  ['the context is the ARN of a cluster here', { context: 'arn:aws:eks:us-east-1:111111111111:cluster/a', nodes: [] }],
  [
    'EC2 knows one instance',
    {
      nodes: [
        ['True', 'missing'],
        ['True', 'terminated'],
      ],
    },
  ],
  ['every node is dead', { nodes: [['Unknown', 'missing']] }],
  [
    'a zone does not answer',
    {
      nodes: [
        ['True', 'missing'],
        ['True', 'unknown'],
      ],
    },
  ],
  ['the API server is down', { nodes: null }],
])('passes on the answer of EC2 if %s', async (_, situation) => {
  const { readVolume, readInstance } = connect(situation);
  expect(await readVolume()).toEqual({ notFound: 'none' });
  expect(await readInstance()).toEqual([{ state: 'missing' }]);
});

it('lists the nodes once for many missing volumes', async () => {
  const { readVolume, calls } = connect({ nodes: [['True', 'running']] });
  await Promise.all([readVolume(), readVolume()]);
  await readVolume();
  expect(calls.lists).toBe(1);
});
