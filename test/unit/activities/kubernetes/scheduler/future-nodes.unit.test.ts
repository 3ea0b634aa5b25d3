/** Placement on the nodes that EKS would launch. */

import { describe, expect, it } from 'vitest';
import { hasRoomElsewhere } from '../../../../../activities/kubernetes/scheduler/leaving-pods.ts';
import { placeWorkloads } from '../../../../../activities/kubernetes/scheduler/place-workloads.ts';
import { Placer } from '../../../../../activities/kubernetes/scheduler/placer.ts';
import { summarizeZone } from '../../../../../activities/kubernetes/zones/survey.ts';
import { ZoneState } from '../../../../../activities/kubernetes/zones/zone-state.ts';
import { chooseZones } from '../../../../../activities/restore/cross-cluster/relocate.ts';
import { chooseZone } from '../../../../../contracts/choose-zone.ts';
import { checkPlacement } from '../../../../../workflows/shared/volumes/placement.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';
import { createObjects, zone, zoneLabel } from '../../../workflows/scenarios/zone-evacuation/zone-facts.ts';

const toZones = (letters, region = 'us-east-1') => [...letters].map((letter) => region + letter);
const containers = [{ name: 'app', image: 'app', resources: { requests: { memory: '4Gi' } } }];
const role = { role: 'db' };

/** It has room for one pod. */
function createNode(letter, labels = {}, spec = {}) {
  return {
    metadata: { name: letter, labels: { [zoneLabel]: `us-east-1${letter}`, ...labels } },
    spec: { providerID: `aws:///us-east-1${letter}/i-${letter}`, ...spec },
    status: { conditions: [{ type: 'Ready', status: 'True' }], allocatable: { memory: '7Gi', pods: '29' } },
  };
}

function createGroup(name, zones, members, nodeTemplate = {}) {
  return {
    name,
    zones: toZones(zones),
    memberIds: [...members].map((one) => `i-${one}`),
    canLaunch: true,
    nodeTemplate,
  };
}

const createWebPod = (nodeName) => ({
  metadata: {
    namespace: 'shop',
    name: `web-${nodeName}`,
    ownerReferences: [{ kind: 'ReplicaSet', name: 'web', uid: 'web', controller: true }],
  },
  spec: { nodeName, containers },
});

/** A database is in zone a. The `busy` nodes run a web pod. */
function survey(nodes, supply, { busy = '', nodeSelector } = {}) {
  const { workloads, pods, ...rest } = createObjects([{ name: 'db', nodeSelector, spec: { containers } }]);
  const state = new ZoneState(zone, { ...rest, nodes, pods: [...pods, ...[...busy].map(createWebPod)] });
  return summarizeZone(state, { workloads, storageClasses: [], attributesClasses: { parameters: {} }, ...supply });
}
const findDestination = (...given) => survey(...given).pvcs[0].volume;

describe.each([
  ['a failure', {}],
  [
    'a zonal shift',
    { unschedulable: true, taints: [{ key: 'eks-arc-zonal-shift/impaired-zone', effect: 'NoSchedule' }] },
  ],
])('managed node groups in %s', (_title, spec) => {
  const nodes = [createNode('a', role, spec), createNode('b'), createNode('c')];
  const main = createGroup('main', 'abc', 'bc');

  it.each(['abc', 'bca'])('adds a node if members %s are full, but not to an empty group with a taint', (members) => {
    const groups = [
      createGroup('gpu', 'abc', '', { 'taint/gpu': 'true:NoSchedule' }),
      createGroup('main', 'abc', members),
    ];
    expect(findDestination(nodes, { groups }, { busy: 'bc' })).toMatchObject({ newNode: { group: 'main' } });
  });

  it.each([
    ['its only node is in the zone', [createGroup('db', 'abc', 'a')]],
    ['it is empty', [createGroup('old', 'a', 'a'), createGroup('db', 'b', '', { 'label/role': 'db' })]],
  ])('uses the selected group if %s', (_case, own) => {
    expect(findDestination(nodes, { groups: [...own, main] }, { nodeSelector: role })).toMatchObject({
      targetZone: 'us-east-1b',
      newNode: { group: 'db' },
    });
  });
});

it('keeps a working pod without a volume if its replacement has no room', () => {
  const { stateless } = survey(
    [createNode('a'), createNode('b')],
    { groups: [createGroup('main', 'a', 'a')] },
    { busy: 'a' },
  );
  expect(stateless).toMatchObject({ keptOwners: ['web'], unplaced: [{ workload: 'ReplicaSet shop/web', pods: 1 }] });
});

