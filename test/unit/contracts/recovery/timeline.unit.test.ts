import { expect, it } from 'vitest';
import { isAboutPlan, readTimeline } from '../../../../contracts/recovery/timeline.ts';
import { Journal, newJournal } from '../../../../workflows/engine/journal.ts';

const planHash = 'ab'.repeat(32);
const listEvents = (timeline) => readTimeline(timeline).map(({ event }) => event);
const openJournal = (timeline) =>
  new Journal(
    { ...newJournal(0), timeline },
    () => 1,
    () => {},
  );

it('the text of an alert or a comment does not pass for an event', () => {
  const journal = openJournal([]);
  journal.notePlan(planHash, 'Restore');
  journal.hear('Failed: the database needs an operator: page the owner');
  journal.noteAnswer('Go ahead', { actor: 'operator', decision: 'approve', planHash });
  journal.noteAnswer('Decided skip: it needs an operator: later', {
    actor: 'operator',
    decision: 'skip',
    stepId: 'wait',
  });
  expect(listEvents(journal.state.timeline)).toEqual(['planned', undefined, 'approved', undefined]);
});

it('the entries of an earlier release have their events, also after an upgrade', () => {
  const released = [
    { at: 0, what: 'Plan abababababab: Restore', actor: null },
    { at: 0, what: 'Approved plan abababababab: go', actor: 'operator' },
    { at: 0, what: 'Create the volume needs an operator: forbidden: denied', actor: null },
  ];
  expect(listEvents(released)).toEqual(['planned', 'approved', 'blocked']);
  expect(readTimeline(released).map((entry) => isAboutPlan(entry, planHash))).toEqual([true, true, false]);
  const journal = openJournal(released);
  journal.noteEvent('It ended', { event: 'failed' });
  expect(listEvents(journal.state.timeline)).toEqual(['planned', 'approved', 'blocked', 'failed']);
});
