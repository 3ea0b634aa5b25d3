/** A database on a NodePool of its own, with the real scheduler and Karpenter. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { zoneOfVolume } from '../../../activities/kubernetes/volumes/volume-state.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { zoneLabel } from '../../../sandbox/controllers/nodes/node-objects.ts';
import { createNodePool, karpenterResources } from '../../../sandbox/karpenter/karpenter-objects.ts';
import { openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { deployLightWorkloads } from '../../../sandbox/seed/light-workloads.ts';
import { readOrders, writeOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { readyPods } from '../../../sandbox/seed/wait-for-workload.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import * as rebind from '../../../workflows/scenarios/volume-rebind/contract.ts';
import * as evacuation from '../../../workflows/scenarios/zone-evacuation/contract.ts';
import { runApproved } from '../../matrix/approve.ts';
import { worldKey } from '../../worlds/nodes/node-world.ts';
import { changeDatabasePod, deployInZone, listZoneNodes } from '../../worlds/nodes/zone-workloads.ts';
import { openRecoveryGround } from '../../worlds/recovery-in-namespace.ts';
import { listVolumesOf } from '../../worlds/restores/claim-volumes.ts';
import { openPort } from '../../worlds/restores/restore-world.ts';
import { ownSandbox } from '../own-sandbox.ts';

const { sandbox, dispose } = ownSandbox();
const [zone, namespace, timeout] = ['us-east-1a', 'pooled', 900_000];
let access: Awaited<ReturnType<typeof openCluster>>;
let ground: Awaited<ReturnType<typeof openRecoveryGround>>;
let deployed: Awaited<ReturnType<typeof deployDatabase>>;

const database = () => podDatabase(sandbox.context, { cluster: 'prod', namespace, name: 'db-0' });
const listZones = async (of = namespace) => (await listVolumesOf(openPort(sandbox), of)).map(zoneOfVolume);
const changePool = (spec, name = namespace) => access.api.patch(karpenterResources.nodePools, { name }, { spec });
const allowZones = (values, name) =>
  changePool({ template: { spec: { requirements: [{ key: zoneLabel, operator: 'In', values }] } } }, name);

beforeAll(async () => {
  await sandbox.up({ extras: ['eks', 'karpenter'] });
  access = await openCluster(sandbox.context);
  ground = await openRecoveryGround(sandbox, 'node-pools');
  await access.api.create(karpenterResources.nodePools, createNodePool(namespace, worldKey));
  await allowZones([zone]);
  deployed = await deployInZone(access, zone, () => deployDatabase(access, { namespace }));
  await changeDatabasePod(access, namespace, {
    nodeSelector: { [worldKey]: namespace },
    tolerations: [{ key: worldKey, value: namespace }],
  });
}, 1_800_000);

afterAll(async () => {
  await ground?.close();
  await dispose();
});

it('rolls back a stopped database whose NodePool has no node left', { timeout }, async () => {
  const scale = (replicas) =>
    access.api.patch(resources.statefulSets, { namespace, name: 'db' }, { spec: { replicas } });
  const asOf = new Date().toISOString();
  await writeOrders(database(), 50);
  await scale(0);
  await changePool({ disruption: { consolidateAfter: '0s' } });
  const labelSelector = `${worldKey}=${namespace}`;
  await expect
    .poll(async () => (await access.api.list(resources.nodes, { labelSelector })).items, {
      timeout: 300_000,
      interval: 1_000,
    })
    .toEqual([]);
  await changePool({ disruption: { consolidateAfter: '10m' } });

  const result = await runApproved(ground, rebind, { namespace, pvc: 'data-db-0', asOf });
  await scale(1);
  await readyPods(access.api, namespace, 'db');

  expect(result.status).toBe('recovered');
  expect([await listZones(), await readOrders(database())]).toEqual([[zone], deployed.table]);
});

it('leaves the database running until its NodePool allows another zone', { timeout }, async () => {
  const orders = await writeOrders(database(), 50);
  const evacuate = () => runApproved(ground, evacuation, { zone, addCapacity: false });

  expect(JSON.stringify(await evacuate())).toContain('NodePool pooled cannot use us-east-1b');
  expect([await listZones(), await readOrders(database())]).toEqual([[zone], orders]);

  await allowZones([zone, 'us-east-1c']);
  expect(await evacuate()).toEqual({ status: 'recovered', summary: expect.any(String) });
  expect([await listZones(), await readOrders(database())]).toEqual([['us-east-1c'], orders]);
});

it('empties a node that Karpenter launches in the zone after the volumes have moved', { timeout }, async () => {
  const late = 'late';
  await runApproved(ground, evacuation, { zone, end: true });
  // Its slow start keeps the evacuation waiting.
  await deployInZone(access, zone, () => deployLightWorkloads(access, late, 1, {}, 60));
  await access.api.create(karpenterResources.nodePools, createNodePool(late, worldKey));
  await allowZones([zone], late);
  const listPodsInZone = async () => {
    const pods = await readyPods(access.api, late, late);
    const names = (await listZoneNodes(access, zone)).map(({ metadata }) => metadata.name);
    return pods.filter(({ spec }) => names.includes(spec.nodeName));
  };

  const result = runApproved(ground, evacuation, { zone, addCapacity: false });
  await expect.poll(() => listZones(late), { timeout }).toEqual([expect.stringMatching(/1[bc]$/)]);
  const labels = { app: late };
  const spec = {
    containers: [{ name: late, image: 'busybox:1' }],
    nodeSelector: { [worldKey]: late },
    tolerations: [{ key: worldKey, value: late }],
  };
  await access.api.create(resources.deployments, {
    metadata: { namespace: late, name: late },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  });
  expect(await listPodsInZone()).toHaveLength(1);
  // With a budget of 0, Karpenter does not replace the drifted node by itself.
  await changePool({ disruption: { budgets: [{ nodes: '0' }] } }, late);
  await allowZones(['us-east-1b'], late);

  expect(await result).toEqual({ status: 'recovered', summary: expect.any(String) });
  expect(await listPodsInZone()).toEqual([]);
});
