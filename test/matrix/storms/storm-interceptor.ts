import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Info } from '@temporalio/activity';
import type { Client } from '@temporalio/client';
import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import { completionRecorded, onceRecorded } from '../worker/crash-interceptor.ts';
import type { CrashPoint } from '../worker/crash-order.ts';
import { Freezer } from '../worker/freezer.ts';

/** `frozen`: an agent is stopped past the timeout, just before the first change or program of each activity. */
export type StormPoint = CrashPoint | 'frozen';

/** As in "the agent ... each of its activities". */
export function describeStrike(point: StormPoint): string {
  return point === 'frozen' ? 'is frozen in' : `dies ${point}`;
}

/** A process dies in every activity of one run, once in each. */
export interface StormOrder {
  readonly workflowId: string;
  readonly point: StormPoint;
  /** Only the first call of each of these activities, also inside a planner; default: all. */
  readonly activities?: readonly string[];
  /** Folder with one file for each death, `<activity>.<activity id>.<process name>`. */
  readonly deaths: string;
  /** Tells the processes of a storm apart, such as the host. */
  readonly name: string;
}

/** Kills this very process with SIGKILL in each activity of the run that it has not died in yet. */
export function stormInterceptor(order: StormOrder, connect: () => Promise<Client>): ActivityInterceptorsFactory {
  mkdirSync(order.deaths, { recursive: true });
  const finished = new Map<string, Info>();
  /** One death comes after all that was recorded by then: what ended beside the first has no other moment to die after. */
  const dieAfter = async (info: Info): Promise<void> => {
    await onceRecorded(info, connect);
    const client = await connect();
    const markers: string[] = [];
    for (const [marker, other] of finished) if (await completionRecorded(client, other)) markers.push(marker);
    dieOnce(...markers);
  };
  const freezer = order.point === 'frozen' ? new Freezer(true) : null;
  return (context) => ({
    inbound: {
      async execute(input, next) {
        const { info } = context;
        if (info.workflowExecution?.workflowId !== order.workflowId) return next(input);
        if (order.activities?.includes(info.activityType) === false) return next(input);
        const marker = join(
          order.deaths,
          `${info.activityType}.${order.activities ? 'first' : info.activityId}.${order.name}`,
        );
        if (freezer !== null) return freezer.runArmed(context, marker, () => next(input));
        if (order.point === 'before') dieOnce(marker);
        const result = await next(input);
        if (order.point === 'effect') dieOnce(marker);
        if (order.point === 'after') {
          finished.set(marker, info);
          void dieAfter(info);
        }
        return result;
      },
    },
  });
}

/** Dies unless it has died of all of them before. */
function dieOnce(...markers: readonly string[]): void {
  const fresh = markers.filter((marker) => {
    try {
      writeFileSync(marker, '', { flag: 'wx' });
      return true;
    } catch {
      return false;
    }
  });
  if (fresh.length > 0) process.kill(process.pid, 'SIGKILL');
}
