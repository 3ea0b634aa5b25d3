import { zoneLabels } from '../../../contracts/ebs-driver.ts';
import { marks } from '../../../contracts/marks.ts';
import { groupBy } from '../../../lib/objects.ts';
import type { Group } from '../../aws/autoscaling/port.ts';
import { kinds } from '../api/kinds.ts';
import type { KubernetesObject, Node, Pod, PodSpec } from '../api/objects.ts';
import { instanceIdOf, isEvacuated } from '../nodes/node-objects.ts';
import { controllerOf, isNodeBoundPod } from '../nodes/pods-of-nodes.ts';
import { explainUnschedulable } from '../nodes/scheduling.ts';
import { isObserved } from '../workloads/workload-status.ts';
import type { OutcomeCheckInput } from './contract.ts';
import type { PodDiagnosis } from './diagnose-pod.ts';
import {
  type Diagnosis,
  describeCommand,
  diagnoseDeletion,
  diagnosePod,
  isFinished,
  type PodContext,
  parseTime,
} from './diagnose-pod.ts';
import type { Controller, LiveState } from './live-state.ts';

/** A top-level controller with its unfinished pods, or a pod whose controller is not among the listed ones. */
export interface LiveWorkload extends Controller {
  readonly pods: readonly Pod[];
}

/** The counters by which built-in and custom controllers report their replicas. */
interface ReplicaFields {
  readonly spec?: { readonly replicas?: unknown; readonly instances?: unknown };
  readonly status?: Readonly<Record<string, unknown>>;
}

const progressOrder = ['blocked', 'retrying', 'starting'];

export function groupWorkloads({ controllers, pods }: LiveState): readonly LiveWorkload[] {
  const byUid = new Map(controllers.map((one) => [one.object.metadata.uid, one]));
  const listOwners = (object: KubernetesObject): readonly Controller[] => {
    const owners: Controller[] = [];
    let owner = byUid.get(controllerOf(object)?.uid ?? '');
    for (; owner !== undefined && !owners.includes(owner); owner = byUid.get(controllerOf(owner.object)?.uid ?? '')) {
      owners.push(owner);
    }
    return owners;
  };
  const running = pods.filter((pod) => !isFinished(pod));
  const owned = running.flatMap((pod) => listOwners(pod).map((owner) => ({ owner, pod })));
  const podsByOwner = groupBy(owned, ({ owner }) => owner);
  // A Deployment represents its ReplicaSets. A controller under a custom resource has its own replica count.
  const topLevel = controllers.filter(({ object }) => listOwners(object)[0]?.kind !== kinds.deployment);
  return [
    ...topLevel.map((one) => ({ ...one, pods: (podsByOwner.get(one) ?? []).map(({ pod }) => pod) })),
    ...running
      .filter((pod) => listOwners(pod).length === 0)
      .map((pod) => ({ kind: kinds.pod, object: pod as unknown as Controller['object'], pods: [pod] })),
  ];
}

export interface WorkloadDiagnosis extends Diagnosis {
  /** Why the failure does not count. */
  readonly unrelated?: string | null;
}

/** Null for a workload that has all its replicas available and no unhealthy pod. Pure. */
export function diagnoseWorkload(
  workload: LiveWorkload,
  context: PodContext,
  unrelated: UnrelatedFailures,
): WorkloadDiagnosis | null {
  const { kind, object, pods } = workload;
  const diagnoses = pods.map((pod) => {
    const diagnosis = diagnosePod(pod, context);
    return diagnosis && { ...diagnosis, unrelated: unrelated.explainPod(pod, diagnosis) };
  });
  // Report a cause that counts, preferring the one that most needs an operator.
  const rank = (one: WorkloadDiagnosis) => (one.unrelated ? 3 : 0) + progressOrder.indexOf(one.progress);
  const [worst] = diagnoses.flatMap((one) => one ?? []).sort((left, right) => rank(left) - rank(right));
  if (kind === kinds.pod) return worst ?? null;
  const healthy = pods.filter((pod, index) => diagnoses[index] === null && !pod.metadata.deletionTimestamp).length;
  const { desired, available } = countReplicas(workload, healthy);
  const replicas = `${available} of ${desired} replicas are available`;
  if (worst !== undefined && object.metadata.annotations?.[marks.hold] === undefined) {
    return { ...worst, cause: `${replicas}; ${worst.cause}` };
  }
  const diagnosis = diagnoseController(workload, available < desired ? replicas : null);
  return diagnosis && { ...diagnosis, unrelated: unrelated.explainTemplate(object.spec?.template?.spec) };
}

