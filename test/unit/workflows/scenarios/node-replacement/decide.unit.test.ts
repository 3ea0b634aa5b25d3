import { describe, expect, it } from 'vitest';
import { decide } from '../../../../../workflows/scenarios/node-replacement/decide.ts';
import type { NodeFacts } from '../../../../../workflows/scenarios/node-replacement/model.ts';
import { admittedOf as admitted, deadNode, factsOf, livingNodes, type NodeSketch, silentNode } from './facts-of.ts';

function proceed(facts: NodeFacts, input: Parameters<typeof admitted>[0] = {}) {
  const verdict = decide(admitted(input), facts);
  if (verdict.kind !== 'proceed') throw new Error(`${verdict.kind}: ${verdict.code}: ${verdict.message}`);
  return verdict;
}

describe('the verdict on a node', () => {
  it.each([
    ['stopped', { state: 'stopped', checks: 'unknown' }],
    ['terminated', { state: 'terminated', checks: 'unknown' }],
    ['forgotten by EC2', { state: 'missing', checks: 'unknown' }],
    ['impaired', { state: 'running', checks: 'impaired' }],
  ] as const)('is dead when it is silent and its instance is %s', (_name, machine) => {
    const { work } = proceed(factsOf([{ id: 'i-1', node: silentNode, machine }, ...livingNodes(5)]));
    expect(work.waves.flatMap(({ nodes }) => nodes.map(({ instanceId }) => instanceId))).toEqual(['i-1']);
  });

  it.each([
    ['nodes-settling', 'Kubernetes still calls it Ready', {}, { state: 'stopped' }],
    ['nodes-settling', 'its Lease is fresh', { ready: 'False', leaseAgeSeconds: 8 }, { state: 'stopped' }],
    ['nodes-settling', 'it is still Ready while its instance stops', {}, { state: 'stopping' }],
    ['nodes-settling', 'it is still Ready while its instance terminates', {}, { state: 'shutting-down' }],
    ['nodes-settling', 'its instance is on its way down', silentNode, { state: 'stopping', checks: 'unknown' }],
    ['nodes-settling', 'EC2 omits its instance', silentNode, { state: 'unknown', checks: 'unknown' }],
    ['nodes-unhealthy', 'its kubelet reports without being Ready', { ready: 'False', leaseAgeSeconds: 8 }, {}],
  ] as const)('is not dead but %s when %s', (code, _why, node, machine) => {
    expect(decide(admitted(), factsOf([{ id: 'i-1', node, machine }, ...livingNodes(5)]))).toMatchObject({ code });
  });

  it('takes no forgotten instance for dead where EC2 knows none at all: that is the wrong account', () => {
    const machine = { state: 'missing', checks: 'unknown' } as const;
    const all = [{ id: 'i-1', node: silentNode, machine }, ...livingNodes(3).map((one) => ({ ...one, machine }))];
    expect(decide(admitted(), factsOf(all))).toMatchObject({ code: 'nodes-partitioned' });
  });

  it('leaves cut-off nodes alone beside dead ones, and names them', () => {
    const { work, draft } = proceed(factsOf([deadNode('i-1'), { id: 'i-2', node: silentNode }, ...livingNodes(8)]));
    expect(work.waves.flatMap(({ nodes }) => nodes.map(({ instanceId }) => instanceId))).toEqual(['i-1']);
    expect(draft.warnings.join('\n')).toContain('node-i-2');
  });

  it('names the Auto Scaling group that the inventory lacks', () => {
    const facts = factsOf([{ ...deadNode('i-1'), group: 'eks-general-58c7' }, ...livingNodes(5)]);
    const groups = facts.cloud.groups.filter(({ name }) => name !== 'eks-general-58c7');
    expect(decide(admitted(), { ...facts, cloud: { ...facts.cloud, groups } })).toMatchObject({
      code: 'nodes-unhealthy',
      message: expect.stringContaining('`autoScalingGroups: ["eks-general-58c7"]`'),
    });
  });

  it('never replaces a node of the control plane', () => {
    const control: NodeSketch = { ...deadNode('i-1'), node: { ...silentNode, controlPlane: true } };
    expect(decide(admitted(), factsOf([control, ...livingNodes(5)]))).toMatchObject({
      code: 'nodes-unhealthy',
      message: expect.stringContaining('control-plane node: node-i-1'),
    });
  });
});

