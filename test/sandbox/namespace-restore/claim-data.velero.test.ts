/** A PVC gets the data that the plan promises, whatever exists under its name. */
import { afterAll, describe, expect, it } from 'vitest';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { readOrders, writeOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { approveWhenAsked } from '../../matrix/approve.ts';
import { awaitsApproval, progressAtRest } from '../../worlds/recovery-in-namespace.ts';
import {
  listVolumesOf,
  loseNamespace,
  removeWithVolumes,
  setReclaimPolicy,
} from '../../worlds/restores/claim-volumes.ts';
import { takeBackup } from '../../worlds/restores/restore-world.ts';
import { sharedSandbox } from '../shared-sandbox.ts';
import { claimsOf, restoreGround } from './restore-ground.ts';

const sandbox = sharedSandbox();
const ground = restoreGround(sandbox, 'claim-data');
const [gitops, retained, unsaved] = [ground.named('gitops'), ground.named('retained'), ground.named('unsaved')];
const passed = ['restored proved', 'bound proved', 'ready proved', 'consistent proved'];

afterAll(() => Promise.all([gitops, retained, unsaved].map((name) => removeWithVolumes(ground.port, name))));

const database = (namespace: string) => podDatabase(sandbox.context, { cluster: 'prod', namespace, name: 'db-0' });
const listPhases = async (namespace: string) =>
  (await listVolumesOf(ground.port, namespace)).map(({ status }) => status?.phase).sort();

/** Runs the restore that a result advises. It must wait for an approval, although the policy is `automatic`. */
async function followAdvice(next: string) {
  const [, input = ''] = /rekindle start namespace-restore --cluster prod --input '(.+)'$/.exec(next) ?? [];
  const handle = await ground.start(JSON.parse(input));
  await progressAtRest(handle, 'the request for approval', awaitsApproval);
  await approveWhenAsked(handle, 120_000);
  return ground.ended(handle);
}

describe.concurrent('the data of a PVC', { timeout: 600_000 }, () => {
  it('is reported as missing if GitOps recreated the PVC, and is swapped in after an approval', async () => {
    const namespace = gitops;
    const wanted = { backup: namespace, namespaces: [namespace] };
    const { table } = await deployDatabase(ground.access, { namespace, snapshot: 'none' });
    await ground.port.create(kinds.configMap, { metadata: { namespace, name: 'not-in-git' } });
    await takeBackup(ground.port, namespace, [namespace]);
    await loseNamespace(ground.port, namespace);
    const [other] = (await deployDatabase(ground.access, { namespace, snapshot: 'none', rows: 1 })).claims;

    const first = await ground.restore({ ...wanted, engine: 'velero' });
    expect(first.result).toMatchObject({
      status: 'partial',
      problems: [{ target: `PVC ${namespace}/data-db-0`, message: expect.stringContaining(other.handle) }],
    });
    expect(await listPhases(namespace)).toEqual(['Bound']);
    const { result } = await ground.restore({ ...wanted, engine: 'direct' });
    expect(result).toMatchObject({ status: 'refused', reason: 'pvc-holds-other-data' });

    const swapped = await followAdvice(result.status === 'refused' ? result.next : '');
    expect(claimsOf(swapped), JSON.stringify(swapped.result)).toEqual(passed);
    expect(await readOrders(database(namespace))).toEqual(table);
    expect(await ground.port.read(kinds.volume, { name: other.volumeName })).toMatchObject({
      spec: { persistentVolumeReclaimPolicy: 'Retain', csi: { volumeHandle: other.handle } },
    });
    expect(await listPhases(namespace)).toEqual(['Bound', 'Released']);
    expect((await ground.restore(wanted)).result).toMatchObject({ status: 'nothing-to-do' });
  });

  it('comes from a retained PV rather than from its snapshot, unless the operator asks for the backup', async () => {
    const namespace = retained;
    const wanted = { backup: namespace, namespaces: [namespace] };
    const { table, claims } = await deployDatabase(ground.access, { namespace, snapshot: 'none', twoClaims: true });
    await takeBackup(ground.port, namespace, [namespace]);
    // As volume-rebind leaves it. The second PVC still needs its snapshot.
    await setReclaimPolicy(ground.port, claims[0].volumeName, 'Retain');
    const newer = await writeOrders(database(namespace), 150);
    await loseNamespace(ground.port, namespace);

    const handle = await ground.start(wanted);
    await approveWhenAsked(handle, 120_000);
    const rebound = await ground.ended(handle);
    expect(rebound.report.plan?.approvalBecause).toContain('wal-db-0 of the same pod');
    expect(claimsOf(rebound).slice(0, 3), JSON.stringify(rebound.result)).toEqual(passed.slice(0, 3));
    expect(rebound.report.plan?.warnings).toEqual(
      expect.arrayContaining([
        expect.stringContaining(`data-db-0 is bound to retained PV ${claims[0].volumeName} (${claims[0].handle})`),
        expect.stringContaining('wal-db-0 gets a new volume from snapshot snap-'),
      ]),
    );
    expect(await readOrders(database(namespace))).toEqual(newer);
    expect(await listPhases(namespace)).toEqual(['Bound', 'Bound']);

    await loseNamespace(ground.port, namespace);
    const older = await ground.restore({ ...wanted, volumeSource: 'backup' });
    expect(claimsOf(older).slice(0, 3), JSON.stringify(older.result)).toEqual(passed.slice(0, 3));
    expect(await readOrders(database(namespace))).toEqual(table);
    expect(await listPhases(namespace)).toEqual(['Bound', 'Bound', 'Released']);
  });

  it('comes from a retained PV if the backup has no snapshot, also after GitOps recreated the PVC', async () => {
    const namespace = unsaved;
    const wanted = { backup: namespace, namespaces: [namespace], engine: 'velero' as const };
    const { table, claims } = await deployDatabase(ground.access, { namespace, snapshot: 'none' });
    await setReclaimPolicy(ground.port, claims[0].volumeName, 'Retain');
    await takeBackup(ground.port, namespace, [namespace], { snapshotVolumes: false });
    await loseNamespace(ground.port, namespace);
    const rebound = await ground.restore(wanted);
    expect(claimsOf(rebound), JSON.stringify(rebound.result)).toEqual(passed);
    expect(await readOrders(database(namespace))).toEqual(table);

    await loseNamespace(ground.port, namespace);
    await deployDatabase(ground.access, { namespace, snapshot: 'none', rows: 1 });
    const { result } = await ground.restore(wanted);
    const swapped = await followAdvice(result.status === 'refused' ? result.next : '');
    expect(claimsOf(swapped), JSON.stringify(swapped.result)).toEqual(passed);
    expect(await readOrders(database(namespace))).toEqual(table);
  });
});
