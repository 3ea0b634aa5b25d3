/** The real Karpenter controller of a cluster, with a cloud provider for the sandbox's EC2 (`parts/modules/karpenter`). */
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { KubernetesObject } from '@kubernetes/client-node';
import { parse } from 'yaml';
import { homeRegion } from '../aws/account.ts';
import { ensureKubeconfig, setUpKubeconfig } from '../cluster/cluster-directory.ts';
import type { SandboxContext } from '../context.ts';
import type { KubernetesApi } from '../controllers/kubernetes/kubernetes-api.ts';
import { resources } from '../controllers/kubernetes/resource.ts';
import { sandboxCredentials } from '../environment-file.ts';
import { ensurePart } from '../parts/ensure-part.ts';
import { ensureProcess, runningProcess, stopProcess, untilServing } from '../processes/detached-process.ts';
import { type ManagedPart, PartState } from '../processes/managed-part.ts';
import { waitFor } from '../processes/wait-for.ts';
import { awsClusterName } from '../topology.ts';
import { writeIfChanged } from '../write-if-changed.ts';
import { createNodePool, karpenterResources, listInstanceTypes, nodeClass } from './karpenter-objects.ts';

interface PoolStatus extends KubernetesObject {
  readonly status?: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
}

const defaultPool = 'default';

export function karpenterPart(cluster: string): ManagedPart {
  const name = `${cluster}-karpenter`;
  return {
    name,
    dependsOn: [`${cluster}-control-plane`, `${cluster}-kwok`, `${cluster}-seed`, 'aws-seed'],

    async start(context) {
      if (runningProcess(context, name)) return;
      const { path: command } = await ensurePart('karpenter', context.report);
      const kubernetes = await import('../controllers/kubernetes/kubernetes-api.ts');
      const api = kubernetes.KubernetesApi.open(await setUpKubeconfig(context, cluster), cluster, 'sandbox-seed');
      await installObjects(api, join(dirname(command), 'crd'));
      await ensureProcess(context, { name, command, args: [], env: await createEnvironment(context, cluster) });
      await untilServing(context, name, async () => {
        const { items } = await api.list<PoolStatus>(karpenterResources.nodePools);
        const conditions = items.flatMap(({ status }) => status?.conditions ?? []);
        return conditions.some(({ type, status }) => type === 'Ready' && status === 'True');
      });
    },

    async health(context) {
      const record = runningProcess(context, name);
      if (!record) return { state: PartState.stopped, mend: 'npm run sandbox -- up' };
      return { state: PartState.running, pid: record.pid };
    },

    stop: (context) => stopProcess(context, name, 3_000),
  };
}

async function installObjects(api: KubernetesApi, crdDirectory: string): Promise<void> {
  for (const file of readdirSync(crdDirectory)) {
    const crd = parse(readFileSync(join(crdDirectory, file), 'utf8')) as KubernetesObject;
    await api.ensure(resources.customResourceDefinitions, crd);
  }
  // A new CRD is served a moment after it is created.
  const patience = { timeoutMs: 90_000, intervalMs: 250 };
  await waitFor('the node class', () => api.ensure(karpenterResources.nodeClasses, nodeClass), patience);
  await waitFor('the NodePool', () => api.ensure(karpenterResources.nodePools, createNodePool(defaultPool)), patience);
}

async function createEnvironment(context: SandboxContext, cluster: string): Promise<Record<string, string>> {
  const { launchTemplateName } = await import('../aws/seed.ts');
  const instanceTypes = context.path('karpenter', 'instance-types.json');
  mkdirSync(dirname(instanceTypes), { recursive: true });
  const zones = ['a', 'b', 'c'].map((letter) => homeRegion + letter);
  writeIfChanged(instanceTypes, JSON.stringify(listInstanceTypes(zones)));
  const identity = { commonName: 'karpenter', organizations: ['system:masters'] };
  return {
    KUBECONFIG: await ensureKubeconfig(context, cluster, 'karpenter', identity),
    DISABLE_LEADER_ELECTION: 'true',
    FEATURE_GATES: 'NodeRepair=true',
    INSTANCE_TYPES_FILE_PATH: instanceTypes,
    CLUSTER_NAME: awsClusterName(context, cluster),
    SUBNET_NAME_PREFIX: `${cluster}-`,
    LAUNCH_TEMPLATE: launchTemplateName(cluster),
    AWS_ENDPOINT_URL: `http://127.0.0.1:${context.state.knownPort('aws-front')}`,
    AWS_REGION: homeRegion,
    AWS_ACCESS_KEY_ID: sandboxCredentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: sandboxCredentials.secretAccessKey,
    AWS_SDK_UA_APP_ID: 'karpenter',
    AWS_EC2_METADATA_DISABLED: 'true',
  };
}