describe('the verdict on the cluster', () => {
  it('suspects the observer when no node is Ready, also when EC2 agrees that all are dead', () => {
    const partitioned = [1, 2, 3].map((one) => ({ id: `i-${one}`, node: silentNode }));
    expect(decide(admitted(), factsOf(partitioned))).toMatchObject({ code: 'observer-suspected' });
    const dead = [1, 2, 3].map((one) => deadNode(`i-${one}`));
    expect(decide(admitted(), factsOf(dead))).toMatchObject({ code: 'observer-suspected' });
  });

  it('tells a zone outage from single failures', () => {
    const zone = [deadNode('i-1'), deadNode('i-2'), ...livingNodes(8)];
    expect(proceed(factsOf(zone)).reason).toContain('zone-outage');
    const single = [deadNode('i-1'), { id: 'i-2' }, ...livingNodes(8)];
    expect(proceed(factsOf(single)).reason).toContain('isolated');
  });

  it('asks for an approval beyond the share of dead nodes', () => {
    const facts = factsOf([deadNode('i-1'), deadNode('i-2'), ...livingNodes(4)]);
    const asked = (input: Parameters<typeof admitted>[0]) => proceed(facts, input).draft.approvalBecause;
    expect(asked({})).toBe('mass failure: 33% of the nodes are dead; approval is required above 20%');
    expect(asked({ maxUnhealthyPercent: 50 })).toBeUndefined();
    expect(proceed(facts).draft.preconditions.filter(({ met }) => !met)).toEqual([]);
  });

  it('asks for no approval if Auto Scaling has already replaced the dead nodes', () => {
    const facts = factsOf([deadNode('i-1'), deadNode('i-2'), ...livingNodes(4)]);
    const isDead = (id: string) => id === 'i-1' || id === 'i-2';
    const groups = facts.cloud.groups.map((one) => ({
      ...one,
      memberIds: one.memberIds.filter((id) => !isDead(id)),
      endingIds: ['i-1', 'i-2'],
    }));
    const { draft, work } = proceed({ ...facts, cloud: { ...facts.cloud, groups } });
    expect(work.waves[0]?.nodes).toHaveLength(2);
    expect(draft.approvalBecause).toBeUndefined();
  });

  it.each([
    ['launch-suspended', { suspended: ['Terminate'] }],
    ['scope-held', { heldBy: 'another-run' }],
  ] as const)('refuses with %s for %o', (code, group) => {
    expect(decide(admitted(), factsOf([deadNode('i-1'), ...livingNodes(5)], group))).toMatchObject({ code });
  });

  it.each([
    [{ suspended: ['Launch'] }, 'Launch process is suspended'],
    [{ refresh: 'refresh-1' }, 'refresh-1'],
    [{ busyNodeGroup: { name: 'workers', status: 'UPDATING' } }, 'UPDATING'],
  ] as const)('terminates a dead node without resizing a group with %j', (group, reason) => {
    const { work, draft } = proceed(factsOf([deadNode('i-1'), ...livingNodes(5)], group));
    expect(work).toMatchObject({ groups: [], waves: [{ keepsSize: true, nodes: [{ instanceId: 'i-1' }] }] });
    expect(draft.warnings).toContainEqual(expect.stringContaining(reason));
    expect(draft.preconditions.filter(({ met }) => !met)).toEqual([]);
  });

  it('replaces an instance that never joined only with approval, and never together with a dead node', () => {
    const group = { unjoined: [{ instanceId: 'i-9', zone: 'us-east-1b' }] };
    const { work, draft } = proceed(factsOf(livingNodes(5), group));
    expect(work.waves).toMatchObject([{ keepsSize: true, nodes: [{ instanceId: 'i-9' }] }]);
    expect(draft.approvalBecause).toContain('i-9 has no Node');
    const beside = proceed(factsOf([deadNode('i-1'), ...livingNodes(5)], group));
    expect(beside.work.waves).toMatchObject([{ nodes: [{ instanceId: 'i-1' }] }]);
  });

  it.each([
    ['runs', {}, {}, true],
    ['is stopped', { state: 'stopped' }, {}, true],
    ['is in Standby', {}, { leftAlone: [{ instanceId: 'i-9', lifecycle: 'Standby' }] }, false],
    ['has an unknown state', { state: 'unknown' }, {}, false],
  ])('an instance that %s, and whose deleted Node has volumes attached', (_state, machine, group, isReplaced) => {
    const facts = factsOf([{ id: 'i-9', machine }, ...livingNodes(5)], group);
    const nodes = facts.cluster.nodes.slice(1);
    const cluster = { ...facts.cluster, nodes, deleted: [{ node: 'node-i-9', instanceId: 'i-9' }] };
    const replaced = {
      work: { waves: [{ keepsSize: true, nodes: [{ node: 'node-i-9', instanceId: 'i-9' }] }] },
      draft: { approvalBecause: expect.stringContaining('i-9 has no Node') },
    };
    expect(decide(admitted(), { ...facts, cluster })).toMatchObject(isReplaced ? replaced : { kind: 'refuse' });
  });

  it('drains no live node while an instance refresh is in progress', () => {
    const { draft } = proceed(factsOf(livingNodes(5), { refresh: 'refresh-1' }), { drainNodes: ['node-i-b0'] });
    expect(draft.preconditions.find(({ met }) => !met)).toMatchObject({
      blocking: true,
      detail: expect.stringContaining('refresh-1'),
    });
  });
});

