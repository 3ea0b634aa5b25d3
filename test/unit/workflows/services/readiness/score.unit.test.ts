import { describe, expect, it } from 'vitest';
import { type AnsweredTarget, no, partly, unknown, yes } from '../../../../../workflows/services/readiness/answer.ts';
import { worst } from '../../../../../workflows/services/readiness/contract.ts';
import { evaluateReadiness } from '../../../../../workflows/services/readiness/evaluate.ts';
import { scoreOf } from '../../../../../workflows/services/readiness/score.ts';
import { claim } from '../../scenarios/cluster-backup/facts.ts';
import { answer, backups, facts, now, saved, seenBackup } from './facts.ts';

const target = (
  kind: AnsweredTarget['kind'],
  name: string,
  changes: Partial<AnsweredTarget['answers']> = {},
): AnsweredTarget => ({
  ...{ kind, name, source: null, ageSeconds: null, provedAt: null },
  answers: { recoverable: yes, fresh: yes, proved: yes, ...changes },
});

describe('the score', () => {
  it('is 0 where nothing can be recovered, and never 100 where one of thousands lacks something', () => {
    const lost = { recoverable: no('lost', 'n'), fresh: no('old', 'n'), proved: no('never', 'n') };
    expect(scoreOf([target('etcd', '', lost)])).toMatchObject({ score: 0, readiness: 'not-ready' });
    const many = Array.from({ length: 5_000 }, (_, index) => target('claim', `a/${index}`));
    expect(scoreOf(many).score).toBe(100);
    expect(scoreOf([...many, target('claim', 'a/x', { proved: no('never', 'n') })])).toMatchObject({
      ...{ score: 99, readiness: 'partly' },
      parts: [{ kind: 'claim', ready: 5_000, count: 5_001 }],
    });
  });

  it('weighs a lost etcd as much as all claims', () => {
    const lost = { recoverable: unknown('silent', 'n'), fresh: null, proved: null };
    const claims = [target('claim', 'a/1', lost), target('claim', 'a/2', lost)];
    const one = scoreOf([target('etcd', '', lost), target('namespace', 'a'), target('claim', 'a/1')]);
    const other = scoreOf([target('etcd', ''), target('namespace', 'a'), ...claims]);
    expect([one.score, other.score]).toEqual([70, 70]);
  });

  it('gives half the points for a yes with a fault', () => {
    const fault = { recoverable: partly('fault', 'n'), fresh: null, proved: null };
    expect(scoreOf([target('claim', 'a/1', fault)])).toMatchObject({ score: 50, readiness: 'partly' });
  });
});

describe('the reasons', () => {
  it('are one for all that share it, the worst first', () => {
    const old = { fresh: no('old', 'Back up.') };
    const { reasons } = scoreOf([
      ...Array.from({ length: 30 }, (_, index) => target('namespace', `n${index}`, old)),
      target('claim', 'a/1', { recoverable: unknown('silent', 'Wait.') }),
    ]);
    expect(reasons.map(({ detail, count, targets }) => [detail, count, targets.length])).toEqual([
      ['silent', 1, 1],
      ['old', 30, 20],
    ]);
  });

  it('are counted where they are too many for one message, and so are the targets', () => {
    const each = (index: number) => target('claim', `a/${index}`, { recoverable: no(`lost ${index}`, 'n') });
    const found = scoreOf(Array.from({ length: 5_000 }, (_, index) => each(index)));
    expect([found.reasons.length + found.reasonsOmitted, found.targets.length + found.targetsOmitted]).toEqual([
      5_000, 5_000,
    ]);
    // Temporal takes 2 MiB, and encryption adds to it.
    expect(JSON.stringify(found).length).toBeLessThan(1_000_000);
  });
});

it('nothing that was judged is nothing that is ready', () => {
  expect(worst([])).toBe('not-ready');
  expect(worst(['ready', 'partly'])).toBe('partly');
  expect(worst(['partly', 'not-ready', 'ready'])).toBe('not-ready');
});

it('500 namespaces with ten claims each are judged in one go, as a workflow must', () => {
  const names = Array.from({ length: 500 }, (_, index) => `n${index}`);
  const claims = names.flatMap((namespace) =>
    Array.from({ length: 10 }, (_, index) => claim(`c${index}`, { namespace })),
  );
  const volumes = claims.map(({ namespace, name }) => saved(name, { namespace, handle: `snap-${namespace}-${name}` }));
  const found = evaluateReadiness(
    'prod',
    {
      ...facts,
      controlPlane: { ...facts.controlPlane, criticalNamespaces: names.map((name) => ({ name, priority: 1 })) },
      proofs: names.map((name) => ({ kind: 'namespace', name, at: '2025-12-01T00:00:00Z' })),
      backups: answer({
        standing: { ...backups.standing, namespaces: names, claims },
        backups: [{ ...seenBackup, namespaces: names, volumes: answer(volumes) }],
        snapshots: [],
        completedSnapshots: answer(volumes.map(({ handle }) => handle ?? '')),
      }),
    },
    now,
  );
  expect(found).toMatchObject({ score: 100, parts: [{}, { ready: 500 }, { ready: 5_000 }] });
});
