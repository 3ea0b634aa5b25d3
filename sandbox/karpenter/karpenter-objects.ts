/** The objects and the instance types that the sandbox's Karpenter works with. Pure. */
import type { KubernetesObject } from '@kubernetes/client-node';
import { sizeOf } from '../aws/ec2/instance-sizes.ts';
import { resource } from '../controllers/kubernetes/resource.ts';

export interface NodePool extends KubernetesObject {
  readonly spec: {
    readonly template: object;
    readonly disruption: { readonly budgets?: readonly object[] } & Readonly<Record<string, unknown>>;
  };
}

const nodeClassRef = { group: 'karpenter.kwok.sh', kind: 'KWOKNodeClass', name: 'default' } as const;

export const karpenterResources = {
  nodePools: resource('karpenter.sh/v1', 'NodePool', 'nodepools', false),
  nodeClaims: resource('karpenter.sh/v1', 'NodeClaim', 'nodeclaims', false),
  nodeClasses: resource(`${nodeClassRef.group}/v1alpha1`, nodeClassRef.kind, 'kwoknodeclasses', false),
} as const;

export const nodeClass: KubernetesObject = { metadata: { name: nodeClassRef.name } };

/** With `dedicatedBy`, its nodes have a label and a taint with that key and the pool's name as the value. */
export function createNodePool(name: string, dedicatedBy?: string): NodePool {
  const labels = dedicatedBy === undefined ? {} : { [dedicatedBy]: name };
  const taints = Object.entries(labels).map(([key, value]) => ({ key, value, effect: 'NoSchedule' }));
  const requirements = [{ key: 'karpenter.sh/capacity-type', operator: 'In', values: ['on-demand'] }];
  return {
    metadata: { name },
    spec: {
      template: { metadata: { labels }, spec: { nodeClassRef, requirements, taints } },
      disruption: { consolidationPolicy: 'WhenEmptyOrUnderutilized', consolidateAfter: '10m' },
    },
  };
}

/** In the format of Karpenter's kwok provider. There is one type, so the number of nodes follows from the pods' requests. */
export function listInstanceTypes(zones: readonly string[]): readonly object[] {
  const name = 'm5.large';
  const { vcpus, memoryGiB } = sizeOf(name);
  const offerings = zones.map((zone) => ({
    Price: 0.096,
    Requirements: [
      { key: 'karpenter.sh/capacity-type', operator: 'In', values: ['on-demand'] },
      { key: 'topology.kubernetes.io/zone', operator: 'In', values: [zone] },
      { key: 'topology.ebs.csi.aws.com/zone', operator: 'In', values: [zone] },
    ],
  }));
  const resources = { cpu: `${vcpus}`, memory: `${memoryGiB * 1024 - 512}Mi`, 'ephemeral-storage': '20Gi' };
  return [{ name, architecture: 'amd64', operatingSystems: ['linux'], resources, offerings }];
}
