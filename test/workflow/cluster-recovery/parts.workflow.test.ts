import { randomUUID } from 'node:crypto';
import { ApplicationFailure, Client, Connection } from '@temporalio/client';
import { NativeConnection, Worker } from '@temporalio/worker';
import { afterAll, beforeAll, expect, inject, it } from 'vitest';
import { reportDetail } from '../../../activities/runtime/activity-runtime.ts';
import { withWaits } from '../../../client/recoveries/pending-waits.ts';
import { localHeartbeat, minHeartbeatIntervalMs, resolveHeartbeat } from '../../../contracts/heartbeat.ts';
import {
  approveUpdate,
  cancelUpdate,
  decideUpdate,
  progressQuery,
  reportQuery,
} from '../../../contracts/recovery/messages.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import { heartbeatInterceptor } from '../../../worker/interceptors/heartbeat.ts';
import type { PlannedChild } from '../../../workflows/scenarios/cluster-recovery/model.ts';
import { bundledWorkflows } from '../../worlds/bundled-workflows.ts';
import { awaitsApproval, progressUntil } from '../../worlds/recovery-in-namespace.ts';
import { barrier, LadderWorld } from '../engine/ladder-run.ts';
import type { ClaimActivities } from './layers-workflows.ts';

const taskQueue = `layers-${randomUUID()}`;
const versions = new Map<string, number>();
const mended: string[] = [];
/** Called at the start of each repair; throw to fail it, await to hold it. */
let onMend: (claim: string) => Promise<void> | void = () => {};
let connection: Connection;
let client: Client;
let stop: () => Promise<void>;

beforeAll(async () => {
  const address = inject('temporalAddress');
  const native = await NativeConnection.connect({ address });
  connection = await Connection.connect({ address });
  client = new Client({ connection });
  const { admitRecovery, saveReport } = new LadderWorld().activities();
  const activities: ClaimActivities & Record<string, unknown> = {
    admitRecovery: async ({ input }: { input: object }) =>
      admitRecovery({ input: { rungs: ['any'], ...input } as never }),
    saveReport,
    // No plan is confirmed for a batch, so each child plans and runs its own steps.
    planBatch: async () => ({ version: 1, value: [], notes: [] }),
    // The other run is already executing.
    takeOverRun: async () => false,
    inspect: async (claim) => versions.get(claim) ?? 1,
    mend: async (claim) => {
      await onMend(claim);
      mended.push(claim);
      return 'mended';
    },
    forsake: async (claim) => `${claim} is as lost as before`,
  };
  const worker = await Worker.create({
    connection: native,
    taskQueue,
    workflowBundle: await bundledWorkflows(new URL('./layers-workflows.ts', import.meta.url)),
    activities,
    interceptors: { activity: [heartbeatInterceptor(resolveHeartbeat(localHeartbeat))] },
    maxHeartbeatThrottleInterval: minHeartbeatIntervalMs,
  });
  const running = worker.run();
  stop = async () => {
    worker.shutdown();
    await running;
    await native.close();
  };
});

afterAll(async () => {
  await stop?.();
  await connection?.close();
});

/** The plan of a claim as it is now. */
async function plannedPart(cluster: string, pvc: string): Promise<PlannedChild> {
  const input = { cluster, namespace: 'shop', pvc };
  const args = [{ ...input, dryRun: true }];
  const seen = await client.workflow.execute('volumeRebind', { taskQueue, workflowId: randomUUID(), args });
  const planHash = (seen as RecoveryResult & { planHash: string }).planHash;
  return { part: { slug: 'volume-rebind', rank: 1, input }, planHash, expectedSeconds: 1 };
}

/** A recovery of the whole, to whose plan a person has agreed; `meanwhile` happens between that and its parts. */
async function start(names: readonly string[], meanwhile: (cluster: string) => Promise<void> | void = () => {}) {
  const cluster = `c-${randomUUID().slice(0, 8)}`;
  const claims = names.map((name) => `${name}-${cluster}`);
  const parts = await Promise.all(claims.map((claim) => plannedPart(cluster, claim)));
  await meanwhile(cluster);
  const work = {
    ...{ cluster, namespaces: null, well: [], approval: 'whole', checkedNamespaces: [] },
    layers: [{ layer: 'data', parts, left: [] }],
  };
  const workflowId = `cluster-recovery/${cluster}`;
  const handle = await client.workflow.start('clusterRecovery', { taskQueue, workflowId, args: [{ cluster, work }] });
  return { handle, claims, ids: claims.map((claim) => `volume-rebind/${cluster}/shop/${claim}`) };
}

const result = (handle: { result(): Promise<unknown> }) => handle.result() as Promise<RecoveryResult>;

