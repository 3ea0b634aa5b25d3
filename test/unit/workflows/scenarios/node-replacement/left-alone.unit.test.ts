import { describe, expect, it } from 'vitest';
import { classifyNodes, findSettlingNodes } from '../../../../../workflows/scenarios/node-replacement/classify.ts';
import { decide } from '../../../../../workflows/scenarios/node-replacement/decide.ts';
import type { NodeFacts } from '../../../../../workflows/scenarios/node-replacement/model.ts';
import { admittedOf, deadNode, factsOf, livingNodes, type NodeSketch, silentNode } from './facts-of.ts';

const unwell = { ready: 'False', leaseAgeSeconds: 8, troubles: ['KubeletNotReady'] } as const;
const noInstance = { ...silentNode, instanceId: null };

/** What is not well, what a run that finds nothing else calls it, and the words in which it and its remedy are told. */
const cases: readonly (readonly [string, NodeSketch, string, RegExp])[] = [
  ['cut off', { id: 'i-2', node: silentNode }, 'nodes-partitioned', /as healthy: node-i-2.*kubelet/],
  [
    'silent on an instance without status checks',
    { id: 'i-2', node: silentNode, machine: { checks: 'unknown' } },
    'nodes-partitioned',
    /no status checks for the instance: node-i-2/,
  ],
  [
    'on an instance that has been stopping for an hour',
    { id: 'i-2', node: silentNode, machine: { state: 'stopping', checks: 'unknown' } },
    'nodes-settling',
    /instance is stopping: node-i-2 \(i-2, stopping, NotReady since 2026-01-01 00:00 UTC\); force the stop/,
  ],
  [
    'on an instance that AWS is ending',
    { id: 'i-2', node: silentNode, machine: { state: 'shutting-down', checks: 'unknown' } },
    'nodes-settling',
    /shutting-down: node-i-2.*being terminated/,
  ],
  [
    'heard although its instance is gone',
    { id: 'i-2', node: unwell, machine: { state: 'terminated', checks: 'unknown' } },
    'nodes-settling',
    /live kubelet, but EC2.*node-i-2.*providerID/,
  ],
  [
    'on an instance that starts',
    { id: 'i-2', node: silentNode, machine: { checks: 'initializing' } },
    'nodes-unhealthy',
    /while its instance starts: node-i-2/,
  ],
  ['without its network', { id: 'i-2', node: unwell }, 'nodes-unhealthy', /KubeletNotReady\): node-i-2.*drainNodes/],
  ['without providerID', { id: 'i-2', node: noInstance }, 'nodes-unhealthy', /names no EC2 instance: node-i-2/],
  [
    'Ready with a full disk',
    { id: 'i-2', node: { troubles: ['DiskPressure'] } },
    'nodes-unhealthy',
    /reports DiskPressure: node-i-2/,
  ],
  [
    'dead in the control plane',
    { ...deadNode('i-2'), node: { ...silentNode, controlPlane: true } },
    'nodes-unhealthy',
    /control-plane node: node-i-2.*etcd-restore/,
  ],
];

describe('a node that is not replaced', () => {
  it.each(cases)('is named where nothing else is wrong: %s', (_what, sketch, code, words) => {
    // A single silent node is replaced as hung.
    const twin = code === 'nodes-partitioned' ? [{ ...sketch, id: 'i-3' }] : [];
    expect(decide(admittedOf(), factsOf([sketch, ...twin, ...livingNodes(8)]))).toMatchObject({
      kind: 'refuse',
      code,
      message: expect.stringMatching(words),
    });
  });

  it.each(cases)(
    'keeps no dead node from being replaced, and is named in the plan: %s',
    (_what, sketch, _code, words) => {
      const verdict = decide(admittedOf(), factsOf([sketch, deadNode('i-1'), ...livingNodes(8)]));
      if (verdict.kind !== 'proceed') throw new Error(verdict.message);
      expect(verdict.work.waves.flatMap(({ nodes }) => nodes.map(({ instanceId }) => instanceId))).toEqual(['i-1']);
      expect(verdict.draft.warnings.filter((line) => line.startsWith('not replaced:'))).toEqual([
        expect.stringMatching(words),
      ]);
    },
  );

  it.each(cases)('keeps no nodes from being added: %s', (_what, sketch) => {
    const facts = factsOf([sketch, ...livingNodes(8)]);
    expect(decide(admittedOf({ desiredCapacity: 9 }), facts).kind).toBe('proceed');
  });
});

