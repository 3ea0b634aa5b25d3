/**
 * Plans each pod's zone together with the node that it needs there. It knows taints, node selectors, and required node
 * affinity and pod anti-affinity. The scheduler decides the rest, and a pod that it cannot place gets its old volumes back.
 */

import { isZoneLabel, zoneLabels } from '../../../contracts/ebs-driver.ts';
import { groupBy } from '../../../lib/objects.ts';
import { formatList } from '../../../lib/text.ts';
import { selects } from '../api/label-selector.ts';
import { instanceIdOf, isEvacuated, isReady, zoneOf } from '../api/node-objects.ts';
import type { Node, PodSpec } from '../api/objects.ts';
import { controllerOf, hasPodFinished } from '../api/objects.ts';
import { explainUnschedulable } from '../nodes/scheduling.ts';
import type { MovableVolume, NodeGroup, ZonePvc } from './contract.ts';
import { asSchedulable, type ZoneState } from './zone-state.ts';

export interface DisplacedPod {
  readonly namespace: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly specs: readonly PodSpec[];
  /** The same for the replicas of one workload. */
  readonly owner: string;
}

export type Place = Pick<MovableVolume, 'targetZone' | 'newNode'>;

/** A node that exists, or that can be launched. */
interface Host {
  readonly node: Node;
  readonly zone: string;
  /** The Auto Scaling group that launches it. */
  readonly group?: string;
  /** Set once the plan needs it. */
  readonly index?: number;
}

const hostLabel = 'kubernetes.io/hostname';

/** Spreads pods over the healthy zones: replicas of one workload apart, and otherwise by the number of nodes. */
export class Placement {
  readonly zones: readonly string[];
  readonly #existing: readonly Host[];
  readonly #launchable: readonly Host[];
  readonly #planned: Host[] = [];
  /** The pods outside the zone, and those that are placed so far, by namespace. */
  readonly #neighbours: Map<string | undefined, { readonly labels: DisplacedPod['labels']; readonly node: Node }[]>;
  /** By zone, and by `zone owner`. */
  readonly #counts = new Map<string, number>();

