import { describe, expect, it } from 'vitest';
import type { SnapshotCandidate, SnapshotSearchResult } from '../../../../../activities/aws/ec2/contract.ts';
import type { OffsiteCopy } from '../../../../../activities/offsite/contract.ts';
import type { SnapshotVolume } from '../../../../../activities/restore/core/contract.ts';
import type { StoredSurvey } from '../../../../../activities/restore/cross-cluster/contract.ts';
import { buildPlan } from '../../../../../workflows/engine/build-plan.ts';
import { withMeasuredDuration } from '../../../../../workflows/engine/eta.ts';
import type { ScenarioContext, Step } from '../../../../../workflows/engine/scenario.ts';
import { workflowId } from '../../../../../workflows/scenarios/cross-cluster-restore/contract.ts';
import { decide } from '../../../../../workflows/scenarios/cross-cluster-restore/decide.ts';
import { inputSchema } from '../../../../../workflows/scenarios/cross-cluster-restore/input-schema.ts';
import type { CrossFacts } from '../../../../../workflows/scenarios/cross-cluster-restore/model.ts';
import { listRelevantDamage } from '../../../../../workflows/scenarios/cross-cluster-restore/offsite.ts';
import { evaluatePromotion } from '../../../../../workflows/scenarios/cross-cluster-restore/verify.ts';
import { scenario } from '../../../../../workflows/scenarios/cross-cluster-restore/workflow.ts';
import { nightlyBackup } from '../../../../worlds/restores/nightly-backup.ts';
import { runSettings } from '../../../../worlds/run-settings.ts';

const now = Date.parse('2026-01-02T00:00:00Z');
const target = { cluster: 'dr', fromCluster: 'prod', toCluster: 'dr', backup: 'latest' };
const settings = { ...runSettings, region: 'us-west-2' };
const backup = nightlyBackup;
const counts = { create: 2, same: 0, update: 0, recreate: 0, keep: 0, conflict: 0, unserved: 0, leave: 0 };
const survey: StoredSurvey = {
  backup,
  backupErrors: [],
  counts,
  samples: Object.fromEntries(Object.keys(counts).map((action) => [action, []])) as unknown as StoredSurvey['samples'],
  list: { bucket: 'artefacts', key: 'plan.json', sha256: 'abc', objects: 2 },
  namespaces: [{ from: 'shop', name: 'shop', state: 'absent', held: [], changes: 2 }],
  excludedResources: [],
  includedResources: null,
  labelSelector: null,
  unservedKinds: [],
  definitions: 0,
  nodePorts: { services: 0, taken: [] },
  emptyNamespaces: [],
  silences: [],
  webhooks: [],
  claims: [],
  claimsWithData: 0,
  expected: { claims: 1, workloads: 1 },
  rules: [{ conditions: { groupResource: 'cronjobs.batch' } }],
  neutralised: ['CronJob shop/mail: suspended'],
  neutralisedCount: 1,
  sharedVolumes: [],
  movedVolumes: [],
  movedVolumeCount: 0,
  movedWorkloads: [],
};
const facts: CrossFacts = {
  velero: { veleroNamespace: 'velero', criticalNamespaces: [] },
  health: { kind: 'well' } as CrossFacts['health'],
  source: { region: 'us-east-1', bucket: 'backups-of-prod', readCredential: null, artefactBucket: 'of-prod' },
  found: { backup, others: [], sourceVersion: 'v1.36.3' },
  target: { version: 'v1.36.1', backupFrom: null },
  survey,
  snapshots: [],
  neutralised: null,
};

function decided(changes: Partial<CrossFacts> = {}, input: object = {}) {
  const admitted = { input: { ...target, ...input, dryRun: false, approval: 'automatic' as const }, settings };
  return decide(admitted, { ...facts, ...changes }, now);
}

function proceeding(changes: Partial<CrossFacts> = {}, input: object = {}) {
  const verdict = decided(changes, input);
  if (verdict.kind !== 'proceed') throw new Error(JSON.stringify(verdict));
  return verdict;
}

