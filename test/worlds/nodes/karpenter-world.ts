/** A NodePool of its own on the sandbox's real Karpenter, with one pod on each node. */
import type { V1Namespace, V1Node, V1Pod } from '@kubernetes/client-node';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { isReady } from '../../../sandbox/controllers/nodes/decide-node.ts';
import { createNodePool, karpenterResources, type NodePool } from '../../../sandbox/karpenter/karpenter-objects.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import type { ClusterAccess } from '../../../sandbox/seed/cluster-access.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { isReadyPod } from '../../../sandbox/seed/wait-for-workload.ts';
import { deploymentOn, statefulSetOn } from './node-pods.ts';
import { instanceOf, worldKey } from './node-world.ts';

/** More than half of an m5.large. */
const cpu = '1500m';
const patient = { timeoutMs: 400_000, intervalMs: 1_000 };
const budgets = [{ nodes: '30%' }, { nodes: '0', schedule: '0 3 1 1 *', duration: '1m' }];

export interface KarpenterWorld {
  /** Stops or impairs the instances of that many nodes, the database's first, and waits until the nodes are NotReady. */
  kill(count: number, state?: 'stopped' | 'impaired'): Promise<readonly V1Node[]>;
  /** What differs from before a recovery: budgets, annotations and taints. */
  listLeftovers(): Promise<string[]>;
  /** The same, and what is wrong if exactly these nodes were to be replaced. */
  listProblems(dead: readonly V1Node[]): Promise<string[]>;
  remove(): Promise<void>;
}

export async function createKarpenterWorld(access: ClusterAccess, name: string, size: number): Promise<KarpenterWorld> {
  const { api, front, cloud, awsName } = access;
  const pool = createNodePool(name, worldKey);
  const disruption = { ...pool.spec.disruption, budgets };
  await api.create(karpenterResources.nodePools, { ...pool, spec: { ...pool.spec, disruption } });
  await api.create<V1Namespace>(resources.namespaces, { metadata: { name } });
  const pods = { namespace: name, node: 'any', cpu };
  await api.create(resources.statefulSets, statefulSetOn({ ...pods, name: 'db' }, true));
  await api.create(resources.deployments, deploymentOn({ ...pods, name: 'web', replicas: size - 1 }));

  const listNodes = async (): Promise<V1Node[]> =>
    (await api.list<V1Node>(resources.nodes)).items.filter(({ metadata }) => metadata?.labels?.[worldKey] === name);
  const listReadyPods = async (): Promise<V1Pod[]> => {
    const ready = new Set((await listNodes()).filter(isReady).map(({ metadata }) => metadata?.name));
    const { items } = await api.list<V1Pod>(resources.pods);
    return items.filter((pod) => pod.metadata?.namespace === name && isReadyPod(pod) && ready.has(pod.spec?.nodeName));
  };
  const nodes = await waitFor(
    `${size} pods on initialized Karpenter nodes`,
    async () => {
      const all = await listNodes();
      const used = (await listReadyPods())
        .sort((left, right) => (left.metadata?.name ?? '').localeCompare(right.metadata?.name ?? ''))
        .flatMap(({ spec }) => all.find(({ metadata }) => metadata?.name === spec?.nodeName) ?? [])
        .filter(({ metadata }) => metadata?.labels?.['karpenter.sh/initialized'] === 'true');
      return used.length === size && used;
    },
    patient,
  );

  async function listLeftovers(): Promise<string[]> {
    const { items: pools } = await api.list<NodePool>(karpenterResources.nodePools);
    const own = pools.find(({ metadata }) => metadata?.name === name)?.spec.disruption.budgets ?? [];
    const serialize = (all: readonly object[]) => JSON.stringify(all.map((one) => Object.entries(one).sort()));
    return [
      ...(serialize(own) === serialize(budgets) ? [] : [`the budgets are ${JSON.stringify(own)}`]),
      ...pools
        .filter(({ metadata }) =>
          Object.keys(metadata?.annotations ?? {}).some((key) => key.startsWith('rekindle.io/')),
        )
        .map(({ metadata }) => `NodePool ${metadata?.name} still has an annotation`),
      ...(await listNodes())
        .filter(({ spec }) => spec?.taints?.some(({ key }) => key === 'node.kubernetes.io/out-of-service'))
        .map(({ metadata }) => `node ${metadata?.name} is still tainted`),
    ];
  }

  return {
    async kill(count, state = 'stopped') {
      const dead = nodes.slice(0, count);
      for (const id of dead.map(instanceOf)) {
        if (state === 'stopped') await front.endInstance(id, state);
        else await front.setStatusChecks(id, { system: 'impaired', instance: 'impaired' });
      }
      const uids = new Set(dead.map(({ metadata }) => metadata?.uid));
      const areDown = async () => !(await listNodes()).some((node) => uids.has(node.metadata?.uid) && isReady(node));
      await waitFor(`${count} nodes to be NotReady`, areDown, patient);
      return dead;
    },
    listLeftovers,
    async listProblems(dead) {
      const states = new Map((await cloud.instances(awsName)).map(({ id, state }) => [id, state]));
      const wrong = nodes.filter(
        (node) => states.get(instanceOf(node)) !== (dead.includes(node) ? 'terminated' : 'running'),
      );
      const ready = (await listReadyPods()).length;
      return [
        ...(ready === size ? [] : [`${ready} of ${size} pods are Ready`]),
        ...wrong.map(instanceOf).map((id) => `instance ${id} is ${states.get(id)}`),
        ...(await listLeftovers()),
      ];
    },
    async remove() {
      // Pods on a dead node that a cancelled run left would keep the namespace and the NodeClaim.
      const down = (await listNodes()).filter((node) => !isReady(node));
      for (const node of down) await front.endInstance(instanceOf(node), 'terminated');
      await removeNamespace(access, name);
      await api.delete(karpenterResources.nodePools, { name });
      await waitFor(`the nodes of NodePool ${name} to go`, async () => (await listNodes()).length === 0, patient);
    },
  };
}
