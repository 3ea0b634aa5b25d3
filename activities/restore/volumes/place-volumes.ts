/** Finds the restored volumes whose pods could not run in the zone of the backup, as after an evacuation. */

import { chooseZone } from '../../../contracts/choose-zone.ts';
import { joinSets } from '../../../contracts/volume-sets.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { createYielder } from '../../../lib/concurrency.ts';
import { groupBy, ownValue } from '../../../lib/objects.ts';
import { formatList } from '../../../lib/text.ts';
import { selects } from '../../kubernetes/api/label-selector.ts';
import { isUsableWorker, zoneOf } from '../../kubernetes/api/node-objects.ts';
import {
  hasPodFinished,
  listPvcNames,
  type PersistentVolume,
  type Pod,
  type Workload,
} from '../../kubernetes/api/objects.ts';
import type { Occupants } from '../../kubernetes/scheduler/node-supply.ts';
import { Placer, type PodSet } from '../../kubernetes/scheduler/placer.ts';
import { zoneOfVolume } from '../../kubernetes/volumes/volume-state.ts';
import { listMemberPvcs } from '../../kubernetes/workloads/pvc-sets.ts';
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
  /** For another cluster: source zone to target zone. A mapping is final, unless its source is in `defaultedZones`. */
  readonly zones?: Readonly<Record<string, string>>;
  readonly defaultedZones?: readonly string[];
  readonly modifiers?: Modifiers;
  /** The CSI driver of each new volume, by `namespace/name` of its PVC. */
  readonly drivers?: ReadonlyMap<string, string | undefined>;
  /** Called only if a zone must be chosen. */
  readOccupants(): Promise<Occupants>;
}

type ZoneMappings = Pick<PlacementOptions, 'zones' | 'defaultedZones'>;

