/** Chooses the leftovers that may go. Pure. */

import type { FindInput, Leftover, LeftoverRef, LeftoverSurvey } from '../../../activities/leftovers/contract.ts';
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

export function decide(
  { input, settings }: Admitted<CleanupInput>,
  facts: CleanupFacts,
  now: number,
): Verdict<CleanupPlanData> {
  const { cluster, olderThanSeconds = defaultAgeSeconds } = input;
  const due: Leftover[] = [];
  const reasons = facts.unread.length === 0 ? [] : [`Skipped reports: ${formatList(facts.unread, 3)}`];
  for (const one of facts.leftovers) {
    const reason =
      explainKeeping(one, facts, olderThanSeconds, now) ?? (due.length < maxLeftovers ? null : 'the next run takes it');
    if (reason === null) due.push(one);
    else reasons.push(`Kept ${describeLeftover(one, now)}: ${reason}`);
  }
  const kept = reasons.slice(0, maxLeftovers);
  const found = `finished recoveries have left ${plural(facts.leftovers.length, 'item')} in ${cluster}`;
  if (due.length === 0) return { kind: 'nothing-to-do', code: 'nothing-to-clean-up', message: found, notes: kept };
  const work = {
    place: { cluster, region: settings.region, bucket: settings.artefactBucket },
    leftovers: due.map(({ kind, id, namespace, pvc }) => ({ kind, id, namespace, pvc })),
    kept,
  };
  return {
    kind: 'proceed',
    reason: found,
    work,
    draft: draftPlan(work, due, facts.mayDelete || input.dryRun, facts, now),
  };
}

export function identifyPlan({ place, leftovers }: CleanupPlanData, facts: CleanupFacts): unknown {
  const unsaved = new Map(facts.leftovers.map(({ id, unsavedSince = 'saved' }) => [id, unsavedSince]));
  return { place, leftovers, losses: leftovers.map(({ id }) => unsaved.get(id)) };
}

function explainKeeping(one: Leftover, { points }: CleanupFacts, ageSeconds: number, now: number): string | null {
  if (one.kind === 'exclusion') return null;
  if (one.obstacle !== undefined) return one.obstacle;
  if (now - Date.parse(one.leftAt) < ageSeconds * 1000) return `it is younger than ${formatAge(ageSeconds)}`;
  // A later snapshot of an old volume still has the PVC's tags, and a later copy has old data.
  const isGood = ({ claim, usable, certain, isCopy, ofVolume = true, takenAt }: FoundPoint): boolean =>
    claim === getPvcPath(one) &&
    usable &&
    certain &&
    !isCopy &&
    ofVolume &&
    Date.parse(takenAt ?? '') > Date.parse(one.recoveredAt);
  return points.some(isGood) ? null : 'the PVC has no usable backup since its recovery';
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
