import { backedUpVolume, snapshotMaker, unrelatedVolume } from '../../../contracts/backup-tools.ts';
import { claimTags, clustersOf } from '../../../contracts/cluster-tags.ts';
import { parseVolumeHandle } from '../../../contracts/ebs-driver.ts';
import { isOfRenamedPv } from '../../../contracts/restore-points/ownership.ts';
import { catchFailure, RekindleError } from '../../../errors/rekindle-error.ts';
import { newestOfEach } from '../../../lib/newest-of-each.ts';
import { plural } from '../../../lib/text.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { type PollResult, poll } from '../../runtime/polling.ts';
import { awsErrorName } from '../core/translate.ts';
import type {
  FetchInput,
  SettledSnapshots,
  SnapshotCandidate,
  SnapshotFacts,
  SnapshotMatch,
  SnapshotSearch,
  SnapshotSurveyInput,
  SurveyedSnapshot,
  WaitSnapshotsInput,
} from './contract.ts';
import type { Ec2Region, Ec2Snapshot, SnapshotQuery } from './port.ts';
import { copyTags } from './tags.ts';
import { isConcurrencyLimit } from './translate.ts';

/** EC2 takes at most 200 values in one filter. */
const valuesPerFilter = 200;

/** Tags whose value is the PV name, set by the provisioner, the CSI driver and Velero. */
const pvTags: readonly { readonly key: string; readonly match: SnapshotMatch }[] = [
  { key: 'kubernetes.io/created-for/pv/name', match: 'created-for-pv' },
  { key: 'CSIVolumeName', match: 'created-for-pv' },
  { key: 'velero.io/pv', match: 'velero-pv' },
];

/** Queries that together find every snapshot that may belong to the PVC. Empty if there is nothing to search by. */
export function snapshotQueries(search: SnapshotSearch): readonly SnapshotQuery[] {
  const queries: SnapshotQuery[] = [];
  queries.push(...queriesById(knownIds(search)));
  const volumeId = volumeIdOf(search);
  if (volumeId !== null) queries.push({ owner: 'self', filters: { 'volume-id': [volumeId] } });
  if (search.claim) {
    const { namespace, name } = search.claim;
    queries.push({
      owner: 'self',
      filters: { [`tag:${claimTags.namespace}`]: [namespace], [`tag:${claimTags.name}`]: [name] },
    });
  }
  // One request covers all three tags: search by value, and check the key afterwards.
  if (search.pvName) queries.push({ owner: 'self', filters: { 'tag-value': [search.pvName] } });
  return queries;
}

/** Includes snapshots shared by other accounts. */
export function queriesById(snapshotIds: readonly string[]): readonly SnapshotQuery[] {
  return chunks(snapshotIds).map((ids) => ({ owner: 'anyone', filters: { 'snapshot-id': ids } }));
}

/** Every link between the snapshot and the PVC, strongest first. */
function snapshotMatches(snapshot: Ec2Snapshot, search: SnapshotSearch): readonly SnapshotMatch[] {
  const matches = new Set<SnapshotMatch>();
  if (snapshot.snapshotId === search.snapshotId) matches.add('named');
  if (snapshot.volumeId !== null && snapshot.volumeId === volumeIdOf(search)) matches.add('volume-id');
  if (volumeIdOf(search) !== null && backedUpVolume(snapshot.tags) === volumeIdOf(search))
    matches.add('backed-up-volume');
  if (search.snapshotHandles?.includes(snapshot.snapshotId)) matches.add('csi-snapshot-handle');
  const { claim, pvName } = search;
  if (claim && snapshot.tags[claimTags.namespace] === claim.namespace && snapshot.tags[claimTags.name] === claim.name) {
    matches.add('created-for-claim');
  }
  for (const { key, match } of pvTags) if (pvName && snapshot.tags[key] === pvName) matches.add(match);
  return [...matches];
}

/** Matching snapshots without duplicates, newest first. */
export function snapshotCandidates(
  found: readonly Ec2Snapshot[],
  search: SnapshotSearch,
): { readonly candidates: readonly SnapshotCandidate[]; readonly missing: readonly string[] } {
  const byId = new Map(found.map((snapshot) => [snapshot.snapshotId, snapshot]));
  const candidates = [...byId.values()]
    .map((snapshot) => ({
      ...snapshot,
      region: search.region,
      clusters: clustersOf(snapshot.tags),
      veleroBackup: snapshot.tags['velero.io/backup'] ?? null,
      matches: snapshotMatches(snapshot, search),
    }))
    .filter((candidate) => candidate.matches.length > 0)
    .sort(newestFirst);
  return { candidates, missing: knownIds(search).filter((id) => !byId.has(id)) };
}

