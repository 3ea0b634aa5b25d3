/** Plans the replacement of dead nodes that Karpenter or EKS Auto Mode launched. Pure. */

import type { DisplacedWorkload, NodeWorkloads } from '../../../activities/kubernetes/nodes/contract.ts';
import { groupBy } from '../../../lib/objects.ts';
import { formatList, plural } from '../../../lib/text.ts';
import { type ClassifiedNode, isKarpenterNode } from './classify.ts';
import type { NodeReplacementInput } from './contract.ts';
import { omitPodsWithoutData } from './local-plan.ts';
import type { KarpenterNode, KarpenterPlanData, NodeFacts } from './model.ts';
import { splitIntoWaves, type WaveLimits } from './waves.ts';

/** Controllers that later waves depend on: one launches the new nodes, the other detaches and attaches the volumes. */
const essentialController = /karpenter|ebs-csi-controller/;

/** A run that names `autoScalingGroups` touches no node outside them. */
export function findDeadKarpenterNodes(
  classified: readonly ClassifiedNode[],
  { autoScalingGroups }: NodeReplacementInput,
): readonly KarpenterNode[] {
  if (autoScalingGroups !== undefined) return [];
  return classified.flatMap((one) => {
    const { name, uid, instanceId, zone, nodeClaim, pods = 0 } = one.node;
    if (one.state !== 'dead' || !isKarpenterNode(one)) return [];
    if (name === undefined || uid === undefined || instanceId === null || nodeClaim === undefined) return [];
    return {
      node: name,
      nodeUid: uid,
      instanceId,
      zone,
      pods,
      nodeClaim: nodeClaim.name,
      nodeClaimUid: nodeClaim.uid,
      ...(one.isHung && { isHung: true }),
    };
  });
}

/** Null if no Karpenter node is dead. */
export function planKarpenter(
  { cluster, workloads = [], local }: NodeFacts,
  classified: readonly ClassifiedNode[],
  input: NodeReplacementInput,
  limits: WaveLimits,
): KarpenterPlanData | null {
  const dead = findDeadKarpenterNodes(classified, input);
  if (dead.length === 0) return null;
  const names = new Set(dead.map(({ node }) => node));
  const displaced = workloads.filter(({ node }) => names.has(node));
  const urgent = new Set(displaced.filter(runsEssentialController).map(({ node }) => node));
  const waves = [dead.filter(({ node }) => urgent.has(node)), dead.filter(({ node }) => !urgent.has(node))];
  const [notReadySince = null] = classified
    .flatMap(({ node }) => (names.has(node.name ?? '') ? (node.since ?? []) : []))
    .sort();
  return {
    nodePools: cluster.nodePools ?? [],
    waves: waves
      .flatMap((nodes) => splitIntoWaves(nodes, limits))
      .map((wave) => wave.map(({ pods: _, ...ref }) => ref)),
    workloads: mergeWorkloads(displaced.map((one) => omitPodsWithoutData(one, local))),
    unmanagedPods: displaced.flatMap(({ unmanagedPods }) => unmanagedPods).sort(),
    notReadySince,
  };
}

function runsEssentialController({ workloads }: NodeWorkloads): boolean {
  return workloads.some(({ name }) => essentialController.test(name));
}

/** One entry for each controller. Deployments and ReplicaSets are checked by replica count, so their pod names are dropped. */
function mergeWorkloads(displaced: readonly NodeWorkloads[]): readonly DisplacedWorkload[] {
  const all = displaced.flatMap(({ workloads }) => workloads);
  return [...groupBy(all, ({ kind, namespace, name }) => `${kind} ${namespace}/${name}`)]
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .flatMap(([, same]) => {
      const [first] = same;
      if (first === undefined) return [];
      const isCounted = first.kind === 'Deployment' || first.kind === 'ReplicaSet';
      return [{ ...first, pods: isCounted ? [] : same.flatMap(({ pods }) => pods).sort() }];
    });
}

export function summarizeKarpenter({ waves }: KarpenterPlanData): string {
  const count = waves.flat().length;
  const nodes = plural(count, 'dead Karpenter node');
  return `Terminate and replace ${nodes} in ${plural(waves.length, 'wave')}`;
}

export const nodeCountWarning =
  'Karpenter launches nodes only for pending pods, within the NodePool limits, so the number of nodes may change';

export function listKarpenterWarnings({ workloads, unmanagedPods }: KarpenterPlanData): readonly string[] {
  const controllers = workloads.filter(({ kind, name }) => kind === 'Deployment' && name.includes('karpenter'));
  return [
    nodeCountWarning,
    ...controllers.map(
      ({ namespace, name }) =>
        `Deployment ${namespace}/${name} has a pod on a dead node. If that is the only Karpenter controller, it needs room on an existing node before any node can be launched`,
    ),
    ...(unmanagedPods.length === 0
      ? []
      : [`These pods have no controller and will not be recreated: ${formatList(unmanagedPods)}`]),
  ];
}
