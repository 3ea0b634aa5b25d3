import { msToTs } from '@temporalio/common/lib/time.js';
import { expect, it } from 'vitest';
import { between, renderProfile, timeProfile } from '../../bench/time-profile.ts';
import type { RecordedHistory } from '../../replay/replay.ts';

const at = (seconds: number) => ({ eventTime: msToTs(seconds * 1000) });
const scheduled = (seconds: number, name: string) => ({
  ...at(seconds),
  activityTaskScheduledEventAttributes: { activityType: { name } },
});
const completed = (seconds: number, scheduledEventId: number, startedEventId: number) => ({
  ...at(seconds),
  activityTaskCompletedEventAttributes: { scheduledEventId, startedEventId },
});
// As in Temporal, the start of an activity is written with its end: `wait` runs from 101 to 105, `read` from 102 to 103 and from 107 to 108.
const events = [
  ...[scheduled(100, 'wait'), scheduled(100, 'read'), at(102), completed(103, 2, 3), at(101), completed(105, 1, 5)],
  ...[scheduled(106, 'read'), at(107), completed(108, 7, 8), at(112)],
];
const profile = timeProfile({ events } as unknown as RecordedHistory);

it('counts the time before, between and after activities, and shares it where two overlap', () => {
  expect(Object.fromEntries(profile)).toEqual({ [between]: 1 + 2 + 4, wait: 3.5, read: 1.5 });
});

it('names the longest, and sums up the others', () => {
  expect(renderProfile(profile, 1, 1)).toBe('between activities 7.0 s, 2 others 5.0 s');
  expect(renderProfile(profile, 3, 1)).toBe('between activities 7.0 s, wait 3.5 s, read 1.5 s');
});
