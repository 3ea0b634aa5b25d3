/** A new file-system backup reuses the packs of an earlier one, which were altered: Velero calls it Completed, and only the restore test notices. */
import { workflowId } from '../../../workflows/scenarios/cluster-backup/contract.ts';
import { saveFiles } from '../../worlds/claim-sources.ts';
import { databaseWorld } from '../../worlds/claim-world.ts';
import { tamperWithPacks } from '../../worlds/restores/kopia-world.ts';
import { afterwards } from '../afterwards.ts';
import { unlike } from '../expectations.ts';
import type { Situation } from '../scenario-matrix.ts';

const cluster = 'prod';

export const damagedBackup: Situation = {
  workflowId: (policy) => workflowId({ cluster, policy }),
  inventory: (name) => ({ policies: { backups: { [name]: { namespaces: [name] } } } }),
  async prepare(ground, name) {
    const { sandbox, access } = ground;
    const world = await databaseWorld(access, name, { storage: 'ceph', snapshot: 'none' });
    const remove = await saveFiles(sandbox, access, world);
    await tamperWithPacks(sandbox, name);
    return {
      input: { cluster, policy: name, restoreTest: `${name}/${world.claim}`, approval: 'automatic' },
      remove,
      async problems(result) {
        const readiness = await afterwards(ground, name, (run) => run('clusterReadiness', { cluster, proofs: [] }));
        return [
          ...unlike('the result', result, /"problems":\[\{[^}]*restore test of PVC.*check failed.*(checksum|decrypt)/),
          ...unlike('readiness', readiness, /"not-ready","question":"recoverable","detail":"its restore test from/),
        ];
      },
    };
  },
};
