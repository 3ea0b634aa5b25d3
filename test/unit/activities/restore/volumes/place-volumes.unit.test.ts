import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { readModifiers } from '../../../../../activities/restore/transform/modifiers.ts';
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

  const { status, verdict } = await recover(world);
  expect(status).toBe('recovered');
  expect(verdict.draft.preconditions.filter(({ name, met }) => !met && name.includes('zones'))).toEqual([]);

  const bound = (await prod.list(kinds.volume)).filter(({ status }) => status.phase === 'Bound');
  const zones = bound.flatMap(({ spec }) => [
    world.ec2.volumes.get(spec.csi.volumeHandle).zone,
    ...spec.nodeAffinity.required.nodeSelectorTerms[0].matchExpressions[0].values,
  ]);
  expect(zones).toEqual(Array(4).fill('us-east-1b'));
});

const apart = { labelSelector: { matchLabels: { app: 'db' } }, topologyKey: key };
const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] } };

const pinned = { nodeSelector: { [key]: 'a' } };
const metadata = { namespace: 'shop', name: 'db', labels: { app: 'db' } };
const saved = (resource, spec) => ({ resource, namespace: 'shop', object: { metadata, spec } });
const pod = (spec, ...pvcs) =>
  saved('pods', {
    ...spec,
    volumes: pvcs.map((claimName, index) => ({ persistentVolumeClaim: { claimName, readOnly: index > 0 } })),
  });
const statefulSet = (spec) =>
  saved('statefulsets.apps', { template: { metadata, spec }, volumeClaimTemplates: [{ metadata: { name: 'data' } }] });
const [first, second, third] = [0, 1, 2].map((ordinal) => `data-db-${ordinal}`);
const replicas = [first, second, third].map((pvc) => pod({ affinity }, pvc));

function createPv(name, zone) {
  const nodeSelectorTerms = [{ matchExpressions: [{ key, operator: 'In', values: [zone] }] }];
  const spec = { claimRef: { namespace: 'shop', name }, nodeAffinity: { required: { nodeSelectorTerms } } };
  return { metadata: { name }, spec, status: { phase: 'Bound' } };
}

// The zones of the restored PVCs in the backup, those of the PVCs that are not selected, and the new ones.
it.each([
  ['keeps replicas apart', replicas, { [first]: 'a', [second]: 'b' }, {}, ['c']],
  ['moves two replicas to different zones', replicas, { [first]: 'a', [second]: 'x' }, {}, ['b', 'c']],
  ['avoids a replica that is not selected', [statefulSet({ affinity })], { [first]: 'a' }, { [second]: 'b' }, ['c']],
  ['leaves a replica for which no zone is free', replicas, { [first]: 'a', [second]: 'b', [third]: 'c' }, {}, []],
  ['follows a PVC that is not selected', [pod({}, 'wal', first)], { wal: 'a' }, { [first]: 'c' }, ['c']],
  [
    'takes a read-only PVC along',
    [pod({ affinity }, first, 'seed'), replicas[1]],
    { [first]: 'a', seed: 'a' },
    { [second]: 'b' },
    ['c', 'c'],
  ],
  [
    'skips a zone whose nodes do not match',
    [pod({ nodeSelector: { [key]: 'c' } }, first)],
    { [first]: 'b' },
    {},
    ['c'],
  ],
  ['leaves a pinned pod', [pod(pinned, first, 'seed')], { [first]: 'a', seed: 'a' }, {}, []],
  ['leaves a pinned workload without pods', [statefulSet(pinned)], { [first]: 'a' }, {}, []],
  ['leaves a PVC whose pod is unknown', [], { [first]: 'a' }, {}, []],
])('%s if only the zones b and c have nodes', async (_title, objects, restored, others, expected) => {
  expect((await place(objects, restored, others)).map(({ zone }) => zone)).toEqual(expected);
});

