import { joinFixes } from '../../../contracts/recovery/plan.ts';
import type { Foreseen } from '../../engine/preview-plan.ts';
import type { Asked } from '../../engine/retries.ts';
import { age } from '../../shared/velero/coverage.ts';
import { type JudgedTarget, type Outcome, type Proof, provedForDays, type Question } from './contract.ts';

/** To one question about one target; `next` is empty for a yes. */
export interface Answer {
  readonly outcome: Outcome;
  /** Without the name of the target, so that a hundred with the same trouble are one reason. */
  readonly detail: string;
  readonly next: string;
}

export interface AnsweredTarget extends Pick<JudgedTarget, 'kind' | 'name' | 'source' | 'ageSeconds' | 'provedAt'> {
  readonly answers: { readonly recoverable: Answer } & Readonly<
    Record<Exclude<Question, 'recoverable'>, Answer | null>
  >;
}

export const yes: Answer = { outcome: 'yes', detail: '', next: '' };
export const partly = (detail: string, next: string): Answer => ({ outcome: 'partly', detail, next });
export const no = (detail: string, next: string): Answer => ({ outcome: 'no', detail, next });
export const unknown = (detail: string, next: string): Answer => ({ outcome: 'unknown', detail, next });

/** A backup takes its time, and one starts after another. */
const graceSeconds = 3_600;
const daySeconds = 86_400;

/** Whether a plan was made. Pure. */
export function planned(plan: Asked<Foreseen>): Answer {
  if (plan.kind === 'silence') return unknown(`it could not be checked (${plan.because})`, plan.next);
  const { answer } = plan;
  switch (answer.kind) {
    case 'planned':
      return yes;
    case 'refused':
      return no(`its recovery would be refused (${answer.code}: ${answer.message})`, answer.next);
    case 'nothing-to-do':
      return unknown(`no plan was made (${answer.code}: ${answer.message})`, 'Start a dry run of its recovery.');
  }
}

/** Whether a plan was made, and all that it wants holds: what does not, and does not stop it, is a fault of the outcome. Pure. */
export function plannedWhole(plan: Asked<Foreseen>): Answer {
  if (plan.kind === 'silence' || plan.answer.kind !== 'planned') return planned(plan);
  const unmet = plan.answer.plan.preconditions.filter(({ met }) => !met);
  if (unmet.length === 0) return yes;
  const told = unmet.map(({ name, detail }) => `${name}: ${detail}`).join('; ');
  return partly(
    `its recovery plan has unmet conditions (${told})`,
    joinFixes(unmet) ?? 'Start a dry run of its recovery for details.',
  );
}

export interface Wanted {
  /** `rekindle start etcd-backup`, for advice. */
  readonly scenario: 'etcd-backup' | 'cluster-backup';
  /** Oldest data that is acceptable after a recovery; null: the inventory names none. */
  readonly targetSeconds: number | null;
  /** How old it gets by its schedule; null where that is judged by `overdueSince`, or there is no schedule. */
  readonly intervalSeconds: number | null;
  readonly overdueSince: string | null;
  readonly scheduled: boolean;
}

/** Whether something to recover from is young enough. Pure. */
export function fresh(ageSeconds: number | null, wanted: Wanted): Answer {
  const { scenario, targetSeconds, intervalSeconds, overdueSince, scheduled } = wanted;
  if (ageSeconds === null) return unknown('the age of its newest copy is unknown', `Start ${scenario}.`);
  const old = `its newest copy is ${age(ageSeconds)} old`;
  const again = `Look at the last run of ${scenario} (\`rekindle list --scenario ${scenario}\`), then start it.`;
  if (intervalSeconds !== null && ageSeconds > intervalSeconds + graceSeconds) {
    return no(`${old}, and one is scheduled at least every ${age(intervalSeconds)}`, again);
  }
  if (overdueSince !== null) return no(`${old}, and the next has been due since ${overdueSince}`, again);
  if (targetSeconds !== null && ageSeconds > targetSeconds) {
    const next = `Schedule ${scenario} more often, or correct \`targets.recoveryPointMinutes\` of the inventory.`;
    return no(`${old}, and the target is ${age(targetSeconds)}`, next);
  }
  if (!scheduled) return no('no schedule covers it', `Schedule ${scenario} in the inventory.`);
  return yes;
}

/** The newest proof; null for none. Pure. */
export function newestProof(proofs: readonly Proof[] | null, of: Pick<Proof, 'kind' | 'name'>): string | null {
  const times = (proofs ?? []).filter(({ kind, name }) => kind === of.kind && name === of.name).map(({ at }) => at);
  return times.toSorted().at(-1) ?? null;
}

/** Whether a recovery was shown to work, lately. Pure; `now` in milliseconds since the epoch. */
export function proved(provedAt: string | null, next: string, now: number): Answer {
  if (provedAt === null) return no('no successful restore is on record', next);
  const ageSeconds = Math.max(0, Math.round((now - Date.parse(provedAt)) / 1000));
  if (ageSeconds <= provedForDays * daySeconds) return yes;
  return no(`its last successful restore was ${age(ageSeconds)} ago`, next);
}
