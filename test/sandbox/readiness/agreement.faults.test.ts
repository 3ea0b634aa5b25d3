/** Predictions against outcomes on EKS's managed nodes. The real scheduler judges the placement. */

import fc from 'fast-check';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startupSecondsAnnotation } from '../../../sandbox/cluster/kwok-stages.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { podsOf, readyPods } from '../../../sandbox/seed/wait-for-workload.ts';
import { openCriticalGround, readReadiness } from '../../apps/agreement.ts';
import type { Ground } from '../../apps/ground.ts';
import { patience } from '../../apps/installation.ts';
import { hangRuntime } from '../../worlds/nodes/hung-runtime.ts';
import { skipGracePeriod } from '../../worlds/nodes/terminated-node.ts';
import { deployZoneWorkloads, listEvacuationProblems, listZoneNodes } from '../../worlds/nodes/zone-workloads.ts';
import { plainBackup } from '../../worlds/restores/velero-world.ts';
import { ownSandbox } from '../own-sandbox.ts';

const { sandbox, dispose } = ownSandbox();
const timeout = 900_000;
const [zone, zoneKey] = ['us-east-1a', 'topology.kubernetes.io/zone'];
const inZone = ['saved', 'unsaved', 'pinned'];

/** Each application has a node label and a resource of its own, so the six workers are another cluster to each. */
const generated = fc
  .sample(
    fc.record({
      nodes: fc.array(fc.record({ isLabelled: fc.boolean(), slots: fc.nat(2) }), { minLength: 6, maxLength: 6 }),
      replicas: fc.integer({ min: 2, max: 3 }),
      selectsLabel: fc.boolean(),
      slots: fc.integer({ min: 1, max: 2 }),
      apartBy: fc.constantFrom(null, zoneKey, 'kubernetes.io/hostname'),
    }),
    { seed: Number(process.env.REKINDLE_SEED ?? 1), numRuns: 6 },
  )
  .map((one, index) => ({ ...one, namespace: `generated-${index}`, key: `example.com/generated-${index}` }));

let ground: Ground;
let api: Ground['prod']['api'];
beforeAll(async () => {
  await sandbox.up({ extras: ['eks', 'velero'] });
  ground = await openCriticalGround(sandbox, [...generated.map(({ namespace }) => namespace), ...inZone]);
  api = ground.prod.api;
}, 1_800_000);
afterAll(async () => {
  await ground?.close();
  await dispose();
});

const recover = (...args) => ground.recover('recover', ...args, '-c', 'prod');
const forEachGenerated = (action) => Promise.all(generated.map(action));

async function shapeNodes(key, shapes) {
  const { items } = await api.list(resources.nodes);
  for (const [index, { metadata }] of items.entries()) {
    const { isLabelled = true, slots = 6 } = shapes[index] ?? {};
    const room = { [key]: String(slots) };
    await api.patch(resources.nodes, metadata, { metadata: { labels: { [key]: isLabelled ? 'yes' : null } } });
    await api.patch(
      resources.nodes,
      metadata,
      { status: { capacity: room, allocatable: room } },
      { subresource: 'status' },
    );
  }
}

async function deploy({ namespace, key, replicas, selectsLabel, slots, apartBy }) {
  const labels = { app: 'web' };
  const terms = apartBy ? [{ topologyKey: apartBy, labelSelector: { matchLabels: labels } }] : [];
  const spec = {
    containers: [{ name: 'web', image: 'busybox:1', resources: { limits: { [key]: slots } } }],
    nodeSelector: selectsLabel ? { [key]: 'yes' } : {},
    affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } },
  };
  const template = { metadata: { labels, annotations: { [startupSecondsAnnotation]: '0' } }, spec };
  const metadata = { namespace, name: 'web' };
  await shapeNodes(key, []);
  await api.create(resources.namespaces, { metadata: { name: namespace } });
  await api.create(resources.deployments, {
    metadata,
    spec: { replicas, selector: { matchLabels: labels }, template },
  });
  await waitFor(
    'the pods',
    async () => (await api.get(resources.deployments, metadata)).status.readyReplicas === replicas,
    patience,
  );
}

