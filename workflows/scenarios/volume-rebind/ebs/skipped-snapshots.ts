import type { AwsCallerContext, SnapshotCandidate, SnapshotFacts } from '../../../../activities/aws/ec2/contract.ts';
import { dataTime } from '../../../../contracts/backup-tools.ts';
import type { Precondition } from '../../../../contracts/recovery/plan.ts';
import { formatTime } from '../../../../lib/text.ts';
import { copyAdvice, snapshotObstacle } from '../../../shared/volumes/snapshot-volume.ts';
import type { RebindFacts } from '../model.ts';
import { isForeign } from './other-volumes.ts';

/** Maximum number of snapshots listed, each with its command. */
const maxListed = 3;

export interface SkippedSnapshot {
  readonly snapshotId: string;
  readonly why: string;
  /** How to use it regardless, and how long that takes. */
  readonly next: string;
  /** Whether it certainly has newer data than the chosen snapshot. */
  readonly loses: boolean;
}

/**
 * Skipped snapshots that may have newer data than the chosen one. Those of other clusters are omitted, so that the
 * plan never suggests restoring their data. `ours`: this cluster's names in tags. Pure.
 */
export function listSkippedSnapshots(
  chosen: SnapshotCandidate,
  facts: RebindFacts,
  ours: readonly string[],
): readonly SkippedSnapshot[] {
  const time = chosen.startedAt ?? '';
  const mayBeNewer = (one: SnapshotFacts) =>
    (one.startedAt ?? '') > time || (dataTime(chosen) === null && dataTime(one) !== null);
  const concerns = (one: SnapshotFacts) => one.snapshotId !== chosen.snapshotId && mayBeNewer(one);
  return explainSkipped(facts, concerns, (one) => !isForeign(one, [...ours, ...chosen.clusters]), time);
}

/**
 * A suffix for a refusal, with advice on snapshots that are currently unusable or in other regions or accounts. Covers
 * only the named snapshot, if there is one. Pure.
 */
export function suggestOtherSnapshots(
  message: string,
  named: string | null,
  facts: RebindFacts,
  ours: readonly string[],
): string {
  const concerns = (one: SnapshotFacts) => named === null || one.snapshotId === named;
  const isOwn = (one: SnapshotCandidate) => named !== null || !isForeign(one, ours);
  const left = explainSkipped(facts, concerns, isOwn).filter(({ next }) => !next.endsWith(nameItAdvice));
  const lines = left.slice(0, maxListed).map(({ why, next }) => (why === message ? next : `${why}. ${next}`));
  return lines.length === 0 ? '' : `. ${lines.join(' ')}`;
}

function explainSkipped(
  facts: RebindFacts,
  concerns: (snapshot: SnapshotFacts) => boolean,
  isOwn: (snapshot: SnapshotCandidate) => boolean,
  /** Data after this time is certainly newer. */
  since = '',
): readonly SkippedSnapshot[] {
  const { ec2Snapshots, copies = [] } = facts;
  if (ec2Snapshots === null) return [];
  const { vantage, candidates, shared = [] } = ec2Snapshots;
  const { region } = vantage;
  const own = (of: readonly SnapshotCandidate[]) => of.filter((one) => concerns(one) && isOwn(one));
  const copied = own(copies.flatMap((one) => one.candidates));
  return [
    ...own(candidates).map((one) => explainLocalSnapshot(one, vantage, since)),
    ...copied.map((one) => ({
      snapshotId: one.snapshotId,
      why: `${one.snapshotId} is in ${one.region}, copied ${timeOf(one)}`,
      next: copyAdvice(one, one.region, region),
      loses: false,
    })),
    ...shared.filter(concerns).map((one) => ({
      snapshotId: one.snapshotId,
      why: `account ${one.ownerAccountId} shares ${one.snapshotId}, taken ${timeOf(one)}, but its source volume is unknown`,
      next: `If it belongs to this PVC: ${copyAdvice(one, region, region)}`,
      loses: false,
    })),
  ];
}

const nameItAdvice = 'pass it as snapshotId.';

function explainLocalSnapshot(candidate: SnapshotFacts, vantage: AwsCallerContext, since: string): SkippedSnapshot {
  const { snapshotId, state } = candidate;
  const obstacle = snapshotObstacle(candidate, vantage);
  const time = dataTime(candidate);
  const isNewer = (time ?? '') > since;
  if (obstacle !== null) {
    // A pending snapshot, such as the nightly one, is not a problem.
    return { snapshotId, why: obstacle.message, next: obstacle.next, loses: isNewer && state !== 'pending' };
  }
  if (time === null) {
    const why = `${snapshotId} is a copy, created ${timeOf(candidate)}; its data is older than that, but may be newer than the chosen snapshot`;
    return { snapshotId, why, next: `If it is, ${nameItAdvice}`, loses: false };
  }
  const why = `nothing confirms that ${snapshotId} belongs to this PVC`;
  return { snapshotId, why, next: `If it does, ${nameItAdvice}`, loses: isNewer };
}

const timeOf = ({ startedAt }: SnapshotFacts) => formatTime(startedAt ?? 'at an unknown time');

/** A precondition, not a warning, because snapshot progress changes over time. Pure. */
export function newestCondition(passed: readonly SkippedSnapshot[]): Precondition {
  const named = passed.slice(0, maxListed).map(({ why, next }) => `${why}. ${next}`);
  const more = passed.length - named.length;
  return {
    name: 'no newer snapshot was skipped',
    blocking: false,
    fix: 'To use a newer snapshot, resolve the listed cause and pass its ID as `snapshotId`.',
    met: !passed.some(({ loses }) => loses),
    detail: passed.length === 0 ? 'none found' : [...named, ...(more > 0 ? [`and ${more} more`] : [])].join(' '),
  };
}
