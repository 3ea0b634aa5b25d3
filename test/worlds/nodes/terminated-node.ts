import type { V1Node, V1Pod } from '@kubernetes/client-node';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { beats, isReady } from '../../../sandbox/controllers/nodes/decide-node.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import type { ClusterAccess } from '../../../sandbox/seed/cluster-access.ts';
import { podsOf } from '../../../sandbox/seed/wait-for-workload.ts';
import { instanceOf } from './node-world.ts';

/** Terminates the instance under a workload, and waits until the cloud controller has deleted its Node. Returns the node's name. */
export async function terminateNodeOf(
  access: ClusterAccess,
  workload: { readonly namespace: string; readonly name: string },
): Promise<string> {
  const { api, front } = access;
  const [pod] = await podsOf(api, workload.namespace, workload.name);
  const name = pod?.spec?.nodeName ?? '';
  const findNode = () => api.find<V1Node>(resources.nodes, { name });
  await front.endInstance(instanceOf((await findNode()) ?? {}), 'terminated');
  await skipGracePeriod(access, name);
  await waitFor(`the deletion of Node ${name}`, async () => (await findNode()) === undefined, {
    timeoutMs: 240_000,
    intervalMs: 1_000,
  });
  return name;
}

/** Once a node's heartbeat has stopped, marks it and its pods as the node lifecycle controller would 50 s later. */
export async function skipGracePeriod({ api }: ClusterAccess, name: string): Promise<void> {
  const toStatus = (status: string) => ({
    status: { conditions: [{ type: 'Ready', status, lastTransitionTime: new Date() }] },
  });
  const isNotReady = async () => {
    const node = await api.find<V1Node>(resources.nodes, { name });
    if (node === undefined || !isReady(node)) return true;
    if (beats(node)) return false;
    const { items } = await api.list<V1Pod>(resources.pods, { fieldSelector: `spec.nodeName=${name}` });
    for (const { metadata } of items)
      await api.patch(resources.pods, { name: '', ...metadata }, toStatus('False'), { subresource: 'status' });
    await api.patch(resources.nodes, { name }, toStatus('Unknown'), { subresource: 'status' });
    return false;
  };
  await waitFor(`node ${name} NotReady`, isNotReady, { timeoutMs: 240_000, intervalMs: 1_000 });
}
