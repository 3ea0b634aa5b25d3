import { epoch, listEntries, recordRebind, recordRestore } from '../../../contracts/restore-points/lineage.ts';
import { type Lineage, readLineage, type SavedRecord } from '../../../contracts/restore-points/lineage-record.ts';
import { findEbsObstacle } from '../../../contracts/restore-points/select.ts';
import { catchFailure, RekindleError } from '../../../errors/rekindle-error.ts';
import type { Pod, Workload } from '../../kubernetes/api/objects.ts';
import { getHandle } from '../../kubernetes/volumes/volume-state.ts';
import { findWrittenSets } from '../../kubernetes/workloads/pvc-sets.ts';
import type { CopiedHistory } from '../../offsite/contract.ts';
import { readSource } from '../../runtime/optional-source.ts';
import { SavedHistory } from '../../storage/reports/saved-history.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import type { SurveyInput } from '../core/contract.ts';
import type { DataChoice, WantedClaim } from './choose-data.ts';
import { chooseSnapshots, type PvcInBackup } from './choose-snapshots.ts';
import { findEbsSnapshotId } from './data-time.ts';
import type { SavedClaim } from './lineage.ts';
import { findReservationObstacle } from './reserve-volumes.ts';
import type { LiveStorage } from './retained.ts';
import type { StorageWithBin } from './undelete.ts';
import { readVolumeHistories, useAnyway } from './volume-history.ts';
import type { ClaimSources } from './wanted-claims.ts';

/** Lets each PVC take the best of the backup's data and its other snapshots. */
export async function compareSnapshots(
  deps: RestoreDependencies,
  input: SurveyInput,
  { saved: objects, infos, savedAt, isOwnBackup, fromCluster }: ClaimSources,
  wanted: readonly WantedClaim[],
  live: StorageWithBin,
): Promise<readonly WantedClaim[]> {
  const { cluster, snapshotsUntil, asOf = snapshotsUntil, backup } = input;
  const savedClaims = wanted.map((one) => one.saved);
  const targetNames = [deps.awsClusterName?.(cluster) ?? [], cluster].flat();
  const offsite = new Map(input.offsiteHistories?.map((one) => [one.pvc, one]));
  const findCopied = ({ claim: { metadata } }: SavedClaim): CopiedHistory | undefined =>
    offsite.get(`${metadata.namespace}/${metadata.name}`);
  const records = input.isOffsite
    ? savedClaims.map((saved) => [saved, findCopied(saved)?.record ?? {}] as const)
    : await readSavedRecords(deps, input, isOwnBackup ? cluster : fromCluster, savedClaims);
  const copies =
    input.isOtherAccount || input.isOffsite
      ? new Map(savedClaims.map((saved) => [saved, findCopied(saved)?.points ?? []]))
      : undefined;
  const savedRecords = new Map(records);
  const savedIds = new Set([...infos.values()].flatMap((info) => findEbsSnapshotId(info) ?? []));
  const origin = { targetNames, isTarget: isOwnBackup, asOf, savedIds, savedRecords, copies };
  const histories = await readVolumeHistories(savedClaims, live, origin);
  const hasOthers = histories.some(({ candidates }) => candidates.some((one) => one.backup !== backup));
  const onEbs = savedClaims.filter((_one, index) => histories[index]?.candidates.length);
  const obstacle =
    hasOthers && !input.reserveAll
      ? await findReservationObstacle(deps.clusters.cluster(cluster), input, onEbs)
      : undefined;
  const unlisted = savedClaims.flatMap(({ claim }, index) => {
    const id = findEbsSnapshotId(infos.get(claim.spec.volumeName ?? ''));
    const { candidates = [] } = histories[index] ?? {};
    return id && candidates.length > 0 && !candidates.some((one) => one.id === id && !one.obstacle) ? id : [];
  });
  const lost = await explainLostSnapshots(unlisted, live);
  const findSet = findWrittenSets(
    savedClaims.map(({ claim }) => claim),
    readPvcUsers(objects),
  );
  const pvcs = savedClaims.map((saved, index): PvcInBackup => {
    const { claim, volume, method } = saved;
    const history = histories[index] ?? { candidates: [], abandoned: [] };
    const id = findEbsSnapshotId(infos.get(claim.spec.volumeName ?? '')) ?? backup;
    const time = history.candidates.find((one) => one.id === id)?.time ?? savedAt ?? epoch;
    const why = method === 'file-system' ? "Velero would write the backup's files over it" : obstacle;
    const path = `${claim.metadata.namespace}/${claim.metadata.name}`;
    return {
      ...history,
      isBucketUnread: records === undefined,
      path,
      set: findSet(path),
      saved:
        method === 'none'
          ? null
          : {
              id,
              volume: volume ? getHandle(volume) : null,
              time,
              backup,
              ...(lost.has(id) && { obstacle: lost.get(id) }),
            },
      obstacle: why === undefined ? null : `${why}; ${useAnyway}`,
    };
  });
  const prefersNewest = (input.isLatest === true || snapshotsUntil !== undefined) && input.volumeSource !== 'backup';
  const choices = chooseSnapshots(pvcs, { prefersNewest, asOf, isLimit: snapshotsUntil !== undefined });
  return wanted.map((one, index) => {
    const history = choices.get(pvcs[index]?.path ?? '');
    if (history === undefined) return one;
    if (!history.isOther) return { ...one, history };
    return { ...one, history, saved: { ...one.saved, method: 'native-snapshot', snapshotId: history.point?.id } };
  });
}

