import { describe, expect, it } from 'vitest';
import type { EtcdClusterFacts, EtcdMember, MemberStatus } from '../../../../../activities/etcd/agent/host/contract.ts';
import { areHashesComparable, evaluateEtcd } from '../../../../../workflows/shared/etcd/members.ts';
import { clientUrl, etcdCompacting, etcdOf, names } from '../../scenarios/etcd-restore/members-world.ts';

const expected = (...list: readonly string[]) =>
  list.map((name) => ({ name, peerUrl: `https://${name}:2380`, clientUrl: clientUrl(name) }));
const judged = (etcd: EtcdClusterFacts, known?: number) => evaluateEtcd(etcd, expected(...names), known);

/** What one member tells, by its place. */
function telling(etcd: EtcdClusterFacts, index: number, change: Partial<MemberStatus>): EtcdClusterFacts {
  const statuses = etcd.statuses.map((status, at) => (at === index ? { ...status, ...change } : status));
  return { ...etcd, statuses };
}

const [first] = etcdOf().members;
if (first === undefined) throw new Error('there are no members');
const listed = (name: string, learner = false): EtcdMember => ({
  ...first,
  id: `9${name.length}${name.charCodeAt(0)}`,
  name,
  peerUrl: `https://${name}:2380`,
  clientUrls: [clientUrl(name)],
  learner,
});

describe('a member is broken', () => {
  it.each([
    ['that complains', telling(etcdOf(), 1, { errors: ['etcdserver: unsynced'] }), 'two', false, /unsynced/],
    ['without a leader beside two that have one', telling(etcdOf(), 1, { leaderId: '0' }), 'two', true, /no leader/],
    ['that names another leader', telling(etcdOf(), 1, { leaderId: '7' }), 'two', true, /no leader/],
    [
      'with the data of another cluster, which is no lateness',
      telling(etcdOf(), 1, { clusterId: '7', leaderId: '0' }),
      'two',
      false,
      /data of another cluster/,
    ],
    ['that differs, also when it is told first', etcdOf([], { one: 8 }), 'one', false, /data that differs/],
    [
      'that answers and is not listed',
      { ...etcdOf(), members: etcdOf().members.slice(0, 2) },
      'three',
      false,
      /not in the member list/,
    ],
    ['without a hash', { ...etcdOf(), hashes: etcdOf().hashes.slice(1) }, 'one', true, /did not report its hash/],
    [
      'that has compacted less far than most',
      {
        ...etcdOf(),
        hashes: names.map((name, index) => ({
          endpoint: clientUrl(name),
          hash: index === 0 ? 8 : 7,
          compactRevision: index === 0 ? 1 : 50,
        })),
      },
      'one',
      true,
      /compacted to revision 1, not 50/,
    ],
  ] as const)('%s', (_which, etcd, name, late, detail) => {
    const state = judged(etcd);
    expect(state).toMatchObject({ kind: 'minority-broken', broken: [{ name, late }] });
    expect(state.kind !== 'healthy' && state.detail).toMatch(detail);
  });

  it('by nobody’s word where no hash was told', () => {
    expect(judged({ ...etcdOf(), hashes: [] }).kind).toBe('healthy');
  });
});

describe('the quorum', () => {
  it('is not held by a leader whom one member still names', () => {
    expect(judged(etcdOf([], { two: 8, three: 9 })).kind).toBe('lost');
  });

  it('of five is three', () => {
    const five = ['one', 'two', 'three', 'four', 'five'];
    const members = five.map((name) => listed(name));
    const heldBy = (count: number) => {
      const statuses = five.slice(0, count).map((name, index) => ({
        ...telling(etcdOf(), 0, {}).statuses[0],
        endpoint: clientUrl(name),
        memberId: `${index}`,
      }));
      const facts = { ...etcdOf(), members, statuses: statuses as MemberStatus[], hashes: [] };
      return evaluateEtcd(facts, expected(...five)).kind;
    };
    expect([2, 3, 5].map(heldBy)).toEqual(['lost', 'minority-broken', 'healthy']);
  });

  it('counts no learner', () => {
    const etcd = etcdOf(['two'], {}, true);
    expect(judged({ ...etcd, members: [...etcd.members, listed('four', true)] }).kind).toBe('minority-broken');
    expect(judged({ ...etcd, members: [...etcd.members, listed('four')] }).kind).toBe('lost');
  });

  it('counts hosts that could not be asked, where nobody lists the members', () => {
    const etcd = { ...etcdOf(['two', 'three'], {}, true), members: [] };
    expect(evaluateEtcd(etcd, expected('one'), 3).kind).toBe('lost');
    expect(evaluateEtcd(etcd, expected('one'), 1).kind).toBe('healthy');
  });
});

