import { describe, expect, it } from 'vitest';
import { buildEventsAfter, parseLastEventId } from '../../../../server/api/routes/events.ts';
import { progressOf } from '../../client/progress-of.ts';

const entry = (what: string) => ({ at: 0, what, actor: null });
const look = (whats: string[], status = 'running', recoveryId = 'r1') => ({
  progress: progressOf({ recoveryId, timeline: whats.map(entry) }),
  status,
  trouble: null,
});
const idsIn = (text: string) =>
  [...text.matchAll(/^event: (\w+)\n(?:id: (\S+)\n)?/gm)].map(([, name, id]) => `${name} ${id ?? '-'}`);
const from = (lastEventId?: string) => ({ position: parseLastEventId(lastEventId), state: '' });

describe('the events of a recovery', () => {
  it('are each entry of the timeline once, and the state where it changed', () => {
    const first = buildEventsAfter(from(), look(['a', 'b']));
    expect(idsIn(first.text)).toEqual(['timeline r1:1', 'timeline r1:2', 'progress r1:2']);
    expect(buildEventsAfter(first, look(['a', 'b'])).text).toBe('');
    expect(idsIn(buildEventsAfter(first, look(['a', 'b', 'c'])).text)).toEqual(['timeline r1:3']);
  });

  it.each([
    ['r1:1', ['timeline r1:2', 'progress r1:2', 'end r1:end']],
    ['r1:2', ['progress r1:2', 'end r1:end']],
    ['r1:end', []],
    ['of-another:end', ['timeline r1:1', 'timeline r1:2', 'progress r1:2', 'end r1:end']],
    ['r1:x', ['timeline r1:1', 'timeline r1:2', 'progress r1:2', 'end r1:end']],
  ])('after %s are %j', (last, expected) => {
    const sent = buildEventsAfter(from(last), look(['a', 'b'], 'completed'));
    expect(idsIn(sent.text)).toEqual(expected);
    expect(sent.ended).toBe(true);
  });

  it('tell once that no worker answers, and go on where they were', () => {
    const first = buildEventsAfter(from(), look(['a']));
    const away = buildEventsAfter(first, { progress: null, status: 'running', trouble: 'no worker' });
    expect(idsIn(away.text)).toEqual(['trouble -']);
    expect(buildEventsAfter(away, { progress: null, status: 'running', trouble: 'no worker' }).text).toBe('');
    expect(idsIn(buildEventsAfter(away, look(['a', 'b'])).text)).toEqual(['timeline r1:2', 'progress r1:2']);
  });

  it('cannot be forged by a text that a cluster wrote', () => {
    const { text } = buildEventsAfter(from(), look(['a\n\nevent: end\ndata: {}']));
    expect(idsIn(text)).toEqual(['timeline r1:1', 'progress r1:1']);
  });
});
