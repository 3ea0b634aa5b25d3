/** Reads what limits a cluster's nodes, and what can add more. */

import { catchFailure, RekindleError } from '../../../errors/rekindle-error.ts';
import type { SubnetZone } from '../../aws/eks/port.ts';
import { kinds } from '../api/kinds.ts';
import { isAutoModePool, isUsableWorker, karpenterKinds, type NodeClass, type NodePool } from '../api/node-objects.ts';
import type { CsiNode, KubernetesObject, Node, Pod } from '../api/objects.ts';
import type { OptionalLists } from '../api/permissions.ts';
import type { NodeGroup, ZoneGroup } from './contract.ts';

/** What only AWS knows about one cluster. */
export interface NodeCloud {
  listGroups(): Promise<readonly ZoneGroup[]>;
  /** Empty unless it is an EKS cluster. */
  listSubnetZones(): Promise<readonly SubnetZone[]>;
}

export interface NodeSupply {
  readonly csiNodes?: readonly CsiNode[];
  readonly namespaces?: readonly KubernetesObject[];
  readonly nodePools?: readonly NodePool[];
  /** By NodePool: the zones of its subnets, if they are known. */
  readonly poolZones?: Readonly<Record<string, readonly SubnetZone[]>>;
  /** `room`: how many more nodes an autoscaler may add. Without it, the recovery resizes the group itself. */
  readonly groups?: readonly (NodeGroup & { readonly room?: number })[];
  /** The sources that could not be read. */
  readonly doubts?: readonly string[];
}

export interface Occupants extends NodeSupply {
  readonly nodes: readonly Node[];
  readonly pods: readonly Pod[];
  /** The nodes that are about to be terminated. They take no pod, but show what their groups launch, and where. */
  readonly leaving?: ReadonlySet<string>;
}

/** Without the Auto Scaling groups. */
export async function readNodeSupply(optional: OptionalLists, cloud: NodeCloud | undefined): Promise<NodeSupply> {
  const [csiNodes, nodePools, namespaces] = await Promise.all([
    optional.list<CsiNode>(kinds.csiNode),
    optional.list<NodePool>(karpenterKinds.nodePool),
    optional.list(kinds.namespace),
  ]);
  return { csiNodes, nodePools, namespaces, ...(await readPoolZones(nodePools, optional, cloud)) };
}

/** For a recovery that adds no nodes itself. Lists every pod of the cluster. */
export async function readOccupants(optional: OptionalLists, cloud: NodeCloud | undefined): Promise<Occupants> {
  const [nodes, pods, supply] = await Promise.all([
    optional.list<Node>(kinds.node),
    optional.list<Pod>(kinds.pod),
    readNodeSupply(optional, cloud),
  ]);
  const doubts = [...(supply.doubts ?? []), ...(optional.summarize().unread ?? [])];
  const hasAutoscaler = pods.some(isClusterAutoscaler);
  const needsGroups = cloud !== undefined && (hasAutoscaler || !nodes.some(isUsableWorker));
  const found = needsGroups ? await catchFailure(cloud.listGroups()) : [];
  if (found instanceof RekindleError)
    return { ...supply, nodes, pods, doubts: [...doubts, `the node groups could not be read (${found.code})`] };
  const groups = found.map(({ name, zones, memberIds, nodeTemplate = {}, obstacle, heldBy, max, desired }) => ({
    name,
    zones,
    memberIds,
    nodeTemplate,
    canLaunch: hasAutoscaler && (obstacle ?? heldBy) === null,
    room: max - Math.min(desired, memberIds.length),
  }));
  return { ...supply, nodes, pods, groups, doubts };
}

function isClusterAutoscaler({ spec, status }: Pod): boolean {
  return (
    status?.phase === 'Running' && (spec.containers ?? []).some(({ image }) => image?.includes('cluster-autoscaler'))
  );
}

/** The default NodeClass of Auto Mode uses the subnets of the cluster. Any other may select fewer. */
async function readPoolZones(
  pools: readonly NodePool[],
  optional: OptionalLists,
  cloud: NodeCloud | undefined,
): Promise<Pick<NodeSupply, 'poolZones' | 'doubts'>> {
  const getClassName = ({ spec }: NodePool): string | undefined => spec?.template?.spec?.nodeClassRef?.name;
  const [ofAutoMode, ofKarpenter] = await Promise.all([
    pools.some(isAutoModePool) ? optional.list<NodeClass>(karpenterKinds.autoModeNodeClass) : [],
    pools.every(isAutoModePool) ? [] : optional.list<NodeClass>(karpenterKinds.ec2NodeClass),
  ]);
  const poolZones: Record<string, readonly SubnetZone[]> = {};
  const ofCluster: string[] = [];
  for (const pool of pools) {
    const classes = isAutoModePool(pool) ? ofAutoMode : ofKarpenter;
    const subnets = classes.find(({ metadata }) => metadata.name === getClassName(pool))?.status?.subnets ?? [];
    const zones = subnets.flatMap(({ zone, zoneID = '' }) => (zone ? { name: zone, id: zoneID } : []));
    if (zones.length > 0) poolZones[pool.metadata.name] = zones;
    else if (isAutoModePool(pool) && getClassName(pool) === 'default') ofCluster.push(pool.metadata.name);
  }
  const zones = cloud && ofCluster.length > 0 ? await catchFailure(cloud.listSubnetZones()) : [];
  if (zones instanceof RekindleError)
    return { poolZones, doubts: [`the subnets of the cluster could not be read (${zones.code})`] };
  if (zones.length > 0) for (const name of ofCluster) poolZones[name] = zones;
  return { poolZones };
}
