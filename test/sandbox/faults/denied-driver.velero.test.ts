/** EC2 denies the CSI driver every call on a deleted volume. */
import type { V1ClusterRole } from '@kubernetes/client-node';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Kind, kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { readOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { approveWhenAsked } from '../../matrix/approve.ts';
import { afterNodeTerminated } from '../../matrix/situations/terminated-node.ts';
import { openRecoveryGround, type RecoveryGround, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { takeBackup } from '../../worlds/restores/restore-world.ts';
import { restoreGround } from '../namespace-restore/restore-ground.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const ground = restoreGround(sandbox, 'denied-restores');
const roleKind: Kind = {
  apiVersion: 'rbac.authorization.k8s.io/v1',
  kind: 'ClusterRole',
  plural: 'clusterroles',
  namespaced: false,
};
const pvc = 'data-db-0';
const recovered = { status: 'recovered' };
const removals: (() => Promise<unknown>)[] = [];
let others: RecoveryGround;

beforeAll(async () => {
  others = await openRecoveryGround(sandbox, ground.named('denied'));
  await sandbox.break('aws-deleted-volumes-denied');
});

afterAll(async () => {
  await sandbox.heal('aws-deleted-volumes-denied');
  await others?.close();
  await Promise.all(removals.map((remove) => remove()));
}, 300_000);

/** Gives the worker the permissions for VolumeAttachments of release 0.4.0. Returns the function that reverts this. */
async function revokePatch(): Promise<() => Promise<unknown>> {
  const roles: V1ClusterRole[] = (await ground.port.list(roleKind)).filter(({ metadata }) =>
    metadata.name.startsWith('rekindle-'),
  );
  for (const { metadata, rules } of roles) {
    const earlier = rules.map((rule) =>
      rule.resources?.includes('volumeattachments')
        ? { ...rule, verbs: rule.verbs.filter((verb) => verb !== 'patch') }
        : rule,
    );
    await ground.port.patch(roleKind, metadata, { rules: earlier.filter(({ verbs }) => verbs.length > 0) });
  }
  return () => Promise.all(roles.map(({ metadata, rules }) => ground.port.patch(roleKind, metadata, { rules })));
}

async function loseDatabase(name: string) {
  const namespace = ground.named(name);
  const { table, claims } = await deployDatabase(ground.access, { namespace, snapshot: 'none' });
  removals.push(() => ground.port.remove(kinds.namespace, { name: namespace }));
  await takeBackup(ground.port, namespace, [namespace]);
  const asOf = new Date().toISOString();
  await sandbox.break('volume-deleted', { namespace, pvc });
  const expectRowsDespiteDenial = async (): Promise<void> => {
    expect(await readOrders(podDatabase(sandbox.context, { cluster: 'prod', namespace, name: 'db-0' }))).toEqual(table);
    const calls = await ground.access.front.journal({ action: 'DetachVolume' });
    const last = calls.findLast(({ parameters }) => parameters.VolumeId === claims[0].handle);
    expect(last?.error).toBe('UnauthorizedOperation');
  };
  return { namespace, asOf, pvName: claims[0].volumeName, expectRowsDespiteDenial };
}

describe.each(['current', 'earlier'])('with the %s roles', { timeout: 600_000 }, (roles) => {
  if (roles === 'earlier') beforeAll(revokePatch);

  it.concurrent('a PVC gets every row back', async () => {
    const { namespace, expectRowsDespiteDenial } = await loseDatabase(`rebind-${roles}`);
    const input = { cluster: 'prod', namespace, pvc, approval: 'automatic' };
    const handle = await others.start('volumeRebind', `volume-rebind/prod/${namespace}/${pvc}`, input);
    expect(await resultOf(handle)).toMatchObject(recovered);
    await expectRowsDespiteDenial();
  });

  it.concurrent('a namespace is rolled back to the time before the loss', async () => {
    const { namespace, asOf, expectRowsDespiteDenial } = await loseDatabase(`rollback-${roles}`);
    const handle = await ground.start({ asOf, namespaces: [namespace] });
    await approveWhenAsked(handle, 200_000);
    expect((await ground.ended(handle)).result).toMatchObject(recovered);
    await expectRowsDespiteDenial();
  });

  it.concurrent('a deleted namespace is restored although its PV stays Released', async () => {
    const { namespace, pvName, expectRowsDespiteDenial } = await loseDatabase(`deleted-${roles}`);
    await ground.port.remove(kinds.namespace, { name: namespace });
    await expect.poll(() => ground.port.read(kinds.namespace, { name: namespace }), { timeout: 120_000 }).toBeNull();
    const listDenied = async () =>
      (await ground.port.list(kinds.attachment)).filter(
        ({ spec, status }) => spec.source.persistentVolumeName === pvName && status?.detachError,
      );
    await expect.poll(listDenied, { timeout: 180_000, interval: 1_000 }).not.toEqual([]);

    expect((await ground.restore({ backup: namespace, namespaces: [namespace] })).result).toMatchObject(recovered);

    await expectRowsDespiteDenial();
    const pv = await ground.port.read(kinds.volume, { name: pvName });
    if (roles === 'current') expect(pv).toBeNull();
    else expect(pv?.metadata.labels).toMatchObject({ 'velero.io/exclude-from-backup': 'true' });
  });

  it('a terminated node is released although one of its volumes is deleted', async () => {
    const [situation, namespace] = [afterNodeTerminated('node-replacement'), ground.named(`node-${roles}`)];
    const world = await situation.prepare({ sandbox, access: ground.access, temporal: others.temporal }, namespace);
    removals.push(world.remove);
    await sandbox.break('volume-deleted', { namespace, pvc });
    await ground.access.api.patch(resources.statefulSets, { namespace, name: 'db' }, { spec: { replicas: 0 } });

    const handle = await others.start('nodeReplacement', situation.workflowId(namespace), world.input);

    const { result, report } = await ground.ended(handle);
    expect(result).toMatchObject(recovered);
    expect(report.steps.find(({ id }) => id === 'release-terminated')?.detail).toContain('the deleted volume');
  });
});
