import { AutoScalingClient, paginateDescribeAutoScalingGroups } from '@aws-sdk/client-auto-scaling';
import { DescribeSubnetsCommand, EC2Client } from '@aws-sdk/client-ec2';
import {
  DescribeAccessEntryCommand,
  DescribeClusterCommand,
  DescribeNodegroupCommand,
  EKSClient,
  type Nodegroup,
  paginateListAccessEntries,
  paginateListNodegroups,
  paginateListPodIdentityAssociations,
} from '@aws-sdk/client-eks';
import { GetCallerIdentityCommand, STSClient } from '@aws-sdk/client-sts';
import { defaultProvider } from '@aws-sdk/credential-provider-node';
import { parseKnownFiles } from '@smithy/core/config';
import { getEndpointFromInstructions } from '@smithy/core/endpoints';
import { escapeUri } from '@smithy/core/protocols';
import { SignatureV4 } from '@smithy/signature-v4';
import type { EksTokenCommand } from '../../../config/kubeconfig/eks.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { ownValue } from '../../../lib/objects.ts';
import { vendorMessage } from '../../../lib/vendor-message.ts';
import { assumeRole, withMiddleware } from '../core/client.ts';
import { awsConnection, credentialsFor } from '../core/connection.ts';
import type { AwsAccess } from '../core/port.ts';
import { awsErrorName, translateAwsError } from '../core/translate.ts';
import type { EksApi, EksToken, ManagedNodeGroup, TokenRequest } from './port.ts';

/** `clusterName` is the name in EKS, which may differ from the name in the inventory. */
export function connectEks(access: AwsAccess, clusterName: string): EksApi {
  const { region } = access;
  const client = withMiddleware(
    new EKSClient({ ...awsConnection('eks', region), credentials: credentialsFor(access) }),
  );

  async function call<Result>(operation: string, run: () => Promise<Result>): Promise<Result> {
    try {
      return await run();
    } catch (error) {
      throw translateAwsError(error, { operation: `EKS ${operation}`, target: clusterName, region, effect: false });
    }
  }

  /** Null if the node group was deleted after it was listed. */
  function findNodeGroup(name: string): Promise<ManagedNodeGroup | null> {
    return call('DescribeNodegroup', async () => {
      try {
        const { nodegroup } = await client.send(new DescribeNodegroupCommand({ clusterName, nodegroupName: name }));
        const groups = nodegroup?.resources?.autoScalingGroups ?? [];
        return {
          name,
          status: nodegroup?.status ?? '',
          autoScalingGroups: groups.flatMap((group) => group.name ?? []),
          labels: listNodeLabels(name, nodegroup ?? {}),
          taints: (nodegroup?.taints ?? []).map(({ key = '', value = '', effect = 'NO_SCHEDULE' }) => ({
            key,
            value,
            effect: taintEffects[effect],
          })),
        };
      } catch (error) {
        if (awsErrorName(error) === 'ResourceNotFoundException') return null;
        throw error;
      }
    });
  }

  return {
    getCluster: () =>
      call('DescribeCluster', async () => {
        const { cluster = {} } = await client.send(new DescribeClusterCommand({ name: clusterName }));
        const authority = cluster.certificateAuthority?.data;
        return {
          arn: cluster.arn ?? '',
          status: cluster.status ?? '',
          endpoint: cluster.endpoint || null,
          certificateAuthority: authority ? Buffer.from(authority, 'base64').toString() : null,
          authenticationMode: cluster.accessConfig?.authenticationMode ?? 'CONFIG_MAP',
          ...(cluster.identity?.oidc?.issuer && { oidcIssuer: cluster.identity.oidc.issuer }),
          autoMode: cluster.computeConfig?.enabled === true,
          zonalShiftEnabled: cluster.zonalShiftConfig?.enabled === true,
          healthIssues: (cluster.health?.issues ?? []).map(({ code, message }) => `${code}: ${message}`),
        };
      }),
    async listNodeGroups() {
      const names = await call('ListNodegroups', async () => {
        const found: string[] = [];
        for await (const page of paginateListNodegroups({ client }, { clusterName }))
          found.push(...(page.nodegroups ?? []));
        return found;
      });
      return (await Promise.all(names.map(findNodeGroup))).filter((group) => group !== null);
    },
    async listSubnetZones() {
      const { cluster } = await call('DescribeCluster', () =>
        client.send(new DescribeClusterCommand({ name: clusterName })),
      );
      const ids = cluster?.resourcesVpcConfig?.subnetIds ?? [];
      if (ids.length === 0) return [];
      const ec2 = withMiddleware(
        new EC2Client({ ...awsConnection('ec2', region), credentials: credentialsFor(access) }),
      );
      try {
        // A request by ID fails if one subnet was deleted.
        const { Subnets = [] } = await ec2.send(
          new DescribeSubnetsCommand({ Filters: [{ Name: 'subnet-id', Values: ids }] }),
        );
        return Subnets.map(({ AvailabilityZone = '', AvailabilityZoneId = '' }) => ({
          name: AvailabilityZone,
          id: AvailabilityZoneId,
        }));
      } catch (error) {
        throw translateAwsError(error, {
          operation: 'EC2 DescribeSubnets',
          target: clusterName,
          region,
          effect: false,
        });
      } finally {
        ec2.destroy();
      }
    },
    listPodIdentities: () =>
      call('ListPodIdentityAssociations', async () => {
        const found: string[] = [];
        for await (const { associations = [] } of paginateListPodIdentityAssociations({ client }, { clusterName }))
          found.push(...associations.map(({ namespace, serviceAccount }) => `${namespace}/${serviceAccount}`));
        return found;
      }),

    listAccessEntries: () =>
      call('ListAccessEntries', async () => {
        const found: string[] = [];
        for await (const page of paginateListAccessEntries({ client }, { clusterName }))
          found.push(...(page.accessEntries ?? []));
        return found;
      }),
    getAccessEntry: (principalArn) =>
      call('DescribeAccessEntry', async () => {
        const { accessEntry } = await client.send(new DescribeAccessEntryCommand({ clusterName, principalArn }));
        return { principalArn, kubernetesGroups: accessEntry?.kubernetesGroups ?? [] };
      }),
  };
}