/** `shortfall`: how many replicas are available, if they are too few. */
function diagnoseController(workload: LiveWorkload, shortfall: string | null): Diagnosis | null {
  const { kind, object } = workload;
  const deletion = diagnoseDeletion(kind.kind, object);
  if (deletion !== null) return deletion;
  const inspect = `Run \`${describeCommand(kind.kind, object)}\`.`;
  if (object.metadata.annotations?.[marks.hold] !== undefined) {
    const next = `Let that recovery finish, or cancel it. The annotation ${marks.hold} names it.`;
    return { cause: 'another recovery has paused it', next, progress: 'starting', since: null };
  }
  if (shortfall !== null) return { ...diagnoseMissingPods(workload, shortfall), next: inspect };
  if (kind !== kinds.daemonSet || isObserved(object)) return null;
  return { cause: 'the DaemonSet controller has not processed it', next: inspect, progress: 'retrying', since: null };
}

/**
 * Counts pods, because a status goes stale when its controller is down. Trusts the status only of a custom resource
 * without a pod template.
 */
function countReplicas({ kind, object }: Controller, healthy: number): { desired: number; available: number } {
  const { spec = {}, status = {} } = object as ReplicaFields;
  const firstNumber = (...values: readonly unknown[]) => values.find((value) => typeof value === 'number');
  if (kind === kinds.daemonSet) return { desired: firstNumber(status.desiredNumberScheduled) ?? 0, available: healthy };
  if (object.spec?.template?.spec?.containers !== undefined) {
    return { desired: firstNumber(spec.replicas) ?? 1, available: healthy };
  }
  const reported = firstNumber(status.availableReplicas, status.readyReplicas, status.readyInstances, status.replicas);
  return { desired: firstNumber(spec.replicas, spec.instances) ?? 0, available: Math.max(healthy, reported ?? 0) };
}

function diagnoseMissingPods({ object, pods }: LiveWorkload, replicas: string): Omit<Diagnosis, 'next'> {
  const { conditions } = object.status ?? {};
  const failure = Array.isArray(conditions)
    ? conditions.find(({ type, status }) => type === 'ReplicaFailure' && status === 'True')
    : undefined;
  if (failure !== undefined) {
    const cause = `${replicas}; its pods are rejected: ${failure.message ?? failure.reason}`;
    return { cause, progress: 'retrying', since: parseTime(failure.lastTransitionTime) };
  }
  return pods.some(({ metadata }) => metadata.deletionTimestamp !== undefined)
    ? { cause: `${replicas}; a pod is shutting down`, progress: 'starting', since: null }
    : { cause: `${replicas}; its controller has not created the other pods`, progress: 'retrying', since: null };
}

/**
 * After a recovery of nodes or etcd, unrelated failures are reported but do not count. Each method returns why a
 * failure is unrelated, or null.
 */
export interface UnrelatedFailures {
  explainPod(pod: Pod, diagnosis: PodDiagnosis): string | null;
  explainTemplate(spec: PodSpec | undefined): string | null;
}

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
  const mayRunOnGroups = (spec: PodSpec) =>
    isUnrestricted || templates.some((node) => explainUnschedulable(node, spec, []) === null);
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
      if (failure === 'container' && scheduledAt !== null && scheduledAt < startedAt) {
        return 'it has been on a healthy node since before this recovery';
      }
      const createdAt = parseTime(metadata.creationTimestamp) ?? Number.POSITIVE_INFINITY;
      return failure === 'scheduling' && createdAt < (scope.nodesFailedAt ?? 0)
        ? 'it was Pending before the nodes failed'
        : null;
    },
  };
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
