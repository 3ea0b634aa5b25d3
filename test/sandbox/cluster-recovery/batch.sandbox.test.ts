/** Several lost volumes in one state machine. */

import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  approveUpdate,
  cancelUpdate,
  decideUpdate,
  pauseUpdate,
  progressQuery,
  reportQuery,
  resumeUpdate,
} from '../../../contracts/recovery/messages.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { deployLightWorkloads } from '../../../sandbox/seed/light-workloads.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { whenBound } from '../../../sandbox/seed/wait-for-workload.ts';
import { snapshotVolume } from '../../../sandbox/seed/workloads.ts';
import { workflowId, workflowType } from '../../../workflows/scenarios/cluster-recovery/contract.ts';
import { answerEverything } from '../../worlds/answering.ts';
import { recoveredProblems, undoneProblems } from '../../worlds/claim-problems.ts';
import { inputOf, lose, workflowIdOf, worldOfLight } from '../../worlds/claim-world.ts';
import {
  awaitsApproval,
  openRecoveryGround,
  progressAtRest,
  progressUntil,
  type RecoveryGround,
  resultOf,
} from '../../worlds/recovery-in-namespace.ts';
import { deployStatefulSet, getPodUids } from '../../worlds/stateful-set.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const namespaces = ['batch', 'batch-cancelled', 'batch-steered', 'batch-terminated', 'batch-lost', 'batch-set'].map(
  (name) => `${name}-${process.pid}`,
);
let ground: RecoveryGround;
let access: ClusterAccess;

beforeAll(async () => {
  access = await openCluster(sandbox.context);
  ground = await openRecoveryGround(sandbox, `batch-${process.pid}`);
});

afterAll(async () => {
  await ground?.close();
  for (const namespace of namespaces) await removeNamespace(access, namespace);
});

async function loseVolumes(namespace, count = 4) {
  const apps = await deployLightWorkloads(access, namespace, count);
  const worlds = apps.map((app) => ({ ...app, ...worldOfLight(app) }));
  for (const world of worlds) await lose(sandbox, world);
  return worlds;
}

const start = (namespace, approval) =>
  ground.start(workflowType, workflowId({ cluster: 'prod' }), {
    ...{ cluster: 'prod', approval, requestedBy: 'jo', layers: ['data'], namespaces: [namespace] },
  });
const getChild = (world) => ground.temporal.client.workflow.getHandle(workflowIdOf(world));
const getRecoveryId = async (world) => (await getChild(world).describe()).raw.workflowExecutionInfo.firstRunId;
const approve = (handle, { hash }) =>
  handle.executeUpdate(approveUpdate, { args: [{ actor: 'sam', planHash: hash, decision: 'approve' }] });

async function listActivities(handle) {
  const { events } = await handle.fetchHistory();
  return events.flatMap((event) => event.activityTaskScheduledEventAttributes?.activityType.name ?? []);
}

/** A pod with a finalizer keeps its set in the transition to `stopped`. */
async function holdPods(worlds, isHeld) {
  const { items } = await access.api.list(resources.pods);
  for (const { namespace, name, labels, finalizers = [] } of items.map(({ metadata }) => metadata)) {
    if (!worlds.some((world) => world.namespace === namespace && world.name === labels?.app)) continue;
    if (isHeld || finalizers.length > 0)
      await access.api.patch(
        resources.pods,
        { namespace, name },
        { metadata: { finalizers: isHeld ? ['example.com/hold'] : null } },
      );
  }
}

async function waitUntilScaledDown(worlds) {
  const getReplicas = async ({ namespace, name }) =>
    (await access.api.get(resources.deployments, { namespace, name })).spec.replicas;
  await expect.poll(() => Promise.all(worlds.map(getReplicas)), { timeout: 120_000 }).toEqual(worlds.map(() => 0));
}

