import { findOperator, getResourceName, isCloudNativePg } from '../../../contracts/operators/match.ts';
import { holdAllowedAnnotation } from '../api/annotations.ts';
import { cleanDefinition } from '../api/definitions.ts';
import type { Pod, Workload } from '../api/objects.ts';
import { controllerOf, hasPodFinished } from '../api/objects.ts';
import type { OwnerReference } from '../api/port.ts';
import { type DisruptionBudget, findBlockingBudgets } from '../health/budgets.ts';
import { isPodReady } from '../health/pods.ts';
import type { Consumer, PodUse, StopMethod } from './contract.ts';
import { readHold } from './hold-methods.ts';
import { findMember } from './members.ts';
import type { FoundOperator } from './operators.ts';
import { findWorkloadChain, idleAutoscalersOf, type Watchers } from './reconcilers.ts';
import { claimFromTemplate, podUsesClaim, workloadUsesClaim } from './workload-reference.ts';

/** The objects in a namespace that may use a PVC. */
export interface NamespaceContents extends Watchers {
  readonly pods: readonly Pod[];
  readonly workloads: readonly Workload[];
  readonly budgets?: readonly DisruptionBudget[];
  /** The operator of the PVC. */
  readonly operator?: FoundOperator | null;
}

/** A consumer before database detection. */
export type PlainConsumer = Omit<Consumer, 'database'> & { readonly object: Workload | Pod };

/**
 * Every top-level object whose pods use or would use the PVC, including workloads at zero replicas. Sorted by kind and
 * name, so that the plan is stable.
 */
export function consumersOf(claim: string, contents: NamespaceContents): PlainConsumer[] {
  const byUid = new Map(contents.workloads.map((workload) => [workload.metadata.uid, workload]));
  const found = new Map<string, { object: Workload | Pod; pods: Pod[] }>();
  const add = (object: Workload | Pod, pods: readonly Pod[]): void => {
    const key = object.metadata.uid ?? object.metadata.name;
    const known = found.get(key) ?? { object, pods: [] };
    known.pods.push(...pods);
    found.set(key, known);
  };
  for (const pod of contents.pods) if (podUsesClaim(pod.spec, claim)) add(findTopOwner(pod, byUid), [pod]);
  for (const workload of contents.workloads) {
    // Skip a Deployment's old ReplicaSets and a CronJob's finished Jobs.
    const asks = !byUid.has(controllerOf(workload)?.uid) || isActive(workload);
    if (asks && workloadUsesClaim(workload, claim)) add(findTopOwner(workload, byUid), []);
  }
  return [...found.values()]
    .map(({ object, pods }) => consumer(claim, object, pods, byUid, contents))
    .sort((left, right) => `${left.kind}/${left.name}`.localeCompare(`${right.kind}/${right.name}`));
}

function findTopOwner(start: Workload | Pod, byUid: ReadonlyMap<string | undefined, Workload>): Workload | Pod {
  let current = start;
  for (;;) {
    // A Job counts separately: its CronJob only creates the next one.
    const owner = current.kind === 'Job' ? undefined : byUid.get(controllerOf(current)?.uid);
    if (owner === undefined) return current;
    current = owner;
  }
}