export function newestFirst(left: SnapshotFacts, right: SnapshotFacts): number {
  const [leftStart, rightStart] = [left.startedAt ?? '', right.startedAt ?? ''];
  if (leftStart !== rightStart) return leftStart < rightStart ? 1 : -1;
  return left.snapshotId < right.snapshotId ? -1 : 1;
}

function knownIds(search: SnapshotSearch): readonly string[] {
  return [...new Set([...(search.snapshotId ? [search.snapshotId] : []), ...(search.snapshotHandles ?? [])])];
}

function volumeIdOf(search: SnapshotSearch): string | null {
  return search.volumeId ? (parseVolumeHandle(search.volumeId)?.volumeId ?? null) : null;
}

/** Splits IDs to fit EC2's limit per filter. */
export function chunks(ids: readonly string[]): readonly (readonly string[])[] {
  const found: (readonly string[])[] = [];
  for (let start = 0; start < ids.length; start += valuesPerFilter)
    found.push(ids.slice(start, start + valuesPerFilter));
  return found;
}

const maxPerVolume = 5;

/** Queries for the given snapshots, those of the given volumes, and those of deleted PVCs. */
export function surveyQueries({ volumeIds, snapshotIds, namespaces }: SnapshotSurveyInput): readonly SnapshotQuery[] {
  return [
    ...queriesById(snapshotIds),
    ...chunks(volumeIds).map((ids) => ({ owner: 'self', filters: { 'volume-id': ids } }) as const),
    ...chunks(namespaces).map(
      (names) => ({ owner: 'self', filters: { [`tag:${claimTags.namespace}`]: names } }) as const,
    ),
  ];
}

/** The newest snapshots of each volume, without duplicates. */
export function summarizeSnapshots(
  found: readonly Ec2Snapshot[],
  { snapshotIds, keep = maxPerVolume }: Pick<SnapshotSurveyInput, 'snapshotIds' | 'keep'>,
) {
  const byId = new Map(found.map((snapshot) => [snapshot.snapshotId, snapshot]));
  const { kept, omitted } = newestOfEach([...byId.values()].map(toSurveyedSnapshot), {
    groupOf: ({ volumeId, claim, snapshotId }) =>
      volumeId ?? (claim === null ? snapshotId : `${claim.namespace}/${claim.name}`),
    takenAt: ({ startedAt }) => startedAt,
    isGood: ({ state, storageTier }) => state === 'completed' && storageTier !== 'archive',
    most: keep,
  });
  return { snapshots: kept, omitted, missing: snapshotIds.filter((id) => !byId.has(id)) };
}

function toSurveyedSnapshot(snapshot: Ec2Snapshot): SurveyedSnapshot {
  const { snapshotId, state, progressPercent, ownerAccountId, startedAt, sizeGiB, storageTier, tags } = snapshot;
  const { [claimTags.namespace]: namespace, [claimTags.name]: name } = tags;
  return {
    ...{ snapshotId, state, progressPercent, ownerAccountId, startedAt, sizeGiB, storageTier },
    volumeId: backedUpVolume(tags) ?? (snapshot.volumeId === unrelatedVolume ? null : snapshot.volumeId),
    maker: snapshotMaker(tags),
    isCopy: snapshot.volumeId === unrelatedVolume,
    claim: isOfRenamedPv(snapshot) || namespace === undefined || name === undefined ? null : { namespace, name },
    clusters: clustersOf(tags),
  };
}

/** A snapshot, a copy or an archive restore takes minutes to days. */
const pauses = { firstMs: 500, longestMs: 30_000, perLook: 1 } as const;
/** EC2 may not list a new copy at once. */
const unlistedMs = 300_000;

