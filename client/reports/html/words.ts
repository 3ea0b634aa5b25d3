import type { Evidence, RecoveryResult } from '../../../contracts/recovery/result.ts';
import { duration as plainDuration } from '../../../lib/text.ts';
import type { Badge } from './page.ts';

/** `3 min 05 s`, with non-breaking spaces. */
export function duration(seconds: number): string {
  return plainDuration(seconds).replaceAll(' ', '\u00a0');
}

/** `2026-12-24 08:05:10 UTC`, from ISO 8601 or milliseconds. */
export function utc(at: string | number): string {
  const date = new Date(at);
  return Number.isNaN(date.getTime()) ? 'an unknown time' : `${date.toISOString().slice(0, 19).replace('T', ' ')} UTC`;
}

export function count(number: number, thing: string): string {
  return `${number} ${thing}${number === 1 ? '' : 's'}`;
}

export function sentence(text: string): string {
  return /[.!?]$/.test(text) ? text : `${text}.`;
}

const badges: Readonly<Record<RecoveryResult['status'], Badge>> = {
  recovered: { mark: '✓', word: 'Recovered', tone: 'good' },
  planned: { mark: '–', word: 'Planned, nothing changed', tone: 'plain' },
  'nothing-to-do': { mark: '–', word: 'Nothing to do', tone: 'plain' },
  refused: { mark: '!', word: 'Refused', tone: 'warn' },
  partial: { mark: '✗', word: 'Partly recovered', tone: 'bad' },
  cancelled: { mark: '!', word: 'Cancelled', tone: 'warn' },
};

/** Null, and any status that a later release adds, is not shown as a success. */
export function resultBadge(status: string | null): Badge {
  if (status === null) return { mark: '?', word: 'No result', tone: 'warn' };
  return Object.hasOwn(badges, status)
    ? badges[status as RecoveryResult['status']]
    : { mark: '?', word: status, tone: 'warn' };
}

const outcomes: Readonly<Record<Evidence['outcome'], Badge>> = {
  proved: { mark: '✓', word: 'proved', tone: 'good' },
  disproved: { mark: '✗', word: 'disproved', tone: 'bad' },
  unknown: { mark: '?', word: 'unknown', tone: 'warn' },
};

export function outcomeBadge(outcome: string): Badge {
  return Object.hasOwn(outcomes, outcome) ? outcomes[outcome as Evidence['outcome']] : outcomes.unknown;
}

/** For a run whose stored report cannot be verified or read, so its result cannot be trusted. */
export function unverifiedBadge(status: string | null): Badge {
  return { mark: '?', word: status === null ? 'Report unreadable' : `Not verified (${status})`, tone: 'warn' };
}