/** The source's bucket must not hold up a failover. Without it, a record in tags needs approval. */
const sourceLimitMs = 30_000;

/** From the bucket of the cluster that took the backup. Undefined if that cannot be read, which must not prevent a restore. */
async function readSavedRecords(
  deps: RestoreDependencies,
  input: SurveyInput,
  cluster: string | undefined,
  claims: readonly SavedClaim[],
): Promise<(readonly [SavedClaim, SavedRecord])[] | undefined> {
  const isOwn = cluster === input.cluster;
  if (cluster === undefined || (!isOwn && input.volumeSource === 'backup')) return [];
  const store = isOwn ? input.lists : deps.artefactsOf?.(cluster);
  if (store?.region !== input.lists.region) return undefined;
  const read = (signal: AbortSignal): Promise<(readonly [SavedClaim, SavedRecord])[]> => {
    const saves = new SavedHistory(deps.regions, deps.sealing(), { ...store, cluster }, signal);
    const reads = claims.map(async (saved) => {
      const { namespace = '', name } = saved.claim.metadata;
      const record = await saves.findRecord({ namespace, name });
      // A standby's worker may lack the source's keys. In the same account, tags still show a rollback.
      return [saved, isOwn || input.isOtherAccount || record.problem === undefined ? record : {}] as const;
    });
    return Promise.all(reads);
  };
  const found = await catchFailure(
    readSource(isOwn ? {} : { isSourceOptional: true }, deps.pace.signal(), read, sourceLimitMs),
  );
  return found instanceof RekindleError ? undefined : found;
}

/** Why these snapshots of the backup cannot be restored. One that is pending, shared or in the Recycle Bin can. */
async function explainLostSnapshots(
  ids: readonly string[],
  { ebs, bin }: StorageWithBin,
): Promise<Map<string, string>> {
  const found = await ebs.listSnapshots(ids);
  const listed = ids.every((id) => found.has(id)) ? [] : ((await bin?.listSnapshots()) ?? []);
  const binned = new Set(listed instanceof RekindleError ? [] : listed.map(({ snapshotId }) => snapshotId));
  return new Map(
    ids.flatMap((id) => {
      const snapshot = found.get(id);
      const reason = snapshot ? findEbsObstacle(snapshot) : 'EC2 does not list it';
      return reason === null || binned.has(id) || snapshot?.state === 'pending' ? [] : [[id, reason] as const];
    }),
  );
}

/** One at a time, because each is read from disk. */
export function* readPvcUsers(objects: ClaimSources['saved']): Generator<Pod | Workload> {
  for (const one of objects) {
    if (!/^(pods|(statefulsets|deployments)\.apps)$/.test(one.resource)) continue;
    const user = one.object as Pod | Workload;
    if (user.spec) yield user;
  }
}

export interface RecordedChoice extends DataChoice {
  /** Written on the PV that Rekindle creates or reserves for the PVC. */
  readonly lineage?: Lineage;
  /** No engine could create the volume, or record the data that it gives up. */
  readonly needsRecord?: boolean;
}

/** Adds what the comparison of snapshots found, and the record of the data that the PVC gives up. */
export function withHistory(
  { history, current, isInPlace }: WantedClaim,
  choice: DataChoice | null,
  { volumes: pvs }: LiveStorage,
  now: number,
): RecordedChoice | null {
  if (choice === null || history === undefined) return choice;
  const until = new Date(now).toISOString();
  const bound = pvs.get(current?.spec.volumeName ?? '');
  const replaced = bound === undefined ? [] : [getHandle(bound)];
  if (choice.data.source === 'retained') {
    const { handle = '', volumeName = '' } = choice.data;
    const others = [...(choice.unusedVolumes ?? []), ...replaced].filter((one) => one !== handle);
    const kept = { ...choice, doubts: [...(choice.doubts ?? []), ...history.recordDoubts] };
    if (others.length === 0) return kept;
    const after = choice.binned?.createdAt ?? pvs.get(volumeName)?.metadata.creationTimestamp ?? epoch;
    return { ...kept, lineage: recordRebind(listEntries(history), handle, others, { after, until }) };
  }
  if (!/^(snapshot|copy|empty)$/.test(choice.data.source)) return choice;
  const { point, reason, warnings, doubts } = history;
  const noted = {
    ...choice,
    ...(reason !== null && { description: choice.description.replace(point?.id ?? '', (id) => `${id} (${reason})`) }),
    warnings: [...(choice.warnings ?? []), ...warnings],
    doubts: [...(choice.doubts ?? []), ...doubts],
  };
  if (point === null || choice.data.source !== 'snapshot') return noted;
  // A copy or a standby starts a history of its own, and the original keeps its volume.
  const earlier = listEntries(isInPlace ? history : readLineage([bound]).lineage);
  const givenUp = isInPlace ? [...history.newerVolumes, ...(choice.unusedVolumes ?? []), ...replaced] : replaced;
  const source = isInPlace && point.volume !== null ? [point.volume] : [];
  const lineage = recordRestore(earlier, point, [...givenUp, ...source], until);
  return { ...noted, lineage, needsRecord: history.isOther || (isInPlace && earlier.length + givenUp.length > 0) };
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
