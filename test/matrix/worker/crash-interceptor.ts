import { writeFileSync } from 'node:fs';
import type { Context, Info } from '@temporalio/activity';
import type { Client } from '@temporalio/client';
import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { onWrite } from './answered-writes.ts';
import { type CrashOrder, isFreezePoint } from './crash-order.ts';
import { Freezer } from './freezer.ts';

/** How often the history is asked whether the completion is recorded, milliseconds. */
const lookMs = 5;

/** Kills or freezes this very process as ordered, and cancels the run in the activity that the order names. */
export function crashInterceptor(order: CrashOrder, connect: () => Promise<Client>): ActivityInterceptorsFactory {
  const calls = new Set<string>();
  const [cancelIn, cancelledCall = '1'] = order.cancelIn?.split('#') ?? [];
  const cancellable = new Set<string>();
  const freezer = isFreezePoint(order.point) ? new Freezer(false) : null;
  let armed: Context | undefined;
  return (context) => ({
    inbound: {
      async execute(input, next) {
        const { info, cancelled } = context;
        if (!isStruck(order.workflowId, info.workflowExecution?.workflowId ?? '')) return next(input);
        // The process thaws only after the run has ended, so all that it does for the run from then on is stale.
        if (armed !== undefined && freezer?.isStale(armed)) {
          freezer.markStale(context, order.marker);
          return next(input);
        }
        const cancel = async () => {
          await (await connect()).workflow.getHandle(order.workflowId).cancel();
          await cancelled;
        };
        if (`${info.activityType}+` === cancelIn && cancellable.size === 0) {
          await next(input);
          cancellable.add(info.activityId);
          await cancel();
        }
        if (info.activityType === cancelIn && cancellable.add(info.activityId).size >= Number(cancelledCall))
          await cancel();
        if (info.activityType !== order.activity) return next(input);
        if (order.point === 'denied' && isFirst(order)) throw new RekindleError('forbidden', 'denied by the matrix');
        calls.add(info.activityId);
        if (calls.size !== order.call) return next(input);
        if (freezer !== null) {
          armed = context;
          return freezer.runArmed(context, order.marker, () => next(input));
        }
        if (order.point === 'before') die(order);
        if (order.point === 'writing') onWrite(new RegExp(order.write ?? ''), () => die(order));
        const result = await next(input);
        if (order.point === 'cancelled' && isFirst(order)) await cancel();
        if (order.point === 'aborted' && isFirst(order)) throw new RekindleError('forbidden', 'denied by the matrix');
        if (order.point === 'effect') die(order);
        if (order.point === 'after') void onceRecorded(info, connect).then(() => die(order));
        return result;
      },
    },
  });
}

function isStruck(ordered: string, workflowId: string): boolean {
  return ordered.endsWith('*') ? workflowId.startsWith(ordered.slice(0, -1)) : workflowId === ordered;
}

/** Whether no process has carried out this order before. */
function isFirst({ marker }: CrashOrder): boolean {
  try {
    writeFileSync(marker, '', { flag: 'wx' });
    return true;
  } catch {
    return false;
  }
}

function die(order: CrashOrder): void {
  if (isFirst(order)) process.kill(process.pid, 'SIGKILL');
}

/** Resolves when Temporal has recorded the completion of the activity. */
export async function onceRecorded(info: Info, connect: () => Promise<Client>): Promise<void> {
  const client = await connect();
  while (!(await completionRecorded(client, info))) await new Promise((resolve) => setTimeout(resolve, lookMs));
}

/** Whether Temporal has recorded the completion of the activity, or of the planner that made this read. */
export async function completionRecorded(client: Client, info: Info): Promise<boolean> {
  const { events } = await client.workflow
    .getHandle(info.workflowExecution?.workflowId ?? '', info.workflowExecution?.runId)
    .fetchHistory();
  const scheduled = events?.find(
    ({ activityTaskScheduledEventAttributes: found }) => found?.activityId === info.activityId.split('/')[0],
  );
  return (
    events?.some(
      ({ activityTaskCompletedEventAttributes: found }) =>
        scheduled !== undefined && String(found?.scheduledEventId) === String(scheduled.eventId),
    ) ?? false
  );
}
