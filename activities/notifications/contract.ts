import type { Notice } from '../../contracts/notifications/contract.ts';

export interface NotificationActivities {
  /**
   * Sends a notice through a channel of the inventory. Throws `unavailable` where a repeat may help, `notification-refused` where not.
   *
   * Safe to retry: the notice keeps its id, by which PagerDuty, webhooks and mail programs know it again. Only a chat shows a message twice,
   * when it took the first and its answer was lost.
   */
  sendNotification(request: NotificationRequest): Promise<void>;
}

export interface NotificationRequest {
  /** As the inventory names it. */
  readonly channel: string;
  readonly notice: Notice;
  /** Whom a channel of mail writes to beside its own addresses. */
  readonly emails: readonly string[];
  /** Ids of the channel's earlier urgent notices that no longer need attention. PagerDuty resolves their alerts. */
  readonly supersedes?: readonly string[] | undefined;
}
