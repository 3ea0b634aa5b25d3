import { msToTs } from '@temporalio/common/lib/time.js';
import { expect, it } from 'vitest';
import { secondsBetweenActivities } from '../../bench/between-activities.ts';
import type { RecordedHistory } from '../../replay/replay.ts';

it('counts the time before, between and after activities, and none while two overlap', () => {
  const at = (seconds: number, startedEventId?: number) => ({
    eventTime: msToTs(seconds * 1000),
    ...(startedEventId && { activityTaskCompletedEventAttributes: { startedEventId } }),
  });
  const events = [at(100), at(101), at(102), at(103, 3), at(105, 2), at(107), at(108, 6), at(112)];
  expect(secondsBetweenActivities({ events } as unknown as RecordedHistory)).toBe(1 + 2 + 4);
});