const candidate = {
  ...{ snapshotId: 'snap-1', state: 'completed', progressPercent: 100, ownerAccountId: '1', startedAt: null },
  ...{ completedAt: null, volumeId: null, sizeGiB: 8, encrypted: true, kmsKeyId: null, description: '', tags: {} },
  ...{ storageTier: 'standard', region: 'us-west-2', clusters: [], veleroBackup: null, matches: ['snapshot-id'] },
} as unknown as SnapshotCandidate;
const asked: SnapshotSearchResult = {
  vantage: {} as SnapshotSearchResult['vantage'],
  candidates: [candidate],
  missing: [],
};
const archived = { ...asked, candidates: [{ ...candidate, storageTier: 'archive' as const }] };

/** A claim whose volume Velero would make in a zone that the target lacks. */
function moving() {
  const moved: SnapshotVolume = {
    ...{ snapshotId: 'snap-1', type: 'gp3', iops: 3000, fromZone: 'us-east-1a', zone: 'us-west-2a' },
    volume: {
      metadata: { name: 'pv-1' },
      spec: { persistentVolumeReclaimPolicy: 'Delete', csi: { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-old' } },
    },
    claim: { metadata: { namespace: 'shop', name: 'data' }, spec: { volumeName: 'pv-1' } },
    namespace: { name: 'shop', labels: {}, annotations: {} },
  };
  return { survey: { ...survey, movedVolumes: [moved], movedVolumeCount: 1 }, snapshots: [asked] };
}

function unmet({ preconditions }: ReturnType<typeof proceeding>['draft']): string[] {
  return preconditions.filter(({ met, blocking }) => !met && blocking).map(({ detail }) => detail);
}

describe('a restore into another cluster', () => {
  it('reads the bucket of the source and changes on the way what would act twice', () => {
    const { work, draft } = proceeding();
    expect(work).toMatchObject({
      kind: 'restore',
      location: { name: 'rekindle-from-prod', store: { region: 'us-east-1', bucket: 'backups-of-prod' } },
      restore: {
        ...{ cluster: 'dr', backup: 'nightly', modifiers: survey.rules },
        countedIn: { cluster: 'prod', region: 'us-east-1', bucket: 'of-prod' },
      },
    });
    expect(draft.warnings.join('\n')).toMatch(/1 object will be neutralised.*promoted: CronJob shop\/mail/);
    expect(draft.preconditions.at(-2)).toMatchObject({
      name: 'the target Kubernetes version is not older than the source',
      met: true,
    });
  });

  it.each([
    ['v1.35.9', false],
    ['v1.36.0', true],
    ['v1.37.0', true],
    [null, false],
  ])('into %s is of no older version: %s', (version, met) => {
    const { draft } = proceeding({ target: { version, backupFrom: null } });
    expect(draft.preconditions.at(-2)).toMatchObject({ met, blocking: false });
  });

  it.each([
    ['v1.9.7', 'v1.36.0', true],
    ['1.36', 'v1.36.0', true],
    [null, null, false],
    ['unknown', 'v1.36.0', false],
    ['eks-v1.36.0', 'v1.36.0', false],
    ['v1.36.0', null, false],
  ])('from %s into %s is of no older version: %s', (sourceVersion, version, met) => {
    const { draft } = proceeding({
      found: { backup, others: [], sourceVersion },
      target: { version, backupFrom: null },
    });
    const detail = `source version ${sourceVersion ?? 'unknown'}, target version ${version ?? 'unknown'}`;
    expect(draft.preconditions.at(-2)).toMatchObject({ met, detail });
  });

  it('says of the volumes of the source that none is bound a second time', () => {
    expect(proceeding().draft.preconditions.at(-1)).toMatchObject({
      ...{ met: true, blocking: true },
      detail: 'the backup has data for every retained volume',
    });
  });

  it('reads the bucket by the Secret that the inventory names', () => {
    const readCredential = { secret: 'read-prod', key: 'cloud' };
    const { work } = proceeding({ source: { ...facts.source, readCredential } });
    expect(work).toMatchObject({ location: { credential: readCredential } });
  });

  it('warns of nothing where nothing is changed on the way', () => {
    const { draft } = proceeding({ survey: { ...survey, neutralised: [], neutralisedCount: 0 } });
    expect(draft.warnings.filter((warning) => /neutralised|another zone/.test(warning))).toEqual([]);
  });

  it('is not executed where a volume of the source would be bound a second time', () => {
    const { draft } = proceeding({ survey: { ...survey, sharedVolumes: ['shop/data (volume pv-1)'] } });
    const condition = draft.preconditions.at(-1);
    expect(condition).toMatchObject({ met: false, blocking: true, detail: expect.stringContaining('shop/data') });
  });

  it('names a few of many objects that are neutralised, and the workloads that go elsewhere', () => {
    const many = {
      ...survey,
      neutralisedCount: 3,
      movedWorkloads: ['Deployment shop/web'],
    };
    const { warnings } = proceeding({ survey: many }).draft;
    expect(warnings.slice(-2)).toEqual([
      expect.stringMatching(/^3 objects will be neutralised.*suspended; \.\.\.$/),
      'Workloads moved to another zone: Deployment shop/web',
    ]);
  });

  it('says so when nothing is neutralised', () => {
    expect(proceeding({}, { neutralise: false }).draft.warnings.at(-1)).toMatch(/of prod become active in dr/);
  });

  it('makes volumes in the zone of the mapping by itself, bound to their claims before Velero begins', () => {
    const { work, draft } = proceeding(moving());
    if (work.kind !== 'restore') throw new Error(work.kind);
    expect(work.moves).toMatchObject([
      {
        formerPolicy: 'Delete',
        claim: { metadata: { namespace: 'shop', name: 'data' }, spec: { volumeName: 'pv-1' } },
        volume: {
          ...{ pvName: 'pv-1', snapshotId: 'snap-1', zone: 'us-west-2a', type: 'gp3', sizeGiB: 8 },
          encrypted: true,
        },
        object: {
          template: {
            spec: {
              persistentVolumeReclaimPolicy: 'Retain',
              nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ values: ['us-west-2a'] }] }] } },
            },
          },
        },
      },
    ]);
    expect(draft.warnings.join()).toMatch(/another zone.*PVC shop\/data in us-west-2a, from snap-1/);
    expect(unmet(draft)).toEqual([]);
  });

  it.each<[string, Partial<CrossFacts>, object, RegExp]>([
    ['its snapshot is not there', { snapshots: [{ ...asked, candidates: [] }] }, {}, /no completed snapshot snap-1/],
    ['its snapshot is archived', { snapshots: [archived] }, {}, /no completed snapshot snap-1/],
    ['its namespace is mapped', {}, { namespaceMapping: { shop: 'copy' } }, /second volume/],
    ['there are too many', { survey: { ...moving().survey, movedVolumeCount: 51 } }, {}, /51 volumes exceed/],
  ])('moves no volume when %s', (_title, changes, input, detail) => {
    const { draft } = proceeding({ ...moving(), ...changes }, input);
    expect(unmet(draft)).toEqual([expect.stringMatching(detail)]);
  });

  it.each<[string, string, Partial<CrossFacts>]>([
    ['Velero is ill', 'velero-down', { health: { kind: 'ill', code: 'velero-down', message: '' } }],
    [
      'no bucket is known',
      'precondition-unmet',
      { source: { region: 'r', bucket: null, readCredential: null, artefactBucket: 'a' } },
    ],
    ['the target has its own of that name', 'backup-name-taken', { target: { version: null, backupFrom: 'default' } }],
    ['there is no backup', 'no-backup', { found: { backup: null, others: [], sourceVersion: null }, survey: null }],
  ])('is refused when %s', (_title, code, changes) => {
    expect(decided(changes)).toMatchObject({ kind: 'refuse', code });
  });
});

