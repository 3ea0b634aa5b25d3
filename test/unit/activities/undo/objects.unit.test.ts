import { expect, it } from 'vitest';
import { kinds } from '../../../../activities/kubernetes/api/kinds.ts';
import { holdObject, releaseObject } from '../../../../activities/kubernetes/workloads/hold-object.ts';
import { saveLiveObjects } from '../../../../activities/restore/apply/replaced.ts';
import { createUndoActivities } from '../../../../activities/undo/activities.ts';
import { holder, lists, SavedBackup } from '../../../worlds/restores/saved-backup.ts';

const namespace = 'shop';
const secret = { resource: 'secrets', kind: 'Secret', namespace, name: 'db' };
const web = { resource: 'deployments.apps', kind: 'Deployment', namespace, name: 'web' };
const undo = { recoveryId: 'u-1', workflowId: 'undo/prod/namespace-restore/shop' };
const place = { cluster: 'prod', ...lists };
const templateOf = (image) => ({
  spec: { containers: [{ name: 'web', image, envFrom: [{ secretRef: { name: 'db' } }] }] },
});

function createWorld(secretFields = {}) {
  const backup = new SavedBackup();
  const { cluster, deps } = backup;
  const activities = createUndoActivities(deps);
  cluster.add(kinds.secret, { metadata: { namespace: 'other', name: 'other' } });
  cluster.add(kinds.secret, { metadata: { namespace, name: 'db' }, data: { password: 'new' }, ...secretFields });
  const { metadata } = cluster.add(kinds.deployment, {
    metadata: { namespace, name: 'web' },
    spec: { replicas: 3, selector: {}, template: templateOf('web:2') },
  });
  return {
    backup,
    cluster,
    workload: { kind: 'Deployment', namespace, name: 'web', uid: metadata.uid },
    save: (...objects) => saveLiveObjects(deps, { cluster: 'prod', lists, ...holder }, objects),
    revertSecret: () => cluster.edit(kinds.secret, secret, { data: { password: 'old', user: 'added' } }),
    readSecret: async () => (await cluster.read(kinds.secret, secret)).data,
    plan: (source = holder) =>
      activities.findOverwrittenObjects({
        ...place,
        sources: [source],
        namespaces: [namespace],
        veleroNamespace: 'velero',
      }),
    run: ({ objects }, source = holder, own = undo) =>
      activities.returnObjects({ ...place, ...own, sources: [source], objects, releases: [] }),
  };
}

it('returns a Secret, stops its readers, and can be undone after a retry', async () => {
  const world = createWorld();
  await world.save(secret, web);
  world.revertSecret();
  const plan = await world.plan();
  expect(plan).toMatchObject({
    objects: [{ ...secret, action: 'update' }],
    lost: [],
    clients: { workloads: [{ workload: world.workload }] },
  });
  await world.run(plan);
  await world.run(plan);
  expect(await world.readSecret()).toEqual({ password: 'new' });
  await world.run(await world.plan(undo), undo, { ...undo, recoveryId: 'u-2' });
  expect(await world.readSecret()).toEqual({ password: 'old', user: 'added' });
});

it('keeps a workload stopped, and starts it with the replicas that it had before the rollback stopped it', async () => {
  const { cluster, workload, backup, ...world } = createWorld();
  await holdObject(cluster, workload, holder, backup.pace);
  await world.save(web);
  await releaseObject(cluster, workload, holder.recoveryId, backup.pace);
  cluster.edit(kinds.deployment, web, { spec: { replicas: 1, template: templateOf('web:1') } });
  const plan = await world.plan();
  await holdObject(cluster, workload, undo, backup.pace);
  await world.run(plan);
  expect((await cluster.read(kinds.deployment, web)).spec).toMatchObject({
    replicas: 0,
    template: templateOf('web:2'),
  });
  await releaseObject(cluster, workload, undo.recoveryId, backup.pace);
  expect((await cluster.read(kinds.deployment, web)).spec.replicas).toBe(3);
  expect((await world.plan()).objects).toEqual([]);
});

it.each(['create', 'recreate'])('can %s a pruned or immutable Secret', async (action) => {
  const world = createWorld({ immutable: true });
  await world.save(secret);
  world.revertSecret();
  world.cluster.refusePatch = () => 'field is immutable';
  if (action === 'create') await world.cluster.remove(kinds.secret, secret);
  const plan = await world.plan();
  expect(plan.objects).toEqual([{ ...secret, action }]);
  await world.run(plan);
  expect(await world.readSecret()).toEqual({ password: 'new' });
});

it.each(['was not saved', 'rejects'])('names a Secret that cannot return, with its readers: %s', async (cause) => {
  const world = createWorld();
  await world.backup.list([{ ...secret, from: namespace, action: 'update' }]);
  if (cause === 'rejects') await world.save(secret);
  world.revertSecret();
  world.cluster.refusePatch = () => 'a policy denies the value hunter2';
  const plan = await world.plan();
  expect(plan.lost).toEqual([{ ...secret, cause: expect.stringContaining(cause), readers: [world.workload.uid] }]);
  expect(JSON.stringify(plan)).not.toContain('hunter2');
});
