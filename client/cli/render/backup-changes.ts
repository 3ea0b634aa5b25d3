import type { BackupInterval } from '../../../contracts/restore-points/changes.ts';
import { searchBounds } from '../../../contracts/restore-points/changes.ts';
import { duration, formatTime } from '../../../lib/text.ts';
import type { ClusterBackups } from '../../../workflows/shared/restore-points/contract.ts';
import type { Style } from './format.ts';
import { columns } from './format.ts';

/** Newest first. Consecutive backups without a change share one line. */
export function renderBackupChanges({ cluster, namespace, changes, points }: ClusterBackups, style: Style): string[] {
  if (changes === undefined) return [`The workers of ${cluster} cannot compare backups. Upgrade them to this release.`];
  const { intervals, warnings, hasOlder } = changes;
  const summary =
    intervals.length === 0
      ? 'fewer than two Velero backups can be compared'
      : `changes between ${intervals.length + 1} Velero backups, newest first`;
  const notes = [
    ...warnings,
    ...(points.some(({ kind }) => kind === 'k10-restore-point') ? ['K10 restore points were not compared'] : []),
    ...(hasOlder
      ? [`Older backups were not compared (limit: ${searchBounds.backups} backups, ${duration(searchBounds.seconds)})`]
      : []),
  ];
  return [
    `${style.bold(`${cluster}/${namespace}`)}: ${summary}`,
    ...mergeUnchanged(intervals).flatMap((one) => ['', ...renderInterval(one, style)]),
    ...(notes.length === 0 ? [] : ['', ...notes.map((note) => style.warn(note))]),
  ];
}

function mergeUnchanged(intervals: readonly BackupInterval[]): BackupInterval[] {
  const merged: BackupInterval[] = [];
  for (const one of intervals) {
    const last = merged.at(-1);
    if (last !== undefined && listRows(last).length + listRows(one).length === 0)
      merged[merged.length - 1] = { ...last, from: one.from };
    else merged.push(one);
  }
  return merged;
}

function renderInterval(interval: BackupInterval, style: Style): string[] {
  const { from, to, omitted } = interval;
  const period = `${formatTime(from.startedAt)} to ${formatTime(to.startedAt)}`;
  const rows = listRows(interval);
  if (rows.length === 0) return [`${period}: no changes`];
  return [
    style.bold(period),
    ...columns(rows).map((line) => `  ${line}`),
    ...(omitted > 0 ? [`  and ${omitted} more`] : []),
    `  The state before: --as-of ${from.startedAt} (backup ${from.name})`,
  ];
}

function listRows({ removed, volumes, images, modified, added }: BackupInterval): string[][] {
  return [
    ...removed.map(({ kind, name }) => ['removed', `${kind} ${name}`]),
    ...volumes.map(({ pvc, from, to, isBlank }) => [
      'volume',
      `PVC ${pvc}: ${from} -> ${to ?? 'none'}${isBlank ? ' (created empty)' : ''}`,
    ]),
    ...images.map(({ kind, name, container, from, to }) => [
      'image',
      `${kind} ${name}, container ${container}: ${from ?? 'none'} -> ${to ?? 'none'}`,
    ]),
    ...modified.flatMap(({ kind, name, fields }) => {
      const hasImageRow = images.some((one) => one.kind === kind && one.name === name);
      const others = fields.filter((field) => !hasImageRow || !/[cC]ontainers\[\d+\]\.image$/.test(field));
      return others.length === 0 ? [] : [['modified', `${kind} ${name}: ${others.join(', ')}`]];
    }),
    ...added.map(({ kind, name }) => ['added', `${kind} ${name}`]),
  ];
}
