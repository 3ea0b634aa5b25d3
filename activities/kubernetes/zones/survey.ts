import {
  type AttributesClasses,
  findVolumeAttributes,
  getAttributesClassName,
} from '../../../contracts/ebs-volume-types.ts';
import { listBlockingPvFinalizers } from '../../../contracts/finalizers.ts';
import { marks } from '../../../contracts/marks.ts';
import { explainSelfReplication, selfReplicatingAnnotation } from '../../../contracts/operators/self-replicating.ts';
import { quantityBytes } from '../../../contracts/quantity.ts';
import { joinSets } from '../../../contracts/volume-sets.ts';
import { groupBy } from '../../../lib/objects.ts';
import { cleanDefinition, withoutAnnotations } from '../api/definitions.ts';
import { kinds } from '../api/kinds.ts';
import { instanceIdOf, isEvacuated, isReady, nodePoolLabel, readyCondition } from '../api/node-objects.ts';
import type {
  Container,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  PodSpec,
  StorageClass,
  Workload,
} from '../api/objects.ts';
import { controllerOf, hasPodFinished, isNodeBoundPod } from '../api/objects.ts';
import { OptionalLists } from '../api/permissions.ts';
import type { KubernetesPort } from '../api/port.ts';
import { zoneOf } from '../nodes/scheduling.ts';
import { type NodeCloud, type NodeSupply, readNodeSupply } from '../scheduler/node-supply.ts';
import { withoutDemands } from '../scheduler/place-workloads.ts';
import { withoutNode } from '../scheduler/placer.ts';
import { hasPodAffinity } from '../scheduler/pod-topology.ts';
import { getEbsVolumeId, listAttributesClasses, storageClassState } from '../volumes/volume-state.ts';
import { detectDatabase } from '../workloads/database-detection.ts';
import { listManualSteps } from '../workloads/manual-steps.ts';
import { PeerIndex } from '../workloads/peers.ts';
import { otherClaimsOf, templateOf, templateUseOf, workloadUsesClaim } from '../workloads/workload-reference.ts';
import type { NodeGroup, ZonePvc, ZoneSurvey } from './contract.ts';
import { type Destination, DisplacedPods, type VolumeUsers } from './displaced-pods.ts';
import { isVolumeHeld, withoutVolumeHold } from './hold-volumes.ts';
import { keyOf, listPvcKeys, ZoneState } from './zone-state.ts';

/** The plan data of this many PVCs is about 2.5 MB, and fits into a Temporal payload because it is compressed. */
export const maxPvcsPerRun = 1_000;
const maxOwners = 2_000;
const maxListed = 20;

type Obstacle = NonNullable<ZonePvc['obstacle']>;

export interface SurveyedObjects extends NodeSupply {
  /** StatefulSets, Deployments and CronJobs, in that order. */
  readonly workloads: readonly Workload[];
  readonly storageClasses: readonly StorageClass[];
  readonly attributesClasses: AttributesClasses;
}

/** A PVC in the zone, with everything that uses it. */
interface Usage {
  readonly key: string;
  readonly claim: PersistentVolumeClaim;
  readonly volume: PersistentVolume;
  /** Without finished pods. */
  readonly pods: readonly Pod[];
  readonly workload: Workload | undefined;
  /** The PVCs that any workload mounts together with it. */
  readonly neighbours: readonly string[];
}

export async function surveyZone(
  port: KubernetesPort,
  zone: string,
  groups: readonly NodeGroup[],
  signal: AbortSignal,
  cloud?: NodeCloud,
): Promise<ZoneSurvey> {
  const optional = new OptionalLists(port, signal);
  const [state, statefulSets, deployments, cronJobs, storageClasses, attributesClasses, supply] = await Promise.all([
    ZoneState.read(port, zone, signal),
    port.list<Workload>(kinds.statefulSet, {}, signal),
    port.list<Workload>(kinds.deployment, {}, signal),
    optional.list<Workload>(kinds.cronJob),
    port.list<StorageClass>(kinds.storageClass, {}, signal),
    listAttributesClasses(port, signal),
    readNodeSupply(optional, cloud),
  ]);
  const workloads = [...statefulSets.map((one) => ({ ...one, kind: 'StatefulSet' })), ...deployments, ...cronJobs];
  const survey = summarizeZone(state, { workloads, storageClasses, attributesClasses, groups, ...supply });
  return { ...survey, ...optional.summarize() };
}

