/**
 * Deleted snapshots in the EBS Recycle Bin. EC2 reports their start time only once they are restored, so the plan lists
 * those that may be better than its source, and a step makes the final choice. Pure.
 */

import type { SnapshotCandidate, SnapshotFacts } from '../../../../activities/aws/ec2/contract.ts';
import type { BinnedSnapshot } from '../../../../activities/aws/recycle-bin/contract.ts';
import type { Admitted } from '../../../../contracts/recovery/input.ts';
import type { Verdict } from '../../../../contracts/recovery/plan.ts';
import { isAtOrBefore } from '../../../../contracts/restore-points/as-of.ts';
import { epoch, timeOf } from '../../../../contracts/restore-points/lineage.ts';
import type { AbandonedData } from '../../../../contracts/restore-points/lineage-record.ts';
import { rankRestorePoints, toEbsCandidate } from '../../../../contracts/restore-points/select.ts';
import type { Code } from '../../../../errors/codes.ts';
import { plural } from '../../../../lib/text.ts';
import type { VolumeRebindInput } from '../contract.ts';
import { decideEbs } from '../ebs/decide.ts';
import { listIds } from '../lineage/restore-points.ts';
import type { RebindFacts, RebindPlanData, RebindStepState, SnapshotUndelete } from '../model.ts';
import { amendPlan, labelOf, type Proceeding } from '../sources/offer.ts';
import { storageRoute } from '../storage.ts';

/** Each costs one activity, and stays in the account afterwards. */
const maxRestored = 100;

/** Refusals that a deleted snapshot can resolve. */
const noSnapshotCodes: readonly Code[] = [
  'no-snapshot',
  'snapshot-unknown',
  'snapshot-archived',
  'snapshot-not-completed',
  'snapshot-foreign-account',
  'snapshot-foreign-cluster',
];

/** `verdict`: the plan without deleted snapshots. `abandoned`: the data that must not be chosen. */
export function withBinnedSnapshots(
  admitted: Admitted<VolumeRebindInput>,
  facts: RebindFacts,
  verdict: Verdict<RebindPlanData>,
  { abandoned, now }: { readonly abandoned: readonly AbandonedData[]; readonly now: number },
): Verdict<RebindPlanData> {
  const { snapshotId, backup, volumeId, asOf = null } = admitted.input;
  const { ec2Volume } = facts;
  if ((backup ?? volumeId) !== undefined) return verdict;
  // A snapshot is never older than its volume.
  const isTooLate = (one: BinnedSnapshot) =>
    asOf !== null && one.volumeId === ec2Volume?.volumeId && !isAtOrBefore(ec2Volume.createdAt ?? epoch, asOf);
  const binned = (facts.recycleBin?.snapshots ?? []).filter((one) =>
    snapshotId === undefined ? !isTooLate(one) : one.snapshotId === snapshotId,
  );
  const rule = { asOf, abandoned, isNamed: snapshotId !== undefined };
  if (verdict.kind !== 'proceed') {
    const [first] = binned;
    if (!noSnapshotCodes.includes(verdict.code)) return verdict;
    if (first === undefined) {
      const unread = (facts.unread ?? []).filter((source) => source.includes('Recycle Bin'));
      return { ...verdict, message: [verdict.message, ...unread.map((one) => `could not be read: ${one}`)].join('; ') };
    }
    const planned = planFromBinned(admitted, facts, first, now);
    return planned?.kind === 'proceed'
      ? addUndelete(planned, binned, { ...rule, fallbackAt: null })
      : (planned ?? verdict);
  }
  const { source, dataFrom } = verdict.work;
  if (source.kind === 'ebs-volume' || rule.isNamed) return verdict;
  // A snapshot is older than its deletion.
  const newer = binned.filter(({ deletedAt }) => Date.parse(deletedAt) > (Date.parse(dataFrom) || 0));
  if (newer.length === 0) return verdict;
  // A choice that is made later could not be matched with the pod's other PVCs.
  const isAlone = (facts.cluster.siblings ?? []).length === 0;
  if (isAlone && source.kind === 'ebs-snapshot' && source.fetch === undefined && dataFrom !== 'unknown')
    return addUndelete(verdict, newer, { ...rule, fallbackAt: dataFrom });
  const doubt = `the Recycle Bin has ${listBinnedIds(newer)}, which may be newer than ${labelOf(source)}; to compare them, restore each with \`aws ec2 restore-snapshot-from-recycle-bin --region ${admitted.settings.region} --snapshot-id ID\`, and re-run`;
  return amendPlan(verdict, { doubts: [doubt], warnings: [doubt] });
}

function listBinnedIds(snapshots: readonly BinnedSnapshot[]): string {
  return listIds(snapshots.map(({ snapshotId }) => ({ id: snapshotId })));
}

/** Plans as if the snapshot were restored. The volume's size comes from the PVC until the snapshot's is known. */
function planFromBinned(
  admitted: Admitted<VolumeRebindInput>,
  facts: RebindFacts,
  { snapshotId, volumeId, description }: BinnedSnapshot,
  now: number,
): Verdict<RebindPlanData> | null {
  const route = storageRoute(facts.cluster, facts.saved);
  if (facts.ec2Snapshots === null || route.kind !== 'ebs') return null;
  const { vantage } = facts.ec2Snapshots;
  const isOwn = admitted.input.snapshotId === undefined || volumeId === facts.ec2Volume?.volumeId;
  const candidate: SnapshotCandidate = {
    ...{ snapshotId, volumeId, description, state: 'completed', progressPercent: 100, storageTier: 'standard' },
    ...{ ownerAccountId: vantage.accountId, region: vantage.region, startedAt: null, completedAt: null },
    ...{ sizeGiB: 1, encrypted: false, kmsKeyId: null, tags: {}, clusters: [], veleroBackup: null },
    matches: [isOwn ? 'volume-id' : 'named'],
  };
  return decideEbs(admitted, { ...facts, fetched: { vantage, candidates: [candidate], missing: [] } }, route, now);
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
  const [best] = rankRestorePoints({ candidates, abandoned }, asOf ?? undefined);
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
    entry.until === lineage.recordedAt ? { ...entry, after: point.time } : entry,
  );
  return {
    ...work,
    source: { ...source, volume },
    dataFrom: point.time === epoch ? 'unknown' : point.time,
    ...(lineage && { lineage: { ...lineage, restoredFrom: point, abandoned } }),
  };
}