describe('members without a leader have the same data', () => {
  const leaderless = etcdOf([], {}, false);
  it.each([
    ['when they tell the same hash', leaderless, true],
    ['when they have compacted to different revisions', { ...leaderless, hashes: etcdCompacting('two').hashes }, true],
    ['not when they are of different clusters', telling(leaderless, 0, { clusterId: '7' }), false],
    ['not when a hash differs', etcdOf([], { one: 8 }, false), false],
  ] as const)('%s', (_when, etcd, same) => {
    expect(judged(etcd)).toMatchObject({ kind: 'lost', leaderless: same });
  });
});

describe('hashes after different compactions', () => {
  const five = ['one', 'two', 'three', 'four', 'five'];
  /** Each member's hash and how far it has compacted, by place. */
  const hashed = (...told: readonly (readonly [hash: number, compactRevision: number])[]) => ({
    ...etcdOf([], {}, false),
    hashes: told.map(([hash, compactRevision], index) => ({
      endpoint: clientUrl(five[index] ?? ''),
      hash,
      compactRevision,
    })),
  });

  it('are held against each other only among the members that have compacted as far', () => {
    expect(judged(hashed([8, 1], [7, 50], [9, 50]))).toMatchObject({ kind: 'lost', leaderless: false });
    expect(judged(hashed([8, 1], [7, 50], [7, 50]))).toMatchObject({ kind: 'lost', leaderless: true });
  });

  it('do not make the larger group of those that lag the majority', () => {
    const members = five.map((name) => listed(name));
    const statuses = five.map((name, index) => ({
      ...telling(etcdOf(), 0, {}).statuses[0],
      ...{ endpoint: clientUrl(name), memberId: `${index}` },
    }));
    const { hashes } = hashed([8, 1], [8, 1], [7, 50], [7, 50], [9, 50]);
    const facts = { ...etcdOf(), members, statuses: statuses as MemberStatus[], hashes };
    expect(evaluateEtcd(facts, expected(...five))).toMatchObject({
      detail: expect.stringMatching(/five has data that differs/),
    });
  });
});

it('hashes after different compactions are no more comparable than none is needed', () => {
  expect([etcdOf(), etcdCompacting('two'), null].map(areHashesComparable)).toEqual([true, false, true]);
});

describe('a member with the alarm CORRUPT', () => {
  const corrupt = (etcd: EtcdClusterFacts, name: string) => {
    const memberId = etcd.members.find((member) => member.name === name)?.id ?? '';
    return judged({ ...etcd, alarms: [{ memberId, alarm: 'CORRUPT' }] });
  };

  it.each<[string, EtcdClusterFacts, string, boolean]>([
    ['differs by its hash, where a quorum has another', etcdOf([], { three: 8 }), 'three', true],
    ['does not where all have the same', etcdOf(), 'one', false],
    ['is not proved to where it has compacted less far', etcdCompacting('two'), 'two', false],
  ])('%s', (_what, etcd, name, differs) => {
    const state = corrupt(etcd, name);
    const broken = state.kind === 'minority-broken' ? state.broken : [];
    expect(broken.find((one) => one.name === name)).toMatchObject({ differs });
    expect(state).toMatchObject({ detail: expect.stringContaining(`${name} has a CORRUPT alarm`) });
  });

  it('is not cleared by one that has only compacted less far', () => {
    expect(corrupt(etcdCompacting('two'), 'one')).toMatchObject({ kind: 'lost' });
  });

  it('is none where a quorum has its hash, and another member differs', () => {
    expect(corrupt(etcdOf([], { three: 8 }), 'one')).toMatchObject({ broken: [{ name: 'three', differs: true }] });
  });
});

it('the verdict says who follows which cluster, and how many could not be asked', () => {
  const [leader] = etcdOf().statuses;
  const split = telling(etcdOf(), 0, { clusterId: '7', leaderId: leader?.memberId ?? '' });
  const others = `${clientUrl('two')} (cluster 14841639068965178418) and ${clientUrl('three')}`;
  expect(judged(split)).toMatchObject({
    kind: 'two-clusters',
    detail: expect.stringMatching(
      new RegExp(`^${clientUrl('one')} \\(cluster 7\\); ${others.replace(/[()]/g, '\\$&')}`),
    ),
  });
  const alone = evaluateEtcd(etcdOf(['two', 'three'], {}, true), expected('one'), 3);
  expect(alone).toMatchObject({ kind: 'lost', detail: 'no response from 2 hosts' });
  expect(judged(etcdOf(['two']))).toMatchObject({ detail: 'two does not respond' });
});