describe('a dead instance that somebody took out of service', () => {
  const facts = (others: readonly NodeSketch[]): NodeFacts => {
    const all = factsOf([deadNode('i-9', 'us-east-1b'), ...others, ...livingNodes(8)]);
    const groups = all.cloud.groups.map((group) =>
      group.memberIds.includes('i-9')
        ? {
            ...group,
            desired: group.desired - 1,
            memberIds: group.memberIds.filter((id) => id !== 'i-9'),
            leftAlone: [{ instanceId: 'i-9', lifecycle: 'Standby' }],
          }
        : group,
    );
    return { ...all, cloud: { ...all.cloud, groups } };
  };

  it('is not replaced, and the way back is told', () => {
    expect(decide(admittedOf(), facts([]))).toMatchObject({
      code: 'nodes-unhealthy',
      message: expect.stringMatching(/Standby in its group: node-i-9.*exit-standby/),
    });
  });

  it('neither counts for its group nor keeps another one from being replaced', () => {
    const verdict = decide(admittedOf(), facts([deadNode('i-1', 'us-east-1b')]));
    if (verdict.kind !== 'proceed') throw new Error(verdict.message);
    expect(verdict.work.waves).toMatchObject([
      { nodes: [{ instanceId: 'i-1' }], groups: [{ name: 'workers-b', desired: 10, ready: 9 }] },
    ]);
    expect(verdict.work.groups[0]).toMatchObject({ desired: 9, ready: 8, leftAlone: [] });
  });

  it('cannot be drained either', () => {
    const alive = facts([]);
    const nodes = alive.cluster.nodes.map((node) => ({ ...node, ready: 'True' as const, leaseAgeSeconds: 5 }));
    const machines = alive.cloud.machines.map((one) => ({ ...one, state: 'running' as const, checks: 'ok' as const }));
    const awake = { ...alive, cluster: { ...alive.cluster, nodes }, cloud: { ...alive.cloud, machines } };
    expect(decide(admittedOf({ drainNodes: ['node-i-9'] }), awake)).toMatchObject({
      code: 'node-not-drainable',
      message: expect.stringContaining('Standby'),
    });
  });
});

