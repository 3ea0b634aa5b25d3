import type { CauseCode } from '../../../contracts/protection/causes.ts';
import { deadlines } from '../../../contracts/protection/deadlines.ts';
import { describePrecondition, joinFixes } from '../../../contracts/recovery/plan.ts';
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
  questions,
  type TargetReadiness,
} from './contract.ts';

/** The source of a `Finding`. Answers with the same code and subject become one finding. */
export interface Cause {
  readonly code: CauseCode;
  readonly subject: string;
  readonly summary: string;
  /** Default: as the code says. */
  readonly urgent?: boolean;
  /** If another answer shows why the namespace's backups have stopped, that is the cause instead. */
  readonly isSymptom?: true;
}

/** The answer to one readiness question about one target. `next` is empty for `yes`. */
export interface Answer extends GapAdvice {
  readonly outcome: Outcome;
  /** Omits the target's name, so that targets with the same problem share one reason. */
  readonly detail: string;
  /** Instead of `command`, where one command serves all the targets that have this answer. */
  readonly remedy?: Remedy;
  /** Absent if nothing has failed: the answer is yes, is about a missing drill, or waits for work in progress. */
  readonly cause?: Cause;
}

export interface QuestionAnswer {
  readonly question: Question;
  readonly answer: Answer;
}

/** The newest data of a target that can be restored. */
export interface LastGood {
  readonly at: string | null;
  /** The Velero backup that it expires with. */
  readonly backup?: string | undefined;
}

export interface AnsweredTarget extends Pick<TargetReadiness, 'kind' | 'name' | 'source' | 'ageSeconds' | 'provedAt'> {
  readonly answers: { readonly recoverable: Answer } & Readonly<
    Record<Exclude<Question, 'recoverable'>, Answer | null>
  >;
  /** Further problems, so that no answer hides another. */
  readonly further?: readonly QuestionAnswer[];
  /** Null if it has no such data. Absent if that is unknown, or if its first backup is not due yet. */
  readonly lastGood?: LastGood | null | undefined;
  readonly missesRpo?: boolean;
}

export function listAnswers({ answers, further = [] }: AnsweredTarget): QuestionAnswer[] {
  const first = questions.flatMap((question) => {
    const answer = answers[question];
    return answer === null ? [] : { question, answer };
  });
  return [...first, ...further];
}

export function about(question: Question, answers: readonly Answer[]): QuestionAnswer[] {
  return answers.flatMap((answer) => (answer.outcome === 'yes' ? [] : { question, answer }));
}

export function withCause(answer: Answer, code: CauseCode, summary: string, more: Partial<Cause> = {}): Answer {
  return { ...answer, cause: { code, subject: '', summary, ...more } };
}

/** A problem whose summary is also its detail. */
export function problem(outcome: Exclude<Outcome, 'yes'>, cause: Cause, advice: GapAdvice): Answer {
  return { outcome, detail: cause.summary, ...advice, cause };
}

export function adviseCommand(purpose: string, command: string): GapAdvice {
  return { next: `${purpose} with \`${command}\`.`, command };
}

/** A restore that fails with one of these fails because of Velero, which has its own checks. */
const veleroCodes = /^(velero-(down|silent|not-installed|plugin-missing)|backup-location-unusable)\b/;
const accessCodes = /^(forbidden|unauthenticated)\b/;

export function isVeleroFailure(code: string): boolean {
  return veleroCodes.test(code);
}

