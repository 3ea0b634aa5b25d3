import { describe, expect, it } from 'vitest';
import { listGaps } from '../../../../../workflows/services/readiness/contract.ts';
import { evaluateReadiness } from '../../../../../workflows/services/readiness/evaluate.ts';
import { evaluateDisasters } from '../../../../../workflows/services/readiness/evaluate-disasters.ts';
import { answer, backups, facts, now, silence } from './facts.ts';

const hoursAgo = (hours) => new Date(now - hours * 3_600_000).toISOString();
const volume = { claim: 'production/data', zone: 'us-east-1a', tags: { team: 'shop' } };
const rule = { resourceType: 'EBS_VOLUME', status: 'available', tags: [], excludedTags: [] };
const moving = (dataAt) => ({ moved: [{ pvc: 'production/data', dataAt }] });
const idle = { zone: 'us-east-1b', moved: [], left: [], unplaced: [], doubts: [] };
const copy = {
  region: 'us-west-2',
  takenAt: hoursAgo(3),
  namespaces: ['production', 'staging'],
  claims: ['production/data'],
};
const withPlan = (plan = {}) => ({
  backups: answer({
    ...backups,
    evacuations: answer([{ ...idle, zone: 'us-east-1a', ...moving(hoursAgo(2)), ...plan }, idle]),
  }),
});
const withCopies = (copies, unread = []) => ({ offsite: answer({ destinations: 1, copies, unread }) });

const evaluate = (changes = {}) =>
  evaluateDisasters(
    'prod',
    {
      ...facts,
      ...withPlan(),
      ...withCopies([copy]),
      volumes: answer([volume]),
      rules: answer([rule]),
      nodeZones: answer(['us-east-1a', 'us-east-1a', 'us-east-1b']),
      ...changes,
    },
    now,
  );

describe('a deleted volume', () => {
  it.each([
    ['a rule for the region', {}, 'ok'],
    ['a rule for its tag', { tags: [{ key: 'team', value: 'shop' }] }, 'ok'],
    ['a rule for its tag key', { tags: [{ key: 'team', value: null }] }, 'ok'],
    ['a rule for another value', { tags: [{ key: 'team', value: 'web' }] }, 'gap'],
    ['a rule for a key that only objects have', { tags: [{ key: 'constructor', value: null }] }, 'gap'],
    ['a rule that excludes it', { excludedTags: [{ key: 'team', value: null }] }, 'gap'],
    ['a rule for snapshots', { resourceType: 'EBS_SNAPSHOT' }, 'gap'],
    ['a pending rule', { status: 'pending' }, 'gap'],
  ])('with %s', (_name, changes, state) => {
    const { recycleBin } = evaluate({ rules: answer([{ ...rule, ...changes }]) });
    expect(recycleBin).toMatchObject({ state, targets: state === 'gap' ? ['production/data'] : [] });
  });

  it.each([
    [{ rules: silence }, 'unknown'],
    [{ volumes: silence }, 'unknown'],
    [{ volumes: answer([{ ...volume, zone: null, tags: null }]) }, 'unknown'],
    [{ volumes: answer([]) }, 'not-applicable'],
  ])('is not called covered without evidence: %j', (changes, state) => {
    expect(evaluate(changes).recycleBin.state).toBe(state);
  });
});

describe('a lost zone', () => {
  it('costs its nodes and the writes since the newest snapshots', () => {
    expect(evaluate().zones).toMatchObject([
      { zone: 'us-east-1a', state: 'ok', nodes: 2, pvcs: 1, dataLossSeconds: 7_200 },
      { zone: 'us-east-1b', state: 'ok', nodes: 1, pvcs: 0, dataLossSeconds: 0 },
    ]);
  });

  it.each([
    ['no snapshot', withPlan(moving(null)), 'gap', null],
    ['a snapshot beyond the RPO', withPlan(moving(hoursAgo(25))), 'gap', 90_000],
    ['a refused evacuation', withPlan({ moved: [], refusal: { cause: 'no other zone' } }), 'gap', null],
    ['a pod without a node', withPlan({ unplaced: [{ cause: 'no room', next: '' }] }), 'gap', 7_200],
    ['a doubt', withPlan({ doubts: ['an empty group'] }), 'unknown', 7_200],
    ['no plan', { backups: answer({ ...backups, evacuations: silence }) }, 'unknown', null],
    ['unreadable nodes', { nodeZones: silence }, 'unknown', 7_200],
    ['unreadable volumes', { volumes: silence }, 'unknown', 7_200],
    ['a volume that EC2 omits', { volumes: answer([{ ...volume, zone: null, tags: null }]) }, 'unknown', 7_200],
    ['nothing readable', { volumes: silence, nodeZones: silence }, 'unknown', null],
  ])('with %s', (_name, changes, state, dataLossSeconds) => {
    expect(evaluate(changes).zones[0]).toMatchObject({ state, dataLossSeconds });
  });
});

describe('a lost region', () => {
  const staging = { ...copy, takenAt: hoursAgo(9), namespaces: ['staging'], claims: [] };

  it.each([
    ['one copy of everything', {}, 'ok', 10_800],
    ['a policy per namespace', withCopies([{ ...copy, namespaces: ['production'] }, staging]), 'ok', 32_400],
    ['an older copy elsewhere', withCopies([copy, staging]), 'ok', 10_800],
    ['a copy beyond the RPO', withCopies([{ ...copy, takenAt: hoursAgo(30) }]), 'gap', 108_000],
    ['a copy without the PVC’s data', withCopies([{ ...copy, claims: [] }]), 'gap', null],
    ['no copy yet', withCopies([]), 'gap', null],
    ['no destination', { offsite: answer({ destinations: 0, copies: [], unread: [] }) }, 'gap', null],
    ['an unreadable destination', withCopies([], ['us-west-2: access denied']), 'unknown', null],
    ['unknown PVCs', { backups: silence }, 'unknown', null],
  ])('with %s', (_name, changes, state, rpoSeconds) => {
    expect(evaluate(changes).offsite).toMatchObject({ state, rpoSeconds });
  });
});

it('lists gaps after the reasons for lost points', () => {
  const found = { ...evaluateReadiness('prod', { ...facts, proofs: [] }, now), ...evaluate({ rules: answer([]) }) };
  expect(listGaps(found).map(({ title }) => title)).toEqual([
    'namespace production and 1 more',
    'If a volume is deleted',
  ]);
  expect(listGaps(found).map(({ scenario }) => scenario)).toEqual(['recovery-drill', undefined]);
});
