import { isZoneLabel } from '../../../contracts/ebs-driver.ts';
import {
  type AttributesClasses,
  findVolumeAttributes,
  getAttributesClassName,
} from '../../../contracts/ebs-volume-types.ts';
import { listBlockingPvFinalizers } from '../../../contracts/finalizers.ts';
import { quantityBytes } from '../../../contracts/quantity.ts';
import { explainSelfReplication } from '../../../contracts/self-replicating.ts';
import { groupBy } from '../../../lib/objects.ts';
import { cleanDefinition, withoutAnnotations } from '../api/definitions.ts';
import { kinds } from '../api/kinds.ts';
import type { PersistentVolume, PersistentVolumeClaim, Pod, PodSpec, StorageClass, Workload } from '../api/objects.ts';
import type { KubernetesPort } from '../api/port.ts';
import { instanceIdOf, isEvacuated, isReady, type Node, nodePoolLabel, readyCondition } from '../nodes/node-objects.ts';
import { controllerOf, hasPodFinished, isNodeBoundPod } from '../nodes/pods-of-nodes.ts';
import { explainUnschedulable, zoneOf } from '../nodes/scheduling.ts';
import { getEbsVolumeId, listAttributesClasses, storageClassState } from '../volumes/volume-state.ts';
import { detectDatabase } from '../workloads/database-detection.ts';
import { templateOf, templateUseOf, workloadUsesClaim } from '../workloads/workload-reference.ts';
import type { ZonePvc, ZoneSurvey } from './contract.ts';
import { asSchedulable, keyOf, listPvcKeys, ZoneState } from './zone-state.ts';

/** The plan data of this many PVCs is about 1 MB, half of Temporal's payload limit. */
export const maxPvcsPerRun = 400;
const maxOwners = 2_000;
const maxListed = 20;

type Obstacle = NonNullable<ZonePvc['obstacle']>;

export interface SurveyedObjects {
  /** StatefulSets and Deployments. */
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
}

export async function surveyZone(port: KubernetesPort, zone: string, signal: AbortSignal): Promise<ZoneSurvey> {
  const [state, statefulSets, deployments, storageClasses, attributesClasses] = await Promise.all([
    ZoneState.read(port, zone, signal),
    port.list<Workload>(kinds.statefulSet, {}, signal),
    port.list<Workload>(kinds.deployment, {}, signal),
    port.list<StorageClass>(kinds.storageClass, {}, signal),
    listAttributesClasses(port, signal),
  ]);
  const workloads = [...statefulSets.map((one) => ({ ...one, kind: 'StatefulSet' })), ...deployments];
  return summarizeZone(state, { workloads, storageClasses, attributesClasses });
}

