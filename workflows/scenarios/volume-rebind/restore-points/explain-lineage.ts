/** What a plan records for later recoveries, and what it says of abandoned data and the pod's other PVCs. Pure. */

import {
  describeUnconfirmed,
  describeUnusedVolume,
  epoch,
  getCertainTime,
  isAbandoned,
  listAbandonedAt,
  listEntries,
  recordRebind,
  recordRestore,
  timeOf,
} from '../../../../contracts/restore-points/lineage.ts';
import type { AbandonedData, Lineage, RestorePoint } from '../../../../contracts/restore-points/lineage-record.ts';
import { type Candidate, listPassedOver } from '../../../../contracts/restore-points/select.ts';
import { formatTime } from '../../../../lib/text.ts';
import type { VolumeRebindInput } from '../contract.ts';
import { type Amendment, checkRpo } from '../draft.ts';
import { listExistingVolumes } from '../ebs/choose-volume.ts';
import { freshSnapshotId } from '../ebs/move-zone.ts';
import type { RebindFacts, RebindPlanData, RebindPoint, RebindRequest } from '../model.ts';
import { findCurrentVolume } from '../storage.ts';
import type { PointChoice } from './choose.ts';
import type { PvcLineage } from './list.ts';
import { listIds } from './list.ts';
import { adviseOnRival, listRivals } from './rivals.ts';
import type { Round } from './siblings.ts';
import { findGaps } from './siblings.ts';

interface PlannedSource {
  readonly work: RebindPlanData;
  /** Null if the plan keeps the data of an existing volume. */
  readonly chosen: RebindPoint | null;
  /** Set if the PVC has had another volume since that one. */
  readonly former?: Candidate | undefined;
  readonly now: number;
}

