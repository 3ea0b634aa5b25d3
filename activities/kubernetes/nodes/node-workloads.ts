import { groupBy } from '../../../lib/objects.ts';
import { kinds } from '../api/kinds.ts';
import type { PersistentVolumeClaim, Pod, VolumeAttachment } from '../api/objects.ts';
import { controllerOf, hasPodFinished, isNodeBoundPod, type Workload } from '../api/objects.ts';
import type { KubernetesObject, KubernetesPort } from '../api/port.ts';
import { countReplicas, isObserved } from '../health/workloads.ts';
import type { ControllerRef, DisplacedWorkload, NodeWorkloads } from './contract.ts';
import { staysIndefinitely } from './pods-of-nodes.ts';

/** Lists the workloads that each node blocks: those with a pod on it, and those with a pod that waits for a volume attached to it. */
export async function readNodeWorkloads(
  port: KubernetesPort,
  nodes: readonly string[],
  signal: AbortSignal,
): Promise<readonly NodeWorkloads[]> {
  const [allPods, attachments, pvcs, replicaSets] = await Promise.all([
    port.list<Pod>(kinds.pod, {}, signal),
    port.list<VolumeAttachment>(kinds.attachment, {}, signal),
    port.list<PersistentVolumeClaim>(kinds.claim, {}, signal),
    port.list(kinds.replicaSet, {}, signal),
  ]);
  const findController = createControllerFinder(replicaSets);
  const pods = allPods.filter((pod) => !isNodeBoundPod(pod) && !hasPodFinished(pod));
  const podsByNode = groupBy(pods, ({ spec }) => spec.nodeName ?? '');
  const attachmentsByNode = groupBy(attachments, ({ spec }) => spec.nodeName);
  const pvcByVolume = new Map(pvcs.map((pvc) => [pvc.spec.volumeName, getQualifiedName(pvc)]));
  const waiting = pods.filter((pod) => pod.status?.phase === 'Pending' && pod.metadata.deletionTimestamp === undefined);
  return nodes.map((node) => {
    const local = podsByNode.get(node) ?? [];
    const mounted = new Set(local.flatMap(listPvcNames));
    // A VolumeAttachment outlives a force-deleted pod, and blocks the replacement with a Multi-Attach error.
    const stale = (attachmentsByNode.get(node) ?? [])
      .flatMap(({ spec: { source } }) => pvcByVolume.get(source.persistentVolumeName ?? '') ?? [])
      .filter((pvc) => !mounted.has(pvc));
    const blocked = waiting.filter((pod) => listPvcNames(pod).some((pvc) => stale.includes(pvc)));
    const managed = [...local, ...blocked].filter((pod) => controllerOf(pod) !== undefined);
    const unmanaged = local.filter((pod) => controllerOf(pod) === undefined && !isPinned(pod));
    return {
      node,
      workloads: groupByController(managed, findController),
      pinnedPods: managed
        .filter((pod) => local.includes(pod) && isPinned(pod))
        .map(getQualifiedName)
        .sort(),
      unmanagedPods: unmanaged.map(getQualifiedName).sort(),
    };
  });
}

export type ControllerFinder = (pod: Pod) => ControllerRef | null;

/** Resolves a ReplicaSet to its Deployment, so that a pod from a later rollout counts as a replacement. */
export function createControllerFinder(replicaSets: readonly KubernetesObject[]): ControllerFinder {
  const owners = new Map(replicaSets.map((one) => [getQualifiedName(one), controllerOf(one)]));
  return (pod) => {
    const direct = controllerOf(pod);
    if (direct === undefined) return null;
    const { namespace = '' } = pod.metadata;
    const owner = direct.kind === 'ReplicaSet' ? owners.get(`${namespace}/${direct.name}`) : undefined;
    const { kind, name } = owner?.kind === 'Deployment' ? owner : direct;
    // Operators reuse the built-in kind names in their own API groups; qualify those so that they are not looked up in `apps`.
    const custom = direct.kind === kind && builtInKinds.has(kind) && !direct.apiVersion.startsWith('apps/');
    return { kind: custom ? `${kind}.${direct.apiVersion.split('/')[0]}` : kind, namespace, name };
  };
}

/** Its unfinished pods. With the kind `Pod`, that pod. */
export async function listPodsOfController(
  port: KubernetesPort,
  controller: ControllerRef,
  signal: AbortSignal,
): Promise<readonly Pod[]> {
  const { namespace } = controller;
  const [pods, replicaSets] = await Promise.all([
    port.list<Pod>(kinds.pod, { namespace }, signal),
    port.list(kinds.replicaSet, { namespace }, signal),
  ]);
  const sets = new Map(replicaSets.map((one) => [one.metadata.uid, controllerOf(one)]));
  const isOwn = (pod: Pod): boolean => {
    const direct = controllerOf(pod) ?? { kind: 'Pod', name: pod.metadata.name, uid: '' };
    return [direct, sets.get(direct.uid)].some(
      (one) => one?.name === controller.name && one.kind === controller.kind.split('.')[0],
    );
  };
  return pods.filter((pod) => !hasPodFinished(pod) && isOwn(pod));
}

/** Null for a kind that does not say, and until its controller has observed it. */
export async function readDesiredPods(
  port: KubernetesPort,
  { kind, namespace, name }: ControllerRef,
  signal: AbortSignal,
): Promise<number | null> {
  const known = [kinds.deployment, kinds.statefulSet, kinds.replicaSet, kinds.daemonSet].find(
    (one) => one.kind === kind,
  );
  if (known === undefined) return null;
  const [object] = await port.list<Workload>(known, { namespace, fieldSelector: `metadata.name=${name}` }, signal);
  return object === undefined || !isObserved(object) ? null : countReplicas({ kind: known, object }, 0).desired;
}

const builtInKinds: ReadonlySet<string> = new Set(['Deployment', 'ReplicaSet', 'StatefulSet']);

/** `StatefulSet shop/db`; unique in a cluster. */
export function formatController({ kind, namespace, name }: ControllerRef): string {
  return `${kind} ${namespace}/${name}`;
}

/** Whether the pod tolerates the out-of-service taint without a time limit, so that Kubernetes never evicts it. */
export function isPinned(pod: Pod): boolean {
  return pod.metadata.deletionTimestamp === undefined && staysIndefinitely(pod);
}

/** Sorted, because the result becomes part of the plan hash. */
function groupByController(pods: readonly Pod[], findController: ControllerFinder): readonly DisplacedWorkload[] {
  const owned = pods.flatMap((pod) => {
    const controller = findController(pod);
    return controller === null ? [] : [{ controller, pod: pod.metadata.name }];
  });
  return [...groupBy(owned, ({ controller }) => formatController(controller))]
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .flatMap(([, all]) =>
      all[0] === undefined ? [] : [{ ...all[0].controller, pods: all.map(({ pod }) => pod).sort() }],
    );
}

function listPvcNames({ metadata, spec }: Pod): readonly string[] {
  return (spec.volumes ?? []).flatMap(({ persistentVolumeClaim: pvc }) =>
    pvc === undefined ? [] : [`${metadata.namespace}/${pvc.claimName}`],
  );
}

function getQualifiedName({ metadata }: KubernetesObject): string {
  return `${metadata.namespace}/${metadata.name}`;
}
