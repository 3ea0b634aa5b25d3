/** What the signals of all nodes together come to, and the words that a person gets. */
import { describe, expect, it } from 'vitest';
import type { GroupFacts } from '../../../../../activities/kubernetes/node-groups/contract.ts';
import {
  classifyExtent,
  classifyNodes,
  describeNodes,
} from '../../../../../workflows/scenarios/node-replacement/classify.ts';
import { deadNode, factsOf, livingNodes, type NodeSketch, silentNode } from './facts-of.ts';

const ill: Partial<NodeSketch['node']> = { ready: 'False', leaseAgeSeconds: 8 };
const partitioned = (id: string): NodeSketch => ({ id, node: silentNode });
const since = 'NotReady since 2026-01-01 00:00 UTC';
const extentOf = (...sketches: readonly NodeSketch[]) => classifyExtent(classifyNodes(factsOf(sketches)));

describe('the extent of a failure', () => {
  it.each<[string, readonly NodeSketch[], ReturnType<typeof classifyExtent>]>([
    [
      'is doubted where no node is Ready',
      [deadNode('i-1'), deadNode('i-2'), partitioned('i-3'), { id: 'i-4', node: ill }],
      { kind: 'observer', reason: 'none of the 4 nodes is Ready, and EC2 reports 2 of their instances as healthy' },
    ],
    [
      'is one node where there is but one',
      [deadNode('i-1')],
      { kind: 'isolated', reason: '1 of 1 node dead according to both Kubernetes and EC2' },
    ],
    [
      'is that of cut-off nodes',
      [partitioned('i-1'), partitioned('i-2'), ...livingNodes(2)],
      {
        kind: 'partition',
        reason: `NotReady, but EC2 reports the instances as healthy: node-i-1 (i-1, running, ${since}), node-i-2 (i-2, running, ${since})`,
      },
    ],
    [
      'is open while a Ready node has lost its machine',
      [{ id: 'i-1', machine: { state: 'stopped' } }, ...livingNodes(2)],
      { kind: 'settling', reason: 'Kubernetes and EC2 do not agree yet: node-i-1 (i-1, stopped)' },
    ],
    [
      'is a zone where none of several nodes lives, not where the only one died',
      [
        ...['i-3', 'i-4'].map((id) => deadNode(id, 'us-east-1d')),
        ...['i-1', 'i-2'].map((id) => deadNode(id, 'us-east-1a')),
        deadNode('i-5', 'us-east-1c'),
        ...livingNodes(2),
      ],
      {
        kind: 'zone-outage',
        reason: '5 of 7 nodes dead according to both Kubernetes and EC2; no node is alive in us-east-1a, us-east-1d',
      },
    ],
    [
      'is none while one is about to join',
      [{ id: 'i-1', node: silentNode, machine: { checks: 'initializing' } }, ...livingNodes(2)],
      { kind: 'none' },
    ],
  ])('%s', (_what, sketches, extent) => {
    expect(extentOf(...sketches)).toEqual(extent);
  });

  it('names ten nodes, and counts the others', () => {
    const names = (count: number) => describeNodes(classifyNodes(factsOf(livingNodes(count))));
    expect(names(10)).toMatch(/node-i-b9 \(i-b9, running\)$/);
    expect(names(12)).toMatch(/node-i-b9 \(i-b9, running\) and 2 more$/);
    expect(names(12)).not.toContain('i-b10');
  });

  it('names a node without an instance as such', () => {
    expect(describeNodes(classifyNodes(factsOf([{ id: 'i-1', node: { instanceId: null } }])))).toBe(
      'node-i-1 (no instance)',
    );
  });
});

describe('the group of a node', () => {
  const groupOf = (change: Partial<GroupFacts>, group = 'workers-a') => {
    const facts = factsOf([{ id: 'i-1', machine: { group } }], { memberIds: [], ...change });
    return classifyNodes(facts)[0]?.group;
  };

  it.each<[string, Partial<GroupFacts>, string | null]>([
    ['that has it as a member', { memberIds: ['i-1'] }, 'workers-a'],
    ['that is ending it', { endingIds: ['i-1'] }, 'workers-a'],
    ['that leaves it alone', { leftAlone: [{ instanceId: 'i-1', lifecycle: 'Standby' }] }, 'workers-a'],
    ['none, where another instance is left alone', { leftAlone: [{ instanceId: 'i-2', lifecycle: 'Standby' }] }, null],
  ])('is the one %s', (_which, change, group) => {
    expect(groupOf(change, 'of somebody else')).toBe(group);
  });

  it('is the one that EC2 tells of a machine that has left its list', () => {
    expect(groupOf({})).toBe('workers-a');
  });
});
