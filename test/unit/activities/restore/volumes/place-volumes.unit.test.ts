import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { placeVolumes } from '../../../../../activities/restore/volumes/place-volumes.ts';
import { FakeWorld } from '../../../../worlds/histories/fake-world.ts';
import { runHistory } from '../../../../worlds/histories/oracle.ts';

beforeAll(() => void vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2026-01-01T00:00:00.250Z') }));
afterAll(() => void vi.useRealTimers());

const key = 'topology.kubernetes.io/zone';

it.each([
  ['a rollback', true, (world) => world.rollBack('namespace-restore', world.now())],
  ['the loss of the namespace', true, (world) => world.survive('lose-namespace')],
  ['the loss of one PVC, although the zone is back', false, (world) => world.loseWal('namespace-restore', 'bound')],
])('keeps the volumes of a pod out of the evacuated zone after %s', async (_title, isFenced, recover) => {
  const world = await FakeWorld.create({ hasWal: true });
  const { prod } = world.clusters;
  await runHistory(world, [{ kind: 'evacuate' }]);
  prod.edit(kinds.node, { name: 'us-east-1a' }, { spec: { unschedulable: isFenced } });

  expect((await recover(world)).status).toBe('recovered');

  const bound = (await prod.list(kinds.volume)).filter(({ status }) => status.phase === 'Bound');
  const zones = bound.flatMap(({ spec }) => [
    world.ec2.volumes.get(spec.csi.volumeHandle).zone,
    ...spec.nodeAffinity.required.nodeSelectorTerms[0].matchExpressions[0].values,
  ]);
  expect(zones).toEqual(Array(4).fill('us-east-1b'));
});

const apart = { labelSelector: { matchLabels: { app: 'db' } }, topologyKey: key };
const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] } };

it.each([
  ['keeps replicas apart', ['a', 'b'], { affinity }, { 'shop/data-0': 'c' }],
  ['moves two replicas to different zones', ['a', 'x'], { affinity }, { 'shop/data-0': 'b', 'shop/data-1': 'c' }],
  ['leaves a replica for which no zone is free', ['a', 'b', 'c'], { affinity }, {}],
  ['leaves a pod that is pinned to its zone', ['a'], { nodeSelector: { [key]: 'a' } }, {}],
])('%s if only the zones b and c have nodes', (_title, zones, constraints, expected) => {
  const status = { conditions: [{ type: 'Ready', status: 'True' }] };
  const nodes = ['b', 'c'].map((name) => ({ metadata: { name, labels: { [key]: name } }, spec: {}, status }));
  const planned = zones.map((zone, index) => {
    const nodeSelectorTerms = [{ matchExpressions: [{ key, operator: 'In', values: [zone] }] }];
    const saved = {
      claim: { metadata: { namespace: 'shop', name: `data-${index}` } },
      volume: { metadata: {}, spec: { nodeAffinity: { required: { nodeSelectorTerms } } } },
    };
    return { claim: `shop/data-${index}`, saved, current: null, data: { source: 'snapshot' } };
  });
  const pods = zones.map((_zone, index) => ({
    ...{ resource: 'pods', namespace: 'shop' },
    object: {
      metadata: { namespace: 'shop', name: `db-${index}`, labels: { app: 'db' } },
      spec: { ...constraints, volumes: [{ persistentVolumeClaim: { claimName: `data-${index}` } }] },
    },
  }));
  const changes = placeVolumes(planned, pods, { nodes, volumes: new Map() });
  expect(Object.fromEntries([...changes].map(([pvc, { zone }]) => [pvc, zone]))).toEqual(expected);
});
