/** Evacuations that must neither strand a pod nor lose a write, with PostgreSQL and the real scheduler and Karpenter. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { cancelUpdate, decideUpdate } from '../../../contracts/recovery/messages.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { fault as zoneDown } from '../../../sandbox/faults/nodes/zone-down.ts';
import { createNodePool, karpenterResources } from '../../../sandbox/karpenter/karpenter-objects.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { boundVolume } from '../../../sandbox/seed/bound-volume.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { readOrders, writeOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { podsOf } from '../../../sandbox/seed/wait-for-workload.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import * as rebind from '../../../workflows/scenarios/volume-rebind/contract.ts';
import { workflowId, workflowType } from '../../../workflows/scenarios/zone-evacuation/contract.ts';
import { approveWhenAsked } from '../../matrix/approve.ts';
import { worldKey } from '../../worlds/nodes/node-world.ts';
import { skipGracePeriod } from '../../worlds/nodes/terminated-node.ts';
import {
  anchorInZone,
  changeDatabasePod,
  deployInZone,
  listZoneNodes,
  waitForZoneNodes,
  writeDuring,
} from '../../worlds/nodes/zone-workloads.ts';
import {
  openRecoveryGround,
  progressAtRest,
  type RecoveryGround,
  resultOf,
} from '../../worlds/recovery-in-namespace.ts';
import { ownSandbox } from '../own-sandbox.ts';

const { sandbox, dispose } = ownSandbox();
const zone = 'us-east-1a';
const timeout = 900_000;
let access: ClusterAccess;
let ground: RecoveryGround;

beforeAll(async () => {
  await sandbox.up({ extras: ['eks', 'karpenter'] });
  access = await openCluster(sandbox.context);
  // Karpenter would launch a node for a Pending pod, and delete it with the last test's pods when the zone goes down.
  await access.api.patch(karpenterResources.nodePools, { name: 'default' }, { spec: { limits: { cpu: '0' } } });
  ground = await openRecoveryGround(sandbox, 'zone-placement');
}, 1_800_000);

afterAll(async () => {
  await ground?.close();
  await dispose();
});

const database = (namespace: string) => podDatabase(sandbox.context, { cluster: 'prod', namespace, name: 'db-0' });
const volumeOf = async (namespace: string) => (await boundVolume(access.api, namespace, 'data-db-0'))?.handle;

async function start(options: object) {
  const input = { cluster: 'prod', zone, approval: 'automatic', ...options } as const;
  const handle = await ground.start(workflowType, workflowId(input), input);
  await approveWhenAsked(handle, timeout);
  return handle;
}

const run = async (options: object) => resultOf(await start(options), timeout);
const waitForOrders = (namespace: string) =>
  waitFor(`the database in ${namespace}`, () => readOrders(database(namespace)), { timeoutMs: 240_000 });

it('asks before it uses an older snapshot of a volume that works, and a cancel loses nothing', {
  timeout,
}, async () => {
  const namespace = 'stalled';
  const { claims } = await deployInZone(access, zone, () => deployDatabase(access, { namespace }));
  const newer = await writeOrders(database(namespace), 150);
  await access.front.slowSnapshots(3 * 3_600_000);
  const handle = await start({ snapshotTimeoutSeconds: 3, addCapacity: false });

  const question = async (stepId: string) =>
    (await progressAtRest(handle, stepId, ({ operatorRequest }) => operatorRequest?.stepId === stepId, timeout))
      .operatorRequest;
  await question('snapshot-early');
  expect(await readOrders(database(namespace))).toEqual(newer);
  await handle.executeUpdate(decideUpdate, { args: [{ actor: 'test', stepId: 'snapshot-early', decision: 'skip' }] });
  expect(await question('snapshot-volumes')).toMatchObject({
    code: 'snapshot-not-completed',
    allowed: expect.arrayContaining(['retry', 'skip']),
  });
  await handle.executeUpdate(cancelUpdate, { args: [{ actor: 'test' }] });

  expect(await resultOf(handle, timeout)).toMatchObject({ status: 'cancelled' });
  await access.front.finishSnapshots();
  expect(await volumeOf(namespace)).toBe(claims[0].handle);
  expect(await waitForOrders(namespace)).toEqual(newer);
});

it('keeps every acknowledged row while snapshots are slow and Karpenter can launch nodes in the zone', {
  timeout,
}, async () => {
  const namespace = 'writing';
  await access.api.create(karpenterResources.nodePools, createNodePool(namespace, worldKey));
  await deployInZone(access, zone, () => deployDatabase(access, { namespace }));
  await changeDatabasePod(access, namespace, {
    nodeSelector: { [worldKey]: namespace },
    tolerations: [{ key: worldKey, value: namespace }],
  });
  const old = await volumeOf(namespace);
  await access.front.slowSnapshots(40_000);

  const { result, acknowledged, lost } = await writeDuring(
    () => database(namespace),
    () => run({ snapshotTimeoutSeconds: 15 }),
  );
  await access.front.finishSnapshots();

  expect(result).toEqual({ status: 'recovered', summary: expect.any(String) });
  expect(await volumeOf(namespace)).not.toBe(old);
  // The pod ran through the first snapshot.
  expect(acknowledged.length).toBeGreaterThan(100);
  expect(lost).toEqual([]);
  expect(await run({ end: true })).toMatchObject({ status: 'recovered' });
});

it('brings each database back when its own snapshot completes, and leaves one that its topology spread would strand', {
  timeout,
}, async () => {
  const namespaces = ['quick', 'slow', 'stuck', 'spread'];
  const deployed = await deployInZone(access, zone, () =>
    Promise.all(namespaces.map((namespace) => deployDatabase(access, { namespace }))),
  );
  const old = Object.fromEntries(deployed.map(({ namespace, claims }) => [namespace, claims[0].handle]));
  const topologyKey = 'topology.kubernetes.io/zone';
  for (const name of ['us-east-1b', 'us-east-1c']) {
    await access.api.create(resources.pods, {
      metadata: { namespace: 'spread', name, labels: { app: 'peer' } },
      spec: { nodeSelector: { [topologyKey]: name }, containers: [{ name: 'app', image: 'busybox:1' }] },
    });
  }
  const labelSelector = { matchExpressions: [{ key: 'app', operator: 'Exists' }] };
  const constraint = { maxSkew: 1, topologyKey, whenUnsatisfiable: 'DoNotSchedule', labelSelector };
  await changeDatabasePod(access, 'spread', { topologySpreadConstraints: [constraint] });
  const newer = await Promise.all(namespaces.map((namespace) => writeOrders(database(namespace), 150)));
  for (const volumeId of [old.slow, old.stuck]) await access.front.slowSnapshots(30 * 3_600_000, volumeId);
  const handle = await start({ snapshotTimeoutSeconds: 5, addCapacity: false });
  const question = (stepId, text) =>
    progressAtRest(
      handle,
      stepId,
      ({ operatorRequest: asked }) => asked?.stepId === stepId && asked.message.includes(text),
      timeout,
    );
  const decide = (stepId, decision) =>
    handle.executeUpdate(decideUpdate, { args: [{ actor: 'test', stepId, decision }] });

  await question('snapshot-early', '');
  await decide('snapshot-early', 'skip');
  await question('move-late-pvcs', 'slow/data-db-0');
  expect(await waitForOrders('quick')).toEqual(newer[0]);
  expect(await volumeOf('quick')).not.toBe(old.quick);
  await access.front.finishSnapshots(old.slow);
  await decide('move-late-pvcs', 'retry');
  expect(await waitForOrders('slow')).toEqual(newer[1]);
  await question('move-late-pvcs', 'PVC stuck/data-db-0');
  expect(await volumeOf('stuck')).toBe(old.stuck);
  await decide('move-late-pvcs', 'skip');

  expect(JSON.stringify(await resultOf(handle, timeout))).toMatch(/spread.*topology spread.*nodeTaintsPolicy: Honor/);
  await access.front.finishSnapshots(old.stuck);
  expect(await waitForOrders('stuck')).toEqual(deployed[2].table);
  expect([await volumeOf('spread'), await readOrders(database('spread'))]).toEqual([old.spread, newer[3]]);

  const spec = { template: { spec: { topologySpreadConstraints: [{ ...constraint, nodeTaintsPolicy: 'Honor' }] } } };
  await access.api.patch(resources.statefulSets, { namespace: 'spread', name: 'db' }, { spec });
  await waitFor('the rollout', async () => (await podsOf(access.api, 'spread', 'db'))[0]?.status.phase === 'Pending', {
    timeoutMs: timeout,
  });
  expect(await run({ addCapacity: false })).toMatchObject({ status: 'recovered' });
  expect(await waitForOrders('spread')).toEqual(newer[3]);
  expect(await run({ end: true })).toMatchObject({ status: 'recovered' });
});

it('leaves PVCs their volumes if their pods cannot run elsewhere, so they lose nothing when the zone returns', {
  timeout,
}, async () => {
  const namespaces = ['one-group', 'anchored', 'moved'];
  const deployed = await deployInZone(access, zone, () =>
    Promise.all(namespaces.map((namespace) => deployDatabase(access, { namespace }))),
  );
  const [pod] = await podsOf(access.api, 'one-group', 'db');
  await access.api.patch(
    resources.nodes,
    { name: pod?.spec?.nodeName ?? '' },
    { metadata: { labels: { pool: 'db' } } },
  );
  await changeDatabasePod(access, 'one-group', { nodeSelector: { pool: 'db' } });
  await anchorInZone(access, 'anchored', 'db', zone);
  const newer = await Promise.all(namespaces.map((namespace) => writeOrders(database(namespace), 150)));
  await zoneDown.break(sandbox, { cluster: 'prod', zone, snapshots: 'fail', lists: 'omit', announced: 'true' });
  for (const { metadata } of await listZoneNodes(access, zone)) await skipGracePeriod(access, metadata?.name ?? '');

  const result = await run({ readyTimeoutSeconds: 30, snapshotTimeoutSeconds: 10 });

  expect(result).toMatchObject({ status: 'partial' });
  expect(JSON.stringify(result)).toMatch(/one-group.*no node group there can launch/);
  expect(JSON.stringify(result)).toMatch(/anchored.*cannot be scheduled in the target zone/);
  const old = deployed.map(({ claims }) => claims[0].handle);
  expect(await Promise.all(namespaces.map(volumeOf))).toEqual([old[0], old[1], expect.not.stringContaining(old[2])]);

  await zoneDown.heal?.(sandbox, { cluster: 'prod', zone });
  await waitForZoneNodes(access, zone, true);
  expect(await run({ end: true })).toMatchObject({ status: 'recovered' });
  // The PVC that moved lost its newest rows, which its old volume still has.
  const back = { cluster: 'prod', namespace: 'moved', pvc: 'data-db-0', volumeId: old[2], force: true };
  const handle = await ground.start(rebind.workflowType, rebind.workflowId(back), back);
  await approveWhenAsked(handle, timeout);
  expect(await resultOf(handle, timeout)).toEqual({
    status: 'recovered',
    summary: expect.any(String),
    undo: [expect.anything()],
  });
  expect(await Promise.all(namespaces.map(waitForOrders))).toEqual(newer);
});
