/** What `asOf` adds to a plan or a refusal. Pure. */

import type { TimedPoint } from '../../../../contracts/restore-points/as-of.ts';
import {
  describeAsOf,
  describeLatePoint,
  isAtOrBefore,
  offerNextPoint,
  parseAsOf,
  refuseAsOf,
  selectAsOf,
  warnOfFutureAsOf,
} from '../../../../contracts/restore-points/as-of.ts';
import { listAbandonedAt, listEntries } from '../../../../contracts/restore-points/lineage.ts';
import { listEligible, listNextPoints } from '../../../../contracts/restore-points/select.ts';
import type { Code } from '../../../../errors/codes.ts';
import { formatTime } from '../../../../lib/text.ts';
import type { VolumeRebindInput } from '../contract.ts';
import type { Amendment } from '../draft.ts';
import { listOtherVolumes } from '../ebs/other-volumes.ts';
import { classifyLoss } from '../ebs/source-choice.ts';
import type { DataSource, RebindFacts, RebindPlanData, Refusal } from '../model.ts';
import { formatCommand } from '../options.ts';
import type { PvcLineage } from './list.ts';
import { listIds } from './list.ts';

/** Refusals that may only mean that every restore point is later than the time. */
const noSourceCodes: readonly Code[] = ['no-snapshot', 'snapshot-foreign-cluster', 'driver-unsupported'];

/** The restore points of every tool that were not abandoned at that time, and a note on those without a time. */
function listTimedPoints(
  lineage: PvcLineage,
  asOf: string,
): { readonly timed: readonly TimedPoint[]; readonly undated: readonly string[] } {
  const candidates = lineage.points.filter(({ isFailed, kind }) => !isFailed && kind !== 'unusable-copy');
  const all = listEligible({ candidates, abandoned: listAbandonedAt(listEntries(lineage), asOf) });
  const undated = all.filter(({ isUndated }) => isUndated);
  const note = `asOf cannot select ${listIds(undated)}: the time of the data is unknown; use snapshotId instead`;
  return {
    timed: all.filter(({ isUndated }) => !isUndated).map(({ id, time }) => ({ label: id, dataAt: time })),
    undated: undated.length === 0 ? [] : [note],
  };
}

/** Null unless `asOf` is the reason for the refusal with that code. */
export function refuseTooEarly(
  { asOf, namespace, pvc }: VolumeRebindInput,
  lineage: PvcLineage,
  code: Code,
): Refusal | null {
  if (asOf === undefined || !noSourceCodes.includes(code)) return null;
  const { timed, undated } = listTimedPoints(lineage, asOf);
  const selection = selectAsOf(timed, asOf);
  if (selection.chosen !== null || timed.length + undated.length === 0) return null;
  const refusal = refuseAsOf(selection, asOf, `PVC ${namespace}/${pvc}`);
  return { ...refusal, message: [refusal.message, ...undated].join('; ') };
}

export function explainAsOf(
  input: VolumeRebindInput,
  facts: RebindFacts,
  lineage: PvcLineage,
  { source, dataFrom }: RebindPlanData,
  now: number,
): Amendment & { readonly routine?: readonly string[] } {
  const { asOf } = input;
  if (asOf === undefined) return {};
  const { timed, undated } = listTimedPoints(lineage, asOf);
  const older = timed.filter(({ dataAt }) => Date.parse(dataAt ?? '') < Date.parse(dataFrom));
  const used = { label: labelOf(source), dataAt: dataFrom };
  const isLate = dataFrom !== 'unknown' && !isAtOrBefore(dataFrom, asOf);
  const shown = {
    ...selectAsOf([used, ...older], isLate ? dataFrom : asOf),
    next: selectAsOf(timed, isLate ? dataFrom : asOf).next,
  };
  const late = isLate ? [describeLatePoint(withBackupName(used.label, lineage), dataFrom)] : [];
  const [next] = listNextPoints({ ...lineage, candidates: lineage.points }, asOf);
  const offer =
    next &&
    offerNextPoint(
      { ...shown, next: { label: next.label ?? withBackupName(next.id, lineage), dataAt: next.time } },
      asOf,
    );
  const { doubts = [], warnings = [] } = describeReplacedData(input, facts, dataFrom);
  // A snapshot in the Recycle Bin has no time yet.
  const choice = `${dataFrom === 'unknown' ? 'outside the Recycle Bin, ' : ''}${describeAsOf(shown, asOf)}`;
  return {
    doubts: [...doubts, ...late],
    warnings: [choice, ...(offer ?? []), ...warnOfFutureAsOf(asOf, now), ...undated, ...warnings],
    routine: [choice, ...warnings],
  };
}

function withBackupName(label: string, { points }: PvcLineage): string {
  const backup = points.find(({ id }) => id === label)?.backup;
  return backup ? `${label} (backup ${backup})` : label;
}

export function labelOf(source: DataSource): string {
  switch (source.kind) {
    case 'tool-copy':
      return source.label;
    case 'csi-snapshot':
      return source.snapshot.snapshotHandle;
    case 'ebs-volume':
      return source.volumeId;
    case 'ebs-snapshot':
      return source.volume.snapshotId;
  }
}

/** Replacing data that may still exist always needs approval. */
function describeReplacedData(
  { cluster, namespace, pvc, asOf = '' }: VolumeRebindInput,
  facts: RebindFacts,
  dataFrom: string,
): Amendment {
  const { ec2Volume } = facts;
  const { volume } = facts.cluster;
  const loss = classifyLoss(ec2Volume, volume?.zone ?? null).kind;
  const isKnown = volume !== null || ec2Volume !== null;
  const existing = [
    ...(isKnown && loss !== 'lost' ? [ec2Volume?.volumeId ?? `PV ${volume?.name}`] : []),
    ...(loss === 'alive' ? [] : listOtherVolumes(facts, ec2Volume?.volumeId ?? null).map(({ volumeId }) => volumeId)),
  ];
  if (existing.length === 0) return {};
  const since = formatTime(dataFrom === 'unknown' ? parseAsOf(asOf) : dataFrom);
  const undo = ec2Volume && formatCommand({ cluster, namespace, pvc, volumeId: ec2Volume.volumeId, force: true });
  return {
    doubts: [`asOf discards the writes since ${since}; they remain only on ${existing.join(', ')}, which is kept`],
    warnings: loss === 'alive' ? [`to return to the replaced volume afterwards, run: ${undo}`] : [],
  };
}