describe('what the restore itself demands', () => {
  it('holds in another cluster, too', () => {
    const claims = [{ claim: 'shop/data', code: 'volume-released', detail: 'pv-1 is Released' }] as const;
    expect(unmet(proceeding({ survey: { ...survey, claims } }).draft)).toEqual([expect.stringContaining('pv-1')]);
  });

  it('is no other Backup where that came from our own location', () => {
    expect(decided({ target: { version: 'v1.36.1', backupFrom: 'rekindle-from-prod' } }).kind).toBe('proceed');
  });

  it('names workloads without a place, which blocks nothing', () => {
    const { draft } = proceeding({
      survey: {
        ...survey,
        placement: {
          placed: 0,
          doubts: [],
          unplaced: [{ workload: 'Deployment shop/web', pods: 1, reasons: ['node selector z'] }],
        },
      },
    });
    expect(draft.preconditions).toContainEqual(
      expect.objectContaining({ met: false, blocking: false, detail: expect.stringContaining('Deployment shop/web') }),
    );
  });
});

describe('a promotion', () => {
  it.each<[string, Parameters<typeof evaluatePromotion>, string]>([
    ['nothing was to be promoted', [0, [], []], 'unknown'],
    ['some were gone', [2, [], ['CronJob shop/mail']], 'unknown'],
    ['some are neutralised', [2, [{ kind: 'CronJob', namespace: 'shop', name: 'mail' }], []], 'disproved'],
    ['none is neutralised', [2, [], []], 'proved'],
  ])('where %s is %s', (_title, seen, outcome) => expect(evaluatePromotion(...seen)).toMatchObject({ outcome }));

  const mail = { kind: 'CronJob', namespace: 'shop', name: 'mail' };

  it('names what acts from then on', () => {
    const { work, draft } = proceeding({ neutralised: [mail] });
    expect(work).toEqual({ kind: 'promote', cluster: 'dr', fromCluster: 'prod', objects: [mail] });
    expect(draft.warnings[0]).toMatch(/CronJob shop\/mail/);
  });

  it('names the first twenty of many', () => {
    const warning = (count: number) =>
      proceeding({ neutralised: Array.from({ length: count }, (_, index) => ({ ...mail, name: `job-${index}` })) })
        .draft.warnings[0];
    expect(warning(20)).toMatch(/ CronJob shop\/job-19$/);
    expect(warning(21)).toMatch(/ CronJob shop\/job-19, \.\.\.$/);
  });

  it('has nothing to do where nothing is neutralised', () => {
    expect(decided({ neutralised: [] })).toMatchObject({ kind: 'nothing-to-do', code: 'nothing-to-promote' });
  });
});

