/** Compares the backup's data with the other snapshots of each PVC. Pure. */
import { describeLatePoint, offerNextPoint } from '../../../contracts/restore-points/as-of.ts';
import {
  describeUnconfirmed,
  describeUnusedVolume,
  epoch,
  getCertainTime,
  isAbandoned,
  listAbandonedAt,
  listEntries,
  timeOf,
} from '../../../contracts/restore-points/lineage.ts';
import type { AbandonedData, RestorePoint } from '../../../contracts/restore-points/lineage-record.ts';
import {
  type Candidate,
  describePassedOver,
  listPassedOver,
  listRestOfRound,
  listUnconfirmed,
  measureSkewMs,
  rankRestorePoints,
  selectRestorePoints,
  toleratedSkewMs,
} from '../../../contracts/restore-points/select.ts';
import { groupBy } from '../../../lib/objects.ts';
import { duration, formatTime } from '../../../lib/text.ts';
import type { VolumeHistory } from './volume-history.ts';

export interface PvcInBackup extends VolumeHistory {
  /** `namespace/name` in the backup. */
  readonly path: string;
  /** The same for the PVCs that one pod writes. */
  readonly set: string;
  /** The backup's own data; null if it has none. */
  readonly saved: Candidate | null;
  /** Why the PVC cannot get a volume from another snapshot. */
  readonly obstacle: string | null;
  /** The saved definitions could not be listed. */
  readonly isBucketUnread?: boolean;
}

export interface SnapshotChoice extends Pick<PvcInBackup, 'set' | 'revived'> {
  /** The data that the PVC gets unless it has or gets back a volume; null if there is none. */
  readonly point: RestorePoint | null;
  /** Up to when `point` has every write. */
  readonly certainTime: string | null;
  /** `point` is not the backup's data. */
  readonly isOther: boolean;
  /** Why that is so. */
  readonly reason: string | null;
  readonly abandoned: readonly AbandonedData[];
  /** The volumes with snapshots that are newer than `point`. */
  readonly newerVolumes: readonly string[];
  readonly snapshottedVolumes: ReadonlySet<string | null>;
  /** Volumes, and snapshots of volumes, that only tags link to the PVC. */
  readonly unbound: readonly Candidate[];
  readonly doubtful: readonly Candidate[];
  /** The PVC's snapshots, and `recordedIds`. */
  readonly knownIds: readonly string[];
  readonly warnings: readonly string[];
  /** Those of the doubts that also concern a surviving volume. */
  readonly recordDoubts: readonly string[];
  readonly doubts: readonly string[];
}

export interface SnapshotPolicy {
  /** False if the operator asked for the backup's data. */
  readonly prefersNewest: boolean;
  readonly asOf: string | undefined;
  /** `asOf` only limits the snapshots, and the operator did not ask to go back to it. */
  readonly isLimit?: boolean;
}

/** By `path`. */
export function chooseSnapshots(
  pvcs: readonly PvcInBackup[],
  policy: SnapshotPolicy,
): ReadonlyMap<string, SnapshotChoice> {
  const groups = groupBy(pvcs, ({ set }) => set);
  return new Map([...groups.values()].flatMap((set) => chooseForSet(withRestOfRound(set, policy), policy)));
}

function withRestOfRound(set: readonly PvcInBackup[], { asOf, isLimit }: SnapshotPolicy): readonly PvcInBackup[] {
  if (asOf === undefined || isLimit) return set;
  const rest = listRestOfRound(
    set.map((pvc) => [pvc.next ?? [], rankRestorePoints(pvc, { asOf })].flat()),
    asOf,
  );
  return set.map((pvc) =>
    pvc.next && rest.includes(pvc.next)
      ? { ...pvc, candidates: [{ ...pvc.next, isNamedByTime: true }, ...pvc.candidates] }
      : pvc,
  );
}

