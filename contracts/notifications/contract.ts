/**
 * The contract between a recovery and the workflow that delivers its notifications. Notices pass through Temporal's
 * history, so they contain no address or secret.
 */
import type { RecoveryIdentity } from '../recovery/identity.ts';
import type { RecoveryStatus } from '../recovery/result.ts';

/** Delivers the notices of one recovery, and outlives the recovery while a channel is down. */
export const notificationsWorkflowType = 'recoveryNotifications';

/** One workflow per recovery, not per target. */
export function notificationsWorkflowId({ recoveryId }: Pick<RecoveryIdentity, 'recoveryId'>): string {
  return `notifications/${recoveryId}`;
}

/**
 * About a recovery:
 * - `approval`: a plan needs approval.
 * - `operator`: a step has exhausted its retries and needs a decision.
 * - `escalation`: one of these is still unanswered.
 * - `answered`: an operator has answered.
 * - `ended`: the recovery has ended.
 * About a cluster, from the `readiness` schedule:
 * - `readiness`: something is not recoverable.
 * - `drill`: a drill is overdue.
 * - `ready`: both are resolved.
 */
export const noticeKinds = [
  ...(['approval', 'operator', 'escalation', 'answered', 'ended'] as const),
  ...(['readiness', 'drill', 'ready'] as const),
] as const;
export type NoticeKind = (typeof noticeKinds)[number];

/** The events that a channel can subscribe to. `problem` is an end that needs action. */
export const noticeEvents = ['approval', 'operator', 'ended', 'problem', 'readiness', 'drill'] as const;
export type NoticeEvent = (typeof noticeEvents)[number];

export interface Notice {
  /** The same in every attempt and on every channel, so that receivers can deduplicate. */
  readonly id: string;
  readonly kind: NoticeKind;
  /** ISO 8601 */
  readonly at: string;
  readonly recovery: NoticedRecovery;
  /** A one-sentence summary. */
  readonly title: string;
  /** The details, one per line. */
  readonly lines: readonly string[];
  /** Whether an operator must act. */
  readonly urgent: boolean;
  /** Null while the recovery runs, and if it ended without a result. */
  readonly result: RecoveryStatus | null;
}

export interface NoticedRecovery extends RecoveryIdentity {
  readonly scenario: string;
  readonly cluster: string;
  readonly target: string;
  readonly incident: string | null;
}

/** The inventory's notification settings without addresses and secrets. The worker looks a channel up by name. */
export interface NotificationSettings {
  readonly channels: readonly Subscription[];
  /** In escalation order. */
  readonly escalation: readonly Escalation[];
}

export interface Subscription {
  readonly name: string;
  readonly on: readonly NoticeEvent[];
}

export interface Escalation {
  /** How long the recovery has waited for an answer. */
  readonly afterSeconds: number;
  /** Whom to call and how, in one line. */
  readonly contact: string;
  readonly email: string | null;
  /** Channels that reach this person; null means all channels that were already notified. */
  readonly channels: readonly string[] | null;
}

export interface NotificationsInput {
  readonly recovery: RecoveryIdentity;
  readonly settings: NotificationSettings;
  readonly first: Notice;
}

/** Whether a channel subscribes to this notice. */
export function isSubscribed({ on }: Subscription, { kind, urgent }: Pick<Notice, 'kind' | 'urgent'>): boolean {
  if (kind === 'ended') return on.includes('ended') || (urgent && on.includes('problem'));
  return kind !== 'escalation' && kind !== 'answered' && kind !== 'ready' && on.includes(kind);
}

/** Whether the notice is about a cluster's readiness rather than a recovery. */
export function isClusterNotice({ kind }: Pick<Notice, 'kind'>): boolean {
  return kind === 'readiness' || kind === 'drill' || kind === 'ready';
}

/** Whether an earlier urgent notice needs no more attention once `notice` is sent. Pure. */
export function isSuperseded(earlier: Pick<Notice, 'kind'>, notice: Pick<Notice, 'kind'>): boolean {
  if (notice.kind === 'readiness' || notice.kind === 'drill') return earlier.kind === notice.kind;
  // The question of an escalation is still unanswered.
  return notice.kind !== 'escalation';
}

/** Sent to the recovery after one attempt on every channel. `lines` go into its timeline. */
export interface Delivered {
  readonly recoveryId: string;
  readonly noticeId: string;
  readonly lines: readonly string[];
}