describe('the input', () => {
  const problems = (changes: object) => {
    const parsed = inputSchema.safeParse({ ...target, ...changes });
    return parsed.success ? [] : parsed.error.issues.map(({ path }) => path.join('.'));
  };

  it('acts on the cluster that it restores into, which is not the source', () => {
    expect(problems({})).toEqual([]);
    expect(problems({ cluster: 'prod' })).toEqual(['toCluster']);
    expect(problems({ fromCluster: 'dr' })).toEqual(['fromCluster']);
    expect(problems({ zoneMapping: { 'us-east-1a': 'us-west-2-lax-1a' } })).toEqual([]);
    expect(problems({ zoneMapping: { 'us-east-1a': 'zone 1' } })).toEqual(['zoneMapping.us-east-1a']);
  });

  it('excludes a second restore between the same clusters by the id', () => {
    expect(workflowId(target)).toBe('cross-cluster-restore/dr/prod');
  });
});

it('reads the backup where it lies, and tells the Velero of the target of it only where that restores something', () => {
  const stepsOf = (engines: object) => {
    const { work } = proceeding({ survey: { ...survey, engines } as StoredSurvey });
    const memory = scenario.memory(work);
    return {
      work,
      ids: scenario.steps(work, memory, { recoveryId: 'r', settings: {} } as ScenarioContext).map(({ id }) => id),
    };
  };
  const alone = stepsOf({ direct: 2, velero: 0, whole: null, kinds: [], owned: 0 });
  expect(alone.ids).toEqual(['apply-objects', 'judge-objects']);
  expect(alone.work).toMatchObject({ restore: { store: { region: 'us-east-1', bucket: 'backups-of-prod' } } });
  const kinds = [{ resource: 'persistentvolumeclaims', why: 'snapshots', first: true }];
  const shared = stepsOf({ direct: 1, velero: 1, whole: null, kinds, owned: 0 });
  expect(shared.ids).toEqual(['location', 'sync', 'put-modifiers', 'restore-1', 'apply-objects', 'judge-objects']);
  expect((shared.work as { restore: object }).restore).not.toHaveProperty('store');
});

