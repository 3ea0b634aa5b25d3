import { tsToMs } from '@temporalio/common/lib/time.js';
import type { RecordedHistory } from '../replay/replay.ts';

/** Seconds of a run by the activity that was running. They add up to the whole run. */
export type TimeProfile = ReadonlyMap<string, number>;

/** No activity was running: Temporal stores each event, and hands out each workflow task and activity. A program without Temporal spends none of it. */
export const between = 'between activities';

/** Kinds of activities that ran at the same moment share it equally. Of one that was retried only the last attempt is known. Pure. */
export function timeProfile(
  { events: given }: RecordedHistory,
  window = { from: 0, to: Number.POSITIVE_INFINITY },
): TimeProfile {
  const events = given ?? [];
  const times = events.map(({ eventTime }) => Math.min(window.to, Math.max(window.from, tsToMs(eventTime))));
  const spans = events.flatMap(({ activityTaskCompletedEventAttributes: completed }, index) => {
    if (!completed) return [];
    const scheduled = events[Number(completed.scheduledEventId) - 1]?.activityTaskScheduledEventAttributes;
    const name = scheduled?.activityType?.name ?? '';
    return [{ name, from: times[Number(completed.startedEventId) - 1] ?? 0, to: times[index] ?? 0 }];
  });
  const moments = times.toSorted((left, right) => left - right);
  const profile = new Map([[between, 0]]);
  for (const [index, from] of moments.entries()) {
    const to = moments[index + 1] ?? from;
    const running = new Set(spans.filter((span) => span.from <= from && to <= span.to).map(({ name }) => name));
    for (const name of running.size === 0 ? [between] : running) {
      profile.set(name, (profile.get(name) ?? 0) + (to - from) / 1000 / Math.max(1, running.size));
    }
  }
  return profile;
}

/** `createVolumeSets 1.80 s, between activities 1.30 s, 12 others 0.90 s`: the longest first. Pure. */
export function renderProfile(profile: TimeProfile, named: number, digits: number): string {
  const sorted = [...profile].sort(([, left], [, right]) => right - left);
  const others = sorted.slice(named);
  const rest = [`${others.length} others`, others.reduce((sum, [, seconds]) => sum + seconds, 0)] as const;
  return [...sorted.slice(0, named), ...(others.length === 0 ? [] : [rest])]
    .map(([name, seconds]) => `${name} ${seconds.toFixed(digits)} s`)
    .join(', ');
}