describe('EKS Auto Mode', () => {
  const nodePools = [
    { metadata: { name: 'general' }, spec: { template: { spec: { nodeClassRef: { group: 'eks.amazonaws.com' } } } } },
  ];
  const withSubnets = (region?) => ({
    nodePools,
    poolZones: { general: toZones('abc', region).map((name) => ({ name, id: '' })) },
  });
  const auto = { 'karpenter.sh/nodepool': 'general', 'eks.amazonaws.com/compute-type': 'auto' };

  it('evacuates to a zone that has no node', () => {
    const { workloads, volumes, ...rest } = createObjects([{ name: 'db' }]);
    volumes[0].spec.csi.driver = 'ebs.csi.eks.amazonaws.com';
    const state = new ZoneState(zone, { ...rest, volumes, nodes: [createNode('a', auto)] });
    const { pvcs } = summarizeZone(state, {
      workloads,
      storageClasses: [],
      attributesClasses: { parameters: {} },
      ...withSubnets(),
    });
    expect(pvcs).toMatchObject([{ volume: { targetZone: 'us-east-1b' } }]);
  });

  it.each([
    [0, zone],
    [1, 'us-east-1b'],
  ])('prefers a running node to a launch: with %i nodes, a volume goes to %s', (count, expected) => {
    const placer = new Placer({ nodes: [createNode('b', auto)].slice(0, count), pods: [], ...withSubnets() });
    expect(chooseZone(placer.listZoneFits({ pods: [] }), zone, null)).toMatchObject({ zone: expected, warning: null });
  });

  it.each([0, 1])('fails over into all zones of a standby with %i nodes', (count) => {
    const nodes = [createNode('b', { ...auto, [zoneLabel]: 'us-west-2b' })].slice(0, count);
    const usable = new Placer({ nodes, pods: [], ...withSubnets('us-west-2') }).listUsableZones();
    expect(Object.values(chooseZones(toZones('abc'), usable, {}))).toEqual(toZones('abc', 'us-west-2'));
  });

  it('avoids its nodes for a volume of the add-on driver', () => {
    const csiNodes = [...'abc'].map((name) => ({
      metadata: { name },
      spec: { drivers: [{ name: name === 'b' ? 'ebs.csi.eks.amazonaws.com' : 'ebs.csi.aws.com' }] },
    }));
    const nodes = [createNode('a'), createNode('b', auto), createNode('c')];
    expect(findDestination(nodes, { csiNodes, ...withSubnets() })).toMatchObject({ targetZone: 'us-east-1c' });
  });

  it('states a doubt, which neither passes nor blocks, if the subnets are unknown', async () => {
    const { workloads } = createObjects([{ name: 'db' }]);
    const check = async (supply) =>
      checkPlacement(await placeWorkloads(workloads, new Map(), { nodes: [], pods: [], ...supply }, []), {
        isRequired: true,
      });
    expect(await check(withSubnets())).toMatchObject([{ met: true }]);
    expect(await check({ nodePools })).toMatchObject([{ met: false, blocking: false }]);
    expect(await check({})).toMatchObject([{ met: false, blocking: true }]);
  });
});

it.each([
  ['ebs.csi.aws.com', true],
  ['ebs.csi.eks.amazonaws.com', false],
])('a node with the driver %s has room for the database of a hung node: %s', async (name, hasRoom) => {
  const [hung, other] = [createNode('a'), createNode('b', { [zoneLabel]: zone })];
  const pod = createWebPod('a');
  pod.spec.volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
  const spec = { claimRef: { namespace: 'shop', name: 'data' }, csi: { driver: 'ebs.csi.aws.com' } };
  const lists = {
    nodes: [hung, other],
    pods: [pod],
    persistentvolumes: [{ metadata: { name: 'pv' }, spec }],
    persistentvolumeclaims: [{ metadata: spec.claimRef, spec: { volumeName: 'pv' } }],
    csinodes: [
      { metadata: { name: 'a' }, spec: { drivers: [{ name: 'ebs.csi.aws.com' }] } },
      { metadata: { name: 'b' }, spec: { drivers: [{ name }] } },
    ],
  };
  const port = { list: async ({ plural }) => lists[plural] ?? [] };

  expect(await hasRoomElsewhere(port, { nodes: ['a'] }, new TestPace())).toBe(hasRoom);
});

it('names every namespace that loses pods, however many there are', async () => {
  const labels = { app: 'web' };
  const names = Array.from({ length: 30 }, (_, index) => ({ namespace: `shop-${index}`, name: 'web', labels }));
  const spec = { replicas: 2, selector: { matchLabels: labels }, template: { spec: { containers } } };
  const workloads = names.map((metadata) => ({ kind: 'Deployment', metadata, spec }));
  const pods = names.map((metadata) => ({ metadata, spec: { nodeName: 'a', containers } }));

  const { unplaced } = await placeWorkloads(workloads, new Map(), { nodes: [createNode('a')], pods }, []);

  expect(new Set(unplaced.filter(({ otherPods }) => otherPods === 0).map(({ namespace }) => namespace)).size).toBe(29);
});
