import { expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { placeVolumes } from '../../../../../activities/kubernetes/volumes/place-volumes.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';

const namespace = 'shop';
const zoneLabel = 'topology.kubernetes.io/zone';
const containers = [{ name: 'app', image: 'app', resources: { requests: { memory: '4Gi' } } }];

/** Each letter is a node in that zone, with room for one pod. */
function createCluster(zones, memory = '7Gi') {
  const api = new FakeKubernetes();
  for (const [index, zone] of [...zones].entries()) {
    api.add(kinds.node, {
      metadata: { name: `node-${index}`, labels: { [zoneLabel]: zone } },
      spec: {},
      status: { conditions: [{ type: 'Ready', status: 'True' }], allocatable: { memory, pods: '29' } },
    });
  }
  return api;
}

function addPvc(api, name) {
  const terms = [{ matchExpressions: [{ key: zoneLabel, operator: 'In', values: ['a'] }] }];
  api.add(kinds.claim, { metadata: { namespace, name }, spec: { volumeName: name } });
  api.add(kinds.volume, {
    metadata: { name },
    spec: {
      claimRef: { namespace, name },
      csi: { driver: 'ebs.csi.aws.com', volumeHandle: `vol-${name}` },
      nodeAffinity: { required: { nodeSelectorTerms: terms } },
    },
  });
}

/** Its PVCs are in zone a. */
function addApp(api, name, { pvcs = [name], replicas = 1, nodeName = undefined } = {}) {
  for (const pvc of pvcs) addPvc(api, pvc);
  const spec = {
    containers,
    volumes: pvcs.map((claimName) => ({ name: claimName, persistentVolumeClaim: { claimName } })),
  };
  const { metadata } = api.add(kinds.statefulSet, {
    metadata: { namespace, name },
    spec: { replicas, template: { spec } },
  });
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name, uid: metadata.uid, controller: true }];
  if (replicas > 0)
    api.add(kinds.pod, { metadata: { namespace, name: `${name}-0`, ownerReferences }, spec: { ...spec, nodeName } });
}

function place(api, claims, planned = {}) {
  const volumes = claims.map((claim) => ({ namespace, claim, zone: 'a', isMovable: true, ...planned }));
  return placeVolumes(api, volumes, new AbortController().signal);
}

const noRoom = { reasons: [expect.stringContaining('memory')] };

it('gives the room of a zone to the first volume, moves the next, and names the one that fits nowhere', async () => {
  const api = createCluster('ab');
  for (const name of ['one', 'two', 'three']) addApp(api, name);
  expect(await place(api, ['two', 'one', 'three'])).toEqual([{}, { zone: 'b' }, noRoom]);
});

it('spreads volumes whose own plans have all chosen the same other zone', async () => {
  const api = createCluster('bc');
  for (const name of ['one', 'two']) addApp(api, name);
  expect(await place(api, ['one', 'two'], { zone: 'b' })).toEqual([{}, { zone: 'c' }]);
});

it('leaves a running pod its node, and needs none for a workload that is scaled to 0', async () => {
  const api = createCluster('ab');
  addApp(api, 'pending');
  addApp(api, 'running', { nodeName: 'node-0' });
  addApp(api, 'stopped', { replicas: 0 });
  expect(await place(api, ['stopped', 'pending', 'running'])).toEqual([{}, { zone: 'b' }, {}]);
});

it('never moves a volume that exists', async () => {
  const api = createCluster('ab');
  for (const name of ['one', 'two']) addApp(api, name);
  expect(await place(api, ['one', 'two'], { isMovable: false })).toEqual([{}, noRoom]);
});

it('counts a pod with two lost volumes once, and does not separate them', async () => {
  const api = createCluster('ab');
  addApp(api, 'db', { pvcs: ['data', 'wal'] });
  addApp(api, 'web');
  expect(await place(api, ['data', 'wal'])).toEqual([{}, {}]);
  expect(await place(api, ['web', 'data', 'wal'])).toEqual([{ zone: 'b' }, {}, {}]);
});

it('keeps replicas apart that must not share a zone', async () => {
  const api = createCluster('bc', '64Gi');
  const labels = { app: 'db' };
  const term = { topologyKey: zoneLabel, labelSelector: { matchLabels: labels } };
  const spec = {
    containers,
    affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } },
  };
  api.add(kinds.statefulSet, {
    metadata: { namespace, name: 'db' },
    spec: {
      replicas: 2,
      template: { metadata: { labels }, spec },
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: {} }],
    },
  });
  for (const name of ['data-db-0', 'data-db-1']) addPvc(api, name);
  expect(await place(api, ['data-db-0', 'data-db-1'], { zone: 'b' })).toEqual([{}, { zone: 'c' }]);
});
