/** Plans the fencing of dead nodes that this scenario does not replace. Pure. */

import type { NodeRef } from '../../../activities/kubernetes/nodes/contract.ts';
import { formatList, plural } from '../../../lib/text.ts';
import { type ClassifiedNode, isKarpenterNode } from './classify.ts';
import type { NodeReplacementInput } from './contract.ts';
import type { FencedNode, NodeFacts } from './model.ts';

/**
 * Whether the node is in scope but never replaced: a control-plane node, a node whose group terminates nothing, or one with neither a
 * known Auto Scaling group nor a NodeClaim. A run that names `autoScalingGroups` touches no node outside them.
 */
export function isFenceOnly(one: ClassifiedNode, { autoScalingGroups }: NodeReplacementInput): boolean {
  if (one.group !== null) return one.node.controlPlane === true || one.isProtected === true;
  return autoScalingGroups === undefined && !isKarpenterNode(one);
}

/** Only `stopped` and `terminated` prove that nothing writes to the volumes. An impaired or unknown instance may still run. */
export function findFenceCandidates(
  classified: readonly ClassifiedNode[],
  input: NodeReplacementInput,
): readonly FencedNode[] {
  return classified.flatMap((one) => {
    const { node, machine, state } = one;
    if (state !== 'dead' || !isFenceOnly(one, input) || node.name === undefined || node.uid === undefined) return [];
    if (machine === null || (machine.state !== 'stopped' && machine.state !== 'terminated')) return [];
    if ((node.pods ?? 0) + (node.attachments ?? 0) === 0) return [];
    return {
      node: node.name,
      nodeUid: node.uid,
      instanceId: machine.instanceId,
      instanceState: machine.state,
      controlPlane: node.controlPlane === true,
      ...(!node.controlPlane && one.group === null && machine.group !== null && { unlistedGroup: machine.group }),
      ...(!node.controlPlane && one.group !== null && { suspendedGroup: one.group }),
      notReadySince: node.since ?? null,
      workloads: [],
      pinnedPods: [],
      unmanagedPods: [],
    };
  });
}

/** Terminated instances that still have VolumeAttachments: those among the `dead` nodes, and those whose Node is deleted. */
export function findTerminated(
  { cluster, cloud }: NodeFacts,
  dead: readonly NodeRef[],
  { autoScalingGroups }: NodeReplacementInput,
): readonly NodeRef[] {
  const terminated = cloud.machines.filter(
    ({ state, group }) => state === 'terminated' && (autoScalingGroups?.includes(group ?? '') ?? true),
  );
  const attached = cluster.nodes.filter(({ hasMissedHeartbeat, attachments }) => hasMissedHeartbeat && attachments > 0);
  return [
    ...dead.filter(({ nodeUid }) => attached.some(({ uid }) => uid === nodeUid)),
    // No Node has this uid, so a new node with the same name is left alone.
    ...(cluster.deleted ?? []).map((one) => ({ ...one, nodeUid: 'deleted' })),
  ]
    .filter(({ instanceId }) => terminated.some((one) => one.instanceId === instanceId))
    .map(({ node, nodeUid, instanceId }) => ({ node, nodeUid, instanceId }))
    .sort((one, other) => one.node.localeCompare(other.node));
}

/** The candidates on which the out-of-service taint frees at least one pod that a controller recreates. */
export function planFencing(
  { workloads = [] }: NodeFacts,
  classified: readonly ClassifiedNode[],
  input: NodeReplacementInput,
): readonly FencedNode[] {
  const byNode = new Map(workloads.map((one) => [one.node, one]));
  return findFenceCandidates(classified, input)
    .map((candidate) => ({ ...candidate, ...byNode.get(candidate.node) }))
    .filter((node) => countMovablePods([node]) > 0)
    .sort((left, right) => (left.node < right.node ? -1 : 1));
}

/** Also the summary of the result, so it says that the nodes stay down. */
export function summarizeFencing(nodes: readonly FencedNode[]): string {
  const count = countMovablePods(nodes);
  const names = formatList(nodes.map(({ node }) => node));
  const action = `Fence ${names}: force-delete and reschedule ${plural(count, 'pod')}`;
  const [first] = nodes;
  if (first !== undefined && nodes.length === 1) return `${action}. Node ${names} stays down. ${describeRepair(first)}`;
  return `${action}. These ${nodes.length} nodes stay down: start or replace their instances.`;
}

export function listFenceWarnings(node: FencedNode): readonly string[] {
  const { node: name, instanceId, instanceState, controlPlane, workloads, pinnedPods, unmanagedPods } = node;
  const ofWorker = node.suspendedGroup
    ? 'is in a group whose Terminate process is suspended'
    : 'is in no Auto Scaling group of the inventory';
  const reason = controlPlane ? 'is a control-plane node' : ofWorker;
  const moved = formatList(workloads.map((one) => `${one.kind} ${one.namespace}/${one.name}`));
  return [
    `${name} (${instanceId}, ${instanceState}) ${reason}, so it is not replaced and stays down. ${describeRepair(node)}`,
    `${name}: pods are force-deleted and their volumes detached for ${moved}`,
    ...(pinnedPods.length === 0
      ? []
      : [`${name}: these pods tolerate the out-of-service taint and will not move: ${formatList(pinnedPods)}`]),
    ...(unmanagedPods.length === 0
      ? []
      : [`${name}: these pods have no controller and will not be recreated: ${formatList(unmanagedPods)}`]),
  ];
}

/** What the operator does about the node itself. */
export function describeRepair({
  instanceId,
  instanceState,
  controlPlane,
  unlistedGroup,
  suspendedGroup,
}: FencedNode): string {
  if (suspendedGroup !== undefined)
    return `To replace it, resume the Terminate process of group ${suspendedGroup}, then re-run.`;
  if (unlistedGroup !== undefined)
    return `To replace it, add its Auto Scaling group ${unlistedGroup} to the inventory, or re-run with \`autoScalingGroups: ["${unlistedGroup}"]\`.`;
  if (instanceState === 'terminated') {
    const etcd = controlPlane ? ', and see etcd-restore for its etcd member' : '';
    return `Instance ${instanceId} is terminated: replace the host${etcd}.`;
  }
  const lost = controlPlane ? 'see etcd-restore' : 'replace it and delete the Node';
  return `Start its instance (aws ec2 start-instances --instance-ids ${instanceId}). If the host is permanently lost, ${lost}.`;
}

function countMovablePods(nodes: readonly FencedNode[]): number {
  const displaced = nodes.flatMap(({ workloads }) => workloads.flatMap(({ pods }) => pods));
  return displaced.length - nodes.flatMap(({ pinnedPods }) => pinnedPods).length;
}
