import { expect, it } from 'vitest';
import { summarizeZone } from '../../../../../activities/kubernetes/zones/survey.ts';
import { ZoneState } from '../../../../../activities/kubernetes/zones/zone-state.ts';
import { decide } from '../../../../../workflows/scenarios/zone-evacuation/decide.ts';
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
function survey(apps, groups, hasPeers = false) {
  const { workloads, nodes, pods, ...rest } = createObjects(apps);
  for (const { metadata } of nodes)
    Object.assign(
      metadata.labels,
      { 'kubernetes.io/hostname': metadata.name },
      metadata.name === 'a' && { pool: 'db' },
    );
  const peers = [...(hasPeers ? 'bc' : '')].map((name) => ({
    metadata: { namespace: 'shop', name, labels: { app: 'store' } },
    spec: { nodeName: name, containers: [] },
  }));
  const state = new ZoneState(zone, { ...rest, nodes, pods: [...pods, ...peers] });
  return summarizeZone(state, { workloads, storageClasses: [], attributesClasses: { parameters: {} }, groups });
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
