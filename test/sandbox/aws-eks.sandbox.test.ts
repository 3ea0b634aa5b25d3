/** The EKS API of the sandbox, through the real SDK. */
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import {
  DescribeAccessEntryCommand,
  DescribeClusterCommand,
  DescribeNodegroupCommand,
  EKSClient,
  ListAccessEntriesCommand,
  paginateListNodegroups,
} from '@aws-sdk/client-eks';
import { describe, expect, it } from 'vitest';
import { sandboxPrincipal } from '../../sandbox/aws/eks/eks-part.ts';
import { frontAdmin } from '../../sandbox/aws/parts.ts';
import { clusterServer } from '../../sandbox/cluster/cluster-directory.ts';
import { sandboxCredentials } from '../../sandbox/environment-file.ts';
import { sharedSandbox } from './shared-sandbox.ts';

const sandbox = sharedSandbox();
const admin = frontAdmin(sandbox.context);
const options = { endpoint: sandbox.awsEndpoint, region: 'us-east-1', credentials: sandboxCredentials };
const client = new EKSClient(options);

async function createCluster(): Promise<string> {
  const name = `Test_${randomUUID()}`;
  const endpoint = clusterServer(sandbox.context, 'prod');
  await admin.setEksCluster(name, { endpoint, certificateAuthority: 'PEM', stsEndpoint: sandbox.awsEndpoint });
  return name;
}

describe('the EKS API of the sandbox', () => {
  it('describes a cluster with its real endpoint and CA', async () => {
    const { cluster } = await client.send(new DescribeClusterCommand({ name: 'prod' }));
    expect(cluster).toMatchObject({
      arn: 'arn:aws:eks:us-east-1:123456789012:cluster/prod',
      status: 'ACTIVE',
      endpoint: clusterServer(sandbox.context, 'prod'),
      certificateAuthority: { data: readFileSync(sandbox.context.path('pki', 'prod', 'ca.crt'), 'base64') },
    });
  });

  it('does not find a cluster under another name or in another region', async () => {
    const notFound = { name: 'ResourceNotFoundException', $metadata: { httpStatusCode: 404 } };
    await expect(client.send(new DescribeClusterCommand({ name: 'Prod' }))).rejects.toMatchObject(notFound);
    const elsewhere = new EKSClient({ ...options, region: 'eu-west-1' });
    await expect(elsewhere.send(new DescribeClusterCommand({ name: 'prod' }))).rejects.toMatchObject(notFound);
  });

  it('lists node groups in pages, with the status that was set', async () => {
    const clusterName = await createCluster();
    for (const name of ['a', 'b', 'c']) await admin.setEksNodeGroup(clusterName, name, {});
    await admin.setEksNodeGroup(clusterName, 'b', { status: 'UPDATING' });
    const pages = [];
    for await (const page of paginateListNodegroups({ client, pageSize: 2 }, { clusterName }))
      pages.push(page.nodegroups);
    expect(pages).toEqual([['a', 'b'], ['c']]);
    const { nodegroup } = await client.send(new DescribeNodegroupCommand({ clusterName, nodegroupName: 'b' }));
    expect(nodegroup?.status).toBe('UPDATING');
  });

  it('has access entries only in an authentication mode with API', async () => {
    const clusterName = await createCluster();
    const principalArn = 'arn:aws:iam::123456789012:role/ops/on-call';
    await admin.setEksAccessEntry(clusterName, principalArn, ['ops']);
    const { accessEntry } = await client.send(new DescribeAccessEntryCommand({ clusterName, principalArn }));
    expect(accessEntry).toMatchObject({ principalArn, kubernetesGroups: ['ops'] });
    await admin.setEksCluster(clusterName, { authenticationMode: 'CONFIG_MAP' });
    await expect(client.send(new ListAccessEntriesCommand({ clusterName }))).rejects.toMatchObject({
      name: 'InvalidRequestException',
    });
  });

  it('limits the worker to the clusters of its IAM policy', async () => {
    const worker = new EKSClient({ ...options, customUserAgent: 'rekindle' });
    const own = new DescribeAccessEntryCommand({ clusterName: 'prod', principalArn: sandboxPrincipal });
    expect((await worker.send(own)).accessEntry?.kubernetesGroups).toContain('rekindle:volume-rebind');
    await expect(worker.send(new DescribeClusterCommand({ name: await createCluster() }))).rejects.toMatchObject({
      name: 'AccessDeniedException',
    });
  });
});
