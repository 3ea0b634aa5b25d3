/** Velero's own node agent, a process for each node that is given one; it starts its data movers as pods, which are processes too. */
import type { V1DaemonSet } from '@kubernetes/client-node';
import { processAnnotation } from '../cluster/kwok-stages.ts';
import { resources } from '../controllers/kubernetes/resource.ts';
import { podsDirectory } from '../controllers/volume-roots.ts';
import { partVersions } from '../parts/catalogue.ts';
import type { ClusterAccess } from '../seed/cluster-access.ts';
import { veleroNamespace as namespace } from './velero-objects.ts';

const name = 'node-agent';
const withAgent = { 'sandbox.rekindle.io/node-agent': 'true' };
const annotations = { [processAnnotation]: 'true' };

export async function runNodeAgent(access: ClusterAccess, node: string): Promise<void> {
  const { api } = access;
  const metadata = { namespace, name };
  await api.ensure(resources.configMaps, {
    metadata,
    data: {
      config: JSON.stringify({
        podAnnotations: annotations,
        loadAffinity: [{ nodeSelector: { matchLabels: withAgent } }],
      }),
    },
  });
  await api.ensure(resources.daemonSets, daemonSet(access));
  await api.patch(resources.nodes, { name: node }, { metadata: { labels: withAgent } });
}

export async function removeNodeAgents({ api }: ClusterAccess): Promise<void> {
  await api.delete(resources.daemonSets, { namespace, name });
}

function daemonSet({ context, cluster }: ClusterAccess): V1DaemonSet {
  const labels = { name, role: name };
  const variables = {
    VELERO_NAMESPACE: namespace,
    KUBECONFIG: context.path('clusters', cluster, 'velero.conf'),
    AWS_SHARED_CREDENTIALS_FILE: context.path('velero', cluster, 'credentials'),
    AWS_EC2_METADATA_DISABLED: 'true',
  };
  const container = {
    name,
    image: `velero/velero:v${partVersions.velero}`,
    command: ['/velero'],
    args: [name, 'server', '--metrics-address=127.0.0.1:0', `--node-agent-configmap=${name}`],
    env: [
      { name: 'NODE_NAME', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } },
      ...Object.entries(variables).map(([key, value]) => ({ name: key, value })),
    ],
    volumeMounts: [{ name: 'host-pods', mountPath: '/host_pods' }],
  };
  const volumes = [{ name: 'host-pods', hostPath: { path: podsDirectory(context, cluster) } }];
  const spec = { nodeSelector: withAgent, tolerations: [{ operator: 'Exists' }], containers: [container], volumes };
  return {
    metadata: { namespace, name },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels, annotations }, spec } },
  };
}
