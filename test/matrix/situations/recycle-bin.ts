import { readOrders, writeOrders } from '../../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../../sandbox/seed/pod-database.ts';
import { deployDatabase } from '../../../sandbox/seed/workloads.ts';
import { workflowId } from '../../../workflows/scenarios/namespace-restore/contract.ts';
import { listVolumesOf, loseNamespace, removeWithVolumes } from '../../worlds/restores/claim-volumes.ts';
import { openPort, takeBackup } from '../../worlds/restores/restore-world.ts';
import { deleteSnapshotsOf, retainDeleted } from '../../worlds/restores/retention-rules.ts';
import type { Situation } from '../scenario-matrix.ts';

const cluster = 'prod';

/** A deleted namespace. The Recycle Bin has its volume, with rows that the backup lacks, or else the backup's snapshot. */
export function inRecycleBin(type: 'EBS_VOLUME' | 'EBS_SNAPSHOT'): Situation {
  return {
    workflowId: (name) => workflowId({ cluster, namespaces: [name] }),
    async prepare({ sandbox, access }, namespace) {
      const port = openPort(sandbox);
      const database = () => podDatabase(sandbox.context, { cluster, namespace, name: 'db-0' });
      const deleteRule = await retainDeleted(sandbox, namespace, type);
      const { claims, table } = await deployDatabase(access, { namespace, snapshot: 'none' });
      await takeBackup(port, namespace, [namespace]);
      const newer = await writeOrders(database(), 150);
      await deleteSnapshotsOf(sandbox, claims[0].handle);
      await loseNamespace(port, namespace);
      await deleteRule();
      const expected = type === 'EBS_VOLUME' ? newer : table;
      return {
        input: { cluster, backup: namespace, namespaces: [namespace], approval: 'automatic' },
        async problems(result) {
          if (result.status !== 'recovered') return [`the run ended ${JSON.stringify(result)}`];
          const volumes = await listVolumesOf(port, namespace);
          const hasRows = JSON.stringify(await readOrders(database())) === JSON.stringify(expected);
          return [
            ...(volumes.length === 1 ? [] : [`${volumes.length} PVs name the PVC`]),
            ...(hasRows ? [] : ['the table does not have the expected rows']),
          ];
        },
        remove: () => removeWithVolumes(port, namespace),
      };
    },
  };
}
