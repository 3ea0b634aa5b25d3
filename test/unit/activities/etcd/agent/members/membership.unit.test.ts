import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { withFlags } from '../../../../../../activities/etcd/agent/host/join-manifest.ts';
import { parseStaticPod } from '../../../../../../activities/etcd/agent/host/static-pod.ts';
import { findRestoredAlarms } from '../../../../../../activities/etcd/agent/members/etcd-health.ts';
import { findLearnerLag, findQuorumRisk } from '../../../../../../activities/etcd/agent/members/membership.ts';
import { etcdOf, names } from '../../../../workflows/scenarios/etcd-restore/members-world.ts';

const idOf = (index: number) => etcdOf().members[index]?.id ?? '';

describe('the quorum without a member', () => {
  it('holds when the others are healthy', () => {
    expect(findQuorumRisk(etcdOf(['two']), idOf(1))).toBeNull();
  });

  it('is lost when another one is silent', () => {
    expect(findQuorumRisk(etcdOf(['two']), idOf(0))).toContain('2 voters, 1 of them healthy; the quorum is 2');
  });

  it('is lost when another one complains, but not by an alarm that it merely tells', () => {
    const told = (errors: string[]) => {
      const facts = etcdOf(['two']);
      return { ...facts, statuses: facts.statuses.map((status) => ({ ...status, errors })) };
    };
    expect(findQuorumRisk(told(['memberID:1 alarm:CORRUPT']), idOf(1))).toBeNull();
    expect(findQuorumRisk(told(['etcdserver: no leader']), idOf(1))).not.toBeNull();
  });

  it('counts no learner', () => {
    const facts = etcdOf(['two']);
    const members = facts.members.map((member, index) => ({ ...member, learner: index === 2 }));
    expect(findQuorumRisk({ ...facts, members }, idOf(1))).toBeNull();
    expect(findQuorumRisk({ ...facts, members }, idOf(0))).not.toBeNull();
  });

  it('is none where the last voter would go, and never counts a member without a leader or one that learns', () => {
    const facts = etcdOf();
    expect(findQuorumRisk({ ...facts, members: facts.members.slice(0, 1) }, idOf(0))).toContain('0 voters');
    for (const change of [{ leaderId: '0' }, { learner: true }]) {
      const statuses = facts.statuses.map((status, index) => (index === 1 ? { ...status, ...change } : status));
      expect(findQuorumRisk({ ...facts, statuses }, idOf(0))).toContain('1 of them healthy');
      expect(findQuorumRisk({ ...facts, statuses }, idOf(1))).toBeNull();
    }
  });
});

describe('a learner', () => {
  const facts = etcdOf();
  const leaderId = idOf(2);
  const statuses = (applied: number) =>
    facts.statuses.map((status, index) => ({
      ...status,
      leaderId,
      raftAppliedIndex: index === 0 ? applied : 1_000,
      learner: index === 0,
    }));

  it('is in sync when it has applied what the leader has, but for what is on its way', () => {
    expect(findLearnerLag({ ...facts, statuses: statuses(990) }, idOf(0))).toBeNull();
    expect(findLearnerLag({ ...facts, statuses: statuses(10) }, idOf(0))).toBe(
      'the learner is 990 entries behind the leader',
    );
  });

  it('is not before it answers', () => {
    expect(findLearnerLag({ ...facts, statuses: [] }, idOf(0))).toContain('learner is not responding');
  });

  it('is not without a leader to compare it with, nor with the data of another cluster', () => {
    const others = (change: object) => ({
      ...facts,
      statuses: statuses(1_000).map((status, index) => (index === 0 ? { ...status, ...change } : status)),
    });
    expect(findLearnerLag({ ...facts, statuses: statuses(1_000).slice(0, 2) }, idOf(0))).toContain('no member reports');
    expect(findLearnerLag(others({ clusterId: '7' }), idOf(0))).toContain('different cluster');
  });

  it('may be a hundred entries behind, which the leader writes while it is asked', () => {
    expect(findLearnerLag({ ...facts, statuses: statuses(900) }, idOf(0))).toBeNull();
    expect(findLearnerLag({ ...facts, statuses: statuses(899) }, idOf(0))).toContain('101 entries behind');
  });
});

describe('alarms in a cluster that was recreated', () => {
  const of = (...memberIds: string[]) => ({
    ...etcdOf(),
    alarms: memberIds.map((memberId) => ({ memberId, alarm: 'CORRUPT' })),
  });

  it('came with the data where they name members of the former cluster, or nobody', () => {
    expect(findRestoredAlarms(of('77', '0'), names)).toHaveLength(2);
    expect(findRestoredAlarms(of(), names)).toEqual([]);
  });

  it('stay, all of them, where one is of a member of this cluster: etcdctl clears all or none', () => {
    expect(findRestoredAlarms(of('77', idOf(1)), names)).toEqual([]);
  });

  it('stay as long as not every member is listed', () => {
    expect(findRestoredAlarms(of('77'), [...names, 'four'])).toEqual([]);
  });
});

describe('the manifest of a member that joins', () => {
  const manifest = [
    '# written by kubeadm',
    'metadata: {name: etcd}',
    'spec:',
    '  containers:',
    '    - name: etcd',
    '      image: registry.k8s.io/etcd:3.6.16-0',
    '      command:',
    '        - etcd',
    '        - --name=one',
    '        - --initial-cluster=one=https://one:2380',
    '  hostNetwork: true',
  ].join('\n');

  it('has the flags set, those that were missing added, and everything else as it was', () => {
    const text = withFlags(manifest, { 'initial-cluster': 'one=a,two=b', 'initial-cluster-state': 'existing' });
    expect(parseStaticPod(text)?.flags).toEqual({
      name: 'one',
      'initial-cluster': 'one=a,two=b',
      'initial-cluster-state': 'existing',
    });
    expect(text).toContain('# written by kubeadm');
    expect(parse(text)).toMatchObject({ spec: { hostNetwork: true } });
  });
});