const countUnplaced = (answer, namespace) =>
  Number(new RegExp(`no node can run (\\d+) pods? of Deployment ${namespace}/`).exec(JSON.stringify(answer))?.[1] ?? 0);

it('predicts how many restored pods stay Pending after the nodes have changed', { timeout }, async () => {
  await forEachGenerated(deploy);
  await plainBackup(ground.prod, 'generated', { includedNamespaces: generated.map(({ namespace }) => namespace) });
  await forEachGenerated(({ key, nodes }) => shapeNodes(key, nodes));
  const readiness = await readReadiness(ground);

  const counts = await forEachGenerated(async ({ namespace, key, replicas }) => {
    await removeNamespace(ground.prod, namespace);
    const dry = await recover('namespace', namespace, '--dry-run');
    const run = recover('namespace', namespace);
    const listJudged = async () => {
      const pods = await podsOf(api, namespace, 'web');
      return pods.filter(({ status }) => status.conditions?.length > 0).length === replicas && pods;
    };
    const pending = (await waitFor('the scheduler', listJudged, patience)).filter(({ spec }) => !spec.nodeName).length;
    expect
      .soft([countUnplaced(readiness.reasons, namespace), countUnplaced(dry, namespace)], namespace)
      .toEqual([pending, pending]);
    // The plan's advice.
    if (pending > 0) await shapeNodes(key, []);
    expect((await run).status).toBe('recovered');
    await removeNamespace(ground.prod, namespace);
    return pending;
  });

  expect(new Set(counts.map(Boolean)).size).toBe(2);
});

it.each([
  ['at once if its runtime hangs', 'hung', undefined],
  ['by the advised drain if it reports another fault', 'stuck', 'CSINode is not yet initialized'],
])(
  'retires a managed node that cannot stop pods %s, without the 15 minutes of its hook',
  { timeout },
  async (_title, namespace, message) => {
    const [{ name }] = await deployZoneWorkloads(ground.prod, namespace, 1, 'us-east-1b');
    const [{ spec }] = await podsOf(api, namespace, name);
    await hangRuntime(sandbox, ground.prod, spec.nodeName, message);

    const first = await recover('nodes');
    const last = message ? await ground.start(first.result.nextActions[0]) : first;

    expect(last.status, JSON.stringify(last.result)).toBe('recovered');
    expect(await api.find(resources.nodes, { name: spec.nodeName })).toBeUndefined();
    expect((await readyPods(api, namespace, name))[0].spec.nodeName).not.toBe(spec.nodeName);
  },
);

it('predicts which applications survive the loss of their zone', { timeout }, async () => {
  const apps = [];
  for (const namespace of inZone) apps.push(...(await deployZoneWorkloads(ground.prod, namespace, 1)));
  const [saved, unsaved, pinned] = apps;
  await ground.prod.cloud.deleteSnapshot(unsaved.snapshotId);
  const spec = {
    updateStrategy: { type: 'OnDelete', rollingUpdate: null },
    template: { spec: { nodeSelector: { [zoneKey]: zone } } },
  };
  await api.patch(resources.statefulSets, pinned, { spec });
  const { applications } = await readReadiness(ground);
  expect(inZone.map((name) => applications.find((one) => one.name === name).zone)).toEqual([
    expect.any(Number),
    'everything',
    'blocked',
  ]);

  await sandbox.break('zone-down', { zone });
  for (const { metadata } of await listZoneNodes(ground.prod, zone)) await skipGracePeriod(ground.prod, metadata.name);
  const run = await recover('zone', zone, '--input', '{snapshotTimeoutSeconds: 5, readyTimeoutSeconds: 30}');

  expect(run.status, JSON.stringify(run.result)).toBe('partial');
  expect(await listEvacuationProblems(ground.prod, [saved])).toEqual([]);
  for (const app of [unsaved, pinned])
    expect(await listEvacuationProblems(ground.prod, [app])).toContain(`${app.claim} has no new volume`);
});
