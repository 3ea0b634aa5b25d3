/** A zone becomes unreachable with 30 stateful workloads in it, is evacuated, and returns. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { fault as zoneDown } from '../../../sandbox/faults/nodes/zone-down.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import {
  workflowId,
  workflowType,
  type ZoneEvacuationInput,
} from '../../../workflows/scenarios/zone-evacuation/contract.ts';
import {
  deployZoneWorkloads,
  listEvacuationProblems,
  listZoneNodes,
  waitForZoneNodes,
  type ZoneWorkload,
} from '../../worlds/nodes/zone-workloads.ts';
import { openRecoveryGround, type RecoveryGround, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { ownSandbox } from '../own-sandbox.ts';

const { sandbox, dispose } = ownSandbox();
const zone = 'us-east-1a';
const longMs = 900_000;
let access: ClusterAccess;
let ground: RecoveryGround;
let workloads: readonly ZoneWorkload[];

beforeAll(async () => {
  await sandbox.up({ extras: ['install'] });
  access = await openCluster(sandbox.context);
  [ground, workloads] = await Promise.all([
    openRecoveryGround(sandbox, 'zone-faults'),
    deployZoneWorkloads(access, 'stores', 30, zone),
  ]);
}, longMs);

afterAll(async () => {
  await ground?.close();
  await dispose();
});

async function run(options: Partial<ZoneEvacuationInput> = {}) {
  const input = { cluster: 'prod', zone, approval: 'automatic', ...options } as const;
  return resultOf(await ground.start(workflowType, workflowId(input), input), longMs);
}

async function countCordoned(): Promise<number> {
  return (await listZoneNodes(access, zone)).filter(({ spec }) => spec?.unschedulable).length;
}

it('moves every workload to the other zones while EC2 hides the zone', { timeout: longMs }, async () => {
  await zoneDown.break(sandbox, { cluster: 'prod', zone, snapshots: 'fail', lists: 'omit', announced: 'false' });
  const { notes, undo, ...result } = await run({ snapshotTimeoutSeconds: 10 });
  expect(result).toEqual({ status: 'recovered', summary: expect.any(String) });
  // The DaemonSets get a note if Kubernetes has marked their nodes NotReady by then.
  expect(notes.filter((note) => !/^DaemonSet kube-system\S+ \(its node is in an evacuated zone\)/.test(note))).toEqual([
    expect.stringContaining('No fresh snapshot completed'),
    expect.stringContaining('were not checked'),
  ]);
  expect(undo[0].input).toMatchObject({ zone, end: true });
  // The seeded database may be in the zone too.
  expect(undo.flatMap(({ input }) => (input.namespace === 'stores' ? input.volumeId : []))).toEqual(
    workloads.map(({ volumeId }) => volumeId),
  );
  expect(await listEvacuationProblems(access, workloads, zone)).toEqual([]);
});

it('keeps one writer for each PVC when the zone returns, and stays fenced until the end', {
  timeout: longMs,
}, async () => {
  await zoneDown.heal?.(sandbox, { cluster: 'prod', zone });
  await waitForZoneNodes(access, zone, true);
  expect(await listEvacuationProblems(access, workloads, zone)).toEqual([]);
  expect(await countCordoned()).toBe((await listZoneNodes(access, zone)).length);

  expect(await run({ end: true })).toMatchObject({ status: 'recovered' });
  await waitFor('uncordoned nodes', async () => (await countCordoned()) === 0, { timeoutMs: 60_000 });
  expect(await listEvacuationProblems(access, workloads, zone)).toEqual([]);
});
