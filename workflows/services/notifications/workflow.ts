/**
 * One workflow per recovery delivers its notices to the configured channels and escalates unanswered questions. It
 * outlives the recovery while a channel is down.
 */
import {
  allHandlersFinished,
  condition,
  getExternalWorkflowHandle,
  setCurrentDetails,
  setHandler,
} from '@temporalio/workflow';
import { isClusterNotice, type Notice, type NotificationsInput } from '../../../contracts/notifications/contract.ts';
import { deliveredSignal, noticeSignal } from '../../../contracts/notifications/messages.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { endedHolders, NotificationDispatcher } from './dispatcher.ts';

/** How often to check whether the recovery still runs. A terminated one sends no final notice. */
const livenessInterval = '1 hour';

/**
 * Invariants:
 * 1. A notice is retried until the channel accepts it, rejects it permanently, or has been down for a day. The
 * recovery never waits for this.
 * 2. Each channel receives the notices in order.
 * 3. The workflow ends when the recovery has ended and every notice is delivered or abandoned.
 */
export async function recoveryNotifications({
  recovery,
  settings,
  first,
}: NotificationsInput): Promise<Readonly<Record<string, readonly string[]>>> {
  const dispatcher = new NotificationDispatcher(settings, async (noticeId, lines) => {
    const { workflowId, recoveryId } = recovery;
    // No run id, because the recovery may have continued as new. The signal fails once it has ended.
    await getExternalWorkflowHandle(workflowId)
      .signal(deliveredSignal, { recoveryId, noticeId, lines })
      .catch(() => {});
  });
  const take = (notice: Notice) => {
    setCurrentDetails(`Last notice of \`${recovery.workflowId}\`: ${notice.title}`);
    dispatcher.take(notice);
  };
  setHandler(noticeSignal, take);
  take(first);
  for (;;) {
    while (!dispatcher.over && !(await condition(() => dispatcher.over, livenessInterval))) {
      if (!isClusterNotice(first) && (await hasEnded(recovery))) take(toTerminatedNotice(first));
    }
    const undelivered = await dispatcher.settled();
    await condition(allHandlersFinished);
    if (dispatcher.over) return undelivered;
  }
}

async function hasEnded(recovery: RecoveryIdentity): Promise<boolean> {
  try {
    return (await endedHolders({ holders: [recovery], unknownIsEnded: true })).length > 0;
  } catch {
    return false;
  }
}

function toTerminatedNotice({ id, recovery }: Notice): Notice {
  return {
    id: `${id}-gone`,
    kind: 'ended',
    at: new Date(Date.now()).toISOString(),
    recovery,
    title: `${recovery.scenario}: ${recovery.target || recovery.cluster} on ${recovery.cluster}: terminated`,
    lines: [
      'The run was terminated in Temporal and rolled nothing back. Workloads or groups may still be paused: re-run it, or check them manually.',
    ],
    urgent: true,
    result: null,
  };
}