describe('the account of what was seen', () => {
  it('names members that no node stands for, and groups that are short of members', () => {
    const facts = factsOf(livingNodes(3));
    const groups = facts.cloud.groups.map((group) => ({
      ...group,
      memberIds: [...group.memberIds, 'i-lost'],
      desired: 5,
      lastFailure: 'no capacity',
    }));
    expect(decide(admittedOf(), { ...facts, cloud: { ...facts.cloud, groups } })).toMatchObject({
      code: 'nodes-unhealthy',
      message: expect.stringMatching(
        /no node has joined from i-lost.*4 of 5 members: no capacity.*3 nodes checked: 3 Ready/,
      ),
    });
  });

  it('names five of such members, and counts the others', () => {
    const facts = factsOf(livingNodes(3));
    const lost = (count: number) => {
      const more = Array.from({ length: count }, (_, index) => `i-lost${index}`);
      const groups = facts.cloud.groups.map((group) => ({ ...group, memberIds: [...group.memberIds, ...more] }));
      const machines = [
        ...facts.cloud.machines,
        { ...facts.cloud.machines[0], instanceId: 'i-lost0', state: 'pending' },
      ];
      const cloud = { ...facts.cloud, groups, machines } as typeof facts.cloud;
      const found = decide(admittedOf(), { ...facts, cloud });
      return found.kind === 'proceed' ? '' : found.message;
    };
    expect(lost(5)).toMatch(/i-lost0 \(pending\), i-lost1 \(running\).*i-lost4 \(running\);/);
    expect(lost(7)).toMatch(/i-lost4 \(running\) and 2 more;/);
    expect(lost(7)).not.toMatch(/members:|of \d+ members/);
  });

  it('quotes three different reports at most, and only of kubelets that report now', () => {
    const says = (id: string, node: object) => ({ id, node: { ...node, message: `words of ${id}` } });
    const ill = ['i-1', 'i-2', 'i-3', 'i-4'].map((id) => says(id, unwell));
    const found = decide(
      admittedOf(),
      factsOf([says('i-0', silentNode), says('i-9', silentNode), ...ill, ...livingNodes(8)]),
    );
    const { message = '' } = found as { message?: string };
    expect(message.match(/words of i-\d/g)).toEqual(['words of i-1', 'words of i-2', 'words of i-3']);
  });

  it('has the words of the kubelets, equal ones once', () => {
    const message = 'cni plugin not initialized';
    const silent = ['i-2', 'i-3'].map((id) => ({ id, node: { ...unwell, message } }));
    expect(decide(admittedOf(), factsOf([...silent, ...livingNodes(8)]))).toMatchObject({
      message: expect.stringMatching(/^(?!.*node-i-3 reports).*node-i-2 reports: cni plugin not initialized/),
    });
  });

  it('is not refused for the kubelet message of a node outside the named groups', () => {
    const node = { ...unwell, message: 'cni plugin not initialized' };
    const facts = factsOf([{ id: 'i-9', group: 'other', node }, ...livingNodes(8)]);
    const cloud = { ...facts.cloud, groups: facts.cloud.groups.filter(({ name }) => name !== 'other') };
    expect(decide(admittedOf({ autoScalingGroups: ['workers-b'] }), { ...facts, cloud })).toMatchObject({
      code: 'nodes-healthy',
    });
  });

  it('counts every node once', () => {
    const facts = factsOf([
      deadNode('i-1'),
      { id: 'i-2', node: silentNode },
      { id: 'i-3', node: unwell },
      ...livingNodes(8),
    ]);
    expect(decide(admittedOf(), facts)).toMatchObject({
      reason: expect.stringContaining(
        '11 nodes checked: 8 Ready, 1 dead, 1 unreachable with a healthy instance, 1 NotReady',
      ),
    });
  });

  it('calls only a cluster healthy in which nothing is open', () => {
    expect(decide(admittedOf(), factsOf(livingNodes(3)))).toMatchObject({
      kind: 'nothing-to-do',
      code: 'nodes-healthy',
    });
  });

  it('leaves out the nodes of other groups where groups are named', () => {
    const facts = factsOf([{ id: 'i-9', group: 'other', node: silentNode }, ...livingNodes(8)]);
    const groups = facts.cloud.groups.filter(({ name }) => name !== 'other');
    const ours = { ...facts, cloud: { ...facts.cloud, groups } };
    expect(decide(admittedOf(), ours)).toMatchObject({ code: 'nodes-unhealthy' });
    expect(decide(admittedOf({ autoScalingGroups: ['workers-b'] }), ours)).toMatchObject({ code: 'nodes-healthy' });
  });
});

describe('what another look may settle', () => {
  it.each([
    ['an instance that began to stop', { ...silentNode, sinceSeconds: 300 }, 'stopping', 1],
    ['one that has been stopping for long', { ...silentNode, sinceSeconds: 301 }, 'stopping', 0],
    ['a Ready node whose instance is gone', { sinceSeconds: 90_000 }, 'terminated', 1],
    ['a dead node', silentNode, 'stopped', 0],
  ] as const)('%s', (_what, node, state, count) => {
    const facts = factsOf([{ id: 'i-1', node, machine: { state, checks: 'unknown' } }, ...livingNodes(3)]);
    expect(findSettlingNodes(classifyNodes(facts))).toHaveLength(count);
  });
});
