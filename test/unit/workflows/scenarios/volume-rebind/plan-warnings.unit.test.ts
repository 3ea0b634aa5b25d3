/** What the plan says that is stopped, put back by hand, or never checked. */
import { describe, expect, it } from 'vitest';
import type { Consumer } from '../../../../../activities/kubernetes/workloads/contract.ts';
import { claim, consumer, proceeding, volume } from './rebind-facts.ts';

const warningsOf = (...args: Parameters<typeof proceeding>) => proceeding(...args).draft.warnings;
const of = (...consumers: readonly Partial<Consumer>[]) => ({
  seen: { consumers: consumers.map((change) => ({ ...consumer, ...change })) },
});

describe('the workload of the claim', () => {
  it.each<[string, Partial<Consumer>, RegExp]>([
    ['is scaled down and back', { replicas: 3 }, /^StatefulSet production\/db is scaled to 0 and back to 3$/],
    ['is suspended where it has no replicas', { replicas: null, means: { kind: 'suspend' } as never }, /is suspended$/],
    [
      'is left alone by GitOps meanwhile',
      { reconcilers: [{ kind: 'Application', namespace: 'argocd', name: 'shop' }] as never },
      /back to 1; Application shop paused during the recovery$/,
    ],
  ])('%s', (_what, change, told) => {
    expect(warningsOf(of(change))[0]).toMatch(told);
  });

  it('has an autoscaler that rests, where it is scaled', () => {
    const rests = /^autoscaler hpa of StatefulSet db is inactive/;
    expect(warningsOf(of({ idleAutoscalers: ['hpa'] }))[1]).toMatch(rests);
    const suspended = of({ idleAutoscalers: ['hpa'], means: { kind: 'suspend' } as never });
    for (const change of [of({}), suspended]) {
      expect(warningsOf(change).filter((line) => line.startsWith('autoscaler'))).toEqual([]);
    }
  });
});

describe('what is not checked afterwards', () => {
  const told = (...consumers: readonly Partial<Consumer>[]) =>
    warningsOf(of(...consumers)).filter((line) => /verified/.test(line));

  it.each<[string, readonly Partial<Consumer>[], readonly RegExp[]]>([
    ['is nothing where the only database is', [{}], []],
    ['is everything where no pod will run', [{ replicas: 0 }, { replicas: 0, name: 'b' }], [/no pod will use the PVC/]],
    ['is the data where no database is known', [{ database: null }], [/no database was recognised/]],
    ['is nothing where one of two has a database', [{}, { name: 'web', database: null }], []],
    [
      'are the databases beside the first',
      [{}, { name: 'b' }, { name: 'c' }],
      [/only the database in StatefulSet db is verified, not in StatefulSet b, StatefulSet c$/],
    ],
    ['is not everything where one of two runs', [{ replicas: 0 }, { name: 'b' }], [/only the database/]],
  ])('%s', (_what, consumers, lines) => {
    expect(told(...consumers)).toEqual(lines.map((line) => expect.stringMatching(line)));
  });
});

it('the reclaim policy is put back by hand, where it was another', () => {
  const policy = (reclaimPolicy: string) =>
    warningsOf({ seen: { volume: { ...volume, reclaimPolicy } } }).filter((line) =>
      line.includes('reclaim policy Retain'),
    );
  expect(policy('Delete')).toEqual([expect.stringContaining('back to Delete')]);
  expect(policy('Retain')).toEqual([]);
  expect(warningsOf({ seen: { volume: null, claim: { ...claim, phase: 'Lost' } } }).join()).not.toContain(
    'reclaim policy Retain',
  );
});

it('a recovery point is held against the target of the inventory', () => {
  const [point] = proceeding().draft.preconditions;
  expect(point).toMatchObject({ met: false, blocking: false, detail: '1 h (target: 15 min)' });
});
