/** Finds the restored volumes whose pods could not run in the zone of the backup, as after an evacuation. Pure. */

import { chooseZone } from '../../../contracts/choose-zone.ts';
import { groupBy } from '../../../lib/objects.ts';
import { isUsableWorker, zoneOf } from '../../kubernetes/api/node-objects.ts';
import { hasPodFinished, type PersistentVolume, type Pod } from '../../kubernetes/api/objects.ts';
import { zoneOfVolume } from '../../kubernetes/volumes/volume-state.ts';
import { zoneFits } from '../../kubernetes/volumes/zone-fits.ts';
import { podUsesClaim } from '../../kubernetes/workloads/workload-reference.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import type { DataChoice, WantedClaim } from './choose-data.ts';
import type { LiveStorage } from './retained.ts';

type PlannedPvc = WantedClaim & DataChoice;

export interface ZoneChange {
  readonly zone: string;
  readonly reason: string;
}

const needsVolume = ({ data }: PlannedPvc): boolean => data.source === 'snapshot' && data.handle === undefined;
const getZone = (pv: PersistentVolume | undefined): string | null => (pv ? zoneOfVolume(pv) : null);

/** By `namespace/name` in the cluster. The PVCs of one pod get the same zone. */
export function placeVolumes(
  planned: readonly PlannedPvc[],
  objects: readonly SavedObject[],
  live: LiveStorage,
): ReadonlyMap<string, ZoneChange> {
  const usable = new Set(live.nodes.filter(isUsableWorker).map(zoneOf));
  const sets = [...groupBy(planned, ({ history, claim }) => history?.set ?? claim).values()].map((pvcs) => ({
    pvcs,
    place: findPlace(pvcs, usable, live),
  }));
  const savedPods = groupBy(
    objects.filter(({ resource }) => resource === 'pods'),
    ({ namespace }) => namespace,
  );
  for (const [namespace, own] of groupBy(sets, ({ pvcs }) => pvcs[0]?.saved.claim.metadata.namespace ?? null)) {
    const open = own.filter(({ place }) => place.zone !== '' && !place.isFixed && !usable.has(place.zone));
    if (open.length === 0) continue;
    const pods = (savedPods.get(namespace) ?? [])
      .map(({ object }) => object as Pod)
      .filter((pod) => pod.spec && !hasPodFinished(pod))
      .map((pod) => ({
        pod,
        set: own.find(({ pvcs }) => pvcs.some(({ saved }) => podUsesClaim(pod.spec, saved.claim.metadata.name))),
      }));
    const nodeNames = new Map(live.nodes.filter(isUsableWorker).map((node) => [zoneOf(node), node.metadata.name]));
    for (const set of open) {
      const users = pods.flatMap((one) => (one.set === set ? { pod: one.pod, otherVolumePlaces: [] } : []));
      // Each of the other pods will run in the zone of its volumes.
      const neighbours = pods
        .filter((one) => one.set !== set)
        .map(({ pod, set: its }) => ({
          ...pod,
          spec: { ...pod.spec, nodeName: nodeNames.get(its?.place.zone ?? '') ?? '' },
        }));
      const choice = chooseZone(zoneFits(live.nodes, users, neighbours), set.place.zone, null);
      if (choice.kind === 'chosen' && choice.moved) set.place = choice;
    }
  }
  const changes = sets.flatMap(({ pvcs, place: { zone, reason } }) =>
    pvcs
      .filter((one) => needsVolume(one) && reason !== '' && getZone(one.saved.volume) !== zone)
      .map(({ claim }) => [claim, { zone, reason }] as const),
  );
  return new Map(changes);
}

/** The zone of a volume that stays, or else that of the backup if it has nodes, or else the current one. Empty if none is known. */
function findPlace(
  pvcs: readonly PlannedPvc[],
  usable: ReadonlySet<string>,
  { volumes }: LiveStorage,
): ZoneChange & { readonly isFixed?: true } {
  for (const { claim, data, binned, current, saved } of pvcs.filter((one) => !needsVolume(one))) {
    const pv =
      data.source === 'saved-volume' ? saved.volume : volumes.get(data.volumeName ?? current?.spec.volumeName ?? '');
    const zone = binned?.zone ?? getZone(pv);
    if (zone !== null) return { zone, reason: `PVC ${claim} of the same pod is there`, isFixed: true };
  }
  const [now] = pvcs.flatMap(({ current }) => getZone(volumes.get(current?.spec.volumeName ?? '')) ?? []);
  const [saved = ''] = pvcs.filter(needsVolume).flatMap((one) => getZone(one.saved.volume) ?? []);
  return now === undefined || usable.has(saved)
    ? { zone: saved, reason: '' }
    : { zone: now, reason: 'its current volume is there' };
}
