/**
 * Plans each pod's zone together with the node that it needs there, with the filters of the default scheduler. The scheduler has no dry
 * run, and a probe pod would conflict with the pod that it stands for. A pod that it cannot place after all gets its old volumes back.
 */

import { isZoneLabel, zoneLabels } from '../../../contracts/ebs-driver.ts';
import { quantityBytes } from '../../../contracts/quantity.ts';
import { groupBy } from '../../../lib/objects.ts';
import { formatList } from '../../../lib/text.ts';
import { instanceIdOf, isUsableWorker, zoneOf } from '../api/node-objects.ts';
import type { KubernetesObject, Node, Pod } from '../api/objects.ts';
import { controllerOf, hasPodFinished, isNodeBoundPod } from '../api/objects.ts';
import { explainUnschedulable } from '../nodes/scheduling.ts';
import { NodeCapacity } from '../scheduler/node-capacity.ts';
import { NodePools } from '../scheduler/node-pools.ts';
import { type NodeSupply, Occupancy } from '../scheduler/occupancy.ts';
import { describeSpread, hostLabel, PodTopology } from '../scheduler/pod-topology.ts';
import { zoneOfVolume } from '../volumes/volume-state.ts';
import type { MovableVolume, NodeGroup, ZonePvc } from './contract.ts';
import { asSchedulable, listPvcKeys, type ZoneState } from './zone-state.ts';

/** The pods that share a set of PVCs, as their controllers will recreate them. */
export interface DisplacedPods {
  readonly pods: readonly Pod[];
  /** The PVCs, as `namespace/name`. */
  readonly pvcs: readonly string[];
  /** The same for the replicas of one workload. */
  readonly owner: string;
  /** PVCs that another workload, such as a backup CronJob, needs in the same zone. They never keep these pods from moving. */
  readonly neighbours: readonly string[];
}

export interface PlacementObjects extends NodeSupply {
  readonly groups?: readonly NodeGroup[];
  readonly namespaces?: readonly KubernetesObject[];
}

export type Place = Pick<MovableVolume, 'targetZone' | 'newNode'>;

/** A node that exists, or that can be launched. */
interface Host {
  readonly node: Node;
  readonly zone: string;
  readonly capacity: NodeCapacity;
  /** The Auto Scaling group that launches it. */
  readonly group?: string;
  /** The largest member of that group. Without one, the node is taken to be large enough. */
  readonly like?: Node | undefined;
  /** Why it cannot be launched. */
  readonly obstacle?: string | null;
  /** Set once the plan needs it. */
  readonly index?: number;
}

const zoneIdLabel = 'topology.k8s.aws/zone-id';

/** Spreads pods over the healthy zones: replicas of one workload apart, and otherwise by the number of nodes. */
export class Placement {
  readonly zones: readonly string[];
  readonly #occupancy: Occupancy;
  readonly #existing: readonly Host[];
  readonly #launchable: readonly Host[];
  readonly #pools: NodePools;
  readonly #planned: Host[] = [];
  readonly #topology: PodTopology;
  /** By zone, and by `zone owner`. */
  readonly #counts = new Map<string, number>();
  /** The current or planned zone of each PVC. */
  readonly #pvcZones = new Map<string, string | null>();

