/** What a restore does besides writing objects. `npm run conformance:restores` runs this file too. */
import { afterAll, describe, expect, it } from 'vitest';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { buildHookAnnotations, revertedSecret, withHooks } from '../../matrix/situations/finished-restores.ts';
import { loseNamespace, removeWithVolumes } from '../../worlds/restores/claim-volumes.ts';
import { restoreKind, takeBackup, veleroNamespace } from '../../worlds/restores/restore-world.ts';
import { buildDeployment, waitForPods } from '../../worlds/untidy.ts';
import { sharedSandbox } from '../shared-sandbox.ts';
import { restoreGround } from './restore-ground.ts';

const sandbox = sharedSandbox();
const ground = restoreGround(sandbox, 'behaviour');
const created: string[] = [];

function named(word: string): string {
  created.push(ground.named(word));
  return ground.named(word);
}

afterAll(() => Promise.all(created.map((name) => removeWithVolumes(ground.port, name))));

describe.concurrent('a restore', { timeout: 400_000 }, () => {
  it('by Velero alone runs a restore hook once, which is the reference', async ({ expect }) => {
    const namespace = named('reference');
    const { problems } = await withHooks.prepare({ sandbox, access: ground.access }, namespace);
    const metadata = { namespace: veleroNamespace, name: namespace };
    await ground.port.create(restoreKind, { metadata, spec: { backupName: namespace } });
    const getStatus = async () => (await ground.port.read(restoreKind, metadata))?.status;
    await expect
      .poll(getStatus, { timeout: 300_000, interval: 1_000 })
      .toMatchObject({ phase: 'Completed', hookStatus: { hooksAttempted: 1 } });
    expect(await problems({ status: 'recovered' })).toEqual([]);
  });

  it.each([
    ['runs a restore hook once', withHooks, 'hook', {}],
    ['runs a restore hook once with Velero as the engine', withHooks, 'velero-hook', { engine: 'velero' }],
    ['restarts the readers of a reverted Secret, and no other pod', revertedSecret, 'secret', {}],
  ])('%s', async (_title, situation, word, options) => {
    const { input, problems } = await situation.prepare({ sandbox, access: ground.access }, named(word));
    expect(await problems((await ground.restore({ ...input, ...options })).result)).toEqual([]);
  });

  it('reverts a release without the replicas that an autoscaler has set', async () => {
    const { port } = ground;
    const namespace = named('autoscaled');
    const ref = { namespace, name: 'web' };
    const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
    await port.create(kinds.namespace, { metadata: { name: namespace } });
    await port.create(kinds.deployment, buildDeployment(namespace, 'web'));
    await port.create(kinds.autoscaler, { metadata: ref, spec: { scaleTargetRef, maxReplicas: 5 } });
    await takeBackup(port, namespace, [namespace]);
    await port.patch(
      kinds.deployment,
      ref,
      buildDeployment(namespace, 'web', { replicas: 3, container: { image: 'app:2' } }),
    );
    const { result } = await ground.restore({ backup: namespace, namespaces: [namespace], existing: 'update' });
    expect(result.status, JSON.stringify(result)).toBe('recovered');
    const { containers } = buildDeployment(namespace, 'web').spec.template.spec;
    expect(await port.read(kinds.deployment, ref)).toMatchObject({
      spec: { replicas: 3, template: { spec: { containers } } },
    });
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
      'init.hook.restore.velero.io/command': '["/bin/load"]',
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
});
