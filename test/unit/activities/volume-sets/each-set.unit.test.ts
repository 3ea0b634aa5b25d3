import { expect, it } from 'vitest';
import { poll } from '../../../../activities/runtime/polling.ts';
import { runEachSet } from '../../../../activities/volume-sets/each-set.ts';
import { RekindleError } from '../../../../errors/rekindle-error.ts';

/** Each set behaves as its id says. `earlierMs`: the time that earlier attempts have taken. */
function run(ids, { earlierMs = 0, hasWaitingSets = false, attempt = 1, owner = undefined } = {}) {
  let time = earlierMs;
  const sleep = async (ms) => {
    time += ms;
  };
  const pace = { now: () => time, began: () => 0, attempt: () => attempt, sleep, report() {} };
  return runEachSet({ sets: ids.map((id) => ({ id, owner })), hasWaitingSets }, pace, async ({ id }, own) => {
    if (id === 'stuck') await poll(own, 600, 'writer-stop', async () => ({ missing: 'its pod still runs' }));
    if (id !== 'done') throw new RekindleError(id, id);
    return { detail: id };
  });
}

it('leaves a set that waits behind, once others have waited for it', async () => {
  const unfinished = { message: 'its pod still runs', isUnfinished: true };
  expect(await run(['stuck', 'done'])).toMatchObject([unfinished, { detail: 'done' }]);
  expect(await run(['stuck'], { hasWaitingSets: true })).toMatchObject([unfinished]);
});

it('waits until the limit if no other set could continue', async () => {
  await expect(run(['stuck', 'forbidden'])).rejects.toThrow('waited 10 min');
});

it('lets Temporal retry a transient error, until the others have waited long enough', async () => {
  await expect(run(['throttled', 'done'])).rejects.toMatchObject({ code: 'throttled' });
  expect(await run(['throttled', 'done'], { earlierMs: 60_000 })).toMatchObject([
    { isUnfinished: true },
    { detail: 'done' },
  ]);
});

it('fails only the set that has a permanent error', async () => {
  expect(await run(['forbidden', 'done'])).toMatchObject([
    { code: 'forbidden', isUnfinished: false },
    { detail: 'done' },
  ]);
  await expect(run(['forbidden'])).rejects.toMatchObject({ code: 'forbidden' });
});

it('reports an outage that outlasts many retries as stuck', async () => {
  await expect(run(['unavailable'], { earlierMs: 80_000, attempt: 12 })).rejects.toMatchObject({ isStuck: true });
  await expect(run(['unavailable'], { earlierMs: 300_000, attempt: 2 })).rejects.toMatchObject({ retryable: true });
});

it('does not let a transient error of one member hold up a batch', async () => {
  const owner = { recoveryId: 'r', workflowId: 'w' };
  expect(await run(['throttled', 'done'], { owner })).toMatchObject([{ isUnfinished: true }, { detail: 'done' }]);
  await expect(run(['throttled'], { owner })).rejects.toMatchObject({ code: 'throttled' });
});