it('one approval covers the batch, and a volume that is stuck or has changed holds up no other', async () => {
  const worlds = await loseVolumes(namespaces[0], 11);
  const [stuck, changed, ...others] = worlds;
  await access.front.failNextVolumesOf(stuck.snapshotId, 3);
  const handle = await start(namespaces[0], 'required');
  const { plan } = await progressAtRest(handle, 'the plan', awaitsApproval);
  await access.api.patch(
    resources.deployments,
    { namespace: changed.namespace, name: changed.name },
    { spec: { replicas: 2 } },
  );
  await approve(handle, plan);

  for (const world of others) {
    await expect
      .poll(
        () =>
          getChild(world)
            .describe()
            .then(Boolean, () => false),
        { timeout: 120_000 },
      )
      .toBe(true);
    expect(await resultOf(getChild(world))).toMatchObject({ status: 'recovered' });
  }
  const isOfMachine = (name) => /VolumeSets|^plan|Scopes|Definitions/.test(name);
  expect((await listActivities(getChild(others[0]))).filter(isOfMachine)).toEqual([]);
  expect(await listActivities(handle)).toEqual(
    expect.arrayContaining(['create', 'stop', 'bind', 'commit', 'start'].map((verb) => `${verb}VolumeSets`)),
  );
  const report = await getChild(others[0]).query(reportQuery);
  expect(report).toMatchObject({ requestedBy: 'jo', parentWorkflowId: handle.workflowId });
  expect(report.steps.filter(({ state, startedAt, endedAt }) => state !== 'done' || endedAt < startedAt)).toEqual([]);
  expect(report.evidence.map(({ claim, outcome }) => `${claim} ${outcome}`)).toEqual([
    'restored proved',
    'bound proved',
    'ready proved',
  ]);

  const asked = await progressAtRest(getChild(changed), 'the changed plan', awaitsApproval);
  await approve(handle, asked.plan);
  await progressAtRest(handle, 'the stuck volume', ({ operatorRequest }) => operatorRequest !== null);
  const stepId = `${workflowIdOf(stuck)}#create-volume`;
  await handle.executeUpdate(decideUpdate, { args: [{ actor: 'sam', stepId, decision: 'retry' }] });
  await progressUntil(getChild(changed), 'the start', ({ steps }) =>
    steps.some(({ id, state }) => id === 'start-workload' && state === 'done'),
  );
  await access.api.patch(
    resources.deployments,
    { namespace: changed.namespace, name: changed.name },
    { spec: { replicas: 1 } },
  );

  expect(await resultOf(handle)).toMatchObject({ status: 'recovered' });
  const { layers, recoveryPoints } = await handle.query(reportQuery);
  expect(layers[0].recoveries.map((one) => one.workflowId).sort()).toEqual(worlds.map(workflowIdOf).sort());
  expect(recoveryPoints.filter(({ of }) => of === 'claim')).toHaveLength(worlds.length);
  for (const world of [stuck, ...others])
    expect(await recoveredProblems(access, world, await getRecoveryId(world))).toEqual([]);
});

it('a cancel rolls back each volume that has not passed its point of no return', async () => {
  const worlds = await loseVolumes(namespaces[1]);
  const handle = await start(namespaces[1], 'automatic');
  await progressUntil(handle, 'the children', ({ children = [] }) => children.length === worlds.length);
  const isStopped = async () =>
    (await access.api.list(resources.deployments)).items.some(
      ({ metadata, spec }) => metadata.namespace === namespaces[1] && spec.replicas === 0,
    );
  await expect.poll(isStopped, { timeout: 120_000, interval: 50 }).toBe(true);
  await handle.executeUpdate(cancelUpdate, { args: [{ actor: 'sam' }] });

  expect(await resultOf(handle)).toMatchObject({ status: 'cancelled' });
  const results = await Promise.all(worlds.map((world) => resultOf(getChild(world))));
  const rolledBack = worlds.filter((_, index) => results[index].left?.length === 0);
  expect(rolledBack.length).toBeGreaterThan(0);
  for (const world of rolledBack) expect(await undoneProblems(access, world, await getRecoveryId(world))).toEqual([]);
  expect(await isStopped()).toBe(false);
});