it('a part whose facts drifted from what was approved asks again at the whole, and the others go on', async () => {
  const { handle, claims, ids } = await start(['calm', 'drifting'], (cluster) => {
    versions.set(`drifting-${cluster}`, 2);
  });
  const asked = await progressUntil(handle, 'the question', awaitsApproval);
  expect(asked.plan?.summary).toBe(`${ids[1]}: mend ${claims[1]}`);
  await expect.poll(() => mended.filter((claim) => claims.includes(claim))).toEqual([claims[0]]);
  const planHash = asked.plan?.hash ?? '';
  await handle.executeUpdate(approveUpdate, { args: [{ actor: 'kim', planHash, decision: 'approve' }] });
  expect(await result(handle)).toMatchObject({ status: 'recovered' });

  const report = await handle.query(reportQuery);
  expect(report.decisions).toContainEqual(
    expect.objectContaining({ actor: 'kim', what: expect.stringMatching(/^Approved plan .* forwarded/) }),
  );
  expect(report.recoveryPoints?.map(({ name, seconds }) => [name.split('-')[0], seconds])).toEqual([
    ['shop/calm', 60],
    ['shop/drifting', 120],
    ['shop', 120],
  ]);
  expect(report.times.recoveryPointSeconds).toBe(120);
  for (const id of ids) expect(report.timeline.some(({ what }) => what.startsWith(`${id}: `))).toBe(true);
});

it('shows what a child recovery waits for', async () => {
  const held = barrier();
  onMend = () => {
    reportDetail('vol-1 is creating');
    return held.wait();
  };
  const { handle, ids } = await start(['slow']);
  const show = async () => withWaits(client, handle, await handle.query(progressQuery));
  const wait = { workflowId: ids[0], activity: 'mend', detail: 'vol-1 is creating' };
  try {
    await expect.poll(show, { timeout: 30_000 }).toMatchObject({
      waits: expect.arrayContaining([expect.objectContaining(wait)]),
      steps: [{ detail: expect.stringMatching(new RegExp(`^${ids[0]}: .*vol-1 is creating`)) }],
      children: [{ workflowId: ids[0], stepId: 'data', status: 'running', waitingFor: ['vol-1 is creating'] }],
    });
    const later = await withWaits(client, handle, await handle.query(progressQuery), Date.now() + 360_000);
    expect(later.children?.[0]?.elapsedSeconds).toBeGreaterThanOrEqual(360);
    expect(later.children?.[0]).toMatchObject({ currentStep: expect.stringMatching(/mend/i), etaSeconds: null });
  } finally {
    onMend = () => {};
    held.open();
  }
  expect(await result(handle)).toMatchObject({ status: 'recovered' });
  const ended = [{ workflowId: ids[0], status: 'recovered', endedAt: expect.any(Number) }];
  expect((await show()).children).toMatchObject(ended);
  expect((await handle.query(reportQuery)).children).toMatchObject(ended);
});

it('a decision that is given to the whole reaches the part that is parked', async () => {
  onMend = (claim) => {
    if (claim.startsWith('stuck'))
      throw ApplicationFailure.create({ type: 'forbidden', message: 'may not', nonRetryable: true });
  };
  const { handle, ids } = await start(['stuck', 'easy']);
  const parked = await progressUntil(handle, 'the parked part', ({ operatorRequest }) => operatorRequest !== null);
  expect(parked).toMatchObject({ standstill: 'needs-operator', etaSeconds: null });
  const { stepId = '', allowed, code } = parked.operatorRequest ?? {};
  expect([stepId, allowed, code]).toEqual([`${ids[0]}#mend`, ['retry', 'abort'], 'forbidden']);
  const decide = (more: object) =>
    handle.executeUpdate(decideUpdate, { args: [{ actor: 'kim', stepId, decision: 'retry', ...more }] });
  await expect(decide({ decision: 'skip' })).rejects.toThrow();
  onMend = () => {};
  await decide({});
  expect(await result(handle)).toMatchObject({ status: 'recovered' });
  expect((await handle.query(progressQuery)).operatorRequest).toBeNull();
});

it('a cancel reaches the parts, and what they declare is declared by the whole', async () => {
  let release = () => {};
  const held = new Promise<void>((resolve) => {
    release = resolve;
  });
  const arrived = new Set<string>();
  onMend = (claim) => {
    arrived.add(claim);
    return held;
  };
  const { handle, claims, ids } = await start(['first', 'second']);
  await expect.poll(() => arrived.size).toBe(2);
  await handle.executeUpdate(cancelUpdate, { args: [{ actor: 'kim' }] });
  // Temporal delivers the cancel to each child asynchronously, and a child that finishes first ends recovered.
  for (const id of ids) {
    const events = async () => (await client.workflow.getHandle(id).fetchHistory()).events ?? [];
    await expect
      .poll(async () => (await events()).some((event) => event.workflowExecutionCancelRequestedEventAttributes), {
        timeout: 30_000,
      })
      .toBe(true);
  }
  release();
  onMend = () => {};
  const end = await result(handle);
  expect(end).toMatchObject({ status: 'cancelled', left: [] });
  const undone = end.status === 'cancelled' ? end.undone.join() : '';
  for (const [index, id] of ids.entries()) expect(undone).toContain(`${id}: Forsake ${claims[index]}`);
});

