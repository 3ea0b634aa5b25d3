import { describe, expect, it } from 'vitest';
import type { NodeClaimView } from '../../../../../activities/kubernetes/nodes/contract.ts';
import { readOnlyContext } from '../../../../../workflows/engine/scenario.ts';
import type { NodeReplacementInput } from '../../../../../workflows/scenarios/node-replacement/contract.ts';
import { decide } from '../../../../../workflows/scenarios/node-replacement/decide.ts';
import type { NodeFacts } from '../../../../../workflows/scenarios/node-replacement/model.ts';
import { scenario } from '../../../../../workflows/scenarios/node-replacement/workflow.ts';
import { runSettings } from '../../../../worlds/run-settings.ts';
import { admittedOf, deadNode, factsOf, livingNodes, type NodeSketch, silentNode } from './facts-of.ts';

const noGroup = 'none';

function karpenter(sketch: NodeSketch, phase: NodeClaimView['phase'] = 'initialized'): NodeSketch {
  const nodeClaim = { name: `claim-${sketch.id}`, uid: `claim-uid-${sketch.id}`, phase };
  const node = { ...sketch.node, computeType: 'karpenter', nodeClaim } as const;
  return { ...sketch, group: noGroup, node, machine: { ...sketch.machine, group: null } };
}

function outsideEc2(computeType: 'fargate' | 'hybrid', node: NodeSketch['node'] = {}): NodeSketch {
  return { id: computeType, group: noGroup, node: { ...node, computeType, instanceId: null } };
}

function createFacts(sketches: readonly NodeSketch[]): NodeFacts {
  const { cluster, cloud, quota } = factsOf(sketches);
  return {
    cluster: { ...cluster, nodePools: ['default'], repairers: ['Karpenter NodePool default'] },
    cloud: { ...cloud, groups: cloud.groups.filter(({ name }) => name !== noGroup) },
    quota,
  };
}

function plan(facts: NodeFacts, input: Partial<NodeReplacementInput> = {}) {
  const verdict = decide(admittedOf({ ...input, dryRun: false, approval: input.approval ?? 'automatic' }), facts);
  return verdict.kind === 'proceed' ? verdict : expect.unreachable(JSON.stringify(verdict));
}

const healthy = livingNodes(4).map((sketch) => karpenter(sketch));

describe('a cluster without Auto Scaling groups', () => {
  const starting = { id: 'i-1', node: { ready: 'False', sinceSeconds: 20 } } as const;

  it.each<[string, readonly NodeSketch[]]>([
    ['Karpenter nodes', healthy],
    ['only Fargate and hybrid nodes', [outsideEc2('fargate'), outsideEc2('hybrid')]],
    ['a node that Karpenter is launching', [...healthy, karpenter(starting, 'launching')]],
    [
      'a node that Karpenter is terminating',
      [...healthy, karpenter({ id: 'i-1', node: silentNode, machine: { state: 'shutting-down' } }, 'deleting')],
    ],
    ['a NodePool that is scaled to zero', []],
  ])('is healthy with %s', (_title, sketches) => {
    expect(decide(admittedOf(), createFacts(sketches))).toMatchObject({ kind: 'nothing-to-do' });
  });

  it.each<[string, NodeSketch, string, string]>([
    ['a Fargate node is down', outsideEc2('fargate', silentNode), 'nodes-unhealthy', 'kubectl delete pod'],
    ['a hybrid node is down', outsideEc2('hybrid', silentNode), 'nodes-unhealthy', 'power it off'],
    [
      'EC2 does not report an instance',
      karpenter({ id: 'i-1', node: silentNode, machine: { state: 'unknown' } }),
      'nodes-settling',
      'AWS Health',
    ],
    [
      'a launched node never becomes Ready',
      karpenter({ id: 'i-1', node: { ready: 'False', sinceSeconds: 900 } }, 'launching'),
      'nodes-unhealthy',
      'kubectl delete node',
    ],
    [
      'a dead Karpenter node has no NodeClaim',
      {
        id: 'i-1',
        group: noGroup,
        node: { ...silentNode, computeType: 'karpenter' },
        machine: { state: 'stopped', group: null },
      },
      'nodes-unhealthy',
      'deploy/rbac',
    ],
  ])('is refused with advice if %s', (_title, sketch, code, advice) => {
    const verdict = decide(admittedOf(), createFacts([...healthy, sketch]));
    expect(verdict).toMatchObject({ kind: 'refuse', code, message: expect.stringContaining(advice) });
  });

  it('is not healthy without any node or NodePool', () => {
    expect(decide(admittedOf(), factsOf([]))).toMatchObject({ code: 'nodes-unhealthy' });
  });
});

describe('dead Karpenter nodes', () => {
  const dead = [karpenter(deadNode('i-1')), karpenter(deadNode('i-2'))];

  it('include one whose kubelet hangs, after an approval', () => {
    const { work, draft } = plan(createFacts([karpenter({ id: 'i-1', node: silentNode }), ...healthy]));
    expect(work.karpenter?.waves).toMatchObject([[{ node: 'node-i-1', isHung: true }]]);
    expect(draft.approvalBecause).toContain('does not respond');
  });

  it('above 20 % are replaced after an approval', () => {
    const facts = createFacts([...dead, ...healthy]);
    expect(plan(facts).draft.approvalBecause).toContain('33%');
    expect(plan(facts).draft.warnings.join()).not.toContain('pause it');
  });

  it('are replaced when all of them are dead only if a Fargate node shows that heartbeats arrive', () => {
    expect(decide(admittedOf(), createFacts(dead))).toMatchObject({ code: 'observer-suspected' });
    expect(plan(createFacts([...dead, outsideEc2('fargate')])).work.karpenter?.waves.flat()).toHaveLength(2);
  });

  it("come after a group's nodes, and the node of Karpenter's own pod comes first", () => {
    const controller = { kind: 'Deployment', namespace: 'kube-system', name: 'karpenter', pods: ['karpenter-1'] };
    const workloads = [{ node: 'node-i-2', workloads: [controller], pinnedPods: [], unmanagedPods: [] }];
    const { work, draft } = plan({ ...createFacts([...dead, deadNode('i-3'), ...healthy]), workloads });
    expect(work.karpenter?.waves).toMatchObject([[{ nodeClaim: 'claim-i-2' }], [{ nodeClaim: 'claim-i-1' }]]);
    expect(draft.warnings.join()).toContain('kube-system/karpenter has a pod on a dead node');
    const context = { ...readOnlyContext, recoveryId: 'r-1', workflowId: 'w', settings: runSettings, report: () => {} };
    expect(scenario.steps(work, { grown: false }, context).map(({ id }) => id)).toEqual([
      ...['hold-groups', 'pause-consolidation', 'launch-1', 'fence-1', 'retire-1', 'empty-1'],
      ...['fence-karpenter-1', 'save-nodeclaims-1', 'delete-nodeclaims-1'],
      ...['fence-karpenter-2', 'save-nodeclaims-2', 'delete-nodeclaims-2'],
      ...['wait-nodeclaims', 'wait-karpenter-pods'],
    ]);
  });

  it('are left alone by a run that names its groups', () => {
    const facts = createFacts([...dead, deadNode('i-3'), ...healthy]);
    expect(plan(facts, { autoScalingGroups: ['workers-a'] }).work.karpenter).toBeUndefined();
  });
});