  constructor(state: ZoneState, objects: PlacementObjects, displaced: readonly DisplacedPods[]) {
    const pods = state.objects.pods.filter((pod) => !hasPodFinished(pod));
    this.#occupancy = new Occupancy({ ...objects, pods }, state.objects.volumes);
    this.#existing = state.objects.nodes.flatMap((node) => {
      const zone = zoneOf(node);
      return isUsableWorker(node) && zone !== '' && zone !== state.zone
        ? { node, zone, capacity: this.#occupancy.measure(node) }
        : [];
    });
    this.zones = [...new Set(this.#existing.map(({ zone }) => zone))].sort();
    this.#pools = new NodePools(state.objects.nodes, objects.nodePools);
    this.#launchable = listLaunchable(state, objects.groups ?? [], this.zones).map((host) => ({
      ...host,
      obstacle: this.#pools.explainNoLaunch(host.node, host.zone),
      capacity: this.#occupancy.measure(host.like, isNodeBoundPod),
    }));

    const nodes = new Map(
      [...state.nodes].map(([name, node]) => [name, state.zoneNodes.has(name) ? fence(node) : node]),
    );
    for (const key of displaced.flatMap(({ neighbours }) => neighbours)) {
      const volume = state.getVolume(key);
      if (volume !== undefined) this.#pvcZones.set(key, zoneOfVolume(volume));
    }
    const moving = new Set(displaced.flatMap(({ pvcs }) => pvcs));
    this.#topology = new PodTopology(nodes.values(), objects.namespaces);
    for (const pod of displaced.flatMap((one) => one.pods)) this.#topology.add(pod, null);
    for (const pod of pods.filter((one) => !listPvcKeys(one).some((key) => moving.has(key)))) {
      const hasZonalPvc = (): boolean => listPvcKeys(pod).some((key) => state.isZonal(key));
      const isRecreated = state.isInZone(pod) && controllerOf(pod) !== undefined && !hasZonalPvc();
      const node = isRecreated ? undefined : nodes.get(pod.spec.nodeName ?? '');
      this.#topology.add(pod, node ?? null);
      if (node !== undefined) this.#count(`${zoneOf(node)} ${controllerOf(pod)?.uid}`);
    }
  }

  place({ pods, pvcs, owner, neighbours }: DisplacedPods): Place | NonNullable<ZonePvc['obstacle']> {
    const filters = pods.map((pod, index) => ({
      pod,
      demand: this.#occupancy.getDemand(pod, index === 0 ? pvcs.map((key) => key.split('/')[1] ?? '') : []),
      explainTopology: this.#topology.createFilter(pod),
    }));
    const explain = ({ node, capacity, obstacle }: Host): string[] =>
      filters.flatMap(
        ({ pod, demand, explainTopology }) =>
          explainUnschedulable(node, pod.spec, []) ??
          obstacle ??
          explainTopology(node) ??
          capacity.explainShortage(demand) ??
          [],
      );
    const ofPools = this.zones.flatMap((zone) =>
      pods
        .flatMap(({ spec }) => this.#pools.listNodes(zone, spec))
        .map((node) => ({ node, zone, capacity: new NodeCapacity() })),
    );
    const launchable: readonly Host[] = [...this.#launchable, ...ofPools];
    // A planned node of unknown size is never full, so it must not draw all pods to its zone.
    const fits = (host: Host): boolean => explain(host).length === 0;
    const tiers = [this.#existing, this.#planned.filter(({ like }) => like), [...this.#planned, ...launchable]];
    const preferred = new Set(neighbours.map((key) => this.#pvcZones.get(key)));
    const hosts = [...tiers.map((all) => all.filter(({ zone }) => preferred.has(zone))), ...tiers]
      .find((all) => all.some(fits))
      ?.filter(fits);
    const rank = ([zone, all]: readonly [string, readonly Host[]]): readonly [number, number] => [
      this.#counts.get(`${zone} ${owner}`) ?? 0,
      ((this.#counts.get(zone) ?? 0) + 1) / (all.filter(({ index }) => index === undefined).length || 1),
    ];
    const [[, [best] = []] = []] = [...groupBy(hosts ?? [], ({ zone }) => zone)].sort(
      (one, other) => rank(one)[0] - rank(other)[0] || rank(one)[1] - rank(other)[1] || one[0].localeCompare(other[0]),
    );
    if (best === undefined) {
      for (const pod of pods) this.#topology.remove(pod);
      return describeObstacle([...new Set([...launchable, ...this.#existing].flatMap(explain))], pods);
    }
    const { zone, group, index, node, capacity } = launchable.includes(best) ? this.#launch(best) : best;
    for (const { pod, demand } of filters) {
      this.#topology.add(pod, node);
      capacity.add(demand);
    }
    this.#count(`${zone} ${owner}`);
    this.#count(zone);
    for (const key of pvcs) this.#pvcZones.set(key, zone);
    return { targetZone: zone, ...(group !== undefined && index !== undefined && { newNode: { group, index } }) };
  }

  #launch({ node, ...rest }: Host): Host {
    const index = this.#planned.length;
    const labels = { ...node.metadata.labels, [hostLabel]: `planned ${index}` };
    const capacity = this.#occupancy.measure(rest.like, isNodeBoundPod);
    const host = { ...rest, index, capacity, node: { ...node, metadata: { name: '', labels } } };
    this.#planned.push(host);
    return host;
  }

  #count(key: string): void {
    this.#counts.set(key, (this.#counts.get(key) ?? 0) + 1);
  }
}

function describeObstacle(reasons: readonly string[], pods: readonly Pod[]): NonNullable<ZonePvc['obstacle']> {
  const isSpread = pods
    .flatMap(({ spec }) => spec.topologySpreadConstraints ?? [])
    .filter(({ nodeTaintsPolicy, minDomains }) => nodeTaintsPolicy !== 'Honor' || minDomains !== undefined)
    .some(({ topologyKey }) => reasons.includes(describeSpread(topologyKey)));
  return {
    cause: `its pod cannot be scheduled in any other zone (${formatList(reasons)}), and no node group there can launch a node for it`,
    next: isSpread
      ? 'Set `nodeTaintsPolicy: Honor` and no `minDomains` in the topology spread constraints of the workload, so that they ignore the fenced zone, then re-run.'
      : 'Let a matching node group or NodePool launch nodes in another zone, or relax that constraint of the workload, then re-run.',
  };
}

function fence(node: Node): Node {
  const taint = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' };
  return { ...node, spec: { taints: [...(node.spec.taints ?? []), taint] } };
}

/** A node of the zone that is in no known group, such as one of Karpenter, stands for new ones in every zone. */
function listLaunchable(
  state: ZoneState,
  groups: readonly NodeGroup[],
  zones: readonly string[],
): Omit<Host, 'capacity'>[] {
  const byInstance = new Map(state.objects.nodes.map((node) => [instanceIdOf(node), node]));
  const grouped = new Set(groups.flatMap(({ memberIds }) => memberIds));
  const getMemory = ({ status }: Node): number => quantityBytes(status?.allocatable?.memory) ?? 0;
  const ofGroups = groups
    .filter(({ canLaunch }) => canLaunch)
    .flatMap(({ name: group, memberIds, nodeTemplate, zones: own }) => {
      const [like] = memberIds
        .flatMap((id) => byInstance.get(id) ?? [])
        .sort((one, other) => getMemory(other) - getMemory(one));
      const template = like ?? fromTemplate(nodeTemplate);
      return zones
        .filter((zone) => own.includes(zone))
        .map((zone) => ({ node: relocate(template, zone, state), zone, group, like }));
    });
  const others = [...state.zoneNodes.values()].filter((node) => !grouped.has(instanceIdOf(node) ?? ''));
  return [...ofGroups, ...others.flatMap((node) => zones.map((zone) => ({ node: relocate(node, zone, state), zone })))];
}

/** The tags are `label/KEY=VALUE` and `taint/KEY=VALUE:EFFECT`. */
function fromTemplate(tags: NodeGroup['nodeTemplate']): Node {
  const list = (prefix: string): [string, string][] =>
    Object.entries(tags).flatMap(([key, value]) => (key.startsWith(prefix) ? [[key.slice(prefix.length), value]] : []));
  const taints = list('taint/').map(([key, text]) => {
    const [value = '', effect = 'NoSchedule'] = text.split(':');
    return { key, value, effect };
  });
  const labels = { 'kubernetes.io/os': 'linux', ...Object.fromEntries(list('label/')) };
  return { metadata: { name: '', labels }, spec: { taints } };
}

/** A new node like this one. It has its own hostname, the ID of its zone, and no temporary taints. */
function relocate({ metadata, spec }: Node, zone: string, { objects }: ZoneState): Node {
  const zoneId = objects.nodes.find((node) => zoneOf(node) === zone)?.metadata.labels?.[zoneIdLabel] ?? zone;
  const labels = Object.entries({
    ...metadata.labels,
    [zoneLabels[0]]: zone,
    [hostLabel]: 'new node',
    [zoneIdLabel]: zoneId,
  }).map(([key, value]) => [key, isZoneLabel(key) ? zone : value]);
  const temporary =
    /^(node\.kubernetes\.io|rekindle\.io|karpenter\.sh|eks\.amazonaws\.com)\/|ClusterAutoscaler$|agent-not-ready$/;
  const taints = (spec.taints ?? []).filter(({ key }) => !temporary.test(key));
  return { ...asSchedulable({ metadata: { name: '', labels: Object.fromEntries(labels) }, spec }), spec: { taints } };
}
