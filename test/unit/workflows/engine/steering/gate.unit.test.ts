import { describe, expect, it } from 'vitest';
import type { Approval } from '../../../../../contracts/recovery/messages.ts';
import type { Plan } from '../../../../../contracts/recovery/plan.ts';
import { AbortRequested } from '../../../../../workflows/engine/failure.ts';
import { Journal, newJournal } from '../../../../../workflows/engine/journal.ts';
import { Gate } from '../../../../../workflows/engine/steering/gate.ts';

const plan = { hash: 'a'.repeat(64), summary: 'climb', steps: [] } as unknown as Plan;
const approval: Approval = { actor: 'jo', planHash: plan.hash, decision: 'approve' };

/** A gate whose waits are answered by `meanwhile`, as people do while a recovery stands still. */
function gateWith(meanwhile: (gate: Gate) => void = () => {}) {
  const journal = new Journal(
    { ...newJournal(0), plan },
    () => 0,
    () => {},
  );
  const stood: unknown[] = [];
  const until = async (met: () => boolean, limitMs?: number) => {
    stood.push(journal.state.standstill);
    expect(met()).toBe(false);
    meanwhile(gate);
    // What waits without a limit goes on by an answer alone.
    if (limitMs === undefined) expect(met()).toBe(true);
    else expect(limitMs).toBe(60_000);
    return met();
  };
  const gate: Gate = new Gate(journal, until as never);
  return { gate, journal, stood };
}

describe('an approval', () => {
  it('is only taken while one is awaited, for the plan that is shown', async () => {
    const { gate } = gateWith((asked) => {
      asked.checkApproval(approval);
      expect(() => asked.checkApproval({ ...approval, planHash: 'b'.repeat(64) })).toThrow('the current plan is');
      expect(() => asked.checkApproval({ ...approval, decision: 'yes' as never })).toThrow('expected "approve"');
      asked.approve(approval);
    });
    expect(() => gate.checkApproval(approval)).toThrow('no approval is pending: the recovery is admitting');
    expect(await gate.approval(60, null)).toEqual(approval);
    expect(() => gate.checkApproval(approval)).toThrow('no approval is pending');
  });

  it('stands in the timeline with who gave it, what it was and why', () => {
    const { gate, journal } = gateWith();
    gate.approve(approval);
    gate.approve({ ...approval, decision: 'reject', comment: 'not on a Friday' });
    expect(journal.state.timeline.map(({ what, actor }) => `${actor}: ${what}`)).toEqual([
      'jo: Approved plan aaaaaaaaaaaa',
      'jo: Rejected plan aaaaaaaaaaaa (not on a Friday)',
    ]);
  });

  it('may have an actor and a comment as long as a sentence or a page', async () => {
    const words = { actor: 'x'.repeat(200), comment: 'x'.repeat(2_000) };
    const { gate } = gateWith((asked) => {
      for (const change of [words, { comment: null }, { comment: undefined }]) {
        asked.checkApproval({ ...approval, ...change } as Approval);
      }
    });
    await gate.approval(60, null);
  });

  it('of an earlier plan does not stand for the next one', async () => {
    let answers = 1;
    const { gate } = gateWith((asked) => {
      if (answers > 0) asked.approve(approval);
      answers -= 1;
    });
    expect(await gate.approval(60, null)).toEqual(approval);
    expect(await gate.approval(60, null)).toBeNull();
  });

  it.each(['jo@example.com', ' Jo@Example.com ', 'jo\u200b@example.com', 'ｊｏ@example.com'])(
    'by %j is not that of a second person where jo@example.com asked',
    async (actor) => {
      const { gate } = gateWith((asked) => {
        expect(() => asked.checkApproval({ ...approval, actor })).toThrow('another person');
        asked.checkApproval({ ...approval, actor, decision: 'reject' });
        asked.checkApproval({ ...approval, actor: 'kim@example.com' });
      });
      await gate.approval(60, { requestedBy: 'jo@example.com' });
    },
  );

  it('cannot be that of a second person where nobody knows the first', async () => {
    const { gate } = gateWith((asked) =>
      expect(() => asked.checkApproval(approval)).toThrow('requester of this recovery is unknown'),
    );
    await gate.approval(60, { requestedBy: null });
  });

  it.each([
    ['the placeholder of the Temporal UI', { actor: 'YOUR_NAME' }, 'actor: replace YOUR_NAME'],
    ['no actor', { actor: ' ' }, 'actor: missing'],
    ['an actor that does not show', { actor: 5 }, 'actor: missing'],
    ['an actor of a thousand letters', { actor: 'x'.repeat(1_000) }, 'actor: longer'],
    ['a comment that is no text', { comment: {} }, 'comment: expected a string'],
    ['a comment without end', { comment: 'x'.repeat(3_000) }, 'comment: longer'],
  ])('with %s is not taken', async (_what, change, message) => {
    const { gate } = gateWith((asked) =>
      expect(() => asked.checkApproval({ ...approval, ...change } as never)).toThrow(message),
    );
    await gate.approval(60, null);
  });
});

describe('a parked step', () => {
  const decision = { actor: 'jo', stepId: 'climb', decision: 'retry' } as const;

  it('takes a decision for itself only, of those that are allowed, and shows what stopped it', async () => {
    const { gate, journal, stood } = gateWith((asked) => {
      expect(journal.state.operatorRequest).toMatchObject({ stepId: 'climb', message: 'slipped' });
      expect(() => asked.checkDecision({ ...decision, stepId: 'other' })).toThrow('the waiting step is "climb"');
      expect(() => asked.checkDecision({ ...decision, decision: 'skip' })).toThrow('one of retry, abort');
      asked.checkDecision(decision);
      asked.decide(decision);
    });
    expect(() => gate.checkDecision(decision)).toThrow('no decision is pending');
    expect(await gate.park('climb', 'Climb', new Error('slipped'), ['retry', 'abort'])).toBe('retry');
    expect(stood).toEqual(['needs-operator']);
    expect(journal.state).toMatchObject({ standstill: null, operatorRequest: null });
  });

  it('is aborted by who says so', async () => {
    const { gate } = gateWith((asked) => asked.decide({ ...decision, decision: 'abort' }));
    const parked = gate.park('climb', 'Climb', new Error('slipped'), ['retry', 'abort']);
    await expect(parked).rejects.toBeInstanceOf(AbortRequested);
    await expect(parked).rejects.toMatchObject({ actor: 'jo' });
  });
});

it('a pause holds at the next gate until somebody resumes', async () => {
  const { gate, stood, journal } = gateWith((asked) => asked.resume('jo'));
  await gate.pass();
  expect(stood).toEqual([]);
  gate.pause('jo');
  await gate.pass();
  expect(stood).toEqual(['paused']);
  expect(gate.paused).toBe(false);
  expect(journal.state.timeline.map(({ what }) => what)).toEqual([expect.stringMatching(/^Paused/), 'Resumed']);
});
