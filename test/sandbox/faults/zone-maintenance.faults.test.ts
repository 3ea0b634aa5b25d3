/** Planned evacuations of a working zone, with Auto Scaling groups and no zonal shift. */
import { setTimeout as sleep } from 'node:timers/promises';
import { DescribeAutoScalingGroupsCommand, UpdateAutoScalingGroupCommand } from '@aws-sdk/client-auto-scaling';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { zoneOfVolume } from '../../../activities/kubernetes/volumes/volume-state.ts';
import { decideUpdate } from '../../../contracts/recovery/messages.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { zoneLabel } from '../../../sandbox/controllers/nodes/node-objects.ts';
import { withAutoScaling } from '../../../sandbox/faults/nodes/auto-scaling-client.ts';
import { openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { deployLightWorkloads } from '../../../sandbox/seed/light-workloads.ts';
import { readOrders, writeOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { podsOf, readyPods } from '../../../sandbox/seed/wait-for-workload.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import * as rebind from '../../../workflows/scenarios/volume-rebind/contract.ts';
import * as evacuation from '../../../workflows/scenarios/zone-evacuation/contract.ts';
import { approveWhenAsked, runApproved } from '../../matrix/approve.ts';
import { changeDatabasePod, deployInZone, writeDuring } from '../../worlds/nodes/zone-workloads.ts';
import { openRecoveryGround, progressAtRest, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { listVolumesOf } from '../../worlds/restores/claim-volumes.ts';
import { openPort } from '../../worlds/restores/restore-world.ts';
import { ownSandbox } from '../own-sandbox.ts';

const { sandbox, dispose } = ownSandbox();
const zone = 'us-east-1a';
const timeout = 900_000;
const recovered = { status: 'recovered', summary: expect.any(String) };
let access: Awaited<ReturnType<typeof openCluster>>;
let ground: Awaited<ReturnType<typeof openRecoveryGround>>;

beforeAll(async () => {
  await sandbox.up();
  access = await openCluster(sandbox.context);
  ground = await openRecoveryGround(sandbox, 'zone-maintenance');
}, 1_800_000);

afterEach(() => run(evacuation, { zone, end: true }), timeout);

afterAll(async () => {
  await ground?.close();
  await dispose();
});

const database = (namespace) => podDatabase(sandbox.context, { cluster: 'prod', namespace, name: 'db-0' });
const listZones = async (namespace) => [
  ...new Set((await listVolumesOf(openPort(sandbox), namespace)).map(zoneOfVolume)),
];

const run = (scenario, options) => runApproved(ground, scenario, options);

it('keeps the last writes of a pod that stops slowly, and moves the others first', { timeout }, async () => {
  await deployInZone(access, zone, () =>
    Promise.all(['draining', 'prompt'].map((namespace) => deployDatabase(access, { namespace }))),
  );
  const { spec } = await access.api.get(resources.statefulSets, { namespace: 'draining', name: 'db' });
  const containers = [{ ...spec.template.spec.containers[0], lifecycle: { preStop: { sleep: { seconds: 170 } } } }];
  await changeDatabasePod(access, 'draining', { terminationGracePeriodSeconds: 600, containers });

  const { result, acknowledged, lost } = await writeDuring(
    () => database('draining'),
    () => run(evacuation, { zone, addCapacity: false }),
  );

  expect([result, lost]).toEqual([recovered, []]);
  expect(acknowledged.length).toBeGreaterThan(100);
  const [[first], [last]] = await Promise.all(
    ['prompt', 'draining'].map((one) => listVolumesOf(openPort(sandbox), one)),
  );
  expect(Date.parse(first.metadata.creationTimestamp)).toBeLessThan(Date.parse(last.metadata.creationTimestamp));
});

it('finds a missing permission before it stops a pod, and moves the others past a quota', { timeout }, async () => {
  const namespaces = ['first', 'second'];
  await deployInZone(access, zone, () =>
    Promise.all(namespaces.map((namespace) => deployDatabase(access, { namespace }))),
  );
  const orders = await Promise.all(namespaces.map((one) => writeOrders(database(one), 50)));
  const readAll = () => Promise.all(namespaces.map((one) => readOrders(database(one))));
  const reject = (count, code, status) => sandbox.break('aws-error', { action: 'CreateVolume', count, code, status });
  const input = { cluster: 'prod', zone, addCapacity: false };
  const stepId = 'dry-run-volumes';

  // The plan, its confirmation and the step each make a dry run.
  await reject('3', 'UnauthorizedOperation', '403');
  const handle = await ground.start(evacuation.workflowType, evacuation.workflowId(input), input);
  await approveWhenAsked(handle, timeout);
  await progressAtRest(handle, stepId, ({ operatorRequest }) => operatorRequest?.stepId === stepId, timeout);
  expect(await readAll()).toEqual(orders);

  await reject('1', 'VolumeLimitExceeded', '400');
  await handle.executeUpdate(decideUpdate, { args: [{ actor: 'test', stepId, decision: 'skip' }] });
  expect(JSON.stringify(await resultOf(handle, timeout))).toMatch(/partial.*VolumeLimitExceeded/);
  expect((await Promise.all(namespaces.map(listZones))).flat().sort()).toEqual([zone, expect.stringMatching(/1[bc]$/)]);

  expect(await run(evacuation, input)).toEqual(recovered);
  expect(await readAll()).toEqual(orders);
});

it("moves the PVC of an idle CronJob to the zone of its application's PVC", { timeout }, async () => {
  const namespace = 'dumps';
  const apps = await deployInZone(access, zone, () => deployLightWorkloads(access, namespace, 2));
  await access.api.delete(resources.deployments, { namespace, name: apps[0].name });
  await expect.poll(() => podsOf(access.api, namespace, apps[0].name), { timeout }).toEqual([]);
  const volumes = apps.map(({ name }) => ({ name, persistentVolumeClaim: { claimName: name } }));
  const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'dump', image: 'busybox:1' }], volumes } };
  await openPort(sandbox).create(kinds.cronJob, {
    metadata: { namespace, name: 'dump' },
    spec: { schedule: '0 0 29 2 *', jobTemplate: { spec: { template } } },
  });

  expect(await run(evacuation, { zone, addCapacity: false })).toEqual(recovered);
  expect(await listZones(namespace)).toEqual([expect.stringMatching(/1[bc]$/)]);

  const other = (await listZones(namespace))[0] === 'us-east-1b' ? 'us-east-1c' : 'us-east-1b';
  const split = await run(rebind, { namespace, pvc: apps[1].name, zone: other, force: true });
  expect(JSON.stringify(split)).toMatch(/partial.*CronJob dumps\/dump/);
  expect(await run(rebind, split.nextActions[0].input)).toEqual(recovered);
  expect(await listZones(namespace)).toEqual([other]);
});