describe('the plan', () => {
  it('takes the zones in turn and asks for as much capacity as a wave retires', () => {
    const sketches = [
      ...['i-1', 'i-2', 'i-3'].map((id) => deadNode(id, 'us-east-1a')),
      ...['i-4', 'i-5'].map((id) => deadNode(id, 'us-east-1b')),
      { id: 'i-6', zone: 'us-east-1a' },
      { id: 'i-7', zone: 'us-east-1b' },
    ];
    const { waves } = proceed(factsOf(sketches), { maxParallel: 2, maxUnhealthyPercent: 100 }).work;
    expect(waves.map(({ nodes }) => nodes.map(({ instanceId }) => instanceId))).toEqual([
      ['i-1', 'i-4'],
      ['i-2', 'i-5'],
      ['i-3'],
    ]);
    expect(waves.map(({ groups }) => groups)).toEqual([
      [
        { name: 'workers-a', desired: 5, ready: 2 },
        { name: 'workers-b', desired: 4, ready: 2 },
      ],
      [
        { name: 'workers-a', desired: 5, ready: 3 },
        { name: 'workers-b', desired: 4, ready: 3 },
      ],
      [{ name: 'workers-a', desired: 5, ready: 4 }],
    ]);
  });

  it('ends a wave where its nodes hold as many pods as may start at once, a single node excepted', () => {
    const sketches = ['i-1', 'i-2', 'i-3'].map((id) => ({ ...deadNode(id), node: { ...silentNode, pods: 60 } }));
    const full = { ...deadNode('i-4'), node: { ...silentNode, pods: 110 } };
    const { waves } = proceed(factsOf([...sketches, full, ...livingNodes(8)]), {
      maxPodsPerWave: 120,
      maxUnhealthyPercent: 100,
    }).work;
    expect(waves.map(({ nodes }) => nodes.map(({ instanceId }) => instanceId))).toEqual([
      ['i-1', 'i-2'],
      ['i-3'],
      ['i-4'],
    ]);
  });

  it('judges a fleet whose well nodes are told by id alone as it does one that is told in full', () => {
    const full = factsOf([deadNode('i-1'), ...livingNodes(8)]);
    const { nodes } = full.cluster;
    const short: NodeFacts = {
      quota: null,
      cluster: {
        ...full.cluster,
        nodes: nodes.filter(({ ready }) => ready !== 'True'),
        ready: nodes.flatMap(({ ready, instanceId, zone }) => (ready === 'True' ? [[instanceId, zone] as const] : [])),
      },
      cloud: { ...full.cloud, machines: full.cloud.machines.filter(({ state }) => state !== 'running'), well: 8 },
    };
    expect(decide(admitted(), short)).toEqual(decide(admitted(), full));
  });

  it('drains named living nodes after the dead ones are replaced, with their capacity on top', () => {
    const { work, draft } = proceed(factsOf([deadNode('i-1', 'us-east-1b'), ...livingNodes(8)]), {
      drainNodes: ['node-i-b0'],
    });
    expect(work.waves.map(({ kind, groups }) => [kind, groups])).toEqual([
      ['dead', [{ name: 'workers-b', desired: 10, ready: 9 }]],
      ['drained', [{ name: 'workers-b', desired: 10, ready: 10 }]],
    ]);
    expect(draft.summary).toBe('Terminate and replace 1 dead and 1 live nodes in 2 waves');
  });

  it.each([
    ['node-unknown', {}, 'node-x'],
    ['node-not-drainable', { controlPlane: true }, 'node-i-1'],
  ] as const)('refuses with %s to drain %o, %s', (code, node, name) => {
    const facts = factsOf([{ id: 'i-1', node }, deadNode('i-2'), ...livingNodes(5)]);
    const unknown = name === 'node-x' ? ['node-x'] : [];
    const asked = { ...facts, cluster: { ...facts.cluster, unknown } };
    expect(decide(admitted({ drainNodes: [name] }), asked)).toMatchObject({ code });
  });

  it('only adds nodes where none is dead and more are asked for', () => {
    const { work, draft } = proceed(factsOf(livingNodes(3)), { desiredCapacity: 5 });
    expect(work.waves).toEqual([]);
    expect(draft.summary).toBe('Add nodes: workers-b from 3 to 5');
  });

  it('takes no capacity away', () => {
    expect(decide(admitted({ desiredCapacity: 2 }), factsOf(livingNodes(3)))).toMatchObject({
      code: 'capacity-below-present',
    });
  });

  it('is the same for equal facts, whatever the order of the lists', () => {
    const sketches = [deadNode('i-1'), deadNode('i-2'), ...livingNodes(10)];
    expect(proceed(factsOf(sketches.toReversed())).work).toEqual(proceed(factsOf(sketches)).work);
  });
});

