/** cross-cluster-restore from off-site copies: whatever happens to the worker, each PVC gets one volume, or none after a cancel. */
import { kinds } from '../../activities/kubernetes/api/kinds.ts';
import type { RecoveryResult, RecoveryStatus } from '../../contracts/recovery/result.ts';
import { openCluster } from '../../sandbox/seed/cluster-access.ts';
import { deployLightWorkloads, readMark } from '../../sandbox/seed/light-workloads.ts';
import * as backup from '../../workflows/scenarios/cluster-backup/contract.ts';
import { workflowId, workflowType } from '../../workflows/scenarios/cross-cluster-restore/contract.ts';
import { buildOffsitePolicy } from '../worlds/restores/offsite-world.ts';
import { openPort } from '../worlds/restores/restore-world.ts';
import type { ScenarioMatrix, Situation } from './scenario-matrix.ts';

const clusters = { cluster: 'dr', fromCluster: 'prod', toCluster: 'dr' };

function restoring(end: RecoveryStatus, cancelledIn?: string): Situation {
  return {
    workflowId: (name) => `${workflowId(clusters)}/${name}`,
    ...(cancelledIn !== undefined && { cancelledIn }),
    inventory: (name) => ({ policies: { backups: { [name]: buildOffsitePolicy([name]) } } }),
    async prepare({ sandbox, access, temporal }, namespace) {
      // Two volumes make a batch.
      const workloads = await deployLightWorkloads(access, namespace, 2);
      const input = { cluster: 'prod', policy: namespace };
      const copied: RecoveryResult = await temporal.client.workflow.execute(backup.workflowType, {
        workflowId: backup.workflowId(input),
        taskQueue: temporal.settings.inventory.temporal.taskQueue,
        args: [input],
      });
      if (copied.status !== 'recovered') throw new Error(`the backup ended ${JSON.stringify(copied)}`);
      return {
        input: { ...clusters, backup: 'latest', namespaces: [namespace], approval: 'automatic' },
        async problems(result, recoveryId) {
          const { cloud } = await openCluster(sandbox.context, 'dr');
          const status = ['creating', 'available', 'in-use'];
          const volumes = await cloud.volumes({ 'tag:rekindle.io/recovery': recoveryId, status });
          const marks = volumes.map(({ VolumeId = '' }) => readMark(sandbox.context, VolumeId)).sort();
          const expected = end === 'cancelled' ? [] : workloads.map(({ mark }) => mark).sort();
          return [
            ...(result.status === end ? [] : [`the run ended ${JSON.stringify(result)} instead of ${end}`]),
            ...(marks.join() === expected.join() ? [] : [`the standby has volumes with ${JSON.stringify(marks)}`]),
          ];
        },
        async remove() {
          const ports = [openPort(sandbox), openPort(sandbox, 'dr')];
          await Promise.all(ports.map((port) => port.remove(kinds.namespace, { name: namespace })));
        },
      };
    },
  };
}

const situations = {
  // No database runs on the PVCs, so their data cannot be verified.
  offsite: restoring('partial'),
  'offsite-cancelled': restoring('cancelled', 'swapPersistentVolume'),
};

export const matrix: ScenarioMatrix<keyof typeof situations> = {
  slug: 'cross-cluster-restore',
  workflowType,
  apart: true,
  extras: ['regions'],
  situations,
  entries: {
    listOffsiteCopies: [{ situation: 'offsite', points: ['after'] }],
    readOffsiteCopy: [{ situation: 'offsite', points: ['after'] }],
    createVolumeFromSnapshot: [{ situation: 'offsite' }],
    reserveVolumes: [{ situation: 'offsite' }],
    deleteRecoveryVolume: [{ situation: 'offsite-cancelled' }],
  },
};
