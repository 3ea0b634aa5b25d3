import { setTimeout } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { parseInventory } from '../../../../config/load.ts';
import { checkCluster } from '../../../../worker/doctor/check-cluster.ts';
import { FakeKubernetes } from '../../../adapters/fake-kubernetes.ts';
import { FakeS3Region } from '../../../adapters/fake-s3.ts';

it('no read waits for a connection behind the access reviews', async () => {
  const requests: string[] = [];
  const record = (request, response) => async () => {
    requests.push(request);
    return response;
  };
  const api = Object.assign(new FakeKubernetes(), {
    list: record('list', []),
    create: record('review', { status: { allowed: true } }),
  });
  const slowAws = { region: () => ({ callerAccountId: () => setTimeout(20, '111122223333') }) };
  const prod = { kind: 'eks', context: 'prod', region: 'us-east-1', buckets: { artefacts: 'artefacts' } };
  const { clusters } = parseInventory(JSON.stringify({ clusters: { prod } }), 'rekindle.yaml');

  await checkCluster('prod', clusters.prod, {
    clusters: { cluster: () => api, login: async () => {} },
    ...{ ec2: slowAws, machines: slowAws, quotas: slowAws, s3: new FakeS3Region().regions },
  });

  expect(requests.filter((request, index) => request !== requests[index - 1])).toEqual(['list', 'review']);
});
