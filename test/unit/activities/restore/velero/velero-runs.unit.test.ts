/** How a Restore of Velero is followed, and what becomes of it when the recovery is cancelled. */
import { beforeEach, describe, expect, it } from 'vitest';
import { recoveryAnnotations } from '../../../../../activities/kubernetes/api/annotations.ts';
import { type Kind, kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { putModifiers, removeModifiers } from '../../../../../activities/restore/activities.ts';
import { settleRestores, watchRestore } from '../../../../../activities/restore/velero/watch.ts';
import { veleroKinds } from '../../../../../activities/velero/api/objects.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { holder, lists, place, SavedBackup } from '../../../../worlds/restores/saved-backup.ts';

const secret: Kind = { apiVersion: 'v1', kind: 'Secret', plural: 'secrets', namespaced: true };
let world: SavedBackup;

beforeEach(() => {
  world = new SavedBackup();
});

const refOf = (name: string) => ({ namespace: 'velero', name });
function restore(name: string, status: object, of = holder): void {
  const metadata = { ...refOf(name), annotations: recoveryAnnotations(of) };
  world.cluster.add(veleroKinds.restore, { metadata, spec: { backupName: 'nightly' }, status } as never);
}
const progress = (itemsRestored: number) => ({ phase: 'InProgress', progress: { itemsRestored } });
const elapsed = () => (world.pace.now() - world.pace.began()) / 1000;

describe('a restore is followed', () => {
  const watch = (seen: number | null = null) =>
    watchRestore(world.cluster, { ...place, name: 'run', seen, limitSeconds: 30 }, world.pace);

  it('to its end, which is told at once', async () => {
    restore('run', { phase: 'Completed', progress: { itemsRestored: 7 } });
    expect(await watch()).toMatchObject({ standing: 'ended', itemsRestored: 7, backup: 'nightly' });
    expect(elapsed()).toBe(0);
  });

  it('by each step, but not more often than every five seconds', async () => {
    restore('run', progress(3));
    expect(await watch(2)).toMatchObject({ standing: 'running', itemsRestored: 3 });
    expect(elapsed()).toBe(5);
    expect(world.pace.reports[0]).toBe('Restore run: InProgress, 3 items');
  });

  /** Velero's controllers set the phase of each new object of these kinds. */
  function answer(...answered: Kind[]): void {
    const { create } = world.cluster;
    world.cluster.create = (kind, object) =>
      create.call(world.cluster, kind, { ...object, ...(answered.includes(kind) && { status: { phase: 'Done' } }) });
  }
  const listChecks = async () =>
    [
      ...(await world.cluster.list(veleroKinds.restore, {})),
      ...(await world.cluster.list(veleroKinds.serverStatusRequest, {})),
    ].filter(({ metadata }) => metadata.name.startsWith('rekindle-check-'));

  it('and is stuck after a minute if Velero does not respond', async () => {
    restore('run', {});
    await expect(watch(0)).rejects.toMatchObject({ isStuck: true, message: expect.stringContaining('not respond') });
    expect(elapsed()).toBe(60);
    expect(world.pace.reports[0]).toMatch(/run: not started.*0 items/);
    expect(await listChecks()).toEqual([]);
  });

  it('and is abandoned if Velero is idle without having recorded a result', async () => {
    restore('run', progress(3));
    answer(veleroKinds.serverStatusRequest, veleroKinds.restore);
    expect(await watch(3)).toMatchObject({ standing: 'ended', abandoned: true });
    expect(await listChecks()).toEqual([]);
  });

  it('for as long as Velero works on a slow item', async () => {
    restore('run', progress(3));
    answer(veleroKinds.serverStatusRequest);
    expect(await watch(3)).toMatchObject({ standing: 'running' });
  });

  it('as before if the worker may not ask Velero', async () => {
    restore('run', progress(3));
    world.cluster.create = async () => {
      throw new RekindleError('forbidden', 'no permission');
    };
    expect(await watch(3)).toMatchObject({ standing: 'running' });
  });

  it('and names the Restore of someone else that it is queued behind', async () => {
    restore('run', { phase: 'New' });
    world.cluster.add(veleroKinds.restore, { metadata: refOf('manual'), spec: {}, status: progress(1) } as never);
    answer(veleroKinds.serverStatusRequest);
    await expect(watch(0)).rejects.toMatchObject({ isStuck: true, message: expect.stringContaining('Restore manual') });
  });

  it.each([
    ['unavailable', { code: 'unavailable', isStuck: true }],
    ['throttled', { code: 'restore-stalled' }],
  ] as const)('while the API is %s, for a limited time', async (code, error) => {
    restore('run', { phase: 'Completed' });
    const { read } = world.cluster;
    world.cluster.read = async (...asked) => {
      if (elapsed() < 10) throw new RekindleError(code, 'no answer');
      return read.apply(world.cluster, asked) as never;
    };
    expect(await watch()).toMatchObject({ standing: 'ended' });
    world.cluster.read = async () => {
      throw new RekindleError(code, 'no answer');
    };
    await expect(watch()).rejects.toMatchObject(error);
  });

  it('not where it is gone, or the API refuses to tell', async () => {
    await expect(watch()).rejects.toMatchObject({ code: 'not-found' });
    world.cluster.read = async () => {
      throw new RekindleError('forbidden', 'no right');
    };
    await expect(watch()).rejects.toMatchObject({ code: 'forbidden' });
  });
});

describe('after a cancel', () => {
  const settle = (...names: string[]) => settleRestores(world.deps, { ...place, names, lists, limitSeconds: 20 });

  it.each([{}, { phase: 'New' }])('a restore that has not begun is taken away: %j', async (status) => {
    restore('run', status);
    expect(await settle('run')).toEqual({
      withdrawn: ['run'],
      running: [],
      created: 0,
      samples: [],
      silences: [],
      list: null,
    });
    expect(world.cluster.has(veleroKinds.restore, refOf('run'))).toBe(false);
  });

  it('one that goes on is waited for, and named at the limit with what it has created', async () => {
    restore('run', progress(1));
    world.cluster.add(secret, { metadata: { name: 'made', namespace: 'shop' } });
    world.cluster.silentGroups.add('metrics.k8s.io');
    const settled = await settle('run');
    expect(settled).toMatchObject({ withdrawn: [], running: ['run'] });
    expect(settled.samples).toContain('Secret shop/made');
    expect(settled.silences).toEqual([expect.stringContaining('metrics.k8s.io')]);
    expect(settled.list?.objects).toBe(settled.created);
    expect(elapsed()).toBe(20);
  });

  it('one that ends meanwhile does not run any more', async () => {
    restore('run', progress(1));
    world.pace.onSleep = () =>
      world.cluster.edit(veleroKinds.restore, refOf('run'), { status: { phase: 'Completed' } });
    expect(await settle('run')).toMatchObject({ withdrawn: [], running: [] });
  });

  it('one that a server begins at that moment is not taken away', async () => {
    restore('run', {});
    world.cluster.remove = async () => {
      world.cluster.edit(veleroKinds.restore, refOf('run'), { status: { phase: 'Completed' } });
      throw new RekindleError('conflict', 'resourceVersion');
    };
    expect(await settle('run')).toMatchObject({ withdrawn: [], running: [] });
    restore('other', {});
    world.cluster.remove = async () => {
      throw new RekindleError('forbidden', 'no right');
    };
    await expect(settle('other')).rejects.toMatchObject({ code: 'forbidden' });
  });

  it('the restore of another recovery is left alone', async () => {
    restore('run', {}, { ...holder, recoveryId: 'r-2' });
    expect(await settle('run', 'gone')).toMatchObject({ withdrawn: [], running: [] });
    expect(world.cluster.has(veleroKinds.restore, refOf('run'))).toBe(true);
  });
});

describe('the rules of a restore lie in a ConfigMap', () => {
  const configMap: Kind = { apiVersion: 'v1', kind: 'ConfigMap', plural: 'configmaps', namespaced: true };
  const input = { ...place, name: 'rules', rules: [{ conditions: { groupResource: 'services' } }] };

  it('made once, and taken away once', async () => {
    expect(await putModifiers(world.cluster, input)).toContain('1 rule in ConfigMap rules');
    expect(await putModifiers(world.cluster, input)).toContain('already exists');
    const made = await world.cluster.read(configMap, refOf('rules'));
    expect(made?.data).toEqual({
      'rules.yaml': expect.stringMatching(/^version: v1\nresourceModifierRules:\n {2}- conditions:/),
    });
    expect(await removeModifiers(world.cluster, input)).toMatch(/^deleted .*rules/);
    expect(await removeModifiers(world.cluster, input)).toContain('no ConfigMap rules');
    expect(world.cluster.effects).toHaveLength(2);
  });

  it('of its own: one that somebody else made is neither used nor taken away', async () => {
    world.cluster.add(configMap, { metadata: refOf('rules') });
    await expect(putModifiers(world.cluster, input)).rejects.toMatchObject({ code: 'already-exists' });
    await removeModifiers(world.cluster, input);
    expect(world.cluster.has(configMap, refOf('rules'))).toBe(true);
    expect(world.cluster.has(kinds.namespace, { name: 'velero' })).toBe(false);
  });
});
