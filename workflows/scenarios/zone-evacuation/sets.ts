/** The volume sets of an evacuation, with the snapshots that they have so far. Pure. */

import type { WaitZoneEvacuatedInput, ZoneSnapshot } from '../../../activities/kubernetes/zones/contract.ts';
import type { SetPvc, VolumeSet } from '../../../activities/volume-sets/contract.ts';
import { clustersOf } from '../../../contracts/cluster-tags.ts';
import { autoModeClusterTag, ebsDriver } from '../../../contracts/ebs-driver.ts';
import { getFormerPolicy } from '../../../contracts/pv-rules.ts';
import { quantityBytes } from '../../../contracts/quantity.ts';
import { readPvcHistory } from '../../../contracts/restore-points/history/read-history.ts';
import { recordRestore } from '../../../contracts/restore-points/lineage.ts';
import type { Lineage } from '../../../contracts/restore-points/lineage-record.ts';
import { readLineage } from '../../../contracts/restore-points/lineage-record.ts';
import { groupBy } from '../../../lib/objects.ts';
import type { VolumeReplacement } from '../../shared/volumes/replacement.ts';
import { toNewVolume } from '../../shared/volumes/replacement.ts';
import { planVolumeObject } from '../../shared/volumes/volume-object.ts';
import { planNewVolume } from '../../shared/volumes/volume-request.ts';
import type { EvacuationPlanData, PlannedMove, ZoneStepState } from './model.ts';
import { getProgress, stateOf, toRestorePoint } from './model.ts';

type NewVolume = ReturnType<typeof toNewVolume>;

/** A cache for one run. The machine lists the sets several times in one workflow task, which the SDK ends after 5 s. */
export type PlannedVolumes = Map<PlannedMove, { readonly snapshotId: string; readonly volume: NewVolume }>;

function planVolumeOnce(work: EvacuationPlanData, restore: Restore, plannedVolumes: PlannedVolumes): NewVolume {
  const { snapshotId } = restore.snapshot;
  const known = plannedVolumes.get(restore.move);
  if (known?.snapshotId === snapshotId) return known.volume;
  const volume = toNewVolume(planReplacement(work, restore));
  plannedVolumes.set(restore.move, { snapshotId, volume });
  return volume;
}

export function planSets(
  work: EvacuationPlanData,
  memory: ZoneStepState,
  plannedVolumes: PlannedVolumes = new Map(),
): VolumeSet[] {
  const restores = new Map(
    listRestorableSets(work, memory)
      .flat()
      .map((restore) => [restore.move, restore]),
  );
  const toPvc = (move: PlannedMove): SetPvc => {
    const { namespace, name, claimUid, pvUid: uid, pv: definition } = move;
    const restore = restores.get(move);
    const volume = restore ? planVolumeOnce(work, restore, plannedVolumes) : ({ source: { kind: 'pending' } } as const);
    return {
      namespace,
      name,
      claimUid,
      bind: 'swap-pv',
      oldPv: { name: definition.metadata.name, uid, definition },
      ...volume,
    };
  };
  return [...groupBy(work.moves, ({ set }) => set)].map(([id, moves]) => ({
    id,
    zone: work.zone,
    holds: [],
    pvcs: moves.map(toPvc),
  }));
}

/** A PVC with the snapshot that it is restored from. */
export interface Restore {
  readonly move: PlannedMove;
  readonly snapshot: ZoneSnapshot;
  readonly isFresh: boolean;
}

/**
 * The sets in which every PVC has a snapshot. Fresh and old snapshots are mixed within a set only if there is no other
 * way to complete it.
 */
export function listRestorableSets(
  { moves }: EvacuationPlanData,
  memory: ZoneStepState,
): readonly (readonly Restore[])[] {
  return [...groupBy(moves, ({ set }) => set).values()].flatMap((set) => {
    if (set.some((move) => ['waiting', 'asked'].includes(stateOf(memory, move).late ?? ''))) return [];
    const hasEarly = set.every((move) => stateOf(memory, move).early !== undefined);
    const getOld = (move: PlannedMove): ZoneSnapshot | null =>
      hasEarly ? (stateOf(memory, move).early ?? null) : move.snapshot;
    const usesOld = set.some((move) => stateOf(memory, move).fresh === undefined) && set.every(getOld);
    const restores = set.flatMap((move) => {
      const fresh = usesOld ? undefined : stateOf(memory, move).fresh;
      const snapshot = fresh ?? getOld(move);
      return snapshot === null ? [] : { move, snapshot, isFresh: fresh !== undefined };
    });
    return restores.length === set.length ? [restores] : [];
  });
}

export function listMoved({ moves }: EvacuationPlanData, memory: ZoneStepState): WaitZoneEvacuatedInput['pvcs'] {
  return moves.flatMap((move) => {
    const { volumeId, movedAt } = getProgress(memory, move);
    const { namespace, name, isInUse } = move;
    return volumeId === undefined || movedAt === undefined ? [] : { namespace, name, volumeId, isInUse };
  });
}

/** The same request on every call, because EC2 compares it with the first one that had its client token. Pure. */
export function planReplacement(
  work: EvacuationPlanData,
  restore: Restore,
): VolumeReplacement & { readonly formerPolicy: string } {
  const { move, snapshot } = restore;
  const { pv, namespace, name: claimName, tags, shape, attributes, requestBytes, targetZone: zone } = move;
  const awsClusterName = tags[autoModeClusterTag] ?? work.clusterName;
  const { volume } = planNewVolume({
    ...{ cluster: work.cluster, clusterNames: [...clustersOf(tags), awsClusterName], awsClusterName },
    ...{ namespace, claimName, volumeName: pv.metadata.name, zone, attributes, requestBytes, claim: pv.spec },
    ...{ driver: pv.spec.csi?.driver ?? ebsDriver, snapshot: { ...snapshot, tags }, old: { shape, tags } },
    storageClass: work.storageClasses.find((one) => one.name === pv.spec.storageClassName) ?? null,
    capacityBytes: quantityBytes(pv.spec.capacity?.storage),
  });
  const { pvName: name, sizeGiB } = volume;
  const { attributesClassName } = move;
  const object = planVolumeObject(pv, { name, namespace, claim: claimName, zone, sizeGiB, attributesClassName });
  return { volume, object, formerPolicy: getFormerPolicy(pv), lineage: recordLineage(work, restore) };
}

/** Marks the old volume's later writes as abandoned, so that no later recovery prefers them to the new volume's. */
export function recordLineage({ plannedAt }: EvacuationPlanData, { move, snapshot }: Restore): Lineage {
  const { pv, volumeId, tags } = move;
  const { abandoned, revived = [] } = readPvcHistory({
    onObjects: [readLineage([pv])],
    tagged: [{ volumeId, tags, state: 'unknown' }],
    boundVolume: volumeId,
  });
  const earlier = [...revived, ...abandoned.filter(({ volume }) => volume !== volumeId)];
  const point = toRestorePoint(snapshot.earlierVolumeId ?? move.volumeId, snapshot);
  return recordRestore(earlier, point, [move.volumeId], point.time > plannedAt ? point.time : plannedAt);
}
