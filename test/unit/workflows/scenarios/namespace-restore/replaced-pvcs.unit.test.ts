import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { kind, kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { getFormerPolicy } from '../../../../../contracts/pv-rules.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { readOnlyContext } from '../../../../../workflows/engine/scenario.ts';
import { listClaimDataSteps } from '../../../../../workflows/scenarios/namespace-restore/claim-data/steps.ts';
import { scenario } from '../../../../../workflows/scenarios/namespace-restore/workflow.ts';
import { FakeWorld } from '../../../../worlds/histories/fake-world.ts';
import { runSettings as settings } from '../../../../worlds/run-settings.ts';

beforeAll(() => void vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2026-01-01T00:00:00.250Z') }));
afterAll(() => void vi.useRealTimers());

const namespace = 'shop';

/** Returns a time after the backup of row 1. */
async function damageAfterBackup(world): Promise<string> {
  await world.write(1);
  await world.snapshot('velero');
  const asOf = new Date().toISOString();
  await world.write(666);
  return asOf;
}

describe('a restore that creates objects', () => {
  it.each(['keep', 'update'])('waits for all PVCs of an uninstalled workload, with existing: %s', async (existing) => {
    const world = await FakeWorld.create({ members: 2 });
    const asOf = await damageAfterBackup(world);
    const { prod } = world.clusters;
    const workload = await prod.read(kinds.statefulSet, { namespace, name: 'db' });
    await prod.remove(kinds.statefulSet, workload.metadata);
    prod.add(kinds.statefulSet, { ...workload, metadata: { namespace: 'other', name: 'other' } });
    const { work } = (await world.plan('namespace-restore', { asOf, existing })).verdict;
    vi.spyOn(world.ec2, 'createVolume').mockRejectedValueOnce(
      new RekindleError('quota-exceeded', 'VolumeLimitExceeded'),
    );
    const seen = [];
    const apply = { id: 'apply-objects', undo: null, run: async () => seen.push(await world.read()) };
    const context = { ...readOnlyContext, recoveryId: 'r', workflowId: 'w', settings, report() {} };
    world.execute = async () => {
      for (const step of listClaimDataSteps(work, scenario.memory(work), context, [apply]))
        await step.run().catch(step.run);
    };
    await world.plan('namespace-restore', { asOf, existing });
    expect(seen).toEqual([[1]]);
  });

  const template = {
    spec: { containers: [], volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data-db-1' } }] },
  };
  it.each([
    ['a CronJob', ['shop/data-db-1'], kinds.cronJob, { spec: { jobTemplate: { spec: { template } } } }],
    [
      'a custom resource',
      ['shop/data-db-0', 'shop/data-db-1'],
      kind('example.com/v1', 'Store', 'stores'),
      { spec: {} },
    ],
    ['a ConfigMap', undefined, kinds.configMap, { data: {} }],
  ])('for %s, waits for %j', async (_title, awaited, type, fields) => {
    const world = await FakeWorld.create({ members: 2 });
    await world.apply(type, 'lost', fields);
    const asOf = await damageAfterBackup(world);
    await world.apply(type, 'lost', null);
    expect((await world.plan('namespace-restore', { asOf })).verdict.work.awaitedPvcs).toEqual(awaited);
  });
});

describe('the reclaim policy that a cleanup restores', () => {
  async function readPv({ clusters: { prod } }) {
    const { spec } = await prod.read(kinds.claim, { namespace, name: 'data-db-0' });
    return prod.read(kinds.volume, { name: spec.volumeName });
  }

  async function setPolicy(world, persistentVolumeReclaimPolicy: string) {
    world.clusters.prod.edit(kinds.volume, (await readPv(world)).metadata, { spec: { persistentVolumeReclaimPolicy } });
  }

  it.each([
    ['Delete', 'Retain'],
    ['Retain', 'Delete'],
    ['Delete', 'Delete'],
  ])('follows a PV that was saved with %s and now has %s', async (saved, current) => {
    const world = await FakeWorld.create();
    await setPolicy(world, saved);
    const asOf = await damageAfterBackup(world);
    await setPolicy(world, current);
    await world.recover('namespace-restore', { asOf });
    expect([await world.read(), getFormerPolicy(await readPv(world))]).toEqual([[1], current]);
  });

  it('stays Retain if the PVC was deleted and only its Released PV has that policy', async () => {
    const world = await FakeWorld.create();
    const asOf = await damageAfterBackup(world);
    await world.uninstall('retained');
    await world.recover('namespace-restore', { asOf });
    expect([await world.read(), getFormerPolicy(await readPv(world))]).toEqual([[1], 'Retain']);
  });
});
