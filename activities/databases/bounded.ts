/** What the bounded checks of all engines share. A line `sampled` has a table, the rows seen, and 1 if those are all its rows. */

import { plural } from '../../lib/text.ts';
import { hasSeenRows, type ScriptOutput } from './script-output.ts';

/** Whether what ran out of time may be left to a full scan. */
export function mayPostpone(lines: ScriptOutput): boolean {
  return lines.first('bounded') !== undefined && hasSeenRows(lines);
}

/** The number of rows of each table that was counted, in its sample or afterwards. */
export function listRowCounts(lines: ScriptOutput): ReadonlyMap<string, number> {
  const counted = [...lines.all('sampled').filter(([, , isAll]) => isAll === '1'), ...lines.all('rows')];
  return new Map(counted.map(([name = '', count]) => [name, Number(count)]));
}

export function getRowFigures(lines: ScriptOutput): Record<string, number> {
  return Object.fromEntries([...listRowCounts(lines)].map(([name, count]) => [`rows ${name}`, count]));
}

/** The coverage counts the application's tables. */
const systemCatalog = /\.(pg_catalog|information_schema)\./;

/** `read 12 tables completely and sampled 2, of 5120 MiB in all` */
export function describeCoverage(lines: ScriptOutput, unit: 'table' | 'collection'): string {
  const read = new Set(lines.all('rows').map(([name]) => name));
  const sampled = new Set(lines.all('sampled').flatMap(([name]) => (read.has(name) ? [] : [name])));
  const unread = [...lines.all('unread'), ...lines.all('table')].filter(
    ([name = '']) => !read.has(name) && !sampled.has(name) && !systemCatalog.test(name),
  );
  const [mebibytes] = lines.first('bounded') ?? [];
  return [
    `read ${plural(read.size, unit)} completely and sampled ${sampled.size}`,
    ...(unread.length > 0 ? [`skipped ${unread.length}`] : []),
    ...(mebibytes ? [`of ${mebibytes} MiB in all`] : []),
  ].join(', ');
}

/** The exit codes of `until_deadline`. */
export function isTimeout(exitCode: string | undefined): boolean {
  return exitCode === '124' || exitCode === '143';
}
