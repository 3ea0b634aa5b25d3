import { expect, it } from 'vitest';
import { Placer } from '../../../../../activities/kubernetes/scheduler/placer.ts';
import { createObjects, zoneLabel } from '../../../workflows/scenarios/zone-evacuation/zone-facts.ts';

const full = createObjects([]).nodes.map((node) => ({
  ...node,
  status: { ...node.status, allocatable: { pods: '0' } },
}));
const [arch, generation] = ['kubernetes.io/arch', 'karpenter.k8s.aws/instance-generation'];
const template = (spec, labels) => ({ spec: { template: { metadata: { labels }, spec } } });
const requiring = (key, operator, ...values) => template({ requirements: [{ key, operator, values }] });
const selecting = (key, value) => ({ nodeSelector: { [key]: value } });
const anyOf = (...all) => {
  const nodeSelectorTerms = all.map(([key, operator, ...values]) => ({
    matchExpressions: [{ key, operator, values }],
  }));
  return { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } } };
};
const tainted = template({ taints: [{ key: 'db', effect: 'NoSchedule' }] });
const using = (cpu) => ({ spec: { limits: { cpu: 8 } }, status: { resources: { cpu } } });

// Zone a is down, and zone d has no node.
it.each([
  ['its name', {}, selecting('karpenter.sh/nodepool', 'db'), 'bc'],
  ['its label', template({}, { team: 'a' }), selecting('team', 'a'), 'bc'],
  ['a custom label that it lacks', {}, selecting('team', 'a'), ''],
  ['a custom label with any value', requiring('team', 'Exists'), selecting('team', 'a'), 'bc'],
  ['an architecture that it leaves open', {}, selecting(arch, 'arm64'), 'bc'],
  ['its second architecture', requiring(arch, 'In', 'amd64', 'arm64'), selecting(arch, 'arm64'), 'bc'],
  ['another architecture', requiring(arch, 'In', 'amd64'), selecting(arch, 'arm64'), ''],
  ['overlapping ranges', requiring(generation, 'Gte', '5'), anyOf([generation, 'Lt', '6']), 'bc'],
  ['disjoint ranges', requiring(generation, 'Gt', '5'), anyOf([generation, 'Lt', '6']), ''],
  ['a second affinity term', {}, anyOf(['team', 'Exists'], [arch, 'In', 'arm64']), 'bc'],
  ['a pod that avoids Karpenter', {}, anyOf(['karpenter.sh/nodepool', 'DoesNotExist']), ''],
  ['its zones', requiring(zoneLabel, 'In', 'us-east-1a', 'us-east-1c'), {}, 'c'],
  ['its taint', tainted, {}, ''],
  ['a toleration', tainted, { tolerations: [{ key: 'db' }] }, 'bc'],
  ['room below its limit', using('6'), {}, 'bc'],
  ['its limit', using('8'), {}, ''],
  ['a broken NodeClass', { status: { conditions: [{ type: 'Ready', status: 'False' }] } }, {}, ''],
  [
    'Auto Mode',
    template({ nodeClassRef: { group: 'eks.amazonaws.com' } }),
    selecting('eks.amazonaws.com/compute-type', 'auto'),
    'bc',
  ],
])('finds the zones of a NodePool, given %s', (_title, pool, pod, expected) => {
  const placer = new Placer({ nodes: full, pods: [], nodePools: [{ metadata: { name: 'db' }, ...pool }] });
  const pods = [{ pod: { metadata: { name: 'db' }, spec: pod } }];
  expect([...'abcd'].filter((letter) => 'zone' in placer.place({ pods, zone: `us-east-1${letter}` })).join('')).toBe(
    expected,
  );
});