/** The PVCs that must share a zone. */
interface PvcSet extends PodSet {
  readonly namespace: string;
  readonly members: readonly ZonalPvc[];
  /** Its volumes may go elsewhere if its pods cannot run in the zone of `place`. */
  readonly isOpen: boolean;
  place: ZoneChange;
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
export async function placeVolumes(
  planned: readonly PlannedPvc[],
  objects: readonly SavedObject[],
  live: LiveStorage,
  options: PlacementOptions,
): Promise<ReadonlyMap<string, ZoneChange>> {
  const savedIn = groupBy(objects, ({ namespace }) => namespace);
  const bound = [...live.volumes.values()].filter(({ status }) => status?.phase === 'Bound');
  const boundIn = groupBy(bound, ({ spec }) => spec.claimRef?.namespace);
  const [sets, stateless]: [PvcSet[], Pod[]] = [[], []];
  for (const [source, own] of groupBy(planned, ({ saved }) => saved.claim.metadata.namespace ?? null)) {
    const namespace = own[0]?.claim.split('/')[0] ?? '';
    const pvcs = listZonalPvcs(own, boundIn.get(namespace) ?? [], live, options);
    const names = new Set(pvcs.map(({ name }) => name));
    const users = listUsers(savedIn.get(source) ?? [], namespace, names, options.modifiers ?? noModifiers);
    // Only their labels matter, and a large backup has many.
    for (const { pod } of users.filter((one) => one.pvcs.length === 0))
      stateless.push({ metadata: { namespace, name: '', labels: pod.metadata.labels ?? {} }, spec: {} });
    sets.push(
      ...listSets(
        namespace,
        pvcs,
        users.filter((one) => one.pvcs.length > 0),
        live,
        options,
      ),
    );
  }
  if (sets.some(({ isOpen }) => isOpen)) await chooseZones(sets, stateless, live, options);
  return new Map(
    sets.flatMap(({ namespace, members, place }) =>
      members
        .filter(({ isNew, zone }) => isNew && zone !== place.zone)
        .map(({ name }) => [`${namespace}/${name}`, place]),
    ),
  );
}

/** The restore stops the pod of each PVC whose data it replaces, and that pod can start only in the zone of the new volume. */
export function describeStrandedPvcs(
  planned: readonly (PlannedPvc & { readonly zone?: string | undefined })[],
  live: LiveStorage,
  options: ZoneMappings,
): string[] {
  const usable = new Set(live.nodes.filter(isUsableWorker).map(zoneOf));
  const stranded = planned.flatMap((one) => {
    if (one.data.replacesUid === undefined) return [];
    const zone = one.zone ?? listZonalPvcs([one], [], live, options)[0]?.zone;
    return zone === undefined || usable.has(zone) ? [] : `${one.claim} (${zone})`;
  });
  if (stranded.length === 0 || usable.size === 0) return [];
  return [
    `PVC ${formatList(stranded)} gets a volume in a zone without a schedulable node, so its pod may stay Pending`,
  ];
}

function listSets(
  namespace: string,
  pvcs: readonly ZonalPvc[],
  users: readonly PvcUser[],
  { nodes }: LiveStorage,
  { revertsWorkloads, drivers }: PlacementOptions,
): PvcSet[] {
  const usable = new Set(nodes.filter(isUsableWorker).map(zoneOf));
  const findSet = joinSets(users.map((user) => user.pvcs));
  const usersOf = groupBy(users, (user) => findSet(user.pvcs[0] ?? ''));
  return [...groupBy(pvcs, ({ name }) => findSet(name))].map(([key, members]) => {
    const kept = members.find(({ isNew }) => !isNew) ?? members.find(({ isMapped }) => isMapped);
    const { name, zone = '', currentZone } = kept ?? members[0] ?? {};
    const place: ZoneChange =
      currentZone === undefined || (usable.has(zone) && !usable.has(currentZone))
        ? { zone, reason: `PVC ${name} of the same pod is there` }
        : { zone: currentZone, reason: 'its current volume is there' };
    const pods = usersOf.get(key) ?? [];
    // The live workload runs in its current zone, but the saved one may not.
    const isRunning = place.zone === currentZone && !revertsWorkloads && usable.has(place.zone);
    // An unknown pod may be pinned to a zone that has only been scaled to zero.
    const isUnknown = pods.length === 0 && !nodes.some((node) => zoneOf(node) === place.zone);
    const needed = members.flatMap((member) => drivers?.get(`${namespace}/${member.name}`) ?? []);
    return { namespace, members, place, pods, drivers: needed, isOpen: !kept && !isRunning && !isUnknown };
  });
}

/** Updates the `place` of the open sets. A saved pod stands for the running pod of its PVCs. */
async function chooseZones(
  sets: readonly PvcSet[],
  stateless: readonly Pod[],
  { nodes, volumes }: LiveStorage,
  options: PlacementOptions,
): Promise<void> {
  const occupants = await options.readOccupants();
  const keys = new Set(
    sets.flatMap((set) => set.pods.flatMap(({ pvcs = [] }) => pvcs.map((name) => `${set.namespace}/${name}`))),
  );
  const pods = occupants.pods.filter(
    (pod) => !hasPodFinished(pod) && !listPvcNames(pod).some((name) => keys.has(`${pod.metadata.namespace}/${name}`)),
  );
  const podsIn = groupBy(pods, ({ metadata }) => metadata.namespace);
  const coming = stateless.filter(
    ({ metadata: { namespace, labels = {} } }) =>
      !podsIn.get(namespace)?.some(({ metadata }) => selects({ matchLabels: labels }, metadata.labels ?? {})),
  );
  const pending = [...coming, ...sets.flatMap((set) => set.pods.map(({ pod }) => pod))];
  const placer = new Placer({ ...occupants, nodes, pods: [...pods, ...pending] }, volumes.values());
  const occupy = (set: PvcSet): void => {
    if ('reasons' in placer.place({ ...set, zone: set.place.zone })) placer.leavePending(set, set.place.zone);
  };
  const findOtherZone = (set: PvcSet): ZoneChange | null => {
    if (!set.isOpen) return null;
    const fits = placer.listZoneFits(set);
    const choice = chooseZone(fits, set.place.zone, null);
    if (choice.kind !== 'chosen' || !choice.moved) return null;
    // A small standby must grow anyway, and its replicas should stay in different zones.
    const canGrow = fits.some(({ zone, needsNode, shortage }) => zone === set.place.zone && needsNode && !shortage);
    return options.zones && (choice.warning || canGrow) ? null : choice;
  };
  const pause = createYielder();
  const moving: PvcSet[] = [];
  // Those that can stay in their zone get its room first.
  for (const set of sets.toSorted((one, other) => Number(one.isOpen) - Number(other.isOpen))) {
    await pause();
    if (findOtherZone(set) === null) occupy(set);
    else moving.push(set);
  }
  for (const set of moving) {
    await pause();
    set.place = findOtherZone(set) ?? set.place;
    occupy(set);
  }
}

/** The selected PVCs, and the others that are bound in their namespace. */
function listZonalPvcs(
  planned: readonly PlannedPvc[],
  bound: readonly PersistentVolume[],
  { volumes }: LiveStorage,
  { zones, defaultedZones = [] }: ZoneMappings,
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
export function tryModify(modifiers: Modifiers, resource: string, user: Pod | Workload): Pod | Workload {
  try {
    return modifiers.modified(resource, user) as Pod | Workload;
  } catch (error) {
    if (error instanceof RekindleError) return user;
    throw error;
  }
}
