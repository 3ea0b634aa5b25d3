/** Compares the planner's scheduling filters with the real scheduler, for generated pods. */
import fc from 'fast-check';
import { afterAll, expect, it } from 'vitest';
import { explainUnschedulable } from '../../../activities/kubernetes/nodes/scheduling.ts';
import { getDemand, NodeCapacity } from '../../../activities/kubernetes/scheduler/node-capacity.ts';
import { hostLabel, PodTopology } from '../../../activities/kubernetes/scheduler/pod-topology.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { zoneLabel } from '../../../sandbox/controllers/nodes/node-objects.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { ownSandbox } from '../own-sandbox.ts';

const { sandbox, dispose } = ownSandbox();
afterAll(dispose);

const { constantFrom: oneOf, record } = fc;
const rarely = (arbitrary) => fc.oneof({ arbitrary, weight: 1 }, { arbitrary: fc.constant(undefined), weight: 2 });
const some = (arbitrary) => fc.array(arbitrary, { minLength: 1, maxLength: 2 });
const app = oneOf('red', 'blue');
const selection = {
  topologyKey: oneOf(zoneLabel, hostLabel),
  labelSelector: record({ matchLabels: record({ app }) }),
  matchLabelKeys: rarely(oneOf(['version'])),
};
const term = record({
  ...selection,
  namespaces: rarely(oneOf(['left'])),
  namespaceSelector: rarely(oneOf({}, { matchLabels: { side: 'right' } })),
});
const terms = rarely(record({ requiredDuringSchedulingIgnoredDuringExecution: some(term) }));
const policy = rarely(oneOf('Honor', 'Ignore'));
const spread = record({
  ...{ ...selection, maxSkew: oneOf(1, 1, 2), minDomains: rarely(oneOf(3)), whenUnsatisfiable: oneOf('DoNotSchedule') },
  ...{ nodeAffinityPolicy: policy, nodeTaintsPolicy: policy },
});
const cpu = record({ cpu: oneOf('100m', '500m', '1', '3') });
const container = (name, more) =>
  record({
    ...{ name: oneOf(name), image: oneOf('busybox:1'), ...more },
    resources: rarely(fc.oneof(record({ requests: cpu }), record({ limits: cpu }))),
  });
const restartPolicy = rarely(oneOf('Always'));
const pods = record({
  metadata: record({ namespace: oneOf('left', 'left', 'right'), labels: record({ app, version: oneOf('1', '2') }) }),
  spec: record({
    nodeSelector: oneOf({}, { [zoneLabel]: 'us-east-1b' }, { [zoneLabel]: 'us-east-1c' }),
    affinity: record({ podAffinity: terms, podAntiAffinity: terms }),
    topologySpreadConstraints: fc.uniqueArray(spread, { maxLength: 2, selector: (one) => one.topologyKey }),
    containers: fc.tuple(container('app', { ports: rarely(oneOf([{ containerPort: 80, hostPort: 80 }])) })),
    initContainers: rarely(fc.tuple(container('first', { restartPolicy }), container('second', { restartPolicy }))),
  }),
});

it('agrees with the scheduler about whether and where a pod can run', async () => {
  await sandbox.up();
  const { api } = await openCluster(sandbox.context);
  const list = async (resource, selection = {}) => (await api.list(resource, selection)).items;
  const patience = { timeoutMs: 60_000, intervalMs: 20 };
  for (const name of ['left', 'right'])
    await api.create(resources.namespaces, { metadata: { name, labels: { side: name } } });
  for (const { metadata } of await list(resources.nodes, { labelSelector: `${zoneLabel}=us-east-1a` }))
    await api.patch(
      resources.nodes,
      { name: metadata.name },
      { spec: { taints: [{ key: 'fenced', effect: 'NoSchedule' }] } },
    );
  const [nodes, namespaces] = [await list(resources.nodes), await list(resources.namespaces)];
  const remove = ({ metadata }) => api.delete(resources.pods, metadata, { gracePeriodSeconds: 0 });
  const [running, outcomes] = [[], new Set()];

  for (const [index, generated] of fc.sample(pods, { seed: 1, numRuns: 400, unbiased: true }).entries()) {
    const pod = { ...generated, metadata: { ...generated.metadata, name: `pod-${index}` } };
    const topology = new PodTopology(nodes, namespaces);
    const others = await list(resources.pods);
    const capacities = nodes.map((node) => {
      const capacity = new NodeCapacity(node);
      for (const other of others.filter(({ spec }) => spec.nodeName === node.metadata.name)) {
        topology.add(other, node);
        capacity.add(getDemand(other.spec, []));
      }
      return capacity;
    });
    const filter = topology.createFilter(pod);
    const reasons = nodes.map(
      (node, at) =>
        explainUnschedulable(node, pod.spec, []) ??
        filter(node) ??
        capacities[at].explainShortage(getDemand(pod.spec, [])),
    );
    const fitting = nodes.filter((_node, at) => reasons[at] === null).map(({ metadata }) => metadata.name);

    // The namespace gets its ServiceAccount late.
    await waitFor('the pod to be admitted', () => api.create(resources.pods, pod), patience);
    // The scheduler's cache may still have a deleted pod, so its first refusal is not final.
    const isDecided = async () => {
      const { spec, status } = await api.get(resources.pods, pod.metadata);
      return (
        spec.nodeName ?? (fitting.length === 0 && status.conditions?.some(({ reason }) => reason === 'Unschedulable'))
      );
    };
    const nodeName = await waitFor(`${JSON.stringify(pod)} on one of [${fitting}]`, isDecided, patience);
    if (nodeName === true) {
      for (const reason of reasons) outcomes.add(reason.replace(/ by .*/, ''));
      await remove(pod);
      continue;
    }
    expect(fitting, JSON.stringify([pod, reasons])).toContain(nodeName);
    outcomes.add('scheduled');
    if (running.push(pod) < 12) continue;
    for (const one of running.splice(0)) await remove(one);
    // A stale cache could also admit a pod that requires a deleted one.
    const marker = {
      metadata: { namespace: 'left', name: 'marker' },
      spec: { containers: [{ name: 'app', image: 'busybox:1' }] },
    };
    await api.create(resources.pods, marker);
    await waitFor(
      'the scheduler',
      async () => (await api.get(resources.pods, marker.metadata)).spec.nodeName,
      patience,
    );
    await remove(marker);
  }
  const filters = [
    'pod affinity',
    'pod anti-affinity',
    'topology spread',
    'insufficient cpu',
    'host port 80/TCP in use',
  ];
  expect([...outcomes]).toEqual(expect.arrayContaining(['scheduled', ...filters]));
});