export function explainLineage(
  request: RebindRequest,
  facts: RebindFacts,
  choice: PointChoice,
  plan: PlannedSource,
): Amendment {
  const { input } = request;
  const { points, siblings, rounds, problems } = choice;
  const { chosen, work } = plan;
  const { source } = work;
  const restored = chosen ?? plan.former ?? null;
  const isUndo = request.returnsWith !== undefined;
  const round = rounds.find(({ own }) => own.id === restored?.id);
  const pending =
    restored === null ? [] : siblings.filter(({ state, isInBatch }) => state !== 'restored' && !isInBatch);
  const isUndeleted = source.kind === 'ebs-volume' && source.undelete === true;
  const lost = (isUndeleted ? siblings : pending).filter(({ state }) => state === 'lost');
  const recorded = listAbandonedAt(listEntries(choice), input.asOf).filter((entry) => !choice.presumed.includes(entry));
  const rivals = listRivals(request, facts, { points, abandoned: recorded }, plan);
  const lineage = recordLineage(input, facts, choice, plan, rivals);
  const newer = (
    chosen === null ? [] : listPassedOver({ ...choice, candidates: points }, chosen, choice.policy)
  ).flatMap(({ point, cause }) => (cause === 'abandoned' ? point : []));
  const skipped = describeSkipped(
    facts,
    input,
    newer.filter((one) => isAbandoned(one, recorded)),
    recorded,
  );
  // Without a record, a Released PV may be one that was replaced by the volume of these snapshots.
  const isReleased = chosen === null && facts.cluster.claim === null && input.volumeId === undefined;
  const used = facts.cluster.volume === null ? findUsedVolume(facts, work) : undefined;
  const isOfLater = (one: RestorePoint): boolean =>
    one.volume !== null && one.volume !== used?.volumeId && timeOf(one) > Date.parse(used?.createdAt ?? '');
  const others = isReleased ? points.filter((one) => isAbandoned(one, choice.presumed) || isOfLater(one)) : newer;
  const presumed = chosen?.isNamed ? [] : others.filter((one) => !isAbandoned(one, recorded));
  const isNamed = input.volumeId !== undefined || chosen?.isNamed;
  const needsRecord =
    skipped.length > 0 || (!isNamed && hasData(listAbandonedAt(choice.unconfirmed ?? [], input.asOf), points, facts));
  const risks = [
    ...(isNamed ? [] : rivals).map((one) => ({
      key: 'rival-volume',
      message: adviseOnRival(one),
    })),
    ...(restored === null ? [] : findGaps(restored, siblings, rounds, input.asOf)),
    ...(facts.replacedPv === undefined
      ? []
      : [
          {
            key: 'replaced-pv',
            message: `Released PV ${facts.replacedPv.name} is not used, because a recovery seems to have replaced it; to bind it regardless, pass its volume as volumeId`,
          },
        ]),
    ...(isNamed ? [] : (choice.unused ?? [])).map((one) => ({
      key: 'unused-volume',
      message: describeUnusedVolume(one),
    })),
    ...problems.map((problem) => ({
      key: 'unreadable',
      message: `${problem}, so data that a rollback abandoned may be restored`,
    })),
    ...(presumed.length === 0
      ? []
      : [
          {
            key: 'other-volume',
            message: `not used, although newer: ${listIds(presumed)}, taken of another volume while the PVC had ${used?.volumeId ?? findCurrentVolume(facts)}; to restore one regardless, pass it as snapshotId${isReleased ? ', with force' : ''}`,
          },
        ]),
    ...(needsRecord ? describeUnconfirmed(choice, points) : []).map((message) => ({
      key: 'unconfirmed',
      message,
    })),
  ];
  const doubts = risks.map(({ message }) => message);
  const givenUp = (chosen?.time === epoch && source.kind === 'ebs-snapshot' ? [] : points).filter(
    (point) => isAbandoned(point, lineage.abandoned) && !isAbandoned(point, choice.abandoned),
  );
  const isRollback = givenUp.length > 0 || (input.force && !('fresh' in source));
  const lostSiblings = lost.map(({ claim, volume }) => ({
    claim,
    volume,
    snapshot: round?.others.get(claim)?.id ?? null,
  }));
  return {
    ...assumeWorstLoss(request, listAbandonedAt(choice.unconfirmed ?? [], input.asOf), plan),
    doubts,
    work: {
      lineage: {
        ...lineage,
        pending: pending.map(({ claim, volume, state }) => ({ claim, volume, isLost: state === 'lost' })),
      },
      ...(risks.length > 0 && { dataRisks: risks.map(({ key }) => key) }),
      ...(lost.length > 0 && { lostSiblings }),
      ...(request.settings.hasOffsiteCopies && isRollback && { marksCopies: true }),
    },
    warnings: [
      ...doubts,
      ...skipped,
      ...(round === undefined || chosen === null ? [] : [describeRound(round)]),
      ...(chosen !== null && isAbandoned(chosen, choice.abandoned)
        ? [`${chosen.id} holds data that an earlier rollback abandoned`]
        : []),
      ...(!isUndo && choice.abandoned.some(({ volume }) => volume === input.volumeId)
        ? [`${input.volumeId} holds data that an earlier rollback abandoned`]
        : []),
      ...(givenUp.length === 0 || isUndo
        ? []
        : [`the newer data in ${listIds(givenUp)} is abandoned: later recoveries use it only if it is named`]),
      ...[...lost, ...siblings.filter(({ isBinned }) => isBinned)].map(
        ({ claim }) =>
          `PVC ${claim} of the same pod is lost too: the pod starts only after a volume-rebind of that PVC`,
      ),
    ],
  };
}

function assumeWorstLoss(
  { settings }: RebindRequest,
  unconfirmed: readonly AbandonedData[],
  { work: { source, dataFrom }, chosen, now }: PlannedSource,
): Amendment {
  const used = source.kind === 'ebs-volume' ? source.volumeId : (chosen?.volume ?? null);
  const time = dataFrom === 'now' ? new Date(now).toISOString() : dataFrom;
  const since = getCertainTime({ volume: used, time }, unconfirmed);
  if (since === time) return {};
  const lost = since === epoch ? 'the writes to the previous volume' : `all writes since ${formatTime(since)}`;
  const recoveryPoint = {
    seconds: since === epoch ? null : Math.round((now - Date.parse(since)) / 1000),
    basis: `no report confirms that the PVC has used ${used}; if it has not, ${lost} are lost`,
  };
  return { recoveryPoint, conditions: [checkRpo(recoveryPoint, settings.targets.recoveryPointSeconds)] };
}

