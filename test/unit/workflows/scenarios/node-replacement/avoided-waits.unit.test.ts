import { describe, expect, it } from 'vitest';
import { decide } from '../../../../../workflows/scenarios/node-replacement/decide.ts';
import { scenario } from '../../../../../workflows/scenarios/node-replacement/workflow.ts';
import { admittedOf, deadNode, factsOf, livingNodes } from './facts-of.ts';

describe('the default wave', () => {
  function listWaveSizes(total, dead, input = {}, quota = null) {
    const sketches = Array.from({ length: dead }, (_, index) => deadNode(`i-${index}`)).map((one) => ({
      ...one,
      node: { ...one.node, pods: 30 },
    }));
    const facts = { ...factsOf([...sketches, ...livingNodes(total - dead)]), quota };
    return decide(admittedOf(input), facts).work.waves.map(({ nodes }) => nodes.length);
  }

  it.each([
    [25, 12, [10, 2]],
    [100, 34, [34]],
    [510, 500, [100, 100, 100, 100, 100]],
  ])('in a cluster of %i nodes splits %i dead ones into %j', (total, dead, sizes) => {
    expect(listWaveSizes(total, dead)).toEqual(sizes);
  });

  it('fits the vCPU quota', () => {
    expect(listWaveSizes(100, 34, {}, { limit: 500, used: 400, each: [{ group: 'workers-a', vcpus: 4 }] })).toEqual([
      20, 14,
    ]);
  });

  it('yields to maxParallel', () => {
    expect(listWaveSizes(100, 34, { maxParallel: 17 })).toEqual([17, 17]);
  });

  it('stays small for live nodes', () => {
    expect(listWaveSizes(100, 0, { drainNodes: livingNodes(15).map(({ id }) => `node-${id}`) })).toEqual([10, 5]);
  });
});

describe('a terminated instance', () => {
  const listSteps = ({ work }) =>
    scenario.steps(work, { grown: false }, {}).map(({ id, concurrent }) => (concurrent ? `+${id}` : id));

  it('is replaced before its node is NotReady, and released during the launch', () => {
    const node = { hasMissedHeartbeat: true, leaseAgeSeconds: 25, attachments: 1 };
    const verdict = decide(
      admittedOf(),
      factsOf([{ id: 'i-1', node, machine: { state: 'terminated' } }, ...livingNodes(5)]),
    );
    expect(listSteps(verdict)).toEqual([
      'hold-groups',
      'launch-1',
      '+release-terminated',
      '+fence-1',
      'retire-1',
      'empty-1',
    ]);
  });

  function decideWithoutNode(state, input = {}) {
    const facts = factsOf(livingNodes(5));
    facts.cluster.deleted = [{ node: 'gone', instanceId: 'i-1' }];
    facts.cloud.machines.push({ instanceId: 'i-1', state, group: 'workers-a' });
    return decide(admittedOf(input), facts);
  }

  it('is released after its Node was deleted', () => {
    expect(listSteps(decideWithoutNode('terminated'))).toEqual(['release-terminated']);
  });

  it('must be confirmed by EC2, and be in a selected group', () => {
    expect(decideWithoutNode('unknown').kind).toBe('nothing-to-do');
    expect(decideWithoutNode('terminated', { autoScalingGroups: ['workers-b'] }).kind).toBe('nothing-to-do');
  });
});