it('the ID of a PVC cancels or pauses only its recovery, and a pod that does not stop holds up no other', async () => {
  const worlds = await loseVolumes(namespaces[2]);
  const [cancelled, paused, slow, other] = worlds;
  await holdPods(worlds, true);
  const handle = await start(namespaces[2], 'automatic');
  await waitUntilScaledDown(worlds);
  expect(await getChild(other).query(progressQuery)).toMatchObject({
    phase: 'executing',
    plan: { scenario: 'volume-rebind' },
  });
  await getChild(cancelled).executeUpdate(cancelUpdate, { args: [{ actor: 'sam' }] });
  await getChild(paused).executeUpdate(pauseUpdate, { args: [{ actor: 'sam' }] });
  const countRequests = async () =>
    (await handle.fetchHistory()).events.filter(
      (one) => one.workflowExecutionSignaledEventAttributes?.signalName === 'leave-batch',
    ).length;
  await expect.poll(countRequests).toBeGreaterThanOrEqual(2);
  await holdPods([cancelled, paused, other], false);

  expect(await resultOf(getChild(other))).toMatchObject({ status: 'recovered' });
  expect(await resultOf(getChild(cancelled))).toMatchObject({
    status: 'cancelled',
    reason: 'cancelled by sam',
    left: [],
  });
  expect(await undoneProblems(access, cancelled, await getRecoveryId(cancelled))).toEqual([]);
  const { steps } = await progressAtRest(getChild(paused), 'the pause', ({ standstill }) => standstill === 'paused');
  expect(steps.find(({ id }) => id === 'swap-volume-object').state).toBe('pending');
  await progressUntil(getChild(slow), 'its own wait', ({ steps: own }) =>
    own.some(({ id, state }) => id.startsWith('hold-') && state === 'running'),
  );

  await holdPods([slow], false);
  await getChild(paused).executeUpdate(resumeUpdate, { args: [{ actor: 'sam' }] });
  expect(await resultOf(handle)).toMatchObject({ status: 'partial' });
  for (const world of [paused, slow, other])
    expect(await recoveredProblems(access, world, await getRecoveryId(world))).toEqual([]);
});

it('the members of a terminated batch read their progress from the cluster, and roll back', async () => {
  const worlds = await loseVolumes(namespaces[3], 2);
  await holdPods(worlds, true);
  const handle = await start(namespaces[3], 'automatic');
  await waitUntilScaledDown(worlds);
  await handle.terminate();
  await holdPods(worlds, false);
  for (const world of worlds) {
    expect(await resultOf(getChild(world))).toMatchObject({ status: 'cancelled', left: [] });
    expect(await undoneProblems(access, world, await getRecoveryId(world))).toEqual([]);
  }
});

it('recovers a StatefulSet under a disruption budget whose two pods have each lost two volumes', async () => {
  const namespace = namespaces[5];
  await deployStatefulSet(access, namespace, { replicas: 2, templates: ['data', 'wal'] });
  const claims = ['data-app-0', 'wal-app-0', 'data-app-1', 'wal-app-1'];
  const getHandle = async (claim) => (await whenBound(access.api, namespace, claim)).handle;
  const snapshots = await Promise.all(
    claims.map(async (claim) => snapshotVolume(access, namespace, claim, await getHandle(claim))),
  );
  for (const claim of claims) await lose(sandbox, { namespace, claim });
  const handle = await start(namespace, 'required');
  const operator = answerEverything(handle, 1_000);
  const result = await resultOf(handle).finally(() => void operator.stop());

  expect(result).toMatchObject({ status: 'recovered' });
  expect(await operator.stop()).toHaveLength(1);
  expect(Object.keys(await getPodUids(access, namespace, 2)).sort()).toEqual(['app-0', 'app-1']);
  const getSource = async (claim) => (await access.cloud.volume(await getHandle(claim))).SnapshotId;
  expect(await Promise.all(claims.map(getSource))).toEqual(snapshots);
});

it('a run on another Temporal takes over each member of a batch that was lost', async () => {
  const worlds = await loseVolumes(namespaces[4], 2);
  await holdPods(worlds, true);
  await start(namespaces[4], 'automatic');
  await waitUntilScaledDown(worlds);
  const lostIds = await Promise.all(worlds.map(getRecoveryId));
  await ground.worker().kill();
  await holdPods(worlds, false);
  const next = await openRecoveryGround(sandbox, `batch-next-${process.pid}`, {
    REKINDLE_INSTALLATION: ground.temporal.namespace,
  });
  try {
    for (const [index, world] of worlds.entries()) {
      const handle = await next.start('volumeRebind', workflowIdOf(world), inputOf(world));
      const { plan } = await progressAtRest(handle, 'the takeover', awaitsApproval);
      expect(plan.summary).toContain(`Take over lost run ${lostIds[index]}`);
      await approve(handle, plan);
      expect(await resultOf(handle)).toMatchObject({ status: 'recovered' });
      expect(await recoveredProblems(access, world, lostIds[index])).toEqual([]);
    }
  } finally {
    await next.close();
  }
});
