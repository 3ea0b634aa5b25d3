/**
 * Deleted snapshots in the EBS Recycle Bin. EC2 reports their start time only once they are restored, so the plan lists
 * those that may be better than its source, and a step makes the final choice. Pure.
 */

import type { SnapshotFacts } from '../../../../activities/aws/ec2/contract.ts';
import type { BinnedSnapshot } from '../../../../activities/aws/recycle-bin/contract.ts';
import { isAtOrBefore } from '../../../../contracts/restore-points/as-of.ts';
import { epoch, listAbandonedAt, timeOf } from '../../../../contracts/restore-points/lineage.ts';
import type { AbandonedData } from '../../../../contracts/restore-points/lineage-record.ts';
import { rankRestorePoints, toEbsCandidate } from '../../../../contracts/restore-points/select.ts';
import { plural } from '../../../../lib/text.ts';
import type { VolumeRebindInput } from '../contract.ts';
import { amendPlan } from '../draft.ts';
import { describeFutureSnapshot } from '../ebs/source-choice.ts';
import type {
  PointOf,
  Proceeding,
  RebindFacts,
  RebindPlanData,
  RebindPoint,
  RebindRequest,
  RebindStepState,
  SnapshotUndelete,
} from '../model.ts';
import { listIds } from '../restore-points/list.ts';

/** Each costs one activity, and stays in the account afterwards. */
const maxRestored = 100;

/** The deleted snapshots that the options allow. */
function listBinned(
  { snapshotId, backup, asOf }: VolumeRebindInput,
  { recycleBin, ec2Volume }: RebindFacts,
): BinnedSnapshot[] {
  // A snapshot is never older than its volume.
  const isTooLate = (one: BinnedSnapshot): boolean =>
    asOf !== undefined && one.volumeId === ec2Volume?.volumeId && !isAtOrBefore(ec2Volume.createdAt ?? epoch, asOf);
  return (backup === undefined ? (recycleBin?.snapshots ?? []) : []).filter((one) =>
    snapshotId === undefined ? !isTooLate(one) : one.snapshotId === snapshotId,
  );
}

/** Stands in for all deleted snapshots if the PVC has no other restore point. The volume's size comes from the PVC. */
export function findBinnedPoint(input: VolumeRebindInput, facts: RebindFacts): PointOf<'ebs-snapshot'> | null {
  const [first] = listBinned(input, facts);
  if (first === undefined || facts.ec2Snapshots === null) return null;
  const { snapshotId, volumeId } = first;
  const isNamed = input.snapshotId !== undefined;
  const match = !isNamed || volumeId === facts.ec2Volume?.volumeId ? 'volume-id' : 'named';
  const snapshot = describeFutureSnapshot(facts.ec2Snapshots.vantage, { snapshotId, volumeId, matches: [match] });
  const point = { id: snapshotId, volume: null, time: epoch, backup: null, isUndated: true };
  return { ...point, kind: 'ebs-snapshot', snapshot, fetch: 'undelete', isNamed };
}

/** Lets the plan compare the deleted snapshots that may be newer than `chosen`, or else names them for approval. */
export function withBinnedSnapshots(
  { input, settings }: RebindRequest,
  facts: RebindFacts,
  verdict: Proceeding,
  chosen: RebindPoint,
  abandoned: readonly AbandonedData[],
): Proceeding {
  const { asOf = null } = input;
  const rule = { asOf, abandoned: listAbandonedAt(abandoned, input.asOf), isNamed: chosen.isNamed };
  const binned = listBinned(input, facts);
  const fetch = chosen.kind === 'ebs-snapshot' ? chosen.fetch : 'other';
  if (fetch === 'undelete') return addUndelete(verdict, binned, { ...rule, fallbackAt: null });
  // A snapshot is older than its deletion.
  const newer = binned.filter(({ deletedAt }) => chosen.isUndated || Date.parse(deletedAt) > timeOf(chosen));
  if (newer.length === 0 || chosen.isNamed) return verdict;
  // A choice that is made later could not be matched with the pod's other PVCs.
  if ((facts.cluster.siblings ?? []).length === 0 && fetch === undefined && !chosen.isUndated)
    return addUndelete(verdict, newer, { ...rule, fallbackAt: chosen.time });
  const doubt = `the Recycle Bin has ${listBinnedIds(newer)}, which may be newer than ${chosen.label ?? chosen.id}; to compare them, restore each with \`aws ec2 restore-snapshot-from-recycle-bin --region ${settings.region} --snapshot-id ID\`, and re-run`;
  return amendPlan(verdict, { doubts: [doubt], warnings: [doubt] });
}

