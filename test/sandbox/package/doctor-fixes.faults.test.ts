/**
 * Features overlap, so one whose bindings are deleted may still work. Each recovery here therefore starts without any binding,
 * and gets only what the fix of `doctor` grants.
 */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { allGroups, getGroup, listFeatures } from '../../../contracts/features.ts';
import { ownSandbox } from '../own-sandbox.ts';
import { type FirstUser, listPrinted, openFirstUser } from './first-user.ts';

const { sandbox, dispose } = ownSandbox();
const role = 'arn:aws:iam::123456789012:role/rekindle-shop-prod-us-east-1';
let user: FirstUser;

const getAnswer = async (command, cluster = 'prod') =>
  (await user.runDoctor()).find(({ check }) => check === `cluster shop-${cluster}: ${command}`);

async function followDoctor(command: string, cluster = 'prod') {
  await user.revokeAll(cluster);
  const { found, mend } = await getAnswer(command, cluster);
  expect(found).toMatch(/^would not work: permissions of .* are missing/);
  await user.sh(mend);
  expect(await getAnswer(command, cluster)).toMatchObject({ found: 'would work' });
}

async function expectRecovered(args: string) {
  expect(await user.sh(`rekindle recover ${args} -c shop-prod`)).toMatch(/^recovered: /m);
  await user.expectRows();
}

beforeAll(async () => {
  user = await openFirstUser(sandbox);
  const printed = listPrinted(await user.sh('rekindle init --eks Shop_Prod Shop_DR --region us-east-1'));
  for (const command of printed.slice(0, -1)) await user.sh(command);
  await user.startWorker();
}, 900_000);

afterAll(async () => {
  user?.close();
  await dispose();
});

it('adds a group that the access entry lacks, and keeps its other groups', async () => {
  const others = allGroups.filter((group) => group !== getGroup('namespace-restore-existing'));
  await user.prod.front.setEksAccessEntry('Shop_Prod', role, ['auditors', ...others]);
  expect((await getAnswer('recover pvc')).found).toBe('would work');
  const { found, mend } = await getAnswer('recover namespace --as-of');
  expect(found).toContain('namespace-restore-existing');

  expect(await user.sh(mend)).toContain('auditors');

  expect((await getAnswer('recover namespace --as-of')).found).toBe('would work');
});

it('names the gap of every feature, and calls a forbidden read unknown', async () => {
  await user.revokeAll();
  const findings = await user.runDoctor();
  expect(findings.find(({ check }) => check === 'cluster shop-prod: API').found).toContain('is reachable');
  const gaps = findings.filter(({ check, state }) => check.includes('permissions, ') && state !== 'ok');
  expect(gaps.map(({ check }) => check.split(', ')[1])).toEqual(listFeatures({ kind: 'eks' }));
  expect(findings.find(({ check }) => check === 'cluster shop-prod: Velero')).toMatchObject({ unknown: 'forbidden' });
});

it('start cluster-backup, backups', async ({ task }) => {
  await followDoctor(task.name);
  await user.startAndApprove('rekindle start cluster-backup -c shop-prod --wait');
  expect(await user.sh('rekindle backups -c shop-prod -n shop')).toContain('data-db-0');
});

it('start config-backup (restore)', async ({ task }) => {
  await followDoctor(task.name);
  await user.kubectl('create clusterrolebinding viewers --clusterrole view --group viewers');
  await user.startAndApprove('rekindle start config-backup -c shop-prod --wait');
  await user.kubectl('delete clusterrolebinding viewers');
  await user.startAndApprove(`rekindle start config-backup -c shop-prod -i '{restore: {archive: latest}}' --wait`);
  expect(await user.kubectl('get clusterrolebindings')).toContain('viewers');
});

it('start consistency-check', async ({ task }) => {
  await followDoctor(task.name);
  expect(await user.startAndApprove('rekindle start consistency-check -c shop-prod -n shop --wait')).toMatch(/passed/i);
});

it('recover pvc', async ({ task }) => {
  await followDoctor(task.name);
  await user.loseVolume();
  await expectRecovered('pvc shop/data-db-0');
});

it('recover namespace', async ({ task }) => {
  await followDoctor(task.name);
  await user.kubectl('delete namespace shop');
  await expectRecovered('namespace shop');
});

it('recover namespace --as-of', async ({ task }) => {
  await followDoctor(task.name);
  await user.deleteRows();
  await expectRecovered('namespace shop --as-of now');
});

it('recover cluster', async ({ task }) => {
  await followDoctor(task.name);
  await user.loseVolume();
  await expectRecovered('cluster');
});

it('start cross-cluster-restore (into it)', async ({ task }) => {
  await followDoctor(task.name, 'dr');
  await user.startAndApprove(
    'rekindle start cross-cluster-restore --from-cluster shop-prod --to-cluster shop-dr -n shop --wait',
  );
  await user.expectRows('dr');
});

it('recover nodes', async ({ task }) => {
  await followDoctor(task.name);
  await sandbox.break('nodes-dead');
  await expectRecovered('nodes');
});

it('recover zone', async ({ task }) => {
  await followDoctor(task.name);
  await sandbox.break('zone-down');
  await expectRecovered('zone us-east-1a');
});
