/** The content that the Markdown and HTML reports share. The renderers add only layout and escaping. */

import { duration, formatTime } from '../../lib/text.ts';
import type { EarlierDrill } from './drill.ts';
import type { Plan } from './plan.ts';
import type { Report } from './report.ts';
import { readTimeline } from './timeline.ts';

/** A symbol, a word and a colour, so that the state does not depend on any one of them. */
export interface Badge {
  readonly mark: '✓' | '✗' | '?' | '!' | '–';
  readonly word: string;
  readonly tone: 'good' | 'bad' | 'warn' | 'plain';
}

export interface TargetRow {
  readonly name: string;
  readonly measured: string;
  readonly target: string;
  readonly verdict: Badge;
  readonly basis: string;
}

export interface TimedReport extends Pick<Report, 'times' | 'result' | 'drill'> {
  readonly plan: Pick<Plan, 'recoveryPoint'> | null;
}

/** Compares recovery time and data loss with their targets. Any run can miss a target, but only a success meets one. */
export function compareWithTargets(report: TimedReport, format = duration): readonly TargetRow[] {
  const { times, plan, result } = report;
  const recovered = result?.status === 'recovered';
  const { recoveryTimePredictedSeconds: predicted } = times;
  const ifLostNow = report.drill === undefined && plan?.recoveryPoint.ifLostNow === true;
  const measured = (seconds: number | null) => (seconds === null ? 'unknown' : format(seconds));
  const target = (seconds: number | null) => (seconds === null ? 'not set' : `at most ${format(seconds)}`);
  return [
    {
      name: 'Recovery time (RTO)',
      measured: measured(times.recoveryTimeSeconds),
      target: target(times.recoveryTimeTargetSeconds),
      verdict: rate(times.recoveryTimeSeconds, times.recoveryTimeTargetSeconds, recovered),
      basis: `${report.drill === undefined ? 'from the start to the end of the verification' : 'from the simulated disaster to the end of the data checks'}${predicted === null ? '' : `; the plan estimated ${format(predicted)}`}`,
    },
    {
      name: ifLostNow ? 'Data loss if the cluster were lost now (RPO)' : 'Data loss (RPO)',
      measured: measured(times.recoveryPointSeconds),
      target: target(times.recoveryPointTargetSeconds),
      verdict: rate(times.recoveryPointSeconds, times.recoveryPointTargetSeconds, recovered),
      basis:
        times.recoveryPointBasis === null
          ? 'there was no plan'
          : `${report.drill === undefined ? 'from the plan: ' : ''}${times.recoveryPointBasis}`,
    },
  ];
}

function rate(measured: number | null, wanted: number | null, recovered: boolean): Badge {
  if (wanted === null) return { mark: '–', word: 'no target set', tone: 'plain' };
  if (measured === null) return { mark: '?', word: 'unknown', tone: 'warn' };
  if (measured > wanted) return { mark: '✗', word: 'target missed', tone: 'bad' };
  return recovered
    ? { mark: '✓', word: 'within the target', tone: 'good' }
    : { mark: '?', word: 'not verified', tone: 'warn' };
}

/** A step's state for display. An unknown state is returned unchanged. */
export function describeStepState(state: string): string {
  return state === 'undone' ? 'rolled back' : state === 'left' ? 'not rolled back' : state;
}

export function getReportTitle({ slug, target, cluster }: Pick<Report, 'slug' | 'target' | 'cluster'>): string {
  return `${slug}: ${target || cluster}`;
}

/** The column names and cells of the table that compares drills. `formatResult` renders the status. */
export function tabulateDrills<Cell>(
  drills: readonly Omit<EarlierDrill, 'recoveryId' | 'phases'>[],
  formatResult: (status: string) => Cell,
  format = duration,
): [string[], (string | Cell)[][]] {
  const measured = (seconds: number | null) => (seconds === null ? 'not measured' : format(seconds));
  const rows = drills.map((drill) => [
    formatTime(drill.startedAt),
    formatResult(drill.status),
    measured(drill.recoveryTimeSeconds),
    measured(drill.recoveryPointSeconds),
    String(drill.problems.length),
  ]);
  return [['Drill', 'Result', 'Recovery time', 'Data loss', 'Problems'], rows];
}

/** One line of the post-mortem template. `open` means that the author has to complete it. */
export interface PostMortemFact {
  readonly name: string;
  readonly known: string;
  readonly open: boolean;
}

export function listPostMortemFacts(report: Report, format = duration): readonly PostMortemFact[] {
  const { times, reason, endedAt, requestedBy, decisions, timeline } = report;
  const fact = (name: string, known: string | null, open = !known) => ({ name, known: known ?? '', open });
  const measured = (seconds: number | null) => (seconds === null ? 'unknown' : format(seconds));
  const people = new Set([requestedBy, ...decisions.map(({ actor }) => actor)].filter((name) => name !== null));
  const wasBlocked = readTimeline(timeline).some(({ event }) => event === 'blocked');
  return [
    fact('What failed', `${report.target || `cluster ${report.cluster}`}: ${reason ?? ''}`, reason === null),
    fact('Incident', report.incident),
    fact('Detected', null),
    fact('Recovery started', formatTime(report.startedAt)),
    fact('Recovery ended', endedAt === null ? null : formatTime(endedAt)),
    fact('Recovery time', measured(times.recoveryTimeSeconds)),
    fact('Data loss', measured(times.recoveryPointSeconds)),
    fact('Participants', [...people].join(', ')),
    fact('Impact on users', null),
    fact('Root cause', null),
    fact('What went well', null),
    fact('What went wrong', wasBlocked ? 'steps waited for an operator; ' : null, true),
    fact('Contacts to inform', report.contacts.join(', ') || 'none in the inventory'),
  ];
}

/** Adds a final period if the text has no end punctuation. */
export function sentence(text: string): string {
  return /[.!?]$/.test(text) ? text : `${text}.`;
}
