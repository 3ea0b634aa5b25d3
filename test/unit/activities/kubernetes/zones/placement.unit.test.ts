import { expect, it } from 'vitest';
import { summarizeZone } from '../../../../../activities/kubernetes/zones/survey.ts';
import { ZoneState } from '../../../../../activities/kubernetes/zones/zone-state.ts';
import { decide, identifyPlan } from '../../../../../workflows/scenarios/zone-evacuation/decide.ts';
import {
  admit,
  createFacts,
  createObjects,
  now,
  zone,
} from '../../../workflows/scenarios/zone-evacuation/zone-facts.ts';

const group = (letter, more = {}) => ({
  ...{ name: `workers-${letter}`, zones: [`us-east-1${letter}`], memberIds: [`i-${letter}`] },
  ...{ canLaunch: true, nodeTemplate: {}, ...more },
});
const apart = (topologyKey) => ({
  podAntiAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey, labelSelector: { matchLabels: { app: 'store' } } }],
  },
});

/** The lost node has the label `pool=db`. With `hasPeers`, each other node runs a pod like those of the apps. */
function survey(apps, groups, hasPeers = false, nodePools = []) {
  const { workloads, nodes, pods, ...rest } = createObjects(apps);
  for (const { metadata } of nodes)
    Object.assign(
      metadata.labels,
      { 'kubernetes.io/hostname': metadata.name },
      metadata.name === 'a' && { pool: 'db', 'karpenter.sh/nodepool': 'db' },
    );
  for (const { status } of nodes) status.allocatable = { cpu: '2', pods: '10' };
  const peers = [...(hasPeers ? 'bc' : '')].map((name) => ({
    metadata: { namespace: 'shop', name, labels: { app: 'store' } },
    spec: { nodeName: name, containers: [] },
  }));
  const state = new ZoneState(zone, {
    ...rest,
    nodes,
    pods: [...pods.filter((_pod, index) => apps[index].replicas !== 0), ...peers],
  });
  return summarizeZone(state, {
    workloads,
    storageClasses: [],
    attributesClasses: { parameters: {} },
    groups,
    nodePools,
  });
}

const inPool = [{ name: 'db', nodeSelector: { pool: 'db' } }];
const standard = [...'abc'].map((letter) => group(letter));
const empty = (more) => group('c', { name: 'db-c', memberIds: [], nodeTemplate: { 'label/pool': 'db' }, ...more });

it.each([
  ['exists only in the lost zone', []],
  ['cannot launch', [empty({ canLaunch: false })]],
  ['has a taint', [empty({ nodeTemplate: { 'label/pool': 'db', 'taint/gpu': 'true:NoSchedule' } })]],
])('leaves a PVC whose node group %s', (_title, more) => {
  expect(survey(inPool, [...standard, ...more]).pvcs).toMatchObject([
    { obstacle: { cause: expect.stringContaining('no node group') } },
  ]);
});

it('moves a PVC to the zone of an empty node group that fits', () => {
  expect(survey(inPool, [...standard, empty()]).pvcs).toMatchObject([
    { volume: { targetZone: 'us-east-1c', newNode: { group: 'db-c' } } },
  ]);
});

it('expects a node of no group, as of Karpenter, to be available in other zones', () => {
  expect(survey(inPool, standard.slice(1)).pvcs).toMatchObject([{ volume: { targetZone: 'us-east-1b' } }]);
});

it('adds a node for each pod that needs one of its own, in the zone of its volume', () => {
  const apps = ['one', 'two', 'three'].map((name) => ({ name, affinity: apart('kubernetes.io/hostname') }));
  const { work } = decide(admit(), { ...createFacts(apps), survey: survey(apps, standard, true) }, now);
  expect(work.moves.map(({ targetZone }) => targetZone)).toEqual(['us-east-1b', 'us-east-1c', 'us-east-1b']);
  expect(work.additions).toMatchObject([
    { name: 'workers-b', count: 2 },
    { name: 'workers-c', count: 1 },
  ]);
});

