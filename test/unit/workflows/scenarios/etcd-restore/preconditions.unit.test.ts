import { describe, expect, it } from 'vitest';
import type { HostFacts } from '../../../../../activities/etcd/agent/host/contract.ts';
import type { Precondition } from '../../../../../contracts/recovery/plan.ts';
import type { RestoreFacts } from '../../../../../workflows/scenarios/etcd-restore/model.ts';
import { diskOf } from './disk-world.ts';
import { etcdOf, hostOf, names, record } from './members-world.ts';
import { factsOf, good, survivors, verdict } from './restore-world.ts';

const file = { file: 'peer.crt', expiresAt: '2027-01-01T00:00:00.000Z', daysLeft: 90, problem: null };
const fast = names.map((name) => ({ host: `host-${name}`, disk: diskOf([1, 1, 1, 1]) }));

/** All hosts, of which the second one differs. */
const hostsWith = (change: Partial<HostFacts> = {}) =>
  names.map((name) => ({
    host: `host-${name}`,
    facts: hostOf(name, { certificates: [file], ...(name === 'two' && change) }),
  }));
const { etcd: ofTwo } = hostOf('two');
const small = { ...ofTwo, freeBytes: 1_000 };

const states: Readonly<Record<string, Partial<RestoreFacts>>> = {
  fine: {},
  'a full disk': { hosts: hostsWith({ etcd: small }) },
  'a slow disk': { disks: [{ host: 'host-two', disk: diskOf([300, 310, 320, 290]) }] },
  'a certificate that runs out': {
    hosts: hostsWith({ certificates: [{ ...file, expiresAt: '2026-10-01T00:00:00.000Z', daysLeft: 9 }] }),
  },
  'a certificate without the name': { hosts: hostsWith({ certificates: [{ ...file, unnamed: '10.0.0.2' }] }) },
  'another service-account key': { hosts: hostsWith({ serviceAccountKey: 'bb' }) },
  'a service-account key that cannot be read': { hosts: hostsWith({ serviceAccountKey: null }) },
  'a record without the service-account key': { snapshot: good({ serviceAccountKey: null }) },
  'objects of a Kubernetes long ago': { snapshot: good({ kubernetesVersion: '1.34.0' }) },
  'an API server without a version': { hosts: hostsWith({ kubernetesVersion: null }) },
};
const remedies: Readonly<Record<string, Partial<RestoreFacts>>> = {
  'restore-all': {},
  survivor: { snapshot: null, snapshots: null, survivors: survivors('one') },
  'replace-members': { etcd: etcdOf(['two']) },
};

function preconditionsOf(change: Partial<RestoreFacts>): readonly Precondition[] {
  const found = verdict(factsOf({ hosts: hostsWith(), disks: fast, ...change }));
  if (found.kind !== 'proceed') throw new Error(`${found.code}: ${found.message}`);
  return found.draft.preconditions;
}

const all = Object.values(remedies).flatMap((remedy) =>
  Object.values(states).flatMap((state) => preconditionsOf({ ...state, ...remedy })),
);
/** One precondition, whichever host it is of. */
const kindOf = ({ name }: Precondition) => name.replace(/host-\w+/, 'a host');

describe.each([...new Set(all.map(kindOf))])('the precondition "%s"', (kind) => {
  const told = (wanted: boolean) =>
    new Set(all.filter((one) => kindOf(one) === kind && one.met === wanted).map(({ detail }) => detail));

  it('is met in one state and not in another, and never says the same of both', () => {
    const [met, unmet] = [told(true), told(false)];
    expect(met.size).toBeGreaterThan(0);
    expect(unmet.size).toBeGreaterThan(0);
    expect([...met, ...unmet].filter((detail) => detail.trim() === '')).toEqual([]);
    expect([...met].filter((detail) => unmet.has(detail))).toEqual([]);
  });
});

it.each([
  ['another service-account key', 'key of host-two differs'],
  ['a service-account key that cannot be read', 'the service account key of host-two cannot be read'],
  ['a record without the service-account key', 'has no service account key'],
  ['an API server without a version', 'host-two: unknown'],
  ['a full disk', '0 MiB free on the etcd file system, 3 MiB needed'],
])('%s is named', (state, detail) => {
  const unmet = preconditionsOf(states[state] ?? {}).filter(({ met }) => !met);
  expect(unmet.map((one) => one.detail).join()).toContain(detail);
});

