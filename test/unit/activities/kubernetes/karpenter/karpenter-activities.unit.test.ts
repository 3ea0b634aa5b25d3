import { describe, expect, it } from 'vitest';
import type { Machine } from '../../../../../activities/aws/autoscaling/contract.ts';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { karpenterKinds, type Node, outOfService } from '../../../../../activities/kubernetes/api/node-objects.ts';
import {
  createKarpenterActivities,
  pauseBudget,
  pausedByAnnotation,
} from '../../../../../activities/kubernetes/karpenter/activities.ts';
import { createNodeActivities } from '../../../../../activities/kubernetes/nodes/activities.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';
import { FakeFleet } from '../../../../worlds/nodes/fake-fleet.ts';
import { addKarpenter, poolBudgets, readBudgets } from '../../../../worlds/nodes/fake-karpenter.ts';

const pool = { name: 'default' };
const pause = { cluster: 'prod', recoveryId: 'r-1', nodePools: ['default'] };
const resume = { cluster: 'prod', recoveryId: 'r-1' };
const deleting = { metadata: { deletionTimestamp: '2026-01-01T00:00:00Z' } };
const shifted = { spec: { taints: [{ key: 'eks-arc-zonal-shift/impaired-zone', effect: 'NoSchedule' }] } };

async function setUp() {
  const fleet = new FakeFleet({ nodes: 3, dead: 1 });
  const { kubernetes, region } = fleet;
  const nodes = await addKarpenter(fleet);
  const pace = new TestPace();
  const dependencies = { clusters: kubernetes.clusters, regions: { region: () => region }, pace };
  const dead = nodes[0] ?? expect.unreachable('no node is dead');
  return {
    ...{ fleet, kubernetes, region, pace, dead },
    ...createKarpenterActivities(dependencies),
    readNodes: () => createNodeActivities(dependencies).readNodes({ cluster: 'prod', named: [] }),
    input: { cluster: 'prod', region: 'us-east-1', nodes },
    claim: { name: dead.nodeClaim },
    setBudgets: (budgets: readonly object[]) =>
      kubernetes.edit(karpenterKinds.nodePool, pool, { spec: { disruption: { budgets } } }),
  };
}

describe('the pause of consolidation', () => {
  it('adds one budget however often it is retried, and removes it with its annotation', async () => {
    const { fleet, kubernetes, pauseDisruption, resumeDisruption } = await setUp();
    await pauseDisruption(pause);
    await pauseDisruption(pause);
    expect(await readBudgets(fleet)).toEqual([...poolBudgets, pauseBudget]);
    await resumeDisruption(resume);
    await resumeDisruption(resume);
    expect(await readBudgets(fleet)).toEqual(poolBudgets);
    expect((await kubernetes.read(karpenterKinds.nodePool, pool))?.metadata.annotations).toEqual({});
  });

  it.each([
    ['edits another budget', [{ nodes: '5' }, pauseBudget], [{ nodes: '5' }]],
    ['adds a freeze of its own', [pauseBudget, { nodes: '0' }], [{ nodes: '0' }]],
    ['replaces the list with a freeze', [{ nodes: '0' }], [{ nodes: '0' }]],
  ])('keeps the change when another controller %s', async (_title, meanwhile, after) => {
    const { fleet, setBudgets, pauseDisruption, resumeDisruption } = await setUp();
    await pauseDisruption(pause);
    setBudgets(meanwhile);
    await resumeDisruption(resume);
    expect(await readBudgets(fleet)).toEqual(after);
  });

  it('keeps an identical budget of the user, and removes the leftover of a terminated recovery', async () => {
    const { fleet, kubernetes, setBudgets, pauseDisruption, resumeDisruption } = await setUp();
    const pauseAndResume = async () => {
      await pauseDisruption(pause);
      await resumeDisruption(resume);
      return readBudgets(fleet);
    };
    setBudgets([...poolBudgets, pauseBudget]);
    expect(await pauseAndResume()).toEqual([...poolBudgets, pauseBudget]);
    kubernetes.edit(karpenterKinds.nodePool, pool, { metadata: { annotations: { [pausedByAnnotation]: 'r-0' } } });
    expect(await pauseAndResume()).toEqual(poolBudgets);
  });

  it('fails if it is denied, except on a NodePool of EKS Auto Mode', async () => {
    const { kubernetes, pauseDisruption } = await setUp();
    kubernetes.patch = () => Promise.reject(new RekindleError('forbidden', 'denied'));
    await expect(pauseDisruption(pause)).rejects.toMatchObject({ code: 'forbidden' });
    const template = { spec: { nodeClassRef: { group: 'eks.amazonaws.com' } } };
    kubernetes.edit(karpenterKinds.nodePool, pool, { spec: { template } });
    expect(await pauseDisruption(pause)).toBe('default: not paused (denied)');
  });
});

