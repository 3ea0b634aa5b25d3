import { formatStartCommand } from '../../../contracts/runbook.ts';
import { quote } from '../../../lib/shell-quote.ts';
import type { KubernetesObject, Node, PersistentVolumeClaim, Pod } from '../api/objects.ts';
import { describePodState, listPvcNames } from '../api/objects.ts';
import { isControlPlane } from '../nodes/node-objects.ts';
import { isNodeBoundPod } from '../nodes/pods-of-nodes.ts';
import { volumeZoneConflict } from '../nodes/scheduling.ts';
import type { OutcomeProblem, outcomeTimeouts } from './contract.ts';

export interface PodContext {
  readonly cluster: string;
  readonly now: number;
  /** When the recovery started. */
  readonly startedAt: number;
  readonly nodes: ReadonlyMap<string, Node>;
  /** By `namespace/name`. */
  readonly pvcs: ReadonlyMap<string, PersistentVolumeClaim>;
}

export interface PodDiagnosis extends Diagnosis {
  /** Set where the failure may have a cause that is unrelated to a recovery of nodes. */
  readonly failure?: 'node' | 'scheduling' | 'container';
}

/** A pod without a readiness probe is Ready between two crashes. */
const stableAfterCrashMs = 10_000;
const maxSchedulerMessage = 300;
const badImageOrConfig = /ImagePull|ErrImage|InvalidImageName|CreateContainer(Config)?Error/;

export function isFinished({ status }: Pod): boolean {
  return status?.phase === 'Succeeded' || status?.phase === 'Failed';
}

/** Null for a pod that works, or that is shutting down within its grace period. Not for finished pods. Pure. */
export function diagnosePod(pod: Pod, context: PodContext): PodDiagnosis | null {
  const { metadata, spec } = pod;
  const { nodeName } = spec;
  const deletedAt = parseTime(metadata.deletionTimestamp);
  const inspect = `Run \`${describeCommand('pod', pod)}\`.`;
  if (nodeName !== undefined && !context.nodes.has(nodeName)) {
    return {
      cause: `pod ${metadata.name} is on node ${nodeName}, which no longer exists`,
      next: `Kubernetes deletes such a pod within 80 s, so check that kube-controller-manager is running. ${inspect}`,
      // The pod garbage collector runs every 20 s, and first waits 40 s for the Node to reappear.
      progress: 'retrying',
      since: null,
      failure: 'node',
    };
  }
  const node = context.nodes.get(nodeName ?? '');
  if (node !== undefined) {
    const ready = node.status?.conditions?.find(({ type }) => type === 'Ready');
    if (ready?.status !== 'True') {
      const since = parseTime(ready?.lastTransitionTime);
      // DaemonSet pods are placed on a node before it is Ready. A kubelet also stops reporting while its API server is
      // down: on a control-plane node, that is the local one.
      const mayBecomeReady = ready?.status === 'False' || isControlPlane(node) || (since ?? 0) >= context.startedAt;
      return {
        cause: `pod ${metadata.name} is on node ${nodeName}, which is not Ready`,
        next:
          isControlPlane(node) && isNodeBoundPod(pod)
            ? `Start or repair control-plane node ${nodeName}, which node-replacement does not replace. If its host is permanently lost, see etcd-restore.`
            : `Replace the node with \`${formatStartCommand('node-replacement', context.cluster)}\`.`,
        progress: mayBecomeReady ? 'retrying' : 'blocked',
        since,
        failure: 'node',
      };
    }
  }
  if (deletedAt !== null) {
    if (deletedAt > context.now) return null;
    return {
      cause: `pod ${metadata.name} is stuck in Terminating`,
      next: inspect,
      progress: 'blocked',
      since: deletedAt,
    };
  }
  return nodeName === undefined
    ? diagnoseUnscheduled(pod, context, inspect)
    : diagnoseContainers(pod, context, inspect);
}

