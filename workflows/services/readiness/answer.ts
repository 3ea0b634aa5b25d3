import { joinFixes } from '../../../contracts/recovery/plan.ts';
import { formatTime } from '../../../lib/text.ts';
import type { PlanPreview } from '../../engine/preview-plan.ts';
import type { ReadResult } from '../../engine/retries.ts';
import { formatAge } from '../../shared/velero/coverage.ts';
import type { Remedy } from './commands.ts';
import {
  type GapAdvice,
  type Outcome,
  type Proof,
  provedForDays,
  type Question,
  type TargetReadiness,
} from './contract.ts';

/** The answer to one readiness question about one target. `next` is empty for `yes`. */
export interface Answer extends GapAdvice {
  readonly outcome: Outcome;
  /** Omits the target's name, so that targets with the same problem share one reason. */
  readonly detail: string;
  /** Instead of `command`, where one command serves all the targets that have this answer. */
  readonly remedy?: Remedy;
}

export interface AnsweredTarget extends Pick<TargetReadiness, 'kind' | 'name' | 'source' | 'ageSeconds' | 'provedAt'> {
  readonly answers: { readonly recoverable: Answer } & Readonly<
    Record<Exclude<Question, 'recoverable'>, Answer | null>
  >;
}

export const yes: Answer = { outcome: 'yes', detail: '', next: '' };

export function partly(detail: string, advice: string | GapAdvice): Answer {
  return { outcome: 'partly', detail, ...toAdvice(advice) };
}

export function no(detail: string, advice: string | GapAdvice, remedy?: Remedy): Answer {
  return { outcome: 'no', detail, ...toAdvice(advice), ...(remedy && { remedy }) };
}

export function unknown(detail: string, advice: string | GapAdvice): Answer {
  return { outcome: 'unknown', detail, ...toAdvice(advice) };
}

export function toAdvice(advice: string | GapAdvice): GapAdvice {
  return typeof advice === 'string' ? { next: advice } : advice;
}

export function adviseBackup(next = 'Start cluster-backup.'): GapAdvice {
  return { next, scenario: 'cluster-backup' };
}

/** Allows for the duration of a backup and for queued backups. */
const graceSeconds = 3_600;
const daySeconds = 86_400;

/** Whether a plan could be created. */
export function checkPlan(plan: ReadResult<PlanPreview>): Answer {
  if (plan.kind === 'silence') return unknown(`it could not be checked (${plan.because})`, plan.next);
  const { answer } = plan;
  switch (answer.kind) {
    case 'planned':
      return yes;
    case 'refused':
      return no(`its recovery would be refused (${answer.code}: ${answer.message})`, answer.next);
    case 'nothing-to-do':
      return unknown(`no plan was created (${answer.code}: ${answer.message})`, 'Start a dry run of its recovery.');
  }
}

/** Like the plan check, but an unmet non-blocking precondition gives `partly`. */
export function checkPlanAndPreconditions(plan: ReadResult<PlanPreview>): Answer {
  if (plan.kind === 'silence' || plan.answer.kind !== 'planned') return checkPlan(plan);
  const unmet = plan.answer.plan.preconditions.filter(({ met }) => !met);
  if (unmet.length === 0) return yes;
  const description = unmet.map(({ name, detail }) => `${name}: ${detail}`).join('; ');
  return partly(
    `its recovery plan has unmet conditions (${description})`,
    joinFixes(unmet) ?? 'Start a dry run of its recovery for details.',
  );
}

export interface FreshnessTargets {
  /** The scenario that the advice names. */
  readonly scenario: 'etcd-backup' | 'cluster-backup';
  /** The RPO target; null if the inventory has none. */
  readonly targetSeconds: number | null;
  /** The schedule's interval; null if `overdueSince` applies or there is no schedule. */
  readonly intervalSeconds: number | null;
  readonly overdueSince: string | null;
  readonly scheduled: boolean;
  /** Why no new backups are being taken, if that is known. */
  readonly stopped?: Pick<Answer, 'detail' | 'next' | 'command'> | undefined;
}

/** Whether the newest backup is recent enough. */
export function checkFreshness(ageSeconds: number | null, wanted: FreshnessTargets): Answer {
  const { scenario, targetSeconds, intervalSeconds, overdueSince, scheduled } = wanted;
  if (wanted.stopped !== undefined) return { outcome: 'no', ...wanted.stopped };
  if (ageSeconds === null)
    return unknown('the age of its newest copy is unknown', { scenario, next: `Start ${scenario}.` });
  const isEtcd = scenario === 'etcd-backup';
  const backUp = isEtcd ? 'back-up-etcd' : 'back-up';
  const old = `its newest copy is ${formatAge(ageSeconds)} old`;
  const again = {
    scenario,
    next: `Check the last run of ${scenario} (\`rekindle list --scenario ${scenario}\`), then start it.`,
  };
  if (intervalSeconds !== null && ageSeconds > intervalSeconds + graceSeconds) {
    return no(`${old}, but one is scheduled at least every ${formatAge(intervalSeconds)}`, again, backUp);
  }
  if (overdueSince !== null)
    return no(`${old}, and the next has been due since ${formatTime(overdueSince)}`, again, backUp);
  if (targetSeconds !== null && ageSeconds > targetSeconds) {
    const next = `Schedule ${scenario} more often, or correct \`targets.recoveryPointMinutes\` in the inventory.`;
    return no(
      `${old}, but the RPO target is ${formatAge(targetSeconds)}`,
      { scenario, next },
      scheduled || isEtcd ? undefined : 'schedule',
    );
  }
  if (!scheduled)
    return no(
      'no schedule covers it',
      { scenario, next: `Schedule ${scenario} in the inventory.` },
      isEtcd ? undefined : 'schedule',
    );
  return yes;
}

/** The time of the newest successful restore, or null. */
export function newestProof(proofs: readonly Proof[] | null, of: Pick<Proof, 'kind' | 'name'>): string | null {
  const times = (proofs ?? []).filter(({ kind, name }) => kind === of.kind && name === of.name).map(({ at }) => at);
  return times.toSorted().at(-1) ?? null;
}

/** Whether a restore succeeded recently. `now` is in milliseconds since the epoch. */
export function checkRecentRestore(provedAt: string | null, advice: GapAdvice, now: number): Answer {
  if (provedAt === null) return no('no successful restore is on record', advice);
  const ageSeconds = Math.max(0, Math.round((now - Date.parse(provedAt)) / 1000));
  if (ageSeconds <= provedForDays * daySeconds) return yes;
  return no(`its last successful restore was ${formatAge(ageSeconds)} ago`, advice);
}