const large = { containers: [{ resources: { requests: { memory: '5Gi' } } }] };
const running = (spec, ...nodeNames) => ({
  occupants: {
    pods: nodeNames.map((nodeName) => ({
      metadata: { namespace: 'web', name: nodeName },
      spec: { ...spec, nodeName },
    })),
  },
});
const onlyC = { nodeSelector: { [key]: 'c' } };
const patchData = JSON.stringify({ spec: { template: { spec: onlyC } } });
const modifiers = readModifiers([
  { conditions: { groupResource: 'statefulsets.apps' }, mergePatches: [{ patchData }] },
]);
const attached = running({ volumes: [{ persistentVolumeClaim: { claimName: 'other' } }] }, 'b').occupants;
const csiNodes = [
  { metadata: { name: 'b' }, spec: { drivers: [{ name: 'ebs.csi.aws.com', allocatable: { count: 1 } }] } },
];
const near = {
  podAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: [{ ...apart, labelSelector: { matchLabels: { app: 'cache' } } }],
  },
};
const cache = { metadata: { namespace: 'shop', name: 'cache', labels: { app: 'cache' } }, spec: { nodeName: 'c' } };
const withCache = [pod({ affinity: near }, first), { resource: 'pods', namespace: 'shop', object: cache }];

it.each([
  ['skips a zone without free memory', [pod(large, first)], running(large, 'b'), ['c']],
  ['skips a zone at its attachment limit', [statefulSet({})], { occupants: { ...attached, csiNodes } }, ['c']],
  ['follows a running pod that it must be near', withCache, { occupants: { pods: [cache] } }, ['c']],
  ['expects a restored pod that it must be near', withCache, { occupants: { pods: [{ metadata, spec: {} }] } }, ['b']],
  ['follows such a pod that is not in the backup', [withCache[0]], { occupants: { pods: [cache] } }, ['c']],
  ['leaves the zone to a standby that must grow', [pod(large, first)], { ...running(large, 'b', 'c'), zones: {} }, []],
  ['follows a modified template, not its saved pod', [pod(pinned, first), statefulSet(pinned)], { modifiers }, ['c']],
  ['obeys `zoneMapping`', [pod(onlyC, first)], { zones: { a: 'b' } }, []],
  ['corrects a default mapping', [pod(onlyC, first)], { zones: { a: 'b' }, defaultedZones: ['a'] }, ['c']],
  ['keeps a default mapping that suits the pod', [pod({}, first)], { zones: { a: 'c' }, defaultedZones: ['a'] }, []],
])('%s', async (_title, objects, options, expected) => {
  expect((await place(objects, { [first]: 'a' }, {}, options)).map(({ zone }) => zone)).toEqual(expected);
});

it('counts the pods that it has placed, and warns once no zone has room', async () => {
  expect(await place([statefulSet(large)], { [first]: 'b', [second]: 'a', [third]: 'a' }, {})).toMatchObject([
    { zone: 'c', warning: null },
    { zone: 'b', warning: expect.stringContaining('insufficient memory') },
  ]);
});

it('gives each replica a node of its own if they must not share one', async () => {
  const terms = [{ ...apart, topologyKey: 'kubernetes.io/hostname' }];
  const workload = statefulSet({
    affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } },
  });
  const placed = await place(
    [workload],
    { [first]: 'a', [second]: 'a', [third]: 'a' },
    {},
    { names: ['b1', 'b2', 'c'] },
  );
  expect(placed.map(({ zone }) => zone).sort()).toEqual(['b', 'b', 'c']);
});

async function place(objects, restored, others, { names = ['b', 'c'], occupants = { pods: [] }, ...options } = {}) {
  const status = { conditions: [{ type: 'Ready', status: 'True' }], allocatable: { memory: '8Gi', pods: '110' } };
  const nodes = names.map((name) => ({
    metadata: { name, labels: { [key]: name[0], 'kubernetes.io/hostname': name } },
    spec: {},
    status,
  }));
  const planned = Object.entries(restored).map(([name, zone]) => ({
    claim: `shop/${name}`,
    saved: { claim: { metadata: { namespace: 'shop', name } }, volume: createPv(name, zone) },
    data: { source: 'snapshot' },
  }));
  const volumes = new Map(Object.entries(others).map(([name, zone]) => [name, createPv(name, zone)]));
  const readOccupants = async () => occupants;
  return [...(await placeVolumes(planned, objects, { nodes, volumes }, { ...options, readOccupants })).values()];
}