describe('a NodeClaim', () => {
  it.each<[string, Partial<Machine>, string]>([
    ['runs again', { state: 'running', checks: 'ok' }, 'machine-alive'],
    ['is not reported by EC2', { state: 'unknown' }, 'instance-state-unknown'],
  ])('is not deleted if its instance %s', async (_title, machine, code) => {
    const { kubernetes, region, dead, input, deleteNodeClaims } = await setUp();
    region.edit(dead.instanceId, machine);
    await expect(deleteNodeClaims(input)).rejects.toMatchObject({ code });
    expect(kubernetes.effects).toEqual([]);
  });

  it('is not deleted if another one has taken its name', async () => {
    const { kubernetes, claim, input, deleteNodeClaims } = await setUp();
    kubernetes.add(karpenterKinds.nodeClaim, { metadata: claim });
    await deleteNodeClaims(input);
    expect(kubernetes.effects).toEqual([]);
  });

  it('of an impaired instance gets a drain deadline, and its node is fenced only once the instance has stopped', async () => {
    const { kubernetes, region, dead, claim, input, deleteNodeClaims, waitNodeClaimsRemoved } = await setUp();
    const waitAndListTaints = async () => {
      await waitNodeClaimsRemoved({ ...input, recoveryId: 'r-1', workflowId: 'w', limitSeconds: 0 });
      return (await kubernetes.read<Node>(kinds.node, { name: dead.node }))?.spec.taints ?? [];
    };
    region.edit(dead.instanceId, { state: 'running', checks: 'impaired' });
    kubernetes.edit(karpenterKinds.nodeClaim, claim, deleting);
    await deleteNodeClaims(input);
    await deleteNodeClaims(input);
    expect(kubernetes.effects).toEqual([expect.stringContaining('nodeclaim-termination-timestamp')]);
    expect(await waitAndListTaints()).toEqual([]);
    region.edit(dead.instanceId, { state: 'terminated' });
    expect(await waitAndListTaints()).toEqual([outOfService]);
  });

  it.each([
    ['Karpenter has not reacted', {}, 600],
    ['active zonal shift', { ...deleting, ...shifted }, 60],
    ['not terminated yet', deleting, 600],
  ])('that remains is reported as "%s"', async (cause, nodeChange, seconds) => {
    const { kubernetes, dead, claim, input, pace, waitNodeClaimsRemoved } = await setUp();
    kubernetes.edit(karpenterKinds.nodeClaim, claim, deleting);
    kubernetes.edit(kinds.node, { name: dead.node }, nodeChange);
    const began = pace.now();
    const remaining = await waitNodeClaimsRemoved({ ...input, recoveryId: 'r-1', workflowId: 'w', limitSeconds: 600 });
    expect(remaining).toMatchObject({ names: [claim.name], detail: expect.stringContaining(cause) });
    expect(Math.round((pace.now() - began) / 60_000)).toBe(seconds / 60);
  });

  it('is matched to its node by provider ID, and is absent without the permission to list it', async () => {
    const { kubernetes, dead, readNodes } = await setUp();
    const nodeClaim = { name: dead.nodeClaim, uid: dead.nodeClaimUid, phase: 'initialized' };
    expect(await readNodes()).toMatchObject({ nodePools: ['default'], nodes: [{ nodeClaim }] });
    const list = kubernetes.list.bind(kubernetes);
    kubernetes.list = (kind, selection) =>
      kind.plural === 'nodeclaims' ? Promise.reject(new RekindleError('forbidden', 'denied')) : list(kind, selection);
    const [node] = (await readNodes()).nodes;
    expect([node?.computeType, node?.nodeClaim]).toEqual(['karpenter', undefined]);
  });
});
