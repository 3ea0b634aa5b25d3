/** What the plan of a node replacement says before somebody approves it. */
import { describe, expect, it } from 'vitest';
import { decide } from '../../../../../workflows/scenarios/node-replacement/decide.ts';
import { failedLaunchWarning } from '../../../../../workflows/scenarios/node-replacement/draft.ts';
import type { NodeFacts } from '../../../../../workflows/scenarios/node-replacement/model.ts';
import { admittedOf, deadNode, factsOf, livingNodes, silentNode } from './facts-of.ts';

function proceeding(facts: NodeFacts, input: Parameters<typeof admittedOf>[0] = {}) {
  const found = decide(admittedOf(input), facts);
  if (found.kind !== 'proceed') throw new Error(`${found.code}: ${found.message}`);
  return found;
}
const draftOf = (...args: Parameters<typeof proceeding>) => proceeding(...args).draft;
const withCluster = (facts: NodeFacts, change: Partial<NodeFacts['cluster']>): NodeFacts => ({
  ...facts,
  cluster: { ...facts.cluster, ...change },
});

describe('the plan warns', () => {
  const stopped = { state: 'stopped', checks: 'unknown' } as const;
  const one = factsOf([deadNode('i-1'), ...livingNodes(8)]);

  it('of dead nodes with data on them, and of no other node', () => {
    const nodes = [
      { id: 'i-1', node: { ...silentNode, statefulPods: 1, attachments: 0 }, machine: stopped },
      { id: 'i-2', node: { ...silentNode, statefulPods: 0, attachments: 2 }, machine: stopped },
      { id: 'i-3', node: silentNode, machine: stopped },
      { id: 'i-4', node: { statefulPods: 5 } },
    ];
    const { warnings } = draftOf(factsOf([...nodes, ...livingNodes(20)]));
    expect(warnings).toEqual([
      expect.stringMatching(/^node-i-1 has 1 StatefulSet pod and 0 attached/),
      expect.stringMatching(/^node-i-2 has 0 StatefulSet pods and 2 attached/),
      failedLaunchWarning,
    ]);
  });

  it.each([
    [3, 1, true],
    [2, 1, true],
    [3, 2, false],
    [0, 0, false],
  ])('of a control plane of %d nodes with %d Ready: %s', (members, ready, warned) => {
    const { warnings } = draftOf(withCluster(one, { controlPlane: { members, ready } }));
    expect(warnings.some((line) => line.includes('control-plane nodes are Ready'))).toBe(warned);
  });

  it('of whatever else replaces nodes, and of what a launch waits for', () => {
    const groups = { launchHooks: ['bootstrap'], warmPool: true, lastFailure: 'no capacity' };
    const facts = withCluster(factsOf([deadNode('i-1'), ...livingNodes(8, 'us-east-1a')], groups), {
      repairers: ['Karpenter'],
    });
    expect(draftOf(facts).warnings).toEqual([
      expect.stringMatching(/^Karpenter also replaces nodes/),
      failedLaunchWarning,
      expect.stringMatching(/workers-a: launches wait for lifecycle hook bootstrap/),
      expect.stringMatching(/workers-a: a launch failed recently: no capacity/),
      expect.stringMatching(/workers-a has a warm pool/),
    ]);
    expect(draftOf(one).warnings).toEqual([failedLaunchWarning]);
  });
});

describe('the plan is summed up', () => {
  const dead = [deadNode('i-1'), deadNode('i-2')];
  it.each<[string, NodeFacts, Parameters<typeof admittedOf>[0], string]>([
    ['dead nodes', factsOf([...dead, ...livingNodes(9)]), {}, 'Terminate and replace 2 dead nodes in 1 wave'],
    [
      'in waves',
      factsOf([...dead, ...livingNodes(9)]),
      { maxParallel: 1 },
      'Terminate and replace 2 dead nodes in 2 waves',
    ],
    [
      'living nodes',
      factsOf(livingNodes(3)),
      { drainNodes: ['node-i-b0'] },
      'Terminate and replace 1 live node in 1 wave',
    ],
    [
      'both, and growth',
      factsOf([...dead, ...livingNodes(9)]),
      { drainNodes: ['node-i-b0'], autoScalingGroups: ['workers-a', 'workers-b'], desiredCapacity: 10 },
      'Terminate and replace 2 dead and 1 live nodes in 2 waves, then add nodes: workers-a from 2 to 10, workers-b from 9 to 10',
    ],
    [
      'growth alone',
      factsOf(livingNodes(3)),
      { autoScalingGroups: ['workers-b'], desiredCapacity: 5 },
      'Add nodes: workers-b from 3 to 5',
    ],
  ])('by %s', (_what, facts, input, summary) => {
    expect(draftOf(facts, input).summary).toBe(summary);
  });
});

describe('a dead node is of the group', () => {
  const facts = factsOf([deadNode('i-1'), ...livingNodes(8)]);
  const machines = facts.cloud.machines.map((machine) => ({ ...machine, group: null }));
  const withGroups = (change: (group: NodeFacts['cloud']['groups'][number]) => object): NodeFacts => ({
    ...facts,
    cloud: { ...facts.cloud, machines, groups: facts.cloud.groups.map((group) => ({ ...group, ...change(group) })) },
  });

  it.each([
    ['that lists it as a member', withGroups(() => ({}))],
    [
      'that is ending it already',
      withGroups(({ memberIds }) =>
        memberIds.includes('i-1') ? { memberIds: [], endingIds: ['i-1'] } : { endingIds: [] },
      ),
    ],
  ])('%s, whatever its tags say', (_which, changed) => {
    const { work } = proceeding(changed);
    expect(work.waves.flatMap(({ nodes }) => nodes)).toMatchObject([{ instanceId: 'i-1', group: 'workers-a' }]);
  });

  it('that nobody names is left alone', () => {
    expect(
      decide(
        admittedOf(),
        withGroups(() => ({ memberIds: [] })),
      ),
    ).toMatchObject({
      kind: 'refuse',
      message: expect.stringContaining('dead, but'),
    });
  });
});
