/** `asOf` and the Recycle Bin, with PostgreSQL and Velero. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, describe, expect, it } from 'vitest';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { query } from '../../../sandbox/controllers/postgres/wire.ts';
import { readOrders, writeOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { approveWhenAsked } from '../../matrix/approve.ts';
import { awaitsApproval, progressAtRest } from '../../worlds/recovery-in-namespace.ts';
import { listVolumesOf, loseNamespace, removeWithVolumes } from '../../worlds/restores/claim-volumes.ts';
import { takeBackup } from '../../worlds/restores/restore-world.ts';
import { deleteSnapshotsOf, retainDeleted } from '../../worlds/restores/retention-rules.ts';
import { sharedSandbox } from '../shared-sandbox.ts';
import { claimsOf, restoreGround } from './restore-ground.ts';

const sandbox = sharedSandbox();
const ground = restoreGround(sandbox, 'earlier-data');
const [dropped, binned, expired] = [ground.named('dropped'), ground.named('binned'), ground.named('expired')];
const passed = ['restored proved', 'bound proved', 'ready proved', 'consistent proved'];

afterAll(() => Promise.all([dropped, binned, expired].map((name) => removeWithVolumes(ground.port, name))));

const database = (namespace: string) => podDatabase(sandbox.context, { cluster: 'prod', namespace, name: 'db-0' });

describe.concurrent('a namespace', { timeout: 600_000 }, () => {
  it('goes back to the time before a table was dropped, after an approval, and keeps the replaced volumes', async () => {
    const namespace = dropped;
    const { claims } = await deployDatabase(ground.access, { namespace, snapshot: 'none', twoClaims: true });
    await takeBackup(ground.port, `${namespace}-1`, [namespace]);
    const before = await writeOrders(database(namespace), 150);
    await sleep(1_000);
    await takeBackup(ground.port, `${namespace}-2`, [namespace]);
    const asOf = new Date().toISOString();
    await query(database(namespace), 'DROP TABLE orders');
    await takeBackup(ground.port, `${namespace}-3`, [namespace]);

    const early = await ground.restore({ asOf: '2020-01-01T00:00:00+01:00', namespaces: [namespace] });
    expect(early.result).toMatchObject({ status: 'refused', reason: 'as-of-too-early' });

    const goBack = async () => {
      const handle = await ground.start({ asOf, namespaces: [namespace] });
      await progressAtRest(handle, 'the request for approval', awaitsApproval);
      await approveWhenAsked(handle, 200_000);
      const ended = await ground.ended(handle);
      expect(claimsOf(ended), JSON.stringify(ended.result)).toEqual(passed);
      expect(await readOrders(database(namespace))).toEqual(before);
      return ended;
    };
    const { report } = await goBack();
    expect(report.plan?.warnings).toContainEqual(
      expect.stringMatching(
        `selects Velero backup ${namespace}-2 .* next .*${namespace}-3 .* previous .*${namespace}-1`,
      ),
    );
    for (const { volumeName, handle } of claims)
      expect(await ground.port.read(kinds.volume, { name: volumeName })).toMatchObject({
        spec: { persistentVolumeReclaimPolicy: 'Retain', csi: { volumeHandle: handle } },
        status: { phase: 'Released' },
      });

    // The volumes now come from the same snapshots, and are newer than those all the same.
    await query(database(namespace), 'DROP TABLE orders');
    await goBack();
  });

  it('gets its volumes back from the Recycle Bin, with the rows written after its last backup', async () => {
    const namespace = binned;
    const deleteRule = await retainDeleted(sandbox, namespace, 'EBS_VOLUME');
    const { claims } = await deployDatabase(ground.access, { namespace, snapshot: 'none', twoClaims: true });
    await takeBackup(ground.port, namespace, [namespace]);
    const newer = await writeOrders(database(namespace), 150);
    await loseNamespace(ground.port, namespace);
    await deleteRule();

    const ended = await ground.restore({ backup: 'latest', namespaces: [namespace] });
    expect(claimsOf(ended), JSON.stringify(ended.result)).toEqual(passed);
    expect(await readOrders(database(namespace))).toEqual(newer);
    const handles = (await listVolumesOf(ground.port, namespace)).map(({ spec }) => spec.csi?.volumeHandle);
    expect(handles.sort()).toEqual(claims.map(({ handle }) => handle).sort());
  });

  it("gets its backup's snapshot back from the Recycle Bin", async () => {
    const namespace = expired;
    const deleteRule = await retainDeleted(sandbox, namespace, 'EBS_SNAPSHOT');
    const { claims, table } = await deployDatabase(ground.access, { namespace, snapshot: 'none' });
    await takeBackup(ground.port, namespace, [namespace]);
    await deleteSnapshotsOf(sandbox, claims[0].handle);
    await loseNamespace(ground.port, namespace);
    await deleteRule();

    const ended = await ground.restore({ backup: namespace, namespaces: [namespace], engine: 'direct' });
    expect(claimsOf(ended), JSON.stringify(ended.result)).toEqual(passed);
    expect(await readOrders(database(namespace))).toEqual(table);
  });
});
