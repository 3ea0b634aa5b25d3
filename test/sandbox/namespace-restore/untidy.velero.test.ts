/** Restores on an ordinary cluster: what was already broken gives a note, and what the restore left undone gives `partial`. */
import { afterAll, describe, expect, it } from 'vitest';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { readOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { buildHookAnnotations, revertedSecret, withHooks } from '../../matrix/situations/finished-restores.ts';
import { followAdvice } from '../../worlds/follow-advice.ts';
import { loseNamespace, removeWithVolumes } from '../../worlds/restores/claim-volumes.ts';
import { takeBackup } from '../../worlds/restores/restore-world.ts';
import { addUntidyWorkloads, buildDeployment, waitForPods } from '../../worlds/untidy.ts';
import { sharedSandbox } from '../shared-sandbox.ts';
import { restoreGround } from './restore-ground.ts';

const sandbox = sharedSandbox();
const ground = restoreGround(sandbox, 'untidy');
const created: string[] = [];
const database = (namespace: string) => podDatabase(sandbox.context, { cluster: 'prod', namespace, name: 'db-0' });

function named(word: string): string {
  created.push(ground.named(word));
  return ground.named(word);
}

afterAll(() => Promise.all(created.map((name) => removeWithVolumes(ground.port, name))));

describe.concurrent('a restore', { timeout: 400_000 }, () => {
  it('of an untidy namespace is recovered with notes, also the second time and after a release', async () => {
    const { port } = ground;
    const namespace = named('lived-in');
    const { table } = await deployDatabase(ground.access, { namespace, snapshot: 'none' });
    await addUntidyWorkloads(port, namespace);
    await takeBackup(port, namespace, [namespace]);
    await loseNamespace(port, namespace);

    const { result, report } = await ground.restore({ backup: namespace, namespaces: [namespace] });
    expect(result.status, JSON.stringify(result)).toBe('recovered');
    expect(result.notes).toEqual([
      expect.stringContaining(`PVC ${namespace}/uploads were not checked`),
      expect.stringContaining(`Deployment ${namespace}/exporter (already failing before the loss`),
    ]);
    expect(report.plan?.warnings.at(-1)).toContain(`${namespace}/exporter (a pod was in CrashLoopBackOff)`);
    expect(await readOrders(database(namespace))).toEqual(table);

    const containers = [{ name: 'main', image: 'registry.example/app:2' }];
    await port.patch(kinds.deployment, { namespace, name: 'cache' }, { spec: { template: { spec: { containers } } } });
    await port.remove(kinds.deployment, { namespace, name: 'files' });
    const second = await ground.restore({ backup: namespace, namespaces: [namespace] });
    expect(second.result.status, JSON.stringify(second.result)).toBe('recovered');
    expect(second.result.notes).toContainEqual(expect.stringContaining(`Deployment ${namespace}/cache was kept`));
  });

  it.each([
    ['runs a restore hook once', withHooks, 'hook', {}],
    ['runs a restore hook once with Velero as the engine', withHooks, 'velero-hook', { engine: 'velero' }],
    ['restarts the readers of a reverted Secret, and no other pod', revertedSecret, 'secret', {}],
  ])('%s', async (_title, situation, word, options) => {
    const { input, problems } = await situation.prepare({ sandbox, access: ground.access }, named(word));
    expect(await problems((await ground.restore({ ...input, ...options })).result)).toEqual([]);
  });

  it('is partial if a hook fails, and keeps its command out of the report', async () => {
    const namespace = named('failed-hook');
    await deployDatabase(ground.access, { namespace, snapshot: 'none' });
    const annotations = buildHookAnnotations('echo hunter2; exit 7');
    await ground.port.patch(kinds.pod, { namespace, name: 'db-0' }, { metadata: { annotations } });
    await takeBackup(ground.port, namespace, [namespace]);
    await loseNamespace(ground.port, namespace);
    const { result, report } = await ground.restore({ backup: namespace, namespaces: [namespace] });
    expect(result).toMatchObject({
      status: 'partial',
      problems: [{ message: expect.stringContaining('exited with code 7') }],
    });
    expect(JSON.stringify(report)).not.toContain('hunter2');
  });

  it('gives the pod of a Deployment its init container hook', async () => {
    const { port } = ground;
    const namespace = named('init-hook');
    await port.create(kinds.namespace, { metadata: { name: namespace } });
    const annotations = {
      'init.hook.restore.velero.io/container-image': 'registry.example/loader:1',
      'init.hook.restore.velero.io/container-name': 'load',
    };
    await port.create(kinds.deployment, buildDeployment(namespace, 'web', { annotations }));
    await waitForPods(port, namespace, 'web');
    await takeBackup(port, namespace, [namespace]);
    await loseNamespace(port, namespace);
    const { result } = await ground.restore({ backup: namespace, namespaces: [namespace] });
    expect(result.status, JSON.stringify(result)).toBe('recovered');
    expect(await port.list(kinds.pod, { namespace })).toMatchObject([
      { metadata: { ownerReferences: [{ kind: 'ReplicaSet' }] }, spec: { initContainers: [{ name: 'load' }] } },
    ]);
  });

  it('over a reinstalled, empty database is refused with advice that brings the rows back', async () => {
    const namespace = named('reinstalled');
    const { table } = await deployDatabase(ground.access, { namespace, snapshot: 'none', rows: 321 });
    await takeBackup(ground.port, namespace, [namespace]);
    await loseNamespace(ground.port, namespace);
    await deployDatabase(ground.access, { namespace, snapshot: 'none', rows: 1 });
    const { result } = await ground.restore({ backup: namespace, namespaces: [namespace] });
    expect(await followAdvice(ground.recoveries, result)).toEqual(['namespace-restore']);
    expect(await readOrders(database(namespace))).toEqual(table);
  });
});
