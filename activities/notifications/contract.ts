import { z } from 'zod';
import { line, uuid } from '../../contracts/name-schemas.ts';
import type { Notice } from '../../contracts/notifications/contract.ts';
import { noticeKinds } from '../../contracts/notifications/contract.ts';
import { exitCodes, type RecoveryStatus } from '../../contracts/recovery/result.ts';
import { inputsOf } from '../runtime/checked-inputs.ts';
import { name, workflowId } from '../runtime/input-fields.ts';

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

const text = z.string().max(3_000);
const noticeId = z.string().regex(/^[\w-]{1,200}$/);
const statuses = Object.keys(exitCodes) as [RecoveryStatus, ...RecoveryStatus[]];

export const notificationInputs = inputsOf<NotificationActivities>()({
  sendNotification: z.strictObject({
    channel: name,
    emails: z.array(line(254)).max(100),
    supersedes: z.array(noticeId).max(10_000).optional(),
    notice: z.strictObject({
      id: noticeId,
      kind: z.enum(noticeKinds),
      at: z.iso.datetime(),
      recovery: z.strictObject({
        workflowId,
        recoveryId: uuid,
        scenario: text,
        cluster: text,
        target: text,
        incident: text.nullable(),
      }),
      title: text,
      lines: z.array(text).max(50),
      urgent: z.boolean(),
      result: z.enum(statuses).nullable(),
    }),
  }),
});
