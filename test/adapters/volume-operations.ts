/** The activities of a group, with the functions of that group which the transitions of volume sets call. */

import { createEc2Activities } from '../../activities/aws/ec2/activities.ts';
import { createVolumeFromSnapshot, waitVolumeAvailable } from '../../activities/aws/ec2/creation.ts';
import { deleteRecoveryVolume } from '../../activities/aws/ec2/deletion.ts';
import { createClaimActivities } from '../../activities/kubernetes/volumes/activities.ts';
import { recreateClaim, restoreClaim } from '../../activities/kubernetes/volumes/recreate-claim.ts';
import { restorePersistentVolume, swapPersistentVolume } from '../../activities/kubernetes/volumes/swap-volume.ts';
import { waitWorkloadQuiet } from '../../activities/kubernetes/volumes/waits.ts';
import { holdWorkload, releaseWorkload } from '../../activities/kubernetes/workloads/hold-pod.ts';

function bindAll(functions, open, pace) {
  return Object.fromEntries(
    Object.entries(functions).map(([name, call]) => [name, (input) => call(open(input), input, pace)]),
  );
}

export function createEc2Operations({ regions, pace }) {
  const functions = { createVolumeFromSnapshot, waitVolumeAvailable, deleteRecoveryVolume };
  return {
    ...createEc2Activities({ regions, pace }),
    ...bindAll(functions, ({ region }) => regions.region(region), pace),
  };
}

export function createClaimOperations({ clusters, pace }) {
  const functions = {
    holdWorkload,
    releaseWorkload,
    waitWorkloadQuiet,
    swapPersistentVolume,
    restorePersistentVolume,
    recreateClaim,
    restoreClaim,
  };
  return {
    ...createClaimActivities({ clusters, pace }),
    ...bindAll(functions, ({ cluster }) => clusters.cluster(cluster), pace),
  };
}