/** Pure. */
export function summarizeZone(state: ZoneState, objects: SurveyedObjects): ZoneSurvey {
  const nodes = [...state.zoneNodes.values()];
  const usages = listUsages(state, objects.workloads);
  const describeApplication = indexApplications(objects.workloads, usages, state);
  const sets = groupIntoSets(usages).map((set) => ({
    ...describePods(set),
    members: set.map((usage) => ({ usage, ...describeReplication(state, usage), ...describeApplication(usage) })),
    obstacle: set.map((usage) => findObstacle(state, usage)).find((one) => one !== null),
  }));
  const displaced = new DisplacedPods(
    state,
    objects,
    sets.filter(({ obstacle }) => obstacle === undefined),
  );
  const healthyZones = displaced.placer.listUsableZones();
  // Self-replicating members usually stay, so they must not take the room of others. A pod with an affinity follows its neighbours, and a CronJob follows the applications.
  const getTurn = ({ members, pods }: (typeof sets)[number]): number => {
    if (members.every(({ usage }) => usage.workload?.spec.jobTemplate)) return 3;
    return members.some(({ selfReplicating }) => selfReplicating !== null) ? 2 : Number(pods.some(hasPodAffinity));
  };
  const getPriority = ({ pods }: VolumeUsers): number => pods[0]?.spec.priority ?? 0;
  const pvcs: ZonePvc[] = [];
  let movable = 0;
  for (const set of sets.sort((one, other) => getTurn(one) - getTurn(other) || getPriority(other) - getPriority(one))) {
    const place =
      set.obstacle ?? (movable + set.members.length > maxPvcsPerRun ? overLimit : displaced.placeVolumes(set));
    if (!('cause' in place)) movable += set.members.length;
    for (const { usage, ...replication } of set.members) {
      const { namespace = '', name } = usage.claim.metadata;
      pvcs.push({
        ...{ namespace, name, set: set.pvcs[0] ?? usage.key, ...replication },
        ...('cause' in place ? { obstacle: place } : { volume: describeVolume(state, usage, place, objects) }),
      });
    }
  }
  const failures = nodes.flatMap((node) => (isReady(node) ? [] : (readyCondition(node)?.lastTransitionTime ?? [])));
  const classNames = new Set(pvcs.map(({ volume }) => volume?.pv.spec.storageClassName));
  return {
    zones: [...new Set(state.objects.nodes.flatMap((node) => zoneOf(node) ?? []))].sort(),
    healthyZones,
    stateless: displaced.placeOthers(),
    nodes: nodes.map((node) => ({
      name: node.metadata.name,
      instanceId: instanceIdOf(node),
      isReady: isReady(node),
      isFenced: isEvacuated(node),
      isKarpenter: node.metadata.labels?.[nodePoolLabel] !== undefined,
    })),
    failedAt: failures.length === 0 ? null : Math.min(...failures.map(Date.parse)),
    pvcs,
    storageClasses: objects.storageClasses
      .filter(({ metadata }) => classNames.has(metadata.name))
      .map(storageClassState),
    podCount: state.zonePods.length,
    owners: [...new Set(state.zonePods.flatMap((pod) => controllerOf(pod)?.uid ?? []))].slice(0, maxOwners),
    protectedPods: state.zonePods
      .flatMap((pod) => {
        const reason = state.explainProtected(pod);
        return reason === null ? [] : `${keyOf(pod.metadata)} (${reason})`;
      })
      .slice(0, maxListed),
    leftovers: {
      held: usages
        .filter(({ volume }) => isVolumeHeld(volume))
        .map(({ key, claim, volume }) => ({
          ...{ namespace: claim.metadata.namespace ?? '', name: claim.metadata.name, set: key },
          ...{ claimUid: claim.metadata.uid ?? '', pvUid: volume.metadata.uid ?? '', pv: toDefinition(volume, state) },
        })),
      attached: usages.flatMap(({ volume: { metadata } }) => {
        const node = metadata.annotations?.[marks.lastNode];
        return node === undefined ? [] : { pvName: metadata.name, node };
      }),
    },
  };
}

function toDefinition(volume: PersistentVolume, { zone }: ZoneState): PersistentVolume {
  const pv = withoutAnnotations(cleanDefinition(volume), ['kubectl.kubernetes.io/last-applied-configuration']);
  return withoutVolumeHold({ ...pv, apiVersion: 'v1', kind: 'PersistentVolume' } as PersistentVolume, zone);
}

function describePods(set: readonly Usage[]): VolumeUsers {
  const [first] = set.flatMap(({ pods }) => pods);
  const [{ key = '', workload } = {}] = set;
  const byUser = new Map(set.flatMap(listNextPods).map((pod) => [pod.metadata.name, pod]));
  const owner = (first && controllerOf(first)?.uid) ?? workload?.metadata.uid ?? key;
  return {
    pods: [...byUser.values()],
    pvcs: set.map((usage) => usage.key),
    owner,
    neighbours: set.flatMap((usage) => usage.neighbours),
  };
}

