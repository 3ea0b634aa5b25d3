import { AsyncLocalStorage } from 'node:async_hooks';
import { expect, it } from 'vitest';
import { assignInPlace } from '../../../../lib/objects.ts';
import { withDirectRuntime } from '../../../../workflows/engine/direct-calls.ts';
import { findDirectGroup } from '../../../../workflows/engine/direct-steps.ts';
import { runSteps } from '../../../../workflows/engine/run-steps.ts';
import { readOnlyContext } from '../../../../workflows/engine/scenario.ts';
import { scenario } from '../../../../workflows/scenarios/volume-rebind/part.ts';
import { proceeding } from '../scenarios/volume-rebind/rebind-facts.ts';

function listGroups(isBatched) {
  const { work } = proceeding({});
  let open = scenario.steps(work, scenario.memory(work), { ...readOnlyContext, recoveryId: 'r', workflowId: 'w' });
  const groups = [];
  while (open.length > 0) {
    const group = findDirectGroup(open, isBatched);
    groups.push(group.map(({ id }) => id.replace(/^hold-.*/, 'hold')).join(' '));
    open = open.slice(Math.max(1, group.length));
  }
  return groups;
}

it('a single rebind can be paused before each change and each long wait', () => {
  expect(listGroups(false)).toEqual([
    'save-definitions retain-old-volume create-volume',
    'hold',
    'wait-quiet',
    'swap-volume-object wait-bound',
    'start-workload',
    'wait-ready',
  ]);
});

it('in a batch, only a deletion and the point of no return begin a new activity', () => {
  expect(listGroups(true)).toEqual([
    'save-definitions retain-old-volume create-volume hold wait-quiet',
    'swap-volume-object wait-bound',
    'start-workload wait-ready',
  ]);
});

it('concurrent steps stay in the workflow unless all are direct', () => {
  expect(
    findDirectGroup(
      [
        { id: 'a', direct: true },
        { id: 'b', concurrent: true },
      ],
      false,
    ),
  ).toEqual([]);
});

it('a reverted stop reaches the workflow before the workload is released, so a lost worker cannot lose it', async () => {
  const { work } = proceeding({});
  const calls = [];
  const change = async (_name, [{ unlessReverted }]) => {
    calls.push(unlessReverted ? 'check' : 'release');
    return unlessReverted ? { reverted: 'scaled up by Argo CD' } : { summary: 'restored' };
  };
  const run = (memory) =>
    withDirectRuntime(AsyncLocalStorage, { change }, () =>
      runSteps(scenario, { work, memory, stepIds: ['start-workload'], putBacks: [] }, readOnlyContext),
    );

  const first = await run(scenario.memory(work));
  expect(first).toMatchObject({
    memory: { reverted: ['scaled up by Argo CD'] },
    steps: [{ failure: { isInterruption: true } }],
  });
  expect(calls).toEqual(['check']);
  expect((await run(first.memory)).steps).toMatchObject([{ detail: 'scaled up by Argo CD; restored' }]);
});

it('the state that an activity returns reaches the objects that the steps hold', () => {
  const memory = { volumeId: 'vol-1', companions: [{ attempt: 1 }, { attempt: 1 }] };
  const [first] = memory.companions;
  assignInPlace(memory, JSON.parse('{"companions":[{"attempt":2}],"__proto__":{"polluted":true}}'));
  expect(first).toEqual({ attempt: 2 });
  expect(Object.keys(memory)).toEqual(['companions', '__proto__']);
  expect([memory.companions.length, memory.polluted, {}.polluted]).toEqual([1, undefined, undefined]);
});
