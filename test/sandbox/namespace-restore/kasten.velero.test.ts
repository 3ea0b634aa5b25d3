/** Against the stand-in of K10 behind the real API server, beside the real Velero. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { cancelUpdate, decideUpdate } from '../../../contracts/recovery/messages.ts';
import { configured, kastenNamespace, type Mishap, served } from '../../../sandbox/kasten/catalogue.ts';
import { kastenPart, removeKasten } from '../../../sandbox/kasten/kasten-part.ts';
import { readOrders, writeOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { approveWhenAsked } from '../../matrix/approve.ts';
import { progressUntil } from '../../worlds/recovery-in-namespace.ts';
import { kastenBackup, restoreStates, validProfile } from '../../worlds/restores/kasten-world.ts';
import { deleteNamespace, takeBackup, webNamespace } from '../../worlds/restores/restore-world.ts';
import { rediscoverKinds } from '../../worlds/restores/velero-world.ts';
import { sharedSandbox } from '../shared-sandbox.ts';
import { claimsOf, restoreGround } from './restore-ground.ts';

const sandbox = sharedSandbox();
const ground = restoreGround(sandbox, 'kasten');
const kasten = kastenPart('prod');
const made: string[] = [];
const actor = 'tester';

beforeAll(() => kasten.start(sandbox.context));
afterAll(async () => {
  await removeKasten(sandbox.context, 'prod');
  await Promise.all(made.map((name) => ground.port.remove(kinds.namespace, { name })));
  await rediscoverKinds(sandbox);
});

function named(word: string): string {
  made.push(ground.named(word));
  return ground.named(word);
}

const database = (namespace: string) => podDatabase(sandbox.context, { cluster: 'prod', namespace, name: 'db-0' });
const settings = (namespace: string) => ({ namespace, name: 'web-settings' });
const latest = (namespace: string) => ({ backup: 'latest', namespaces: [namespace] });
const byKasten = (namespace: string) => ({ ...latest(namespace), tool: 'kasten-k10' as const });

/** A front end that K10 has saved, and that has lost its ConfigMap and its Service since. */
async function damaged(word: string, mishap?: Mishap): Promise<string> {
  const namespace = named(word);
  await webNamespace(ground.port, namespace);
  await kastenBackup(ground.access, namespace, mishap);
  await ground.port.remove(kinds.configMap, settings(namespace));
  await ground.port.remove(kinds.service, { namespace, name: 'web' });
  return namespace;
}