it('expects of each step what drills between the two clusters have measured', () => {
  const drills = [{ recoveryTimeSeconds: 90, phases: [{ id: 'restore-1', title: '', seconds: 77 }] }];
  const { work } = proceeding({ drills } as unknown as Partial<CrossFacts>);
  const [step, other] = [{ id: 'restore-1', expectedSeconds: 5 } as Step, { id: 'sync', expectedSeconds: 60 } as Step];
  const { rehearsed } = work as { readonly rehearsed?: Readonly<Record<string, number>> };
  expect([step, other].map((one) => withMeasuredDuration(one, rehearsed).expectedSeconds)).toEqual([77, 60]);
});

describe('from off-site copies', () => {
  const store = { region: 'us-west-2', bucket: 'copies', prefix: 'velero/prod' };
  const copy = (name: string) => ({ backup: name, takenAt: '2026-01-01T12:00:00Z', copiedAt: '2026-01-01T23:00:00Z' });
  const offsite: NonNullable<CrossFacts['offsite']> = {
    destinations: ['us-west-2/2'],
    location: { destination: 'us-west-2/2', accountId: '2', ...store },
    copies: [copy('newer'), copy(backup.name), copy('older')],
    damaged: {},
    unread: [],
  };
  const relocation = { zones: {}, storageClasses: {}, classesWithoutKey: [], uncopiedClaims: ['shop/files'] };

  it('uses nothing of the source, counts data loss from the original backup, and says what is left', () => {
    const readCredential = { secret: 'of-prod', key: 'cloud' };
    const { work, draft } = proceeding({ offsite, source: { ...facts.source, bucket: null, readCredential } });
    expect(work).toMatchObject({
      location: { name: 'rekindle-from-prod-offsite', store, credential: null },
      restore: { store, countedIn: { isUnavailable: true } },
    });
    expect(draft.recoveryPoint).toEqual(proceeding().draft.recoveryPoint);
    expect(draft.summary).toMatch(/"promote":true.*switch DNS to dr/);
    expect(draft.approvalBecause).toBeUndefined();
  });

  it('needs approval if a newer copy is damaged or unreadable, but not for an older one', () => {
    const reason = (changes: object) => proceeding({ offsite: { ...offsite, ...changes } }).draft.approvalBecause;
    expect(reason({ damaged: { newer: 'snap-1 is missing' } })).toContain('snap-1 is missing');
    expect(reason({ unread: ['bad manifest'] })).toContain('bad manifest');
    expect(reason({ damaged: { older: 'snap-1 is missing' } })).toBeUndefined();
  });

  it.each([
    ['without a destination', { destinations: [], location: null }, 'latest', 'precondition-unmet'],
    ['before the first copy', { location: null }, 'latest', 'no-backup'],
    ['a backup without a finished copy', {}, 'uncopied', 'no-backup'],
    ['a damaged copy', { damaged: { newer: 'snap-1 is missing' } }, 'newer', 'backup-not-usable'],
  ])('refuses %s', (_name, changes, name, code) => {
    expect(decided({ offsite: { ...offsite, ...changes } }, { backup: name })).toMatchObject({ kind: 'refuse', code });
  });

  it('refuses a PVC whose data was not copied', () => {
    expect(decided({ offsite, survey: { ...survey, relocation } })).toMatchObject({
      kind: 'refuse',
      message: expect.stringContaining('shop/files'),
    });
  });

  it('ignores damage outside the selected namespaces', () => {
    const volumes = [{ namespace: 'blog', snapshotId: 'snap-1' }] as OffsiteCopy['volumes'];
    const damage = ['snapshot snap-1 of blog/data is missing', 'file a.gz is missing'];
    expect(listRelevantDamage({ damage, volumes }, ['shop'])).toEqual(damage.slice(1));
    expect(listRelevantDamage({ damage, volumes }, undefined)).toEqual(damage);
  });
});

