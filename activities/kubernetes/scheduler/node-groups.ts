/** The nodes that Auto Scaling groups would launch, from their definitions and their members. Pure. */

import { quantityBytes } from '../../../contracts/quantity.ts';
import { instanceIdOf } from '../api/node-objects.ts';
import type { Node, Taint } from '../api/objects.ts';
import { zoneOf } from '../nodes/scheduling.ts';
import type { NodeGroup } from './contract.ts';
import { type LaunchZones, locationLabel } from './launch-zones.ts';
import type { Occupants } from './node-supply.ts';
import { hostLabel } from './pod-topology.ts';

export interface FutureNode {
  readonly node: Node;
  readonly zone: string;
  /** The Auto Scaling group that launches it. */
  readonly group?: string;
  /** The node whose size, DaemonSet pods and CSI drivers it has. Without one, it is taken to be large enough. */
  readonly like?: Node | undefined;
  readonly doubt?: string | undefined;
}

interface Registration {
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly Taint[];
}

/** Controllers set these on a running node, or remove them as it starts. */
const temporaryTaint =
  /^(node\.(cloudprovider\.)?kubernetes\.io|rekindle\.io|karpenter\.sh|eks\.amazonaws\.com|eks-arc-zonal-shift|aws-node-termination-handler)\/|ClusterAutoscaler$|agent-not-ready$/;

export function listGroupNodes({ nodes, groups = [] }: Occupants, zones: LaunchZones): FutureNode[] {
  const byInstance = new Map(nodes.map((node) => [instanceIdOf(node), node]));
  const getMemory = ({ status }: Node): number => quantityBytes(status?.allocatable?.memory) ?? 0;
  return groups
    .filter(({ canLaunch }) => canLaunch)
    .flatMap((group) => {
      const members = group.memberIds
        .flatMap((id) => byInstance.get(id) ?? [])
        .sort((one, other) => getMemory(other) - getMemory(one));
      const [observed, defined] = [findCommon(members), parseTemplate(group)];
      const registration = {
        labels: { ...observed.labels, ...defined.labels },
        taints: [...observed.taints, ...defined.taints],
      };
      const doubt = findDoubt(group, members);
      return group.zones
        .filter((zone) => zones.getLabels(zone) !== undefined)
        .map((zone) => ({
          node: createNode(registration, zone, zones),
          zone,
          group: group.name,
          like: members[0],
          doubt,
        }));
    });
}

/** Something has launched a node that is in no known group, and may launch its like in another zone. */
export function listPresumedNodes({ nodes, groups = [] }: Occupants, zones: LaunchZones, from: string): FutureNode[] {
  const grouped = new Set(groups.flatMap(({ memberIds }) => memberIds));
  const doubt = `nodes of ${from} that are in no known group are assumed to be replaced in other zones`;
  const targets = zones.list().filter((zone) => zones.hasNodes(zone));
  return nodes
    .filter((node) => zoneOf(node) === from && !grouped.has(instanceIdOf(node) ?? ''))
    .flatMap((node) => targets.map((zone) => ({ node: createNode(findCommon([node]), zone, zones), zone, doubt })));
}

function findDoubt(group: NonNullable<Occupants['groups']>[number], members: readonly Node[]): string | undefined {
  const { name, nodeTemplate, room } = group;
  if (members.length === 0) {
    const unknown = Object.keys(nodeTemplate).length === 0 ? 'size, labels and taints are' : 'size is';
    return `group ${name} has no nodes, so their ${unknown} unknown`;
  }
  return room === undefined ? undefined : `the Cluster Autoscaler must add a node to group ${name}`;
}

/** A label or taint that only some members have was not set at their launch. */
function findCommon([first, ...others]: readonly Node[]): Registration {
  const labels = Object.entries(first?.metadata.labels ?? { 'kubernetes.io/os': 'linux' }).filter(
    ([key]) => !locationLabel.test(key) && others.every(({ metadata }) => metadata.labels?.[key] !== undefined),
  );
  const taints = (first?.spec.taints ?? []).filter(({ key }) =>
    others.every(({ spec }) => spec.taints?.some((taint) => taint.key === key)),
  );
  return { labels: Object.fromEntries(labels), taints };
}

/** The entries are `label/KEY=VALUE` and `taint/KEY=VALUE:EFFECT`. */
function parseTemplate({ nodeTemplate }: NodeGroup): Registration {
  const list = (prefix: string): [string, string][] =>
    Object.entries(nodeTemplate).flatMap(([key, value]) =>
      key.startsWith(prefix) ? [[key.slice(prefix.length), value]] : [],
    );
  const taints = list('taint/').map(([key, text]) => {
    const [value = '', effect = 'NoSchedule'] = text.split(':');
    return { key, value, effect };
  });
  return { labels: Object.fromEntries(list('label/')), taints };
}

function createNode({ labels, taints }: Registration, zone: string, zones: LaunchZones): Node {
  return {
    metadata: { name: '', labels: { ...labels, ...zones.getLabels(zone), [hostLabel]: 'new node' } },
    spec: { taints: taints.filter(({ key }) => !temporaryTaint.test(key)) },
    status: { conditions: [{ type: 'Ready', status: 'True' }] },
  };
}
