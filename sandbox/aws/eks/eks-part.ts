/** Registers a cluster with the front's EKS API. */
import { allGroups } from '../../../contracts/features.ts';
import { clusterServer } from '../../cluster/cluster-directory.ts';
import { ensureClusterPki } from '../../cluster/pki.ts';
import type { SandboxContext } from '../../context.ts';
import { sandboxCredentials } from '../../environment-file.ts';
import { type ManagedPart, PartState } from '../../processes/managed-part.ts';
import { awsClusterName, findCluster, isInstalled, managedNodeGroups } from '../../topology.ts';
import { accountId } from '../account.ts';
import { deployClusterStack } from '../cloudformation/cluster-stack.ts';
import { frontAdmin } from '../parts.ts';
import { listRoles } from '../sts/roles.ts';

/** The IAM principal of the key in the sandbox's `env`. */
export const sandboxPrincipal = `arn:aws:iam::${accountId}:user/${sandboxCredentials.accessKeyId}`;

function frontUrl({ state }: SandboxContext): string {
  return `http://127.0.0.1:${state.knownPort('aws-front')}`;
}

/** Without a stack, the key of the sandbox and the cluster's roles get access entries with the groups that `deploy/rbac` binds. */
export function eksPart(cluster: string): ManagedPart {
  const name = `${cluster}-eks`;
  const wanted = (context: SandboxContext) =>
    [
      context.state.fact(`aws-seed.${cluster}`),
      clusterServer(context, cluster),
      frontUrl(context),
      ...allGroups,
    ].join();
  return {
    name,
    dependsOn: ['aws-seed'],

    async start(context) {
      if (context.state.fact(name) === wanted(context)) return;
      const { account, region } = findCluster(context, cluster);
      const admin = frontAdmin(context, account, region);
      const eksName = awsClusterName(context, cluster);
      await admin.setEksCluster(eksName, {
        endpoint: clusterServer(context, cluster),
        certificateAuthority: (await ensureClusterPki(context, cluster)).ca.certificate,
        stsEndpoint: frontUrl(context),
      });
      for (const [group, nodeGroup] of Object.entries(managedNodeGroups(context, cluster))) {
        await admin.setEksNodeGroup(eksName, nodeGroup, { autoScalingGroups: [group] });
      }
      if (isInstalled(context)) await deployClusterStack(context, cluster);
      else {
        const roles = listRoles().filter((role) => role.cluster.name === cluster);
        for (const principal of [sandboxPrincipal, ...roles.map(({ arn }) => arn)]) {
          await admin.setEksAccessEntry(eksName, principal, allGroups);
        }
      }
      context.state.setFact(name, wanted(context));
    },

    async health(context) {
      const registered = context.state.fact(name);
      if (registered !== undefined && registered === wanted(context)) return { state: PartState.running };
      return { state: PartState.stopped, detail: 'not registered', mend: 'npm run sandbox -- up' };
    },

    async stop() {},
  };
}
