import { describe, expect, it } from 'vitest';
import { needsSnapshot } from '../../../../../workflows/scenarios/etcd-restore/decide.ts';
import { controlPlane, etcdOf, hostOf, names, record } from './members-world.ts';
import { asked, factsOf, good, machine, silent, survivors, verdict } from './restore-world.ts';

const two = {
  hosts: silent('two', 'three'),
  etcd: etcdOf(['two', 'three']),
  machines: [machine('i-00000002'), machine('i-00000003')],
};
const split = etcdOf();
const twoClusters = {
  ...split,
  statuses: split.statuses.map((status, index) =>
    index === 0 ? { ...status, clusterId: '7', leaderId: status.memberId } : status,
  ),
};

describe('a host that does not answer', () => {
  const everywhere = { 'host-one': 'i-1', 'host-two': 'i-2', 'host-three': 'i-3' };
  it.each([
    ['no fence was asked for', factsOf(two), false, /cannot be verified as stopped on that host$/],
    [
      'EC2 does not know one of the instances',
      factsOf({ ...two, machines: [machine('i-00000002', 'missing'), machine('i-00000003')] }),
      true,
      /host-two .* instance i-00000002 was not found in EC2/,
    ],
    [
      'EC2 omits one of the instances',
      factsOf({ ...two, machines: [machine('i-00000002', 'unknown'), machine('i-00000003')] }),
      true,
      /host-two .* EC2 does not report the state of its instance i-00000002/,
    ],
    [
      'the inventory names no instance of it',
      factsOf({ ...two, controlPlane: { ...controlPlane, instances: {} } }),
      true,
      /inventory has no instance id/,
    ],
    [
      'nobody is left, though EC2 knows every instance',
      factsOf({
        controlPlane: { ...controlPlane, instances: everywhere },
        hosts: silent(...names),
        etcd: null,
        machines: ['i-1', 'i-2', 'i-3'].map((id) => machine(id)),
      }),
      true,
      /no host to restore/,
    ],
    [
      'the others hold the quorum',
      factsOf({ hosts: silent('two'), etcd: etcdOf(['two']), machines: [machine('i-00000002')] }),
      true,
      /other members have a quorum/,
    ],
    [
      'another member is to rejoin meanwhile, and it still runs',
      factsOf({
        hosts: silent('three'),
        etcd: { ...etcdOf(['two', 'three'], {}, true), members: etcdOf().members.slice(0, 1) },
        machines: [machine('i-00000003')],
      }),
      true,
      /host-three does not respond; the other members have a quorum/,
    ],
  ] as const)('is a refusal when %s', (_reason, facts, fence, message) => {
    expect(verdict(facts, { fence })).toMatchObject({
      kind: 'refuse',
      code: 'host-unreachable',
      message: expect.stringMatching(message),
    });
  });

  it('is told to name critical namespaces only where none is named', () => {
    const next = (change: object) => {
      const found = verdict(
        factsOf({ hosts: silent(...names), etcd: null, controlPlane: { ...controlPlane, ...change } }),
      );
      return found.kind === 'refuse' ? found.next : null;
    };
    expect(next({})).toContain('with `fallback: velero` to restore');
    expect(next({ criticalNamespaces: [] })).toContain('set `criticalNamespaces`');
  });

  it('is fenced by its own instance, whose state alone counts', () => {
    const facts = (...states: readonly ('running' | 'stopped' | 'terminated')[]) =>
      factsOf({ ...two, machines: states.map((state, index) => machine(`i-0000000${3 - index}`, state)) });
    expect(verdict(facts('running', 'stopped'))).toMatchObject({ message: expect.stringContaining('host-three') });
    expect(verdict(facts('terminated', 'terminated'))).toMatchObject({
      work: { fenced: [{ off: true }, { off: true }] },
    });
  });

  it('asks for an approval as soon as one instance is stopped that could not be inspected', () => {
    const machines = [machine('i-00000002'), machine('i-00000003', 'stopped')];
    expect(verdict(factsOf({ ...two, machines }), { fence: true })).toMatchObject({
      draft: { approvalBecause: expect.stringContaining('could not be inspected') },
    });
  });

  it('keeps namespaces from coming by Velero as long as another one answers', () => {
    expect(verdict(factsOf({ hosts: silent('two') }), { fallback: 'velero' })).toMatchObject({ kind: 'refuse' });
    expect(verdict(factsOf(), { fallback: 'velero' })).toMatchObject({ work: { remedy: 'restore-all' } });
  });
});

