import { describe, expect, it } from 'vitest';
import type { RestoreSurvey } from '../../../../../activities/restore/core/contract.ts';
import { workflowId } from '../../../../../workflows/scenarios/namespace-restore/contract.ts';
import { decide } from '../../../../../workflows/scenarios/namespace-restore/decide.ts';
import { inputSchema } from '../../../../../workflows/scenarios/namespace-restore/input-schema.ts';
import type { RestoreFacts, RestorePlanData } from '../../../../../workflows/scenarios/namespace-restore/model.ts';
import { restoreName, restoreSpec } from '../../../../../workflows/scenarios/namespace-restore/restore-object.ts';
import { nightlyBackup } from '../../../../worlds/restores/nightly-backup.ts';
import { samples, surveyOf } from '../../../../worlds/restores/restore-survey.ts';
import { runSettings } from '../../../../worlds/run-settings.ts';

const now = Date.parse('2026-01-02T00:00:00Z');
const settings = runSettings;
const backup = nightlyBackup;
function factsOf(survey: RestoreSurvey | null, more: Partial<RestoreFacts> = {}): RestoreFacts {
  return {
    velero: {
      veleroNamespace: 'velero',
      criticalNamespaces: [
        { name: 'ingress', priority: 1 },
        { name: 'production', priority: 2 },
      ],
    },
    health: { kind: 'well' } as RestoreFacts['health'],
    found: { backup, others: [] },
    survey,
    ...more,
  };
}

const input = { cluster: 'prod', backup: 'latest', dryRun: false, approval: 'automatic' } as const;
const judged = (facts: RestoreFacts, more: object = { namespaces: ['production'] }) =>
  decide({ input: { ...input, ...more }, settings }, facts, now);

