/** Where etcd is out of reach, the critical namespaces come back by Velero. */
import { describe, expect, it } from 'vitest';
import type { FoundBackup } from '../../../../../activities/restore/core/contract.ts';
import type { PriorityBackup } from '../../../../../workflows/scenarios/etcd-restore/model.ts';
import { nightlyBackup } from '../../../../worlds/restores/nightly-backup.ts';
import { controlPlane } from './members-world.ts';
import { factsOf, verdict } from './restore-world.ts';

const eks = { ...controlPlane, kind: 'eks' } as const;
const seen = (priority: number, namespace: string, found: Partial<FoundBackup> = {}): PriorityBackup => ({
  priority,
  namespaces: [namespace],
  found: { backup: nightlyBackup, others: [], ...found },
});
const of = (name: string, startedAt: string | null) => ({ backup: { ...nightlyBackup, name, startedAt } });
const plan = (...backups: readonly PriorityBackup[]) =>
  verdict(factsOf({ controlPlane: eks, backups }), { fallback: 'velero' });

function draftOf(...backups: readonly PriorityBackup[]) {
  const found = plan(...backups);
  if (found.kind !== 'proceed') throw new Error(found.code);
  return found.draft;
}

describe('namespaces that come back by Velero', () => {
  it('come by priority, of each first what others need, and then the rest, from one backup', () => {
    const found = plan(seen(1, 'payments', of('a', '2026-01-01T00:00:00Z')), seen(2, 'shop'));
    expect(found).toMatchObject({
      work: {
        remedy: 'velero',
        missing: [],
        waves: [
          {
            id: 'restore-first-1',
            namespaces: ['payments'],
            backup: 'a',
            resources: expect.arrayContaining([
              ...['deployments.apps', 'statefulsets.apps', 'services', 'configmaps', 'secrets'],
              ...['serviceaccounts', 'persistentvolumeclaims'],
            ]),
          },
          { id: 'restore-rest-1', backup: 'a', resources: null },
          { id: 'restore-first-2', backup: 'nightly' },
          { id: 'restore-rest-2', namespaces: ['shop'], resources: null },
        ],
      },
      draft: { summary: expect.stringMatching(/: payments from a; shop from nightly$/) },
    });
  });

  it('lose what was written since the oldest of their backups', () => {
    const [old, newer] = [of('old', '2026-01-01T00:30:00.000Z'), of('new', '2026-01-01T00:45:00.000Z')];
    const { recoveryPoint } = draftOf(seen(1, 'a', newer), seen(2, 'b', old), seen(3, 'c', of('x', null)));
    expect(recoveryPoint).toEqual({ seconds: 1_800, basis: expect.stringContaining('00:30:00') });
    expect(draftOf(seen(1, 'a', of('x', null))).recoveryPoint).toEqual({
      seconds: null,
      basis: expect.stringContaining('no backup has a start time'),
    });
    expect(draftOf(seen(1, 'a', of('x', '2030-01-01T00:00:00Z'))).recoveryPoint.seconds).toBe(0);
  });

  it('are planned with what no backup holds, what one lacks, and which newer ones were passed over', () => {
    const none = seen(2, 'shop', { backup: null, others: ['b: without shop'] });
    const part = seen(1, 'payments', { lacks: 'no Secrets', others: ['c: Failed'], olderHoldsMore: true });
    const draft = draftOf(part, none);
    expect(draft.warnings.slice(2)).toEqual([
      expect.stringContaining('No backup contains shop'),
      expect.stringContaining('nightly holds no Secrets'),
      expect.stringMatching(/skipped: c: Failed$/),
    ]);
    expect(draft.approvalBecause).toContain('nightly holds no Secrets');
    const whole = draftOf(seen(1, 'payments'));
    expect([whole.warnings.length, whole.approvalBecause]).toEqual([2, undefined]);
  });

  it('are refused by name where no backup holds any of them', () => {
    const others = ['b: without shop'];
    const refused = plan(seen(1, 'payments', { backup: null, others }), seen(2, 'shop', { backup: null, others }));
    expect(refused).toMatchObject({
      code: 'no-backup',
      message: expect.stringMatching(/contains payments, shop; other backups: b: without shop$/),
    });
    expect(plan(seen(1, 'payments', { backup: null, others: [] }))).toMatchObject({
      message: expect.stringContaining('no other backup'),
    });
  });
});
