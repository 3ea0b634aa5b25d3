import { describe, expect, it } from 'vitest';
import type { HostEtcdFacts, HostFacts, MemberStatus } from '../../../../../activities/etcd/agent/host/contract.ts';
import { needsSnapshot } from '../../../../../workflows/scenarios/etcd-restore/decide.ts';
import { etcdOf, hostOf, names, record } from './members-world.ts';
import { factsOf, good, verdict } from './restore-world.ts';

/** Hosts with current agents. */
function hostsWith(changes: Readonly<Record<string, Partial<HostEtcdFacts>>> = {}, all: Partial<HostFacts> = {}) {
  return names.map((name) => {
    const facts = hostOf(name, all);
    return { host: facts.host, facts: { ...facts, etcd: { ...facts.etcd, storedRevision: null, ...changes[name] } } };
  });
}

const missing = { dataFound: false, dataDirectoryMissing: true } as const;

describe('members that still run on a deleted or moved data directory', () => {
  it('are replaced without an approval while the others hold the quorum', () => {
    const found = verdict(factsOf({ etcd: etcdOf(), hosts: hostsWith({ two: missing }) }));
    expect(found).toMatchObject({
      work: { remedy: 'replace-members', broken: [{ member: 'two', lostDataDirectory: true }] },
    });
    expect(found).not.toHaveProperty('draft.approvalBecause');
  });

  it('are not rewound while they are the quorum: their data is newer than the snapshot', () => {
    const facts = factsOf({ etcd: etcdOf(), hosts: hostsWith({ two: missing, three: missing }) });
    expect(verdict(facts)).toMatchObject({
      code: 'host-not-ready',
      next: expect.stringContaining('`rekindle start etcd-backup --cluster prod` now'),
    });
    expect(verdict(facts, { force: true })).toMatchObject({ work: { remedy: 'restore-all' } });
  });
});

describe('an etcd that serves and is behind its newest snapshot', () => {
  const serving = (change: Partial<MemberStatus>, etcd = etcdOf()) => ({
    ...etcd,
    statuses: etcd.statuses.map((status) => ({ ...status, ...change })),
  });
  const empty = { revision: 3, raftIndex: 9 };

  it('is restored if it started again on an empty directory', () => {
    const facts = factsOf({ etcd: serving(empty), hosts: hostsWith() });
    expect(needsSnapshot({ cluster: 'prod' }, facts)).toBe(true);
    expect(verdict(facts)).toMatchObject({
      reason: expect.stringContaining('empty data directory'),
      work: { remedy: 'restore-all', forced: true },
    });
  });

  it('is never the source for the other members: kubeadm’s first member forms a cluster alone', () => {
    const alone = { ...etcdOf(['two', 'three'], {}, true), members: etcdOf().members.slice(0, 1) };
    expect(verdict(factsOf({ etcd: serving(empty, alone), hosts: hostsWith() }))).toMatchObject({
      work: { remedy: 'restore-all' },
    });
  });

  it.each([
    ['it was restored from an older snapshot', serving({ revision: record.revision - 1, raftIndex: 9 }), hostsWith()],
    ['it is a new cluster of the same name', serving(empty), hostsWith({}, { serviceAccountKey: 'bb' })],
  ])('is left alone if %s', (_why, etcd, hosts) => {
    expect(verdict(factsOf({ etcd, hosts }))).toMatchObject({ kind: 'nothing-to-do' });
  });
});

it('an etcdutl without the restore flags refuses a restore, but not the replacement of a member', () => {
  const hosts = hostsWith({ two: { missingRestoreFlags: ['--bump-revision'] } });
  expect(verdict(factsOf({ hosts }))).toMatchObject({
    code: 'host-not-ready',
    next: expect.stringContaining('3.5.10'),
  });
  expect(verdict(factsOf({ hosts, etcd: etcdOf(['two']) }))).toMatchObject({ work: { remedy: 'replace-members' } });
});

it.each([
  [false, /does not contain DaemonSet ns\/agent, so the Rekindle agents will be removed.*helm upgrade --install/],
  [true, /Agent pods that are newer finish this restore/],
  [undefined, /If the snapshot is older than DaemonSet ns\/agent/],
])(
  'the plan says what happens to agents that are pods (DaemonSet in the snapshot: %s)',
  (hasAgentDaemonSet, expected) => {
    const snapshot = { ...good(), ...(hasAgentDaemonSet !== undefined && { hasAgentDaemonSet }) };
    const found = verdict(factsOf({ snapshot, hosts: hostsWith({}, { agentDaemonSet: 'ns/agent' }) }));
    expect(found.kind === 'proceed' && found.draft.warnings.join(' ')).toMatch(expected);
  },
);
