/** A pod with `data` and `wal`. However its recovery is interrupted, it runs on all old or all new data, and nothing stays paused. */

import { setTimeout as sleep } from 'node:timers/promises';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { readyPods, whenBound } from '../../../sandbox/seed/wait-for-workload.ts';
import { listVolumesOf, removeWithVolumes } from '../../worlds/restores/claim-volumes.ts';
import { openPort, takeBackup } from '../../worlds/restores/restore-world.ts';
import { deployStatefulSet } from '../../worlds/stateful-set.ts';
import { approveWhenAsked } from '../approve.ts';
import type { MatrixEntry, Situation } from '../scenario-matrix.ts';

const claims = ['data-app-0', 'wal-app-0'];
const rbac = 'rbac.authorization.k8s.io';
const bindingKind = {
  apiVersion: `${rbac}/v1`,
  kind: 'ClusterRoleBinding',
  plural: 'clusterrolebindings',
  namespaced: false,
};

/** A kill, a cancel and an abort. Every entry also gets the freezes. */
export function atTransition<Name extends string>(situation: Name, writes: string[] = []): MatrixEntry<Name> {
  return { situation, points: ['effect', 'cancelled', 'aborted'], writes };
}

/** Returns the function that judges the pod after a run. `images`: before and after a run that also reverts the StatefulSet. */
export async function deployTwoVolumes(access, port, namespace: string) {
  await deployStatefulSet(access, namespace, { replicas: 1, templates: ['data', 'wal'] });
  const readHandles = () =>
    Promise.all(claims.map(async (name) => (await whenBound(access.api, namespace, name)).handle));
  const before = await readHandles();
  return async (result, recoveryId: string, images = ['busybox:1', 'busybox:1']): Promise<string[]> => {
    if (result.status !== 'recovered' && result.status !== 'cancelled')
      return [`the run ended ${JSON.stringify(result)}`];
    const [pod] = await readyPods(access.api, namespace, 'app');
    const replaced = (await readHandles()).filter((handle) => !before.includes(handle)).length;
    const isNew = result.status === 'recovered' || result.left.some((line) => line.includes('new volume;'));
    const tagged = await access.cloud.volumes({ 'tag:rekindle.io/recovery': recoveryId });
    const created = tagged.filter(
      ({ State, Tags }) => !State.startsWith('delet') && Tags.some(({ Value }) => Value === namespace),
    );
    const pvs = await listVolumesOf(port, namespace);
    const objects = [pod, pvs, await port.read(kinds.statefulSet, { namespace, name: 'app' })];
    const policies = pvs.map(({ spec }) => spec.persistentVolumeReclaimPolicy).join();
    const problems = [
      ...(replaced === (isNew ? 2 : 0) ? [] : [`${replaced} volumes are replaced`]),
      ...(created.length === replaced ? [] : [`${created.length} new volumes exist`]),
      ...(pod.spec.containers[0].image === images[Number(isNew)]
        ? []
        : [`the pod runs ${pod.spec.containers[0].image}`]),
      ...(JSON.stringify(objects).includes('"rekindle.io/hold"') ? ['something is still held'] : []),
      ...(isNew || policies === 'Delete,Delete' ? [] : [`the reclaim policies are ${policies}`]),
    ];
    return problems.map((problem) => `${problem} after ${JSON.stringify(result)}`);
  };
}

/** Rolls the pod back to a backup. A restore also reverts its image. */
export function twoVolumes(
  slug: 'volume-rebind' | 'namespace-restore' | 'cross-cluster-restore',
  { cancelledIn, engine }: { cancelledIn?: string; engine?: string } = {},
): Situation {
  const cluster = slug === 'cross-cluster-restore' ? 'dr' : 'prod';
  const idOf = (namespace: string) => `${slug}/${cluster}/${namespace}`;
  return {
    workflowId: idOf,
    extras: cluster === 'dr' ? ['dr'] : ['velero'],
    ...(cancelledIn && { cancelledIn }),
    async prepare({ sandbox, access: source, temporal }, namespace) {
      const [prod, port] = [openPort(sandbox), openPort(sandbox, cluster)];
      const access = await openCluster(sandbox.context, cluster);
      const [judge] = await Promise.all([
        deployTwoVolumes(access, port, namespace),
        cluster === 'dr' && deployTwoVolumes(source, prod, namespace),
      ]);
      await takeBackup(prod, namespace, [namespace]);
      await sleep(1_000);
      const asOf = new Date().toISOString();
      const isRestore = slug !== 'volume-rebind';
      if (isRestore) {
        const ref = { namespace, name: 'app' };
        const [container] = (await port.read(kinds.statefulSet, ref)).spec.template.spec.containers;
        await port.patch(kinds.statefulSet, ref, {
          spec: { template: { spec: { containers: [{ ...container, image: 'busybox:2' }] } } },
        });
        const isUpdated = async () =>
          (await readyPods(access.api, namespace, 'app'))[0].spec.containers[0].image === 'busybox:2';
        await waitFor('the later release', isUpdated, { timeoutMs: 120_000 });
        // Replacing a PVC also needs this role.
        await port.create(bindingKind, {
          metadata: { name: namespace },
          roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: 'rekindle-volume-rebind' },
          subjects: [{ apiGroup: rbac, kind: 'Group', name: `rekindle:${slug}` }],
        });
      }
      let isOver = false;
      approveWhenAsked(temporal.client.workflow.getHandle(idOf(namespace)), 900_000, () => isOver).catch(() => {});
      const restore = { namespaces: [namespace], backup: namespace, existing: 'update', ...(engine && { engine }) };
      return {
        input: {
          cluster,
          asOf,
          approval: 'automatic',
          ...(isRestore ? restore : { namespace, pvc: claims[0] }),
          ...(cluster === 'dr' && { fromCluster: 'prod', toCluster: 'dr' }),
        },
        mayBeCancelled: true,
        problems: (result, recoveryId) => judge(result, recoveryId, isRestore ? ['busybox:2', 'busybox:1'] : undefined),
        async remove() {
          isOver = true;
          await port.remove(bindingKind, { name: namespace });
          await removeWithVolumes(port, namespace);
          if (cluster === 'dr') await removeWithVolumes(prod, namespace);
        },
      };
    },
  };
}
