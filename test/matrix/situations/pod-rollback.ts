import { setTimeout as sleep } from 'node:timers/promises';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { readOrders, writeOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { workflowId } from '../../../workflows/scenarios/volume-rebind/contract.ts';
import { listVolumesOf, removeWithVolumes } from '../../worlds/restores/claim-volumes.ts';
import { openPort } from '../../worlds/restores/restore-world.ts';
import { approveWhenAsked } from '../approve.ts';
import type { Situation } from '../scenario-matrix.ts';

const [cluster, pvc] = ['prod', 'data-db-0'];
const idOf = (namespace: string) => workflowId({ cluster, namespace, pvc });

/** `asOf` on a pod with two PVCs. Both are replaced, or after a cancel neither is. */
export function podRolledBack(cancelledIn?: string): Situation {
  return {
    workflowId: idOf,
    ...(cancelledIn && { cancelledIn }),
    async prepare({ sandbox, access, temporal }, namespace) {
      const port = openPort(sandbox);
      const database = () => podDatabase(sandbox.context, { cluster, namespace, name: 'db-0' });
      const { table, claims } = await deployDatabase(access, { namespace, twoClaims: true });
      await sleep(1_000);
      const asOf = new Date().toISOString();
      const latest = await writeOrders(database(), 50);
      let isOver = false;
      approveWhenAsked(temporal.client.workflow.getHandle(idOf(namespace)), 900_000, () => isOver).catch(() => {});
      return {
        input: { cluster, namespace, pvc, asOf, approval: 'automatic' },
        async problems(result) {
          const [status, replaced, rows] = cancelledIn ? ['cancelled', 0, latest] : ['recovered', 2, table];
          if (result.status !== status) return [`the run ended ${JSON.stringify(result)}`];
          const volumes = await listVolumesOf(port, namespace);
          const count = volumes.filter(({ spec }) =>
            claims.every(({ handle }) => handle !== spec.csi?.volumeHandle),
          ).length;
          const found = await waitFor('the rows', () => readOrders(database()), { timeoutMs: 120_000 });
          return [
            ...(count === replaced ? [] : [`${count} volumes are replaced`]),
            ...(JSON.stringify(found) === JSON.stringify(rows) ? [] : ['the rows differ']),
          ];
        },
        async remove() {
          isOver = true;
          await removeWithVolumes(port, namespace);
        },
      };
    },
  };
}
