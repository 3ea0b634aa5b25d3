import { Context } from '@temporalio/activity';
import { afterEach, expect, it, vi } from 'vitest';
import { reportDetail, startHeartbeats } from '../../../../activities/runtime/activity-runtime.ts';
import { temporalSchema } from '../../../../config/schema/temporal.ts';
import { getHeartbeatIntervalMs, localHeartbeat, resolveHeartbeat } from '../../../../contracts/heartbeat.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

it.each([
  [{}, 5_000, 20_000],
  [localHeartbeat, 700, 2_700],
  [{ heartbeatTimeoutSeconds: 8 }, 2_000, 8_000],
  [{ heartbeatTimeoutSeconds: 60 }, 5_000, 60_000],
  [{ heartbeatIntervalSeconds: 30, heartbeatTimeoutSeconds: 90 }, 30_000, 90_000],
])('the settings %j mean an interval of %i ms and a timeout of %i ms', (fields, intervalMs, timeoutMs) => {
  expect(resolveHeartbeat(temporalSchema.parse(fields))).toEqual({ intervalMs, timeoutMs });
});

it.each([
  [{ heartbeatTimeoutSeconds: 1.5 }, '2.7 to 120 seconds'],
  [{ heartbeatTimeoutSeconds: 20_000 }, '2.7 to 120 seconds'],
  [{ heartbeatIntervalSeconds: 0 }, '0.5 to 30 seconds'],
  [{ heartbeatIntervalSeconds: 10 }, 'at most a third of heartbeatTimeoutSeconds (20)'],
  [{ heartbeatIntervalSeconds: 5, heartbeatTimeoutSeconds: 5 }, 'at most a third of heartbeatTimeoutSeconds (5)'],
])('the settings %j are refused', (fields, message) => {
  expect(temporalSchema.safeParse(fields).error?.issues[0]?.message).toContain(message);
});

it.each([
  [20_000, 5_000],
  [90_000, 5_000],
  [undefined, 5_000],
  [10_000, 2_500],
  [2_700, 675],
])('by default, an activity with a timeout of %s ms heartbeats every %i ms', (timeoutMs, intervalMs) => {
  expect(getHeartbeatIntervalMs(resolveHeartbeat({}), timeoutMs)).toBe(intervalMs);
});

it('an activity that reports every second sends its first detail at once, then the latest at each interval', () => {
  vi.useFakeTimers();
  const heartbeat = vi.fn();
  const context = { heartbeat } as unknown as Context;
  vi.spyOn(Context, 'current').mockReturnValue(context);
  const stop = startHeartbeats(context, 5_000);
  for (let second = 0; second < 12; second++) {
    reportDetail(`second ${second}`);
    vi.advanceTimersByTime(1_000);
  }
  stop();
  vi.advanceTimersByTime(60_000);
  expect(heartbeat.mock.calls).toEqual([['second 0'], ['second 4'], ['second 9']]);
});
