import { describe, expect, it } from 'vitest';
import type { EarlierDrill } from '../../../../../contracts/recovery/drill.ts';
import type { Admitted } from '../../../../../contracts/recovery/input.ts';
import { medians } from '../../../../../workflows/engine/eta.ts';
import { noCancelWarning } from '../../../../../workflows/scenarios/namespace-restore/draft.ts';
import { drillNames, namesInDrill } from '../../../../../workflows/scenarios/recovery-drill/assess.ts';
import { drillKinds, type RecoveryDrillInput } from '../../../../../workflows/scenarios/recovery-drill/contract.ts';
import { decide } from '../../../../../workflows/scenarios/recovery-drill/decide.ts';
import { checkClusterIsolation, evaluateProbe } from '../../../../../workflows/scenarios/recovery-drill/isolation.ts';
import type { DrillFacts } from '../../../../../workflows/scenarios/recovery-drill/model.ts';
import { checkTargets } from '../../../../../workflows/scenarios/recovery-drill/verify.ts';

const admitted = { input: { cluster: 'prod', drillCluster: 'dr' } } as Admitted<RecoveryDrillInput>;
const apart = {
  sameCluster: false,
  sharedNodes: [],
  nodes: { source: 6, drill: 3 },
  taken: [],
  leftovers: [],
  mayBreak: false,
  workers: [
    { name: 'a', instanceId: 'i-1', zone: 'z1' },
    { name: 'b', instanceId: 'i-2', zone: 'z2' },
    { name: 'c', instanceId: 'i-3', zone: 'z2' },
  ],
} as const;
const draft = {
  summary: 'restored',
  recoveryPoint: { seconds: 90_000, basis: 'the backup' },
  preconditions: [],
  warnings: [noCancelWarning, 'a warning'],
  approvalBecause: 'an older one covers more',
} as const;
const facts: DrillFacts = {
  namespaces: ['shop'],
  store: {
    region: 'us-east-1',
    bucket: 'backups',
    artefactBucket: 'artefacts',
    readCredential: { secret: 'reader', key: 'cloud' },
  },
  earlier: { drills: [], skipped: [] },
  silence: null,
  ground: apart,
  etcdHosts: ['cp-1', 'cp-2'],
  names: { shop: 'shop' },
  restore: {
    kind: 'proceed',
    reason: 'all is missing',
    work: { kind: 'restore', restore: { backup: 'nightly' } },
    draft,
  } as unknown as DrillFacts['restore'],
};

describe('a drill', () => {
  it('goes on in a cluster that is apart, and asks nobody, since nothing is lost by it', () => {
    const verdict = decide(admitted, facts);
    expect(verdict).toMatchObject({ kind: 'proceed', draft: { recoveryPoint: { ifLostNow: true } } });
    if (verdict.kind !== 'proceed') return;
    expect(verdict.draft).not.toHaveProperty('approvalBecause');
    expect(verdict.draft.warnings).toContain('A real recovery would require approval: an older one covers more');
    expect(verdict.draft.warnings.join()).not.toContain(noCancelWarning);
    expect(verdict.draft.preconditions).toMatchObject([{ met: true, blocking: true }]);
  });

  it.each([
    ['the same cluster', { ground: { ...apart, sameCluster: true } }, 'drill-not-isolated'],
    ['a shared node', { ground: { ...apart, sharedNodes: ['ip-10-0-0-1'] } }, 'drill-not-isolated'],
    ['no node', { ground: { ...apart, nodes: { source: 6, drill: 0 } } }, 'drill-not-isolated'],
    ['no node to compare with', { ground: { ...apart, nodes: { source: 0, drill: 3 } } }, 'drill-not-isolated'],
    ['every name taken', { ground: { ...apart, taken: ['shop'] } }, 'drill-namespace-taken'],
    ['no critical namespace', { ground: null }, 'nothing-selected'],
    ['a cluster that is silent', { silence: { message: 'unavailable: dr', next: 'wait' } }, 'precondition-unmet'],
    ['no bucket', { store: { ...facts.store, bucket: null } }, 'precondition-unmet'],
    ['a backup that cannot be used', { restore: { kind: 'refuse', code: 'no-backup', message: 'none' } }, 'no-backup'],
    [
      'nothing to restore',
      { restore: { kind: 'nothing-to-do', code: 'nothing-to-restore', message: 'as saved' } },
      'nothing-selected',
    ],
  ])('is refused for %s', (_what, change, code) => {
    expect(decide(admitted, { ...facts, ...change } as DrillFacts)).toMatchObject({ kind: 'refuse', code });
  });

  it('looks for what it added to the bucket in the folder of the backups', () => {
    const verdict = decide(admitted, { ...facts, store: { ...facts.store, prefix: 'east' } });
    expect(verdict).toMatchObject({ work: { store: { bucket: 'backups', prefix: 'east' } } });
  });

  it('warns of other names, of leftovers and of having nothing to compare with, each only where it applies', () => {
    const { approvalBecause: _asked, ...unasked } = draft;
    const planned = (change: object) =>
      decide(admitted, { ...facts, restore: { ...facts.restore, draft: unasked }, ...change } as DrillFacts);
    expect(planned({ earlier: { drills: [{ phases: [] }], skipped: [] } })).toMatchObject({
      draft: { warnings: ['a warning'] },
    });
    const crowded = {
      names: { shop: 'shop', web: 'drill-web' },
      ground: { ...apart, leftovers: [{ recoveryId: 'r-0' }] },
    };
    const warnings = [/taken: web as drill-web$/, /r-0$/, /no earlier drill/, /a warning/].map((text) =>
      expect.stringMatching(text),
    );
    expect(planned(crowded)).toMatchObject({ draft: { warnings } });
  });

  it('is not executed while the bucket of the source could be written to', () => {
    const verdict = decide(admitted, { ...facts, store: { ...facts.store, readCredential: null } });
    expect(verdict).toMatchObject({ draft: { preconditions: [{ met: false, blocking: true }] } });
  });
});