export async function startFetch(region: Ec2Region, input: FetchInput, pace: ActivityRuntime): Promise<string> {
  const { fetch, recoveryId, pvName } = input;
  const { snapshotId } = fetch;
  if (fetch.kind === 'copy') {
    const earliest = (await copiesOf(region, input, pace)).findLast(({ state }) => state !== 'error');
    if (earliest !== undefined) return earliest.snapshotId;
  } else {
    // Order matters: the second check catches a restore that finishes between the two.
    if ((await region.tieringStatus(snapshotId, pace.signal()))?.endsWith('restore-in-progress')) return snapshotId;
    if ((await ownSnapshot(region, snapshotId, pace))?.storageTier === 'standard') return snapshotId;
  }
  const start = async (): Promise<PollResult<string | RekindleError>> => {
    const started = await catchFailure(region.fetchSnapshot(fetch, copyTags(recoveryId, pvName), false));
    const isQueued = started instanceof RekindleError && isConcurrencyLimit(awsErrorName(started.cause));
    return isQueued ? { missing: `waiting for EC2's quota: ${started.message}` } : { done: started };
  };
  const started = await poll(pace, Infinity, 'snapshot-copy-slot', start, pace.began(), {
    firstMs: 2_000,
    longestMs: 30_000,
    perLook: 0,
  });
  // The next attempt first looks for a copy that this one may have started.
  if (started instanceof RekindleError) throw started;
  return started;
}

export function waitFetched(
  region: Ec2Region,
  snapshotId: string,
  limitSeconds: number,
  pace: ActivityRuntime,
): Promise<void> {
  const began = pace.now();
  const check = async () => {
    const { state = 'missing', storageTier, progressPercent } = (await ownSnapshot(region, snapshotId, pace)) ?? {};
    if (state === 'completed' && storageTier === 'standard') return { done: undefined };
    const tiering = storageTier === 'archive' ? await region.tieringStatus(snapshotId, pace.signal()) : null;
    const gone = state === 'missing' && pace.now() - began > unlistedMs;
    if (state === 'error' || gone || tiering?.endsWith('restore-failed'))
      throw new RekindleError('snapshot-fetch-failed', `EC2 reports ${snapshotId} as ${tiering ?? state}`);
    return { missing: `${snapshotId}: ${tiering ?? `${state}, ${progressPercent ?? 0} % copied`}` };
  };
  return poll(pace, limitSeconds, 'ebs-snapshot', check, began, pauses);
}

/** Each poll asks only for the snapshots that are not completed yet. Throws if EC2 never answered. */
export async function waitSettled(
  region: Ec2Region,
  { snapshotIds, limitSeconds }: WaitSnapshotsInput,
  pace: ActivityRuntime,
): Promise<SettledSnapshots> {
  let last: SettledSnapshots | undefined;
  let isCurrent = false;
  const check = async () => {
    isCurrent = false;
    const completed = new Set(last?.completed);
    const queries = queriesById(snapshotIds.filter((id) => !completed.has(id)));
    const found = (await Promise.all(queries.map((query) => region.snapshots(query, pace.signal())))).flat();
    const listIds = (wanted: string) => found.filter(({ state }) => state === wanted).map((one) => one.snapshotId);
    last = { completed: [...completed, ...listIds('completed')], pending: listIds('pending') };
    isCurrent = true;
    if (last.pending.length === 0) return { done: last };
    return { missing: `${last.pending.length} of ${plural(snapshotIds.length, 'snapshot')} still pending in EC2` };
  };
  try {
    return await poll(pace, limitSeconds, 'ebs-snapshot', check, pace.began(), pauses);
  } catch (error) {
    // While EC2 is unreachable, an earlier answer says nothing about the snapshots.
    if (isCurrent && last !== undefined && error instanceof RekindleError && error.code === 'not-yet') return last;
    throw error;
  }
}

export async function deleteCopies(
  region: Ec2Region,
  input: Omit<FetchInput, 'fetch'>,
  pace: ActivityRuntime,
): Promise<string[]> {
  const ids = (await copiesOf(region, input, pace)).map(({ snapshotId }) => snapshotId);
  for (const id of ids) await region.deleteSnapshot(id);
  return ids;
}

/** Newest first. */
async function copiesOf(region: Ec2Region, { recoveryId, pvName }: Omit<FetchInput, 'fetch'>, pace: ActivityRuntime) {
  const filters = Object.fromEntries(
    Object.entries(copyTags(recoveryId, pvName)).map(([key, value]) => [`tag:${key}`, [value]]),
  );
  return (await region.snapshots({ owner: 'self', filters }, pace.signal())).toSorted(newestFirst);
}

async function ownSnapshot(
  region: Ec2Region,
  snapshotId: string,
  pace: ActivityRuntime,
): Promise<Ec2Snapshot | undefined> {
  return (await region.snapshots({ owner: 'self', filters: { 'snapshot-id': [snapshotId] } }, pace.signal()))[0];
}
