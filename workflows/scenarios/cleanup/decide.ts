/** Chooses the leftovers that may go. Pure. */

import type { FindInput, Leftover, LeftoverRef, LeftoverSurvey } from '../../../activities/leftovers/contract.ts';
import { listOwnNames } from '../../../contracts/cluster-tags.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { PlanDraft, Verdict } from '../../../contracts/recovery/plan.ts';
import { duration, formatList, formatTime, plural } from '../../../lib/text.ts';
import type { FoundPoint } from '../../shared/restore-points/found-point.ts';
import type { CleanupInput } from './contract.ts';

const daySeconds = 86_400;
const defaultAgeSeconds = 7 * daySeconds;
/** Of one run, so that the plan can name each. */
const maxLeftovers = 200;

export interface CleanupFacts extends LeftoverSurvey {
  readonly points: readonly FoundPoint[];
}

export interface CleanupPlanData {
  readonly place: Omit<FindInput, 'namespaces'>;
  readonly leftovers: readonly LeftoverRef[];
  /** The notes of the result. */
  readonly kept: readonly string[];
}

export function getPvcPath({ namespace, pvc }: LeftoverRef): string {
  return `${namespace}/${pvc}`;
}

export function getPlace({ input: { cluster }, settings }: Admitted<CleanupInput>): CleanupPlanData['place'] {
  return {
    cluster,
    region: settings.region,
    bucket: settings.artefactBucket,
    ownNames: listOwnNames(cluster, settings),
  };
}

export function decide(admitted: Admitted<CleanupInput>, facts: CleanupFacts, now: number): Verdict<CleanupPlanData> {
  const { cluster, olderThanSeconds = defaultAgeSeconds, dryRun } = admitted.input;
  const due: Leftover[] = [];
  const reasons = facts.unread.length === 0 ? [] : [`Skipped reports: ${formatList(facts.unread, 3)}`];
  for (const one of facts.leftovers) {
    const reason =
      explainKeeping(one, facts, olderThanSeconds, now) ?? (due.length < maxLeftovers ? null : 'the next run takes it');
    if (reason === null) due.push(one);
    else reasons.push(`Kept ${describeLeftover(one, now)}: ${reason}`);
  }
  const kept = reasons.slice(0, maxLeftovers);
  if (reasons.length > kept.length)
    kept.push(`Kept ${reasons.length - kept.length} more. Select a namespace to list them`);
  const found = `finished recoveries have left ${plural(facts.leftovers.length, 'item')} in ${cluster}`;
  if (due.length === 0) {
    const message = facts.leftovers.length === 0 ? found : `${found}, but none can be deleted yet`;
    return { kind: 'nothing-to-do', code: 'nothing-to-clean-up', message, notes: kept };
  }
  const work = {
    place: getPlace(admitted),
    leftovers: due.map(({ kind, id, namespace, pvc }) => ({ kind, id, namespace, pvc })),
    kept,
  };
  return {
    kind: 'proceed',
    reason: found,
    work,
    draft: draftPlan(work, due, facts.mayDelete || dryRun, facts, now),
  };
}

export function identifyPlan({ place, leftovers }: CleanupPlanData, facts: CleanupFacts): unknown {
  const unsaved = new Map(facts.leftovers.map(({ id, unsavedSince = 'saved' }) => [id, unsavedSince]));
  const { cluster, region, bucket } = place;
  return { place: { cluster, region, bucket }, leftovers, losses: leftovers.map(({ id }) => unsaved.get(id)) };
}

function explainKeeping(one: Leftover, { points }: CleanupFacts, ageSeconds: number, now: number): string | null {
  if (one.kind === 'exclusion') return one.denial ?? null;
  if (one.obstacle !== undefined) return one.obstacle;
  if (now - Date.parse(one.leftAt) < ageSeconds * 1000) return `it is younger than ${formatAge(ageSeconds)}`;
  if (!points.some((point) => isBackupSinceRecovery(point, one)))
    return 'the PVC has no usable backup since its recovery';
  return one.denial ?? null;
}

/** The PVC's name is not enough: a later snapshot of an old volume has it too, and so has another cluster's backup. A later copy has old data. */
function isBackupSinceRecovery(point: FoundPoint, leftover: Leftover): boolean {
  const { claim, usable, certain, isCopy, ofVolume, isOwn, takenAt } = point;
  if (claim !== getPvcPath(leftover) || !(ofVolume || isOwn)) return false;
  return usable && certain && !isCopy && Date.parse(takenAt ?? '') > Date.parse(leftover.recoveredAt);
}

function formatAge(seconds: number): string {
  return seconds < 2 * daySeconds ? duration(seconds) : `${Math.floor(seconds / daySeconds)} days`;
}

function describeLeftover(one: Leftover, now: number): string {
  const { kind, id, pvs, sizeGiB, leftAt } = one;
  const names = {
    volume: `volume ${id}${pvs.length === 0 ? '' : ` with PV ${formatList(pvs)}`}`,
    snapshot: `snapshot ${id}`,
    policy: 'reclaim policy Retain',
    exclusion: `backup exclusion of PV ${formatList(pvs)}`,
  };
  const size = sizeGiB === undefined ? '' : `${sizeGiB} GiB, `;
  return `${names[kind]} of ${getPvcPath(one)} (${size}${formatAge((now - Date.parse(leftAt)) / 1000)} old)`;
}

function draftPlan(
  { place: { cluster }, kept }: CleanupPlanData,
  due: readonly Leftover[],
  mayProceed: boolean,
  { mayDelete }: CleanupFacts,
  now: number,
): PlanDraft {
  const sizeGiB = due.reduce((sum, one) => sum + (one.sizeGiB ?? 0), 0);
  const losses = due.flatMap(({ id, unsavedSince }) => {
    if (unsavedSince === undefined) return [];
    return unsavedSince === null
      ? `all data on ${id}, which no other snapshot has`
      : `any writes to ${id} after ${formatTime(unsavedSince)}, which no other snapshot has`;
  });
  const unverified = [...new Set(due.filter(({ isUnverified }) => isUnverified).map(getPvcPath))];
  return {
    summary: `Remove ${plural(due.length, 'leftover')} of ${sizeGiB} GiB`,
    items: due.map((one) => describeLeftover(one, now)),
    recoveryPoint: { seconds: 0, basis: 'no volume in use is changed', losses },
    preconditions: [
      {
        name: 'the worker may delete leftovers',
        problem: 'the worker may not delete leftovers',
        blocking: !mayProceed,
        met: mayDelete,
        detail: `the feature \`cleanup\` is ${mayDelete ? '' : 'not '}granted`,
        fix: `Apply the output of \`rekindle rbac -c ${cluster} --features cleanup\`, and set \`Cleanup=true\` on the stack of the cluster.`,
      },
    ],
    warnings: [
      ...(unverified.length === 0
        ? []
        : [`The last recovery of ${formatList(unverified)} was partial. Check its data first`]),
      ...kept,
    ],
    approvalBecause: 'deleted data cannot be recovered',
  };
}
