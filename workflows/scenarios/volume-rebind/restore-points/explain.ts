/** Compares the chosen restore point with the others, for the plan. Pure. */

import type { SnapshotCandidate, SnapshotFacts } from '../../../../activities/aws/ec2/contract.ts';
import { dataTime } from '../../../../contracts/backup-tools.ts';
import { dataPreconditions, type Precondition } from '../../../../contracts/recovery/plan.ts';
import { timeOf } from '../../../../contracts/restore-points/lineage.ts';
import type { PassedOver } from '../../../../contracts/restore-points/select.ts';
import { describePassedOver, listPassedOver, rankRestorePoints } from '../../../../contracts/restore-points/select.ts';
import { groupBy } from '../../../../lib/objects.ts';
import { formatTime } from '../../../../lib/text.ts';
import { formatAge } from '../../../shared/velero/coverage.ts';
import { copyAdvice, snapshotObstacle } from '../../../shared/volumes/snapshot-volume.ts';
import type { Amendment } from '../draft.ts';
import { computeRecoveryPoint } from '../draft.ts';
import type { RebindFacts, RebindPoint, RebindRequest } from '../model.ts';
import type { PointChoice } from './choose.ts';

/** Newer data is passed over only with an approval, unless the operator chose that. */
export function explainPassedOver({ input }: RebindRequest, choice: PointChoice, chosen: RebindPoint): Amendment {
  if (chosen.isNamed) return {};
  const { points, policy, siblings, rounds } = choice;
  const candidates = points.filter(({ isFailed }) => !isFailed);
  const isAccepted = ({ cause }: PassedOver<RebindPoint>): boolean =>
    (cause === 'slower' && input.prefer === 'fastest') ||
    // The recovery of a restored sibling has asked already.
    (cause === 'unpaired' && siblings.every(({ state }) => state === 'restored'));
  const passedOver = listPassedOver({ ...choice, candidates }, chosen, policy);
  const round = rounds.find(({ own }) => own.id === chosen.id);
  // This choice decides for the lost siblings too.
  const ofSiblings = siblings.flatMap(({ claim, state, isInBatch, points: candidates }) => {
    const paired = state === 'lost' && !isInBatch ? round?.others.get(claim) : undefined;
    return describePassedOver(paired ? listPassedOver({ candidates }, paired) : []).doubts.map(
      (line) => `PVC ${claim}: ${line}`,
    );
  });
  const doubts = [...describePassedOver(passedOver.filter((one) => !isAccepted(one))).doubts, ...ofSiblings];
  return { doubts, warnings: doubts };
}

export function describePoint(
  { id, label = id, time, isUndated, doubt, delaySeconds = 0 }: RebindPoint,
  now: number,
): string {
  const { seconds } = computeRecoveryPoint(id, isUndated ? null : time, now);
  const loss = seconds === null ? 'an unknown amount' : `up to ${formatAge(seconds)}`;
  return `${label} loses ${loss} of writes, ready in about ${formatAge(delaySeconds)}${doubt ? ', may belong to another PVC' : ''}`;
}

export function listUnavailableSources({ tools }: RebindFacts, { eligible }: PointChoice): string[] {
  return [
    ...eligible.flatMap(({ kind, id, obstacle }) =>
      kind === 'unusable-copy' ? `${id} cannot be used: ${obstacle}` : [],
    ),
    ...(tools?.unread ?? []).map((tool) => `could not be read: ${tool}`),
  ];
}

/** A precondition, not a warning, because ages grow while the plan waits for approval. */
export function compareSources(
  facts: RebindFacts,
  choice: PointChoice,
  chosen: RebindPoint,
  now: number,
): Precondition {
  const sourceOf = (one: RebindPoint): string =>
    one.kind === 'ebs-snapshot' ? `ebs ${one.fetch}` : one.kind === 'csi-snapshot' ? 'csi' : (one.label ?? '');
  const known = choice.eligible.filter((one) => !one.isForeign && sourceOf(one) !== sourceOf(chosen));
  // The best of each source, also of one that an option excludes.
  const others = [...groupBy(known, sourceOf).values()].flatMap((candidates) =>
    candidates[0]?.kind === 'tool-copy' ? candidates : rankRestorePoints({ candidates }).slice(0, 1),
  );
  const newer = [...others, ...known.filter(({ kind }) => kind === 'unusable-copy')].filter(
    (one) => !one.doubt && !one.isUndated && timeOf(one) > (chosen.isUndated ? 0 : timeOf(chosen)),
  );
  const lines = [
    ...[chosen, ...others].map((one) => describePoint(one, now)),
    ...listUnavailableSources(facts, choice),
  ];
  const hint = others.length === 0 ? '' : '. Choose another with prefer, snapshotId or backup';
  return {
    name: 'no other source has newer data',
    problem: 'another source has newer data',
    blocking: false,
    fix: 'To restore the newer data, repair that source or select it with `prefer`, `snapshotId` or `backup`.',
    met: newer.length === 0,
    detail: `chosen: ${lines.join('; ')}${hint}`,
  };
}

