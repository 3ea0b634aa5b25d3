import {
  allHandlersFinished,
  condition,
  getExternalWorkflowHandle,
  setCurrentDetails,
  setHandler,
} from '@temporalio/workflow';
import {
  deliveredSignal,
  isOfCluster,
  type Notice,
  type NotificationsInput,
  noticeSignal,
} from '../../../contracts/notifications/contract.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { endedHolders, NotificationDispatcher } from './dispatcher.ts';

/** How often a recovery that says nothing is looked for: one that was terminated takes no leave. */
const lookEvery = '1 hour';

/**
 * Brings the notices of one recovery to people. What must hold:
 * 1. A notice is tried until a channel took it, refused it for good, or was down for a day; the recovery waits for none of that.
 * 2. Each channel gets the notices in their order.
 * 3. It ends when the recovery has, and every notice is settled.
 */
export async function recoveryNotifications({
  recovery,
  settings,
  first,
}: NotificationsInput): Promise<Readonly<Record<string, readonly string[]>>> {
  const desk = new NotificationDispatcher(settings, async (noticeId, lines) => {
    const { workflowId, recoveryId } = recovery;
    // Without a run: the recovery may have gone on as another. When it is over, nobody listens any more.
    await getExternalWorkflowHandle(workflowId)
      .signal(deliveredSignal, { recoveryId, noticeId, lines })
      .catch(() => {});
  });
  const take = (notice: Notice) => {
    setCurrentDetails(`Last notice of \`${recovery.workflowId}\`: ${notice.title}`);
    desk.take(notice);
  };
  setHandler(noticeSignal, take);
  take(first);
  for (;;) {
    while (!desk.over && !(await condition(() => desk.over, lookEvery))) {
      if (!isOfCluster(first) && (await endedWithoutAWord(recovery))) take(gone(first));
    }
    const undelivered = await desk.settled();
    await condition(allHandlersFinished);
    if (desk.over) return undelivered;
  }
}

async function endedWithoutAWord(recovery: RecoveryIdentity): Promise<boolean> {
  try {
    return (await endedHolders({ holders: [recovery], unknownIsEnded: true })).length > 0;
  } catch {
    return false;
  }
}

function gone({ id, recovery }: Notice): Notice {
  return {
    id: `${id}-gone`,
    kind: 'ended',
    at: new Date(Date.now()).toISOString(),
    recovery,
    title: `${recovery.scenario}: ${recovery.target || recovery.cluster} on ${recovery.cluster}: ended from outside`,
    lines: [
      'It was terminated in Temporal and undid nothing. What it held or suspended may still be so: start it again, or look.',
    ],
    urgent: true,
    result: null,
  };
}