/** Pure. */
export function summarizeZone(state: ZoneState, objects: SurveyedObjects): ZoneSurvey {
  const nodes = [...state.zoneNodes.values()];
  const placement = new Placement(state);
  const pvcs: ZonePvc[] = [];
  let movable = 0;
  for (const set of groupIntoSets(listUsages(state, objects.workloads))) {
    const targetZone = placement.chooseZone(set);
    const obstacle =
      set.map((usage) => findObstacle(state, usage)).find((one) => one !== null) ??
      (targetZone === null ? pinned : movable + set.length > maxPvcsPerRun ? overLimit : null);
    if (obstacle === null) movable += set.length;
    for (const usage of set) {
      const { namespace = '', name } = usage.claim.metadata;
      pvcs.push({
        ...{ namespace, name, set: set[0]?.key ?? usage.key },
        ...describeReplication(state, usage),
        ...(obstacle === null ? { volume: describeVolume(usage, targetZone ?? '', objects) } : { obstacle }),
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
  const parents = new Map<string, string>();
  const findRoot = (key: string): string => {
    const parent = parents.get(key);
    return parent === undefined ? key : findRoot(parent);
  };
  for (const { key, claim, pods, workload } of usages) {
    const ordinal = workload && templateUseOf(workload, claim.metadata.name)?.ordinal;
    const links = [...pods.flatMap(listPvcKeys), ...(workload ? [`${workload.metadata.uid}#${ordinal}`] : [])];
    for (const link of links) {
      const [root, other] = [findRoot(key), findRoot(link)];
      if (root !== other) parents.set(root, other);
    }
  }
  return [...groupBy(usages, ({ key }) => findRoot(key)).values()];
}

const pinned: Obstacle = {
  cause: 'its pod cannot be scheduled in any other zone',
  next: 'Remove the zone from the node selector or affinity of the workload, then re-run.',
};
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
  usage: Usage,
  targetZone: string,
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
  const pv = withoutAnnotations(cleanDefinition(volume), ['kubectl.kubernetes.io/last-applied-configuration']);
  return {
    volumeId: getEbsVolumeId(volume) ?? '',
    claimUid: claim.metadata.uid ?? '',
    pvUid: volume.metadata.uid ?? '',
    pv: { ...pv, apiVersion: 'v1', kind: 'PersistentVolume' } as PersistentVolume,
    targetZone,
    requestBytes: quantityBytes(claim.spec.resources?.requests?.storage),
    ...(attributes && { attributes }),
    ...(attributesClassName && { attributesClassName }),
    isInUse: isWanted || pods.some((one) => controllerOf(one)?.kind !== 'Job'),
    isDatabase: detectDatabase({ pod }) !== null,
  };
}

/** Spreads sets of PVCs over the healthy zones: replicas of one workload apart, and otherwise by the number of nodes. */
class Placement {
  readonly zones: readonly string[];
  readonly #state: ZoneState;
  readonly #nodes: ReadonlyMap<string | null, readonly Node[]>;
  /** By zone, and by `zone controller-uid`. */
  readonly #counts = new Map<string, number>();

  constructor(state: ZoneState) {
    const { nodes, pods } = state.objects;
    const usable = nodes.filter(
      (node) =>
        isReady(node) &&
        node.spec.unschedulable !== true &&
        !isEvacuated(node) &&
        !node.spec.taints?.some(({ key }) => key === 'node-role.kubernetes.io/control-plane'),
    );
    this.#state = state;
    this.#nodes = groupBy(usable, zoneOf);
    this.zones = [...this.#nodes.keys()].flatMap((zone) => (zone === null || zone === state.zone ? [] : zone)).sort();
    const zoneOfNode = new Map(nodes.map((node) => [node.metadata.name, zoneOf(node)]));
    for (const pod of pods) this.#count(`${zoneOfNode.get(pod.spec.nodeName ?? '')} ${controllerOf(pod)?.uid}`);
  }

  /** Null if the pods of the set fit nowhere else. */
  chooseZone(set: readonly Usage[]): string | null {
    const specs = set.flatMap(listPodSpecs);
    const fits = (node: Node) => specs.every((spec) => explainUnschedulable(node, spec, []) === null);
    const existing = this.zones.map((zone) => ({ zone, nodes: this.#nodes.get(zone)?.filter(fits).length ?? 0 }));
    // Without a fitting node, an Auto Scaling group or Karpenter may still launch one like those that were lost.
    const candidates = existing.some(({ nodes }) => nodes > 0)
      ? existing.filter(({ nodes }) => nodes > 0)
      : this.zones
          .filter((zone) => [...this.#state.zoneNodes.values()].some((node) => fits(relocate(node, zone))))
          .map((zone) => ({ zone, nodes: 1 }));
    const [pod] = set.flatMap(({ pods }) => pods);
    const owner = (pod && controllerOf(pod)?.uid) ?? set[0]?.workload?.metadata.uid ?? set[0]?.key;
    const peers = (zone: string) => this.#counts.get(`${zone} ${owner}`) ?? 0;
    const load = ({ zone, nodes }: (typeof candidates)[number]) => ((this.#counts.get(zone) ?? 0) + 1) / nodes;
    const [best] = candidates.toSorted(
      (left, right) => peers(left.zone) - peers(right.zone) || load(left) - load(right),
    );
    if (best === undefined) return null;
    this.#count(best.zone);
    this.#count(`${best.zone} ${owner}`);
    return best.zone;
  }

  #count(key: string): void {
    this.#counts.set(key, (this.#counts.get(key) ?? 0) + 1);
  }
}

/** A new node like this one in another zone. It has neither the hostname nor the zone ID of the original. */
function relocate(node: Node, zone: string): Node {
  const labels = Object.entries(node.metadata.labels ?? {})
    .filter(([key]) => key !== 'kubernetes.io/hostname' && key !== 'topology.k8s.aws/zone-id')
    .map(([key, value]) => [key, isZoneLabel(key) ? zone : value]);
  return asSchedulable({ ...node, metadata: { name: '', labels: Object.fromEntries(labels) } });
}
