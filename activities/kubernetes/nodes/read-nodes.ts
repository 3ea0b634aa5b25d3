import { missedHeartbeatSeconds } from '../../../contracts/aws-states.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { groupBy } from '../../../lib/objects.ts';
import { vendorMessage } from '../../../lib/vendor-message.ts';
import type { Ec2Region } from '../../aws/ec2/port.ts';
import { kinds } from '../api/kinds.ts';
import {
  getConditionStatus,
  instanceIdOf,
  isControlPlane,
  isReady,
  karpenterKinds,
  listShiftedZones,
  listUnhealthyConditions,
  type Node,
  type NodeClaim,
  nodeKinds,
  nodePoolLabel,
  readyCondition,
  zoneOf,
} from '../api/node-objects.ts';
import type { Pod, VolumeAttachment, Workload } from '../api/objects.ts';
import { controllerOf } from '../api/objects.ts';
import type { KubernetesPort } from '../api/port.ts';
import type { NodeClaimView, NodesView, NodeView } from './contract.ts';
import { sortPending } from './scheduling.ts';
import { findStuckAttachments } from './stuck-attachments.ts';
import { findAttachedInstance, readLeaseAges } from './terminated-instances.ts';

/** Length limits for conditions, which are untrusted input. */
const longest = { reason: 60, message: 200 };

/** The kubelet says this after three minutes without an answer from a container runtime that has worked before. */
const hungRuntime = /pleg was last seen active/;

/** Uses only list calls, so the number of requests grows with pages, not nodes. */
export async function readNodes(
  port: KubernetesPort,
  named: readonly string[],
  now: number,
  signal: AbortSignal,
  ec2?: Ec2Region,
): Promise<NodesView> {
  const [nodes, leaseAges, pods, attachments, others] = await Promise.all([
    port.list<Node>(nodeKinds.node, {}, signal),
    readLeaseAges(port, now, signal),
    port.list<Pod>(kinds.pod, {}, signal),
    port.list<VolumeAttachment>(kinds.attachment, {}, signal),
    findRepairers(port, signal),
  ]);
  const repairers = [...others.names, ...managedGroups(nodes)];
  const witness = nodes.find((node) => isReady(node) && ['fargate', 'hybrid'].includes(getComputeType(node) ?? ''));
  const hasMissedHeartbeat = ({ metadata }: Node) => (leaseAges.get(metadata.name) ?? 0) > missedHeartbeatSeconds;
  const [detailed, plain] = partition(
    nodes,
    (node) =>
      !isReady(node) ||
      hasMissedHeartbeat(node) ||
      named.includes(node.metadata.name) ||
      listUnhealthyConditions(node).length > 0 ||
      node === witness,
  );
  const nodeClaims = await readNodeClaims(port, detailed, signal);
  const shiftedZones = listShiftedZones(nodes);
  const podsOf = groupBy(pods, ({ spec }) => spec.nodeName ?? '');
  // The attachment of a deleted volume blocks no pod, and may never go away.
  const stuck = await findStuckAttachments({ port, ec2, pace: { now: () => now, signal: () => signal } }, attachments);
  const attached = groupBy(
    attachments.filter((one) => !stuck.has(one)),
    ({ spec }) => spec.nodeName,
  );
  const view = (node: Node): NodeView => {
    const { name, uid = '' } = node.metadata;
    const condition = readyCondition(node);
    const bound = podsOf.get(name) ?? [];
    const age = leaseAges.get(name);
    const since =
      isReady(node) && hasMissedHeartbeat(node)
        ? Math.round(now - (age ?? 0) * 1000)
        : Date.parse(condition?.lastTransitionTime ?? node.metadata.creationTimestamp ?? '');
    const troubles = listUnhealthyConditions(node);
    const computeType = getComputeType(node);
    const nodeClaim = nodeClaims.get(node.spec.providerID ?? '');
    return {
      name,
      uid,
      instanceId: instanceIdOf(node),
      zone: zoneOf(node),
      ready: condition?.status === 'True' || condition?.status === 'False' ? condition.status : 'Unknown',
      since: Number.isNaN(since) ? null : new Date(since).toISOString(),
      sinceSeconds: Number.isNaN(since) ? 0 : Math.round((now - since) / 1000),
      troubles: troubles.map(({ type, reason = 'NotReady' }) =>
        type === 'Ready' ? vendorMessage(reason, longest.reason) : type,
      ),
      message: vendorMessage(troubles[0]?.message ?? '', longest.message) || null,
      leaseAgeSeconds: age === undefined ? null : Math.round(age),
      ...(hasMissedHeartbeat(node) && { hasMissedHeartbeat: true }),
      ...(condition?.status === 'False' && hungRuntime.test(condition.message ?? '') && { hasHungRuntime: true }),
      controlPlane: isControlPlane(node),
      pods: bound.length,
      statefulPods: bound.filter((pod) => controllerOf(pod)?.kind === 'StatefulSet').length,
      attachments: attached.get(name)?.length ?? 0,
      ...(computeType !== undefined && { computeType }),
      ...(nodeClaim !== undefined && { nodeClaim }),
    };
  };
  const names = new Set(nodes.map(({ metadata }) => metadata.name));
  const deleted = [...attached].flatMap(([node, ofNode]) => {
    const instanceId = names.has(node) ? null : findAttachedInstance(ofNode);
    return instanceId === null ? [] : { node, instanceId };
  });
  const affected = managedGroups(detailed);
  const unaffected = managedGroups(nodes).filter((one) => !affected.includes(one));
  return {
    ...(deleted.length > 0 && { deleted }),
    nodes: detailed.map(view),
    ready: plain.map((node) => [instanceIdOf(node), zoneOf(node)]),
    unknown: named.filter((name) => !names.has(name)),
    repairers,
    ...(unaffected.length > 0 && { unaffectedRepairers: unaffected }),
    controlPlane: quorumOf(nodes),
    pending: sortPending(pods),
    ...(others.nodePools.length > 0 && { nodePools: others.nodePools }),
    ...(shiftedZones.length > 0 && { shiftedZones }),
  };
}

