import { describe, expect, it } from 'vitest';
import {
  AdaptiveWritePool,
  increaseConcurrency,
  initialConcurrency,
  maxConcurrency,
  reduceConcurrency,
} from '../../../../../activities/restore/apply/write-pool.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';

describe('the width', () => {
  it('doubles with each round until the first refusal, and grows by one a round from then on', () => {
    let width = initialConcurrency;
    for (let answer = 0; answer < 16; answer += 1) width = increaseConcurrency(width);
    expect(width.limit).toBe(32);
    width = reduceConcurrency(width, 0, 1);
    expect(width.limit).toBe(16);
    for (let answer = 0; answer < 16; answer += 1) width = increaseConcurrency(width);
    expect(width.limit).toBeCloseTo(17, 0);
  });

  it('is halved once for all writes that are refused together, and never ends', () => {
    const once = reduceConcurrency(initialConcurrency, 1_000, null);
    const again = reduceConcurrency(once, 1_200, 3);
    expect([once.limit, again.limit]).toEqual([8, 8]);
    expect(again.restUntil).toBe(4_200);
    let width = again;
    for (let second = 3; second < 20; second += 2) width = reduceConcurrency(width, second * 1_000, 0);
    expect(width.limit).toBeGreaterThanOrEqual(1);
  });

  it('has an end', () => {
    let width = initialConcurrency;
    for (let answer = 0; answer < 1_000; answer += 1) width = increaseConcurrency(width);
    expect(width.limit).toBe(maxConcurrency);
  });
});

const refusal = () => new RekindleError('throttled', 'too many', { details: { retryAfterSeconds: 2 } });

describe('the lanes', () => {
  it('repeat what a loaded server refuses, after the time that it asks for, and do each item once', async () => {
    const pace = new TestPace(0);
    const lanes = new AdaptiveWritePool(pace);
    const done: number[] = [];
    let asked = 0;
    const whole = await lanes.each(
      Array.from({ length: 300 }, (_, index) => index),
      async (item) => {
        const answer = await lanes.call(async () => {
          asked += 1;
          await Promise.resolve();
          if (asked % 7 === 0) throw refusal();
          return item;
        });
        done.push(answer);
      },
    );
    expect(whole).toBe(true);
    expect(done.toSorted((one, other) => one - other)).toEqual(Array.from({ length: 300 }, (_, index) => index));
    expect(pace.now()).toBeGreaterThanOrEqual(2_000);
  });

  it('begin nothing after a cancel, and let settle what is under way', async () => {
    const pace = new TestPace();
    const lanes = new AdaptiveWritePool(pace);
    let begun = 0;
    let settled = 0;
    const whole = await lanes.each(
      Array.from({ length: 1_000 }, (_, index) => index),
      async (item) => {
        await lanes.call(async () => {
          begun += 1;
          if (item === 100) pace.controller.abort();
          await new Promise((resolve) => setImmediate(resolve));
          settled += 1;
        });
      },
    );
    expect(whole).toBe(false);
    expect(settled).toBe(begun);
    expect(begun).toBeLessThan(400);
  });

  it('answer for all items only where all of them are done', async () => {
    const pace = new TestPace();
    const lanes = new AdaptiveWritePool(pace);
    const done: number[] = [];
    const work = async (item: number) => void done.push(item);
    await lanes.all([1, 2], work);
    expect(done).toEqual([1, 2]);
    pace.controller.abort();
    await expect(lanes.all([3], work)).rejects.toThrow(/abort/i);
  });

  it('end with the first failure that concerns all items', async () => {
    const lanes = new AdaptiveWritePool(new TestPace());
    const failing = lanes.each([1, 2, 3], async () => {
      throw new RekindleError('unavailable', 'away');
    });
    await expect(failing).rejects.toMatchObject({ code: 'unavailable' });
  });
});