const taintEffects = {
  NO_SCHEDULE: 'NoSchedule',
  NO_EXECUTE: 'NoExecute',
  PREFER_NO_SCHEDULE: 'PreferNoSchedule',
} as const;

/** The configured labels, and those that EKS and the kubelet add. */
function listNodeLabels(
  name: string,
  { labels, amiType = 'CUSTOM', capacityType, instanceTypes = [] }: Nodegroup,
): Record<string, string> {
  const [instanceType, ...otherTypes] = instanceTypes;
  return {
    'eks.amazonaws.com/nodegroup': name,
    ...(capacityType && { 'eks.amazonaws.com/capacityType': capacityType }),
    ...(instanceType && otherTypes.length === 0 && { 'node.kubernetes.io/instance-type': instanceType }),
    ...(amiType !== 'CUSTOM' && {
      'kubernetes.io/arch': amiType.includes('ARM_64') ? 'arm64' : 'amd64',
      'kubernetes.io/os': amiType.startsWith('WINDOWS') ? 'windows' : 'linux',
    }),
    ...labels,
  };
}

/** The order in which the AWS CLI writes them. */
const tokenParameters = [
  ...['Action', 'Version', 'X-Amz-Algorithm', 'X-Amz-Credential', 'X-Amz-Date', 'X-Amz-Expires'],
  ...['X-Amz-SignedHeaders', 'X-Amz-Security-Token', 'X-Amz-Signature'],
];

