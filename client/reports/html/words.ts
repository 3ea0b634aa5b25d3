import type { Plan } from '../../../contracts/recovery/plan.ts';
import { type Evidence, outcomeLabels, type RecoveryStatus, resultLabel } from '../../../contracts/recovery/result.ts';
import { ownValue } from '../../../lib/objects.ts';
import { formatTime, duration as plainDuration } from '../../../lib/text.ts';
import type { Badge } from './page.ts';

/** `3 min 05 s`, with non-breaking spaces. */
export function duration(seconds: number): string {
  return plainDuration(seconds).replaceAll(' ', '\u00a0');
}

/** `2026-12-24 08:05:10 UTC`, from ISO 8601 or milliseconds. */
export function utc(at: string | number): string {
  return Number.isNaN(new Date(at).getTime()) ? 'an unknown time' : formatTime(at);
}

const resultStyles: Readonly<Record<RecoveryStatus, Omit<Badge, 'word'>>> = {
  recovered: { mark: '✓', tone: 'good' },
  planned: { mark: '–', tone: 'plain' },
  'nothing-to-do': { mark: '–', tone: 'plain' },
  refused: { mark: '!', tone: 'warn' },
  partial: { mark: '✗', tone: 'bad' },
  cancelled: { mark: '!', tone: 'warn' },
};

/** Null, and any status that a later release adds, is not shown as a success. */
export function resultBadge(status: string | null, scenario = '', plan?: Pick<Plan, 'recoveryPoint'> | null): Badge {
  if (status === null) return { mark: '?', word: 'No result', tone: 'warn' };
  const style = ownValue(resultStyles, status) ?? { mark: '?', tone: 'warn' };
  return { ...style, word: resultLabel(scenario, status, plan) };
}

const outcomes: Readonly<Record<Evidence['outcome'], Badge>> = {
  proved: { mark: '✓', word: outcomeLabels.proved, tone: 'good' },
  disproved: { mark: '✗', word: outcomeLabels.disproved, tone: 'bad' },
  unknown: { mark: '?', word: outcomeLabels.unknown, tone: 'warn' },
};

export function outcomeBadge(outcome: string): Badge {
  return Object.hasOwn(outcomes, outcome) ? outcomes[outcome as Evidence['outcome']] : outcomes.unknown;
}

/** For a run whose stored report cannot be verified or read, so its result cannot be trusted. */
export function unverifiedBadge(status: string | null): Badge {
  return { mark: '?', word: status === null ? 'Report unreadable' : `Not verified (${status})`, tone: 'warn' };
}
