import { expect, it } from 'vitest';
import { summarizePolicy } from '../../../../../../activities/kasten/activities.ts';
import type { KastenPoint, KastenPolicyFacts } from '../../../../../../activities/kasten/contract.ts';
import { decideKasten } from '../../../../../../workflows/scenarios/cluster-backup/kasten/decide.ts';
import { checkKastenRun } from '../../../../../../workflows/scenarios/cluster-backup/kasten/steps.ts';
import { answer, now } from '../../../services/readiness/facts.ts';
import { policy } from '../facts.ts';

const name = 'kasten-io/daily';
const point: KastenPoint = {
  namespace: 'shop',
  name: 'p',
  listed: true,
  content: 'c',
  exported: true,
  takenAt: '2026-01-01T00:00:00Z',
  sizeBytes: null,
  policy: name,
};

function policyOf(spec: object, points: readonly KastenPoint[] = []) {
  const metadata = { namespace: 'kasten-io', name: 'daily', creationTimestamp: '2025-12-01T00:00:00Z' };
  const actions = [{ action: 'backup' }, { action: 'export', exportParameters: { receiveString: 'secret' } }];
  return summarizePolicy({ metadata, spec: { actions, ...spec }, status: { validation: 'Success' } }, points, now);
}

it.each<[object, KastenPoint[], string | null]>([
  [{ frequency: '@daily' }, [point], null],
  [{ frequency: '@hourly' }, [point], '2026-01-01T01:00:00.000Z'],
  [{ frequency: '@daily' }, [{ ...point, imported: true }], '2025-12-02T00:00:00.000Z'],
  [{ frequency: '@daily', paused: true }, [], null],
  [{ frequency: '@onDemand' }, [], null],
])('a policy with %o is overdue by its own restore points', (spec, points, since) => {
  expect(policyOf(spec, points).overdueSince).toBe(since);
  expect(JSON.stringify(policyOf(spec))).not.toContain('secret');
});

it.each<[Partial<KastenPolicyFacts>, string[], RegExp]>([
  [{}, ['import'], /"kind":"proceed"/],
  [{}, ['import', 'restore'], /unusable.*also has a restore action/],
  [{ actions: ['backup'] }, ['import'], /unusable.*has no export action/],
  [{ valid: false }, ['import'], /unusable.*not been validated/],
  [{ name: 'kasten-io/other' }, ['import'], /unusable.*does not exist; existing policies: kasten-io\/other/],
])('a run of %o, then of %o', (own, actions, verdict) => {
  const runs = [own, { actions }].map((change) => ({
    cluster: 'prod',
    policy: name,
    seen: answer({ points: [], omitted: 0, skipped: [], policies: [{ ...policyOf({}), ...change }] }),
  }));
  const input = { cluster: 'prod', dryRun: false, approval: 'automatic' } as const;
  expect(JSON.stringify(decideKasten({ input }, { policy, runs }, now))).toMatch(verdict);
});

it.each<[string, string, Partial<KastenPoint>, string]>([
  ['export', 'Complete', {}, 'proved'],
  ['export', 'Failed', {}, 'disproved'],
  ['export', 'Running', {}, 'unknown'],
  ['export', 'Complete', { exported: false }, 'disproved'],
  ['export', 'Complete', { namespace: 'other' }, 'disproved'],
  ['export', 'Complete', { policy: 'kasten-io/other' }, 'disproved'],
  ['export', 'Complete', { obstacle: 'no profile' }, 'disproved'],
  ['import', 'Complete', {}, 'disproved'],
  ['import', 'Complete', { imported: true }, 'proved'],
])('an %s that is %s and left %o is %s', (action, state, change, outcome) => {
  const run = { cluster: 'prod', policy: name, digest: '', actions: [action] };
  const ended = { state, ended: state !== 'Running', percent: null, problems: [] };
  expect(checkKastenRun(run, ended, ['shop'], [{ ...point, ...change }]).outcome).toBe(outcome);
});
