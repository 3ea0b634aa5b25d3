import {
  DescribeAccessEntryCommand,
  DescribeClusterCommand,
  DescribeNodegroupCommand,
  EKSClient,
  paginateListAccessEntries,
  paginateListNodegroups,
} from '@aws-sdk/client-eks';
import { withMiddleware } from '../aws/client.ts';
import { awsConnection, credentialsFor } from '../aws/connection.ts';
import type { AwsAccess } from '../aws/port.ts';
import { awsErrorName, translateAwsError } from '../aws/translate.ts';
import type { EksApi, ManagedNodeGroup } from './port.ts';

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
