/** Which dead nodes are fenced without being replaced, and what the plan and the verification say about them. */
import { describe, expect, it } from 'vitest';
import type { Machine } from '../../../../../activities/aws/autoscaling/contract.ts';
import type { NodeView, NodeWorkloads, WorkloadStatus } from '../../../../../activities/kubernetes/nodes/contract.ts';
import { readOnlyContext, type ScenarioContext } from '../../../../../workflows/engine/scenario.ts';
import type { NodeReplacementInput } from '../../../../../workflows/scenarios/node-replacement/contract.ts';
import { decide } from '../../../../../workflows/scenarios/node-replacement/decide.ts';
import { checkRescheduled } from '../../../../../workflows/scenarios/node-replacement/fence-steps.ts';
import type { NodeFacts } from '../../../../../workflows/scenarios/node-replacement/model.ts';
import { scenario } from '../../../../../workflows/scenarios/node-replacement/workflow.ts';
import { runSettings } from '../../../../worlds/run-settings.ts';
import { admittedOf, deadNode, factsOf, livingNodes, type NodeSketch, silentNode } from './facts-of.ts';

interface Case {
  readonly node?: Partial<NodeView>;
  readonly machine?: Partial<Machine>;
  readonly held?: Partial<NodeWorkloads>;
  /** Auto Scaling groups of the inventory; default none. The dead node is a member of `masters`. */
  readonly groups?: readonly string[];
  readonly others?: readonly NodeSketch[];
  readonly input?: Partial<Pick<NodeReplacementInput, 'autoScalingGroups' | 'drainNodes'>>;
}

const context: ScenarioContext = {
  ...readOnlyContext,
  recoveryId: 'r',
  workflowId: 'w',
  settings: runSettings,
  report: () => {},
};

/** Three nodes. `node-i-1` is a stopped control-plane node with one StatefulSet pod unless the case says otherwise. */
function decideCase({ node, machine, held, groups = [], others = livingNodes(2), input }: Case) {
  const all = factsOf([
    {
      id: 'i-1',
      group: 'masters',
      node: { ...silentNode, controlPlane: true, ...node },
      machine: { state: 'stopped', checks: 'unknown', ...machine },
    },
    ...others,
  ]);
  const workloads = [{ kind: 'StatefulSet', namespace: 'shop', name: 'db', pods: ['db-0'] }];
  const facts: NodeFacts = {
    ...all,
    cloud: { ...all.cloud, groups: all.cloud.groups.filter(({ name }) => groups.includes(name)) },
    workloads: [{ node: 'node-i-1', workloads, pinnedPods: [], unmanagedPods: [], ...held }],
  };
  return decide(admittedOf(input), facts);
}

function planCase(testCase: Case) {
  const verdict = decideCase(testCase);
  if (verdict.kind !== 'proceed') throw new Error(`${verdict.code}: ${verdict.message}`);
  return { ...verdict, stepIds: scenario.steps(verdict.work, { grown: false }, context).map(({ id }) => id) };
}