/** The template decides where a replacement may run. The current pod shows what admission adds, such as its priority and sidecars. */
function listNextPods(usage: Usage): readonly Pod[] {
  const { pods, workload } = usage;
  const template = workload && templateOf(workload);
  if (!template) return pods.map(withoutNode);
  const { name, namespace = '' } = workload.metadata;
  if (!isInUse(usage)) return [{ metadata: { name, namespace }, spec: withoutDemands(template.spec) }];
  const { priority = 0, preemptionPolicy = '', overhead = {}, ...current } = pods[0]?.spec ?? {};
  const withInjected = (field: 'containers' | 'initContainers'): Container[] => {
    const byName = new Map(current[field]?.map((one) => [one.name, one]));
    for (const one of template.spec[field] ?? []) {
      const requests = {
        ...byName.get(one.name)?.resources?.requests,
        ...one.resources?.limits,
        ...one.resources?.requests,
      };
      byName.set(one.name, { ...one, resources: { requests } });
    }
    return [...byName.values()];
  };
  const containers = { containers: withInjected('containers'), initContainers: withInjected('initContainers') };
  return [
    {
      metadata: { name, namespace, labels: { ...pods[0]?.metadata.labels, ...template.metadata?.labels } },
      spec: { priority, preemptionPolicy, overhead, ...template.spec, ...containers },
    },
  ];
}

/** Sorted by name. A generic ephemeral volume is left out: it is deleted with its pod. */
function listUsages(state: ZoneState, workloads: readonly Workload[]): readonly Usage[] {
  const byNamespace = groupBy(workloads, ({ metadata }) => metadata.namespace);
  return state.objects.claims
    .flatMap((claim): Usage[] => {
      const key = keyOf(claim.metadata);
      const volume = state.getVolume(key);
      if (volume === undefined || !state.isZonal(key) || controllerOf(claim)?.kind === 'Pod') return [];
      const { namespace, name } = claim.metadata;
      const users = byNamespace.get(namespace)?.filter((one) => workloadUsesClaim(one, name)) ?? [];
      const neighbours = users.flatMap((one) => otherClaimsOf(one, name)).map((other) => `${namespace}/${other}`);
      const pods = state.listUsers(key).filter((pod) => !hasPodFinished(pod));
      // A CronJob does not describe the pod of an operator.
      const workload = users.find(({ spec }) => !spec.jobTemplate || pods.length === 0);
      return [{ key, claim, volume, workload, neighbours, pods }];
    })
    .sort((left, right) => (left.key < right.key ? -1 : 1));
}

/** Joins the PVCs that share a pod, or would share one that does not exist now. */
function groupIntoSets(usages: readonly Usage[]): readonly (readonly Usage[])[] {
  const findRoot = joinSets(
    usages.map(({ key, claim, pods, workload }) => {
      const ordinal = workload && templateUseOf(workload, claim.metadata.name)?.ordinal;
      return [key, ...pods.flatMap(listPvcKeys), ...(workload ? [`${workload.metadata.uid}#${ordinal}`] : [])];
    }),
  );
  return [...groupBy(usages, ({ key }) => findRoot(key)).values()];
}

const overLimit: Obstacle = {
  cause: `one run moves at most ${maxPvcsPerRun} PVCs`,
  next: 'Re-run to move the remaining PVCs.',
  isOverLimit: true,
};

function findObstacle(state: ZoneState, { key, claim, volume, pods }: Usage): Obstacle | null {
  if (getEbsVolumeId(volume) === null) {
    return { cause: `PVC ${key} is not on an EBS volume`, next: 'Restore it from a backup with volume-rebind.' };
  }
  if (claim.metadata.deletionTimestamp !== undefined || volume.metadata.deletionTimestamp !== undefined) {
    return { cause: `PVC ${key} or its PV is being deleted`, next: 'If the data is needed, use volume-rebind.' };
  }
  const [finalizer] = listBlockingPvFinalizers(volume.metadata.finalizers ?? []);
  if (finalizer !== undefined) {
    const next = 'Have its controller release the PV, then re-run.';
    return { cause: `PV ${volume.metadata.name} has the finalizer ${finalizer}`, next };
  }
  for (const pod of pods) {
    const reason = isNodeBoundPod(pod) ? 'it is bound to its node' : state.explainProtected(pod);
    if (reason === null || (pod.spec.nodeName ?? '') === '') continue;
    const next = 'Delete the pod once its instance is confirmed down, then re-run.';
    return { cause: `pod ${keyOf(pod.metadata)} cannot be force-deleted: ${reason}`, next };
  }
  return null;
}

