/** Real Velero takes a policy's backups, and its follow-up checks, tests and copies them although approval is required. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { InventoryFile } from '../../../config/schema.ts';
import { marks } from '../../../contracts/marks.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { deployLightWorkloads } from '../../../sandbox/seed/light-workloads.ts';
import { workflowType } from '../../../workflows/scenarios/cluster-backup/follow-up/contract.ts';
import { withInventory } from '../../worlds/own-inventory.ts';
import { openRecoveryGround, type RecoveryGround, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { offsite, openDestination } from '../../worlds/restores/offsite-world.ts';
import { type VeleroRun, veleroNamespace, veleroResources } from '../../worlds/restores/velero-world.ts';
import { runRekindle } from '../cli/run-rekindle.ts';
import { ownSandbox } from '../own-sandbox.ts';

const own = ownSandbox();
const { sandbox } = own;
const name = `nightly-${Date.now().toString(36)}`;
const scheduleId = `cluster-backup/prod/copies/${name}`;
const schedule = { namespace: veleroNamespace, name: `rekindle-${name}` };
const policy = {
  schedule: '0 0 1 1 *',
  namespaces: [name],
  restoreTest: true,
  require: ['other-region' as const],
  copies: [offsite],
};
let ground: RecoveryGround;
let prod: ClusterAccess;

function configure(file: string, backups: object, change: Partial<InventoryFile> = {}) {
  return withInventory(sandbox, file, (inventory) => ({
    ...inventory,
    approval: { default: 'required' },
    clusters: { prod: { ...inventory.clusters.prod, policies: { backups }, schedules: {} } },
    ...change,
  }));
}

beforeAll(async () => {
  await sandbox.up({ extras: ['velero', 'regions'] });
  prod = await openCluster(sandbox.context);
  [ground] = await Promise.all([
    openRecoveryGround(configure(name, { [name]: policy }), name),
    deployLightWorkloads(prod, name, 1),
  ]);
});

afterAll(async () => {
  await ground?.close();
  await own.dispose();
});

async function rekindle(...args: string[]) {
  const { code, stdout, stderr } = await runRekindle(ground.temporal.env, ...args, '-o', 'json');
  expect(code, `${stdout}${stderr}`).toBe(0);
  return JSON.parse(stdout);
}

async function listBackups(): Promise<VeleroRun[]> {
  const { items } = await prod.api.list<VeleroRun>(veleroResources.backups, { namespace: veleroNamespace });
  return items.filter(({ metadata }) => metadata?.labels?.[marks.backupPolicy] === name);
}

/** Velero finds the Schedule overdue, and takes one backup. */
async function takeScheduledBackup(): Promise<string> {
  const before = (await listBackups()).map(({ metadata }) => metadata?.name);
  const status = { lastBackup: '2020-01-01T00:00:00Z' };
  await prod.api.patch(veleroResources.schedules, schedule, { status, spec: { useOwnerReferencesInBackup: false } });
  const findNew = async () =>
    (await listBackups()).find((one) => !before.includes(one.metadata?.name) && one.status?.phase === 'Completed');
  return (await waitFor('a scheduled backup', findNew, { timeoutMs: 150_000 })).metadata.name;
}

async function followUp() {
  const { workflowId } = await rekindle('schedules', 'trigger', scheduleId);
  return rekindle('watch', workflowId);
}

async function readDaysLeft(backup: string): Promise<number> {
  const { status } = await prod.api.get(veleroResources.backups, { namespace: veleroNamespace, name: backup });
  return Math.round((Date.parse(status.expiration) - Date.now()) / 86_400_000);
}

it('applies the Velero Schedule without a Temporal service, and says what does not run', async () => {
  const { env } = configure(`${name}-local`, { [name]: policy }, { temporal: undefined });
  const local = { ...env, TEMPORAL_ADDRESS: undefined, TEMPORAL_NAMESPACE: undefined };
  const applied = await runRekindle(local, 'schedules', 'apply');
  expect(applied, applied.stderr).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(`created +velero/prod/${name}`),
  });
  expect(applied.stderr).toMatch(new RegExp(`${scheduleId}: .*keepLastGood, copies, require, restoreTest`));
  const listed = await runRekindle(local, 'schedules', 'list');
  expect(listed.stdout).toMatch(new RegExp(`${scheduleId} .*not applied.*\\nvelero/prod/${name} .*waiting`));
  const unreachable = await runRekindle({ ...local, TEMPORAL_ADDRESS: '127.0.0.1:1' }, 'schedules', 'apply');
  expect([unreachable.code, unreachable.stderr]).toEqual([1, expect.stringContaining('Temporal is unreachable')]);
});

it('checks, tests and copies each scheduled backup once, without an approval', { timeout: 600_000 }, async () => {
  expect(await rekindle('schedules', 'apply')).toContainEqual({ id: scheduleId, done: 'created' });
  // Only this test starts passes.
  await rekindle('schedules', 'pause', scheduleId);
  const destination = openDestination(sandbox);
  const first = await takeScheduledBackup();
  const { result, report } = await followUp();
  expect(result, JSON.stringify(result)).toMatchObject({ status: 'recovered' });
  expect(report.evidence.map(({ target, outcome }) => `${outcome} ${target}`)).toEqual([
    `proved Backup ${first}`,
    expect.stringMatching(/^proved off-site copy/),
    'proved copies in another region',
    expect.stringMatching(/^proved restore test/),
  ]);
  expect(await readDaysLeft(first)).toBe(90);

  const second = await takeScheduledBackup();
  expect((await followUp()).result).toMatchObject({ status: 'recovered' });
  for (const backup of [first, second]) expect(await destination.listSnapshots(backup)).toHaveLength(1);
  expect([await readDaysLeft(first), await readDaysLeft(second)]).toEqual([7, 90]);

  const record = { namespace: veleroNamespace, name: `rekindle-follow-up-${name}` };
  const before = await prod.api.get(resources.configMaps, record);
  expect((await followUp()).result).toMatchObject({ status: 'nothing-to-do' });
  expect(await prod.api.get(resources.configMaps, record)).toEqual(before);
  expect(await rekindle('list')).toMatchObject([{ scenario: 'restore-test', result: 'recovered' }]);
});

it('does nothing that the inventory does not declare', async () => {
  const undeclared = await ground.start(workflowType, 'undeclared', { cluster: 'prod', policy: 'default' });
  expect(await resultOf(undeclared)).toMatchObject({ status: 'refused', reason: 'policy-unknown' });
  const input = {
    cluster: 'prod',
    policy: name,
    restoreTest: 'production/data-db-0',
    copies: [{ region: 'eu-west-1' }],
  };
  expect(await resultOf(await ground.start(workflowType, 'extended', input))).toMatchObject({
    status: 'nothing-to-do',
  });
});

it('removes both schedules with the policy, and lets its backups expire', async () => {
  await ground.worker().kill();
  configure(name, {});
  await ground.startWorker();
  expect(await rekindle('schedules', 'apply')).toEqual([
    { id: scheduleId, done: 'deleted' },
    { id: `velero/prod/${name}`, done: 'deleted' },
  ]);
  for (const { metadata } of await listBackups()) expect(await readDaysLeft(metadata.name)).toBe(7);
});
