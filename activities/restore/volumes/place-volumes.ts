/** Finds the restored volumes whose pods could not run in the zone of the backup, as after an evacuation. Pure. */

import { chooseZone } from '../../../contracts/choose-zone.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { groupBy, ownValue } from '../../../lib/objects.ts';
import { isUsableWorker, zoneOf } from '../../kubernetes/api/node-objects.ts';
import {
  hasPodFinished,
  listPvcNames,
  type Node,
  type PersistentVolume,
  type Pod,
  type Workload,
} from '../../kubernetes/api/objects.ts';
import { explainUnschedulable } from '../../kubernetes/nodes/scheduling.ts';
import { Occupancy, type Occupants } from '../../kubernetes/scheduler/occupancy.ts';
import { zoneOfVolume } from '../../kubernetes/volumes/volume-state.ts';
import { zoneFits } from '../../kubernetes/volumes/zone-fits.ts';
import { joinSets, listMemberPvcs } from '../../kubernetes/workloads/pvc-sets.ts';
import { templateOf } from '../../kubernetes/workloads/workload-reference.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { type Modifiers, noModifiers } from '../transform/modifiers.ts';
import type { DataChoice, WantedClaim } from './choose-data.ts';
import { readPvcUsers } from './compare-snapshots.ts';
import type { LiveStorage } from './retained.ts';

type PlannedPvc = WantedClaim & DataChoice;

export interface ZoneChange {
  readonly zone: string;
  readonly reason: string;
  /** Why the pod may stay Pending even there. */
  readonly warning?: string | null;
}

export interface PlacementOptions {
  readonly revertsWorkloads?: boolean;
  /** Source zone to target zone. A mapping is final, unless its source is in `defaultedZones`. */
  readonly zones?: Readonly<Record<string, string>>;
  readonly defaultedZones?: readonly string[];
  readonly modifiers?: Modifiers;
  /** Without them, every node is taken to be empty. */
  readonly occupants?: Occupants;
}

interface Namespace {
  readonly pvcs: readonly ZonalPvc[];
  readonly users: readonly PvcUser[];
  /** The cluster's other pods. Those that the restore creates have no node. */
  readonly others: readonly Pod[];
}

interface ZonalPvc {
  readonly name: string;
  /** Of the volume that it keeps, or else of the one in the backup. */
  readonly zone: string;
  readonly isNew: boolean;
  /** The operator has chosen its zone. */
  readonly isMapped?: boolean;
  /** Of the volume that is replaced. */
  readonly currentZone?: string | undefined;
}

interface PvcUser {
  readonly pod: Pod;
  readonly pvcs: readonly string[];
}

/** By `namespace/name` in the cluster. The PVCs of one pod get the same zone, also those that it only reads. */
export function placeVolumes(
  planned: readonly PlannedPvc[],
  objects: readonly SavedObject[],
  live: LiveStorage,
  options: PlacementOptions = {},
): ReadonlyMap<string, ZoneChange> {
  const { occupants = { pods: [] }, modifiers = noModifiers, revertsWorkloads = false } = options;
  const occupancy = new Occupancy(occupants, live.volumes.values());
  const changes = new Map<string, ZoneChange>();
  const savedIn = groupBy(objects, ({ namespace }) => namespace);
  const bound = [...live.volumes.values()].filter(({ status }) => status?.phase === 'Bound');
  const boundIn = groupBy(bound, ({ spec }) => spec.claimRef?.namespace);
  for (const [source, own] of groupBy(planned, ({ saved }) => saved.claim.metadata.namespace ?? null)) {
    const namespace = own[0]?.claim.split('/')[0] ?? '';
    const pvcs = listZonalPvcs(own, boundIn.get(namespace) ?? [], live, options);
    const names = new Set(pvcs.map(({ name }) => name));
    const saved = listUsers(savedIn.get(source) ?? [], namespace, names, modifiers);
    const isHere = ({ metadata }: Pod): boolean => metadata.namespace === namespace;
    const running = occupants.pods.filter((pod) => !isHere(pod) || !listPvcNames(pod).some((name) => names.has(name)));
    const coming = running.some(isHere) ? [] : saved.flatMap((one) => (one.pvcs.length === 0 ? one.pod : []));
    const contents = { pvcs, users: saved.filter((one) => one.pvcs.length > 0), others: [...running, ...coming] };
    for (const [name, change] of placeInNamespace(contents, live, occupancy, revertsWorkloads))
      changes.set(`${namespace}/${name}`, change);
  }
  return changes;
}

