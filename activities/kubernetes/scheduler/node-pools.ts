/** The nodes that Karpenter or EKS Auto Mode can launch. A NodePool has no nodes while its pods are stopped or cannot be scheduled. Pure. */

import { zoneLabels } from '../../../contracts/ebs-driver.ts';
import { quantityBytes } from '../../../contracts/quantity.ts';
import { groupBy } from '../../../lib/objects.ts';
import { isEvacuated, isInShiftedZone, isUsableWorker, type NodePool, nodePoolLabel } from '../api/node-objects.ts';
import type { Node, PodSpec, SelectorRequirement } from '../api/objects.ts';
import { explainUnschedulable, meets, zoneOf } from '../nodes/scheduling.ts';
import { hostLabel } from './pod-topology.ts';

type Labels = Readonly<Record<string, string>>;

const locationLabel = /^(topology|failure-domain)\..*\/(zone|zone-id|region)$/;
/** A pod may select these although the NodePool does not name them, because they follow from the instance. */
const instanceLabel =
  /^((beta\.|node\.)?kubernetes\.io\/(arch|os|instance-type)|karpenter\.sh\/capacity-type|(karpenter\.k8s\.aws|eks\.amazonaws\.com)\/instance-.+)$/;

export class NodePools {
  readonly #pools: readonly NodePool[];
  /** The location labels of each zone in which a node shows that the cluster has a working subnet. */
  readonly #zones = new Map<string, Labels>();
  #count = 0;

  constructor(nodes: readonly Node[], pools: readonly NodePool[] = []) {
    this.#pools = pools;
    for (const [zone, members] of groupBy(nodes, zoneOf)) {
      const labels = members.find(isUsableWorker)?.metadata.labels;
      if (zone === null || !labels || members.some((node) => isEvacuated(node) || isInShiftedZone(node))) continue;
      const location = Object.entries(labels).filter(([key]) => locationLabel.test(key));
      this.#zones.set(zone, Object.fromEntries([...location, ...zoneLabels.map((key) => [key, zone])]));
    }
  }

  /** New nodes of unknown size whose labels and taints suit the pod. */
  listNodes(zone: string, pod: PodSpec): Node[] {
    const terms = pod.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [{}];
    const wishes = terms.map(({ matchExpressions = [] }) => [...toRequirements(pod.nodeSelector), ...matchExpressions]);
    return this.#pools
      .filter((pool) => this.#findObstacle(pool, zone) === null)
      .flatMap((pool) => wishes.map((wanted) => this.#createNode(pool, zone, wanted)))
      .filter((node) => explainUnschedulable(node, pod, []) === null);
  }

  /** Why the node's NodePool cannot launch another in the zone. Null if it can, or if it is unknown. */
  explainNoLaunch({ metadata: { labels } }: Node, zone: string): string | null {
    const pool = this.#pools.find(({ metadata }) => metadata.name === labels?.[nodePoolLabel]);
    const obstacle = pool && this.#findObstacle(pool, zone);
    return obstacle ? `NodePool ${pool.metadata.name} ${obstacle}` : null;
  }

  #findObstacle(pool: NodePool, zone: string): string | null {
    const { metadata, spec, status } = pool;
    const location = this.#zones.get(zone);
    const allows = (one: SelectorRequirement): boolean => !location?.[one.key] || meets(location[one.key], one);
    if (location === undefined || !listRequirements(pool).every(allows)) return `cannot use ${zone}`;
    if (metadata.deletionTimestamp || status?.conditions?.some((one) => one.type === 'Ready' && one.status === 'False'))
      return 'is not Ready';
    if (spec?.replicas !== undefined) return 'has a fixed size';
    const parse = (quantity: string | number = 0): number => quantityBytes(String(quantity)) ?? 0;
    const exhausted = ['cpu', 'memory', 'nodes'].find(
      (name) => spec?.limits?.[name] !== undefined && parse(status?.resources?.[name]) >= parse(spec.limits[name]),
    );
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
    const labels = { ...Object.fromEntries(chosen), ...this.#zones.get(zone), [hostLabel]: `new ${this.#count++}` };
    return {
      metadata: { name: '', labels },
      spec: { taints: pool.spec?.template?.spec?.taints ?? [] },
      status: { conditions: [{ type: 'Ready', status: 'True' }] },
    };
  }
}

function listRequirements({ metadata, spec }: NodePool): SelectorRequirement[] {
  const { metadata: { labels } = {}, spec: { requirements = [], nodeClassRef } = {} } = spec?.template ?? {};
  const autoMode = nodeClassRef?.group === 'eks.amazonaws.com' && { 'eks.amazonaws.com/compute-type': 'auto' };
  return [...toRequirements({ ...labels, ...autoMode, [nodePoolLabel]: metadata.name }), ...requirements];
}

function toRequirements(labels: Labels = {}): SelectorRequirement[] {
  return Object.entries(labels).map(([key, value]) => ({ key, operator: 'In', values: [value] }));
}

function listCandidates({ operator, values = [] }: SelectorRequirement): readonly string[] {
  return /^[GL]t/.test(operator) ? [-1, 0, 1].map((step) => String(Number(values[0]) + step)) : values;
}
