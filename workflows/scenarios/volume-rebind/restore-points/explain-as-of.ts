/** The `asOf` option: restores the PVC's data as it was at a point in time. Pure. */

import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { Verdict } from '../../../contracts/recovery/plan.ts';
import {
  describeAsOf,
  parseAsOf,
  refuseAsOf,
  selectAsOf,
  type TimedPoint,
  warnOfFutureAsOf,
} from '../../../contracts/restore-points/as-of.ts';
import { isAbandoned, listAbandonedAt } from '../../../contracts/restore-points/lineage.ts';
import type { Code } from '../../../errors/codes.ts';
import { formatTime } from '../../../lib/text.ts';
import { refuse } from '../../engine/scenario.ts';
import type { VolumeRebindInput } from './contract.ts';
import { listOtherVolumes } from './ebs/other-volumes.ts';
import { classifyLoss } from './ebs/source-choice.ts';
import { findLineage } from './lineage/abandoned.ts';
import { listIds, listOwnEbsSnapshots, listPoints, listUndatedIds } from './lineage/restore-points.ts';
import type { RebindFacts, RebindPlanData } from './model.ts';
import { formatCommand } from './options.ts';
import { amendPlan, labelOf, type Proceeding } from './sources/offer.ts';

/** Refusals that may only mean that every restore point is later than the time. */
const noSourceCodes: readonly Code[] = ['no-snapshot', 'snapshot-foreign-cluster', 'driver-unsupported'];

/** `decideRestore` makes the plan. It ignores restore points after the time (`excludeAbandoned`). */
export function decideAsOf(
  admitted: Admitted<VolumeRebindInput>,
  facts: RebindFacts,
  { asOf, now }: { readonly asOf: string; readonly now: number },
  decideRestore: (admitted: Admitted<VolumeRebindInput>) => Verdict<RebindPlanData>,
): Verdict<RebindPlanData> {
  const { input } = admitted;
  const named = (['snapshotId', 'volumeId', 'backup'] as const).find((name) => input[name] !== undefined);
  if (named !== undefined) {
    const next = `Omit ${named} to select the data by time, or omit asOf to use ${input[named]}.`;
    return refuse('invalid-input', `asOf: cannot be combined with ${named}, because both select the data`, next);
  }
  // The current data is given up, as with `force`. The mandatory approval takes the place of that option.
  const verdict = decideRestore({ ...admitted, input: { ...input, force: true, prefer: input.prefer ?? 'newest' } });
  const { points, undated } = listCandidates(admitted, facts);
  const selection = selectAsOf(points, asOf);
  if (verdict.kind !== 'proceed') {
    const hasPoints = selection.next !== null || undated.length > 0;
    if (selection.chosen !== null || !hasPoints || !noSourceCodes.includes(verdict.code)) return verdict;
    const refusal = refuseAsOf(selection, asOf, `PVC ${input.namespace}/${input.pvc}`);
    return { ...refusal, message: [refusal.message, ...undated].join('; ') };
  }
  const { source, dataFrom } = verdict.work;
  const used = { label: labelOf(source), dataAt: dataFrom };
  const older = points.filter(({ dataAt }) => Date.parse(dataAt ?? '') < Date.parse(dataFrom));
  const shown = { ...selectAsOf([used, ...older], asOf), next: selection.next };
  const { chosen: newest } = selection;
  const skipped =
    newest !== null && Date.parse(newest.dataAt) > Date.parse(dataFrom)
      ? [
          `${newest.label} (${formatTime(newest.dataAt)}) is closer to asOf than ${used.label}, but is not used: it is not ready, may belong to another PVC, does not match the pod's other PVCs, or is slower to restore`,
        ]
      : [];
  const replaced = describeReplacedData(input, facts, verdict);
  return amendPlan(verdict, {
    doubts: [...replaced.doubts, ...skipped],
    warnings: [
      // A snapshot in the Recycle Bin has no time yet.
      `${dataFrom === 'unknown' ? 'outside the Recycle Bin, ' : ''}${describeAsOf(shown, asOf)}`,
      ...warnOfFutureAsOf(asOf, now),
      ...skipped,
      ...undated,
      ...replaced.warnings,
    ],
  });
}

/** The restore points of every tool that were not abandoned at that time, and a note on those without a time. */
function listCandidates(
  admitted: Admitted<VolumeRebindInput>,
  facts: RebindFacts,
): { readonly points: readonly TimedPoint[]; readonly undated: readonly string[] } {
  const abandoned = listAbandonedAt(findLineage(admitted, facts).abandoned, admitted.input.asOf);
  const failed = new Set([
    ...listOwnEbsSnapshots(admitted, facts).flatMap(({ state, snapshotId }) => (state === 'error' ? snapshotId : [])),
    ...facts.clusterSnapshots.snapshots.flatMap(({ content }) =>
      content.error === null || facts.ec2Snapshots !== null ? [] : (content.snapshotHandle ?? content.name),
    ),
  ]);
  const undatedIds = listUndatedIds(facts);
  const all = listPoints(admitted, facts).filter((point) => !failed.has(point.id) && !isAbandoned(point, abandoned));
  const undated = all.filter(({ id }) => undatedIds.has(id));
  return {
    points: all.filter(({ id }) => !undatedIds.has(id)).map(({ id, time }) => ({ label: id, dataAt: time })),
    undated:
      undated.length === 0
        ? []
        : [`asOf cannot select ${listIds(undated)}: the time of the data is unknown; use snapshotId instead`],
  };
}

/** Replacing data that may still exist always needs approval. */
function describeReplacedData(
  { cluster, namespace, pvc, asOf = '' }: VolumeRebindInput,
  facts: RebindFacts,
  { work }: Proceeding,
): { readonly doubts: readonly string[]; readonly warnings: readonly string[] } {
  const { ec2Volume } = facts;
  const { volume } = facts.cluster;
  const loss = classifyLoss(ec2Volume, volume?.zone ?? null).kind;
  const isKnown = volume !== null || ec2Volume !== null;
  const existing = [
    ...(isKnown && loss !== 'lost' ? [ec2Volume?.volumeId ?? `PV ${volume?.name}`] : []),
    ...(loss === 'alive' ? [] : listOtherVolumes(facts, ec2Volume?.volumeId ?? null).map(({ volumeId }) => volumeId)),
  ];
  if (existing.length === 0) return { doubts: [], warnings: [] };
  const since = formatTime(work.dataFrom === 'unknown' ? parseAsOf(asOf) : work.dataFrom);
  const undo = ec2Volume && formatCommand({ cluster, namespace, pvc, volumeId: ec2Volume.volumeId, force: true });
  return {
    doubts: [`asOf discards the writes since ${since}; they remain only on ${existing.join(', ')}, which is kept`],
    warnings: loss === 'alive' ? [`to return to the replaced volume afterwards, run: ${undo}`] : [],
  };
}
