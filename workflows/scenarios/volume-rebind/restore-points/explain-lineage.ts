/**
 * Narrows the choice of a source to data that no rollback gave up and that fits the pod's other PVCs, for every kind of source alike.
 * Adds the record for later recoveries to the plan. Pure.
 */

import type { Admitted } from '../../../../contracts/recovery/input.ts';
import type { Verdict } from '../../../../contracts/recovery/plan.ts';
import { epoch, isAbandoned, listAbandonedAt, timeOf } from '../../../../contracts/restore-points/lineage.ts';
import type { AbandonedData, RestorePoint } from '../../../../contracts/restore-points/lineage-record.ts';
import { describePassedOver, listPassedOver } from '../../../../contracts/restore-points/select.ts';
import type { VolumeRebindInput } from '../contract.ts';
import { listExistingVolumes } from '../ebs/choose-volume.ts';
import type { RebindFacts, RebindPlanData } from '../model.ts';
import { amendPlan } from '../sources/offer.ts';
import { excludeAbandoned, extendAbandoned, findLineage } from './abandoned.ts';
import {
  excludeLaterPoints,
  excludePoints,
  findChosenPoint,
  findCurrentVolume,
  listIds,
  listPoints,
  listUsablePoints,
} from './restore-points.ts';
import { findGaps, listSiblingRounds, listSiblings, type Round, type Sibling } from './siblings.ts';

export function decideWithLineage(
  admitted: Admitted<VolumeRebindInput>,
  facts: RebindFacts,
  now: number,
  decideSource: (facts: RebindFacts) => Verdict<RebindPlanData>,
): Verdict<RebindPlanData> {
  const { input } = admitted;
  const known = findLineage(admitted, facts);
  const current = excludeAbandoned(facts, input, known.abandoned);
  const own = listUsablePoints(admitted, current);
  const siblings = listSiblings(admitted, facts, own);
  const rounds = findRounds(own, siblings);
  const isNamed = (input.snapshotId ?? input.backup) !== undefined;
  const newest = isNamed ? undefined : rounds[0]?.own;
  const verdict = decideSource(
    newest === undefined ? current : excludePoints(current, input, (point) => timeOf(point) > timeOf(newest)),
  );
  const points = listPoints(admitted, facts);
  const eligible = listPoints(admitted, excludeLaterPoints(facts, input));
  const applicable = listAbandonedAt(known.abandoned, input.asOf);
  if (verdict.kind !== 'proceed') {
    const hidden = eligible.filter((point) => isAbandoned(point, applicable));
    if (verdict.code !== 'no-snapshot' || hidden.length === 0) return verdict;
    const hint = `an earlier rollback abandoned the data in ${listIds(hidden)}; to restore it regardless, pass one as snapshotId or backup`;
    return { ...verdict, message: `${verdict.message}; ${hint}` };
  }

  const chosen = findChosenPoint(verdict.work, facts);
  const gaps = chosen === null ? [] : findGaps(chosen, siblings, rounds, input.asOf);
  const round = rounds.find((one) => one.own.id === chosen?.id);
  const abandoned = extendAbandoned(admitted, facts, known.abandoned, { work: verdict.work, chosen, now });
  const pending = chosen === null ? [] : siblings.filter(({ state }) => state !== 'restored');
  const { source } = verdict.work;
  const isUndeleted = source.kind === 'ebs-volume' && source.undelete === true;
  const lost = (isUndeleted ? siblings : pending).filter(({ state }) => state === 'lost');
  const recorded = applicable.filter((entry) => !known.presumed.includes(entry));
  const skipped = describeSkipped(facts, input, eligible, chosen, recorded);
  const presumed = (isNamed ? [] : eligible).filter(
    (point) =>
      chosen !== null &&
      timeOf(point) > timeOf(chosen) &&
      isAbandoned(point, applicable) &&
      !isAbandoned(point, recorded),
  );
  // The recovery of a restored sibling has asked already. So this reason is not part of the plan hash.
  const unpaired =
    isNamed || chosen === null || !siblings.some(({ state }) => state !== 'restored')
      ? []
      : describePassedOver(listPassedOver({ candidates: own }, chosen)).doubts;
  const doubts = [
    ...gaps,
    ...known.problems.map((problem) => ({
      key: 'unreadable',
      message: `${problem}, so data that a rollback abandoned may be restored`,
    })),
    ...(presumed.length === 0
      ? []
      : [
          {
            key: 'other-volume',
            message: `not used, although newer: ${listIds(presumed)}, taken of another volume while the PVC had ${findCurrentVolume(facts)}; to restore one regardless, pass it as snapshotId`,
          },
        ]),
    ...(known.isConfirmed ? [] : skipped).map((message) => ({
      key: 'unconfirmed',
      message: `${message}; only saved definitions record that rollback, so check that it was completed`,
    })),
  ];
  const work: RebindPlanData = {
    ...verdict.work,
    ...(doubts.length > 0 && { dataRisks: doubts.map(({ key }) => key) }),
    lineage: {
      recordedAt: new Date(now).toISOString(),
      restoredFrom: chosen,
      abandoned,
      pending: pending.map(({ claim, volume, state }) => ({ claim, volume, isLost: state === 'lost' })),
    },
    ...(lost.length > 0 && {
      lostSiblings: lost.map(({ claim, volume }) => ({
        claim,
        volume,
        snapshot: round?.others.get(claim)?.id ?? null,
      })),
    }),
  };
  const givenUp = (chosen?.time === epoch && source.kind === 'ebs-snapshot' ? [] : points).filter(
    (point) => isAbandoned(point, abandoned) && !isAbandoned(point, known.abandoned),
  );
  const warnings = [
    ...doubts.map(({ message }) => message),
    ...(known.isConfirmed ? skipped : []),
    ...unpaired,
    ...(round === undefined ? [] : [describeRound(round)]),
    ...(chosen !== null && isAbandoned(chosen, known.abandoned)
      ? [`${chosen.id} holds data that an earlier rollback abandoned`]
      : []),
    ...(known.abandoned.some(({ volume }) => volume === input.volumeId)
      ? [`${input.volumeId} holds data that an earlier rollback abandoned`]
      : []),
    ...(givenUp.length === 0
      ? []
      : [`the newer data in ${listIds(givenUp)} is abandoned: later recoveries use it only if it is named`]),
    ...[...lost, ...siblings.filter(({ isBinned }) => isBinned)].map(
      ({ claim }) => `PVC ${claim} of the same pod is lost too: the pod starts only after a volume-rebind of that PVC`,
    ),
  ];
  return amendPlan({ ...verdict, work }, { warnings, doubts: [...doubts.map(({ message }) => message), ...unpaired] });
}