/** The bearer token of `aws eks get-token`: a presigned GetCallerIdentity URL. Signing needs no request. */
export async function signEksToken({ clusterName, region, credentials, profile }: TokenRequest): Promise<EksToken> {
  const connection = { ...awsConnection('sts', region), ...(profile !== undefined && { profile }) };
  const translate = (operation: string) => (error: unknown) => {
    throw translateAwsError(error, { operation, target: clusterName, region, effect: false });
  };
  // Through a client, the credential chain gets the region and the proxy, and the endpoint follows the SDK's settings.
  const { config } = new STSClient({ ...connection, credentials });
  const [identity, { url }] = await Promise.all([
    config.credentials(),
    getEndpointFromInstructions({}, GetCallerIdentityCommand, { ...config }),
  ]).catch(translate('signing the EKS token'));
  const signingDate = new Date();
  const { query = {} } = await new SignatureV4({
    service: 'sts',
    region,
    credentials: identity,
    sha256: config.sha256,
  }).presign(
    {
      method: 'GET',
      protocol: url.protocol,
      hostname: url.hostname,
      path: url.pathname,
      query: { Action: 'GetCallerIdentity', Version: '2011-06-15' },
      headers: { host: url.host, 'x-k8s-aws-id': clusterName },
    },
    { expiresIn: 60, signingDate },
  );
  const search = tokenParameters.flatMap((name) => (name in query ? `${name}=${escapeUri(String(query[name]))}` : []));
  return {
    token: `k8s-aws-v1.${Buffer.from(`${url.origin}${url.pathname}?${search.join('&')}`).toString('base64url')}`,
    signedAt: signingDate.getTime(),
    credentialsExpireAt: identity.expiration?.getTime() ?? null,
    async getCallerArn() {
      const sts = withMiddleware(new STSClient({ ...connection, credentials: identity }));
      const { Arn = '' } = await sts
        .send(new GetCallerIdentityCommand({}))
        .catch(translate('STS GetCallerIdentity'))
        .finally(() => sts.destroy());
      return Arn;
    },
  };
}

/** Finds the region and the credentials that the AWS CLI would use for the command. */
export async function resolveTokenCommand(command: EksTokenCommand): Promise<TokenRequest> {
  const { clusterName, role, keys, profile, configFile, credentialsFile } = command;
  const files = {
    ignoreCache: true,
    ...(configFile !== undefined && { configFilepath: configFile }),
    ...(credentialsFile !== undefined && { filepath: credentialsFile }),
  };
  const settings = ownValue(await parseKnownFiles(files), profile ?? 'default');
  // The SDK would silently continue with the pod's or the instance's role.
  if (profile !== undefined && settings === undefined) {
    throw new RekindleError('kubeconfig-unusable', `the AWS profile ${vendorMessage(profile)} does not exist`, {
      advice: "Create the profile, or delete AWS_PROFILE and --profile from the kubeconfig's exec section. Then retry.",
    });
  }
  const region = command.region ?? settings?.region ?? 'us-east-1';
  const named = profile === undefined ? {} : { profile };
  const own = keys === null ? defaultProvider({ ...files, ...named }) : async () => keys;
  const credentials =
    role === null ? own : () => assumeRole({ ...awsConnection('sts', region), ...named, credentials: own }, role);
  return { clusterName, region, role, credentials, ...named };
}

/** The Auto Scaling groups that are tagged for the cluster, including those that have no instance. */
export async function listTaggedGroups(access: AwsAccess, clusterName: string): Promise<readonly string[]> {
  const { region } = access;
  const client = withMiddleware(
    new AutoScalingClient({ ...awsConnection('autoscaling', region), credentials: credentialsFor(access) }),
  );
  const Filters = [{ Name: 'tag-key', Values: [`kubernetes.io/cluster/${clusterName}`] }];
  const names: string[] = [];
  try {
    for await (const { AutoScalingGroups = [] } of paginateDescribeAutoScalingGroups({ client }, { Filters }))
      names.push(...AutoScalingGroups.flatMap((group) => group.AutoScalingGroupName ?? []));
    return names;
  } catch (error) {
    const operation = 'Auto Scaling DescribeAutoScalingGroups';
    throw translateAwsError(error, { operation, target: clusterName, region, effect: false });
  } finally {
    client.destroy();
  }
}
