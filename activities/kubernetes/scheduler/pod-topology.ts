/** The scheduler's InterPodAffinity and PodTopologySpread filters. Pure. */

import { groupBy } from '../../../lib/objects.ts';
import { selects } from '../api/label-selector.ts';
import type { KubernetesObject, Node, Pod, PodAffinityTerm, SpreadConstraint } from '../api/objects.ts';
import { hasPodFinished } from '../api/objects.ts';
import { explainNodeAffinity, explainTaints } from '../nodes/scheduling.ts';

/** Why the pod cannot be scheduled on the node, or null. */
export type NodeFilter = (node: Node) => string | null;

export const hostLabel = 'kubernetes.io/hostname';

const listAffinity = ({ spec }: Pod): readonly PodAffinityTerm[] =>
  spec.affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
const listAntiAffinity = ({ spec }: Pod): readonly PodAffinityTerm[] =>
  spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
const getDomain = (node: Node | null, { topologyKey }: PodAffinityTerm): string | undefined =>
  node?.metadata.labels?.[topologyKey];

export function hasPodAffinity(pod: Pod): boolean {
  return listAffinity(pod).length > 0;
}

export function describeSpread(topologyKey: string): string {
  return `topology spread by ${topologyKey}`;
}

export class PodTopology {
  readonly #nodes: Set<Node>;
  /** By namespace. Null for a pod whose node is not decided yet. */
  readonly #pods = new Map<string, Map<Pod, Node | null>>();
  readonly #antiAffinities: { readonly owner: Pod; readonly term: PodAffinityTerm; readonly node: Node }[] = [];
  readonly #namespaces: ReadonlyMap<string, KubernetesObject>;

  /** Without `namespaces`, the caller does not know the whole cluster, so an affinity to other namespaces counts as met. */
  constructor(nodes: Iterable<Node>, namespaces: readonly KubernetesObject[] = []) {
    this.#nodes = new Set(nodes);
    this.#namespaces = new Map(namespaces.map((one) => [one.metadata.name, one]));
  }

  /** With the pods on their current nodes. */
  static of(nodes: readonly Node[], pods: readonly Pod[], namespaces?: readonly KubernetesObject[]): PodTopology {
    const byName = new Map(nodes.map((node) => [node.metadata.name, node]));
    const topology = new PodTopology(nodes, namespaces);
    for (const pod of pods) if (!hasPodFinished(pod)) topology.add(pod, byName.get(pod.spec.nodeName ?? '') ?? null);
    return topology;
  }

  add(pod: Pod, node: Node | null): void {
    const { namespace = '' } = pod.metadata;
    this.#pods.set(namespace, (this.#pods.get(namespace) ?? new Map()).set(pod, node));
    if (node === null) return;
    this.#nodes.add(node);
    for (const term of listAntiAffinity(pod)) this.#antiAffinities.push({ owner: pod, term, node });
  }

  /** For a pod that was added without a node, and gets none. */
  remove(pod: Pod): void {
    this.#pods.get(pod.metadata.namespace ?? '')?.delete(pod);
  }