  constructor(state: ZoneState, groups: readonly NodeGroup[]) {
    const { nodes, pods } = state.objects;
    this.#existing = nodes.flatMap((node) => {
      const zone = zoneOf(node);
      const isWorker = !node.spec.taints?.some(({ key }) => key === 'node-role.kubernetes.io/control-plane');
      const isUsable = isReady(node) && node.spec.unschedulable !== true && !isEvacuated(node) && isWorker;
      return isUsable && zone !== null && zone !== state.zone ? { node, zone } : [];
    });
    this.zones = [...new Set(this.#existing.map(({ zone }) => zone))].sort();
    this.#launchable = listLaunchable(state, groups, this.zones);
    const byName = new Map(nodes.map((node) => [node.metadata.name, node]));
    this.#neighbours = new Map();
    for (const pod of pods) {
      const node = byName.get(pod.spec.nodeName ?? '');
      if (node === undefined || state.isInZone(pod) || hasPodFinished(pod)) continue;
      this.#add(
        {
          namespace: pod.metadata.namespace ?? '',
          labels: pod.metadata.labels ?? {},
          owner: controllerOf(pod)?.uid ?? '',
        },
        node,
      );
    }
  }

  place(pod: DisplacedPod): Place | NonNullable<ZonePvc['obstacle']> {
    const explain = this.#createFilter(pod);
    const hosts = [this.#existing, this.#planned, this.#launchable]
      .map((all) => all.filter(({ node }) => explain(node) === null))
      .find((all) => all.length > 0);
    const rank = ([zone, { length }]: readonly [string, readonly Host[]]): readonly [number, number] => [
      this.#counts.get(`${zone} ${pod.owner}`) ?? 0,
      ((this.#counts.get(zone) ?? 0) + 1) / length,
    ];
    const [[, [best] = []] = []] = [...groupBy(hosts ?? [], ({ zone }) => zone)].sort(
      (one, other) => rank(one)[0] - rank(other)[0] || rank(one)[1] - rank(other)[1] || one[0].localeCompare(other[0]),
    );
    if (best === undefined) {
      const reasons = new Set([...this.#existing, ...this.#launchable].flatMap(({ node }) => explain(node) ?? []));
      return {
        cause: `its pod cannot be scheduled in any other zone (${formatList([...reasons])}), and no node group there can launch a node for it`,
        next: 'Add a matching node group in another zone, or relax that constraint of the workload, then re-run.',
      };
    }
    const { zone, group, index, node } = this.#launchable.includes(best) ? this.#launch(best) : best;
    this.#add(pod, node);
    this.#count(zone);
    return { targetZone: zone, ...(group !== undefined && index !== undefined && { newNode: { group, index } }) };
  }

  #createFilter({ namespace, specs }: DisplacedPod): (node: Node) => string | null {
    const terms = specs
      .flatMap(({ affinity }) => affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [])
      .filter((term) => !(term.namespaceSelector ?? term.matchLabelKeys ?? term.mismatchLabelKeys));
    const taken = terms.map(({ labelSelector, namespaces = [namespace], topologyKey }) => {
      const neighbours = namespaces.flatMap((one) => this.#neighbours.get(one) ?? []);
      const matching = neighbours.filter(({ labels }) => labelSelector !== undefined && selects(labelSelector, labels));
      return {
        topologyKey,
        domains: new Set(matching.flatMap(({ node }) => node.metadata.labels?.[topologyKey] ?? [])),
      };
    });
    return (node) => {
      const conflict = taken.find(({ topologyKey, domains }) => domains.has(node.metadata.labels?.[topologyKey] ?? ''));
      const [reason] = specs.flatMap((spec) => explainUnschedulable(node, spec, []) ?? []);
      return reason ?? (conflict === undefined ? null : `pod anti-affinity by ${conflict.topologyKey}`);
    };
  }

  #launch({ node, ...rest }: Host): Host {
    const index = this.#planned.length;
    const labels = { ...node.metadata.labels, [hostLabel]: `planned ${index}` };
    const host = { ...rest, index, node: { ...node, metadata: { name: '', labels } } };
    this.#planned.push(host);
    return host;
  }

  #add({ namespace, labels, owner }: Omit<DisplacedPod, 'specs'>, node: Node): void {
    const neighbours = this.#neighbours.get(namespace) ?? [];
    neighbours.push({ labels, node });
    this.#neighbours.set(namespace, neighbours);
    this.#count(`${zoneOf(node)} ${owner}`);
  }

  #count(key: string): void {
    this.#counts.set(key, (this.#counts.get(key) ?? 0) + 1);
  }
}

/** A node of the zone that is in no known group, such as one of Karpenter, is taken to be available in every zone. */
function listLaunchable(state: ZoneState, groups: readonly NodeGroup[], zones: readonly string[]): Host[] {
  const byInstance = new Map(state.objects.nodes.map((node) => [instanceIdOf(node), node]));
  const grouped = new Set(groups.flatMap(({ memberIds }) => memberIds));
  const ofGroups = groups
    .filter(({ canLaunch }) => canLaunch)
    .flatMap(({ name: group, memberIds, nodeTemplate, zones: own }) => {
      const like = memberIds.map((id) => byInstance.get(id)).find(Boolean) ?? fromTemplate(nodeTemplate);
      return zones.filter((zone) => own.includes(zone)).map((zone) => ({ node: relocate(like, zone), zone, group }));
    });
  const others = [...state.zoneNodes.values()].filter((node) => !grouped.has(instanceIdOf(node) ?? ''));
  return [...ofGroups, ...others.flatMap((node) => zones.map((zone) => ({ node: relocate(node, zone), zone })))];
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

/** A new node like this one. It has neither the hostname, the zone ID nor the temporary taints of the original. */
function relocate({ metadata, spec }: Node, zone: string): Node {
  const labels = Object.entries({ ...metadata.labels, [zoneLabels[0]]: zone })
    .filter(([key]) => key !== hostLabel && key !== 'topology.k8s.aws/zone-id')
    .map(([key, value]) => [key, isZoneLabel(key) ? zone : value]);
  const temporary =
    /^(node\.kubernetes\.io|rekindle\.io|karpenter\.sh|eks\.amazonaws\.com)\/|ClusterAutoscaler$|agent-not-ready$/;
  const taints = (spec.taints ?? []).filter(({ key }) => !temporary.test(key));
  return { ...asSchedulable({ metadata: { name: '', labels: Object.fromEntries(labels) }, spec }), spec: { taints } };
}