function listBinnedIds(snapshots: readonly BinnedSnapshot[]): string {
  return listIds(snapshots.map(({ snapshotId }) => ({ id: snapshotId })));
}

function addUndelete(
  verdict: Proceeding,
  binned: readonly BinnedSnapshot[],
  rule: Omit<SnapshotUndelete, 'snapshotIds'>,
): Proceeding {
  const { work, draft } = verdict;
  if (work.volumeObject === null || work.source.kind !== 'ebs-snapshot') return verdict;
  const restored = binned.slice(0, maxRestored);
  const undelete = { ...rule, snapshotIds: restored.map(({ snapshotId }) => snapshotId).toSorted() };
  const planned = work.source.volume.snapshotId;
  const newest = `the newest${rule.asOf === null ? '' : ' at or before asOf'}`;
  const choice = rule.fallbackAt === null ? `${newest} is used` : `${newest} is used if it is newer than ${planned}`;
  const count = plural(restored.length, 'deleted snapshot');
  const warning = rule.isNamed
    ? `${planned} is first restored from the Recycle Bin, and is kept afterwards`
    : `the first step restores ${count} from the Recycle Bin (${listBinnedIds(restored)}), because EC2 reports a snapshot's time only afterwards; ${choice}, and all are kept`;
  const omitted = binned.length - restored.length;
  const doubts =
    omitted === 0
      ? []
      : [`the Recycle Bin has ${plural(omitted, 'more snapshot')} of the volume, which the recovery does not compare`];
  const summary = rule.isNamed
    ? draft.summary
    : draft.summary.replace(
        planned,
        rule.fallbackAt === null
          ? 'a snapshot in the Recycle Bin'
          : `${planned} or a newer snapshot in the Recycle Bin`,
      );
  return amendPlan(
    { ...verdict, work: { ...work, source: { ...work.source, undelete } }, draft: { ...draft, summary } },
    { warnings: [warning, ...doubts], doubts },
  );
}

/** The best of the restored snapshots; null if none is better than the planned source. */
export function chooseRestoredSnapshot(
  restored: readonly SnapshotFacts[],
  { asOf, abandoned, fallbackAt, isNamed }: SnapshotUndelete,
): SnapshotFacts | null {
  if (isNamed) return restored[0] ?? null;
  const candidates = restored.map((snapshot) => ({
    ...{ ...toEbsCandidate(snapshot), snapshot },
    obstacle: snapshot.storageTier === 'archive' ? 'it is archived' : null,
  }));
  const [best] = rankRestorePoints({ candidates, abandoned }, { asOf: asOf ?? undefined });
  if (best === undefined) return null;
  return fallbackAt === null || (!best.isUndated && timeOf(best) > Date.parse(fallbackAt)) ? best.snapshot : null;
}

/** The plan data with the snapshot that the step chose, if it chose one. */
export function withChosenSnapshot<Work extends RebindPlanData>(work: Work, { undeleted }: RebindStepState): Work {
  const { source, lineage } = work;
  if (undeleted === undefined || source.kind !== 'ebs-snapshot') return work;
  const { point, sizeGiB } = undeleted;
  const volume = { ...source.volume, snapshotId: point.id, sizeGiB: Math.max(source.volume.sizeGiB, sizeGiB) };
  const abandoned = lineage?.abandoned.map((entry) =>
    entry.until === lineage.recordedAt && entry.writtenUntil === undefined ? { ...entry, after: point.time } : entry,
  );
  return {
    ...work,
    source: { ...source, volume },
    dataFrom: point.time === epoch ? 'unknown' : point.time,
    ...(lineage && { lineage: { ...lineage, restoredFrom: point, abandoned } }),
  };
}
