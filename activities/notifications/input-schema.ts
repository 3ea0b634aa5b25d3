import { z } from 'zod';
import { line, uuid } from '../../contracts/name-schemas.ts';
import { noticeKinds } from '../../contracts/notifications/contract.ts';
import { exitCodes, type RecoveryStatus } from '../../contracts/recovery/result.ts';
import { inputsOf } from '../checked-inputs.ts';
import { name, workflowId } from '../input-fields.ts';
import type { NotificationActivities } from './contract.ts';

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
