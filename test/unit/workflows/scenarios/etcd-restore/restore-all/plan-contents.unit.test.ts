/** What a plan for etcd says before somebody approves it: room, losses, who is fenced, and whose data is doubted. */
import { describe, expect, it } from 'vitest';
import type { RestoreFacts } from '../../../../../../workflows/scenarios/etcd-restore/model.ts';
import { lossesOf } from '../../../../../../workflows/scenarios/etcd-restore/restore-all/draft.ts';
import { controlPlane, etcdOf, hostOf, names, record } from '../members-world.ts';
import { asked, factsOf, good, machine, type RestoreOptions, silent, survivors, verdict } from '../restore-world.ts';

const MiB = 2 ** 20;
const withDb = (bytes: number, ...silentMembers: string[]) => {
  const etcd = etcdOf(silentMembers);
  return { ...etcd, statuses: etcd.statuses.map((status) => ({ ...status, dbBytes: bytes })) };
};

function draftOf(change: Partial<RestoreFacts>, options: RestoreOptions = {}) {
  const found = verdict(factsOf(change), options);
  if (found.kind !== 'proceed') throw new Error(`${found.code}: ${found.message}`);
  return found.draft;
}

/** Each host with so many bytes free beside its data. */
const freeing = (freeBytes: number) =>
  names.map((name) => ({ host: `host-${name}`, facts: hostOf(name, { etcd: { ...hostOf(name).etcd, freeBytes } }) }));

describe('the room that a plan needs', () => {
  it.each<[string, Partial<RestoreFacts>, number, number]>([
    ['of the snapshot, the data made from it, and what is written next', {}, record.bytes * 3, 3],
    [
      'of the data and its copies, where it is rebuilt from a host',
      { snapshot: null, snapshots: null, survivors: survivors('one'), etcd: withDb(2 * MiB, 'two', 'three') },
      8 * MiB,
      3,
    ],
    [
      'of a megabyte for each copy at least',
      { snapshot: null, snapshots: null, survivors: survivors('one') },
      4_000_000,
      3,
    ],
    ['of the data twice, where a member rejoins, and on its host alone', { etcd: withDb(MiB, 'two') }, 2 * MiB, 1],
  ])('is that %s', (_what, change, bytes, hosts) => {
    const rooms = (free: number) =>
      draftOf({ ...change, hosts: freeing(free) }).preconditions.filter(({ name }) => name.startsWith('disk space on'));
    expect(rooms(bytes).map(({ met }) => met)).toEqual(Array(hosts).fill(true));
    expect(rooms(bytes - 1).map(({ met, blocking }) => !met && blocking)).toEqual(Array(hosts).fill(true));
  });
});

describe('the plan names', () => {
  const twoGone = {
    hosts: silent('two', 'three'),
    etcd: etcdOf(['two', 'three']),
    machines: [machine('i-00000002', 'stopped'), machine('i-00000003', 'stopped')],
  };

  it('who is fenced, and how many members are left of how many', () => {
    const warnings = draftOf(twoGone).warnings.join('\n');
    expect(warnings).toMatch(/host-two \(i-00000002\), host-three \(i-00000003\)\. etcd keeps 1 of 3/);
    expect(draftOf({}).warnings.join()).not.toMatch(/fenced/i);
    const withoutSnapshot = { ...twoGone, snapshot: null, snapshots: null, survivors: survivors('one') };
    expect(draftOf(withoutSnapshot).warnings.join()).toContain('etcd keeps 1 of 3');
  });

  it('a snapshot that is not in the bucket of the cluster', () => {
    const elsewhere = { snapshot: { ...good(), bucket: 'other-bucket' } };
    expect(draftOf(elsewhere).warnings.join()).toContain('in other-bucket, which is not the etcd bucket of prod');
    expect(draftOf({}).warnings.join()).not.toContain('not the etcd bucket');
  });

  it('why the only snapshot is of no use, and how far the data of each host goes', () => {
    const bad = { ...asked, kind: 'bad', code: 'snapshot-tampered', message: 'other bytes' } as const;
    const draft = draftOf({ snapshot: bad, survivors: survivors('one', 'two') });
    expect(draft.warnings.join()).toContain(`${asked.key}, is unusable: other bytes`);
    expect(draft.recoveryPoint.basis).toContain('host-one: term 2, commit index 5; host-two: term 2, commit index 5');
    expect(draft.summary).toContain('on host-one, host-two, host-three from the data of host-one');
  });

  it('of members that rejoin only the late one as perhaps intact, and clears the alarms of others', () => {
    const etcd = etcdOf(['two'], {}, true);
    const [first, , third] = etcd.members;
    const alarms = [{ memberId: third?.id ?? '', alarm: 'CORRUPT' }];
    const silentHash = { ...etcdOf(), hashes: etcdOf().hashes.slice(1) };
    expect(draftOf({ etcd: silentHash }).approvalBecause).toMatch(/^the member on host-one responds/);
    expect(draftOf({ etcd }).approvalBecause).toBeUndefined();
    const found = verdict(factsOf({ etcd: { ...etcdOf([], { one: 8 }), alarms } }));
    expect(found).toMatchObject({ work: { broken: [{ memberId: first?.id }], alarmed: [third?.id] } });
  });
});

