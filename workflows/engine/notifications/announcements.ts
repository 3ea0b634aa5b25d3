import { CancellationScope, condition, workflowInfo } from '@temporalio/workflow';
import type { Delivered } from '../../../contracts/notifications/contract.ts';
import {
  type Notice,
  type NoticedRecovery,
  type NotificationSettings,
  notificationsWorkflowId,
  wants,
} from '../../../contracts/notifications/contract.ts';
import type { Plan } from '../../../contracts/recovery/plan.ts';
import type { OperatorRequest, Standstill, TimelineEntry } from '../../../contracts/recovery/progress.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import { detailOf } from '../../../contracts/recovery/result.ts';
import { shownLine } from '../../../lib/shown-text.ts';
import { failureFacts } from '../failure.ts';
import type { Journal } from '../journal.ts';
import { handNotice } from './hand-notice.ts';

/** The report waits so long for a first word of the channels about the end; the recovery itself is over by then. */
const lastWordMs = 2_000;

export interface Announced {
  readonly recovery: NoticedRecovery;
  readonly dryRun: boolean;
  readonly approvalTimeoutSeconds: number;
  /** The plan that a person is asked about: that of the recovery, or of a part of it. */
  readonly asked: Plan | null;
  /** Undefined where the inventory names no channel, and in runs of releases without notifications. */
  readonly settings: NotificationSettings | undefined;
}

/**
 * Notifies people of a recovery. What must hold:
 * 1. Nothing in the recovery waits for a channel: a workflow of its own, which survives it, brings notices to people.
 * 2. A notice that was handed over is in Temporal's store, so it is lost with nothing but that.
 * 3. Without settings no command is sent: runs of earlier releases replay as they were.
 */
export class Announcements {
  readonly #journal: Journal;
  readonly #about: () => Announced;
  #standstill: Standstill = null;
  /** Entries of the timeline when the last question was asked. */
  #askedAt = 0;
  #handedOver: Promise<void> = Promise.resolve();
  readonly #unanswered = new Set<string>();

  constructor(journal: Journal, about: () => Announced) {
    this.#journal = journal;
    this.#about = about;
  }

  /** Called at each change of the journal: that a person is awaited, or no longer, is news. */
  changed(): void {
    const { standstill, operatorRequest, timeline } = this.#journal.state;
    const before = this.#standstill;
    if (standstill === before) return;
    this.#standstill = standstill;
    const { recovery, approvalTimeoutSeconds, asked: plan } = this.#about();
    if (standstill === 'awaiting-approval' && plan !== null) {
      this.#askedAt = timeline.length;
      this.#tell(approvalNotice(recovery.workflowId, plan, approvalTimeoutSeconds));
    } else if (standstill === 'needs-operator' && operatorRequest !== null) {
      this.#askedAt = timeline.length;
      this.#tell(operatorNotice(recovery.workflowId, operatorRequest));
    } else if (before === 'awaiting-approval' || before === 'needs-operator') {
      const answer = this.#journal.findAnswer(this.#askedAt);
      if (answer !== undefined) this.#tell(answeredNotice(answer));
    }
  }

  /** Of a part of another recovery people hear only if it had a question: the parent announces its end. */
  ended(result: RecoveryResult | null): void {
    const asked = (this.#journal.state.notices ?? 0) > 0;
    if (this.#about().dryRun || (workflowInfo().parent !== undefined && !asked)) return;
    const failure = result === null ? (this.#journal.state.timeline.at(-1)?.what ?? null) : null;
    this.#tell(endNotice(result, failure));
  }

  /** Every channel was tried once for a notice. */
  delivered({ recoveryId, noticeId, lines }: Delivered): void {
    if (recoveryId !== this.#about().recovery.recoveryId || !Array.isArray(lines)) return;
    for (const line of lines) this.#journal.hear(line);
    this.#unanswered.delete(noticeId);
  }

  /** Once every notice so far is in Temporal's store. */
  handedOver(): Promise<void> {
    return this.#handedOver;
  }

  /** Waits a moment for what the channels say, so that the report can include it. */
  async settled(): Promise<void> {
    await this.#handedOver;
    if (this.#unanswered.size === 0 || (await condition(() => this.#unanswered.size === 0, lastWordMs))) return;
    const { recovery } = this.#about();
    this.#journal.note(
      `Notifications: not every channel had answered when this was written; ${notificationsWorkflowId(recovery)} goes on`,
    );
  }

  #tell({ title, ...text }: NoticeText): void {
    const { recovery, settings } = this.#about();
    const { state } = this.#journal;
    const before = state.notices ?? 0;
    if (settings === undefined) return;
    const calls = text.kind !== 'ended' && settings.escalation.length > 0;
    if (before === 0 && !calls && !settings.channels.some((channel) => wants(channel, text))) return;
    state.notices = before + 1;
    const now = Date.now();
    const about = `${recovery.scenario}: ${recovery.target || recovery.cluster} on ${recovery.cluster}`;
    const notice: Notice = {
      // After a reset the same count comes again, with another notice.
      id: `${recovery.recoveryId}-${before + 1}-${now.toString(36)}`,
      at: new Date(now).toISOString(),
      recovery,
      title: `${about}: ${title}`,
      ...text,
    };
    this.#unanswered.add(notice.id);
    const handOver = () => CancellationScope.nonCancellable(() => handNotice(notice, settings, before === 0));
    this.#handedOver = this.#handedOver.then(handOver).catch((error: unknown) => {
      this.#unanswered.delete(notice.id);
      this.#journal.note(`Notifications: "${title}" could not be handed over: ${failureFacts(error).message}`);
    });
  }
}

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

function answeredNotice({ what, actor }: TimelineEntry): NoticeText {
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