function consumer(
  claim: string,
  object: Workload | Pod,
  pods: readonly Pod[],
  byUid: ReadonlyMap<string | undefined, Workload>,
  contents: NamespaceContents,
): PlainConsumer {
  const { name, namespace = '', uid = '' } = object.metadata;
  const owner = controllerOf(object);
  const foreign = owner !== undefined && !byUid.has(owner.uid) ? owner : null;
  const workload = object as Workload;
  const record = readHold(object);
  const replicas = record?.before.replicas ?? workload.spec.replicas;
  const template = object.kind === 'StatefulSet' ? claimFromTemplate(workload, claim) : null;
  const member = findMember(workload, claim, contents.pods);
  const podHolders = pods.flatMap((pod) => readHold(pod)?.holders ?? []).map(({ workflowId }) => workflowId);
  const blockingBudgets = findBlockingBudgets(pods, contents.budgets ?? []);
  const { operator = null } = contents;
  const isManaged = operator !== null && findOperator([operator.row], [object.metadata])?.name === operator.name;
  const resource = isManaged ? operator.resource : undefined;
  const chain = findWorkloadChain(workload, contents, resource?.object);
  const { managedApplications, externalManagers } = chain;
  const reconcilers = [...chain.reconcilers, ...(resource ? [resource.reconciler] : [])];
  return {
    kind: object.kind ?? '',
    namespace,
    name,
    uid,
    object,
    means: selectStopMethod(object, foreign, pods, isManaged ? operator : null),
    replicas: typeof replicas === 'number' ? replicas : null,
    reconcilers,
    idleAutoscalers: idleAutoscalersOf(workload, contents),
    retentionWhenScaled: workload.spec.persistentVolumeClaimRetentionPolicy?.whenScaled ?? null,
    heldBy: record?.holders.map(({ workflowId }) => workflowId) ?? [],
    pods: pods.map(podUse),
    claimTemplate: template === null ? null : cleanDefinition(template),
    ...(member !== null && { member: { ...member, heldBy: podHolders } }),
    ...(blockingBudgets.length > 0 && { blockingBudgets }),
    ...(managedApplications.length > 0 && { managedApplications }),
    ...(externalManagers.length > 0 && { externalManagers }),
  };
}

function selectStopMethod(
  object: Workload | Pod,
  foreign: OwnerReference | null,
  pods: readonly Pod[],
  operator: FoundOperator | null,
): StopMethod {
  const kind = object.kind ?? '';
  if (kind === 'Pod' && hasPodFinished(object as Pod)) return { kind: 'none' };
  // One instance of CloudNativePG must not get other data behind the back of its peers.
  const canPause = operator?.resource !== undefined && !isCloudNativePg(operator.row);
  if (foreign !== null && !canPause && object.metadata.annotations?.[holdAllowedAnnotation] !== 'true') {
    const fix = operator?.isForbidden
      ? `allow the worker to get and patch ${getResourceName(operator.row)}, as deploy/rbac/volume-rebind.yaml does for the built-in operators`
      : `pause that operator, then annotate the ${kind} with ${holdAllowedAnnotation}=true`;
    return impossible(`it is managed by ${foreign.kind} ${foreign.name}, whose operator would restart it; ${fix}`);
  }
  switch (kind) {
    case 'Deployment':
    case 'StatefulSet':
    case 'ReplicaSet':
    case 'ReplicationController':
      return { kind: 'scale' };
    case 'Pod':
      return foreign === null
        ? impossible('the pod has no controller and would not be recreated; delete it manually')
        : { kind: 'restart' };
    case 'CronJob':
      return { kind: 'suspend' };
    case 'Job':
      if (!isActive(object as Workload) && readHold(object) === null) return { kind: 'none' };
      // Suspending a Job deletes its pods. One that is still waiting, such as for this volume, has no work to lose.
      return pods.every((pod) => hasPodFinished(pod) || pod.status?.phase === 'Pending')
        ? { kind: 'suspend', ...(controllerOf(object)?.kind === 'CronJob' && { isScheduled: true }) }
        : impossible('a running Job cannot be stopped and resumed; wait for it to finish, or delete it');
    case 'DaemonSet':
      return impossible('a DaemonSet cannot be scaled to zero; remove the PVC from it, or delete it');
    default:
      return impossible(`a ${kind} cannot be stopped by this recovery`);
  }
}

function impossible(why: string): StopMethod {
  return { kind: 'impossible', why };
}

/** An unfinished Job, or another workload with replicas. */
export function isActive({ kind, spec, status }: Workload): boolean {
  if (kind !== 'Job') return (spec.replicas ?? 1) > 0;
  const over = status?.conditions?.some(
    ({ type, status: value }) => (type === 'Complete' || type === 'Failed') && value === 'True',
  );
  return !over && spec.suspend !== true;
}

export function podUse(pod: Pod): PodUse {
  const { metadata, spec, status } = pod;
  return {
    name: metadata.name,
    phase: status?.phase ?? 'Unknown',
    node: spec.nodeName ?? null,
    ready: isPodReady(pod),
    terminating: metadata.deletionTimestamp !== undefined,
  };
}