describe.concurrent('a restore by Kasten K10', () => {
  it('keeps the data of a claim that exists, and brings the saved rows back once the namespace is lost', async () => {
    const namespace = named('k10-db');
    const { table } = await deployDatabase(ground.access, { namespace, snapshot: 'none' });
    await kastenBackup(ground.access, namespace);
    const newer = await writeOrders(database(namespace), 150);
    await ground.port.remove(kinds.service, { namespace, name: 'db' });
    expect((await ground.restore(byKasten(namespace))).result).toMatchObject({ status: 'recovered' });
    expect((await ground.port.read(kinds.claim, { namespace, name: 'data-db-0' }))?.metadata).not.toHaveProperty(
      'deletionTimestamp',
    );
    expect(await readOrders(database(namespace))).toEqual(newer);

    await deleteNamespace(ground.port, namespace);
    const run = await ground.restore(latest(namespace));
    expect(run.result).toMatchObject({ status: 'recovered' });
    expect(claimsOf(run)).toEqual(['restored proved', 'bound proved', 'ready proved', 'consistent proved']);
    expect(run.report.plan?.summary).toContain('nightly-export');
    expect(await readOrders(database(namespace))).toEqual(table);
    expect((await ground.restore(byKasten(namespace))).result).toMatchObject({ status: 'nothing-to-do' });

    await deleteNamespace(ground.port, namespace);
    await deployDatabase(ground.access, { namespace, snapshot: 'none', rows: 1 });
    expect((await ground.restore(byKasten(namespace))).result).toMatchObject({
      status: 'refused',
      reason: 'pvc-holds-other-data',
      next: expect.stringContaining('rekindle start volume-rebind --cluster prod'),
    });
  });

  it('refuses an export whose profile is gone, and by another one restores a filtered, transformed copy', async () => {
    const [namespace, copy] = [await damaged('k10-part'), named('k10-copy')];
    await ground.access.api.delete(configured.profiles, { namespace: kastenNamespace, name: namespace });
    const input = { backup: 'nightly-export', namespaces: [namespace], namespaceMapping: { [namespace]: copy } };
    expect((await ground.restore(input)).result).toMatchObject({
      status: 'refused',
      reason: 'kasten-profile-unusable',
    });
    const run = await ground.restore({
      ...{ ...input, resources: ['configmap', 'services'], selector: 'app.kubernetes.io/tier=frontend' },
      profile: (await validProfile(ground.access, copy)).name,
      transforms: [
        { name: 'mark', subject: { resource: 'configmaps' }, json: [{ op: 'add', path: '/data/copy', value: 'yes' }] },
      ],
    });
    expect(run.result).toMatchObject({ status: 'recovered' });
    expect(await ground.port.read(kinds.configMap, settings(copy))).toMatchObject({ data: { copy: 'yes' } });
    expect(await ground.port.list(kinds.deployment, { namespace: copy })).toEqual([]);
    expect(await ground.port.read(kinds.configMap, settings(namespace))).toBeNull();
  });

  it('that fails names phase and cause, and only a person starts another action', async () => {
    const namespace = await damaged('k10-fails', 'fails-once');
    const handle = await ground.start(byKasten(namespace));
    const { operatorRequest } = await progressUntil(handle, 'the failure', (seen) => seen.operatorRequest !== null);
    expect(operatorRequest?.message).toMatch(/Restoring Application Components.*the repository could not be reached/);
    expect(await restoreStates(ground.access, namespace)).toEqual(['Failed']);
    await handle.executeUpdate(decideUpdate, { args: [{ actor, stepId: 'kasten-restore-1', decision: 'retry' }] });
    expect((await ground.ended(handle)).result).toMatchObject({ status: 'recovered' });
    expect(await restoreStates(ground.access, namespace)).toEqual(['Failed', 'Complete']);
  });

  it('that is Complete without an object is partial', async () => {
    const namespace = await damaged('k10-forgets', 'forgets');
    const { result, report } = await ground.restore(byKasten(namespace));
    expect(result).toMatchObject({ status: 'partial' });
    expect(report.evidence[0]?.detail).toContain(`missing: Service ${namespace}/web`);
  });

  it('is cancelled in K10 too, and what it created is named', async () => {
    const namespace = await damaged('k10-hangs', 'hangs');
    const handle = await ground.start(byKasten(namespace));
    await progressUntil(handle, 'the action', ({ steps }) => /Running at [1-9]/.test(steps[0]?.detail ?? ''));
    await handle.executeUpdate(cancelUpdate, { args: [{ actor }] });
    const { result } = await ground.ended(handle);
    expect(result).toMatchObject({ status: 'cancelled' });
    expect(JSON.stringify(result)).toContain(`ConfigMap ${namespace}/web-settings`);
    expect(await restoreStates(ground.access, namespace)).toEqual(['Cancelled']);
  });
});

it('of two tools the newer restores, and the older when the newer is broken or down, if a person agrees', async () => {
  const namespace = named('two-tools');
  const { port, access } = ground;
  await webNamespace(port, namespace);
  await takeBackup(port, namespace, [namespace]);
  await port.patch(kinds.configMap, settings(namespace), { data: { newer: 'yes' } });
  await kastenBackup(access, namespace);
  await port.remove(kinds.configMap, settings(namespace));
  expect((await ground.restore(latest(namespace))).result).toMatchObject({ status: 'recovered' });
  expect(await port.read(kinds.configMap, settings(namespace))).toHaveProperty('data.newer');

  await port.remove(kinds.configMap, settings(namespace));
  await access.api.delete(served.contents, { name: `${namespace}-nightly` });
  await access.api.delete(configured.profiles, { namespace: kastenNamespace, name: namespace });
  const handle = await ground.start(latest(namespace));
  await approveWhenAsked(handle, 120_000);
  const { result, report } = await ground.ended(handle);
  expect(result).toMatchObject({ status: 'recovered' });
  expect(report.plan?.approvalBecause).toMatch(/Skipped K10 restore point nightly-export .* does not exist/);
  expect(await port.read(kinds.configMap, settings(namespace))).not.toHaveProperty('data.newer');

  await port.remove(kinds.configMap, settings(namespace));
  await kasten.stop(sandbox.context);
  expect((await ground.restore(byKasten(namespace))).result).toMatchObject({
    status: 'refused',
    reason: 'kasten-down',
  });
  const dry = await ground.restore({ ...latest(namespace), dryRun: true });
  expect(dry.report.plan?.approvalBecause).toContain('K10 may have a newer restore point');
});
