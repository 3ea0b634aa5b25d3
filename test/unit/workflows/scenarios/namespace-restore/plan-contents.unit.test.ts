/** What the plan of a restore says before somebody approves it. */
import { describe, expect, it } from 'vitest';
import type { ClaimFinding, PlannedAction, RestoreSurvey } from '../../../../../activities/restore/core/contract.ts';
import { decide } from '../../../../../workflows/scenarios/namespace-restore/decide.ts';
import {
  evaluateObjects,
  evaluateReady,
} from '../../../../../workflows/scenarios/namespace-restore/evaluate-evidence.ts';
import type { RestoreFacts } from '../../../../../workflows/scenarios/namespace-restore/model.ts';
import { planWaves } from '../../../../../workflows/scenarios/namespace-restore/waves.ts';
import { checkVeleroVersion } from '../../../../../workflows/shared/velero/health.ts';
import { nightlyBackup } from '../../../../worlds/restores/nightly-backup.ts';
import { samples, surveyOf } from '../../../../worlds/restores/restore-survey.ts';
import { runSettings } from '../../../../worlds/run-settings.ts';

const now = Date.parse('2026-01-02T00:00:00Z');
const criticalNamespaces = [
  { name: 'ingress', priority: 1 },
  { name: 'production', priority: 2 },
];

function verdictOf(
  survey: RestoreSurvey,
  found: Partial<RestoreFacts['found']> = {},
  more: object = {},
  health: object = {},
) {
  const input = { cluster: 'prod', backup: 'latest', dryRun: false, approval: 'automatic', ...more } as const;
  const facts: RestoreFacts = {
    velero: { veleroNamespace: 'velero', criticalNamespaces },
    health: { kind: 'well', ...health } as RestoreFacts['health'],
    found: { backup: survey.backup, others: [], ...found },
    survey,
  };
  return decide({ input, settings: runSettings }, facts, now);
}

function draftOf(...args: Parameters<typeof verdictOf>) {
  const verdict = verdictOf(...args);
  if (verdict.kind !== 'proceed') throw new Error(`${verdict.code}: ${verdict.message}`);
  return verdict.draft;
}
const warningsOf = (...args: Parameters<typeof verdictOf>) => draftOf(...args).warnings;
const list = 'Full list of objects and actions: s3://artefacts/reports/plan.json';

