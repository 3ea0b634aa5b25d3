import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import type { InventoryFile } from '../../../config/schema.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import { fault as missingRows } from '../../../sandbox/faults/databases/db-missing-rows.ts';
import { boundVolume } from '../../../sandbox/seed/bound-volume.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import { snapshotVolume } from '../../../sandbox/seed/workloads.ts';
import * as check from '../../../workflows/scenarios/consistency-check/contract.ts';
import { databaseWorld, inputOf, lose, workflowIdOf } from '../../worlds/claim-world.ts';
import { openRecoveryGround, type RecoveryGround, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const cluster = 'prod';
const strict = `strict-${process.pid}`;
const lenient = `lenient-${process.pid}`;
let access: ClusterAccess;
let ground: RecoveryGround;

/** The sandbox's own inventory with checks for the databases of this test. */
function writeInventory(): string {
  const inventory = parse(readFileSync(sandbox.inventoryPath, 'utf8')) as InventoryFile;
  const inPod = { selector: 'app=db', namespace: strict };
  const file = sandbox.context.path(`rekindle-${strict}.yaml`);
  const checks: InventoryFile['clusters'][string]['consistencyChecks'] = [
    { name: 'orders-strict', kind: 'postgresql', ...inPod },
    { name: 'seal', kind: 'command', ...inPod, command: ['there-is-no-such-program'] },
    { name: 'orders-lenient', kind: 'postgresql', ...inPod, namespace: lenient, tolerancePercent: 10 },
  ];
  const prod = inventory.clusters[cluster];
  if (prod === undefined) throw new Error(`the sandbox has no ${cluster}`);
  const clusters = { ...inventory.clusters, [cluster]: { ...prod, consistencyChecks: checks } };
  writeFileSync(file, stringify({ ...inventory, clusters }), { mode: 0o644 });
  return file;
}

beforeAll(async () => {
  access = await openCluster(sandbox.context);
  ground = await openRecoveryGround(sandbox, strict, { REKINDLE_CONFIG: writeInventory() });
});

afterAll(async () => {
  await ground?.close();
  for (const namespace of [strict, lenient]) await removeNamespace(access, namespace);
});

/** Its rows are counted, a tenth of them goes, then the snapshot is taken from which the volume comes back. */
async function recoveredWithLess(namespace: string): Promise<RecoveryResult> {
  const world = await databaseWorld(access, namespace, { rows: 1_000, snapshot: 'none' });
  const input = { cluster, namespace, baseline: 'record', approval: 'automatic' } as const;
  const counted = await resultOf(await ground.start(check.workflowType, check.workflowId(input), input));
  expect(counted.status).toBe(namespace === lenient ? 'recovered' : 'partial');
  await missingRows.break(sandbox, { cluster, namespace, pod: 'db-0' });
  const { handle = '' } = (await boundVolume(access.api, namespace, world.claim)) ?? {};
  await snapshotVolume(access, namespace, world.claim, handle);
  await lose(sandbox, world);
  return resultOf(await ground.start('volumeRebind', workflowIdOf(world), inputOf(world)));
}

it('rows that the baseline had make a recovered volume partial, as does a check that cannot run; within the tolerance it is recovered', async () => {
  const [missed, accepted] = await Promise.all([recoveredWithLess(strict), recoveredWithLess(lenient)]);
  expect(accepted).toMatchObject({ status: 'recovered' });
  expect(missed).toMatchObject({ status: 'partial', problems: [{ message: expect.any(String) }] });
  const [problem] = missed.status === 'partial' ? missed.problems : [];
  expect(problem?.message).toMatch(/orders-strict.*public\.orders has 900 of 1000 rows/);
  expect(problem?.message).toMatch(/seal: .*could not be run/);
});
