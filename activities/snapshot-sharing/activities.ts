import type { Inventory } from '../../config/schema.ts';
import { withAwsCluster } from '../aws/cluster-scope.ts';
import type { Ec2Regions } from '../ec2/port.ts';
import { findCluster } from '../inventory/admission.ts';
import { activityPace, type Pace } from '../pace.ts';
import type { SnapshotSharingActivities } from './contract.ts';
import { planSharing } from './plan.ts';
import type { SnapshotAccount, SnapshotPermissions } from './port.ts';
import { shareSnapshots, unshareSnapshots } from './share.ts';

export interface SnapshotSharingDependencies {
  readonly inventory: Inventory;
  readonly ec2: Ec2Regions;
  readonly permissions: { region(name: string): SnapshotPermissions };
  readonly pace?: Pace;
}

export function createSnapshotSharingActivities({
  inventory,
  ec2,
  permissions,
  pace = activityPace,
}: SnapshotSharingDependencies): SnapshotSharingActivities {
  function open(cluster: string): SnapshotAccount {
    const { region } = findCluster(inventory, cluster);
    return withAwsCluster(cluster, () => ({
      cluster,
      ec2: ec2.region(region),
      permissions: permissions.region(region),
    }));
  }

  return {
    /** Safe to retry: reads and dry runs only. */
    readSnapshotSharing: async (input) =>
      planSharing(open(input.fromCluster), open(input.cluster), input, pace.signal()),

    /** Safe to retry: the recovery's tag comes first, and marks the permission as temporary. */
    shareSnapshots: async (input) => shareSnapshots(open(input.fromCluster), open(input.cluster), input, pace),

    /** Safe to retry: finds the snapshots by the recovery's tag, and deletes that tag last. */
    unshareSnapshots: async ({ fromCluster, cluster, recoveryId }) =>
      unshareSnapshots(open(fromCluster), open(cluster), recoveryId, pace),
  };
}
