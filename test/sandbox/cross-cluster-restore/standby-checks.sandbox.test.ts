/** The checks of a standby, with the real SDK and the documented policies against the sandbox's IAM, ECR and EKS. */
import { randomUUID } from 'node:crypto';
import { CreateRoleCommand, IAMClient } from '@aws-sdk/client-iam';
import { expect, it, vi } from 'vitest';
import { connectEks } from '../../../activities/aws/eks/client.ts';
import { connectReferencedResources } from '../../../activities/aws/references/client.ts';
import { checkStandby } from '../../../activities/restore/cross-cluster/check-standby.ts';
import { frontAdmin } from '../../../sandbox/aws/parts.ts';
import { sandboxCredentials } from '../../../sandbox/environment-file.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();

it('reports the image, roles and Pod Identity association that the standby lacks', async () => {
  for (const [name, value] of Object.entries(sandbox.env)) vi.stubEnv(name, value);
  const [name, region, accountId] = [randomUUID(), 'us-east-1', '123456789012'];
  const podIdentities = [{ namespace: 'shop', serviceAccount: 'web' }];
  await frontAdmin(sandbox.context).setEksCluster('prod', { podIdentities });
  const eks = connectEks({ region, role: null }, 'prod');
  const iam = new IAMClient({ endpoint: sandbox.awsEndpoint, region, credentials: sandboxCredentials });
  const createRole = async (prefix, issuer) => {
    const Principal = { Federated: `arn:aws:iam::${accountId}:oidc-provider/${issuer.replace('https://', '')}` };
    const Statement = [{ Effect: 'Allow', Action: 'sts:AssumeRoleWithWebIdentity', Principal }];
    const AssumeRolePolicyDocument = JSON.stringify({ Version: '2012-10-17', Statement });
    const role = { RoleName: `${prefix}-${name}`, Path: '/apps/', AssumeRolePolicyDocument };
    return (await iam.send(new CreateRoleCommand(role))).Role.Arn;
  };
  const roles = new Map([
    ['shop/trusted', await createRole('trusted', (await eks.getCluster()).oidcIssuer)],
    ['shop/foreign', await createRole('foreign', 'oidc.eks.eu-west-1.amazonaws.com/id/SOURCE')],
    ['shop/missing', `arn:aws:iam::${accountId}:role/missing`],
  ]);
  const found = await checkStandby(
    {
      ...{ source: { cluster: 'prod', region: 'eu-west-1', accountId }, target: { cluster: 'dr', region, accountId } },
      ...{ eks, resources: connectReferencedResources({ region, role: null }), mapping: new Map(), storageClasses: {} },
    },
    {
      images: new Map([[`${accountId}.dkr.ecr.${region}.amazonaws.com/missing:1`, 'Deployment shop/web']]),
      ...{ roles, podIdentities: ['shop/web', 'shop/mail'], unmapped: new Set() },
    },
    AbortSignal.timeout(60_000),
  );
  expect(found.map(({ detail }) => detail)).toEqual([
    expect.stringMatching(/missing:1 of Deployment shop\/web does not exist$/),
    expect.stringMatching(/shop\/foreign does not trust dr$/),
    expect.stringMatching(/shop\/missing does not exist$/),
    'ServiceAccount shop/mail has no Pod Identity association in dr',
  ]);
});
