/** What Temporal itself shows of a recovery: its page, and its line in the list. */
import { workflowMetadataQuery } from '@temporalio/workflow';
import { expect, inject, it } from 'vitest';
import { toListedRecovery } from '../../../client/recoveries/listed-recovery.ts';
import { progressQuery } from '../../../contracts/recovery/messages.ts';
import { longestKeyword, recoveryAttributes } from '../../../contracts/recovery/search-attributes.ts';
import { barrier, fail, type LadderHandle, LadderWorld, withLadder } from './ladder-run.ts';

const address = inject('temporalAddress');

const pageOf = async (handle: LadderHandle) => (await handle.query(workflowMetadataQuery)).currentDetails;

it('the page shows the step under way and then the result, and the Call Stack tab shows where it waits', async () => {
  const [world, second] = [new LadderWorld(), barrier()];
  world.onClimb = (rung) => (rung === 'two' ? second.wait() : undefined);
  await withLadder(address, world, async (start) => {
    const handle = await start();
    await second.arrived;
    expect(await pageOf(handle)).toMatch(/done \| Climb one .*\n.*running \| Climb two/);
    const stack = await handle.query('__stack_trace');
    second.open();
    expect(stack).toContain('at run (test/workflow/engine/ladder.ts:');
    await handle.result();
    expect(await pageOf(handle)).toContain('**Recovered.**');
  });
});

it('an error of workflow code still names the place where it was thrown', async () => {
  const failure = await withLadder(address, new LadderWorld(), async (start) =>
    (await start({ bugIn: 'result' })).result().catch((error: Error) => error.cause),
  );
  expect(failure).toMatchObject({ cause: { stack: expect.stringMatching(/at .*ladder\.ts:\d+/) } });
});

it('an error in planning code waits for an operator, as it does in a planner activity', async () => {
  await withLadder(address, new LadderWorld(), async (start) => {
    const handle = await start({ bugIn: 'planning' });
    const getRequest = async () => (await handle.query(progressQuery)).operatorRequest;
    await expect.poll(getRequest).toMatchObject({ stepId: 'assess', code: 'internal' });
    await handle.cancel();
    expect((await handle.result()).status).toBe('cancelled');
  });
});

it('a target that no search attribute could hold is listed whole', async () => {
  const name = 'a very long ladder, '.repeat(200);
  await withLadder(address, new LadderWorld(), async (start) => {
    const handle = await start({ name });
    expect((await handle.result()).status).toBe('recovered');
    const described = await handle.describe();
    expect(described.typedSearchAttributes.get(recoveryAttributes.target)).toHaveLength(longestKeyword);
    expect(toListedRecovery(described).target).toBe(name);
  });
});

it.each([
  { end: 'recovered', listed: ['one', 'two', 'three'] },
  { end: 'partial', listed: undefined },
])('what was restored from is listed only once everything is proved: $end', async ({ end, listed }) => {
  const world = new LadderWorld();
  if (end === 'partial')
    world.evidence = () => {
      throw fail('unavailable', 'nobody answers');
    };
  await withLadder(address, world, async (start) => {
    const handle = await start();
    expect((await handle.result()).status).toBe(end);
    expect(toListedRecovery(await handle.describe()).restoredFrom).toEqual(listed);
  });
});
