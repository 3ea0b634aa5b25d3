/** The nodes that Karpenter or EKS Auto Mode can launch. A NodePool has no nodes while its pods are stopped or cannot be scheduled. Pure. */

import { quantityBytes } from '../../../contracts/quantity.ts';
import { groupBy, ownValue } from '../../../lib/objects.ts';
import { computeTypeLabel, isAutoModePool, type NodePool, nodePoolLabel } from '../api/node-objects.ts';
import type { Node, PodSpec, SelectorRequirement } from '../api/objects.ts';
import { explainUnschedulable, meets } from '../nodes/scheduling.ts';
import type { LaunchZones } from './launch-zones.ts';
import type { Demand } from './node-capacity.ts';
import type { NodeSupply } from './node-supply.ts';
import { hostLabel } from './pod-topology.ts';

type Labels = Readonly<Record<string, string>>;

/** A pod may select these although the NodePool does not name them, because they follow from the instance. */
const instanceLabel =
  /^((beta\.|node\.)?kubernetes\.io\/(arch|os|instance-type)|karpenter\.sh\/capacity-type|(karpenter\.k8s\.aws|eks\.amazonaws\.com)\/instance-.+)$/;

export class NodePools {
  readonly #pools: readonly NodePool[];
  readonly #poolZones: NodeSupply['poolZones'];
  readonly #zones: LaunchZones;
  /** By `pool resource`: what the planned pods request. */
  readonly #planned = new Map<string, number>();

  constructor(zones: LaunchZones, { nodePools = [], poolZones }: NodeSupply) {
    this.#pools = nodePools;
    this.#poolZones = poolZones;
    this.#zones = zones;
  }

  canLaunchIn(zone: string): boolean {
    return this.#pools.some((pool) => this.#findObstacle(pool, zone) === null);
  }

  /** The NodePools that may be able to use more zones than the nodes show. */
  listPoolsWithUnknownZones(): string[] {
    return this.#pools.map(({ metadata }) => metadata.name).filter((name) => !ownValue(this.#poolZones, name));
  }

  /** Counts a pod on a new node against the limits of the node's NodePool. */
  add({ metadata: { labels } }: Node, { amounts }: Demand): void {
    for (const resource of ['cpu', 'memory']) {
      const key = `${labels?.[nodePoolLabel]} ${resource}`;
      this.#planned.set(key, (this.#planned.get(key) ?? 0) + (amounts.get(resource) ?? 0) / 1000);
    }
  }

  /** New nodes of unknown size whose labels and taints suit the pod. `explainNoLaunch` says whether they can be launched. */
  listNodes(zone: string, pod: PodSpec): Node[] {
    const terms = pod.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [{}];
    const wishes = terms.map(({ matchExpressions = [] }) => [...toRequirements(pod.nodeSelector), ...matchExpressions]);
    return this.#pools
      .flatMap((pool) => wishes.map((wanted) => this.#createNode(pool, zone, wanted)))
      .filter((node) => explainUnschedulable(node, pod, []) === null);
  }

  /** Why the node's NodePool cannot launch another in the zone. Null if it can, or if it is unknown. */
  explainNoLaunch({ metadata: { labels } }: Node, zone: string, demand?: Demand): string | null {
    const pool = this.#pools.find(({ metadata }) => metadata.name === labels?.[nodePoolLabel]);
    const obstacle = pool && this.#findObstacle(pool, zone, demand);
    return obstacle ? `NodePool ${pool.metadata.name} ${obstacle}` : null;
  }

  #findObstacle(pool: NodePool, zone: string, demand?: Demand): string | null {
    const { metadata, spec, status } = pool;
    const subnets = ownValue(this.#poolZones, metadata.name);
    const hasSubnet = subnets?.some(({ name }) => name === zone) ?? this.#zones.hasNodes(zone);
    const location = hasSubnet ? this.#zones.getLabels(zone) : undefined;
    const allows = (one: SelectorRequirement): boolean => !location?.[one.key] || meets(location[one.key], one);
    if (location === undefined || !listRequirements(pool).every(allows)) return `cannot use ${zone}`;
    if (metadata.deletionTimestamp || status?.conditions?.some((one) => one.type === 'Ready' && one.status === 'False'))
      return 'is not Ready';
    if (spec?.replicas !== undefined) return 'has a fixed size';
    const parse = (quantity: string | number = 0): number => quantityBytes(String(quantity)) ?? 0;
    const exhausted = ['cpu', 'memory', 'nodes'].find((name) => {
      if (spec?.limits?.[name] === undefined) return false;
      const used = parse(status?.resources?.[name]) + (this.#planned.get(`${metadata.name} ${name}`) ?? 0);
      const room = parse(spec.limits[name]) - used;
      return room <= 0 || room < (demand?.amounts.get(name) ?? 0) / 1000;
    });
    return exhausted === undefined ? null : `has reached its ${exhausted} limit`;
  }

  /** Each label that the NodePool leaves open gets a value that the pod wants. */
  #createNode(pool: NodePool, zone: string, wanted: readonly SelectorRequirement[]): Node {
    const own = groupBy(listRequirements(pool), ({ key }) => key);
    const keys = new Set([...own.keys(), ...wanted.map(({ key }) => key).filter((key) => instanceLabel.test(key))]);
    const chosen = [...keys].flatMap((key) => {
      const [required = [], wished] = [own.get(key), wanted.filter((one) => one.key === key)];
      const allowed = [...[...required, ...wished].flatMap(listCandidates), 'any'].filter((value) =>
        required.every((one) => meets(value, one)),
      );
      const value = allowed.find((candidate) => wished.every((one) => meets(candidate, one))) ?? allowed[0];
      return value === undefined ? [] : [[key, value]];
    });
    const labels = { ...Object.fromEntries(chosen), ...this.#zones.getLabels(zone), [hostLabel]: 'new node' };
    return {
      metadata: { name: '', labels },
      spec: { taints: pool.spec?.template?.spec?.taints ?? [] },
      status: { conditions: [{ type: 'Ready', status: 'True' }] },
    };
  }
}

function listRequirements(pool: NodePool): SelectorRequirement[] {
  const { metadata, spec } = pool;
  const { metadata: { labels } = {}, spec: { requirements = [] } = {} } = spec?.template ?? {};
  const autoMode = isAutoModePool(pool) && { [computeTypeLabel]: 'auto' };
  return [...toRequirements({ ...labels, ...autoMode, [nodePoolLabel]: metadata.name }), ...requirements];
}

function toRequirements(labels: Labels = {}): SelectorRequirement[] {
  return Object.entries(labels).map(([key, value]) => ({ key, operator: 'In', values: [value] }));
}

function listCandidates({ operator, values = [] }: SelectorRequirement): readonly string[] {
  return /^[GL]t/.test(operator) ? [-1, 0, 1].map((step) => String(Number(values[0]) + step)) : values;
}
