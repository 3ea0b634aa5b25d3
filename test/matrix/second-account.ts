/** cross-cluster-restore into another AWS account: whatever happens to the worker, no snapshot stays shared. */
import { kinds } from '../../activities/kubernetes/api/kinds.ts';
import type { RecoveryStatus } from '../../contracts/recovery/result.ts';
import { openCluster } from '../../sandbox/seed/cluster-access.ts';
import { deployLightWorkloads, readMark } from '../../sandbox/seed/light-workloads.ts';
import { workflowId, workflowType } from '../../workflows/scenarios/cross-cluster-restore/contract.ts';
import { openPort, takeBackup } from '../worlds/restores/restore-world.ts';
import { readSharing } from '../worlds/restores/shared-snapshots.ts';
import type { ScenarioMatrix, Situation } from './scenario-matrix.ts';

const clusters = { cluster: 'dr', fromCluster: 'prod', toCluster: 'dr' };
/** Makes the recovery create the volume itself, so that it can be cancelled between the sharing and Velero. */
const zoneMapping = { 'us-east-1a': 'us-east-1b', 'us-east-1b': 'us-east-1c', 'us-east-1c': 'us-east-1a' };

function restoring(end: RecoveryStatus, cancelledIn?: string): Situation {
  return {
    workflowId: (name) => `${workflowId(clusters)}/${name}`,
    ...(cancelledIn !== undefined && { cancelledIn }),
    async prepare({ sandbox, access }, namespace) {
      const ports = [openPort(sandbox), openPort(sandbox, 'dr')] as const;
      const [workload] = await deployLightWorkloads(access, namespace, 1);
      await takeBackup(ports[0], namespace, [namespace]);
      return {
        input: {
          ...clusters,
          backup: namespace,
          namespaces: [namespace],
          approval: 'automatic',
          ...(end === 'cancelled' && { zoneMapping }),
        },
        async problems(result) {
          const [snapshot] = await readSharing(sandbox, access, namespace);
          if (snapshot === undefined) return ['the backup has no snapshot'];
          const { cloud } = await openCluster(sandbox.context, 'dr');
          const volumes = await cloud.volumes({
            'snapshot-id': snapshot.snapshotId,
            status: ['creating', 'available', 'in-use'],
          });
          const marks = volumes.map(({ VolumeId = '' }) => readMark(sandbox.context, VolumeId));
          const expected = end === 'cancelled' ? [] : [workload?.mark];
          return [
            ...(result.status === end ? [] : [`the run ended ${JSON.stringify(result)} instead of ${end}`]),
            ...(JSON.stringify(marks) === JSON.stringify(expected)
              ? []
              : [`the second account has volumes with ${JSON.stringify(marks)}`]),
            ...snapshot.accounts.map((account) => `the snapshot is still shared with ${account}`),
            ...snapshot.tags.map((tag) => `the snapshot still has the tag ${tag}`),
          ];
        },
        async remove() {
          await Promise.all(ports.map((port) => port.remove(kinds.namespace, { name: namespace })));
        },
      };
    },
  };
}

const situations = {
  'second-account': restoring('recovered'),
  'second-account-cancelled': restoring('cancelled', 'createVolumeSets+'),
};

export const matrix: ScenarioMatrix<keyof typeof situations> = {
  slug: 'cross-cluster-restore',
  workflowType,
  apart: true,
  extras: ['accounts'],
  situations,
  entries: {
    readSnapshotSharing: [{ situation: 'second-account', points: ['after'] }],
    shareSnapshots: [{ situation: 'second-account' }],
    unshareSnapshots: [{ situation: 'second-account-cancelled' }],
  },
};
