import type { KillFigures } from './measure-kill.ts';
import type { ManyRecoveries } from './measure-many.ts';
import type { OneRecovery } from './measure-one.ts';
import type { ProcessorTime } from './processor-time.ts';
import { renderHeading } from './sections.ts';
import { between, type TimeProfile } from './time-profile.ts';

/** What was not measured is absent. */
export interface Figures {
  readonly one?: OneRecovery;
  readonly many?: ManyRecoveries;
  readonly kill?: KillFigures;
}

const records = ['findLostRun', 'saveCheckpoint', 'acquireScopes', 'releaseScopes', 'saveReport'];

/** The volume-rebind section of docs/benchmarks.md. */
export function renderFigures(slug: string, { one, many, kill }: Figures): string {
  const rows: (readonly [string, string])[] = [];
  if (one !== undefined) {
    rows.push(
      [`One volume, Rekindle : baseline (median of ${one.rounds})`, ratio(one.rekindleSeconds, one.plainSeconds, 2)],
      ['Temporal overhead', secondsOf(one.profile, [between])],
      ['Checkpoints, lease and report', secondsOf(one.profile, records)],
      ['History', `${one.activities} activities, ${one.events} events, ${(one.historyBytes / 1024).toFixed(0)} KiB`],
    );
  }
  if (kill !== undefined) {
    const delay = ({ median, longest }: KillFigures['restarted']) => `**${seconds(median)}**, ${seconds(longest)}`;
    rows.push(
      [`SIGKILL to retry on a second worker (median, maximum of ${kill.rounds})`, delay(kill.secondWorker)],
      ['SIGKILL to retry on a restarted worker', delay(kill.restarted)],
    );
  }
  if (many !== undefined) {
    rows.push([
      `${many.count} volumes, Rekindle : baseline (extrapolated from ${many.plainSample})`,
      ratio(many.rekindleSeconds, many.plainSeconds, 3),
    ]);
  }
  return [
    ...renderHeading(slug),
    '| Measurement | Result |',
    '|---|---|',
    ...rows.map(([name, result]) => `| ${name} | ${result} |`),
    '',
    'The heartbeat timeout is 2.7 s; the default is 20 s. The volumes hold a marker file, not a database.',
    '',
  ].join('\n');
}

export function renderProcessorTime({ worker, temporal, controlPlane, standIns }: ProcessorTime): string {
  const parties = { worker, Temporal: temporal, 'control plane': controlPlane, 'stand-ins of AWS and nodes': standIns };
  return Object.entries(parties)
    .map(([party, ms]) => `${party} ${seconds(ms / 1000)}`)
    .join(', ');
}

function secondsOf(profile: TimeProfile, names: readonly string[]): string {
  return `${names.reduce((sum, name) => sum + (profile.get(name) ?? 0), 0).toFixed(2)} s`;
}

function seconds(value: number): string {
  return `${value.toFixed(1)} s`;
}

export function ratio(rekindle: number, plain: number, digits: number): string {
  return `**${(rekindle / plain).toFixed(digits)}** (${seconds(rekindle)} : ${seconds(plain)})`;
}
