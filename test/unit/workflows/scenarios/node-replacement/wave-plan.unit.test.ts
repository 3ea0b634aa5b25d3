import { describe, expect, it } from 'vitest';
import type { GroupFacts } from '../../../../../activities/kubernetes/node-groups/contract.ts';
import { decide } from '../../../../../workflows/scenarios/node-replacement/decide.ts';
import type { NodeFacts } from '../../../../../workflows/scenarios/node-replacement/model.ts';
import { admittedOf, deadNode, factsOf, livingNodes, silentNode } from './facts-of.ts';

function proceed(facts: NodeFacts, input: Parameters<typeof admittedOf>[0] = {}) {
  const verdict = decide(admittedOf({ maxUnhealthyPercent: 100, ...input }), facts);
  if (verdict.kind !== 'proceed') throw new Error(`${verdict.code}: ${verdict.message}`);
  return verdict;
}

function withGroups(facts: NodeFacts, change: (group: GroupFacts) => Partial<GroupFacts>): NodeFacts {
  const groups = facts.cloud.groups.map((group) => ({ ...group, ...change(group) }));
  return { ...facts, cloud: { ...facts.cloud, groups } };
}

const sizesOf = (facts: NodeFacts, input: Parameters<typeof admittedOf>[0] = {}) =>
  proceed(facts, input).work.waves.map(({ kind, groups }) => [kind, groups]);

const dead = deadNode('i-1', 'us-east-1b');
const inB = factsOf([dead, ...livingNodes(5)]);
const inBoth = factsOf([deadNode('i-1'), ...livingNodes(1, 'us-east-1a'), ...livingNodes(5)]);

describe('the capacity of a wave', () => {
  it.each<readonly [string, NodeFacts, Parameters<typeof admittedOf>[0], ReturnType<typeof sizesOf>]>([
    [
      'is that of each group by itself',
      factsOf([deadNode('i-1'), ...livingNodes(1, 'us-east-1a'), deadNode('i-2', 'us-east-1b'), ...livingNodes(7)]),
      {},
      [
        [
          'dead',
          [
            { name: 'workers-a', desired: 3, ready: 2 },
            { name: 'workers-b', desired: 9, ready: 8 },
          ],
        ],
      ],
    ],
    [
      'is not raised for an instance that its group is replacing already',
      withGroups(inB, ({ memberIds }) => ({ memberIds: memberIds.filter((id) => id !== 'i-1'), endingIds: ['i-1'] })),
      {},
      [['dead', [{ name: 'workers-b', desired: 6, ready: 6 }]]],
    ],
    [
      'is raised for a living node that is drained, also where none is dead',
      factsOf(livingNodes(5)),
      { drainNodes: ['node-i-b0'] },
      [['drained', [{ name: 'workers-b', desired: 6, ready: 6 }]]],
    ],
    [
      'stays the same for nodes that are drained one after the other, which were Ready before',
      factsOf(livingNodes(5)),
      { drainNodes: ['node-i-b0', 'node-i-b1'], maxParallel: 1 },
      [
        ['drained', [{ name: 'workers-b', desired: 6, ready: 6 }]],
        ['drained', [{ name: 'workers-b', desired: 6, ready: 6 }]],
      ],
    ],
  ])('%s', (_what, facts, input, waves) => {
    expect(sizesOf(facts, input)).toEqual(waves);
  });
});

describe('the nodes of the plan', () => {
  it('are of their group by its tag where the instance has left the group', () => {
    const left = withGroups(inB, ({ memberIds }) => ({ memberIds: memberIds.filter((id) => id !== 'i-1') }));
    expect(proceed(left).work.waves[0]?.nodes).toMatchObject([{ instanceId: 'i-1', group: 'workers-b' }]);
  });

  it('are replaced once where a dead one is also named to be drained', () => {
    const { waves } = proceed(inB, { drainNodes: ['node-i-1'] }).work;
    expect(waves.map(({ kind, nodes }) => [kind, nodes.length])).toEqual([['dead', 1]]);
  });

  it('may be ill ones that are named to be drained', () => {
    const ill = { id: 'i-2', zone: 'us-east-1b', node: { ready: 'False', leaseAgeSeconds: 8 } } as const;
    expect(proceed(factsOf([ill, ...livingNodes(5)]), { drainNodes: ['node-i-2'] }).work.waves).toHaveLength(1);
  });

  it('come in waves of ten nodes and 300 pods by default in a cluster of fewer than 40 nodes', () => {
    const sizes = (facts: NodeFacts) => proceed(facts).work.waves.map(({ nodes }) => nodes.length);
    const many = Array.from({ length: 11 }, (_, index) => deadNode(`i-x${String(index).padStart(2, '0')}`));
    expect(sizes(factsOf([...many, ...livingNodes(28)]))).toEqual([10, 1]);
    const heavy = ['i-1', 'i-2', 'i-3'].map((id) => ({ ...deadNode(id), node: { ...silentNode, pods: 150 } }));
    expect(sizes(factsOf([...heavy, ...livingNodes(20)]))).toEqual([2, 1]);
  });
});