describe('whether tokens stay valid and objects can be read', () => {
  const told = (hosts: Partial<RestoreFacts>, changed: Partial<typeof record> = {}) =>
    preconditionsOf({ ...hosts, snapshot: good(changed) })
      .filter(({ name }) => /tokens|API servers can read/.test(name))
      .map(({ detail }) => detail);

  it('is told of every host alone by what it has', () => {
    expect(told({})).toEqual([
      expect.stringMatching(/^every host has .* key$/),
      expect.stringMatching(/Kubernetes 1\.36\.3, .* run 1\.36\.3$/),
    ]);
    expect(told({ hosts: hostsWith({ serviceAccountKey: 'bb' }) })[0]).toMatch(/^[^;]*key of host-two differs[^;]*$/);
    expect(told({ hosts: hostsWith({ serviceAccountKey: null }) })[0]).toBe(
      'the service account key of host-two cannot be read',
    );
  });

  it('of two hosts with two faults names both', () => {
    const hosts = hostsWith({ serviceAccountKey: 'bb' }).with(2, {
      host: 'host-three',
      facts: hostOf('three', { certificates: [file], serviceAccountKey: null }),
    });
    expect(told({ hosts })[0]).toMatch(/host-two differs .*; the service account key of host-three cannot/);
  });

  it('cannot be compared with a snapshot of no known version, or of another major', () => {
    expect(told({}, { kubernetesVersion: null })[1]).toContain('snapshot: unknown, host-one: 1.36.3');
    expect(told({}, { kubernetesVersion: '2.36.3' })[1]).toContain('snapshot: 2.36.3, host-one: 1.36.3');
  });
});

describe('a snapshot of another cluster that had the same name', () => {
  const because = (changed: Partial<typeof record>, change: Partial<RestoreFacts> = {}) => {
    const found = verdict(factsOf({ snapshot: good(changed), ...change }));
    return found.kind === 'proceed' ? (found.draft.approvalBecause ?? null) : found.code;
  };
  const others = { members: names.map((name) => ({ name: `old-${name}`, peerUrl: `https://old-${name}:2380` })) };
  const oneLeft = { etcd: etcdOf(['two', 'three']) };

  it.each([
    [
      'by its service-account key',
      { serviceAccountKey: 'bb' },
      {},
      /service account key differs from that of host-one/,
    ],
    [
      'by its id and its members',
      { clusterId: '7', ...others },
      oneLeft,
      /cluster ID 7 and includes old-one, old-two, old-three, .* 14841639068965178418 does not$/,
    ],
    ['where nothing shows that it is of this one', { clusterId: '7', serviceAccountKey: null }, {}, /neither/],
  ])('asks for an approval %s', (_sign, changed, change, expected) => {
    expect(because(changed, change)).toMatch(expected);
  });

  it.each([
    ['its id alone differs, as after a restore', { clusterId: '7' }, oneLeft],
    ['its members alone differ, as after hosts were exchanged', others, oneLeft],
    ['its key cannot be read, and the id is the same', { serviceAccountKey: null }, oneLeft],
    ['no member answers, and its key is that of the hosts', { clusterId: '7', ...others }, { etcd: null }],
    [
      'the key of one host cannot be read, and that of another is the same',
      { clusterId: '7' },
      { hosts: hostsWith({ serviceAccountKey: null }) },
    ],
  ])('is not suspected where %s', (_sign, changed, change) => {
    expect(because(changed, change)).toBeNull();
  });

  it('is not the reason when it has more members than there are hosts: they must be gone for good', () => {
    const members = [...record.members, { name: 'four', peerUrl: 'https://four:2380' }];
    const found = verdict(factsOf({ snapshot: good({ members }) }), { force: true });
    expect(found).toMatchObject({ draft: { approvalBecause: expect.stringMatching(/four\).* permanently lost/) } });
  });
});
