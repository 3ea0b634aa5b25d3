/** Where the pods of one PVC can run. */

import type { ZoneFit } from '../../../contracts/choose-zone.ts';
import { groupBy } from '../../../lib/objects.ts';
import type { Node, NodeSelectorTerm, Pod } from '../api/objects.ts';
import { explainUnschedulable, zoneOf } from '../nodes/scheduling.ts';
import type { NodePools } from '../scheduler/node-pools.ts';
import type { Occupancy } from '../scheduler/occupancy.ts';
import { hostLabel, type NodeFilter, PodTopology } from '../scheduler/pod-topology.ts';

/** A consumer's pod, and the node affinity of its other volumes. */
export interface PlacedPod {
  readonly pod: Pod;
  /** Its PVCs, if the spec is that of a template and lacks some. */
  readonly pvcs?: readonly string[];
  readonly otherVolumePlaces: readonly (readonly NodeSelectorTerm[])[];
}

const anyPod: PlacedPod = { pod: { metadata: { name: '' }, spec: {} }, otherVolumePlaces: [] };

export interface Surroundings {
  /** The other pods. The consumers are added to it, without a node. */
  readonly topology: PodTopology;
  /** Without it, no zone has a shortage. */
  readonly occupancy?: Occupancy;
  readonly pools?: NodePools;
}

/** For each zone, sorted by name: how many nodes fit every consumer. */
export function zoneFits(
  nodes: readonly Node[],
  pods: readonly PlacedPod[],
  { topology, occupancy, pools }: Surroundings = { topology: new PodTopology(nodes) },
): ZoneFit[] {
  for (const { pod } of pods) topology.add(pod, null);
  const filters = pods.map((one) => ({ ...one, explain: topology.createFilter(one.pod) }));
  return [...groupBy(nodes, zoneOf)]
    .flatMap(([zone, members]) => {
      if (zone === null) return [];
      const all = [...members, ...pods.flatMap(({ pod }) => pools?.listNodes(zone, pod.spec) ?? [])];
      const existing = zoneFit(zone, members, pods.length > 0 ? pods : [anyPod]);
      const needsNode = existing.fittingNodes === 0 && all.length > members.length;
      // A conflict that another node in the zone would resolve does not strand the volume.
      const candidates = [...members.map(withNewHostname), ...all];
      const unmet = filters.find(({ explain }) => candidates.every(explain));
      const conflict = unmet && candidates.map(unmet.explain)[0];
      const [shortage] = occupancy && !conflict ? filters.flatMap((one) => listShortages(all, one, occupancy)) : [];
      return {
        ...(needsNode ? { ...zoneFit(zone, all, pods), nodes: members.length, needsNode } : existing),
        ...(conflict && { conflict }),
        ...(shortage && { shortage }),
      };
    })
    .sort((left, right) => left.zone.localeCompare(right.zone));
}

/** Empty if a suitable node has room. */
function listShortages(
  nodes: readonly Node[],
  { pod, pvcs, explain }: PlacedPod & { readonly explain: NodeFilter },
  occupancy: Occupancy,
): string[] {
  const demand = occupancy.getDemand(pod, pvcs);
  const shortages: string[] = [];
  for (const node of nodes.filter((one) => explainUnschedulable(one, pod.spec, []) === null)) {
    const shortage = explain(node) ?? occupancy.getCapacity(node).explainShortage(demand);
    if (shortage === null) return [];
    shortages.push(shortage);
  }
  return shortages;
}

function withNewHostname(node: Node): Node {
  return { ...node, metadata: { name: '', labels: { ...node.metadata.labels, [hostLabel]: 'new node' } } };
}

function zoneFit(zone: string, nodes: readonly Node[], pods: readonly PlacedPod[]): ZoneFit {
  const reasons = new Set<string>();
  let fittingNodes = nodes.length;
  let fittingAlone = nodes.length;
  for (const { pod, otherVolumePlaces } of pods) {
    const refusals = nodes.map((node) => explainUnschedulable(node, pod.spec, otherVolumePlaces));
    for (const refusal of refusals) if (refusal !== null) reasons.add(refusal);
    // Consumers may run on different nodes, so the most constrained one decides.
    fittingNodes = Math.min(fittingNodes, refusals.filter((refusal) => refusal === null).length);
    fittingAlone = Math.min(
      fittingAlone,
      nodes.filter((node) => explainUnschedulable(node, pod.spec, []) === null).length,
    );
  }
  return { zone, nodes: nodes.length, fittingNodes, fittingAlone, reasons: [...reasons].sort() };
}
