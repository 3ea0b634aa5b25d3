import { setTimeout as sleep } from 'node:timers/promises';
import { query } from '../../../sandbox/controllers/postgres/wire.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { readOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { podsOf } from '../../../sandbox/seed/wait-for-workload.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { workflowId } from '../../../workflows/scenarios/namespace-restore/contract.ts';
import { changeDatabasePod } from '../../worlds/nodes/zone-workloads.ts';
import { removeWithVolumes } from '../../worlds/restores/claim-volumes.ts';
import { openPort, takeBackup } from '../../worlds/restores/restore-world.ts';
import { approveWhenAsked } from '../approve.ts';
import type { Situation } from '../scenario-matrix.ts';

const cluster = 'prod';
const rbac = 'rbac.authorization.k8s.io';
const bindingKind = {
  apiVersion: `${rbac}/v1`,
  kind: 'ClusterRoleBinding',
  plural: 'clusterrolebindings',
  namespaced: false,
};
const idOf = (name: string) => workflowId({ cluster, namespaces: [name] });

/** A release whose init container has dropped a table. No pod of it may exist once the volume is restored. */
export const badRelease: Situation = {
  workflowId: idOf,
  async prepare({ sandbox, access, temporal }, namespace) {
    const port = openPort(sandbox);
    const database = () => podDatabase(sandbox.context, { cluster, namespace, name: 'db-0' });
    const { table } = await deployDatabase(access, { namespace, snapshot: 'none' });
    await takeBackup(port, namespace, [namespace]);
    const asOf = new Date().toISOString();
    await changeDatabasePod(access, namespace, { initContainers: [{ name: 'migrate', image: 'busybox:2' }] });
    await waitFor('the dropped table', () => query(database(), 'DROP TABLE orders'), { timeoutMs: 60_000 });

    // Replacing a PVC also needs this role.
    await port.create(bindingKind, {
      metadata: { name: namespace },
      roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: 'rekindle-volume-rebind' },
      subjects: [{ apiGroup: rbac, kind: 'Group', name: 'rekindle:namespace-restore' }],
    });

    let isOver = false;
    const badPods = new Set<string | undefined>();
    const watch = async () => {
      for (; !isOver; await sleep(300)) {
        const pods = await podsOf(access.api, namespace, 'db').catch(() => []);
        for (const { metadata, spec } of pods) if (spec?.initContainers) badPods.add(metadata?.uid);
      }
    };
    void watch();
    approveWhenAsked(temporal.client.workflow.getHandle(idOf(namespace)), 900_000, () => isOver).catch(() => {});
    return {
      input: { cluster, asOf, namespaces: [namespace], existing: 'update', approval: 'automatic' },
      async problems(result) {
        if (result.status !== 'recovered') return [`the run ended ${JSON.stringify(result)}`];
        const [pod] = await podsOf(access.api, namespace, 'db');
        return [
          ...(badPods.size === 1 ? [] : [`the bad release had ${badPods.size} pods`]),
          ...(pod?.spec?.initContainers ? ['the bad release still runs'] : []),
          ...(JSON.stringify(await readOrders(database())) === JSON.stringify(table) ? [] : ['the rows differ']),
        ];
      },
      async remove() {
        isOver = true;
        await port.remove(bindingKind, { name: namespace });
        await removeWithVolumes(port, namespace);
      },
    };
  },
};
