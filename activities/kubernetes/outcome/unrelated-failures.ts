/** After a recovery of nodes or etcd, failures that have another cause are reported but do not count. */
import { zoneLabels } from '../../../contracts/ebs-driver.ts';
import type { Group } from '../../aws/autoscaling/port.ts';
import { instanceIdOf, isEvacuated } from '../api/node-objects.ts';
import type { KubernetesObject, Node, Pod, PodSpec } from '../api/objects.ts';
import { isNodeBoundPod, listPvcNames } from '../api/objects.ts';
import { parseTime } from '../health/pods.ts';
import type { UnrelatedFailures } from '../health/workloads.ts';
import { explainUnschedulable } from '../nodes/scheduling.ts';
import { hostLabel } from '../scheduler/pod-topology.ts';
import type { OutcomeCheckInput } from './contract.ts';

const elsewhere = 'it does not run on the Auto Scaling groups in scope';

/** `groups`: those of the scope. Pure. */
export function findUnrelatedFailures(
  { scope, startedAt }: OutcomeCheckInput,
  nodes: readonly Node[],
  groups: readonly Group[],
): UnrelatedFailures {
  const evacuated = new Set(nodes.filter(isEvacuated).map(({ metadata }) => metadata.name));
  const explainNodeBound: UnrelatedFailures['explainPod'] = (pod, { failure }) => {
    const { nodeName = '' } = pod.spec;
    if (!isNodeBoundPod(pod)) return null;
    if (evacuated.has(nodeName)) return 'its node is in an evacuated zone';
    return failure === 'node' && scope.fencedNodes?.includes(nodeName) ? 'its node stays down, as planned' : null;
  };
  if (scope.infrastructureOnly !== true) return { explainPod: explainNodeBound, explainTemplate: () => null };
  const byInstance = new Map(nodes.map((node) => [instanceIdOf(node), node]));
  const members = groups.map(({ members, zones }) => ({
    zones,
    nodes: members.flatMap(({ instanceId }) => byInstance.get(instanceId) ?? []),
  }));
  const memberNames = new Set(members.flatMap((group) => group.nodes.map(({ metadata }) => metadata.name)));
  const templates = members.flatMap((group) =>
    group.nodes.flatMap((node) => group.zones.map((zone) => asNewNode(node, zone))),
  );
  // A group without a node does not show which pods it would take.
  const isUnrestricted = members.length === 0 || members.some((group) => group.nodes.length === 0);
  const otherHosts = new Set(
    nodes
      .filter(({ metadata }) => !memberNames.has(metadata.name))
      .flatMap(({ metadata }) => [metadata.name, metadata.labels?.[hostLabel]]),
  );
  // A node that no longer exists may have been a member.
  const mayRunOnGroups = (spec: PodSpec) =>
    isUnrestricted ||
    listNamedHosts(spec).some((host) => !otherHosts.has(host)) ||
    templates.some((node) => explainUnschedulable(node, spec, []) === null);
  const existing = new Set(nodes.map(({ metadata }) => metadata.name));
  return {
    explainTemplate: (spec) => (spec === undefined || mayRunOnGroups(spec) ? null : elsewhere),
    explainPod(pod, diagnosis) {
      const nodeBound = explainNodeBound(pod, diagnosis);
      if (nodeBound !== null) return nodeBound;
      const { failure } = diagnosis;
      const { metadata, spec, status } = pod;
      const { nodeName = '' } = spec;
      const isOnOtherDeadNode = failure === 'node' && !isUnrestricted && existing.has(nodeName);
      if (!memberNames.has(nodeName) && (isOnOtherDeadNode || !mayRunOnGroups(spec))) return elsewhere;
      const scheduledAt = parseTime(
        status?.conditions?.find(({ type }) => type === 'PodScheduled')?.lastTransitionTime,
      );
      if (
        failure === 'container' &&
        scheduledAt !== null &&
        scheduledAt < Math.min(startedAt, scope.nodesFailedAt ?? startedAt)
      ) {
        return 'it has been on a healthy node since before this recovery';
      }
      const createdAt = parseTime(metadata.creationTimestamp) ?? Number.POSITIVE_INFINITY;
      return failure === 'scheduling' && createdAt < (scope.nodesFailedAt ?? 0)
        ? 'it was Pending before the nodes failed'
        : null;
    },
  };
}

/** A PVC is unrelated only if all its pods are. Without a pod, nothing shows where it was used. */
export function explainUnrelatedPvc(
  { metadata: { namespace, name } }: KubernetesObject,
  pods: readonly Pod[],
  unrelated: UnrelatedFailures,
): string | null {
  const reasons = pods
    .filter((pod) => pod.metadata.namespace === namespace && listPvcNames(pod).includes(name))
    .map(({ spec }) => unrelated.explainTemplate(spec));
  return reasons.includes(null) ? null : (reasons[0] ?? null);
}

/** The nodes that a pod is bound to or requires, by name or hostname. */
function listNamedHosts({ nodeName, nodeSelector, affinity }: PodSpec): readonly string[] {
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  const required = terms
    .flatMap(({ matchExpressions = [], matchFields = [] }) => [...matchExpressions, ...matchFields])
    .filter(({ key, operator }) => operator === 'In' && [hostLabel, 'metadata.name'].includes(key))
    .flatMap(({ values = [] }) => values);
  return [nodeName ?? '', nodeSelector?.[hostLabel] ?? '', ...required].filter((host) => host !== '');
}

/** The node as its group would launch it in that zone. */
function asNewNode({ metadata, spec }: Node, zone: string): Node {
  const labels = { ...metadata.labels, ...Object.fromEntries(zoneLabels.map((label) => [label, zone])) };
  return {
    metadata: { name: metadata.name, labels },
    spec: { taints: (spec.taints ?? []).filter(({ key }) => !key.startsWith('node.kubernetes.io/')) },
    status: { conditions: [{ type: 'Ready', status: 'True' }] },
  };
}