/** Maximum number of snapshots listed, each with its command. */
const maxListed = 3;
const nameItAdvice = 'pass it as snapshotId.';

interface SkippedSnapshot {
  readonly snapshot: SnapshotFacts;
  readonly why: string;
  /** How to use it regardless, and how long that takes. */
  readonly next: string;
  readonly isLocal?: true;
  /** It is usable as it is, once the input names it. */
  readonly needsOnlyNaming?: true;
}

/** Those of other clusters are omitted unless named, so that the plan never suggests restoring their data. */
function listSkipped({ ec2Snapshots }: RebindFacts, eligible: readonly RebindPoint[]): SkippedSnapshot[] {
  if (ec2Snapshots === null) return [];
  const { vantage, candidates, shared = [] } = ec2Snapshots;
  const { region } = vantage;
  const when = ({ startedAt }: SnapshotFacts): string => formatTime(startedAt ?? 'at an unknown time');
  const explain = (snapshot: SnapshotCandidate): SkippedSnapshot => {
    const { snapshotId: id } = snapshot;
    if (!candidates.includes(snapshot)) {
      const why = `${id} is in ${snapshot.region}, copied ${when(snapshot)}`;
      return { snapshot, why, next: copyAdvice(snapshot, snapshot.region, region) };
    }
    const obstacle = snapshotObstacle(snapshot, vantage);
    if (obstacle !== null) return { snapshot, why: obstacle.message, next: obstacle.next, isLocal: true };
    const copied = `${id} is a copy, created ${when(snapshot)}; its data is older than that, but may be newer than the chosen snapshot`;
    return dataTime(snapshot) === null
      ? { snapshot, why: copied, next: `If it is, ${nameItAdvice}`, needsOnlyNaming: true }
      : {
          snapshot,
          why: `nothing confirms that ${id} belongs to this PVC`,
          next: `If it does, ${nameItAdvice}`,
          needsOnlyNaming: true,
          isLocal: true,
        };
  };
  return [
    ...eligible.flatMap((one) =>
      one.kind === 'ebs-snapshot' && (one.isNamed || !one.isForeign) ? explain(one.snapshot) : [],
    ),
    ...shared.map((snapshot) => ({
      snapshot,
      why: `account ${snapshot.ownerAccountId} shares ${snapshot.snapshotId}, taken ${when(snapshot)}, but its source volume is unknown`,
      next: `If it belongs to this PVC: ${copyAdvice(snapshot, region, region)}`,
    })),
  ];
}

/** A suffix for a refusal, with advice on snapshots that are unusable or elsewhere. Covers only the named one, if there is one. */
export function suggestOtherSnapshots(
  message: string,
  named: string | undefined,
  facts: RebindFacts,
  eligible: readonly RebindPoint[],
): string {
  const lines = listSkipped(facts, eligible)
    .filter(
      ({ snapshot, needsOnlyNaming }) => snapshot.snapshotId === (named ?? snapshot.snapshotId) && !needsOnlyNaming,
    )
    .slice(0, maxListed)
    .map(({ why, next }) => (why === message ? next : `${why}. ${next}`));
  return lines.length === 0 ? '' : `. ${lines.join(' ')}`;
}

/** A precondition, not a warning, because snapshot progress changes over time. */
export function compareSnapshots(
  chosen: SnapshotCandidate,
  facts: RebindFacts,
  eligible: readonly RebindPoint[],
): Precondition {
  const time = chosen.startedAt ?? '';
  const passed = listSkipped(facts, eligible).filter(
    ({ snapshot }) =>
      snapshot.snapshotId !== chosen.snapshotId &&
      ((snapshot.startedAt ?? '') > time || (dataTime(chosen) === null && dataTime(snapshot) !== null)),
  );
  const named = passed.slice(0, maxListed).map(({ why, next }) => `${why}. ${next}`);
  const more = passed.length - named.length;
  return {
    name: dataPreconditions.newest,
    problem: 'a newer snapshot was skipped',
    blocking: false,
    fix: 'To use a newer snapshot, resolve the listed cause and pass its ID as `snapshotId`.',
    met: !passed.some(({ snapshot, isLocal }) => isLocal && (dataTime(snapshot) ?? '') > time),
    detail: passed.length === 0 ? 'none found' : [...named, ...(more > 0 ? [`and ${more} more`] : [])].join(' '),
  };
}
