import { describe, expect, it } from 'vitest';
import { listGaps } from '../../../../../workflows/services/readiness/contract.ts';
import { evaluateReadiness } from '../../../../../workflows/services/readiness/evaluate.ts';
import { evaluateDisasters } from '../../../../../workflows/services/readiness/evaluate-disasters.ts';
import { answer, backups, facts, now, silence } from './facts.ts';

const hoursAgo = (hours) => new Date(now - hours * 3_600_000).toISOString();
const volume = { claim: 'production/data', zone: 'us-east-1a', tags: { team: 'shop' } };
const rule = { resourceType: 'EBS_VOLUME', status: 'available', tags: [], excludedTags: [] };
const snapshot = { claim: 'production/data', name: 'snap-1', takenAt: hoursAgo(2), inRegion: true };
const copy = {
  region: 'us-west-2',
  takenAt: hoursAgo(3),
  namespaces: ['production', 'staging'],
  claims: ['production/data'],
};
const withSnapshots = (...snapshots) => ({ backups: answer({ ...backups, snapshots }) });
const withCopies = (copies, unread = []) => ({ offsite: answer({ destinations: 1, copies, unread }) });

const evaluate = (changes = {}) =>
  evaluateDisasters(
    'prod',
    {
      ...facts,
      ...withSnapshots(snapshot),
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
    ['no snapshot', withSnapshots(), 'gap', null],
    ['a snapshot in another region', withSnapshots({ ...snapshot, inRegion: false }), 'gap', null],
    ['a snapshot beyond the RPO', withSnapshots({ ...snapshot, takenAt: hoursAgo(25) }), 'gap', 90_000],
    ['no other zone', { nodeZones: answer(['us-east-1a']) }, 'gap', 7_200],
    ['unreadable nodes', { nodeZones: silence }, 'unknown', 7_200],
    ['unreadable volumes', { volumes: silence }, 'unknown', null],
    ['a volume that EC2 omits', { volumes: answer([{ ...volume, zone: null, tags: null }]) }, 'unknown', null],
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
});