describe('a snapshot is tried', () => {
  it.each([
    ['when the quorum is lost', factsOf(), {}, true],
    ['not while it holds', factsOf({ etcd: etcdOf() }), {}, false],
    ['while it holds, by force', factsOf({ etcd: etcdOf() }), { force: true }, true],
    ['without a leader, by force', factsOf({ etcd: etcdOf([], {}, false) }), { force: true }, true],
    ['not while a host is silent', factsOf({ hosts: silent('two') }), {}, false],
    ['not for two clusters, even by force', factsOf({ etcd: twoClusters }), { force: true }, false],
  ] as const)('%s', (_when, facts, options, needed) => {
    expect(needsSnapshot({ cluster: 'prod', ...options }, facts)).toBe(needed);
  });
});

describe('a restore', () => {
  it('tells its steps whether it was forced', () => {
    expect(verdict(factsOf())).toMatchObject({ work: { forced: false } });
    expect(verdict(factsOf(), { force: true })).toMatchObject({ work: { forced: true } });
  });

  it('counts the members by the manifests where nobody lists them', () => {
    const { etcd, ...rest } = hostOf('one');
    const four = { name: 'four', peerUrl: 'https://four:2380' };
    const one = { ...rest, etcd: { ...etcd, initialCluster: [...etcd.initialCluster, four] } };
    const hosts = [{ host: 'host-one', facts: one }, ...silent().slice(1)];
    expect(verdict(factsOf({ hosts, etcd: null }))).toMatchObject({
      code: 'hosts-missing',
      message: expect.stringContaining('four'),
    });
  });

  it('is never made from the data of a quorum that holds, however much it is forced', () => {
    const held = { etcd: etcdOf(), survivors: survivors('one', 'two', 'three') };
    const damaged = { ...asked, kind: 'bad', code: 'snapshot-tampered', message: 'other bytes' } as const;
    const none = { snapshot: null, snapshots: { records: [], unusable: [] } };
    expect(verdict(factsOf({ ...held, snapshot: damaged }), { force: true })).toMatchObject({ code: damaged.code });
    expect(verdict(factsOf({ ...held, ...none }), { force: true })).toMatchObject({ code: 'no-etcd-snapshot' });
    const lost = { survivors: held.survivors, snapshot: damaged };
    expect(verdict(factsOf(lost))).toMatchObject({ work: { survivor: { host: 'host-one' } } });
  });

  it('takes a snapshot of another patch of etcd', () => {
    expect(verdict(factsOf({ snapshot: good({ etcdVersion: '3.6.1' }) })).kind).toBe('proceed');
  });

  it('takes the named snapshot, not the newest', () => {
    const key = 'etcd/prod/snapshots/named.db';
    const snapshot = { ...good({ key }), key };
    const found = verdict(factsOf({ snapshot }), { snapshot: `s3://etcd-bucket/${key}` });
    expect(found).toMatchObject({ work: { snapshot: { key, sha256: record.sha256 } } });
  });

  it('needs a manifest of every pod, in place or parked', () => {
    const withEtcd = (manifest: 'in-place' | 'parked' | 'missing') =>
      verdict(
        factsOf({
          hosts: [
            { host: 'host-one', facts: hostOf('one', { pods: [{ name: 'etcd', manifest, running: false }] }) },
            ...silent().slice(1),
          ],
        }),
      );
    expect([withEtcd('in-place').kind, withEtcd('parked').kind]).toEqual(['proceed', 'proceed']);
    expect(withEtcd('missing')).toMatchObject({ code: 'host-not-ready', message: 'host-one: no manifest of etcd' });
  });

  it('is refused when a member answers and its data is not where the manifest says', () => {
    const { etcd, ...rest } = hostOf('one');
    const hosts = [{ host: 'host-one', facts: { ...rest, etcd: { ...etcd, dataFound: false } } }, ...silent().slice(1)];
    expect(verdict(factsOf({ hosts }))).toMatchObject({
      code: 'host-not-ready',
      message: expect.stringContaining('data directory contains no data'),
    });
    const down = { ...rest, etcd: { ...etcd, dataFound: false, status: null } };
    expect(verdict(factsOf({ hosts: [{ host: 'host-one', facts: down }, ...silent().slice(1)] })).kind).toBe('proceed');
  });

  it('is refused for one bad certificate', () => {
    const bad = { file: 'peer.crt', expiresAt: '2025-12-31T00:00:00.000Z', daysLeft: -1, problem: 'ran out' };
    const hosts = [{ host: 'host-one', facts: hostOf('one', { certificates: [bad] }) }, ...silent().slice(1)];
    expect(verdict(factsOf({ hosts }))).toMatchObject({ code: 'certificates-invalid' });
  });
});
