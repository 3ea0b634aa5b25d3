import type {
  SnapshotCandidate,
  SnapshotMatch,
  SnapshotSearchResult,
} from '../../../../activities/aws/ec2/contract.ts';
import { dataTime, snapshotMaker, snapshotMakers, unrelatedVolume } from '../../../../contracts/backup-tools.ts';
import type { RefusalCode } from '../../../../errors/codes.ts';
import { formatTime, plural } from '../../../../lib/text.ts';
import { snapshotObstacle } from '../../../shared/volumes/snapshot-volume.ts';
import { isGeneratedName } from '../model.ts';
import { isForeign, isOfVolume } from './other-volumes.ts';

export type SnapshotChoice =
  | {
      readonly kind: 'chosen';
      readonly snapshot: SnapshotCandidate;
      readonly reason: string;
      readonly warning: string | null;
      /** A reason that requires approval regardless of the policy. */
      readonly doubt: string | null;
    }
  | { readonly kind: 'refused'; readonly code: RefusalCode; readonly message: string };

export interface SnapshotContext {
  readonly claim: string;
  readonly snapshotId: string | null;
  /** The cluster's names in tags. */
  readonly clusterNames: readonly string[];
  /** Used to recognise snapshots of an earlier PVC of this name. */
  readonly life: ClaimIdentity;
}

/**
 * Chooses the named snapshot, or else the newest completed one that certainly belongs to this PVC. A match by tags
 * alone may be a PVC of the same name in another cluster, so such matches from different clusters are refused. Pure.
 */
export function chooseSnapshot(
  { candidates, vantage, missing }: SnapshotSearchResult,
  context: SnapshotContext,
): SnapshotChoice {
  const { snapshotId, claim } = context;
  const usability = (candidate: SnapshotCandidate): SnapshotChoice | null => {
    const obstacle = snapshotObstacle(candidate, vantage);
    return obstacle === null ? null : refuseChoice(obstacle.code, obstacle.message);
  };
  if (snapshotId !== null) {
    const named = candidates.find((candidate) => candidate.snapshotId === snapshotId);
    if (named === undefined || named.state === 'missing' || missing.includes(snapshotId)) {
      return refuseChoice(
        'snapshot-unknown',
        `snapshot ${snapshotId} was not found in account ${vantage.accountId}, ${vantage.region}`,
      );
    }
    const refusal = usability(named);
    if (refusal !== null) return refusal;
    const alone = named.matches.every((match) => match === 'named');
    const warning = alone
      ? `no tag or record confirms that ${snapshotId} belongs to this PVC`
      : explainEarlierClaim(named, context.life);
    const doubt = isForeign(named, context.clusterNames) ? describeClusterTag(named) : null;
    return { kind: 'chosen', snapshot: named, reason: 'named by the operator', warning, doubt };
  }
  if (candidates.length === 0) {
    return refuseChoice(
      'no-snapshot',
      `no snapshot of PVC ${claim} was found in account ${vantage.accountId}, ${vantage.region}`,
    );
  }
  const usable = candidates.filter((candidate) => usability(candidate) === null);
  if (usable.length === 0) {
    const own = candidates.filter((candidate) => !isForeign(candidate, context.clusterNames));
    return usability(pickNewest(own.length > 0 ? own : candidates)) as SnapshotChoice;
  }

  const certain = usable.filter((candidate) => isCertain(candidate, context.clusterNames));
  if (certain.length > 0) {
    const own = certain.filter((candidate) => explainEarlierClaim(candidate, context.life) === null);
    const snapshot = pickNewest(own.length > 0 ? own : certain);
    const doubt = explainEarlierClaim(snapshot, context.life);
    return { kind: 'chosen', snapshot, reason: explainChoice(snapshot, certain.length), warning: null, doubt };
  }
  const choice = chooseUncertain(usable);
  return choice.kind === 'chosen' ? { ...choice, doubt: explainEarlierClaim(choice.snapshot, context.life) } : choice;
}

/** These match only by tags, none of which names this cluster. */
function chooseUncertain(usable: readonly SnapshotCandidate[]): SnapshotChoice {
  const best = Math.max(...usable.map(rankMatch));
  const equals = usable.filter((candidate) => rankMatch(candidate) === best);
  const clusters = new Set(equals.map((candidate) => candidate.clusters.join('+')));
  if (clusters.size > 1) {
    const listed = equals.map(({ snapshotId, clusters: of }) => `${snapshotId} (${of.join(', ') || 'no cluster tag'})`);
    return refuseChoice(
      'snapshot-ambiguous',
      `snapshots from different clusters match equally well: ${listed.join(', ')}`,
    );
  }
  const snapshot = pickNewest(equals);
  const of = snapshot.clusters.join(', ');
  const chosen = { kind: 'chosen', snapshot, reason: explainChoice(snapshot, equals.length), doubt: null } as const;
  if (of === '') {
    const warning = `${snapshot.snapshotId} has no cluster tag and matches only by name; check that it belongs to this cluster`;
    return { ...chosen, warning };
  }
  if (best < 2) {
    return refuseChoice(
      'snapshot-foreign-cluster',
      `${snapshot.snapshotId} belongs to a PVC of the same name in cluster ${of}`,
    );
  }
  return { ...chosen, warning: describeClusterTag(snapshot) };
}

