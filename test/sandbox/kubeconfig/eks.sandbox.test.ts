/** EKS tokens, compared with the real AWS CLI's and sent to the real API server, whose webhook has STS verify them. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import type { AwsRole } from '../../../activities/aws/core/port.ts';
import { signEksToken } from '../../../activities/aws/eks/client.ts';
import { type Kind, kinds } from '../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../../activities/kubernetes/api/port.ts';
import { connectKubernetes } from '../../../activities/kubernetes/client/client.ts';
import { sandboxPrincipal } from '../../../sandbox/aws/eks/eks-part.ts';
import { frontAdmin } from '../../../sandbox/aws/parts.ts';
import { ensurePart } from '../../../sandbox/parts/ensure-part.ts';
import { runRekindle } from '../cli/run-rekindle.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const region = 'us-east-1';
const roleArn = 'arn:aws:iam::123456789012:role/rekindle-prod';
const directory = mkdtempSync(join(tmpdir(), 'rekindle-eks-'));
const noProfiles = {
  AWS_CONFIG_FILE: '/dev/null',
  AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
  AWS_EC2_METADATA_DISABLED: 'true',
};
let awsPath: string;

beforeAll(async () => {
  awsPath = (await ensurePart('aws')).path;
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
});
afterAll(() => rmSync(directory, { recursive: true }));

async function aws(variables: Record<string, string>, ...args: string[]): Promise<string> {
  const env = { PATH: process.env.PATH, HOME: process.env.HOME, ...noProfiles, ...variables };
  return (await promisify(execFile)(awsPath, args, { env })).stdout;
}

function useEnvironment(variables: Record<string, string>): void {
  for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) vi.stubEnv(name, undefined);
  for (const [name, value] of Object.entries({ ...noProfiles, ...variables })) vi.stubEnv(name, value);
}

it.each([
  ['eu-central-1', 'sts.eu-central-1.amazonaws.com', {}],
  ['cn-north-1', 'sts.cn-north-1.amazonaws.com.cn', {}],
  ['us-gov-west-1', 'sts.us-gov-west-1.amazonaws.com', {}],
  ['us-east-1', 'sts-fips.us-east-1.amazonaws.com', { AWS_USE_FIPS_ENDPOINT: 'true' }],
  ['us-east-1', 'sts.example.test:8443', { AWS_ENDPOINT_URL_STS: 'https://sts.example.test:8443' }],
])('the token for %s and %s equals the AWS CLI’s', async (region, host, settings) => {
  const credentials = { accessKeyId: 'ASIAEXAMPLE', secretAccessKey: 'se/cr+et', sessionToken: "a/b+c=(d)*'" };
  const variables = {
    ...settings,
    AWS_ACCESS_KEY_ID: credentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: credentials.secretAccessKey,
    AWS_SESSION_TOKEN: credentials.sessionToken,
  };
  const { token } = JSON.parse(
    await aws(variables, '--region', region, 'eks', 'get-token', '--cluster-name', 'Shop_Prod'),
  ).status;
  const url = new URL(Buffer.from(token.replace('k8s-aws-v1.', ''), 'base64url').toString());
  expect(url.host).toBe(host);

  useEnvironment(settings);
  const signedAt = url.searchParams.get('X-Amz-Date')?.replace(/(....)(..)(..)T(..)(..)/, '$1-$2-$3T$4:$5:') ?? '';
  vi.useFakeTimers({ toFake: ['Date'], now: new Date(signedAt) });
  const ours = await signEksToken({
    clusterName: 'Shop_Prod',
    region,
    role: null,
    credentials: async () => credentials,
  });
  expect(ours.token).toBe(token);
});

describe('the API server', () => {
  const selfReview: Kind = {
    apiVersion: 'authentication.k8s.io/v1',
    kind: 'SelfSubjectReview',
    plural: 'selfsubjectreviews',
    namespaced: false,
  };

  function connect(role: AwsRole | null = null): KubernetesPort {
    return connectKubernetes({ prod: { eks: { name: 'prod', access: { region, role } } } }).cluster('prod');
  }

  async function getUsername(cluster: KubernetesPort): Promise<unknown> {
    type Review = KubernetesObject & { status?: { userInfo: { username: string } } };
    return (await cluster.create<Review>(selfReview, { metadata: { name: '' } })).status?.userInfo.username;
  }

  it('knows Rekindle as its IAM principal or its role, with the permissions of the access entry', async () => {
    useEnvironment(sandbox.env);
    expect(await getUsername(connect())).toBe(sandboxPrincipal);
    const asRole = connect({ roleArn });
    expect(await getUsername(asRole)).toBe('arn:aws:sts::123456789012:assumed-role/rekindle-prod/rekindle');
    expect(await asRole.list(kinds.node)).not.toEqual([]);
  });

  it('rejects a principal until it has the access entry that the error names', async () => {
    const user = `user-${process.pid}-${Date.now()}`;
    const principal = `arn:aws:iam::123456789012:user/${user}`;
    useEnvironment({ ...sandbox.env, AWS_ACCESS_KEY_ID: user });
    const cluster = connect();
    await expect(cluster.list(kinds.node)).rejects.toMatchObject({
      code: 'unauthenticated',
      next: expect.stringContaining(
        `create-access-entry --region ${region} --cluster-name prod --principal-arn ${principal}`,
      ),
    });
    await frontAdmin(sandbox.context).setEksAccessEntry('prod', principal, ['rekindle:node-replacement']);
    expect(await cluster.list(kinds.node)).not.toEqual([]);
    await frontAdmin(sandbox.context).setEksAccessEntry('prod', principal, null);
  });

  it('rejects a token that is 16 minutes old, and Rekindle signs a new one', async () => {
    useEnvironment(sandbox.env);
    const clusters = connectKubernetes({ prod: { eks: { name: 'prod', access: { region, role: null } } } });
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() - 16 * 60_000 });
    await expect(clusters.cluster('prod').list(kinds.node)).rejects.toMatchObject({ code: 'unauthenticated' });
    vi.useRealTimers();
    expect(await clusters.cluster('prod').list(kinds.node)).not.toEqual([]);
  });

  it('accepts the kubeconfig of `aws eks update-kubeconfig` without the AWS CLI, but not for another cluster', async () => {
    const kubeconfig = join(directory, 'with-role');
    await aws(
      sandbox.env,
      'eks',
      'update-kubeconfig',
      '--name',
      'prod',
      '--role-arn',
      roleArn,
      '--alias',
      'prod',
      '--kubeconfig',
      kubeconfig,
    );
    useEnvironment({ ...sandbox.env, PATH: directory });
    const open = () => connectKubernetes({ prod: { context: 'prod', kubeconfig } }).cluster('prod');
    expect(await getUsername(open())).toContain('assumed-role/rekindle-prod/');

    writeFileSync(kubeconfig, readFileSync(kubeconfig, 'utf8').replace(/(--cluster-name\s+- )prod/, '$1other'));
    await expect(getUsername(open())).rejects.toMatchObject({ code: 'unauthenticated' });
  });
});

it('init --eks names the cause and writes nothing when EKS does not know the cluster', async () => {
  const env = { ...sandbox.env, AWS_ACCESS_KEY_ID: 'admin', REKINDLE_CONFIG: join(directory, 'none.yaml') };
  const ran = await runRekindle(env, 'init', '--eks', 'Prod', '--bucket', 'rekindle-artefacts');
  expect(ran).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/No cluster found for name: Prod.*list-clusters/s),
  });
  expect(() => readFileSync(env.REKINDLE_CONFIG)).toThrow('ENOENT');
});
