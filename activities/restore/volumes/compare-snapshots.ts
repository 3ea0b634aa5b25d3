import { epoch, listForgotten, recordRestore, withSource } from '../../../contracts/restore-points/lineage.ts';
import { type Lineage, readLineage } from '../../../contracts/restore-points/lineage-record.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import type { SurveyInput } from '../core/contract.ts';
import type { DataChoice, WantedClaim } from './choose-data.ts';
import { chooseSnapshots, type PvcInBackup } from './choose-snapshots.ts';
import { findEbsSnapshotId } from './data-time.ts';
import { getHandle } from './lineage.ts';
import { findReservationObstacle } from './reserve-volumes.ts';
import type { LiveStorage } from './retained.ts';
import { findSavedRecords } from './saved-lineage.ts';
import { readVolumeHistories, useAnyway, withSavedLineage } from './volume-history.ts';
import type { ClaimSources } from './wanted-claims.ts';

/** Lets each PVC take the best of the backup's data and its other snapshots. */
export async function compareSnapshots(
  deps: RestoreDependencies,
  input: SurveyInput,
  { saved: objects, infos, savedAt, isOwnBackup }: ClaimSources,
  wanted: readonly WantedClaim[],
  live: LiveStorage,
): Promise<readonly WantedClaim[]> {
  const { cluster, asOf, backup } = input;
  const savedClaims = wanted.map((one) => one.saved);
  const targetNames = [deps.awsClusterName?.(cluster) ?? [], cluster].flat();
  const records = isOwnBackup ? await findSavedRecords(deps, input, savedClaims, savedAt) : [];
  const replaced = new Map(savedClaims.map((saved, index) => [saved, records?.[index]?.replaced ?? []]));
  // The snapshots of another account or region are out of reach.
  const histories =
    input.isOtherAccount || input.isOffsite
      ? []
      : await readVolumeHistories(savedClaims, live, { targetNames, isTarget: isOwnBackup, asOf, replaced });
  const hasOthers = histories.some(({ candidates }) => candidates.some((one) => one.backup !== backup));
  const onEbs = savedClaims.filter((_one, index) => histories[index]?.candidates.length);
  const obstacle = hasOthers ? await findReservationObstacle(deps.clusters.cluster(cluster), input, onEbs) : undefined;
  const pvcs = savedClaims.map((saved, index): PvcInBackup => {
    const { claim, volume, method } = saved;
    const known = histories[index] ?? { candidates: [], abandoned: [] };
    const history = withSavedLineage(known, records?.[index] ?? { abandoned: [] }, saved, savedAt);
    const id = findEbsSnapshotId(infos.get(claim.spec.volumeName ?? '')) ?? backup;
    const time = history.candidates.find((one) => one.id === id)?.time ?? savedAt ?? epoch;
    const why = method === 'file-system' ? "Velero would write the backup's files over it" : obstacle;
    return {
      ...history,
      isBucketUnread: records === null,
      path: `${claim.metadata.namespace}/${claim.metadata.name}`,
      saved: method === 'none' ? null : { id, volume: volume ? getHandle(volume) : null, time, backup },
      obstacle: why === undefined ? null : `${why}; ${useAnyway}`,
    };
  });
  const prefersNewest = input.isLatest === true && input.volumeSource !== 'backup';
  const choices = chooseSnapshots(pvcs, objects, { prefersNewest, asOf });
  return wanted.map((one, index) => {
    const history = choices.get(pvcs[index]?.path ?? '');
    if (history === undefined) return one;
    if (!history.isOther) return { ...one, history };
    return { ...one, history, saved: { ...one.saved, method: 'native-snapshot', snapshotId: history.point?.id } };
  });
}

export interface RecordedChoice extends DataChoice {
  /** Written on a volume that Rekindle creates for the PVC. */
  readonly lineage?: Lineage;
  /** No engine could create the volume, or record the data that it gives up. */
  readonly needsRecord?: boolean;
}

/** Adds what the comparison of snapshots found, if the PVC gets its data from a snapshot or the backup. */
export function withHistory(
  { history, current, isInPlace }: WantedClaim,
  choice: DataChoice | null,
  { volumes: pvs }: LiveStorage,
  now: number,
): RecordedChoice | null {
  if (choice === null || history === undefined || !/^(snapshot|copy|empty)$/.test(choice.data.source)) return choice;
  const { point, reason, warnings, doubts } = history;
  const noted = {
    ...choice,
    ...(reason !== null && { description: choice.description.replace(point?.id ?? '', (id) => `${id} (${reason})`) }),
    warnings: [...(choice.warnings ?? []), ...warnings],
    doubts: [...(choice.doubts ?? []), ...doubts],
  };
  if (point === null || choice.data.source !== 'snapshot') return noted;
  const bound = pvs.get(current?.spec.volumeName ?? '');
  const replaced = bound === undefined ? [] : [getHandle(bound)];
  // A copy or a standby starts a history of its own, and the original keeps its volume.
  const { lineage: own } = readLineage([bound]);
  const earlier = isInPlace ? history.abandoned : (own?.abandoned ?? []);
  // Naming the source keeps the link to another cluster's volume in the tags, which outlive the PV.
  const newer = isInPlace ? [...history.newerVolumes, ...(choice.unusedVolumes ?? [])] : [];
  const givenUp = withSource([...newer, ...replaced], point);
  const forgotten = listForgotten(own, earlier, point);
  const lineage = recordRestore(earlier, point, [...forgotten, ...givenUp], new Date(now).toISOString());
  return { ...noted, lineage, needsRecord: history.isOther || (isInPlace && lineage.abandoned.length > 0) };
}

/**
 * Adds the snapshots that Velero's AWS plugin did not take for this backup. Nothing records the type of their volume, so
 * the new one gets that of the saved snapshot or the live volume.
 */
export async function describeSnapshots(
  sources: ClaimSources,
  wanted: readonly WantedClaim[],
  live: LiveStorage,
): Promise<ClaimSources> {
  const snapshots = new Map(sources.snapshots);
  for (const { saved, current } of wanted) {
    const { snapshotId, claim } = saved;
    const name = claim.spec.volumeName ?? '';
    if (snapshotId === undefined || snapshotId === snapshots.get(name)?.snapshotId) continue;
    const volume = live.volumes.get(current?.spec.volumeName ?? '');
    const found = volume && (await live.ebs.get(volume));
    const { type = 'gp3', iops = null } =
      snapshots.get(name) ?? (typeof found === 'object' ? (found?.shape ?? {}) : {});
    snapshots.set(name, { snapshotId, type, iops, zone: snapshots.get(name)?.zone ?? null });
  }
  return { ...sources, snapshots };
}
