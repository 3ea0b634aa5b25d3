import { proxyActivities } from '@temporalio/workflow';
import type { CoordinationActivities } from '../../activities/coordination/contract.ts';
import type { NotificationActivities } from '../../activities/notifications/contract.ts';
import { reading, waiting } from '../recovery/retries.ts';

/** A receiver that is slow must not get the same notice again while it still works on the first. */
const attempt = { ...reading, startToCloseTimeout: '1 minute' } as const;

/** One attempt: its failure is what the recovery's report shows. */
export const { sendNotification: sendOnce } = proxyActivities<NotificationActivities>({
  ...attempt,
  scheduleToCloseTimeout: '2 minutes',
  retry: { maximumAttempts: 1 },
});

/** For a day: by then people know of the recovery in another way. */
export const { sendNotification: sendPatiently } = proxyActivities<NotificationActivities>({
  ...attempt,
  scheduleToCloseTimeout: '24 hours',
  retry: { initialInterval: '1 second', backoffCoefficient: 2, maximumInterval: '1 minute' },
});

export const { endedHolders } = proxyActivities<CoordinationActivities>(waiting(120));