describe('the verdict', () => {
  it('takes the backup by its name, and its age for the loss', () => {
    const verdict = judged(factsOf(surveyOf({ create: 3 })));
    expect(verdict).toMatchObject({
      kind: 'proceed',
      work: {
        backup: 'nightly',
        targets: ['production'],
        waves: [{ priority: 2, namespaces: ['production'], changes: 3 }],
      },
      draft: { recoveryPoint: { seconds: 86_400 } },
    });
  });

  it.each([
    ['velero-down', factsOf(null, { health: { kind: 'ill', code: 'velero-down', message: 'it is down' } })],
    ['no-backup', factsOf(null, { found: { backup: null, others: ['older: PartiallyFailed'] } })],
    ['backup-not-usable', factsOf(null)],
    ['files-not-restorable', factsOf(surveyOf({ create: 1 }, { fileObstacles: ['no node agent'] }))],
    ['nothing-selected', factsOf(surveyOf({ leave: 4 }))],
    // Only the namespace would be created, by a Restore that names no kind: Velero takes that for all of them.
    ['nothing-selected', factsOf(surveyOf({ create: 1, leave: 2 }, { includedResources: [] }))],
    [
      'namespace-terminating',
      factsOf(
        surveyOf(
          { create: 1 },
          {
            namespaces: [
              {
                from: 'production',
                name: 'production',
                state: 'terminating',
                held: ['NamespaceFinalizersRemaining: held'],
                changes: 1,
              },
            ],
          },
        ),
      ),
    ],
  ])('refuses with %s', (code, facts) => {
    expect(judged(facts)).toMatchObject({ kind: 'refuse', code });
  });

  it('has nothing to do where all is as saved, and names what is kept', () => {
    const kept = surveyOf({ same: 2, keep: 1 }, { samples: { ...samples, keep: ['ConfigMap production/a (data)'] } });
    const verdict = judged(factsOf(kept));
    expect(verdict).toMatchObject({ kind: 'nothing-to-do', code: 'nothing-to-restore' });
    expect('message' in verdict && verdict.message).toContain('ConfigMap production/a');
  });

  it.each([
    ['of kinds that are not served', surveyOf({ same: 2, unserved: 3 })],
    ['that cannot be changed', surveyOf({ same: 2, conflict: 1 })],
    ['whose kinds are all kept out', surveyOf({ create: 1, unserved: 2 }, { includedResources: [] })],
  ])('does not call it nothing to do where there are only objects %s', (_title, survey) => {
    expect(judged(factsOf(survey))).toMatchObject({ kind: 'refuse', code: 'nothing-restorable' });
  });

  it.each([
    [{ phase: 'Failed' }],
    [{ phase: 'Deleting' }],
    [{ phase: 'FailedValidation' }],
    [{ standing: 'running' as const }],
  ])('never restores from a backup %o, although it could be read', (change) => {
    const found = { backup: { ...backup, ...change }, others: [] };
    const verdict = judged(factsOf(surveyOf({ create: 1 }), { found }));
    expect(verdict).toMatchObject({ code: 'backup-not-usable', message: expect.stringContaining('nightly is') });
  });

  it.each<[string, RestoreFacts, object, RegExp]>([
    [
      'which is not there',
      factsOf(null, { found: { backup: null, others: [] } }),
      {},
      /has no completed backup; no other backups were found$/,
    ],
    [
      'that holds the namespaces',
      factsOf(null, { found: { backup: null, others: ['a: Failed', 'b: New'] } }),
      { namespaces: ['shop', 'web'] },
      /has no completed backup with shop, web; other backups: a: Failed; b: New$/,
    ],
    [
      'of that name',
      factsOf(null, { found: { backup: null, others: [] } }),
      { backup: 'monday' },
      /has no backup monday; /,
    ],
    [
      'that Velero has not begun',
      factsOf(null, { found: { backup: { ...backup, phase: '', standing: 'running' }, others: [] } }),
      {},
      /^backup nightly is New$/,
    ],
    [
      'that failed for a reason',
      factsOf(null, { found: { backup: { ...backup, phase: 'Failed', failureReason: 'no room' }, others: [] } }),
      {},
      /^backup nightly is Failed: no room$/,
    ],
  ])('says of a backup %s what there is', (_what, facts, more, message) => {
    expect(judged(facts, more)).toMatchObject({ kind: 'refuse', message: expect.stringMatching(message) });
  });

  it.each([
    [['a is held', 'b as well'], /production is stuck in Terminating: a is held; b as well$/],
    [[], /production is stuck in Terminating: .*no reason$/],
  ])('says what holds a namespace that does not end: %j', (held, message) => {
    const state = { from: 'production', name: 'production', state: 'terminating', held, changes: 1 } as const;
    const verdict = judged(factsOf(surveyOf({ create: 1 }, { namespaces: [state] })));
    expect(verdict).toMatchObject({ message: expect.stringMatching(message) });
  });

  it('names three of many objects that cannot be restored, those that nothing serves first', () => {
    const named = { ...samples, keep: ['k'], conflict: ['c', 'd'], unserved: ['u'] } as unknown as typeof samples;
    const verdict = judged(factsOf(surveyOf({ unserved: 1, conflict: 2, keep: 1 }, { samples: named })));
    expect(verdict).toMatchObject({ message: expect.stringMatching(/^cannot restore 3 .*: u, c, d$/) });
  });

  it('says no more than that where all is as saved', () => {
    expect(judged(factsOf(surveyOf({ same: 2 })))).toMatchObject({ message: '2 objects match backup nightly' });
  });

  it('keeps no node ports where no Service has one', () => {
    const verdict = judged(factsOf(surveyOf({ create: 1 })));
    expect(verdict.kind === 'proceed' && verdict.work).not.toHaveProperty('keepNodePorts');
  });

  it('carries what the Restores need', () => {
    const claims = [
      { claim: 'a/empty', code: 'no-data', detail: '' },
      { claim: 'a/other', code: 'no-storage-class', detail: '' },
    ] as const;
    const verdict = judged(factsOf(surveyOf({ create: 1, recreate: 1 }, { claims })), {
      namespaceMapping: { production: 'copy' },
    });
    expect(verdict).toMatchObject({
      reason: expect.stringContaining('2 of 2'),
      work: { namespaceMapping: { production: 'copy' }, targets: null, emptyClaims: ['a/empty'] },
    });
  });

  it('is stopped by a released volume in the way, and only warns of a missing storage class', () => {
    const claims = [
      { claim: 'production/data', code: 'volume-released', detail: 'pv-1 is Released' },
      { claim: 'production/data', code: 'no-storage-class', detail: 'no gp3' },
    ] as const;
    const verdict = judged(factsOf(surveyOf({ create: 1 }, { claims })));
    const unmet = verdict.kind === 'proceed' ? verdict.draft.preconditions.filter(({ met }) => !met) : [];
    expect(unmet.map(({ blocking }) => blocking)).toEqual([true, false]);
  });
});