function describeClusterTag({ snapshotId, clusters }: SnapshotCandidate): string {
  return `${snapshotId} is tagged for cluster ${clusters.join(' or ')}`;
}

/** 3: the same volume. 2: a PV with a unique name. 1: a PVC of the same name, in any cluster. */
function rankMatch(candidate: SnapshotCandidate): number {
  const { matches, tags } = candidate;
  const has = (match: SnapshotMatch) => matches.includes(match);
  if (isOfVolume(candidate)) return 3;
  if ((has('created-for-pv') || has('velero-pv')) && Object.values(tags).some(isGeneratedName)) return 2;
  return 1;
}

function isCertain(candidate: SnapshotCandidate, ours: readonly string[]): boolean {
  const { clusters } = candidate;
  if (clusters.length > 0) return clusters.some((name) => ours.includes(name));
  return rankMatch(candidate) >= 2;
}

/** Copies sort after all originals, because the age of their data is unknown. */
function pickNewest(candidates: readonly SnapshotCandidate[]): SnapshotCandidate {
  const later = (left: string | null, right: string | null) => (right ?? '').localeCompare(left ?? '');
  const sorted = candidates.toSorted(
    (left, right) => later(dataTime(left), dataTime(right)) || later(left.startedAt, right.startedAt),
  );
  return sorted[0] as SnapshotCandidate;
}

const matchLabels: Readonly<Record<SnapshotMatch, string>> = {
  named: 'named by the operator',
  'volume-id': 'taken of the lost volume',
  'backed-up-volume': 'taken of the lost volume by AWS Backup',
  'csi-snapshot-handle': 'referenced by a VolumeSnapshot of the PVC',
  'created-for-claim': 'tagged with the PVC',
  'created-for-pv': 'tagged with the PV',
  'velero-pv': 'tagged by Velero with the PV',
};

function explainChoice({ matches, tags }: SnapshotCandidate, of: number): string {
  const how = matches.map((match) => matchLabels[match]).join(', ');
  const maker = snapshotMaker(tags);
  return `newest of ${plural(of, 'completed snapshot')}; ${how}${maker === 'unknown' ? '' : `; created by ${snapshotMakers[maker]}`}`;
}

function refuseChoice(code: RefusalCode, message: string): SnapshotChoice {
  return { kind: 'refused', code, message };
}

/** Identifies the current or last PVC, whose name may have been used before for other data. */
export interface ClaimIdentity {
  /** Null if the PVC was deleted. */
  readonly claimCreatedAt: string | null;
  readonly pvName: string | null;
  readonly volumeId: string | null;
}

/**
 * Why a snapshot may belong to an earlier PVC of the same name, or null. PVC names are unique at any time, so a
 * snapshot taken during this PVC's lifetime belongs to it, whichever volume it had. Pure.
 */
export function explainEarlierClaim(
  { snapshotId, matches, startedAt, tags, volumeId }: SnapshotCandidate,
  life: ClaimIdentity,
): string | null {
  const samePv = matches.includes('created-for-pv') || matches.includes('velero-pv');
  if (
    matches.includes('volume-id') ||
    matches.includes('backed-up-volume') ||
    (samePv && isGeneratedName(life.pvName ?? ''))
  )
    return null;
  if (life.claimCreatedAt !== null) {
    const older = startedAt !== null && Date.parse(startedAt) < Date.parse(life.claimCreatedAt);
    return older
      ? `${snapshotId} was started at ${formatTime(startedAt)}, before the PVC was created (${formatTime(life.claimCreatedAt)}), so it belongs to an earlier PVC of this name`
      : null;
  }
  const pvName = tags['kubernetes.io/created-for/pv/name'] ?? tags['velero.io/pv'];
  if (pvName !== undefined && life.pvName !== null) {
    return pvName === life.pvName
      ? null
      : `${snapshotId} is a snapshot of PV ${pvName}, but the PVC had ${life.pvName}`;
  }
  const known = volumeId !== null && volumeId !== unrelatedVolume && life.volumeId !== null;
  return known && volumeId !== life.volumeId
    ? `${snapshotId} is a snapshot of volume ${volumeId}, but the PVC had ${life.volumeId}`
    : null;
}
