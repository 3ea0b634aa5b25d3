import { readOrders, writeOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { workflowId } from '../../../workflows/scenarios/namespace-restore/contract.ts';
import {
  listVolumesOf,
  loseNamespace,
  removeWithVolumes,
  setReclaimPolicy,
} from '../../worlds/restores/claim-volumes.ts';
import { openPort, takeBackup } from '../../worlds/restores/restore-world.ts';
import type { Situation } from '../scenario-matrix.ts';

const cluster = 'prod';

/** A deleted namespace whose Released PV has rows that the backup lacks. */
export const retainedVolume: Situation = {
  workflowId: (name) => workflowId({ cluster, namespaces: [name] }),
  async prepare({ sandbox, access }, namespace) {
    const port = openPort(sandbox);
    const database = () => podDatabase(sandbox.context, { cluster, namespace, name: 'db-0' });
    const { claims } = await deployDatabase(access, { namespace, snapshot: 'none' });
    await setReclaimPolicy(port, claims[0].volumeName, 'Retain');
    await takeBackup(port, namespace, [namespace]);
    const newer = await writeOrders(database(), 150);
    await loseNamespace(port, namespace);
    return {
      input: { cluster, backup: namespace, namespaces: [namespace], approval: 'automatic' },
      async problems(result) {
        if (result.status !== 'recovered') return [`the run ended ${JSON.stringify(result)}`];
        const volumes = await listVolumesOf(port, namespace);
        const hasRows = JSON.stringify(await readOrders(database())) === JSON.stringify(newer);
        return [
          ...(volumes.length === 1 ? [] : [`${volumes.length} PVs name the PVC`]),
          ...(hasRows ? [] : ['the rows written after the backup are missing']),
        ];
      },
      remove: () => removeWithVolumes(port, namespace),
    };
  },
};