describe('the groups of the plan', () => {
  it('are those with replaced nodes alone', () => {
    expect(proceed(inBoth).work.groups.map(({ name }) => name)).toEqual(['workers-a']);
  });

  it('are the only ones whose suspended processes and refreshes matter', () => {
    const busy = withGroups(inBoth, ({ name }) =>
      name === 'workers-b' ? { suspended: ['Launch'], refresh: 'r-1' } : {},
    );
    expect(proceed(busy).draft.preconditions.every(({ met }) => met)).toBe(true);
  });

  it('name the members that are neither Ready nor replaced', () => {
    const cutOff = { id: 'i-2', zone: 'us-east-1b', node: silentNode };
    expect(proceed(factsOf([dead, cutOff, ...livingNodes(8)])).work.groups[0]?.leftAlone).toEqual(['i-2']);
  });
});

describe('nodes that are added', () => {
  it('are none where there are as many as are asked for', () => {
    expect(decide(admittedOf({ desiredCapacity: 3 }), factsOf(livingNodes(3)))).toMatchObject({
      code: 'nodes-healthy',
    });
  });

  it('are planned where only one of the groups is smaller', () => {
    const facts = factsOf([...livingNodes(1, 'us-east-1a'), ...livingNodes(3)]);
    expect(proceed(facts, { desiredCapacity: 3 }).draft.summary).toBe('Add nodes: workers-a from 1 to 3');
  });

  it('bring back a group that is scaled to zero', () => {
    const empty = withGroups(factsOf(livingNodes(3)), () => ({ desired: 0, memberIds: [] }));
    const nothing = { ...empty, cluster: { ...empty.cluster, nodes: [] }, cloud: { ...empty.cloud, machines: [] } };
    expect(proceed(nothing, { desiredCapacity: 2 }).draft.summary).toBe('Add nodes: workers-b from 0 to 2');
  });
});

it('the limits are those of the input, else the documented ones', () => {
  expect(proceed(inB).work).toMatchObject({
    joinTimeoutSeconds: 600,
    launchPatienceSeconds: 60,
    drainTimeoutSeconds: 600,
    stuckPodSeconds: 90,
    startingPods: 30,
  });
  const limits = { joinTimeoutSeconds: 1, launchPatienceSeconds: 2, drainTimeoutSeconds: 3, stuckPodSeconds: 4 };
  expect(proceed(inB, { ...limits, maxPodsPerWave: 50 }).work).toMatchObject({ ...limits, startingPods: 5 });
});

it('the warnings name everything that an operator should know before approving', () => {
  const stateful = { ...dead, node: { ...silentNode, statefulPods: 2, attachments: 1 } };
  const control = { ...deadNode('i-0', 'us-east-1b'), node: { ...silentNode, controlPlane: true } };
  const group = { launchHooks: ['h'], warmPool: true, lastFailure: 'no capacity' };
  const facts = factsOf([stateful, control, ...livingNodes(20)], group);
  const cluster = { ...facts.cluster, controlPlane: { members: 3, ready: 1 }, repairers: ['karpenter'] };
  const { warnings } = proceed({ ...facts, cluster }, { drainNodes: ['node-i-b0'] }).draft;
  const told = [
    /dead control-plane node: node-i-0/,
    /^node-i-1 has 2 StatefulSet pods and 1 attached volume/,
    /live nodes are drained .*node-i-b0/,
    /1 of 3 control-plane nodes/,
    /karpenter/,
    /if no new node becomes Ready/,
    /lifecycle hook h/,
    /no capacity/,
    /warm pool/,
  ];
  expect(warnings).toEqual(told.map((words) => expect.stringMatching(words)));
});
