import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { kinds } from '../../../../activities/kubernetes/api/kinds.ts';
import { veleroKinds } from '../../../../activities/velero/api/objects.ts';
import { FakeWorld } from '../../../worlds/histories/fake-world.ts';
import { runHistory } from '../../../worlds/histories/oracle.ts';

beforeAll(() => void vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2026-01-01T00:00:00.250Z') }));
afterAll(() => void vi.useRealTimers());

const namespace = 'shop';
const ready = (status) => ({ conditions: [{ type: 'Ready', status }] });
const containers = [{ name: 'app', image: 'app' }];
let serial = 0;

function addBackup(cluster, includedNamespaces, phase) {
  cluster.add(veleroKinds.backup, {
    metadata: { namespace: 'velero', name: `other-${serial++}` },
    spec: { includedNamespaces, storageLocation: 'default' },
    status: { phase, startTimestamp: new Date().toISOString() },
  });
}

async function replaceDatabasePod(cluster, status = 'True') {
  const { uid } = (await cluster.read(kinds.statefulSet, { namespace, name: 'db' })).metadata;
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', uid, controller: true }];
  const volumes = ['data', 'wal'].map((name) => ({ name, persistentVolumeClaim: { claimName: `${name}-db-0` } }));
  cluster.add(kinds.pod, {
    metadata: { namespace, name: 'db-0', labels: { app: 'db' }, ownerReferences },
    spec: { nodeName: 'us-east-1a', containers, volumes },
    status: { phase: 'Running', ...ready(status) },
  });
}

function addNode(cluster, zone, status) {
  const metadata = { name: `node-${serial++}`, labels: { 'topology.kubernetes.io/zone': zone } };
  cluster.add(kinds.node, { metadata, spec: {}, status: ready(status) });
}

const unrelated = {
  'another namespace is backed up': (cluster) => addBackup(cluster, ['other'], 'Completed'),
  'its backup fails': (cluster) => addBackup(cluster, ['other'], 'Failed'),
  'a backup of the cluster starts': (cluster) => addBackup(cluster, ['*'], 'InProgress'),
  'the database pod is replaced': (cluster) => replaceDatabasePod(cluster),
  'the database pod restarts': (cluster) => replaceDatabasePod(cluster, 'False'),
  'a saved pod is deleted': (cluster) => cluster.remove(kinds.pod, { namespace, name: 'web-1' }),
  'an autoscaler scales a neighbour': (cluster) =>
    cluster.edit(kinds.deployment, { namespace, name: 'web' }, { spec: { replicas: serial++ } }),
  'a node joins the zone': (cluster) => addNode(cluster, 'us-east-1a', 'True'),
  'a node joins another zone': (cluster) => addNode(cluster, 'us-east-1c', 'True'),
  'a node is NotReady': (cluster) => addNode(cluster, 'us-east-1b', 'False'),
};

async function createWorld() {
  const world = await FakeWorld.create({ hasWal: true });
  const { prod } = world.clusters;
  prod.edit(kinds.statefulSet, { namespace, name: 'db' }, { spec: { replicas: 1 } });
  await replaceDatabasePod(prod);
  await world.apply(kinds.deployment, 'web', { spec: { replicas: 1, template: { spec: { containers } } } });
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web', uid: 'web', controller: true }];
  await world.apply(kinds.pod, 'web-1', { metadata: { ownerReferences }, spec: { containers } });
  await runHistory(world, []);
  return world;
}

const asOf = '2030-01-01T00:00:00Z';

describe.each([
  ['volume-rebind', { namespace, pvc: 'data-db-0', asOf }, { pvc: 'wal-db-0' }],
  ['namespace-restore', { namespaces: [namespace], asOf, tool: 'velero' }, { namespaceMapping: { shop: 'copy' } }],
  ['zone-evacuation', { zone: 'us-east-1a', addCapacity: false, zonalShift: false }, { zone: 'us-east-1b' }],
])('the plan hash of %s', (by, input, otherTarget) => {
  const changes = {
    source: async (world) => void (await world.snapshot('dlm')),
    target: () => otherTarget,
    'deleted PV': async ({ clusters: { prod } }) => {
      for (const pv of await prod.list(kinds.volume)) prod.add(kinds.volume, pv);
    },
  };

  it.each(Object.keys(changes))('survives unrelated events, and changes with another %s', async (change) => {
    const events = fc.array(fc.constantFrom(...Object.keys(unrelated)), { minLength: 1, maxLength: 8 });
    const property = fc.asyncProperty(events, async (names) => {
      const world = await createWorld();
      const approved = await world.getPlanHash(by, input);
      for (const name of names) await unrelated[name](world.clusters.prod);
      expect(await world.getPlanHash(by, input)).toBe(approved);
      expect(await world.getPlanHash(by, { ...input, ...(await changes[change](world)) })).not.toBe(approved);
    });
    await fc.assert(property, { numRuns: 8, seed: 1, includeErrorInReport: true });
  });
});
