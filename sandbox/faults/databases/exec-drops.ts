import type { V1Node } from '@kubernetes/client-node';
import { resources } from '../../controllers/kubernetes/resource.ts';
import { ensureProcess, nodeProgram, stopProcess } from '../../processes/detached-process.ts';
import { listens } from '../../processes/listens.ts';
import { waitFor } from '../../processes/wait-for.ts';
import { type ClusterAccess, openCluster } from '../../seed/cluster-access.ts';
import type { Fault } from '../fault.ts';

const program = new URL('./exec-drops-main.ts', import.meta.url).pathname;
const nameOf = (cluster: string) => `${cluster}-kubelet-cut`;

/** Where the API server looks for the kubelets of all nodes. */
async function kubeletsAt({ api }: ClusterAccess, port: number): Promise<void> {
  const { items } = await api.list<V1Node>(resources.nodes);
  const status = { daemonEndpoints: { kubeletEndpoint: { Port: port } } };
  for (const { metadata } of items)
    await api.patch(resources.nodes, { name: metadata?.name ?? '' }, { status }, { subresource: 'status' });
}

export const fault: Fault = {
  name: 'exec-drops',
  summary:
    'cuts every connection between the API server and the kubelets after a moment, so that `exec` brings no status',
  parameters: [
    { name: 'cluster', summary: 'the cluster', default: 'prod' },
    { name: 'after', summary: 'milliseconds that a connection lasts', default: '100' },
  ],

  async break({ context }, { cluster = '', after = '' }) {
    const access = await openCluster(context, cluster);
    const port = await context.state.port(nameOf(cluster));
    const kubelet = context.state.knownPort(`${cluster}-kubelet`);
    await ensureProcess(context, { name: nameOf(cluster), ...nodeProgram(program, [`${port}`, `${kubelet}`, after]) });
    await waitFor(nameOf(cluster), () => listens(port), { timeoutMs: 30_000 });
    await kubeletsAt(access, port);
    return `connections to the kubelets of ${cluster} end after ${after} ms`;
  },

  async heal({ context }, { cluster = '' }) {
    await kubeletsAt(await openCluster(context, cluster), context.state.knownPort(`${cluster}-kubelet`));
    await stopProcess(context, nameOf(cluster), 1_000);
    return `connections to the kubelets of ${cluster} last`;
  },
};