describe('an option without effect', () => {
  it('is a warning in the plan, unlike one that applies', () => {
    const verdict = decide(
      admitted({ drainTimeoutSeconds: 30, maxParallel: 2 }),
      factsOf([deadNode('i-1'), ...livingNodes(5)]),
    );
    expect(verdict.kind === 'proceed' && verdict.draft.warnings.filter((line) => line.includes('no effect'))).toEqual([
      '`drainTimeoutSeconds` has no effect: no node is drained',
    ]);
  });

  it('is named in the result when there is nothing to do', () => {
    const input = { autoScalingGroups: ['workers-b'], desiredCapacity: 5 };
    expect(decide(admitted(input), factsOf(livingNodes(5)))).toMatchObject({
      kind: 'nothing-to-do',
      message: expect.stringContaining('`desiredCapacity` has no effect'),
    });
  });
});

describe('a node whose kubelet hangs', () => {
  const hung = (count: number) =>
    Array.from({ length: count }, (_, index) => ({ id: `i-h${index}`, zone: 'us-east-1b', node: silentNode }));
  const listHung = ({ work }) =>
    work.waves.flatMap(({ nodes }) => nodes.filter((one) => one.isHung).map((one) => one.node));

  it.each([
    ['one of six', hung(1), 5, {}, ['node-i-h0']],
    ['two of thirty', hung(2), 28, {}, ['node-i-h0', 'node-i-h1']],
    ['the named one of three', hung(3), 5, { drainNodes: ['node-i-h1'] }, ['node-i-h1']],
    [
      'a named one next to a dead node',
      [...hung(1), deadNode('i-1')],
      20,
      { drainNodes: ['node-i-h0'] },
      ['node-i-h0'],
    ],
  ])('is terminated after an approval: %s', (_what, nodes, living, input, expected) => {
    const verdict = proceed(factsOf([...nodes, ...livingNodes(living)]), input);
    expect(listHung(verdict)).toEqual(expected);
    expect(verdict.draft.approvalBecause).toContain('does not respond');
  });

  it.each([
    [{}, 'nodes-partitioned'],
    [{ drainNodes: ['node-i-h0', 'node-i-h1'] }, 'node-not-drainable'],
  ])('is taken for a network partition if two of six are silent, with %j', (input, code) => {
    expect(decide(admitted(input), factsOf([...hung(2), ...livingNodes(4)]))).toMatchObject({ kind: 'refuse', code });
  });

  it('does not delay the replacement of a dead node', () => {
    const verdict = proceed(factsOf([...hung(1), deadNode('i-1'), ...livingNodes(20)]));
    expect([listHung(verdict), verdict.draft.approvalBecause]).toEqual([[], undefined]);
  });
});
