/** Turns a fake fleet into a cluster without Auto Scaling groups, whose nodes have NodeClaims. No controller acts on them. */

import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import type { Node } from '../../../activities/kubernetes/api/node-objects.ts';
import {
  type DisruptionBudget,
  karpenterKinds,
  type NodePool,
} from '../../../activities/kubernetes/api/node-objects.ts';
import type { NodeClaimRef } from '../../../activities/kubernetes/karpenter/contract.ts';
import type { FakeFleet } from './fake-fleet.ts';

export const poolBudgets: readonly DisruptionBudget[] = [{ nodes: '10%' }];

/** Returns the dead nodes. */
export async function addKarpenter({ kubernetes, region, instances, dead }: FakeFleet): Promise<NodeClaimRef[]> {
  region.table.clear();
  kubernetes.add(karpenterKinds.nodePool, {
    metadata: { name: 'default' },
    spec: { disruption: { budgets: poolBudgets } },
  });
  const nodes = await kubernetes.list<Node>(kinds.node);
  const refs = instances.map((instanceId, index) => {
    const { metadata, spec } = nodes[index] as Node;
    region.edit(instanceId, { group: null });
    kubernetes.edit(kinds.node, metadata, { metadata: { labels: { 'karpenter.sh/nodepool': 'default' } } });
    const status = { providerID: spec.providerID, conditions: [{ type: 'Initialized', status: 'True' }] };
    const claim = kubernetes.add(karpenterKinds.nodeClaim, { metadata: { name: `default-${index}`, uid: '' }, status });
    const { name: nodeClaim, uid: nodeClaimUid } = claim.metadata;
    return { node: metadata.name, nodeUid: metadata.uid ?? '', instanceId, nodeClaim, nodeClaimUid };
  });
  return refs.filter(({ instanceId }) => dead.includes(instanceId));
}

export async function readBudgets({ kubernetes }: FakeFleet): Promise<readonly DisruptionBudget[] | undefined> {
  return (await kubernetes.read<NodePool>(karpenterKinds.nodePool, { name: 'default' }))?.spec?.disruption?.budgets;
}