/** The plan offers the next Velero backup once for all PVCs. */
function offerNextSnapshot(
  point: RestorePoint | null,
  next: RestorePoint | undefined,
  asOf: string | undefined,
): string[] {
  if (point === null || next?.backup !== null || asOf === undefined) return [];
  return offerNextPoint(
    { chosen: { label: point.id, dataAt: point.time }, next: { label: next.id, dataAt: next.time } },
    asOf,
  );
}

interface History {
  readonly abandoned: readonly AbandonedData[];
  readonly candidates: readonly Candidate[];
}

function chooseForSet(set: readonly PvcInBackup[], policy: SnapshotPolicy): [string, SnapshotChoice][] {
  const pvcs = set.map((pvc) => ({ pvc, history: listHistory(pvc, policy.asOf) }));
  const { choices, skewMs } = selectRestorePoints(pvcs.map(({ history }) => history));
  const isSkewed = (skewMs ?? Infinity) > toleratedSkewMs;
  const points = set.map(({ saved }, index) => (policy.prefersNewest ? choices[index]?.chosen : null) ?? saved);
  const isOfBackup = set.every(({ saved }, index) => points[index] === saved);
  return pvcs.map(({ pvc, history }, index) => {
    const choice = describeChoice(pvc, history, { point: points[index] ?? null, isSkewed }, policy);
    const skew = isOfBackup && index === 0 ? describeSkewInBackup(set) : [];
    return [pvc.path, { ...choice, warnings: [...choice.warnings, ...skew] }];
  });
}

/** Velero takes snapshots one after another, and only EC2 has their real times. It needs no approval: it is the backup's own data. */
export function describeSkewInBackup(set: readonly Pick<PvcInBackup, 'saved' | 'candidates'>[]): string[] {
  const skewMs = measureSkewMs(set.flatMap(({ saved, candidates }) => candidates.filter(({ id }) => id === saved?.id)));
  if (skewMs <= toleratedSkewMs) return [];
  const apart = duration(Math.round(skewMs / 1000));
  return [
    `the snapshots of the pod's PVCs were taken ${apart} apart, so their data may be inconsistent unless a backup hook stopped the writes`,
  ];
}

/** The backup's own data comes first. */
export function listHistory(
  { saved, candidates, abandoned, revived, obstacle }: PvcInBackup,
  asOf: string | undefined,
): History {
  const others = candidates.filter(({ id }) => id !== saved?.id);
  return {
    abandoned: listAbandonedAt(listEntries({ abandoned, revived }), asOf),
    candidates: [saved ?? [], others.map((one): Candidate => ({ ...one, obstacle: one.obstacle ?? obstacle }))].flat(),
  };
}

interface Chosen {
  readonly point: Candidate | null;
  /** The points of the pod's PVCs were not taken together. */
  readonly isSkewed: boolean;
}