function getComputeType({ metadata: { labels = {} }, spec }: Node): NodeView['computeType'] {
  const type = labels['eks.amazonaws.com/compute-type'];
  if (type === 'fargate') return type;
  if (type === 'hybrid' || spec.providerID?.startsWith('eks-hybrid:')) return 'hybrid';
  return type === 'auto' || nodePoolLabel in labels ? 'karpenter' : undefined;
}

/** By provider ID. Empty without the permission to list NodeClaims, so that the other nodes can still be recovered. */
async function readNodeClaims(
  port: KubernetesPort,
  nodes: readonly Node[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, NodeClaimView>> {
  const views = new Map<string, NodeClaimView>();
  if (!nodes.some((node) => getComputeType(node) === 'karpenter')) return views;
  const claims = await port.list<NodeClaim>(karpenterKinds.nodeClaim, {}, signal).catch((error: unknown) => {
    if (error instanceof RekindleError && error.code === 'forbidden') return [];
    throw error;
  });
  for (const claim of claims) {
    const { name, uid = '', deletionTimestamp } = claim.metadata;
    const phase = getConditionStatus(claim, 'Initialized') === 'True' ? 'initialized' : 'launching';
    const providerId = claim.status?.providerID;
    if (providerId) views.set(providerId, { name, uid, phase: deletionTimestamp === undefined ? phase : 'deleting' });
  }
  return views;
}

function quorumOf(nodes: readonly Node[]): NodesView['controlPlane'] {
  const members = nodes.filter(isControlPlane);
  return { members: members.length, ready: members.filter(isReady).length };
}

function partition<T>(items: readonly T[], fits: (item: T) => boolean): readonly [readonly T[], readonly T[]] {
  return [items.filter(fits), items.filter((item) => !fits(item))];
}

/** Programs that replace, drain or terminate nodes, by a substring of their usual workload name. */
const programs: readonly (readonly [mark: string, what: string])[] = [
  ['cluster-autoscaler', 'cluster-autoscaler'],
  ['node-termination-handler', 'AWS node termination handler'],
  ['eks-node-monitoring-agent', 'EKS node monitoring agent (automatic repair, where that is on)'],
  ['draino', 'Draino'],
  ['node-healthcheck', 'Node Health Check operator'],
];

/** Other node repair controllers, by kind and name. Ignores those scaled to 0. */
async function findRepairers(
  port: KubernetesPort,
  signal: AbortSignal,
): Promise<{ readonly names: readonly string[]; readonly nodePools: readonly string[] }> {
  const [pools, checks, deployments, daemons] = await Promise.all([
    port.list(nodeKinds.karpenterPool, {}, signal),
    port.list(nodeKinds.machineHealthCheck, {}, signal),
    port.list<Workload>(kinds.deployment, {}, signal),
    port.list<Workload>(kinds.daemonSet, {}, signal),
  ]);
  const running = [...deployments.filter(({ spec }) => spec.replicas !== 0), ...daemons];
  const names = [
    ...pools.map(({ metadata }) => `Karpenter NodePool ${metadata.name}`),
    ...checks.map(({ metadata }) => `MachineHealthCheck ${metadata.namespace}/${metadata.name}`),
    ...running.flatMap(({ metadata }) => {
      const found = programs.find(([mark]) => metadata.name.includes(mark));
      return found === undefined ? [] : [`${found[1]} ${metadata.namespace}/${metadata.name}`];
    }),
  ];
  return { names, nodePools: pools.map(({ metadata }) => metadata.name).sort() };
}

/** The cluster does not show whether node repair is enabled, so the group is listed for an operator to check. */
function managedGroups(nodes: readonly Node[]): string[] {
  const names = new Set(nodes.flatMap(({ metadata }) => metadata.labels?.['eks.amazonaws.com/nodegroup'] ?? []));
  return [...names].sort().map((name) => `EKS managed node group ${name} (its node repair, where that is on)`);
}