describe('a planned move', () => {
  const web = { kind: 'Deployment', namespace: 'shop', name: 'web', uid: 'u' };
  const writers = (isRunning, changes = {}) => ({
    ...{ workloads: [{ ...web, isRunning }], reconcilers: [], claims: ['shop/data'], obstacles: [], warnings: [] },
    ...changes,
  });
  const plain = { policy: { name: 'default', namespaces: null }, copyProblem: null, failingBefore: [] };
  const input = { move: true, namespaces: ['shop'] };
  const moving = (changes = {}) => ({ move: { ...plain, source: writers(true), target: writers(false), ...changes } });
  const listUnmet = (changes) =>
    proceeding(changes, input).draft.preconditions.flatMap(({ met, detail }) => (met ? [] : detail));

  it.each([
    ['without a copy', undefined, 6, false],
    ['with a first copy', { fullCopies: 'first' }, 11, false],
    ['with time-based copies', { completionMinutes: 15 }, 21, false],
    ['under aws/ebs', { fullCopies: 'aws-managed-key' }, 1006, true],
    ['under aws/ebs with time-based copies', { fullCopies: 'aws-managed-key', completionMinutes: 15 }, 66, true],
  ])('copies 500 GiB before the stop, and estimates the downtime %s', (_title, destination, minutes, isFull) => {
    const { work, draft } = proceeding(moving({ source: writers(true, { sizesGiB: [500] }), destination }), input);
    const plan = buildPlan('cross-cluster-restore', work, draft, scenario.steps(work, {}, {}));
    expect(plan.steps.slice(1, 6).map(({ id }) => id)).toEqual([
      'early-backup',
      'check-target',
      'stop-target',
      'stop-source',
      'final-backup',
    ]);
    expect(Math.round(plan.downtimeSeconds / 60)).toBe(minutes);
    expect(plan.warnings.some((one) => one.includes('copied in full'))).toBe(isFull);
  });

  it('asks for approval, and names the PVCs whose data it replaces', () => {
    expect(proceeding(moving(), input).draft.approvalBecause).toContain('PVC shop/data in dr is replaced');
    expect(listUnmet(moving())).toEqual([]);
  });

  it.each([
    [moving({ policy: { name: 'default', namespaces: ['other'] } }), 'does not cover shop'],
    [moving({ copyProblem: 'no copies' }), 'no copies'],
    [moving({ source: writers(true, { obstacles: ['a bare pod'] }) }), 'prod: a bare pod'],
    [{ ...moving(), survey: { ...survey, requirements: [{ isUnmet: true, detail: 'no image' }] } }, 'no image'],
  ])('stops nothing if it could not finish: %#', (changes, detail) => {
    expect(listUnmet(changes)).toEqual([expect.stringContaining(detail)]);
  });

  it.each([
    [{ source: writers(false), target: writers(true) }, 'precondition-unmet'],
    [{ source: writers(false, { workloads: [], claims: [] }) }, 'nothing-selected'],
  ])('is refused in the wrong direction: %#', (changes, code) => {
    expect(decided(moving(changes), input)).toMatchObject({ kind: 'refuse', code });
  });

  it.each([{ namespaces: undefined }, { backup: 'nightly' }, { selector: 'a=b' }, { move: false, policy: 'daily' }])(
    'rejects %j',
    (changes) => {
      expect(inputSchema.safeParse({ ...target, ...input }).success).toBe(true);
      expect(inputSchema.safeParse({ ...target, ...input, ...changes }).success).toBe(false);
    },
  );
});
