import type { EarlierDrills } from '../../../activities/drills/contract.ts';
import type { Notice, NoticedRecovery } from '../../../contracts/notifications/contract.ts';
import { hashJson } from '../../../lib/canonical-json.ts';
import { formatList } from '../../../lib/text.ts';
import type { FailureFacts } from '../../engine/failure.ts';
import { type ClusterReadiness, describeTarget, provedForDays } from '../readiness/contract.ts';
import { workflowId } from './contract.ts';

/** Per title. The console lists all. */
const mostNamed = 5;
const mostReasons = 10;

/** The title stays the same while the problem does, and is used to suppress repeats. */
export type Finding = Pick<Notice, 'kind' | 'title' | 'lines' | 'urgent'>;

/**
 * Reports resources that are not recoverable or could not be checked; null if there are none.
 */
export function readinessFinding(found: Pick<ClusterReadiness, 'cluster' | 'targets' | 'reasons'>): Finding | null {
  const names = found.targets
    .filter(({ recoverable }) => recoverable === 'no' || recoverable === 'unknown')
    .map(describeTarget)
    .sort();
  if (names.length === 0) return null;
  const more = names.length > mostNamed ? ` and ${names.length - mostNamed} more` : '';
  const lines = found.reasons
    .filter(({ question, readiness }) => question === 'recoverable' && readiness === 'not-ready')
    .slice(0, mostReasons)
    .map(({ targets, detail, next }) => `${targets.slice(0, mostNamed).join(', ')}: ${detail}. ${next}`);
  const title = `${found.cluster} is not recoverable: ${names.slice(0, mostNamed).join(', ')}${more}`;
  return { kind: 'readiness', title, lines, urgent: true };
}

/** Reports stopped or late backups and unprotected PVCs, and pages no one. Null if there are none. */
export function protectionFinding(
  found: Pick<ClusterReadiness, 'cluster' | 'targets' | 'reasons' | 'unprotected'>,
): Finding | null {
  const { cluster, targets, reasons, unprotected } = found;
  const names = [
    ...targets.filter(({ fresh, recoverable }) => fresh === 'no' || recoverable === 'partly').map(describeTarget),
    ...(unprotected?.targets ?? []).map((name) => describeTarget({ kind: 'claim', name })),
  ].sort();
  if (names.length === 0) return null;
  const gaps = [
    ...reasons.filter(({ question }) => question !== 'proved'),
    ...(unprotected?.count ? [unprotected] : []),
  ];
  const lines = gaps
    .slice(0, mostReasons)
    .map((gap) => `${formatList(gap.targets, mostNamed)}: ${gap.detail}. ${gap.next}`);
  return {
    kind: 'readiness',
    title: `${cluster} has gaps in its backups: ${formatList(names, mostNamed)}`,
    lines,
    urgent: false,
  };
}

/** The finding for a readiness check that failed. */
export function failedCheckFinding(cluster: string, { code, message, next }: FailureFacts): Finding {
  const title = `${cluster}: the readiness check failed`;
  return { kind: 'readiness', title, lines: [`${code}: ${message}`, next], urgent: true };
}

/**
 * Null if a drill ran recently. `earlier` is null if the reports cannot be read. `now` is in milliseconds since the
 * epoch.
 */
export function drillFinding(cluster: string, earlier: EarlierDrills | null, now: number): Finding | null {
  const held = (earlier?.drills ?? []).filter(({ status }) => status === 'recovered' || status === 'partial');
  const last = held
    .map(({ startedAt }) => startedAt)
    .toSorted()
    .at(-1);
  if (last !== undefined && now - Date.parse(last) <= provedForDays * 86_400_000) return null;
  const found = last === undefined ? 'No drill report was found.' : `The last drill was on ${last.slice(0, 10)}.`;
  return {
    kind: 'drill',
    title: `${cluster}: a recovery drill is overdue`,
    lines: [
      earlier === null ? 'The reports of earlier drills cannot be read.' : found,
      `To start one: rekindle schedules trigger recovery-drill/${cluster}`,
    ],
    urgent: true,
  };
}

export function resolvedFinding(cluster: string): Finding {
  return { kind: 'ready', title: `${cluster} is recoverable again`, lines: [], urgent: false };
}

/** All findings of a cluster share one fixed id, which names their notifications workflow and their email thread. */
export function incidentOf(cluster: string): NoticedRecovery {
  const digits = hashJson(['watch', cluster]);
  const recoveryId = digits.replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*$/, '$1-$2-5$3-8$4-$5');
  return {
    workflowId: workflowId({ cluster }),
    recoveryId,
    scenario: 'readiness',
    cluster,
    target: '',
    incident: null,
  };
}