function placeInNamespace(
  { pvcs, users, others }: Namespace,
  { nodes }: LiveStorage,
  occupancy: Occupancy,
  revertsWorkloads: boolean,
): (readonly [string, ZoneChange])[] {
  const usable = new Map(nodes.filter(isUsableWorker).map((node) => [zoneOf(node), node.metadata.name]));
  const findSet = joinSets(users.map((user) => user.pvcs));
  const usersOf = groupBy(users, (user) => findSet(user.pvcs[0] ?? ''));
  const sets = [...groupBy(pvcs, ({ name }) => findSet(name))].map(([key, members]) => {
    const kept = members.find(({ isNew }) => !isNew) ?? members.find(({ isMapped }) => isMapped);
    const { name, zone = '', currentZone } = kept ?? members[0] ?? {};
    const place: ZoneChange =
      currentZone === undefined || (usable.has(zone) && !usable.has(currentZone))
        ? { zone, reason: `PVC ${name} of the same pod is there` }
        : { zone: currentZone, reason: 'its current volume is there' };
    const pods = (usersOf.get(key) ?? []).map(({ pod }) => pod);
    // The live workload runs in its current zone, but the saved one may not.
    const isRunning = place.zone === currentZone && !revertsWorkloads;
    const fits = (pod: Pod): boolean => listSuitable(nodes, pod, place.zone).length > 0;
    return { members, place, pods, isOpen: !kept && !(usable.has(place.zone) && (isRunning || pods.every(fits))) };
  });
  const reserve = ({ members, pods, place }: (typeof sets)[number]): void => {
    for (const pod of pods) {
      const demand = occupancy.getDemand(
        pod,
        members.map(({ name }) => name),
      );
      const capacities = listSuitable(nodes, pod, place.zone).map((node) => occupancy.getCapacity(node));
      capacities.find((one) => one.explainShortage(demand) === null)?.add(demand);
    }
  };
  for (const set of sets) if (!set.isOpen && set.members.some((one) => one.isNew && !one.currentZone)) reserve(set);
  for (const set of sets.filter(({ isOpen }) => isOpen)) {
    // An unknown pod may be pinned to a zone that has only been scaled to zero.
    if (set.pods.length === 0 && !nodes.some((node) => zoneOf(node) === set.place.zone)) continue;
    // Each of the other pods will run in the zone of its volumes.
    const neighbours = sets
      .filter((other) => other !== set)
      .flatMap(({ pods, place }) =>
        pods.map((pod) => ({ ...pod, spec: { ...pod.spec, nodeName: usable.get(place.zone) ?? '' } })),
      );
    const placed = set.pods.map((pod) => ({ pod, pvcs: set.members.map(({ name }) => name), otherVolumePlaces: [] }));
    const fits = zoneFits(nodes, placed, { neighbours: [...others, ...neighbours], occupancy });
    const choice = chooseZone(fits, set.place.zone, null);
    if (choice.kind === 'chosen' && choice.moved) set.place = choice;
    reserve(set);
  }
  return sets.flatMap(({ members, place }) =>
    members.filter(({ isNew, zone }) => isNew && zone !== place.zone).map(({ name }) => [name, place] as const),
  );
}

function listSuitable(nodes: readonly Node[], { spec }: Pod, zone: string): Node[] {
  return nodes.filter((node) => zoneOf(node) === zone && explainUnschedulable(node, spec, []) === null);
}

/** The selected PVCs, and the others that are bound in their namespace. */
function listZonalPvcs(
  planned: readonly PlannedPvc[],
  bound: readonly PersistentVolume[],
  { volumes }: LiveStorage,
  { zones, defaultedZones = [] }: PlacementOptions,
): ZonalPvc[] {
  const pvcs = new Map<string, ZonalPvc>();
  for (const pv of bound) {
    const [name = '', zone] = [pv.spec.claimRef?.name, zoneOfVolume(pv)];
    if (zone !== null) pvcs.set(name, { name, zone, isNew: false });
  }
  for (const { saved, data, binned } of planned) {
    const { name } = saved.claim.metadata;
    const isNew = data.source === 'snapshot' && data.handle === undefined;
    const pv = isNew || data.source === 'saved-volume' ? saved.volume : volumes.get(data.volumeName ?? '');
    const zone = binned?.zone ?? (pv && zoneOfVolume(pv));
    if (!zone) continue;
    const mapped = isNew ? ownValue(zones, zone) : undefined;
    const isMapped = mapped !== undefined && !defaultedZones.includes(zone);
    const currentZone = isNew && !isMapped ? pvcs.get(name)?.zone : undefined;
    pvcs.set(name, { name, zone: mapped ?? zone, isNew, isMapped, currentZone });
  }
  return [...pvcs.values()];
}

/** A template stands for the pods that the backup lacks, and for all its pods if a modifier changes it. */
function listUsers(
  objects: readonly SavedObject[],
  namespace: string,
  names: ReadonlySet<string>,
  modifiers: Modifiers,
): PvcUser[] {
  const [changed, pods, templates]: [PvcUser[], PvcUser[], PvcUser[]] = [[], [], []];
  const byPrefix = groupBy([...names], (name) => name.replace(/\d+$/, ''));
  for (const object of objects) {
    const [saved] = readPvcUsers([object]);
    if (saved === undefined) continue;
    const user = tryModify(modifiers, object.resource, saved);
    const template = templateOf(user as Workload);
    const { spec } = template ?? (user as Pod);
    if (!spec || hasPodFinished(user as Pod)) continue;
    const metadata = { ...user.metadata, namespace, labels: (template ?? user).metadata?.labels ?? {} };
    const named = listPvcNames({ spec }).filter((name) => names.has(name));
    const members = listMemberPvcs(user as Workload, (prefix) => byPrefix.get(prefix));
    const group = template ? (user === saved ? templates : changed) : pods;
    for (const pvcs of members.length === 0 ? [named] : members.map((own) => [...own, ...named]))
      group.push({ pod: { metadata, spec: { ...spec, nodeName: '' } }, pvcs });
  }
  return [pods, templates].reduce((users, next) => {
    const used = new Set(users.flatMap(({ pvcs }) => pvcs));
    return users.concat(next.filter(({ pvcs }) => pvcs.length === 0 || !pvcs.every((name) => used.has(name))));
  }, changed);
}

/** The plan reports a modifier that is invalid, or that only Velero can apply. */
function tryModify(modifiers: Modifiers, resource: string, user: Pod | Workload): Pod | Workload {
  try {
    return modifiers.modified(resource, user) as Pod | Workload;
  } catch (error) {
    if (error instanceof RekindleError) return user;
    throw error;
  }
}
