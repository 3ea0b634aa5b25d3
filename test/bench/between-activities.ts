import { tsToMs } from '@temporalio/common/lib/time.js';
import type { RecordedHistory } from '../replay/replay.ts';

/**
 * Seconds of a run in which none of its activities was running: Temporal stores each event, and hands out each workflow task and activity.
 * A program without Temporal spends none of them. Pure.
 */
export function secondsBetweenActivities({ events }: RecordedHistory): number {
  const times = (events ?? []).map(({ eventTime }) => tsToMs(eventTime));
  const spans = (events ?? []).flatMap(({ activityTaskCompletedEventAttributes: completed }, index) =>
    completed ? [{ from: times[Number(completed.startedEventId) - 1] ?? 0, to: times[index] ?? 0 }] : [],
  );
  let [idle, busyUntil] = [0, times[0] ?? 0];
  for (const { from, to } of spans.sort((left, right) => left.from - right.from)) {
    idle += Math.max(0, from - busyUntil);
    busyUntil = Math.max(busyUntil, to);
  }
  return (idle + (times.at(-1) ?? 0) - busyUntil) / 1000;
}
