import { expect, it } from 'vitest';
import { copyConditions, toolConditions } from '../../../../../workflows/scenarios/cluster-backup/copy-conditions.ts';
import type { BackupFacts } from '../../../../../workflows/scenarios/cluster-backup/model.ts';
import { facts, onCeph } from '../../shared/restore-points/point-facts.ts';
import { claim, health } from './facts.ts';

function conditionsWith(unsaved: number) {
  const claims = [
    ...facts.standing.claims,
    ...Array.from({ length: unsaved }, (_, index) => claim(`c${index}`, { volume: onCeph })),
  ];
  return copyConditions({
    standing: { ...facts.standing, claims },
    copies: facts,
    saved: {},
    health,
  } as unknown as BackupFacts);
}

it('a snapshot in the region of the cluster is a usable copy, and none outside of it', () => {
  expect(conditionsWith(0)).toMatchObject([
    { met: true, blocking: false, detail: '1 of 1 PVC' },
    { met: false, blocking: false, detail: expect.stringMatching(/^0 of 1 PVC: production\/data /) },
  ]);
});

it('claims without any copy are all counted, and twenty are named', () => {
  const [usable] = conditionsWith(21);
  expect(usable).toMatchObject({ met: false, detail: expect.stringMatching(/^1 of 22 PVCs/) });
  expect(usable?.detail.split('; ')).toHaveLength(20);
});

it('each namespace is named with the tools that protect it; an import or an unusable point protects nothing', () => {
  const points = [
    { namespace: 'production', content: 'c' },
    { namespace: 'shop', content: 'c' },
    { namespace: 'blog', content: 'c', imported: true },
    { namespace: 'wiki', content: null },
  ];
  const backups = facts.standing.backups.map((one) => ({
    ...one,
    namespaces: { included: ['production'], excluded: [] },
  }));
  const standing = { ...facts.standing, backups, namespaces: points.map(({ namespace }) => namespace) };
  const copies = { kasten: { kind: 'answer', answer: { points } } };
  expect(toolConditions({ standing, copies } as unknown as BackupFacts)).toMatchObject([
    { met: false, detail: 'Velero and Kasten K10 (1): production; Kasten K10 (1): shop; none (2): blog, wiki' },
  ]);
});
