/** Verdicts that depend on all nodes together: the observer, the share of dead ones, the account that was asked. */
import { describe, expect, it } from 'vitest';
import { decide } from '../../../../../workflows/scenarios/node-replacement/decide.ts';
import type { NodeFacts } from '../../../../../workflows/scenarios/node-replacement/model.ts';
import { admittedOf, deadNode, factsOf, livingNodes, type NodeSketch, silentNode } from './facts-of.ts';

/** Nodes of Fargate, say: Ready, and no instance. */
function withForeign(facts: NodeFacts, count: number): NodeFacts {
  const foreign = factsOf(livingNodes(count, 'us-east-1f')).cluster.nodes.map((node) => ({
    ...node,
    instanceId: null,
  }));
  return { ...facts, cluster: { ...facts.cluster, nodes: [...facts.cluster.nodes, ...foreign] } };
}

describe('the observer is suspected', () => {
  it.each([
    ['where two nodes are all, and both are dead', factsOf([deadNode('i-1'), deadNode('i-2')])],
    [
      'although nodes are Ready that are no instances',
      withForeign(factsOf(['i-1', 'i-2'].map((id) => deadNode(id))), 1),
    ],
  ])('%s', (_where, facts) => {
    expect(decide(admittedOf(), facts)).toMatchObject({ code: 'observer-suspected' });
  });

  it('but not where a single node is all there is', () => {
    expect(decide(admittedOf({ maxUnhealthyPercent: 100 }), factsOf([deadNode('i-1')])).kind).toBe('proceed');
  });
});

describe('the share of dead nodes', () => {
  it.each([
    ['is fine at exactly 20 %', factsOf([deadNode('i-1'), ...livingNodes(4)]), true],
    ['needs approval above', factsOf([deadNode('i-1'), deadNode('i-2'), ...livingNodes(7)]), false],
    [
      'is not thinned by nodes that are no instances',
      withForeign(factsOf([deadNode('i-1'), ...livingNodes(3)]), 10),
      false,
    ],
  ])('%s', (_what, facts, met) => {
    expect(decide(admittedOf(), facts).draft.approvalBecause === undefined).toBe(met);
  });
});

describe('a Lease', () => {
  it.each([
    [40, 'refuse'],
    [41, 'proceed'],
  ] as const)('of %i s: %s', (leaseAgeSeconds, kind) => {
    const stopped: NodeSketch = {
      id: 'i-1',
      node: { ready: 'Unknown', leaseAgeSeconds },
      machine: { state: 'stopped' },
    };
    expect(decide(admittedOf(), factsOf([stopped, ...livingNodes(5)])).kind).toBe(kind);
  });
});

it('an account that knows instances that run well is the right one to ask, also when it tells only how many', () => {
  const forgotten: NodeSketch = { id: 'i-1', node: silentNode, machine: { state: 'missing', checks: 'unknown' } };
  const facts = factsOf([forgotten, ...livingNodes(5)]);
  const machines = facts.cloud.machines.filter(({ instanceId }) => instanceId === 'i-1');
  const asked = (well: number) => decide(admittedOf(), { ...facts, cloud: { ...facts.cloud, machines, well } });
  expect(asked(1).kind).toBe('proceed');
  expect(asked(0)).toMatchObject({ code: 'nodes-partitioned' });
});

describe('a group that Auto Scaling does not know', () => {
  const facts = factsOf([deadNode('i-1'), ...livingNodes(5)]);
  const without = { ...facts, cloud: { ...facts.cloud, unknown: ['workers-x'] } };

  it.each([
    ['named for this run', { autoScalingGroups: ['workers-a', 'workers-x'] }, without],
    ['the only one', {}, { ...without, cloud: { ...without.cloud, groups: [] } }],
  ] as const)('is refused by name where it was %s', (_why, input, seen) => {
    expect(decide(admittedOf(input), seen)).toMatchObject({
      code: 'group-unknown',
      message: expect.stringContaining('workers-x'),
    });
  });

  it('keeps nobody from repairing the others of the inventory', () => {
    const verdict = decide(admittedOf(), without);
    expect(verdict).toMatchObject({ kind: 'proceed', work: { waves: [{ nodes: [{ instanceId: 'i-1' }] }] } });
    expect(verdict.kind === 'proceed' && verdict.draft.warnings.join()).toContain('group workers-x was not found');
  });
});

describe('a dead node of a group that is', () => {
  it.each([
    ['stopped', { suspended: ['Launch'] }],
    ['being refreshed', { refresh: 'r-1' }],
  ] as const)('%s is terminated first, and only the other groups are resized', (_what, change) => {
    const facts = factsOf([deadNode('i-1'), deadNode('i-2', 'us-east-1b'), ...livingNodes(9)]);
    const groups = facts.cloud.groups.map((one) => (one.name === 'workers-a' ? { ...one, ...change } : one));
    const verdict = decide(admittedOf(), { ...facts, cloud: { ...facts.cloud, groups } });
    expect(verdict).toMatchObject({
      work: {
        groups: [{ name: 'workers-b' }],
        waves: [{ keepsSize: true, nodes: [{ instanceId: 'i-1' }] }, { nodes: [{ instanceId: 'i-2' }] }],
      },
      draft: { warnings: expect.arrayContaining([expect.stringMatching(/workers-a is not resized/)]) },
    });
    if (verdict.kind === 'proceed') expect(verdict.draft.preconditions.every(({ met }) => met)).toBe(true);
  });
});
