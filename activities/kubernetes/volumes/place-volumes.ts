/** Places the pods of many lost volumes together, so that each takes room from the next. */

import { createYielder } from '../../../lib/concurrency.ts';
import { groupBy } from '../../../lib/objects.ts';
import { kinds } from '../api/kinds.ts';
import { isUsableWorker } from '../api/node-objects.ts';
import {
  hasPodFinished,
  listPvcNames,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
} from '../api/objects.ts';
import { OptionalLists } from '../api/permissions.ts';
import type { KubernetesPort } from '../api/port.ts';
import { zoneOf } from '../nodes/scheduling.ts';
import { type NodeCloud, type Occupants, readOccupants } from '../scheduler/node-supply.ts';
import { getCsiDriver } from '../scheduler/occupancy.ts';
import { Placer, type PodSet } from '../scheduler/placer.ts';
import { consumersOf } from '../workloads/consumers.ts';
import type { PlacedVolume, VolumePlace } from './contract.ts';
import { placedPods, readNamespaceContents } from './read-claim-facts.ts';
import { zoneOfVolume } from './volume-state.ts';

/** The pods of a volume that need a node. */
interface Request extends PodSet {
  readonly volume: PlacedVolume;
  /** The planned zone. */
  readonly zone: string;
  /** Its own plan has already moved it away from the zone of its PV. */
  readonly isMoved: boolean;
}

export async function placeVolumes(
  port: KubernetesPort,
  planned: readonly PlacedVolume[],
  signal: AbortSignal,
  cloud?: NodeCloud,
): Promise<VolumePlace[]> {
  const [cluster, pvs] = await Promise.all([
    readOccupants(new OptionalLists(port, signal), cloud),
    port.list<PersistentVolume>(kinds.volume, {}, signal),
  ]);
  const found = new Map<PlacedVolume, Request>();
  for (const [namespace, volumes] of groupBy(planned, (one) => one.namespace))
    for (const request of await listRequests(port, { namespace, volumes, cluster, pvs }, signal))
      found.set(request.volume, request);
  const requests = planned.flatMap((volume) => found.get(volume) ?? []);
  const places = await placeAll(requests, cluster, pvs);
  return planned.map((volume) => places.get(volume) ?? {});
}

interface NamespaceVolumes {
  readonly namespace: string;
  readonly volumes: readonly PlacedVolume[];
  readonly cluster: Occupants;
  readonly pvs: readonly PersistentVolume[];
}

/** A pod that has a working node in the planned zone keeps its room. A pod with several of the volumes is placed once. */
async function listRequests(
  port: KubernetesPort,
  { namespace, volumes, cluster, pvs }: NamespaceVolumes,
  signal: AbortSignal,
): Promise<Request[]> {
  const [claims, contents] = await Promise.all([
    port.list<PersistentVolumeClaim>(kinds.claim, { namespace }, signal),
    readNamespaceContents(port, namespace, signal),
  ]);
  const zones = new Map(cluster.nodes.filter(isUsableWorker).map((node) => [node.metadata.name, zoneOf(node)]));
  const settled = new Set(
    contents.pods
      .filter((pod) => !hasPodFinished(pod))
      .flatMap((pod) => listPvcNames(pod).map((name) => `${name} ${zones.get(pod.spec.nodeName ?? '')}`)),
  );
  const requests: Request[] = [];
  const covered = new Set<string>();
  const pause = createYielder();
  for (const volume of volumes) {
    await pause();
    const claim = claims.find(({ metadata }) => metadata.name === volume.claim) ?? null;
    const pv = pvs.find(({ metadata }) => metadata.name === claim?.spec.volumeName);
    const home = pv && zoneOfVolume(pv);
    const zone = volume.zone ?? home;
    if (!zone || settled.has(`${volume.claim} ${zone}`) || covered.has(volume.claim)) continue;
    const consumers = consumersOf(volume.claim, { ...contents, claim, operator: null }).filter(
      ({ replicas }) => replicas !== 0,
    );
    const pods = placedPods(volume.claim, consumers, claims, pvs);
    if (pods.length === 0) continue;
    for (const name of pods.flatMap(({ pvcs = [] }) => pvcs)) covered.add(name);
    const drivers = [(pv && getCsiDriver(pv)) ?? []].flat();
    requests.push({ volume, zone, isMoved: zone !== home, pods, drivers, owner: consumers[0]?.uid });
  }
  return requests;
}

/** Those that cannot move get room first, and then those that can stay in the zone of their PV. */
async function placeAll(
  requests: readonly Request[],
  cluster: Occupants,
  pvs: readonly PersistentVolume[],
): Promise<Map<PlacedVolume, VolumePlace>> {
  const keys = new Set(requests.map(({ volume }) => `${volume.namespace}/${volume.claim}`));
  const isOther = (pod: Pod): boolean =>
    !listPvcNames(pod).some((name) => keys.has(`${pod.metadata.namespace}/${name}`));
  const placer = new Placer({ ...cluster, pods: cluster.pods.filter(isOther) }, pvs);
  const places = new Map<PlacedVolume, VolumePlace>();
  const pause = createYielder();
  const moving: Request[] = [];
  const place = (request: Request, set: PodSet): void => {
    const found = placer.place(set);
    if (!('reasons' in found)) places.set(request.volume, found.zone === request.zone ? {} : { zone: found.zone });
    else if (found.doubt === undefined) places.set(request.volume, { reasons: found.reasons });
  };
  for (const request of requests.toSorted((one, other) => Number(canMove(one)) - Number(canMove(other)))) {
    await pause();
    if (!canMove(request) || !request.isMoved) place(request, request);
    if (canMove(request) && (request.isMoved || places.get(request.volume)?.reasons)) moving.push(request);
  }
  const owners = groupBy(requests, ({ owner }) => owner);
  for (const request of moving) {
    await pause();
    // Each replica has chosen the same best zone.
    const hasPeers = (owners.get(request.owner)?.length ?? 0) > 1;
    place(request, { ...request, zone: undefined, preferredZones: hasPeers ? [] : [request.zone] });
  }
  return places;
}

/** Any other PVC of its pod would stay behind. */
function canMove({ volume, pods }: Request): boolean {
  return volume.isMovable && pods.every(({ pvcs = [] }) => pvcs.length === 1);
}