it('a recovery of the same claim that somebody else started is named, and keeps the others from nothing', async () => {
  let release = () => {};
  const held = new Promise<void>((resolve) => {
    release = resolve;
  });
  onMend = (claim) => (claim.startsWith('taken') ? held : undefined);
  const { handle, ids } = await start(['taken', 'free'], async (cluster) => {
    const pvc = `taken-${cluster}`;
    const workflowId = `volume-rebind/${cluster}/shop/${pvc}`;
    await client.workflow.start('volumeRebind', { taskQueue, workflowId, args: [{ cluster, namespace: 'shop', pvc }] });
  });
  const end = await result(handle);
  release();
  onMend = () => {};
  expect(end).toMatchObject({ status: 'partial', problems: [{ target: ids[0] }] });
  expect(JSON.stringify(end)).toContain('scope-held');
  await client.workflow.getHandle(ids[0] ?? '').result();
});

/** Nodes, volumes of the priorities 1 and 3, and a namespace of priority 2. Each child runs until it is released. */
async function startLayers() {
  const cluster = `c-${randomUUID().slice(0, 8)}`;
  const holds = { nodes: barrier(), first: barrier(), namespace: barrier(), last: barrier() };
  const started: string[] = [];
  const failing = new Set<string>();
  onMend = async (name) => {
    started.push(name);
    await holds[name].wait();
    if (failing.has(name)) throw ApplicationFailure.nonRetryable('no capacity', 'capacity-missing');
  };
  const plan = async (name, slug, rank) => {
    const { part, ...planned } = await plannedPart(cluster, name);
    return { ...planned, part: { slug, rank, input: { ...part.input, backup: 'latest', namespaces: ['shop'] } } };
  };
  const layers = [
    { layer: 'nodes', parts: [await plan('nodes', 'node-replacement', 0)] },
    { layer: 'data', parts: [await plan('last', 'volume-rebind', 3), await plan('first', 'volume-rebind', 1)] },
    { layer: 'applications', parts: [await plan('namespace', 'namespace-restore', 2)] },
  ].map((layer) => ({ ...layer, left: [] }));
  const work = { cluster, namespaces: null, well: [], approval: 'whole', checkedNamespaces: [], layers };
  const handle = await client.workflow.start('clusterRecovery', {
    taskQueue,
    workflowId: cluster,
    args: [{ cluster, work }],
  });
  await expect.poll(() => started.toSorted()).toEqual(['first', 'last', 'nodes']);
  return { handle, holds, started, failing };
}

it('restores volumes while nodes launch, and a namespace after the nodes and the volumes of higher priority', async () => {
  const { handle, holds, started } = await startLayers();
  const { children } = await handle.query(progressQuery);
  expect(children?.map(({ stepId }) => stepId)).toEqual(['nodes', 'data', 'data']);
  expect(children?.[1]?.workflowId).toMatch(/first$/);
  holds.nodes.open();
  await progressUntil(handle, 'the wait for volumes', ({ steps }) => steps[2].detail.includes('higher priority'));
  expect(started).not.toContain('namespace');
  holds.first.open();
  holds.namespace.open();
  const { steps } = await progressUntil(handle, 'the namespace', ({ steps }) => steps[2].state === 'done');
  expect(steps[1].state).toBe('running');
  holds.last.open();
  expect(await result(handle)).toMatchObject({ status: 'recovered' });
});

it('an abort in one layer cancels the others, and waits for their rollback', async () => {
  const { handle, holds, started, failing } = await startLayers();
  failing.add('nodes');
  holds.nodes.open();
  for (const code of ['capacity-missing', 'child-not-recovered']) {
    const { operatorRequest } = await progressUntil(handle, code, (now) => now.operatorRequest?.code === code);
    await handle.executeUpdate(decideUpdate, {
      args: [{ actor: 'kim', stepId: operatorRequest.stepId, decision: 'abort' }],
    });
  }
  const { children } = await handle.query(progressQuery);
  for (const { workflowId } of children.slice(1)) {
    const listEvents = async () => (await client.workflow.getHandle(workflowId).fetchHistory()).events;
    await expect
      .poll(async () => (await listEvents()).some((one) => one.workflowExecutionCancelRequestedEventAttributes))
      .toBe(true);
  }
  holds.first.open();
  holds.last.open();
  const ended = await result(handle);
  expect(ended).toMatchObject({ status: 'cancelled', reason: expect.stringContaining('aborted by kim') });
  for (const name of ['first', 'last']) expect(ended.undone.join()).toContain(`${name} is as lost as before`);
  expect(started).not.toContain('namespace');
});
