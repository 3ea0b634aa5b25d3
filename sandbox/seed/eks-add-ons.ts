/** The DaemonSets that EKS installs on every node. Their pods are simulated. */
import type { V1DaemonSet } from '@kubernetes/client-node';
import { resources } from '../controllers/kubernetes/resource.ts';
import type { PlacedObject } from './cluster-objects.ts';

const cpuRequests = { 'aws-node': '50m', 'kube-proxy': '100m' };

export const eksAddOns: readonly PlacedObject[] = Object.entries(cpuRequests).map(([name, cpu]) => {
  const labels = { 'k8s-app': name };
  const object: V1DaemonSet = {
    metadata: { namespace: 'kube-system', name, labels },
    spec: {
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: {
          priorityClassName: 'system-node-critical',
          tolerations: [{ operator: 'Exists' }],
          containers: [{ name, image: `${name}:1`, resources: { requests: { cpu } } }],
        },
      },
    },
  };
  return { resource: resources.daemonSets, object };
});
