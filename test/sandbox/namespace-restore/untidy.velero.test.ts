/** Restores on an ordinary cluster: what was already broken gives a note, and advice works. */
import { afterAll, describe, expect, it } from 'vitest';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { readOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { followAdvice } from '../../worlds/follow-advice.ts';
import { loseNamespace, removeWithVolumes } from '../../worlds/restores/claim-volumes.ts';
import { takeBackup } from '../../worlds/restores/restore-world.ts';
import { addUntidyWorkloads, buildCrashLoop, isCrashLooping, waitForPods } from '../../worlds/untidy.ts';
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

    // The new release never starts, and the previous one keeps serving.
    await port.patch(kinds.deployment, { namespace, name: 'cache' }, buildCrashLoop(namespace, 'cache'));
    await waitForPods(port, namespace, 'cache', isCrashLooping);
    await port.remove(kinds.deployment, { namespace, name: 'files' });
    const second = await ground.restore({ backup: namespace, namespaces: [namespace] });
    expect(second.result.status, JSON.stringify(second.result)).toBe('recovered');
    expect(second.result.notes).toContainEqual(expect.stringContaining(`Deployment ${namespace}/cache was kept`));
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
