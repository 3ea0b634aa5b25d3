import { describe, expect, it } from 'vitest';
import { detectImpairedZones } from '../../../../../activities/kubernetes/lost-volumes/impaired-zones.ts';
import { checkZone } from '../../../../../contracts/zone-health.ts';

const working = { nodes: 30, readyNodes: 30, state: 'available', isShifted: false };

it.each([
  ['omitted instances, before Kubernetes has noticed', { omitsInstances: true }, 'impaired'],
  ['one missing volume', { volumes: { used: 1, omitted: 1 } }, 'working'],
  ['most volumes missing', { volumes: { used: 5, omitted: 4 } }, 'impaired'],
  ['an announced impairment with a NotReady node', { state: 'impaired', readyNodes: 29 }, 'impaired'],
  ['an announced impairment with only volumes left', { state: 'unavailable', nodes: 0, readyNodes: 0 }, 'impaired'],
  ['a shift without a Ready node', { isShifted: true, readyNodes: 0 }, 'impaired'],
  ['an announced impairment that spares the cluster', { state: 'impaired' }, 'degraded'],
  ['a shift of working nodes', { isShifted: true }, 'degraded'],
  ['dead nodes whose instances EC2 reports', { readyNodes: 0 }, 'degraded'],
  ['dead nodes without permission to query EC2', { readyNodes: 0, state: null }, 'degraded'],
  ['one NotReady node of 30', { readyNodes: 29 }, 'working'],
  ['one NotReady node of 2', { nodes: 2, readyNodes: 1 }, 'working'],
])('a zone with %s', (_what, changes, state) => {
  expect(checkZone({ ...working, ...changes }).state).toBe(state);
});

describe('the zones that a cluster recovery evacuates', () => {
  const label = 'topology.kubernetes.io/zone';
  const node = (zone: string) => ({
    metadata: { name: zone, labels: { [label]: zone } },
    spec: { providerID: `aws:///${zone}/i-${zone.at(-1)}` },
    status: { conditions: [{ type: 'Ready', status: 'True' }] },
  });
  const objects = {
    claims: [{ metadata: { namespace: 'shop', name: 'data' }, spec: { volumeName: 'pv' } }],
    volumes: [
      {
        metadata: { name: 'pv', labels: { [label]: 'us-east-1c' } },
        spec: { csi: { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-0123456789abcdef0' } },
      },
    ],
  };
  const pod = (ageSeconds: number) => ({
    metadata: { namespace: 'shop', name: 'db-0', creationTimestamp: new Date(1e12 - ageSeconds * 1000).toISOString() },
    spec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
  });
  const group = (zoneMemberIds: string[]) => ({
    zones: ['us-east-1c'],
    desired: 2,
    memberIds: zoneMemberIds,
    zoneMemberIds,
  });
  const detect = async (pendingPods, groups, state = 'running') => {
    const machines = { machines: async (ids) => ids.map((instanceId) => ({ instanceId, state })) };
    const sources = { machines, pendingPods, readGroups: async () => groups, now: 1e12 };
    const status = { zones: [], zonalShift: { kind: 'not-eks' } };
    const { zones } = await detectImpairedZones([node('us-east-1a'), node('us-east-1b')], objects, status, sources);
    return zones.map(({ zone }) => zone);
  };

  it.each([
    ['its group cannot launch a node for a waiting pod', [pod(10)], [group([])], ['us-east-1c']],
    ['an instance is launching there', [pod(900)], [group(['i-1'])], []],
    ['Karpenter may still launch a node', [pod(10)], [], []],
    ['Karpenter has launched none for two minutes', [pod(130)], [], ['us-east-1c']],
    ['a full group has its instances elsewhere', [pod(10)], [{ ...group([]), memberIds: ['i-1', 'i-2'] }], []],
    ['no pod needs its volumes', [], [group([])], []],
  ])('a zone without nodes, if %s', async (_what, pods, groups, expected) => {
    expect(await detect(pods, groups)).toEqual(expected);
  });

  it('may later include a zone whose only node is dead', async () => {
    const dead = { ...node('us-east-1c'), status: { conditions: [{ type: 'Ready', status: 'Unknown' }] } };
    const machines = { machines: async (ids) => ids.map((instanceId) => ({ instanceId, state: 'stopped' })) };
    const sources = { machines, pendingPods: [], readGroups: async () => [], now: 1e12 };
    const status = { zones: [], zonalShift: { kind: 'not-eks' } };
    const found = await detectImpairedZones([node('us-east-1a'), dead], objects, status, sources);
    expect(found).toMatchObject({ zones: [], atRisk: ['us-east-1c'] });
  });

  it('include none when EC2 omits the instances of every zone', async () => {
    expect(await detect([], [], 'unknown')).toEqual([]);
  });
});
