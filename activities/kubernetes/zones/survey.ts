import {
  type AttributesClasses,
  findVolumeAttributes,
  getAttributesClassName,
} from '../../../contracts/ebs-volume-types.ts';
import { listBlockingPvFinalizers } from '../../../contracts/finalizers.ts';
import { marks } from '../../../contracts/marks.ts';
import { explainSelfReplication } from '../../../contracts/operators/self-replicating.ts';
import { quantityBytes } from '../../../contracts/quantity.ts';
import { groupBy } from '../../../lib/objects.ts';
import { cleanDefinition, withoutAnnotations } from '../api/definitions.ts';
import { kinds } from '../api/kinds.ts';
import { instanceIdOf, isEvacuated, isReady, nodePoolLabel, readyCondition } from '../api/node-objects.ts';
import type { PersistentVolume, PersistentVolumeClaim, Pod, PodSpec, StorageClass, Workload } from '../api/objects.ts';
import { controllerOf, hasPodFinished, isNodeBoundPod } from '../api/objects.ts';
import type { KubernetesPort } from '../api/port.ts';
import { zoneOf } from '../nodes/scheduling.ts';
import { getEbsVolumeId, listAttributesClasses, storageClassState } from '../volumes/volume-state.ts';
import { detectDatabase } from '../workloads/database-detection.ts';
import { joinSets } from '../workloads/pvc-sets.ts';
import { templateOf, templateUseOf, workloadUsesClaim } from '../workloads/workload-reference.ts';
import type { NodeGroup, ZonePvc, ZoneSurvey } from './contract.ts';
import { isVolumeHeld, withoutVolumeHold } from './hold-volumes.ts';
import type { DisplacedPod, Place } from './placement.ts';
import { Placement } from './placement.ts';
import { keyOf, listPvcKeys, ZoneState } from './zone-state.ts';

/** The plan data of this many PVCs is about 2.5 MB, and fits into a Temporal payload because it is compressed. */
export const maxPvcsPerRun = 1_000;
const maxOwners = 2_000;
const maxListed = 20;

type Obstacle = NonNullable<ZonePvc['obstacle']>;

export interface SurveyedObjects {
  /** StatefulSets and Deployments. */
  readonly workloads: readonly Workload[];
  readonly storageClasses: readonly StorageClass[];
  readonly attributesClasses: AttributesClasses;
  readonly groups?: readonly NodeGroup[];
}

/** A PVC in the zone, with everything that uses it. */
interface Usage {
  readonly key: string;
  readonly claim: PersistentVolumeClaim;
  readonly volume: PersistentVolume;
  /** Without finished pods. */
  readonly pods: readonly Pod[];
  readonly workload: Workload | undefined;
}

export async function surveyZone(
  port: KubernetesPort,
  zone: string,
  groups: readonly NodeGroup[],
  signal: AbortSignal,
): Promise<ZoneSurvey> {
  const [state, statefulSets, deployments, storageClasses, attributesClasses] = await Promise.all([
    ZoneState.read(port, zone, signal),
    port.list<Workload>(kinds.statefulSet, {}, signal),
    port.list<Workload>(kinds.deployment, {}, signal),
    port.list<StorageClass>(kinds.storageClass, {}, signal),
    listAttributesClasses(port, signal),
  ]);
  const workloads = [...statefulSets.map((one) => ({ ...one, kind: 'StatefulSet' })), ...deployments];
  return summarizeZone(state, { workloads, storageClasses, attributesClasses, groups });
}

/** Pure. */
export function summarizeZone(state: ZoneState, objects: SurveyedObjects): ZoneSurvey {
  const nodes = [...state.zoneNodes.values()];
  const placement = new Placement(state, objects.groups ?? []);
  const pvcs: ZonePvc[] = [];
  let movable = 0;
  const usages = listUsages(state, objects.workloads);
  for (const set of groupIntoSets(usages)) {
    const place = placement.place(describePod(set));
    const obstacle =
      set.map((usage) => findObstacle(state, usage)).find((one) => one !== null) ??
      ('cause' in place ? place : movable + set.length > maxPvcsPerRun ? overLimit : null);
    if (obstacle === null) movable += set.length;
    for (const usage of set) {
      const { namespace = '', name } = usage.claim.metadata;
      pvcs.push({
        ...{ namespace, name, set: set[0]?.key ?? usage.key },
        ...describeReplication(state, usage),
        ...(obstacle === null ? { volume: describeVolume(state, usage, place as Place, objects) } : { obstacle }),
      });
    }
  }
  const failures = nodes.flatMap((node) => (isReady(node) ? [] : (readyCondition(node)?.lastTransitionTime ?? [])));
  const classNames = new Set(pvcs.map(({ volume }) => volume?.pv.spec.storageClassName));
  return {
    zones: [...new Set(state.objects.nodes.flatMap((node) => zoneOf(node) ?? []))].sort(),
    healthyZones: placement.zones,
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

function describePod(set: readonly Usage[]): DisplacedPod {
  const [pod] = set.flatMap(({ pods }) => pods);
  const [{ key = '', claim, workload } = {}] = set;
  return {
    ...{ namespace: claim?.metadata.namespace ?? '', specs: set.flatMap(listPodSpecs) },
    labels: (pod ?? workload?.spec.template)?.metadata?.labels ?? {},
    owner: (pod && controllerOf(pod)?.uid) ?? workload?.metadata.uid ?? key,
  };
}

/** Sorted by name. A generic ephemeral volume is left out: it is deleted with its pod. */
function listUsages(state: ZoneState, workloads: readonly Workload[]): readonly Usage[] {
  const byNamespace = groupBy(workloads, ({ metadata }) => metadata.namespace);
  return state.objects.claims
    .flatMap((claim): Usage[] => {
      const key = keyOf(claim.metadata);
      const volume = state.getVolume(key);
      if (volume === undefined || !state.isZonal(key) || controllerOf(claim)?.kind === 'Pod') return [];
      const workload = byNamespace
        .get(claim.metadata.namespace)
        ?.find((one) => workloadUsesClaim(one, claim.metadata.name));
      return [{ key, claim, volume, workload, pods: state.listUsers(key).filter((pod) => !hasPodFinished(pod)) }];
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

function listPodSpecs({ pods, workload }: Usage): readonly PodSpec[] {
  const template = workload && templateOf(workload);
  // The template decides where the replacement may run.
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

function describeVolume(
  state: ZoneState,
  usage: Usage,
  place: Place,
  { attributesClasses }: SurveyedObjects,
): NonNullable<ZonePvc['volume']> {
  const { claim, volume, pods, workload } = usage;
  const attributes = findVolumeAttributes(claim, volume, attributesClasses);
  const attributesClassName = getAttributesClassName(claim);
  const index = workload ? (templateUseOf(workload, claim.metadata.name)?.ordinal ?? 0) : 0;
  const isWanted =
    workload !== undefined && index < (workload.spec.ordinals?.start ?? 0) + (workload.spec.replicas ?? 1);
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
    isInUse: isWanted || pods.some((one) => controllerOf(one)?.kind !== 'Job'),
    isDatabase: detectDatabase({ pod }) !== null,
  };
}
