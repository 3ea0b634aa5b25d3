import type { ClusterReadiness, JudgedTarget, Readiness, TargetKind } from '../../../workflows/readiness/contract.ts';
import { columns } from './columns.ts';
import { duration } from './duration.ts';
import { minute } from './minute.ts';
import type { Style } from './style.ts';

/** More than a screen has; `-o json` has the rest. */
const mostRows = 40;

const words: Readonly<Record<Readiness, string>> = { ready: 'ready', partly: 'partly ready', 'not-ready': 'NOT READY' };
const plurals: Readonly<Record<TargetKind, string>> = { etcd: 'etcd', namespace: 'namespaces', claim: 'claims' };

/** The verdict, what is missing and what to do about it, then each thing with what it would come back from. */
export function renderReadiness(found: ClusterReadiness, style: Style): string[] {
  const { cluster, madeAt, readiness, score, parts, excluded, reasons, reasonsOmitted, targets, targetsOmitted } =
    found;
  const paint = { ready: style.good, partly: style.warn, 'not-ready': style.bad };
  const rows = targets.slice(0, mostRows);
  const more = targets.length - rows.length + targetsOmitted;
  return [
    `${style.bold(cluster)}: ${paint[readiness](words[readiness])}, ${score} of 100 points, at ${minute(madeAt)} UTC`,
    ...columns(
      parts.map((part) => [
        `  ${plurals[part.kind]}`,
        `${part.ready} of ${part.count} ready`,
        `${part.score} of ${part.possible} points`,
      ]),
    ),
    ...excluded.map((line) => `  not judged: ${line}`),
    ...(found.runbook === undefined ? [] : [`  runbook ${found.runbook.state}: ${found.runbook.detail}`]),
    ...reasons.flatMap(({ readiness: state, detail, next, targets: named, count }) => [
      '',
      paint[state](`${named.join(', ')}${count > named.length ? ` and ${count - named.length} more` : ''}`),
      `  ${detail}`,
      `  ${next}`,
    ]),
    ...(reasonsOmitted > 0 ? ['', `and ${reasonsOmitted} more reasons`] : []),
    '',
    ...columns([['', 'state', 'comes back from', 'age', 'proved (UTC)'], ...rows.map(rowOf)]),
    ...(more > 0 ? [`and ${more} more`] : []),
  ];
}

function rowOf({ kind, name, readiness, source, ageSeconds, provedAt }: JudgedTarget): string[] {
  return [
    name === '' ? kind : `${kind} ${name}`,
    words[readiness],
    source ?? 'nothing',
    ageSeconds === null ? 'unknown' : duration(ageSeconds),
    provedAt === null ? 'never' : minute(provedAt),
  ];
}
