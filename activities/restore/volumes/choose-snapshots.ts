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
  rankRestorePoints,
  selectRestorePoints,
  toleratedSkewMs,
} from '../../../contracts/restore-points/select.ts';
import { groupBy } from '../../../lib/objects.ts';
import { formatTime } from '../../../lib/text.ts';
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

function chooseForSet(
  set: readonly PvcInBackup[],
  { prefersNewest, asOf, isLimit }: SnapshotPolicy,
): [string, SnapshotChoice][] {
  const histories = set.map(({ saved, candidates, abandoned, revived, obstacle }) => {
    const others = candidates.filter(({ id }) => id !== saved?.id);
    return {
      abandoned: listAbandonedAt(listEntries({ abandoned, revived }), asOf),
      candidates: [
        saved ?? [],
        others.map((one): Candidate => ({ ...one, obstacle: one.obstacle ?? obstacle })),
      ].flat(),
    };
  });
  const { choices, skewMs } = selectRestorePoints(histories);
  return set.map(
    (
      {
        path,
        saved,
        abandoned,
        revived,
        set: key,
        recordedIds = [],
        unbound = [],
        laterVolumes = [],
        next,
        isUnread,
        unconfirmed,
        unused = [],
        problem,
        isBucketUnread,
      },
      index,
    ) => {
      const history = histories[index] ?? { candidates: [], abandoned: [] };
      const point = (prefersNewest ? choices[index]?.chosen : null) ?? saved;
      const isOther = point !== saved;
      const passedOver = listPassedOver<Candidate>(history, point);
      const newer = passedOver.filter(({ cause }) => cause !== 'abandoned').map((one) => one.point);
      const lines = prefersNewest
        ? describePassedOver(passedOver)
        : { doubts: [], warnings: newer.slice(0, 1).map(describeUnused) };
      const givenUp = point === null ? [] : describeGivenUp(point, history.abandoned);
      const open = listAbandonedAt(unconfirmed ?? [], asOf);
      const recordDoubts = [
        ...describeUnconfirmed({ abandoned, unconfirmed: open }, history.candidates),
        ...listAbandonedAt(unused, asOf).map(describeUnusedVolume),
      ];
      const doubts = [
        ...(prefersNewest ? givenUp : []),
        ...(prefersNewest && problem ? [`${problem}, so data that a rollback abandoned may be restored`] : []),
        ...(prefersNewest ? recordDoubts : []),
        ...(point?.isNamedByTime ? [describeLatePoint(point.id, point.time)] : []),
        ...(isLimit && point?.volume && laterVolumes.includes(point.volume)
          ? [`${point.volume} also has snapshots from after \`snapshotsUntil\`, which are not used`]
          : []),
        ...(isOther && (point as Candidate).doubt ? [`${point?.id} is used, but ${(point as Candidate).doubt}`] : []),
        ...(isOther && (skewMs ?? Infinity) > toleratedSkewMs
          ? [
              `${point?.id} was not taken together with the snapshots of the pod's other PVCs, so their data may be inconsistent`,
            ]
          : []),
      ];
      const lost =
        !isOther && saved?.obstacle
          ? [`${saved.id} cannot be restored, because ${saved.obstacle}; choose another backup`]
          : [];
      const warnings = [
        ...lost,
        ...lines.warnings,
        ...(prefersNewest && !isLimit ? offerNextSnapshot(point, next, asOf) : []),
        ...(prefersNewest ? doubts : givenUp),
        ...(isUnread && prefersNewest ? ['EC2 could not be checked for snapshots that are newer than the backup'] : []),
        ...(isBucketUnread && prefersNewest
          ? ["the artefact bucket of the backup's cluster could not be checked for earlier rollbacks"]
          : []),
      ];
      const newerVolumes = newer.flatMap(({ volume }) => volume ?? []);
      return [
        path,
        {
          set: key,
          point,
          certainTime: point && getCertainTime(point, open),
          isOther,
          reason: point && isOther ? explainOther(point, saved) : null,
          abandoned,
          revived,
          unbound,
          doubtful: listUnconfirmed(history, epoch, []),
          knownIds: [...history.candidates.map(({ id }) => id), ...recordedIds],
          newerVolumes: [...newerVolumes, ...laterVolumes],
          snapshottedVolumes: new Set([...history.candidates.map(({ volume }) => volume), ...laterVolumes]),
          warnings,
          recordDoubts,
          doubts: [...lost, ...lines.doubts, ...doubts],
        },
      ];
    },
  );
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
