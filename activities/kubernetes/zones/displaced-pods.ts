/** The pods that an evacuation displaces, as input for the placer. A pod that cannot be scheduled after all gets its old volumes back. */

import { formatList } from '../../../lib/text.ts';
import { controllerOf, hasPodFinished, type Pod } from '../api/objects.ts';
import type { NodeSupply } from '../scheduler/node-supply.ts';
import { getCsiDriver } from '../scheduler/occupancy.ts';
import { type Replica, sortReplicas, summarizePlaces } from '../scheduler/place-workloads.ts';
import { Placer, withoutNode } from '../scheduler/placer.ts';
import { describeSpread } from '../scheduler/pod-topology.ts';
import { zoneOfVolume } from '../volumes/volume-state.ts';
import type { MovableVolume, ZonePvc, ZoneSurvey } from './contract.ts';
import { listPvcKeys, type ZoneState } from './zone-state.ts';

/** The pods that share a set of PVCs, as their controllers will recreate them. */
export interface VolumeUsers {
  readonly pods: readonly Pod[];
  /** The PVCs, as `namespace/name`. */
  readonly pvcs: readonly string[];
  /** The same for the replicas of one workload. */
  readonly owner: string;
  /** PVCs that another workload, such as a backup CronJob, needs in the same zone. They never keep these pods from moving. */
  readonly neighbours: readonly string[];
}

export type Destination = Pick<MovableVolume, 'targetZone' | 'newNode'>;

export class DisplacedPods {
  readonly placer: Placer;
  readonly #state: ZoneState;
  readonly #stateless: Replica[] = [];
  readonly #targetZones = new Map<string, string>();
  readonly #doubts: string[];

  constructor(state: ZoneState, supply: NodeSupply, sets: readonly VolumeUsers[]) {
    const moving = new Set(sets.flatMap(({ pvcs }) => pvcs));
    const inZone = new Set(state.zonePods);
    const pods = sets.flatMap((set) => set.pods);
    for (const pod of state.objects.pods) {
      const [pvcs, controller] = [listPvcKeys(pod), controllerOf(pod)];
      if (hasPodFinished(pod) || pvcs.some((key) => moving.has(key))) continue;
      if (!inZone.has(pod) || controller === undefined || pvcs.some((key) => state.isZonal(key))) {
        pods.push(pod);
        continue;
      }
      // Only a StatefulSet waits with the replacement of a Terminating pod.
      if (pod.metadata.deletionTimestamp !== undefined && controller.kind !== 'StatefulSet') continue;
      const next = withoutNode(pod);
      const workload = `${controller.kind} ${pod.metadata.namespace}/${controller.name}`;
      pods.push(next);
      this.#stateless.push({
        workload,
        owner: controller.uid,
        pods: [{ pod: next }],
        isRunning: state.isReachable(pod),
      });
    }
    this.#state = state;
    this.#doubts = [...(supply.doubts ?? [])];
    this.placer = new Placer({ ...supply, nodes: state.objects.nodes, pods }, state.objects.volumes, state.zone);
  }

  placeVolumes({ pods, pvcs, owner, neighbours }: VolumeUsers): Destination | NonNullable<ZonePvc['obstacle']> {
    const volumes = pvcs.flatMap((key) => this.#state.getVolume(key) ?? []);
    const names = pvcs.map((key) => key.split('/')[1] ?? '');
    const users = pods.length > 0 ? pods : [{ metadata: { name: '' }, spec: {} }];
    const place = this.placer.place({
      owner,
      pods: users.map((pod, index) => ({ pod, pvcs: index === 0 && pods.length > 0 ? names : [] })),
      drivers: volumes.flatMap((volume) => getCsiDriver(volume) ?? []),
      preferredZones: neighbours.flatMap((key) => this.#findZone(key) ?? []),
    });
    if ('reasons' in place) return describeObstacle(place.reasons, pods);
    const { zone, newNode, doubt } = place;
    if (doubt !== undefined) this.#doubts.push(doubt);
    for (const key of pvcs) this.#targetZones.set(key, zone);
    return { targetZone: zone, ...(newNode && { newNode }) };
  }

  /** The pods without a volume in the zone. They come last, because they can run in any zone. */
  placeOthers(): NonNullable<ZoneSurvey['stateless']> {
    const outcomes = new Map(sortReplicas(this.#stateless).map((replica) => [replica, this.placer.place(replica)]));
    const newNodes = [...outcomes.values()].flatMap((place) => ('newNode' in place ? (place.newNode ?? []) : []));
    const kept = [...outcomes].filter(([{ isRunning }, place]) => isRunning && 'reasons' in place && !place.doubt);
    return {
      ...summarizePlaces(outcomes, this.#doubts),
      newNodes: [...new Map(newNodes.map((node) => [node.index, node])).values()],
      keptOwners: [...new Set(kept.flatMap(([{ owner }]) => owner ?? []))].sort(),
    };
  }

  #findZone(pvc: string): string | null | undefined {
    const volume = this.#state.getVolume(pvc);
    return this.#targetZones.get(pvc) ?? (volume && zoneOfVolume(volume));
  }
}

function describeObstacle(reasons: readonly string[], pods: readonly Pod[]): NonNullable<ZonePvc['obstacle']> {
  const isSpread = pods
    .flatMap(({ spec }) => spec.topologySpreadConstraints ?? [])
    .filter(({ nodeTaintsPolicy, minDomains }) => nodeTaintsPolicy !== 'Honor' || minDomains !== undefined)
    .some(({ topologyKey }) => reasons.includes(describeSpread(topologyKey)));
  return {
    cause: `its pod cannot be scheduled in any other zone (${formatList(reasons)}), and no node group there can launch a node for it`,
    next: isSpread
      ? 'Set `nodeTaintsPolicy: Honor` and no `minDomains` in the topology spread constraints of the workload, so that they ignore the fenced zone, then re-run.'
      : 'Let a matching node group or NodePool launch nodes in another zone, or relax that constraint of the workload, then re-run.',
  };
}