function diagnoseUnscheduled(pod: Pod, { cluster, pvcs }: PodContext, inspect: string): PodDiagnosis | null {
  const { name, namespace, creationTimestamp } = pod.metadata;
  const since = parseTime(creationTimestamp);
  const missing = listPvcNames(pod).find((pvc) => !pvcs.has(`${namespace}/${pvc}`));
  if (missing !== undefined) {
    return {
      cause: `pod ${name} is Pending because PVC ${missing} does not exist`,
      next: `Recover the PVC with \`${formatStartCommand('volume-rebind', cluster, { namespace, pvc: missing })}\`.`,
      progress: 'blocked',
      since,
      failure: 'scheduling',
    };
  }
  const { reason, message = '' } = pod.status?.conditions?.find(({ type }) => type === 'PodScheduled') ?? {};
  // A batch queue such as Kueue holds pods back on purpose.
  if (reason === 'SchedulingGated' && runsToCompletion(pod)) return null;
  if (reason === undefined) return { cause: `pod ${name} is Pending`, next: inspect, progress: 'retrying', since };
  const [verdict = ''] = message.split(/\.? (no new claims to deallocate, )?preemption: /);
  const cause = `pod ${name} is Pending: ${verdict.slice(0, maxSchedulerMessage) || reason}`;
  const [pvc] = listPvcNames(pod);
  if (pvc === undefined || !volumeZoneConflict.test(message)) {
    return {
      cause,
      next: `Add a node that fits the pod. ${inspect}`,
      progress: 'retrying',
      since,
      failure: 'scheduling',
    };
  }
  const move = formatStartCommand('volume-rebind', cluster, { namespace, pvc, zone: 'ZONE', force: true });
  return {
    cause: `${cause} (no usable node is in the zone of its volume)`,
    next: `Add a node in the volume's Availability Zone, or move the volume to another zone with \`${move}\`.`,
    progress: 'retrying',
    since,
  };
}

function diagnoseContainers(pod: Pod, { now }: PodContext, inspect: string): PodDiagnosis | null {
  const { name, namespace, creationTimestamp } = pod.metadata;
  const { phase, conditions = [], containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  const ready = conditions.find(({ type }) => type === 'Ready');
  const state = describePodState(pod);
  const crashedAt = Math.max(
    0,
    ...[...initContainerStatuses, ...containerStatuses].map(({ lastState }) =>
      lastState?.terminated?.exitCode ? (parseTime(lastState.terminated.finishedAt) ?? 0) : 0,
    ),
  );
  const justCrashed = now - crashedAt < stableAfterCrashMs;
  const crashing = justCrashed || /CrashLoopBackOff|^Error$|OOMKilled|RunContainerError/.test(state);
  const works = ready?.status === 'True' || (phase === 'Running' && runsToCompletion(pod));
  if (works && !crashing) return null;
  const misconfigured = badImageOrConfig.test(state);
  const description = state !== 'Running' ? `is in ${state}` : justCrashed ? 'has just crashed' : 'is not Ready';
  return {
    cause: `pod ${name} ${description}`,
    next: crashing ? `Run \`kubectl -n ${namespace} logs ${name} --all-containers --previous\`.` : inspect,
    progress: crashing || misconfigured ? 'retrying' : 'starting',
    since: parseTime(ready?.lastTransitionTime ?? creationTimestamp),
    ...((phase === 'Running' || crashing || misconfigured) && { failure: 'container' }),
  };
}

function runsToCompletion({ spec: { restartPolicy = 'Always' } }: Pod): boolean {
  return restartPolicy !== 'Always';
}

/** Why an object is unhealthy. */
export interface Diagnosis extends Pick<OutcomeProblem, 'cause' | 'next'> {
  readonly progress: keyof typeof outcomeTimeouts;
  /** When the object became unhealthy, in milliseconds since the epoch; null if the API does not say. */
  readonly since: number | null;
}

export type Symptom = Diagnosis & OutcomeProblem;

export function parseTime(time: string | undefined): number | null {
  return time === undefined ? null : Date.parse(time);
}

export function describeCommand(kind: string, { metadata: { namespace, name } }: KubernetesObject): string {
  return `kubectl ${namespace === undefined ? '' : `-n ${namespace} `}describe ${kind.toLowerCase()} ${quote(name)}`;
}

/** Null unless the object has a deletion timestamp. */
export function diagnoseDeletion(kind: string, object: KubernetesObject): Diagnosis | null {
  const { deletionTimestamp, finalizers = [] } = object.metadata;
  if (deletionTimestamp === undefined) return null;
  return {
    cause: `${kind} ${object.metadata.name} is being deleted${finalizers.length > 0 ? ` (finalizers: ${finalizers.join(', ')})` : ''}`,
    next: `Find what blocks the deletion with \`${describeCommand(kind, object)}\`. If the ${kind} is still needed, restore it after the deletion has finished.`,
    progress: 'blocked',
    since: parseTime(deletionTimestamp),
  };
}
