import { labelTarget } from '../../../contracts/recovery/earlier-releases.ts';
import { resultLabel } from '../../../contracts/recovery/result.ts';
import { adviceFor } from '../../../contracts/recovery/unreadable.ts';
import { duration } from '../../../lib/text.ts';
import type { ListedRecovery } from '../../recoveries/listed-recovery.ts';
import { columns } from './format.ts';
import { fitTable, hang, wrapLines } from './wrap.ts';

/** The fields that Temporal provides without a worker. */
export function renderListed(recovery: ListedRecovery, now: number, lastStep: string | null): string[] {
  const { workflowId, scenario, target, cluster, startedAt } = recovery;
  const facts = [
    ['workflow', workflowId],
    ['scenario', scenario],
    ['target', target === '' ? cluster : `${labelTarget(target)} on ${cluster}`],
    ['state', stateOf(recovery)],
    ...(lastStep === null ? [] : [['last step', lastStep]]),
    ['started', utc(startedAt)],
    ['duration', took(recovery, now)],
  ];
  return columns(facts);
}

export function renderList(recoveries: readonly ListedRecovery[], now: number, width = Infinity): string[] {
  if (recoveries.length === 0)
    return hang(
      '',
      'no recoveries; `rekindle start <scenario>` starts one, and `rekindle list --history` includes older runs',
      width,
    );
  const rows = [
    ['workflow', 'state', 'started (UTC)', 'duration', 'target'],
    ...recoveries.map((recovery) => [
      recovery.workflowId,
      recovery.unverified === undefined ? stateOf(recovery) : `${stateOf(recovery)} (not verified)`,
      utc(recovery.startedAt),
      took(recovery, now),
      labelTarget(recovery.target),
    ]),
  ];
  const notes = recoveries.flatMap(({ workflowId, status, unreadable }) =>
    unreadable === undefined || status !== 'running'
      ? []
      : ['', `${workflowId} is unreadable: ${unreadable.detail}.`, adviceFor(workflowId, unreadable, true)],
  );
  return [...fitTable(rows, width, ['target', 'duration']), ...wrapLines(notes, width)];
}

function utc(at: Date): string {
  return at.toISOString().slice(0, 19).replace('T', ' ');
}

function took({ closedAt, startedAt }: ListedRecovery, now: number): string {
  return duration(((closedAt?.getTime() ?? now) - startedAt.getTime()) / 1000);
}

export function stateOf({ scenario, result, status, waitingFor, phase, unreadable }: ListedRecovery): string {
  const unfinished = status === 'running' ? (waitingFor ?? phase ?? 'starting') : status;
  const state = result === null ? unfinished : resultLabel(scenario, result).toLowerCase();
  if (unreadable === undefined) return state;
  return `${status === 'running' ? '' : `${state}, `}unreadable (${unreadable.cause})`;
}
