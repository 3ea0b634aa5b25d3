/** Finds the restored volumes whose pods could not run in the zone of the backup, as after an evacuation. Pure. */

import { chooseZone } from '../../../contracts/choose-zone.ts';
import { groupBy } from '../../../lib/objects.ts';
import { isUsableWorker, zoneOf } from '../../kubernetes/api/node-objects.ts';
import {
  hasPodFinished,
  listPvcNames,
  type PersistentVolume,
  type Pod,
  type Workload,
} from '../../kubernetes/api/objects.ts';
import { explainUnschedulable } from '../../kubernetes/nodes/scheduling.ts';
import { zoneOfVolume } from '../../kubernetes/volumes/volume-state.ts';
import { zoneFits } from '../../kubernetes/volumes/zone-fits.ts';
import { joinSets, listMemberPvcs } from '../../kubernetes/workloads/pvc-sets.ts';
import { templateOf } from '../../kubernetes/workloads/workload-reference.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import type { DataChoice, WantedClaim } from './choose-data.ts';
import { readPvcUsers } from './compare-snapshots.ts';
import type { LiveStorage } from './retained.ts';

type PlannedPvc = WantedClaim & DataChoice;

export interface ZoneChange {
  readonly zone: string;
  readonly reason: string;
}

interface ZonalPvc {
  readonly name: string;
  /** Of the volume that it keeps, or else of the one in the backup. */
  readonly zone: string;
  readonly isNew: boolean;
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
  revertsWorkloads = false,
): ReadonlyMap<string, ZoneChange> {
  const changes = new Map<string, ZoneChange>();
  const savedIn = groupBy(objects, ({ namespace }) => namespace);
  const bound = [...live.volumes.values()].filter(({ status }) => status?.phase === 'Bound');
  const boundIn = groupBy(bound, ({ spec }) => spec.claimRef?.namespace);
  for (const [source, own] of groupBy(planned, ({ saved }) => saved.claim.metadata.namespace ?? null)) {
    const namespace = own[0]?.claim.split('/')[0];
    const pvcs = listZonalPvcs(own, boundIn.get(namespace) ?? [], live);
    const users = listUsers(savedIn.get(source) ?? [], new Set(pvcs.map(({ name }) => name)));
    for (const [name, change] of placeInNamespace(pvcs, users, live, revertsWorkloads))
      changes.set(`${namespace}/${name}`, change);
  }
  return changes;
}

function placeInNamespace(
  pvcs: readonly ZonalPvc[],
  users: readonly PvcUser[],
  { nodes }: LiveStorage,
  revertsWorkloads: boolean,
): (readonly [string, ZoneChange])[] {
  const usable = new Map(nodes.filter(isUsableWorker).map((node) => [zoneOf(node), node.metadata.name]));
  const findSet = joinSets(users.map((user) => user.pvcs));
  const usersOf = groupBy(users, (user) => findSet(user.pvcs[0] ?? ''));
  const sets = [...groupBy(pvcs, ({ name }) => findSet(name))].map(([key, members]) => {
    const kept = members.find(({ isNew }) => !isNew);
    const { name, zone = '', currentZone } = kept ?? members[0] ?? {};
    const place: ZoneChange =
      currentZone === undefined || (usable.has(zone) && !usable.has(currentZone))
        ? { zone, reason: `PVC ${name} of the same pod is there` }
        : { zone: currentZone, reason: 'its current volume is there' };
    const pods = (usersOf.get(key) ?? []).map(({ pod }) => pod);
    // The live workload runs in its current zone, but the saved one may not.
    const isRunning = place.zone === currentZone && !revertsWorkloads;
    const fits = ({ spec }: Pod): boolean =>
      nodes.some((node) => zoneOf(node) === place.zone && explainUnschedulable(node, spec, []) === null);
    return { members, place, pods, isOpen: !kept && !(usable.has(place.zone) && (isRunning || pods.every(fits))) };
  });
  for (const set of sets.filter(({ isOpen }) => isOpen)) {
    // An unknown pod may be pinned to a zone that has only been scaled to zero.
    if (set.pods.length === 0 && !nodes.some((node) => zoneOf(node) === set.place.zone)) continue;
    // Each of the other pods will run in the zone of its volumes.
    const neighbours = sets
      .filter((other) => other !== set)
      .flatMap(({ pods, place }) =>
        pods.map((pod) => ({ ...pod, spec: { ...pod.spec, nodeName: usable.get(place.zone) ?? '' } })),
      );
    const placed = set.pods.map((pod) => ({ pod, otherVolumePlaces: [] }));
    const choice = chooseZone(zoneFits(nodes, placed, neighbours), set.place.zone, null);
    if (choice.kind === 'chosen' && choice.moved) set.place = choice;
  }
  return sets.flatMap(({ members, place }) =>
    members.filter(({ isNew, zone }) => isNew && zone !== place.zone).map(({ name }) => [name, place] as const),
  );
}

/** The selected PVCs, and the others that are bound in their namespace. */
function listZonalPvcs(
  planned: readonly PlannedPvc[],
  bound: readonly PersistentVolume[],
  { volumes }: LiveStorage,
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
    if (zone) pvcs.set(name, { name, zone, isNew, currentZone: isNew ? pvcs.get(name)?.zone : undefined });
  }
  return [...pvcs.values()];
}

/** A template stands for the pods that the backup lacks. */
function listUsers(objects: readonly SavedObject[], names: ReadonlySet<string>): PvcUser[] {
  const [pods, templates]: [PvcUser[], PvcUser[]] = [[], []];
  const byPrefix = groupBy([...names], (name) => name.replace(/\d+$/, ''));
  for (const user of readPvcUsers(objects)) {
    const template = templateOf(user as Workload);
    const metadata = { ...user.metadata, labels: (template ?? user).metadata?.labels ?? {} };
    const pod = template ? { metadata, spec: template.spec } : (user as Pod);
    if (!pod.spec || hasPodFinished(pod)) continue;
    const named = listPvcNames(pod).filter((name) => names.has(name));
    const members = listMemberPvcs(user as Workload, (prefix) => byPrefix.get(prefix));
    for (const pvcs of members.length === 0 ? [named] : members.map((own) => [...own, ...named]))
      if (pvcs.length > 0) (template ? templates : pods).push({ pod: { ...pod }, pvcs });
  }
  const used = new Set(pods.flatMap(({ pvcs }) => pvcs));
  return [...pods, ...templates.filter(({ pvcs }) => !pvcs.every((name) => used.has(name)))];
}