it("rolls both PVCs of a pod back into another zone while the pod's zone is fenced", { timeout }, async () => {
  const namespace = 'left';
  const { table, claims } = await deployInZone(access, zone, () =>
    deployDatabase(access, { namespace, twoClaims: true }),
  );
  await sleep(1_000);
  const asOf = new Date().toISOString();
  await writeOrders(database(namespace), 50);
  await run(evacuation, { zone, addCapacity: false, skipPvcs: [`${namespace}/data-db-0`] });
  expect([claims.length, await listZones(namespace)]).toEqual([2, [zone]]);

  expect(await run(rebind, { namespace, pvc: 'data-db-0', asOf })).toEqual(recovered);
  expect(await listZones(namespace)).toEqual([expect.stringMatching(/1[bc]$/)]);
  expect(await readOrders(database(namespace))).toEqual(table);
});

it('gets enough nodes in the other zones from a group that also launches in the evacuated one', {
  timeout,
}, async () => {
  const [namespace, name] = ['default', 'web'];
  const names = [...'abc'].map((letter) => `prod-workers-${letter}`);
  await withAutoScaling(sandbox, async (client) => {
    const { AutoScalingGroups } = await client.send(
      new DescribeAutoScalingGroupsCommand({ AutoScalingGroupNames: names }),
    );
    const VPCZoneIdentifier = AutoScalingGroups.map((group) => group.VPCZoneIdentifier).join();
    await client.send(
      new UpdateAutoScalingGroupCommand({
        AutoScalingGroupName: names[0],
        VPCZoneIdentifier,
        DesiredCapacity: 6,
        MaxSize: 6,
      }),
    );
  });
  const countNodes = async (operator) =>
    (
      await access.api.list(resources.nodes, {
        labelSelector: `${zoneLabel}${operator}${zone},!node-role.kubernetes.io/control-plane`,
      })
    ).items.length;
  await expect.poll(() => countNodes('!='), { timeout: 120_000 }).toBe(8);
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name, image: 'busybox:1' }] } };
  await deployInZone(access, zone, async () => {
    await access.api.create(resources.deployments, {
      metadata: { namespace, name },
      spec: { replicas: 20, selector: { matchLabels: labels }, template },
    });
    await readyPods(access.api, namespace, name, 20);
  });

  expect(await run(evacuation, { zone })).toEqual(recovered);
  expect([await countNodes('='), await countNodes('!=')]).toEqual([3, 10]);
});
