import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { PlanDraft } from '../../../../contracts/recovery/plan.ts';
import { hashJson } from '../../../../lib/canonical-json.ts';
import { buildPlan } from '../../../../workflows/engine/build-plan.ts';
import type { Step } from '../../../../workflows/engine/scenario.ts';

describe('hash of a plan', () => {
  it('is the same whatever the order of the keys, at any depth', () => {
    expect(hashJson({ a: 1, b: [{ c: 2, d: 3 }] })).toBe(hashJson({ b: [{ d: 3, c: 2 }], a: 1 }));
  });

  it('treats an absent and an undefined field alike', () => {
    expect(hashJson({ a: 1, b: undefined })).toBe(hashJson({ a: 1 }));
  });

  it.each([
    ['a value', { a: 1 }, { a: 2 }],
    ['the order of a list', { a: [1, 2] }, { a: [2, 1] }],
    ['null against absence', { a: null }, {}],
    ['a number against its text', { a: 1 }, { a: '1' }],
  ])('differs by %s', (_what, left, right) => {
    expect(hashJson(left)).not.toBe(hashJson(right));
  });

  it('is the SHA-256 of the canonical JSON', () => {
    expect(hashJson({})).toBe('44136fa355b3678a1146ad16f7e8649e94fb4fc21fe77e8310c060f61caaff8a');
    const canonical = '{"a":[{"c":"x","d":null}],"b":1}';
    // An approval may outlive an update of Rekindle: the same plan keeps its hash.
    expect(hashJson({ b: 1, a: [{ d: null, c: 'x' }] })).toBe(createHash('sha256').update(canonical).digest('hex'));
  });
});

describe('the hash of planOf', () => {
  const run = async () => '';
  const undo = { kind: 'revert', title: 'Restore the PV', run } as const;
  const step: Step = {
    id: 'swap',
    title: 'Swap',
    target: 'PV a',
    effect: 'change',
    expectedSeconds: 5,
    skippable: false,
    undo,
    run,
  };
  const draft: PlanDraft = { summary: 'a', recoveryPoint: { seconds: 1, basis: 'b' }, preconditions: [], warnings: [] };
  const hashOf = (steps: readonly Step[], text: Partial<PlanDraft> = {}) =>
    buildPlan('volume-rebind', { snapshotId: 'snap-1' }, { ...draft, ...text }, steps).hash;

  it('ignores text and estimates', () => {
    const reworded = { ...step, title: 'x', target: 'y', expectedSeconds: 9, undo: { ...undo, title: 'z' } };
    const text = { summary: 'x', warnings: ['y'], recoveryPoint: { seconds: 2, basis: 'z' } };
    expect(hashOf([{ ...reworded, pointOfNoReturn: 'b' }], text)).toBe(hashOf([{ ...step, pointOfNoReturn: 'a' }]));
  });

  it.each<[string, Step[]]>([
    ['another step', [{ ...step, id: 'recreate' }]],
    ['a further step', [step, { ...step, id: 'recreate' }]],
    ['a step that deletes', [{ ...step, effect: 'delete' }]],
    ['a step without an undo', [{ ...step, undo: null }]],
    ['a point of no return', [{ ...step, pointOfNoReturn: 'the data is deleted' }]],
  ])('changes with %s', (_what, steps) => {
    expect(hashOf(steps)).not.toBe(hashOf([step]));
  });
});
