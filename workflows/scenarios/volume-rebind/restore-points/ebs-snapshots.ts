import type {
  SnapshotCandidate,
  SnapshotMatch,
  SnapshotSearchResult,
} from '../../../../activities/aws/ec2/contract.ts';
import { snapshotMaker, snapshotMakers } from '../../../../contracts/backup-tools.ts';
import { explainEarlierPvc, type PvcIdentity } from '../../../../contracts/restore-points/lineage.ts';
import {
  type Candidate,
  fromEbsSnapshot,
  rankRestorePoints,
  sortNewestFirst,
  toEbsCandidate,
} from '../../../../contracts/restore-points/select.ts';
import type { RefusalCode } from '../../../../errors/codes.ts';
import { plural } from '../../../../lib/text.ts';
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
  readonly life: PvcIdentity;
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
  const [best] = rankRestorePoints({
    candidates: listEbsCandidates({ candidates: certain, vantage }, context),
  });
  if (best !== undefined) {
    const { snapshot, doubt } = best;
    return { kind: 'chosen', snapshot, reason: explainChoice(snapshot, certain.length), warning: null, doubt };
  }
  const choice = chooseUncertain(usable);
  return choice.kind === 'chosen' ? { ...choice, doubt: explainEarlierClaim(choice.snapshot, context.life) } : choice;
}

/** Without the snapshots of a PVC of the same name in another cluster. */
export function listEbsCandidates(
  { candidates, vantage }: Pick<SnapshotSearchResult, 'candidates' | 'vantage'>,
  { clusterNames, life }: SnapshotContext,
): (Candidate & { readonly snapshot: SnapshotCandidate; readonly doubt: string | null })[] {
  return candidates
    .filter((one) => isCertain(one, clusterNames) || one.clusters.length === 0 || rankMatch(one) >= 2)
    .map((snapshot) => ({
      ...{ ...toEbsCandidate(snapshot), snapshot },
      obstacle: snapshotObstacle(snapshot, vantage)?.message,
      doubt: explainEarlierClaim(snapshot, life),
    }));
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

function pickNewest(snapshots: readonly SnapshotCandidate[]): SnapshotCandidate {
  const [newest] = sortNewestFirst(snapshots.map((snapshot) => ({ ...toEbsCandidate(snapshot), snapshot })));
  return newest?.snapshot as SnapshotCandidate;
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

/** Why a snapshot may belong to an earlier PVC of the same name, or null. Pure. */
export function explainEarlierClaim(snapshot: SnapshotCandidate, life: PvcIdentity): string | null {
  const { matches, startedAt, tags } = snapshot;
  const isSamePv =
    (matches.includes('created-for-pv') || matches.includes('velero-pv')) && isGeneratedName(life.pvName ?? '');
  if (matches.includes('volume-id') || matches.includes('backed-up-volume') || isSamePv) return null;
  const pvName = tags['kubernetes.io/created-for/pv/name'] ?? tags['velero.io/pv'];
  return explainEarlierPvc({ ...fromEbsSnapshot(snapshot), time: startedAt, pvName }, life);
}