describe('members on hosts that do not answer', () => {
  const [known] = etcdOf().members;
  const listed = (...others: string[]) => [
    ...(known === undefined ? [] : [known]),
    ...others.map((name, index) => ({
      id: `9${index}`,
      name,
      peerUrl: `https://${name}:2380`,
      clientUrls: [],
      learner: false,
    })),
  ];
  const gone = (...others: string[]) =>
    factsOf({
      hosts: silent('two', 'three'),
      etcd: { ...etcdOf(['two', 'three']), members: listed(...others) },
      machines: [machine('i-00000002', 'stopped'), machine('i-00000003', 'stopped')],
    });

  it('are accounted for by the names of their hosts, as kubeadm gives them, or by their number', () => {
    expect(verdict(gone('host-two', 'host-three')).kind).toBe('proceed');
    expect(verdict(gone('host-two', 'x')).kind).toBe('proceed');
    expect(verdict(gone('x', 'y')).kind).toBe('proceed');
  });

  it('do not account for one more', () => {
    expect(verdict(gone('host-two', 'host-three', 'four'))).toMatchObject({
      code: 'hosts-missing',
      message: expect.stringMatching(/inventory host: four$/),
    });
    expect(verdict(gone('x', 'y', 'z'))).toMatchObject({ code: 'hosts-missing' });
  });
});

it('a member on no host is given up by the operator’s word, which the plan asks about by name', () => {
  const { members } = etcdOf();
  const stranger = (name: string) => ({ id: '9', name, peerUrl: 'https://four:2380', clientUrls: [], learner: false });
  const because = (name: string) =>
    draftOf({ etcd: { ...etcdOf([...names]), members: [...members, stranger(name)] } }, { force: true })
      .approvalBecause;
  expect(because('four')).toMatch(/permanently lost.*: four \(https:\/\/four:2380\)/);
  expect(because('')).toMatch(/permanently lost.*: https:\/\/four:2380/);
  expect(draftOf({}, { force: true }).approvalBecause).toBeUndefined();
});

it('by Velero comes back only where no agent at all answers, or the control plane is not ours', () => {
  const options = { fallback: 'velero' } as const;
  expect(verdict(factsOf({ hosts: silent('one') }), options)).toMatchObject({ code: 'host-unreachable' });
  const eks = { ...controlPlane, kind: 'eks' } as const;
  expect(verdict(factsOf({ controlPlane: eks }))).toMatchObject({ message: expect.stringContaining('EKS cluster') });
});

it('losses are counted by kind, the most first, and named as far as the lists go', () => {
  const none = { count: 0, kinds: {}, names: [] };
  const lost = { count: 5, kinds: { Pod: 1, Secret: 4 }, names: ['Pod a/b', 'Secret a/c'] };
  const changed = { count: 1, kinds: { Job: 1 }, names: ['Job a/d'] };
  const objects = { basis: 'its revisions', lost, returning: none, changed } as unknown;
  const told = lossesOf({ objects, cloud: null } as Parameters<typeof lossesOf>[0]);
  expect(told).toEqual([
    expect.stringMatching(/^5 objects will be deleted.*with its revisions.*: 4 Secret, 1 Pod$/),
    'Pod a/b; Secret a/c, and 3 more',
    expect.stringMatching(/^0 objects will be recreated/),
    expect.stringMatching(/^1 object will be reverted.*: 1 Job$/),
    'Job a/d',
    expect.stringContaining('could not be queried'),
  ]);
});