/** The answer after a failed read. `what` is a clause such as `the backups could not be read`. */
export function unread(what: string, { because, next }: { readonly because: string; readonly next: string }): Answer {
  const answer = unknown(`${what} (${because})`, { next, command: 'rekindle doctor' });
  if (accessCodes.test(because)) return withCause(answer, 'access-denied', `the worker was denied access (${because})`);
  const symptom = isVeleroFailure(because) ? { isSymptom: true as const } : {};
  return withCause(answer, 'check-incomplete', `the check is incomplete (${because})`, symptom);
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

export function adviseBackup(next = 'Run `rekindle start cluster-backup`.'): GapAdvice {
  return { next, scenario: 'cluster-backup' };
}

/** Allows for the duration of a backup and for queued backups. */
const graceSeconds = deadlines.start;
const daySeconds = 86_400;

/** Whether a plan could be created. */
export function checkPlan(plan: ReadResult<PlanPreview>): Answer {
  if (plan.kind === 'silence') return unread('it could not be checked', plan);
  const { answer } = plan;
  if (answer.kind === 'planned') return yes;
  const reason = `${answer.code}: ${answer.message}`;
  switch (answer.kind) {
    case 'refused':
      return withCause(
        no(`its recovery would be refused (${reason})`, answer.next),
        'restore-refused',
        `a recovery would be refused (${reason})`,
        { subject: answer.code, ...(isVeleroFailure(answer.code) && { isSymptom: true }) },
      );
    case 'nothing-to-do':
      return unread('no plan was created', { because: reason, next: 'Start a dry run of its recovery.' });
  }
}

/** Like the plan check, but an unmet non-blocking precondition gives `partly`, unless `ignored` has its name. */
export function checkPlanAndPreconditions(plan: ReadResult<PlanPreview>, ignored: readonly string[] = []): Answer {
  if (plan.kind === 'silence' || plan.answer.kind !== 'planned') return checkPlan(plan);
  const unmet = plan.answer.plan.preconditions.filter(({ name, met }) => !met && !ignored.includes(name));
  if (unmet.length === 0) return yes;
  const description = unmet.map(describePrecondition).join('; ');
  const next = joinFixes(unmet) ?? 'Start a dry run of its recovery for details.';
  return incomplete('preconditions', `its recovery plan has unmet conditions (${description})`, next);
}

/** A restore would run, but not bring everything back. */
export function incomplete(subject: string, detail: string, advice: string | GapAdvice): Answer {
  return withCause(partly(detail, advice), 'restore-incomplete', `a restore would be incomplete: ${detail}`, {
    subject,
  });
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
  /** Takes a backup now. Default: a remedy for all targets. */
  readonly command?: string | undefined;
}

/** Whether the newest backup is recent enough. */
export function checkFreshness(ageSeconds: number | null, wanted: FreshnessTargets): Answer {
  const { scenario, targetSeconds, intervalSeconds, overdueSince, scheduled, command } = wanted;
  const isEtcd = scenario === 'etcd-backup';
  if (ageSeconds === null)
    return withCause(
      unknown('the age of its newest copy is unknown', { scenario, next: `Start ${scenario}.` }),
      isEtcd ? 'etcd-snapshot-unusable' : 'check-incomplete',
      isEtcd ? 'no etcd snapshot was found' : 'the age of a backup is unknown',
    );
  const old = `its newest copy is ${formatAge(ageSeconds)} old`;
  const late = (code: CauseCode, summary: string, detail: string, next: string): Answer => {
    const remedy = isEtcd ? 'back-up-etcd' : scheduled ? 'back-up' : 'schedule';
    const answer = command ? no(detail, { scenario, next, command }) : no(detail, { scenario, next }, remedy);
    return isEtcd
      ? withCause(answer, 'etcd-snapshot-late', `the newest etcd snapshot is ${formatAge(ageSeconds)} old`)
      : withCause(answer, code, summary, { isSymptom: true });
  };
  const overdue = (since: string): Answer =>
    late(
      'backup-overdue',
      'a scheduled backup is overdue',
      `${old}, ${since}`,
      `Check the last run of ${scenario} (\`rekindle list --scenario ${scenario}\`), then start it.`,
    );
  if (intervalSeconds !== null && ageSeconds > intervalSeconds + graceSeconds)
    return overdue(`but one is scheduled at least every ${formatAge(intervalSeconds)}`);
  if (overdueSince !== null) return overdue(`and the next has been due since ${formatTime(overdueSince)}`);
  if (targetSeconds !== null && ageSeconds > targetSeconds) {
    const next = `Take a backup now. If this recurs, schedule ${scenario} more often, or correct \`recoveryPointMinutes\` in the inventory.`;
    const detail = `${old}, but the RPO target is ${formatAge(targetSeconds)}`;
    return late('rpo-missed', 'the last good backup is older than the RPO', detail, next);
  }
  if (scheduled) return yes;
  const advice = { scenario, next: `Schedule ${scenario} in the inventory.` };
  return isEtcd
    ? withCause(no('no schedule covers it', advice), 'etcd-schedule-missing', 'no schedule takes etcd snapshots')
    : withCause(no('no schedule covers it', advice, 'schedule'), 'schedule-missing', 'no schedule takes backups');
}

/** `now` is in milliseconds since the epoch. */
export function secondsSince(at: string, now: number): number {
  return Math.max(0, Math.round((now - Date.parse(at)) / 1000));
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