describe('isolation', () => {
  const closed = [{ endpoint: 'api:443', outcome: 'closed' }] as const;
  it.each([
    ['proved', { from: 'pod a/b', control: 'open', endpoints: closed }],
    ['disproved', { from: 'pod a/b', control: 'closed', endpoints: [{ endpoint: 'api:443', outcome: 'open' }] }],
    ['unknown', { from: null, control: 'unknown', endpoints: closed }],
    ['unknown', { from: 'pod a/b', control: 'closed', endpoints: closed }],
    ['unknown', { from: 'pod a/b', control: 'unknown', endpoints: closed }],
    ['unknown', { from: 'pod a/b', control: 'open', endpoints: [] }],
    ['unknown', { from: 'pod a/b', control: 'open', endpoints: [{ endpoint: 'api:443', outcome: 'unknown' }] }],
  ] as const)('is %s by %j', (outcome, answer) => {
    expect(evaluateProbe('out of reach', answer).outcome).toBe(outcome);
  });

  it.each([
    ['open', 'reaches api:443'],
    ['unknown', 'could not probe api:443'],
    ['closed', 'none of api:443'],
  ] as const)('names the endpoint that is %s', (outcome, detail) => {
    const endpoints = [{ endpoint: 'api:443', outcome }];
    expect(evaluateProbe('out of reach', { from: 'pod a/b', control: 'open', endpoints }).detail).toContain(detail);
  });

  it('of the ground needs an answer to each question', () => {
    const outcomes = checkClusterIsolation({ cluster: 'prod', drillCluster: 'dr' }, apart).map(
      ({ outcome }) => outcome,
    );
    expect(outcomes).toEqual(['proved', 'proved']);
  });
});

describe('names in the drill cluster', () => {
  it('stay where they are free, and give way to what is there and to what an earlier drill left', () => {
    expect(namesInDrill(['a', 'b', 'c'], ['b', 'c', 'drill-c'])).toEqual({ a: 'a', b: 'drill-b', c: 'drill-c-2' });
  });

  it('are names of namespaces also where the own one is as long as it may be', () => {
    for (const name of drillNames('n'.repeat(63))) expect(name.length).toBeLessThanOrEqual(63);
    expect(drillNames(`a-${'n'.repeat(51)}--rest`)[1]).toBe(`drill-a-${'n'.repeat(51)}`);
  });
});

it('the medians are those of drills that measured how long it takes, also where that was too long', () => {
  const drill = (recoveryTimeSeconds: number | null, seconds: number) =>
    ({ recoveryTimeSeconds, phases: [{ id: 'restore-1', title: '', seconds }] }) as unknown as EarlierDrill;
  expect(medians([drill(60, 10), drill(null, 900), drill(900, 31)])).toEqual({ 'restore-1': 21 });
});

describe('a target', () => {
  const measured = (recoveryTimeSeconds: number | null) => ({
    ...{ declaredAt: null, recoveryTimeSeconds, recoveryPointSeconds: null, recoveryPointBasis: null },
  });
  const targets = { recoveryTimeSeconds: 60, recoveryPointSeconds: null };
  it.each([
    [60, 'proved'],
    [61, 'disproved'],
    [null, 'unknown'],
  ])('of 60 s is, after %s s, %s', (seconds, outcome) => {
    expect(checkTargets(measured(seconds), { targets })).toMatchObject([{ claim: 'in-time', outcome }]);
  });
});

describe('a drill that breaks something on purpose', () => {
  const asked = (kind: string) => ({ input: { ...admitted.input, kind } }) as Admitted<RecoveryDrillInput>;
  const marked = { ...facts, ground: { ...apart, mayBreak: true } };

  it.each(drillKinds)('is refused for a %s where the inventory does not mark the cluster', (kind) => {
    expect(decide(asked(kind), facts)).toMatchObject({ kind: 'refuse', code: 'drill-cluster-unmarked' });
  });

  it.each([
    ['node', { instanceIds: ['i-1'], victim: 'node a' }],
    ['zone', { instanceIds: ['i-1'], victim: 'zone z1' }],
    ['namespace', { namespaces: ['shop'], victim: 'namespaces shop' }],
    ['volume', { victim: 'the EBS volume of a PVC in shop' }],
    ['etcd', { host: 'cp-2', victim: 'the data of etcd on cp-2' }],
  ])('takes a %s that the cluster can lose, and says so in the plan', (kind, chosen) => {
    const verdict = decide(asked(kind), marked);
    const nothing = { instanceIds: [], namespaces: [], host: null };
    expect(verdict).toMatchObject({ kind: 'proceed', work: { chaos: { kind, ...nothing, ...chosen } } });
    expect(JSON.stringify(verdict)).toContain(`Failure injected in dr: ${chosen.victim}`);
  });

  it('never takes an etcd that is out of reach', () => {
    expect(decide(asked('etcd'), { ...marked, etcdHosts: [] })).toMatchObject({ code: 'drill-kind-impossible' });
  });

  it.each([
    ['node', apart.workers.slice(0, 1)],
    ['zone', apart.workers.slice(1)],
    ['node', []],
  ])('never takes the last %s', (kind, workers) => {
    const alone = { ...facts, ground: { ...apart, mayBreak: true, workers } };
    expect(decide(asked(kind), alone)).toMatchObject({ kind: 'refuse', code: 'drill-kind-impossible' });
  });
});
