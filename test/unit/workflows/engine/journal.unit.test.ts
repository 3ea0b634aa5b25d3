import { expect, it } from 'vitest';
import { Journal, newJournal } from '../../../../workflows/engine/journal.ts';
import { reportOf } from '../../client/reports/html/report-of.ts';

function journal() {
  const clock = { now: 5 };
  let changes = 0;
  const made = new Journal(
    newJournal(0),
    () => clock.now,
    () => {
      changes += 1;
    },
  );
  return { made, clock, changes: () => changes };
}

it('a step keeps the time of its first attempt, and tells what is seen meanwhile', () => {
  const { made, clock, changes } = journal();
  const { plan } = reportOf();
  if (plan !== null) made.adopt(plan);
  expect(made.state).toMatchObject({ target: '', steps: [{ id: 'quiesce', state: 'pending', detail: '' }, {}, {}] });
  expect(made.state.timeline).toEqual([
    {
      at: 5,
      what: expect.stringMatching(/^Plan 4f2a90c1d7e6: /),
      actor: null,
      event: 'planned',
      planHash: made.state.plan.hash,
    },
  ]);
  made.enter('executing');
  made.begin('quiesce');
  clock.now = 9;
  made.begin('quiesce');
  made.detail('quiesce', '1 pod is left');
  expect(made.step('quiesce')).toMatchObject({
    state: 'running',
    startedAt: 5,
    endedAt: null,
    detail: '1 pod is left',
  });
  made.end('quiesce', 'done', 'stopped');
  expect(made.step('quiesce')).toMatchObject({ state: 'done', startedAt: 5, endedAt: 9, detail: 'stopped' });
  expect([made.state.phase, changes()]).toEqual(['executing', 6]);
});

it('a timeline has an end, so that a recovery that repeats for days still fits into its history', () => {
  const { made } = journal();
  for (let index = 0; index < 2_010; index += 1) made.note(`${index}`);
  expect(made.state.timeline).toHaveLength(2_000);
});

it('a line from outside is kept once, on one line, and never takes the room of what the recovery has to say', () => {
  const { made } = journal();
  for (const line of ['Resolved:\nan alert', 'Resolved: an alert', ' ', null, { what: 'x' }, 'x'.repeat(2_001)])
    made.hear(line);
  expect(made.state.timeline).toEqual([{ at: 5, what: 'Resolved: an alert', actor: null }]);
  for (let count = 0; count < 3_000; count += 1) made.hear(`alert ${count}`);
  made.note('its own');
  expect(made.state.timeline.at(-1)?.what).toBe('its own');
});

it('finds an answer and counts the rounds of a plan without reading the timeline text', () => {
  const { made } = journal();
  for (const hash of ['a', 'b', 'a']) made.notePlan(hash, 'restore');
  made.noteAnswer('go ahead', { actor: 'jo', decision: 'retry', stepId: 'wait' });
  made.note('Approved plan a', 'kim');
  expect(made.state.planRounds).toEqual({ a: 2, b: 1 });
  expect(made.findAnswer(0)).toMatchObject({ actor: 'jo' });
  expect(made.findAnswer(4)).toBeUndefined();
});
