import { defineSignal } from '@temporalio/workflow';
import type { RecoveryIdentity } from '../recovery/identity.ts';
import type { RecoveryStatus } from '../recovery/result.ts';

/** The type of the workflow that brings the notices of one recovery to people, and outlives it where a channel is down. */
export const notificationsWorkflowType = 'recoveryNotifications';

/** One for each recovery: a later one of the same target has notices of its own. */
export function notificationsWorkflowId({ recoveryId }: Pick<RecoveryIdentity, 'recoveryId'>): string {
  return `notifications/${recoveryId}`;
}

/**
 * - `approval`    a plan waits for a person
 * - `operator`    a step is out of retries and waits for a person
 * - `escalation`  nobody has answered one of these for a while
 * - `answered`    somebody has: whoever was woken may go back to sleep
 * - `ended`       the recovery is over
 *
 * Of a cluster, by the schedule `readiness`:
 * - `readiness`   something in it could not be recovered now
 * - `drill`       a drill is overdue
 * - `ready`       neither is so any more
 */
export const noticeKinds = [
  ...(['approval', 'operator', 'escalation', 'answered', 'ended'] as const),
  ...(['readiness', 'drill', 'ready'] as const),
] as const;
export type NoticeKind = (typeof noticeKinds)[number];

/** What a channel may ask for. `problem`: ends after which somebody must act. */
export const noticeWishes = ['approval', 'operator', 'ended', 'problem', 'readiness', 'drill'] as const;
export type NoticeWish = (typeof noticeWishes)[number];

/** What people are told at one moment of a recovery. It passes through the history, and never holds a secret. */
export interface Notice {
  /** The same in every attempt and on every channel: by it a receiver knows a repeat. */
  readonly id: string;
  readonly kind: NoticeKind;
  /** ISO 8601 */
  readonly at: string;
  readonly recovery: NoticedRecovery;
  /** One sentence that says it all. */
  readonly title: string;
  /** What whoever must decide needs to know, a line each. */
  readonly lines: readonly string[];
  /** Whether somebody must act. */
  readonly urgent: boolean;
  /** Null while it runs, and for a recovery that broke off. */
  readonly result: RecoveryStatus | null;
}

export interface NoticedRecovery extends RecoveryIdentity {
  readonly scenario: string;
  readonly cluster: string;
  readonly target: string;
  readonly incident: string | null;
}

/** What the inventory says of whom to tell, without addresses and secrets: the worker looks a channel up by its name. */
export interface NotificationSettings {
  readonly channels: readonly Subscription[];
  /** In the order in which people are called. */
  readonly escalation: readonly Escalation[];
}

export interface Subscription {
  readonly name: string;
  readonly on: readonly NoticeWish[];
}

export interface Escalation {
  /** Seconds for which the recovery has stood still. */
  readonly afterSeconds: number;
  /** Who is to be called and how, in one line. */
  readonly contact: string;
  readonly email: string | null;
  /** Channels that reach this person; null for all that were asked before. */
  readonly channels: readonly string[] | null;
}

export interface NotificationsInput {
  readonly recovery: RecoveryIdentity;
  readonly settings: NotificationSettings;
  readonly first: Notice;
}

/** Whether a channel asked for such a notice. Pure. */
export function wants({ on }: Subscription, { kind, urgent }: Pick<Notice, 'kind' | 'urgent'>): boolean {
  if (kind === 'ended') return on.includes('ended') || (urgent && on.includes('problem'));
  return kind !== 'escalation' && kind !== 'answered' && kind !== 'ready' && on.includes(kind);
}

/** Whether it is about a cluster, of which there is no recovery now. Pure. */
export function isOfCluster({ kind }: Pick<Notice, 'kind'>): boolean {
  return kind === 'readiness' || kind === 'drill' || kind === 'ready';
}

/** Whether an earlier urgent notice needs no more attention once `notice` is sent. Pure. */
export function isSuperseded(earlier: Pick<Notice, 'kind'>, notice: Pick<Notice, 'kind'>): boolean {
  if (notice.kind === 'readiness' || notice.kind === 'drill') return earlier.kind === notice.kind;
  // The question of an escalation is still unanswered.
  return notice.kind !== 'escalation';
}

/** To the notifications of a recovery: the next notice. */
export const noticeSignal = defineSignal<[Notice]>('notice');

/** To the recovery: every channel was tried once for a notice, and what its report must say about that. */
export interface Delivered {
  readonly recoveryId: string;
  readonly noticeId: string;
  readonly lines: readonly string[];
}
export const deliveredSignal = defineSignal<[Delivered]>('delivered');