describe('the order', () => {
  const namespaces = ['zoo', 'production', 'ingress', 'untouched'].map((name) => ({
    from: name,
    name,
    state: 'absent' as const,
    held: [],
    changes: name === 'untouched' ? 0 : 2,
  }));

  it('is that of the priorities; what has none comes last, and what needs nothing is no wave', () => {
    const verdict = judged(factsOf(surveyOf({ create: 6 }, { namespaces })), {
      namespaces: namespaces.map(({ name }) => name),
    });
    expect(verdict.kind === 'proceed' && verdict.work.waves.map((wave) => wave.namespaces)).toEqual([
      ['ingress'],
      ['production'],
      ['zoo'],
    ]);
  });

  it('keeps claims and volumes apart from what Velero may change', () => {
    const facts = factsOf(surveyOf({ create: 1, update: 1 }, { claimsWithData: 1 }));
    const verdict = judged(facts, { namespaces: ['production'], existing: 'update' });
    const work = verdict.kind === 'proceed' ? verdict.work : null;
    expect(work?.waves.map(({ part }) => part)).toEqual(['volumes', 'rest']);
    const specs = (work?.waves ?? []).map((wave) => restoreSpec(work as RestorePlanData, wave, 'r'));
    expect(specs).toMatchObject([
      { existingResourcePolicy: 'none', includedResources: ['persistentvolumeclaims', 'persistentvolumes'] },
      { existingResourcePolicy: 'update', excludedResources: ['pods', 'persistentvolumeclaims', 'persistentvolumes'] },
    ]);
  });

  it('keeps new claims apart also where they come back empty, and makes no part without claims', () => {
    const parts = (code?: 'no-data' | 'no-storage-class') => {
      const claims = code === undefined ? [] : [{ claim: 'a/x', code, detail: '' }];
      const facts = factsOf(surveyOf({ create: 1, update: 1 }, { claims }));
      const verdict = judged(facts, { namespaces: ['production'], existing: 'update' });
      return verdict.kind === 'proceed' && verdict.work.waves.map(({ part }) => part);
    };
    expect(parts('no-data')).toEqual(['volumes', 'rest']);
    expect(parts('no-storage-class')).toEqual(['rest']);
    expect(parts()).toEqual(['rest']);
  });

  it('begins with the definitions of kinds that were lost, and changes none that are there', () => {
    const survey = surveyOf({ create: 3 }, { definitions: 1, labelSelector: { matchLabels: { a: 'b' } } });
    const verdict = judged(factsOf(survey), { namespaces: ['production'], existing: 'update' });
    const work = verdict.kind === 'proceed' ? verdict.work : null;
    expect(work?.waves.map(({ part }) => part)).toEqual(['definitions', 'rest']);
    expect(work?.waves[0] && restoreSpec(work, work.waves[0], 'r')).toEqual({
      backupName: 'nightly',
      existingResourcePolicy: 'none',
      includedResources: ['customresourcedefinitions.apiextensions.k8s.io'],
      includeClusterResources: true,
    });
  });

  it('has no Restore without a kind, which Velero would take for all', () => {
    const survey = surveyOf(
      { create: 1 },
      { claimsWithData: 1, includedResources: ['persistentvolumeclaims', 'persistentvolumes'] },
    );
    const verdict = judged(factsOf(survey), { namespaces: ['production'], existing: 'recreate' });
    expect(verdict.kind === 'proceed' && verdict.work.waves.map(({ part }) => part)).toEqual(['volumes']);
  });

  it('ends with the whole backup where no namespaces are named', () => {
    const verdict = judged(factsOf(surveyOf({ create: 7 }, { namespaces })), {});
    expect(verdict.kind === 'proceed' && verdict.work.waves.map((wave) => [wave.namespaces, wave.changes])).toEqual([
      [['ingress'], 2],
      [['production'], 2],
      [null, 3],
    ]);
  });
});

describe('the Restore', () => {
  const work = {
    backup: 'nightly',
    includedResources: null,
    excludedResources: ['pods'],
    labelSelector: null,
    namespaceMapping: { production: 'copy' },
    existing: 'recreate',
    modifiers: [{ conditions: { groupResource: 'services' } }],
  } as unknown as RestorePlanData;

  it('has the same name for every repeat of an attempt, fit for a label', () => {
    const recovery = '01234567-89ab-cdef-0123-456789abcdef';
    expect(restoreName(recovery, 2, 1)).toBe(`rekindle-${recovery}-2-1`);
    expect(restoreName(recovery, 20, 10).length).toBeLessThanOrEqual(63);
  });

  it('says what is wanted, and never a kind on both sides', () => {
    const wave = { priority: null, namespaces: ['production'], changes: 1 };
    expect(restoreSpec(work, wave, 'r')).toEqual({
      backupName: 'nightly',
      restorePVs: true,
      existingResourcePolicy: 'update',
      includedNamespaces: ['production'],
      excludedResources: ['pods'],
      namespaceMapping: { production: 'copy' },
      resourceModifier: { kind: 'ConfigMap', name: 'rekindle-r' },
    });
    const named = restoreSpec({ ...work, existing: 'keep', includedResources: ['services'] }, wave, 'r');
    expect(named).toMatchObject({ existingResourcePolicy: 'none', includedResources: ['services'] });
    expect(named).not.toHaveProperty('excludedResources');
  });
});

