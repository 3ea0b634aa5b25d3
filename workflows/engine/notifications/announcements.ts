import { CancellationScope, condition } from '@temporalio/workflow';
import type { Delivered } from '../../../contracts/notifications/contract.ts';
import {
  isSubscribed,
  type Notice,
  type NoticedRecovery,
  type NotificationSettings,
  notificationsWorkflowId,
} from '../../../contracts/notifications/contract.ts';
import type { Plan } from '../../../contracts/recovery/plan.ts';
import { type PlanSource, type SummaryEntry, summarizePlan } from '../../../contracts/recovery/plan-summary.ts';
import type { OperatorRequest, Standstill, TimelineEntry } from '../../../contracts/recovery/progress.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import { resultLabel } from '../../../contracts/recovery/result.ts';
import { describeResult, listTasks } from '../../../contracts/recovery/wording/result.ts';
import { listUnmet, splitLosses, splitWarnings } from '../../../contracts/recovery/wording/warnings.ts';
import { sanitizeLine } from '../../../lib/sanitize.ts';
import { plural } from '../../../lib/text.ts';
import { reportFindings } from '../../services/findings/report.ts';
import { findWaitingParent } from '../child-recovery.ts';
import { failureFacts } from '../failure.ts';
import { flags } from '../flags.ts';
import type { Journal } from '../journal.ts';
import { handNotice } from './hand-notice.ts';
import { createRunReport, findOwnSchedule } from './scheduled-runs.ts';

/** How long the report waits for the delivery status of the final notice. */
const deliveryWaitMs = 2_000;

export interface AnnouncementContext {
  readonly recovery: NoticedRecovery;
  readonly dryRun: boolean;
  /** Without admission, the run cannot know whether there are channels. */
  readonly isAdmitted: boolean;
  readonly approvalTimeoutSeconds: number;
  /** The plan that awaits approval, of this recovery or of a child. */
  readonly asked: Plan | null;
  /** Undefined if the inventory has no channel, and in runs of releases without notifications. */
  readonly settings: NotificationSettings | undefined;
}

/**
 * Creates the notices of a recovery. Invariants:
 * 1. The recovery never waits for a channel: a separate workflow, which outlives it, delivers the notices.
 * 2. Once handed over, a notice is as durable as Temporal's store.
 * 3. Without settings no command is issued, so runs of earlier releases replay unchanged.
 */
export class Announcements {
  readonly #journal: Journal;
  readonly #about: () => AnnouncementContext;
  #standstill: Standstill = null;
  /** The length of the timeline when the last question was asked. */
  #askedAt = 0;
  /** The hash of the plan whose page is open. */
  #pagedPlan: string | null = null;
  #handedOver: Promise<void> = Promise.resolve();
  readonly #unanswered = new Set<string>();

  constructor(journal: Journal, about: () => AnnouncementContext) {
    this.#journal = journal;
    this.#about = about;
  }