function describeChoice(pvc: PvcInBackup, history: History, chosen: Chosen, policy: SnapshotPolicy): SnapshotChoice {
  const { saved, abandoned, revived, recordedIds = [], unbound = [], laterVolumes = [] } = pvc;
  const { point } = chosen;
  const { prefersNewest, asOf } = policy;
  const isOther = point !== saved;
  const passedOver = listPassedOver<Candidate>(history, point);
  const newer = passedOver.filter(({ cause }) => cause !== 'abandoned').map((one) => one.point);
  const lines = prefersNewest
    ? describePassedOver(passedOver)
    : { doubts: [], warnings: newer.slice(0, 1).map(describeUnused) };
  const givenUp = point === null ? [] : describeGivenUp(point, history.abandoned);
  const open = listAbandonedAt(pvc.unconfirmed ?? [], asOf);
  const recordDoubts = [
    ...describeUnconfirmed({ abandoned, unconfirmed: open }, history.candidates),
    ...listAbandonedAt(pvc.unused ?? [], asOf).map(describeUnusedVolume),
  ];
  const unread = pvc.problem ? [`${pvc.problem}, so data that a rollback abandoned may be restored`] : [];
  const doubts = [
    ...(prefersNewest ? [...givenUp, ...unread, ...recordDoubts] : []),
    ...listPointDoubts(pvc, chosen, policy),
  ];
  const lost =
    !isOther && saved?.obstacle
      ? [`${saved.id} cannot be restored, because ${saved.obstacle}; choose another backup`]
      : [];
  const offer = policy.isLimit ? [] : offerNextSnapshot(point, pvc.next, asOf);
  return {
    set: pvc.set,
    point,
    certainTime: point && getCertainTime(point, open),
    isOther,
    reason: point && isOther ? explainOther(point, saved) : null,
    abandoned,
    revived,
    unbound,
    doubtful: listUnconfirmed(history, epoch, []),
    knownIds: [...history.candidates.map(({ id }) => id), ...recordedIds],
    newerVolumes: [...newer.flatMap(({ volume }) => volume ?? []), ...laterVolumes],
    snapshottedVolumes: new Set([...history.candidates.map(({ volume }) => volume), ...laterVolumes]),
    warnings: [
      ...lost,
      ...lines.warnings,
      ...(prefersNewest ? [...offer, ...doubts, ...listUnreadSources(pvc)] : givenUp),
    ],
    recordDoubts,
    doubts: [...lost, ...lines.doubts, ...doubts],
  };
}

export function listPointDoubts(
  { saved, laterVolumes = [] }: Pick<PvcInBackup, 'saved' | 'laterVolumes'>,
  { point, isSkewed }: Chosen,
  { isLimit }: Pick<SnapshotPolicy, 'isLimit'>,
): string[] {
  if (point === null) return [];
  const { id, time, volume, doubt, isNamedByTime } = point;
  const isOther = point !== saved;
  return [
    ...(isNamedByTime ? [describeLatePoint(id, time)] : []),
    ...(isLimit && volume && laterVolumes.includes(volume)
      ? [`${volume} also has snapshots from after \`snapshotsUntil\`, which are not used`]
      : []),
    ...(isOther && doubt ? [`${id} is used, but ${doubt}`] : []),
    ...(isOther && isSkewed
      ? [`${id} was not taken together with the snapshots of the pod's other PVCs, so their data may be inconsistent`]
      : []),
  ];
}

function listUnreadSources({ isUnread, isBucketUnread }: PvcInBackup): string[] {
  return [
    ...(isUnread ? ['EC2 could not be checked for snapshots that are newer than the backup'] : []),
    ...(isBucketUnread
      ? ["the artefact bucket of the backup's cluster could not be checked for earlier rollbacks"]
      : []),
  ];
}

function describeGivenUp(point: RestorePoint, abandoned: readonly AbandonedData[]): string[] {
  if (!isAbandoned(point, abandoned)) return [];
  const [since = epoch] = abandoned.flatMap((entry) => (isAbandoned(point, [entry]) ? entry.after : [])).sort();
  const advice =
    since === epoch
      ? ''
      : `; if an older backup exists, re-run with asOf ${since} to take every selected PVC back to before it`;
  return [`the backup holds data that an earlier recovery abandoned${advice}`];
}

function describeUnused({ id, time }: RestorePoint): string {
  return `${id} (${formatTime(time)}) is newer, but is not used, because the backup's data was requested`;
}

function explainOther(point: RestorePoint, saved: Candidate | null): string {
  const taken = `taken at ${formatTime(point.time)}`;
  if (saved === null) return `${taken}; the backup has no data for it`;
  if (saved.obstacle) return `${taken}; the backup's snapshot cannot be restored`;
  return timeOf(point) > timeOf(saved)
    ? `${taken}, after the backup; \`volumeSource: backup\` uses the backup's data instead`
    : `${taken}; an earlier recovery abandoned the backup's data`;
}
