import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { kinds } from '../../../../activities/kubernetes/api/kinds.ts';
import { veleroKinds } from '../../../../activities/velero/api/objects.ts';
import { renderBackupChanges } from '../../../../client/cli/render/backup-changes.ts';
import { FakeWorld } from '../../../worlds/histories/fake-world.ts';
import { runHistory } from '../../../worlds/histories/oracle.ts';

beforeAll(() => void vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2026-01-01T00:00:00.250Z') }));
afterAll(() => void vi.useRealTimers());

const secrets = { apiVersion: 'v1', kind: 'Secret', plural: 'secrets', namespaced: true };
const web = (container = {}) => ({
  spec: { replicas: 0, template: { spec: { containers: [{ name: 'web', image: 'web:1', ...container }] } } },
});

/** Only `nightly-0` has the Secret. */
async function deleteSecret({ laterBackups = 1, optional = false } = {}) {
  const world = await FakeWorld.create();
  await world.apply(secrets, 'api-keys', { data: { key: 'c2VjcmV0' } });
  await world.apply(kinds.deployment, 'web', web({ envFrom: [{ secretRef: { name: 'api-keys', optional } }] }));
  await runHistory(world, []);
  await world.apply(secrets, 'api-keys', null);
  for (let count = 0; count < laterBackups; count += 1) await world.snapshot('velero');
  return world;
}

describe('a restore of the latest backup', () => {
  it('names a deleted Secret, and advises a restore that creates only that', async () => {
    const world = await deleteSecret({ laterBackups: 12 });
    const { verdict } = await world.plan('namespace-restore');
    expect(verdict.kind).toBe('nothing-to-do');
    expect(verdict.notes[0]).toMatch(
      /^Deleted between .* and .*: Secret shop\/api-keys \(needed by Deployment shop\/web\)/,
    );
    expect(new Set(world.downloads.filter((one) => one.startsWith('BackupContents'))).size).toBe(2);
    const advised = await world.plan('namespace-restore', verdict.nextActions[0].input);
    expect(advised.verdict.draft.warnings).toContain('1 object to create: Secret shop/api-keys');
  });

  it('names it in a plan with other work, and does not restore it', async () => {
    const world = await deleteSecret();
    await world.deleteData();
    const { work, draft } = (await world.plan('namespace-restore')).verdict;
    expect(work).toMatchObject({ backup: 'nightly-1', remarks: { nextActions: [{ input: { backup: 'nightly-0' } }] } });
    expect(draft.warnings).toContain(work.remarks.notes[0]);
  });

  it('reads no other backup if it has work and lacks only an optional Secret', async () => {
    const world = await deleteSecret({ optional: true });
    await world.deleteData();
    expect((await world.plan('namespace-restore')).status).toBe('recovered');
    expect(world.downloads.join()).not.toContain('nightly-0');
  });

  it('does not name what exists again, or what a controller owned', async () => {
    const world = await deleteSecret();
    await world.apply(secrets, 'token', { metadata: { ownerReferences: [{ kind: 'Certificate', uid: 'a' }] } });
    await world.snapshot('velero');
    await world.apply(secrets, 'token', null);
    await world.snapshot('velero');
    await world.apply(secrets, 'api-keys', {});
    const { verdict } = await world.plan('namespace-restore');
    expect([verdict.kind, verdict.notes]).toEqual(['nothing-to-do', undefined]);
  });

  it('says where its search ended', async () => {
    const { verdict } = await (await deleteSecret({ laterBackups: 32 })).plan('namespace-restore');
    expect(verdict.notes).toEqual([expect.stringMatching(/^Backups from before .* were not searched/)]);
  });

  it('says which backup it could not read, and continues with the others', async () => {
    const world = await deleteSecret({ laterBackups: 2 });
    const { prod } = world.clusters;
    const read = prod.read.bind(prod);
    prod.read = async (kind, ref) => (ref.name === 'nightly-1' ? null : read(kind, ref));
    const { notes } = (await world.plan('namespace-restore')).verdict;
    expect(notes).toEqual([expect.stringContaining('api-keys'), expect.stringContaining('nightly-1 (not-found)')]);
  });
});

async function backUpReinstall(fate) {
  const world = await FakeWorld.create();
  await runHistory(world, [{ kind: 'write' }]);
  const volumeId = await world.uninstall(fate);
  await world.install();
  await world.snapshot('velero');
  return { world, volumeId };
}

describe('after an empty reinstall was backed up', () => {
  it.each([
    ['deleted', [0]],
    ['retained', [0, 1]],
    ['binned', [0, 1]],
  ])('the advice of a restore and a rebind brings the data of a %s volume back', async (fate, rows) => {
    for (const by of ['namespace-restore', 'volume-rebind']) {
      const { world } = await backUpReinstall(fate);
      const { code, nextActions } = (await world.plan(by)).verdict;
      expect(code).toBe('claim-perhaps-emptied');
      expect((await world.recover(by, nextActions[0].input)).status).toBe('recovered');
      expect(await world.read()).toEqual(rows);
      const again = (await world.plan(by)).verdict;
      expect([again.kind, again.nextActions], again.message).toEqual(['nothing-to-do', undefined]);
      await world.survive(by === 'volume-rebind' ? 'lose-volume' : 'lose-namespace');
      expect(await world.read()).toEqual([0]);
    }
  });

  it('a rebind to the retained volume leaves one PV of it', async () => {
    const { world, volumeId } = await backUpReinstall('retained');
    await world.recover('volume-rebind', { volumeId, force: true });
    const pvs = (await world.clusters.prod.list(kinds.volume)).filter(
      ({ spec }) => spec.csi?.volumeHandle === volumeId,
    );
    expect(pvs.map(({ status }) => status.phase)).toEqual(['Bound']);
  });

  it.each(['lose-volume', 'lose-pvc', 'lose-namespace', 'restore-standby'])(
    '%s asks, and names the earlier data',
    async (loss) => {
      const { world, volumeId } = await backUpReinstall('deleted');
      expect((await world.survive(loss)).approval).toMatch(new RegExp(`nightly-0|${world.listSnapshots(volumeId)[0]}`));
    },
  );

  it('a rebind no longer asks after a month', async () => {
    const { world } = await backUpReinstall('deleted');
    vi.setSystemTime(Date.now() + 31 * 86_400_000);
    expect(await world.survive('lose-volume')).toMatchObject({ status: 'recovered', approval: '' });
  });

  it("a rebind does not advise another cluster's volume", async () => {
    const { world, volumeId } = await backUpReinstall('unbound');
    const { tags } = world.ec2.volumes.get(volumeId);
    delete tags['kubernetes.io/cluster/prod'];
    tags['kubernetes.io/cluster/staging'] = 'owned';
    expect((await world.plan('volume-rebind')).verdict).not.toHaveProperty('nextActions');
  });

  it('the advice still works after the empty data was restored', async () => {
    const { world } = await backUpReinstall('deleted');
    const { work } = (await world.survive('lose-namespace')).verdict;
    await world.recover('namespace-restore', work.remarks.nextActions[0].input);
    expect(await world.read()).toEqual([0]);
  });
});

it('a rebuilt replica is only a note', async () => {
  const world = await FakeWorld.create({ members: 2 });
  await runHistory(world, []);
  await world.uninstall('deleted');
  await world.install([{ namespace: 'shop', name: 'data-db-0' }]);
  await world.snapshot('velero');
  const { kind, notes, nextActions } = (await world.plan('namespace-restore')).verdict;
  expect([kind, notes, nextActions]).toEqual([
    'nothing-to-do',
    [expect.stringContaining('rebuilt replica')],
    undefined,
  ]);
});

it('a restore asks if `snapshotsUntil` cuts off snapshots of the volume that it restores', async () => {
  const world = await FakeWorld.create();
  await runHistory(world, []);
  const snapshotsUntil = new Date().toISOString();
  await world.snapshot('dlm');
  await world.deleteData();
  const { approval } = await world.plan('namespace-restore', { backup: 'nightly-0', snapshotsUntil });
  expect(approval).toContain('snapshots from after `snapshotsUntil`');
});

describe('the changes between backups', () => {
  it("list objects, images and volumes, and never a Secret's values", async () => {
    const world = await deleteSecret();
    const toSecret = (value) => ({ data: { password: value }, metadata: { annotations: { copy: value } } });
    await world.apply(secrets, 'db', toSecret('first-value'));
    for (let count = 0; count < 3; count += 1) await world.snapshot('velero');
    await world.apply(secrets, 'db', toSecret('second-value'));
    await world.apply(kinds.deployment, 'web', web({ image: 'web:2' }));
    await world.uninstall('deleted');
    await world.install();
    await world.snapshot('velero');
    const changes = await world.listChanges();
    expect(JSON.stringify(changes)).not.toMatch(/-value|c2VjcmV0/);
    const lines = renderBackupChanges(
      { cluster: 'prod', namespace: 'shop', changes, points: [] },
      { bold: String, warn: String },
    );
    expect(
      lines
        .join('\n')
        .replace(/2026-\S+( \S+ UTC)?/g, 'TIME')
        .replace(/vol-\w+/g, 'VOLUME'),
    ).toMatchInlineSnapshot(`
      "prod/shop: changes between 6 Velero backups, newest first

      TIME to TIME
        volume    PVC data-db-0: VOLUME -> VOLUME (created empty)
        image     Deployment web, container web: web:1 -> web:2
        modified  Deployment web: spec.template.spec.containers[0].envFrom
        modified  Secret db: annotations.copy, data.password
        The state before: --as-of TIME (backup nightly-4)

      TIME to TIME: no changes

      TIME to TIME
        added  Secret db
        The state before: --as-of TIME (backup nightly-1)

      TIME to TIME
        removed  Secret api-keys
        The state before: --as-of TIME (backup nightly-0)"
    `);
    const asOf = changes.intervals.at(-1).from.startedAt;
    expect((await world.plan('namespace-restore', { asOf })).verdict.work.backup).toBe('nightly-0');
  });

  it('compare backups that all have the same filter', async () => {
    const world = await deleteSecret();
    for (const { metadata } of await world.clusters.prod.list(veleroKinds.backup))
      world.clusters.prod.edit(veleroKinds.backup, metadata, { spec: { excludedResources: ['configmaps'] } });
    expect(await world.listChanges()).toMatchObject({
      intervals: [{ removed: [{ name: 'api-keys' }] }],
      warnings: [expect.stringContaining('configmaps')],
    });
  });

  it('leave out a filtered backup, and say so', async () => {
    const world = await deleteSecret();
    world.clusters.prod.edit(
      veleroKinds.backup,
      { namespace: 'velero', name: 'nightly-1' },
      { spec: { excludedResources: ['secrets'] } },
    );
    expect(await world.listChanges()).toMatchObject({
      intervals: [],
      warnings: [expect.stringContaining('without the kinds secrets')],
    });
  });
});