describe('the plan of a restore tells', () => {
  it('that the version of Velero is not supported', () => {
    const versionWarning = checkVeleroVersion('v1.11.1');
    expect(draftOf(surveyOf({ create: 2 }), {}, {}, { versionWarning }).preconditions).toContainEqual(versionWarning);
  });

  it.each([
    [
      { accepted: 2 },
      [
        [true, true, /^2 accepted in a dry run$/],
        [false, true, /^2 validated/],
      ],
    ],
    [
      { accepted: 1, refused: 1, refusals: ['Pod a/b'] },
      [
        [true, false, /1 rejected: Pod a\/b/],
        [false, true, /^2 validated/],
      ],
    ],
    [{ untried: ['2 that Velero restores'] }, [[false, false, /^not validated: 2 that/]]],
  ] as const)('what dry runs have shown, and no more: %j', (found, wanted) => {
    const dryRuns = { accepted: 0, refused: 0, refusals: [], untried: [], ...found };
    const { preconditions } = draftOf(surveyOf({ create: 2 }, { dryRuns }));
    expect(preconditions.filter(({ name }) => name.includes('new object'))).toMatchObject(
      wanted.map(([blocking, met, detail]) => ({ blocking, met, detail: expect.stringMatching(detail) })),
    );
  });

  it('how many objects meet what, with a few of each, and where the whole list is', () => {
    const told = { ...samples, create: ['ConfigMap a/b'], keep: ['Secret a/c', 'Secret a/d'] } as typeof samples;
    const warnings = warningsOf(
      surveyOf({ create: 1, keep: 5, same: 9 }, { samples: told }),
      {},
      {
        namespaces: ['production'],
      },
    );
    expect(warnings).toEqual([
      expect.stringMatching(/^1 .*: ConfigMap a\/b$/),
      expect.stringMatching(/^5 objects kept .*: Secret a\/c, Secret a\/d, \.\.\.$/),
      list,
      expect.stringContaining('cannot be cancelled'),
    ]);
    const all: readonly PlannedAction[] = ['create', 'update', 'recreate', 'keep', 'conflict', 'unserved', 'leave'];
    const each = surveyOf(Object.fromEntries(all.map((action) => [action, 1])));
    expect(warningsOf(each).indexOf(list)).toBe(all.length + 1);
    expect(warningsOf(each)[0]).toMatch(/^The result will be partial: .* cannot be restored$/);
  });

  it('in which order namespaces come back, where there is one', () => {
    const state = (name: string) => ({ from: name, name, state: 'absent' as const, held: [], changes: 1 });
    const namespaces = [state('production'), state('ingress'), state('web'), state('blog')];
    const ordered = (wanted: object) => warningsOf(surveyOf({ create: 5 }, { namespaces }), {}, wanted).join('\n');
    expect(ordered({ namespaces: ['production', 'ingress', 'web', 'blog'] })).toContain(
      'Restore order: ingress, then production, then blog + web',
    );
    expect(ordered({})).toContain('ingress, then production, then everything else');
    expect(warningsOf(surveyOf({ create: 1 }), {}, { namespaces: ['production'] }).join()).not.toContain(
      'Restore order',
    );
  });

  it.each<[string, Partial<RestoreSurvey>, Partial<RestoreFacts['found']>, string]>([
    [
      'that the backup failed in part',
      { backup: { ...nightlyBackup, phase: 'PartiallyFailed' }, backupErrors: ['no token'] },
      {},
      'The backup itself is PartiallyFailed: no token',
    ],
    ['what of it is damaged', { backupErrors: ['x.json is damaged'] }, {}, 'is Completed: x.json is damaged'],
    ['what the backup lacks', {}, { lacks: 'no Secrets' }, 'nightly does not cover the whole selection: no Secrets'],
    ['which newer ones were passed over', {}, { others: ['b: Failed', 'c: New'] }, 'skipped: b: Failed; c: New'],
    ['what did not answer', { silences: ['metrics.k8s.io'] }, {}, 'Skipped: metrics.k8s.io'],
    [
      'which claims come back empty',
      { claims: [{ claim: 'a/b', code: 'no-data', detail: 'the backup has no data' }] },
      {},
      'PVC a/b: the backup has no data',
    ],
  ])('%s, and nothing of it otherwise', (_what, survey, found, told) => {
    const plain = warningsOf(surveyOf({ create: 1 }));
    const warnings = warningsOf(surveyOf({ create: 1 }, survey), found);
    expect(warnings.join('\n')).toContain(told);
    expect(warnings.filter((one) => !one.startsWith('The result will be partial'))).toHaveLength(plain.length + 1);
  });

  it('how old the backup is, where it says so', () => {
    expect(draftOf(surveyOf({ create: 1 })).recoveryPoint).toEqual({
      seconds: 86_400,
      basis: expect.stringContaining('nightly was taken at 2026-01-01 00:00:00 UTC'),
    });
    const backup = { ...nightlyBackup, startedAt: null };
    expect(draftOf(surveyOf({ create: 1 }, { backup })).recoveryPoint).toEqual({
      seconds: null,
      basis: expect.stringContaining('no start time'),
    });
  });

  it('what stands in the way of claims, each kind by itself', () => {
    const finding = (code: ClaimFinding['code']): ClaimFinding => ({ claim: `a/${code}`, code, detail: 'so' });
    const codes = ['no-storage-class', 'zone-without-nodes', 'no-data'] as const;
    const draft = draftOf(surveyOf({ create: 1 }, { claims: codes.map(finding), claimsWithData: 4 }));
    expect(draft.preconditions.map(({ met, blocking, detail }) => [met, blocking, detail])).toEqual([
      [true, true, expect.stringContaining('5 new PVCs')],
      [false, false, 'a/no-storage-class: so'],
      [false, false, 'a/zone-without-nodes: so'],
    ]);
  });
});

it('a mapped namespace has the priority of the name that it gets, else of the one that it had', () => {
  const state = (from: string, name: string) => ({ from, name, state: 'absent' as const, held: [], changes: 1 });
  const states = [state('x', 'production'), state('ingress', 'copy'), state('production', 'ingress'), state('y', 'z')];
  const waves = planWaves(states, { criticalNamespaces }, { wholeBackup: false, changes: 4 });
  expect(waves.map(({ priority, namespaces }) => [priority, namespaces])).toEqual([
    [1, ['ingress', 'production']],
    [2, ['x']],
    [null, ['y']],
  ]);
});

it('the evidence of a restore says what was not compared, not looked at, and runs nothing', () => {
  const judgement = { restored: 2, asSaved: 1, left: 1, failed: 0, failures: [], otherMessages: [], list: null };
  expect(evaluateObjects({ ...judgement, notCompared: ['2 Pods'] }, 4).detail).toMatch(/with the backup: 2 Pods$/);
  expect(evaluateObjects(judgement, 9).detail).toContain('5 of 9 objects were not checked');
  const said = evaluateObjects({ ...judgement, otherMessages: ['the plugin has crashed', 'x'] }, 4);
  expect(said).toMatchObject({
    outcome: 'disproved',
    detail: expect.stringMatching(/also reported: the plugin has crashed; x$/),
  });
  expect(evaluateObjects(judgement, 4).detail).toMatch(/0 failed$/);
  const resting = evaluateReady({ ready: 1, missing: [], idle: ['a: no replicas'], idleCount: 1 }, 2);
  expect(resting).toEqual({
    outcome: 'proved',
    detail: expect.stringMatching(/^1 of 2 ready; .*run no pods.*: a: no replicas$/),
  });
});