describe('node ports', () => {
  const specOf = (taken: string[], more: object = {}) => {
    const facts = factsOf(surveyOf({ create: 1 }, { nodePorts: { services: 1, taken } }));
    const verdict = judged(facts, { namespaces: ['production'], ...more });
    if (verdict.kind !== 'proceed') throw new Error(verdict.message);
    const { work } = verdict;
    const kept = work.waves.map((wave) => restoreSpec(work, wave, 'r')).some((spec) => spec.preserveNodePorts === true);
    return [kept, work.compareNodePorts ?? false];
  };

  it('are kept where all are free, and a change is a problem; another Service has its own', () => {
    expect(specOf([])).toEqual([true, true]);
    expect(specOf(['Service a/b: 30080 is that of Service c/d'])).toEqual([false, true]);
    expect(specOf([], { namespaceMapping: { production: 'copy' } })).toEqual([false, false]);
    expect(specOf([], { modifiers: [{ conditions: { groupResource: 'services' } }] })).toEqual([false, false]);
  });
});

describe('the latest backup', () => {
  const askedBecause = (found: Partial<RestoreFacts['found']>, survey: Partial<RestoreSurvey> = {}) => {
    const facts = factsOf(surveyOf({ create: 1 }, survey), { found: { backup, others: [], ...found } });
    const verdict = judged(facts);
    return verdict.kind === 'proceed' ? verdict.draft.approvalBecause : verdict.message;
  };
  const empty = { claims: [{ claim: 'production/data', code: 'no-data', detail: '' }] } as const;

  it('is restored without a question only where no older one may hold more', () => {
    expect(askedBecause({ olderHoldsMore: false })).toBeUndefined();
    expect(askedBecause({ olderHoldsMore: true, lacks: 'only the kinds configmaps' })).toMatch(
      /covers more.*configmaps/,
    );
    expect(askedBecause({ olderHoldsMore: false }, empty)).toMatch(/no data for production\/data/);
    expect(askedBecause({ lacks: 'only the kinds configmaps' }, empty)).toBeUndefined();
  });
});

describe('the input', () => {
  it('takes a backup and options, and nothing that is misspelt', () => {
    expect(inputSchema.safeParse({ cluster: 'prod', backup: 'latest', existing: 'update' }).success).toBe(true);
    for (const wrong of [{ backup: undefined }, { existing: 'replace' }, { namespace: 'a' }, { namespaces: [] }]) {
      expect(inputSchema.safeParse({ cluster: 'prod', backup: 'latest', ...wrong }).success).toBe(false);
    }
  });

  it('makes one workflow id of the namespaces as the cluster calls them', () => {
    expect(workflowId({ cluster: 'prod' })).toBe('namespace-restore/prod');
    const mapped = { cluster: 'prod', namespaces: ['b', 'a'], namespaceMapping: { b: 'copy' } };
    expect(workflowId(mapped)).toBe('namespace-restore/prod/a,copy');
  });
});

describe('a PVC with other data', () => {
  const withMismatch = (create: number, remedy: 'replace' | 'rebind') => {
    const claimData = {
      ...{ sources: [], replacements: [], newVolumes: [], obstacles: [], doubts: [], warnings: [] },
      ...{ reserved: { count: 0, sha256: '' }, retainedCount: 0, mismatchedCount: 1 },
      mismatched: [{ claim: 'production/data', detail: 'is bound to vol-2', remedy }],
    };
    return judged(factsOf(surveyOf({ create, same: 1 }, { claimData })));
  };

  it.each([
    [
      'replace',
      `namespace-restore --cluster prod --input '{"backup":"nightly","namespaces":["production"],"replaceVolumes":["production/data"]}'`,
    ],
    [
      'rebind',
      `volume-rebind --cluster prod --input '{"namespace":"production","pvc":"data","backup":"nightly","force":true}'`,
    ],
  ] as const)('is never nothing to do, and the advice for %s pins the backup', (remedy, command) => {
    const next = expect.stringContaining(`rekindle start ${command}`);
    expect(withMismatch(0, remedy)).toMatchObject({ kind: 'refuse', code: 'pvc-holds-other-data', next });
    expect(withMismatch(1, remedy)).toMatchObject({ kind: 'proceed', work: { mismatchedClaims: [{ next }] } });
  });
});

it.each([
  { onCancel: 'take-back' },
  { engine: 'direct' },
  { verifyFiles: true },
  { holdBackCustomResources: true },
  { volumeSource: 'backup' },
])('the plan says that %j has no effect', (option) => {
  const verdict = judged(factsOf(surveyOf({ create: 1 })), option);
  const warning = expect.stringContaining(`\`${Object.keys(option)[0]}\` has no effect`);
  expect(verdict).toMatchObject({ draft: { warnings: expect.arrayContaining([warning]) } });
});