it('leaves a PVC whose pod needs a zone of its own', () => {
  const apps = [{ name: 'db', affinity: apart('topology.kubernetes.io/zone') }];
  expect(survey(apps, standard, true).pvcs).toMatchObject([
    { obstacle: { cause: expect.stringContaining('pod anti-affinity') } },
  ]);
});

const requesting = (cpu, priority) => ({
  priority,
  containers: [{ name: 'app', image: 'app', resources: { requests: { cpu } } }],
});

it('adds nodes for pods that have no room, and leaves a pod that no node can hold', () => {
  const apps = ['2', '2', '1500m', '500m', '3'].map((cpu, index) => ({ name: `app${index}`, spec: requesting(cpu) }));
  const { pvcs } = survey(apps, standard);
  expect(pvcs.slice(0, 4).map(({ volume }) => volume.newNode?.index)).toEqual([undefined, undefined, 0, 0]);
  expect(pvcs[4].obstacle.cause).toContain('insufficient cpu');
});

it('gives the last room to the pods with the highest priority, and moves them first', () => {
  const apps = [0, 5, 9].map((priority) => ({ name: `p${priority}`, spec: requesting('2', priority) }));
  const { pvcs } = survey(
    apps,
    standard.map((one) => ({ ...one, canLaunch: false })),
  );
  expect(pvcs.filter(({ volume }) => volume).map(({ name }) => name)).toEqual(['data-p9-0', 'data-p5-0']);
});

it('leaves a pod whose topology spread counts the fenced zone, until the advice is followed', () => {
  const constraint = {
    ...{ maxSkew: 1, topologyKey: 'topology.kubernetes.io/zone', whenUnsatisfiable: 'DoNotSchedule' },
    labelSelector: { matchLabels: { app: 'store' } },
  };
  const place = (more) =>
    survey([{ name: 'db', spec: { topologySpreadConstraints: [{ ...constraint, ...more }] } }], standard, true).pvcs[0];
  expect(place({}).obstacle.next).toContain('nodeTaintsPolicy: Honor');
  expect(place({ nodeTaintsPolicy: 'Honor' }).volume.targetZone).toBe('us-east-1b');
});

it('moves a pod to the zone of the displaced pod that it requires', () => {
  const affinity = { podAffinity: apart('topology.kubernetes.io/zone').podAntiAffinity };
  const { pvcs } = survey([{ name: 'cache', affinity }, { name: 'db' }], standard);
  expect(pvcs.map(({ volume }) => volume.targetZone)).toEqual(['us-east-1b', 'us-east-1b']);
});

it('needs no room for the PVC of a scaled-down workload', () => {
  const [{ volume }] = survey([{ name: 'idle', replicas: 0, spec: requesting('3') }], standard).pvcs;
  expect([volume.targetZone, volume.newNode]).toEqual(['us-east-1b', undefined]);
});

it('lets the NodePools of the healthy zones launch nodes, and spreads the pods over them', () => {
  const apps = ['one', 'two'].map((name) => ({ name, spec: requesting('3') }));
  const { pvcs } = survey(apps, [group('a')], false, [{ metadata: { name: 'default' } }]);
  expect(pvcs.map(({ volume }) => volume.targetZone)).toEqual(['us-east-1b', 'us-east-1c']);
});

it.each([
  [[zone], { obstacle: { cause: expect.stringContaining('NodePool db cannot use us-east-1b') } }],
  [[zone, 'us-east-1c'], { volume: { targetZone: 'us-east-1c' } }],
])('moves a PVC only to a zone of its NodePool: %j', (values, expected) => {
  const requirements = [{ key: 'topology.kubernetes.io/zone', operator: 'In', values }];
  const pool = { metadata: { name: 'db' }, spec: { template: { spec: { requirements } } } };
  expect(survey(inPool, standard.slice(1), false, [pool]).pvcs).toMatchObject([expected]);
});

it('needs a new approval for more nodes, but not for the same number in another zone', () => {
  const { work } = decide(admit(), createFacts([{ name: 'db' }]), now);
  const identify = (name, count) => identifyPlan({ ...work, additions: [{ name, count }] });
  expect(identify('workers-b', 1)).toEqual(identify('workers-c', 1));
  expect(identify('workers-b', 1)).not.toEqual(identify('workers-b', 2));
});