  createFilter(pod: Pod): NodeFilter {
    const constraints = (pod.spec.topologySpreadConstraints ?? []).filter(
      ({ whenUnsatisfiable }) => whenUnsatisfiable === 'DoNotSchedule',
    );
    const filters = [
      ...this.#createAntiAffinityFilters(pod),
      ...this.#createAffinityFilters(pod),
      ...constraints.map((one) => this.#createSpreadFilter(pod, one, constraints)),
    ];
    return (node) => filters.reduce<string | null>((reason, filter) => reason ?? filter(node), null);
  }

  /** Anti-affinity is symmetric: the terms of the running pods keep this one away too. */
  #createAntiAffinityFilters(pod: Pod): NodeFilter[] {
    const conflicts = [
      ...listAntiAffinity(pod).flatMap((term) => this.#find(pod, [term]).map(([, node]) => ({ term, node }))),
      ...this.#antiAffinities.filter(({ owner, term }) => this.#matches(owner, term, pod)),
    ].filter(({ term, node }) => getDomain(node, term) !== undefined);
    return [...groupBy(conflicts, ({ term }) => term.topologyKey)].map(([topologyKey, all]) => {
      const taken = new Set(all.map(({ term, node }) => getDomain(node, term)));
      return (node) => (taken.has(getDomain(node, { topologyKey })) ? `pod anti-affinity by ${topologyKey}` : null);
    });
  }

  /** One pod must match all terms. The first of a group of pods that require each other may run anywhere. */
  #createAffinityFilters(pod: Pod): NodeFilter[] {
    const terms = listAffinity(pod);
    const isUnknown = ({ namespaceSelector, namespaces = [] }: PodAffinityTerm): boolean =>
      this.#namespaces.size === 0 && (!!namespaceSelector || namespaces.some((one) => one !== pod.metadata.namespace));
    if (terms.length === 0 || terms.some(isUnknown)) return [];
    const nodes = this.#find(pod, terms).map(([, node]) => node);
    const isOpen = terms.every((term) => this.#matches(pod, term, pod))
      ? nodes.every((node) => terms.every((term) => getDomain(node, term) === undefined))
      : nodes.includes(null);
    return terms.map((term) => {
      const domains = new Set(nodes.map((node) => getDomain(node, term)));
      return (node) => {
        const domain = getDomain(node, term);
        return domain !== undefined && (isOpen || domains.has(domain)) ? null : `pod affinity by ${term.topologyKey}`;
      };
    });
  }

  /** By default, tainted and unreachable nodes still count as a domain, whose emptiness limits all others. */
  #createSpreadFilter(pod: Pod, constraint: SpreadConstraint, all: readonly SpreadConstraint[]): NodeFilter {
    const { maxSkew, minDomains = 1, nodeAffinityPolicy, nodeTaintsPolicy, topologyKey } = constraint;
    const isEligible = (node: Node): boolean =>
      all.every((one) => getDomain(node, one) !== undefined) &&
      (nodeAffinityPolicy === 'Ignore' || explainNodeAffinity(node, pod.spec) === null) &&
      (nodeTaintsPolicy !== 'Honor' || explainTaints(node, pod.spec) === null);
    const counts = new Map([...this.#nodes].filter(isEligible).map((node) => [getDomain(node, constraint), 0]));
    const { matchLabels = {}, matchExpressions = [] } = constraint.labelSelector ?? {};
    const isEmpty =
      [...Object.keys(matchLabels), ...matchExpressions, ...(constraint.matchLabelKeys ?? [])].length === 0;
    for (const [{ metadata }, node] of isEmpty ? [] : this.#find(pod, [constraint])) {
      if (node === null || metadata.deletionTimestamp !== undefined || !isEligible(node)) continue;
      const domain = getDomain(node, constraint);
      counts.set(domain, (counts.get(domain) ?? 0) + 1);
    }
    const least = counts.size < minDomains ? 0 : Math.min(...counts.values());
    const most = least + maxSkew - Number(this.#matches(pod, constraint, pod));
    return (node) => {
      const domain = getDomain(node, constraint);
      return domain !== undefined && (counts.get(domain) ?? 0) <= most ? null : describeSpread(topologyKey);
    };
  }

  #find(owner: Pod, terms: readonly PodAffinityTerm[]): [Pod, Node | null][] {
    return [...this.#pods]
      .flatMap(([namespace, pods]) => (terms.every((term) => this.#covers(owner, term, namespace)) ? [...pods] : []))
      .filter(([pod]) => pod !== owner && terms.every((term) => this.#matches(owner, term, pod)));
  }

  #matches(owner: Pod, term: PodAffinityTerm, { metadata: { namespace = '', labels = {} } }: Pod): boolean {
    if (!term.labelSelector || !this.#covers(owner, term, namespace)) return false;
    const { labelSelector, matchLabelKeys = [], mismatchLabelKeys = [] } = term;
    const own = owner.metadata;
    const compare = (keys: readonly string[], isEqual: boolean): boolean =>
      keys.every((key) => own.labels?.[key] === undefined || (own.labels[key] === labels[key]) === isEqual);
    return selects(labelSelector, labels) && compare(matchLabelKeys, true) && compare(mismatchLabelKeys, false);
  }

  #covers({ metadata }: Pod, { namespaces = [], namespaceSelector }: PodAffinityTerm, name: string): boolean {
    if (namespaces.includes(name)) return true;
    if (!namespaceSelector) return namespaces.length === 0 && name === metadata.namespace;
    return selects(
      namespaceSelector,
      this.#namespaces.get(name)?.metadata.labels ?? { 'kubernetes.io/metadata.name': name },
    );
  }
}