  /** Called on each journal change. Notifies when the recovery starts or stops waiting for an operator. */
  changed(): void {
    const { standstill, operatorRequest, timeline } = this.#journal.state;
    const before = this.#standstill;
    if (standstill === before) return;
    this.#standstill = standstill;
    const { recovery, approvalTimeoutSeconds, asked: plan } = this.#about();
    if (standstill === 'awaiting-approval' && plan !== null) {
      this.#askedAt = timeline.length;
      if (plan.hash === this.#pagedPlan) return;
      this.#pagedPlan = plan.hash;
      const source = { slug: recovery.scenario, timeline };
      this.#notify(approvalNotice(recovery.workflowId, plan, approvalTimeoutSeconds, source));
    } else if (standstill === 'needs-operator' && operatorRequest !== null) {
      this.#askedAt = timeline.length;
      this.#notify(operatorNotice(recovery.workflowId, operatorRequest));
    } else if (before === 'awaiting-approval' || before === 'needs-operator') {
      const answer = this.#journal.findAnswer(this.#askedAt);
      // Only the recovery's own plan is asked for again without an answer.
      if (answer !== undefined || this.#journal.state.phase !== 'awaiting-approval') this.#pagedPlan = null;
      if (answer !== undefined) this.#notify(answeredNotice(answer));
    }
  }

  /**
   * A child recovery announces its end only if it has sent a notice before. Otherwise the parent's notice covers it.
   */
  ended(result: RecoveryResult | null): void {
    const asked = (this.#journal.state.notices ?? 0) > 0;
    if (this.#about().dryRun || (findWaitingParent() !== undefined && !asked)) return;
    const failure = result === null ? (this.#journal.state.timeline.at(-1)?.what ?? null) : null;
    const text = endNotice(result, failure, this.#about().recovery.scenario, this.#journal.state.plan);
    this.#notify({ ...text, ...this.#reportToSchedule(result, text) });
  }

  /** Returns the schedule if its finding covers this end. */
  #reportToSchedule(result: RecoveryResult | null, text: NoticeText): Pick<Notice, 'schedule'> {
    const { recovery, settings, isAdmitted } = this.#about();
    const schedule = settings === undefined && isAdmitted ? null : findOwnSchedule();
    const report = schedule === null ? null : createRunReport(schedule, recovery, result, text);
    if (schedule === null || report === null || !flags.scheduledRunsReportFindings.isOn()) return {};
    const submit = () => CancellationScope.nonCancellable(() => reportFindings(report));
    this.#handedOver = this.#handedOver.then(submit).catch((error: unknown) => {
      this.#journal.note(`Notifications: the result was not reported for ${schedule}: ${failureFacts(error).message}`);
    });
    return { schedule };
  }

  /** Records the result of the first delivery attempt on every channel. */
  delivered({ recoveryId, noticeId, lines }: Delivered): void {
    if (recoveryId !== this.#about().recovery.recoveryId || !Array.isArray(lines)) return;
    for (const line of lines) this.#journal.hear(line);
    this.#unanswered.delete(withoutTime(String(noticeId)));
  }

  /** Resolves once all notices so far are in Temporal's store. */
  handedOver(): Promise<void> {
    return this.#handedOver;
  }

  /** Waits briefly for the delivery status, so that the report can include it. */
  async settled(): Promise<void> {
    await this.#handedOver;
    if (this.#unanswered.size === 0 || (await condition(() => this.#unanswered.size === 0, deliveryWaitMs))) return;
    const { recovery } = this.#about();
    this.#journal.note(
      `Notifications: some channels had not responded when this report was written; ${notificationsWorkflowId(recovery)} keeps trying`,
    );
  }

  #notify({ title, ...text }: NoticeText): void {
    const { recovery, settings, asked } = this.#about();
    const { state } = this.#journal;
    const before = state.notices ?? 0;
    if (settings === undefined) return;
    const calls = text.kind !== 'ended' && settings.escalation.length > 0;
    if (before === 0 && !calls && !settings.channels.some((channel) => isSubscribed(channel, text))) return;
    state.notices = before + 1;
    const now = Date.now();
    const about = describeSubject(recovery, text.urgent ? asked : null);
    const notice: Notice = {
      // The time keeps the id unique after a reset, which repeats the count.
      id: `${recovery.recoveryId}-${before + 1}-${now.toString(36)}`,
      at: new Date(now).toISOString(),
      recovery,
      title: `${about}: ${title}`,
      ...text,
    };
    this.#unanswered.add(withoutTime(notice.id));
    const handOver = () => CancellationScope.nonCancellable(() => handNotice(notice, settings, before === 0));
    this.#handedOver = this.#handedOver.then(handOver).catch((error: unknown) => {
      this.#unanswered.delete(withoutTime(notice.id));
      this.#journal.note(`Notifications: "${title}" could not be queued: ${failureFacts(error).message}`);
    });
  }
}

/** PagerDuty reads out and previews only the title. */
const longestProblem = 200;

/** The start of a title: where, and what is broken if there is a plan that says so. Pure. */
export function describeSubject({ scenario, target, cluster }: NoticedRecovery, plan: Plan | null): string {
  const run = `${scenario}: ${target || cluster} on ${cluster}`;
  const problem = plan && summarizePlan(plan, { slug: scenario }).find(({ topic }) => topic === 'problem');
  if (problem?.state !== 'known') return run;
  const text = sanitizeLine(problem.text);
  return `${text.length > longestProblem ? `${text.slice(0, longestProblem - 1)}…` : text} | ${run}`;
}

/** The workflow's clock can differ on replay after a worker took over, so the time must not decide which notice is meant. */
function withoutTime(noticeId: string): string {
  return noticeId.slice(0, noticeId.lastIndexOf('-'));
}

/** The content of a notice, without its recovery. */
export type NoticeText = Pick<Notice, 'kind' | 'title' | 'lines' | 'urgent' | 'result' | 'schedule'>;

/** Limits for a phone screen. The linked page has the rest. */
const mostLines = 12;
const longestLine = 400;

/** The plan's summary and what the approver must confirm come first, and are never dropped. Losses and warnings fill the remaining lines. */
export function approvalNotice(
  workflowId: string,
  plan: Plan,
  timeoutSeconds: number,
  source: PlanSource = {},
): NoticeText {
  return {
    kind: 'approval',
    title: 'a plan needs approval',
    urgent: true,
    result: null,
    lines: truncateLines(
      [
        ...summarizePlan(plan, source).map(formatSummaryLine),
        ...(plan.approvalBecause === undefined ? [] : [`Confirm: ${plan.approvalBecause}`]),
        ...listUnmet(plan).map((line) => `Warning: ${line}`),
        ...splitLosses(plan).unusual.map((line) => `Loses: ${line}`),
        ...splitWarnings(plan).unusual.map((line) => `Warning: ${line}`),
      ],
      [
        `Approve within ${Math.round(timeoutSeconds / 60)} min, or the run is refused: rekindle approve ${workflowId} --plan ${plan.hash}`,
      ],
    ),
  };
}

/** A list that does not fit its line ends with its full length. */
function formatSummaryLine({ label, text, items }: SummaryEntry): string {
  const line = sanitizeLine(`${label}: ${text}`);
  if (line.length <= longestLine || items.length === 0) return line;
  const total = `… (${plural(items.length, 'item')} in the plan)`;
  return `${line.slice(0, longestLine - total.length)}${total}`;
}

export function operatorNotice(
  workflowId: string,
  { title, code, message, next, allowed }: OperatorRequest,
): NoticeText {
  return {
    kind: 'operator',
    title: `"${sanitizeLine(title)}" failed and needs a decision`,
    urgent: true,
    result: null,
    lines: truncateLines(
      [`${code}: ${message}`, next],
      [`Decide ${allowed.join(', ')}: rekindle decide ${workflowId} ${allowed[0] ?? 'abort'}`],
    ),
  };
}

function answeredNotice({ what, actor }: TimelineEntry): NoticeText {
  return {
    kind: 'answered',
    title: actor === null ? 'continues without a decision' : `answered by ${sanitizeLine(actor)}`,
    urgent: false,
    result: null,
    lines: truncateLines([what]),
  };
}

/** `failure` is the cause if the recovery ended without a result. */
export function endNotice(
  result: RecoveryResult | null,
  failure: string | null,
  scenario = '',
  plan: Plan | null = null,
): NoticeText {
  const text = { kind: 'ended', urgent: needsOperator(result), result: result?.status ?? null } as const;
  if (result === null)
    return { ...text, title: 'ended without a result', lines: truncateLines([failure ?? 'the cause is unknown']) };
  const left = result.status === 'cancelled' ? result.left.map((line) => `Not rolled back: ${line}`) : [];
  const next = 'next' in result ? [result.next] : [];
  return {
    ...text,
    title: resultLabel(scenario, result.status, plan),
    lines: truncateLines([describeResult(result, { plan }), ...next, ...left, ...listTasks(result, { plan })]),
  };
}

/** Whether the outage may persist without an operator having accepted that. */
function needsOperator(result: RecoveryResult | null): boolean {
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

/** Truncates the lines. `last` is always kept. */
function truncateLines(lines: readonly string[], last: readonly string[] = []): string[] {
  const kept = lines.slice(0, mostLines - last.length);
  const more = lines.length - kept.length;
  if (more > 0) kept.splice(-1, 1, `and ${more + 1} more`);
  return [...kept, ...last].map((text) => {
    const line = sanitizeLine(text);
    return line.length > longestLine ? `${line.slice(0, longestLine - 1)}…` : line;
  });
}