/** It need not be the newest: a policy also snapshots the unused volume of an interrupted recovery. */
function hasData(entries: readonly AbandonedData[], points: readonly RestorePoint[], facts: RebindFacts): boolean {
  const intact = [
    ...(facts.cluster.otherPvs ?? []).map(({ volume }) => volume),
    ...(facts.recycleBin?.volumes ?? []).map(({ volumeId }) => volumeId),
  ];
  return entries.some(({ volume }) => intact.includes(volume)) || points.some((one) => isAbandoned(one, entries));
}

function findUsedVolume(
  facts: RebindFacts,
  { source }: Pick<RebindPlanData, 'source'>,
): { readonly volumeId: string; readonly createdAt: string | null } | undefined {
  const known = [...listExistingVolumes(facts), ...(facts.recycleBin?.volumes ?? [])];
  return known.find(({ volumeId }) => source.kind === 'ebs-volume' && volumeId === source.volumeId);
}

function recordLineage(
  { volumeId: named }: VolumeRebindInput,
  facts: RebindFacts,
  history: PvcLineage,
  { work: { source }, chosen, former, now }: PlannedSource,
  rivals: readonly Candidate[],
): Lineage {
  const { points, abandoned, presumed, unconfirmed = [] } = history;
  const earlier = listEntries(history);
  const until = new Date(now).toISOString();
  const current = findCurrentVolume(facts);
  if (source.kind === 'ebs-volume') {
    const { volumeId } = source;
    const createdAt = findUsedVolume(facts, { source })?.createdAt;
    const returnedTo = former?.isUndated ? undefined : former?.time;
    const newer = points.filter(
      (one) => timeOf(one) > Date.parse(returnedTo ?? createdAt ?? epoch) && !isAbandoned(one, abandoned),
    );
    const replaced = named === undefined ? [] : [current, ...(former ? newer : []).map(({ volume }) => volume)];
    // The volume may never have left service.
    const doubtful = [...presumed, ...unconfirmed].filter(({ volume }) => volume === volumeId);
    const record = recordRebind(
      earlier.filter((entry) => !doubtful.includes(entry)),
      volumeId,
      [...replaced, ...rivals.map(({ volume }) => volume)],
      { after: returnedTo ?? ((named === undefined && createdAt) || epoch), until, createdAt },
    );
    return { ...record, ...(returnedTo && { returnedTo }) };
  }
  const point = chosen ?? { id: freshSnapshotId, volume: current, time: until, backup: null };
  const newer = points.filter((one) => timeOf(one) > timeOf(point) && !isAbandoned(one, abandoned));
  const volumes = [
    ...newer.map(({ volume }) => volume ?? current ?? 'unknown'),
    ...(current === null ? [] : [current]),
    ...rivals.flatMap(({ volume }) => volume ?? []),
    // A later recovery must not undelete a volume that this one has replaced.
    ...(facts.recycleBin?.volumes ?? []).map(({ volumeId }) => volumeId),
  ];
  return recordRestore(earlier, { ...point, id: chosen?.label ?? point.id }, volumes, until);
}

function describeRound({ own, others, skewMs }: Round): string {
  const members = [...others].map(([claim, { id }]) => `${id} of PVC ${claim}`).join(', ');
  return `${own.id} is in one round of snapshots with ${members}${skewMs < 1000 ? '' : `, taken up to ${Math.round(skewMs / 1000)} s apart`}`;
}

/** Abandoned data that would have been chosen otherwise. */
function describeSkipped(
  facts: RebindFacts,
  { volumeId }: VolumeRebindInput,
  newer: readonly RestorePoint[],
  abandoned: readonly AbandonedData[],
): string[] {
  const known = [...listExistingVolumes(facts), ...(facts.recycleBin?.volumes ?? [])];
  const volumes = (facts.cluster.volume === null ? known : [])
    .map((one) => one.volumeId)
    .filter((id) => id !== volumeId && abandoned.some(({ volume }) => volume === id));
  const ids = [...volumes, ...(newer.length > 0 ? [listIds(newer)] : [])];
  return ids.length === 0 ? [] : [`not used, because an earlier rollback abandoned their data: ${ids.join(', ')}`];
}
