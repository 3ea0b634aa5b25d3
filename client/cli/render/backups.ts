import { backupTools, snapshotMakers } from '../../../contracts/backup-tools.ts';
import { describeWindow } from '../../../contracts/operators/wal-archive.ts';
import { duration, formatTime, plural } from '../../../lib/text.ts';
import { toGap } from '../../../workflows/services/readiness/contract.ts';
import {
  type ClusterBackups,
  pointKinds,
  type RestorePoint,
} from '../../../workflows/shared/restore-points/contract.ts';
import type { Style } from './format.ts';
import { columns, formatMinute } from './format.ts';
import { renderGap, renderLastTests } from './protection.ts';
import { fitTable, wrapLines } from './wrap.ts';

/** `-o json` is not truncated. */
const maxRows = 40;
const maxExposed = 20;
/** Also without a terminal. */
const findingColumns = 80;
const optionalColumns = ['size', 'age', 'location', 'verified (UTC)', 'kind'];

/** Backup tools, unprotected PVCs, findings, then the restore points, newest first. */
export function renderBackups(found: ClusterBackups, style: Style, width = Infinity): string[] {
  const { cluster, namespace, claim, velero, tools, points, pointsOmitted, unread, findings = [] } = found;
  const scope = [cluster, namespace, claim].filter((part) => part !== null).join('/');
  const rows = points.slice(0, maxRows);
  const more = points.length - rows.length + pointsOmitted;
  const unusable = rows.filter(({ because }) => because !== null);
  const head = [
    `${style.bold(scope)}: ${plural(points.length, 'restore point')}, ${points.filter(({ usable }) => usable).length} usable`,
    ...columns([
      ['  Velero', velero.version ?? '', velero.detail],
      ...tools.map(({ tool, version, healthy, detail }) => [
        `  ${backupTools[tool]}`,
        version ?? '',
        healthy === false ? style.bad(detail) : detail,
      ]),
    ]),
    ...offsiteLines(found, style),
    ...archiveLines(found, style),
    ...unread.map((line) => style.warn(`  not read: ${line}`)),
    ...exposedLines(found, style),
  ];
  return [
    ...wrapLines(head, width),
    ...renderLastTests(found.applications ?? []),
    '',
    ...wrapLines(
      findings.flatMap((one, index) => renderGap(toGap(one, cluster), index + 1, style)),
      Math.min(findingColumns, width),
    ),
    ...fitTable(
      [
        ['created (UTC)', 'age', 'kind', 'contains', 'name', 'location', 'size', 'usable', 'verified (UTC)'],
        ...rows.map(rowOf),
      ],
      width,
      optionalColumns,
    ),
    ...(more > 0 ? [`and ${more} older`] : []),
    ...wrapLines(
      unusable.map(({ name, because }) => `${name}: ${because}`),
      width,
    ),
  ];
}

function offsiteLines({ offsite }: ClusterBackups, style: Style): string[] {
  if (offsite === undefined) return [];
  const { destinations, rpoSeconds } = offsite;
  const label = `  Off-site (${plural(destinations, 'destination')})`;
  if (rpoSeconds === null) return [style.warn(`${label}: no complete copy`)];
  return [`${label}: the data of the newest complete copy is ${duration(rpoSeconds)} old`];
}

function archiveLines({ archives = [] }: ClusterBackups, style: Style): string[] {
  return archives.map((one) => {
    const line = `  WAL archive of ${one.namespace}/${one.name} (${one.path}): ${describeWindow(one)}`;
    return one.problem === null ? line : style.bad(line);
  });
}

function exposedLines({ exposed, exposedOmitted, claims }: ClusterBackups, style: Style): string[] {
  if (exposed.length === 0) return claims === 0 ? [] : ['', style.good('Every PVC has a copy in another region.')];
  const shown = exposed.slice(0, maxExposed);
  const more = exposed.length - shown.length + exposedOmitted;
  return [
    '',
    ...shown.map(({ claim, domain, because }) =>
      (domain === null ? style.bad : style.warn)(`PVC ${claim}: ${because}`),
    ),
    ...(more > 0 ? [`and ${more} more`] : []),
  ];
}

function rowOf(point: RestorePoint): string[] {
  const { claim, namespaces, name, takenAt, ageSeconds, sizeBytes, usable, because, provedAt } = point;
  return [
    takenAt === null ? 'unknown' : formatTime(takenAt),
    ageSeconds === null ? '' : duration(ageSeconds),
    describeKind(point),
    claim ?? (namespaces.join(' ') || 'unknown'),
    name,
    placeOf(point),
    sizeBytes === null ? '' : size(sizeBytes),
    usable ? (because === null ? 'yes' : 'see note') : 'NO',
    provedAt === null ? 'never' : formatMinute(provedAt),
  ];
}

function describeKind({ kind, maker, backup }: RestorePoint): string {
  if (backup !== undefined) return `${pointKinds[kind]} (backup ${backup})`;
  return maker === null ? pointKinds[kind] : `${pointKinds[kind]} (${snapshotMakers[maker]})`;
}

function placeOf({ region, account, bucket, driver }: RestorePoint): string {
  const place = [bucket, driver, region, account].filter((part) => part !== null).join(' ');
  return place === '' ? 'unknown' : place;
}

const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'] as const;

function size(bytes: number): string {
  const step = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${Math.round((bytes / 1024 ** step) * 10) / 10} ${units[step]}`;
}