/** Rounds that also cover the live siblings are preferred, because those may be rolled back next. */
function findRounds(own: readonly RestorePoint[], siblings: readonly Sibling[]): readonly Round[] {
  const required = siblings.filter(({ state }) => state !== 'live');
  const optional = siblings.filter(({ state, points }) => state === 'live' && points.length > 0);
  const complete = optional.length === 0 ? [] : listSiblingRounds(own, [...required, ...optional]);
  return complete.length > 0 || required.length === 0 ? complete : listSiblingRounds(own, required);
}

function describeRound({ own, others, skewMs }: Round): string {
  const members = [...others].map(([claim, { id }]) => `${id} of PVC ${claim}`).join(', ');
  return `${own.id} is in one round of snapshots with ${members}${skewMs < 1000 ? '' : `, taken up to ${Math.round(skewMs / 1000)} s apart`}`;
}

/** Abandoned data that would have been chosen otherwise. */
function describeSkipped(
  facts: RebindFacts,
  { volumeId }: VolumeRebindInput,
  points: readonly RestorePoint[],
  chosen: RestorePoint | null,
  abandoned: readonly AbandonedData[],
): string[] {
  const newer =
    chosen === null ? [] : points.filter((point) => timeOf(point) > timeOf(chosen) && isAbandoned(point, abandoned));
  const known = [...listExistingVolumes(facts), ...(facts.recycleBin?.volumes ?? [])];
  const volumes = (facts.cluster.volume === null ? known : [])
    .map((one) => one.volumeId)
    .filter((id) => id !== volumeId && abandoned.some(({ volume }) => volume === id));
  const ids = [...volumes, ...(newer.length > 0 ? [listIds(newer)] : [])];
  return ids.length === 0 ? [] : [`not used, because an earlier rollback abandoned their data: ${ids.join(', ')}`];
}
