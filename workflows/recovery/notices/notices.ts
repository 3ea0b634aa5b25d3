import type { Notice } from '../../../contracts/notifications/contract.ts';
import type { Plan } from '../../../contracts/recovery/plan.ts';
import type { OperatorRequest, TimelineEntry } from '../../../contracts/recovery/progress.ts';
import { detailOf, type RecoveryResult } from '../../../contracts/recovery/result.ts';
import { shownLine } from '../../../contracts/shown-text.ts';

/** What a notice says by itself; who it is about is added by the recovery. */
export type NoticeText = Pick<Notice, 'kind' | 'title' | 'lines' | 'urgent' | 'result'>;

/** A message on a phone: what does not fit is on the page that it links to. */
const mostLines = 12;
const longestLine = 400;

/** What a plan destroys and loses comes first: it is what the approval is about. Pure. */
export function approvalNotice(workflowId: string, plan: Plan, timeoutSeconds: number): NoticeText {
  const destroyed = plan.steps
    .filter(({ effect }) => effect === 'delete')
    .map(({ title, target }) => `${title}: ${target}`);
  const { basis, losses = [] } = plan.recoveryPoint;
  return {
    kind: 'approval',
    title: 'a plan waits for an approval',
    urgent: true,
    result: null,
    lines: bounded(
      [
        plan.summary,
        `Data loss: ${basis}`,
        ...destroyed.map((line) => `Deletes: ${line}`),
        ...losses.map((line) => `Loses: ${line}`),
        ...plan.warnings.map((line) => `Warning: ${line}`),
      ],
      [
        `Refused if nobody approves within ${Math.round(timeoutSeconds / 60)} min: rekindle approve ${workflowId} --plan ${plan.hash}`,
      ],
    ),
  };
}

export function operatorNotice(
  workflowId: string,
  { title, code, message, next, allowed }: OperatorRequest,
): NoticeText {
  return {
    kind: 'operator',
    title: `"${shownLine(title)}" stopped and waits for a decision`,
    urgent: true,
    result: null,
    lines: bounded(
      [`${code}: ${message}`, next],
      [`Decide ${allowed.join(', ')}: rekindle decide ${workflowId} ${allowed[0] ?? 'abort'}`],
    ),
  };
}

export function answeredNotice({ what, actor }: TimelineEntry): NoticeText {
  return {
    kind: 'answered',
    title: `answered by ${shownLine(actor ?? 'somebody')}`,
    urgent: false,
    result: null,
    lines: bounded([what]),
  };
}

/** `failure`: why a recovery without a result broke off. */
export function endNotice(result: RecoveryResult | null, failure: string | null): NoticeText {
  const text = { kind: 'ended', urgent: needsSomebody(result), result: result?.status ?? null } as const;
  if (result === null) return { ...text, title: 'broke off', lines: bounded([failure ?? 'no reason is known']) };
  const left = result.status === 'cancelled' ? result.left.map((line) => `Left: ${line}`) : [];
  const next = 'next' in result ? [result.next] : [];
  return { ...text, title: words[result.status], lines: bounded([detailOf(result), ...next, ...left]) };
}

const words: Readonly<Record<RecoveryResult['status'], string>> = {
  recovered: 'recovered',
  planned: 'planned, nothing was changed',
  'nothing-to-do': 'nothing to do',
  refused: 'refused, nothing was recovered',
  partial: 'recovered in part: problems are left',
  cancelled: 'cancelled',
};

/** Whether what was lost may still be lost, and nobody has decided that it be so. */
function needsSomebody(result: RecoveryResult | null): boolean {
  switch (result?.status) {
    case 'recovered':
    case 'planned':
    case 'nothing-to-do':
      return false;
    case 'cancelled':
      return result.left.length > 0;
    case 'refused':
      return result.reason !== 'approval-rejected';
    default:
      return true;
  }
}

/** `last` is kept in any case. */
function bounded(lines: readonly string[], last: readonly string[] = []): string[] {
  const kept = lines.slice(0, mostLines - last.length);
  const more = lines.length - kept.length;
  if (more > 0) kept.splice(-1, 1, `and ${more + 1} more`);
  return [...kept, ...last].map((text) => {
    const line = shownLine(text);
    return line.length > longestLine ? `${line.slice(0, longestLine - 1)}…` : line;
  });
}
