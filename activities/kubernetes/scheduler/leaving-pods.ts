/** Places the pods of nodes that are about to be terminated, all together. */

import { isEbsDriver } from '../../../contracts/ebs-driver.ts';
import { createYielder } from '../../../lib/concurrency.ts';
import { groupBy } from '../../../lib/objects.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { readyCondition } from '../api/node-objects.ts';
import { controllerOf, hasPodFinished, isNodeBoundPod, listPvcNames, type Node, type Pod } from '../api/objects.ts';
import { OptionalLists } from '../api/permissions.ts';
import type { KubernetesPort } from '../api/port.ts';
import { parseTime } from '../health/pods.ts';
import { isShared, listTerms, NodeStorage } from '../nodes/local-volumes.ts';
import { zoneOf } from '../nodes/scheduling.ts';
import { type NodeSupply, readNodeSupply } from './node-supply.ts';
import { getCsiDriver } from './occupancy.ts';
import { type Replica, sortReplicas } from './place-workloads.ts';
import { type NoPlace, type Place, Placer, withoutNode } from './placer.ts';

export interface LeavingPod extends Replica {
  /** `namespace/name` */
  readonly name: string;
  readonly node: string;
}

export type PodPlaces = ReadonlyMap<LeavingPod, Place | NoPlace>;

export class LeavingPods {
  readonly storage: NodeStorage;
  readonly #supply: NodeSupply;
  /** By node name, without DaemonSet, mirror and finished pods. */
  readonly #pods: ReadonlyMap<string | undefined, readonly Pod[]>;

  static async read(port: KubernetesPort, signal: AbortSignal): Promise<LeavingPods> {
    const [storage, supply] = await Promise.all([
      NodeStorage.read(port, signal),
      readNodeSupply(new OptionalLists(port, signal), undefined),
    ]);
    return new LeavingPods(storage, supply);
  }

  constructor(storage: NodeStorage, supply: NodeSupply) {
    const movable = storage.objects.pods.filter((pod) => !isNodeBoundPod(pod) && !hasPodFinished(pod));
    this.storage = storage;
    this.#supply = supply;
    this.#pods = groupBy(movable, ({ spec }) => spec.nodeName);
  }

  listPods({ metadata }: Node): readonly Pod[] {
    return this.#pods.get(metadata.name) ?? [];
  }

  /** `future` overrides what can launch nodes: by default the NodePools, and no group. A PV that ends with the nodes ties no pod to them. */
  async place(names: readonly string[], future: Pick<NodeSupply, 'groups' | 'nodePools'> = {}): Promise<PodPlaces> {
    const { nodes, pods, volumes } = this.storage.objects;
    const leaving = nodes.filter(({ metadata }) => names.includes(metadata.name));
    const lostPvs = new Set(this.storage.listLostWith(names).map(({ pv }) => pv));
    const evicted = new Set(leaving.flatMap((node) => this.listPods(node)));
    const replicas = leaving.flatMap((node) =>
      this.listPods(node).flatMap((pod) => this.#describe(pod, node, lostPvs) ?? []),
    );
    const pending = replicas.flatMap((replica) => replica.pods.map(({ pod }) => pod));
    const occupants = {
      ...this.#supply,
      ...future,
      // The scheduler prefers the emptiest node.
      nodes: nodes.toSorted((one, other) => this.listPods(one).length - this.listPods(other).length),
      pods: [...pods.filter((pod) => !evicted.has(pod)), ...pending],
      leaving: new Set(names),
    };
    const placer = new Placer(occupants, volumes ?? []);
    const places = new Map<LeavingPod, Place | NoPlace>();
    const pause = createYielder();
    for (const replica of sortReplicas(replicas)) {
      await pause();
      const place = placer.place(replica);
      // That a pod may run after all is not enough to stop it.
      places.set(replica, 'reasons' in place ? { reasons: place.reasons, doubt: undefined } : place);
    }
    return places;
  }

  /** Null for a pod that is not recreated. Only a StatefulSet waits with the replacement of a Terminating pod. */
  #describe(pod: Pod, node: Node, lostPvs: ReadonlySet<string>): LeavingPod | null {
    const controller = controllerOf(pod);
    const { namespace, name, deletionTimestamp } = pod.metadata;
    if (controller === undefined || (deletionTimestamp !== undefined && controller.kind !== 'StatefulSet')) return null;
    const pvcs = listPvcNames(pod)
      .map((pvc) => `${namespace}/${pvc}`)
      .filter((path) => !lostPvs.has(this.storage.getClaim(path)?.spec.volumeName ?? ''));
    const volumes = pvcs.flatMap((path) => this.storage.getVolume(path) ?? []);
    const otherVolumePlaces = volumes.map(listTerms).filter((terms) => terms.length > 0);
    // Preemption would only leave another pod without a node.
    const next = withoutNode({ ...pod, spec: { ...pod.spec, priority: 0, preemptionPolicy: 'Never' } });
    return {
      name: `${namespace}/${name}`,
      node: node.metadata.name,
      workload: `${controller.kind} ${namespace}/${controller.name}`,
      owner: controller.uid,
      pods: [{ pod: next, otherVolumePlaces }],
      drivers: volumes.flatMap((volume) => getCsiDriver(volume) ?? []),
      zone: (pvcs.some((path) => this.#isZonal(path)) && zoneOf(node)) || undefined,
      isRunning: true,
    };
  }

  /** A statically provisioned EBS volume may lack node affinity. An unreadable PV is taken to be on EBS. */
  #isZonal(path: string): boolean {
    const volume = this.storage.getVolume(path);
    if (volume !== undefined) return isEbsDriver(getCsiDriver(volume) ?? '');
    const claim = this.storage.getClaim(path);
    return claim === undefined || !isShared(claim);
  }
}

export function listUnplaced(places: PodPlaces): (LeavingPod & NoPlace)[] {
  return [...places].flatMap(([pod, place]) => ('reasons' in place ? { ...pod, ...place } : []));
}

/** A pod that became unschedulable this recently may be from a Node that no longer exists. */
const displacedWithinMs = 900_000;

/** Whether the other nodes that exist can take the pods of these. */
export async function hasRoomElsewhere(
  port: KubernetesPort,
  { nodes: names, pods: which }: { readonly nodes: readonly string[]; readonly pods?: 'any' | 'with-displaced' },
  pace: Pick<ActivityRuntime, 'now' | 'signal'>,
): Promise<boolean> {
  const leaving = await LeavingPods.read(port, pace.signal());
  const places = await leaving.place(names, { nodePools: [] });
  const unplaced = listUnplaced(places).length;
  if (which === 'any') return unplaced < places.size;
  if (which === undefined || unplaced > 0) return unplaced === 0;
  const { nodes, pods } = leaving.storage.objects;
  const failedAt = nodes.flatMap((node) =>
    names.includes(node.metadata.name) ? (parseTime(readyCondition(node)?.lastTransitionTime) ?? []) : [],
  );
  const since = Math.min(pace.now() - displacedWithinMs, ...failedAt);
  return !pods.some(
    (pod) =>
      pod.spec.nodeName === undefined &&
      !hasPodFinished(pod) &&
      (parseTime(pod.metadata.creationTimestamp) ?? since) >= since,
  );
}