function isInUse({ claim, pods, workload }: Usage): boolean {
  const index = workload ? (templateUseOf(workload, claim.metadata.name)?.ordinal ?? 0) : 0;
  const isWanted =
    workload !== undefined &&
    !workload.spec.jobTemplate &&
    index < (workload.spec.ordinals?.start ?? 0) + (workload.spec.replicas ?? 1);
  return isWanted || pods.some((one) => controllerOf(one)?.kind !== 'Job');
}

function listPodSpecs({ pods, workload }: Usage): readonly PodSpec[] {
  const template = workload && templateOf(workload);
  return template ? [template.spec] : pods.map(({ spec }) => spec);
}

function describeReplication(state: ZoneState, usage: Usage): Pick<ZonePvc, 'selfReplicating' | 'replicas'> {
  const { claim, pods, workload } = usage;
  const replicas = workload?.kind === 'StatefulSet' ? (workload.spec.replicas ?? 1) : 1;
  const selfReplicating = explainSelfReplication({
    objects: [claim, ...pods, workload, workload?.spec.template].flatMap((one) => one?.metadata ?? []),
    images: listPodSpecs(usage).flatMap(({ containers = [] }) => containers.map(({ image }) => image)),
    replicas,
    countPods: (label, value) =>
      state.objects.pods.filter(
        (pod) =>
          pod.metadata.namespace === claim.metadata.namespace &&
          pod.metadata.labels?.[label] === value &&
          !hasPodFinished(pod),
      ).length,
  });
  return { selfReplicating, replicas };
}

function indexApplications(
  workloads: readonly Workload[],
  usages: readonly Usage[],
  state: ZoneState,
): (usage: Usage) => Pick<ZonePvc, 'replicaPvcs' | 'sourceReplica' | 'manualSteps'> {
  const byNamespace = groupBy(workloads, ({ metadata }) => metadata.namespace);
  const indexes = new Map([...byNamespace].map(([namespace, own]) => [namespace, new PeerIndex(own)]));
  const elsewhere = new Set(state.objects.claims.map(({ metadata }) => keyOf(metadata)));
  for (const { key } of usages) elsewhere.delete(key);
  return ({ claim, workload }) => {
    const { namespace = '', name, annotations } = claim.metadata;
    const group = annotations?.[selfReplicatingAnnotation] === 'false' ? null : indexes.get(namespace)?.find(name);
    const replicas = group && group.role !== 'replica' ? group.peers.filter(({ role }) => role === 'replica') : [];
    const replicaPvcs = replicas.flatMap(({ claims }) => claims).filter((one) => elsewhere.has(`${namespace}/${one}`));
    const sourceReplica = replicaPvcs.find((one) =>
      replicas.some(({ claims, obstacle }) => obstacle === null && claims.includes(one)),
    );
    const manualSteps = workload ? listManualSteps(workload, 'one', namespace) : [];
    return {
      ...(replicaPvcs.length > 0 && { replicaPvcs }),
      ...(sourceReplica && { sourceReplica }),
      ...(manualSteps.length > 0 && { manualSteps }),
    };
  };
}

function describeVolume(
  state: ZoneState,
  usage: Usage,
  place: Destination,
  { attributesClasses }: SurveyedObjects,
): NonNullable<ZonePvc['volume']> {
  const { claim, volume, pods, workload } = usage;
  const attributes = findVolumeAttributes(claim, volume, attributesClasses);
  const attributesClassName = getAttributesClassName(claim);
  const { labels, annotations } = pods[0]?.metadata ?? workload?.spec.template?.metadata ?? {};
  const containers = listPodSpecs(usage)[0]?.containers ?? [];
  const pod = { name: '', containers, ...(labels && { labels }), ...(annotations && { annotations }) };
  const lastNode =
    pods.find((one) => state.isInZone(one))?.spec.nodeName ?? volume.metadata.annotations?.[marks.lastNode];
  return {
    volumeId: getEbsVolumeId(volume) ?? '',
    claimUid: claim.metadata.uid ?? '',
    pvUid: volume.metadata.uid ?? '',
    pv: toDefinition(volume, state),
    ...place,
    ...(lastNode && { lastNode }),
    requestBytes: quantityBytes(claim.spec.resources?.requests?.storage),
    ...(attributes && { attributes }),
    ...(attributesClassName && { attributesClassName }),
    isInUse: isInUse(usage),
    isDatabase: detectDatabase({ pod }) !== null,
  };
}