describe('a dead node that is not replaced', () => {
  it.each<[string, Case]>([
    ['a stopped control-plane node in a cluster without groups', {}],
    ['a terminated control-plane node', { machine: { state: 'terminated' } }],
    ['a control-plane node in a group of the inventory', { groups: ['masters'] }],
    ['a control-plane node in a named group', { groups: ['masters'], input: { autoScalingGroups: ['masters'] } }],
    ['a worker in no group of the inventory', { node: { controlPlane: false }, groups: ['workers-b'] }],
    ['a node that only holds a VolumeAttachment', { node: { pods: 0, attachments: 1 } }],
  ])('is fenced, and no group is changed: %s', (_title, testCase) => {
    const { work, draft, stepIds } = planCase(testCase);
    expect(work).toMatchObject({ groups: [], waves: [], fenced: [{ node: 'node-i-1', instanceId: 'i-1' }] });
    expect(stepIds).toEqual(['fence-unreplaced', 'wait-rescheduled']);
    expect(draft.summary).toContain('Node node-i-1 stays down');
    expect(draft.preconditions.filter(({ met }) => !met)).toEqual([]);
  });

  it.each<[string, Case]>([
    ['the instance is impaired', { machine: { state: 'running', checks: 'impaired' } }],
    ['the instance is healthy', { machine: { state: 'running', checks: 'ok' } }],
    ['the instance is still stopping', { machine: { state: 'stopping' } }],
    ['EC2 does not return the instance', { machine: { state: 'missing' } }],
    ['EC2 reports an unknown state', { machine: { state: 'unknown' } }],
    ['the node is still Ready', { node: { ready: 'True' } }],
    ['the kubelet still renews its Lease', { node: { leaseAgeSeconds: 5 } }],
    ['it has only mirror and DaemonSet pods', { held: { workloads: [] } }],
    ['its only pod has no controller', { held: { workloads: [], unmanagedPods: ['shop/debug'] } }],
    ['its only pod tolerates the taint', { held: { pinnedPods: ['shop/db-0'] } }],
  ])('is not fenced when %s', (_title, testCase) => {
    expect(decideCase({ ...testCase, groups: ['workers-b'] })).toMatchObject({ code: 'nodes-unhealthy' });
    expect(decideCase(testCase)).toMatchObject({
      code: 'nodes-unhealthy',
      message: expect.stringContaining('node-i-1'),
    });
  });

  it('has its unlisted group in the next action of a refusal', () => {
    const idle = { node: { controlPlane: false }, held: { workloads: [] }, groups: ['workers-b'] };
    const { kind, nextActions } = decideCase(idle);
    expect(kind).toBe('refuse');
    expect(nextActions).toMatchObject([{ input: { autoScalingGroups: ['masters'] } }]);
  });

  it('is not fenced when the run names other groups', () => {
    const verdict = decideCase({ groups: ['workers-b'], input: { autoScalingGroups: ['workers-b'] } });
    expect(verdict).toMatchObject({ kind: 'nothing-to-do' });
  });

  it('is not fenced when no node is Ready', () => {
    expect(decideCase({ others: [deadNode('i-2'), deadNode('i-3')] })).toMatchObject({ code: 'observer-suspected' });
  });

  it('is fenced after dead workers are replaced and before live workers are drained', () => {
    const { stepIds, draft } = planCase({
      groups: ['workers-a', 'workers-b'],
      others: [deadNode('i-2'), ...livingNodes(8)],
      input: { drainNodes: ['node-i-b0'] },
    });
    expect(stepIds.join(' ')).toBe(
      'hold-groups launch-1 fence-1 retire-1 empty-1 fence-unreplaced launch-2 drain-2 retire-2 wait-rescheduled',
    );
    expect(draft.summary).toMatch(
      /^Terminate and replace 1 dead and 1 live nodes in 2 waves\. Fence node-i-1: force-delete and reschedule 1 pod\./,
    );
  });
});

it.each<[Case, RegExp]>([
  [{}, /control-plane node.*stays down.*start-instances --instance-ids i-1.*etcd-restore/],
  [{ machine: { state: 'terminated' } }, /i-1 is terminated: replace the host/],
  [{ node: { controlPlane: false } }, /add its Auto Scaling group masters to the inventory/],
  [
    { node: { controlPlane: false }, machine: { group: null } },
    /no Auto Scaling group.*replace it and delete the Node/,
  ],
  [{ held: { unmanagedPods: ['shop/debug'] } }, /will not be recreated: shop\/debug/],
])('the plan for %j warns %s', (testCase, warning) => {
  expect(planCase(testCase).draft.warnings).toContainEqual(expect.stringMatching(warning));
});

it.each<[readonly WorkloadStatus['state'][], boolean, string, RegExp]>([
  [['available'], false, 'proved', /Node node-i-1 is still down\. Start its instance/],
  [['available'], true, 'proved', /Node node-i-1 is Ready again/],
  [['available', 'unavailable'], false, 'disproved', /^unavailable; available\. Node node-i-1 is still down/],
  [['pinned'], false, 'disproved', /^pinned/],
])('workloads that are %j on a node with Ready=%s are %s', (states, ready, outcome, detail) => {
  const [fenced] = planCase({}).work.fenced ?? [];
  if (fenced === undefined) throw new Error('no node is fenced');
  const workloads = states.map((state) => ({ state, detail: state }));
  expect(checkRescheduled(fenced, { node: fenced.node, ready, workloads })).toMatchObject({
    outcome,
    detail: expect.stringMatching(detail),
  });
  expect(checkRescheduled(fenced, undefined).outcome).toBe('unknown');
});
