import { Cron } from 'croner';
import type { DesiredSchedule } from '../../../client/schedules/desired-schedules.ts';
import { minute, sleep, sleepUntil, timestamp } from '../clock.ts';
import { encode, type TemporalService } from './service.ts';

/** Runs a Temporal Schedule forever, with its catch-up window. A run is skipped while the previous one is open. */
export async function runSchedule(
  temporal: TemporalService,
  { options }: DesiredSchedule,
  isWanted: (due: number) => boolean | Promise<boolean>,
): Promise<never> {
  const { workflowType, workflowId: prefix, args } = options.action;
  let isRunning = false;
  let lastCompletionResult: { payloads: object[] } | undefined;
  for (let due = getNextTime(options.spec, Date.now()); ; due = getNextTime(options.spec, due)) {
    await sleepUntil(due);
    while (!temporal.isUp) await sleep(minute);
    if (isRunning || Date.now() - due > Number(options.policies.catchupWindow) || !(await isWanted(due))) continue;
    const workflowId = `${prefix}-${timestamp(due)}`;
    isRunning = true;
    const request = { workflowType: String(workflowType), workflowId, arguments: encode(args), lastCompletionResult };
    void temporal.start(request)?.closed.then(({ result }) => {
      isRunning = false;
      if (result !== undefined) lastCompletionResult = { payloads: [result] };
      temporal.forget(workflowId);
    });
  }
}

function getNextTime({ intervals, cronExpressions, timezone }: DesiredSchedule['options']['spec'], after: number) {
  const [interval] = intervals ?? [];
  if (interval === undefined) return getNextCronTime(cronExpressions[0], after, timezone);
  const [every, offset] = [Number(interval.every), Number(interval.offset ?? 0)];
  return (Math.floor((after - offset) / every) + 1) * every + offset;
}

export function getNextCronTime(expression: string, after: number, timezone?: string): number {
  return new Cron(expression, timezone ? { timezone } : { utcOffset: 0 }).nextRun(new Date(after)).getTime();
}
