import { z } from 'zod';
import { inputsOf } from '../checked-inputs.ts';
import { awsId, name, recoveryId } from '../input-fields.ts';
import type { SnapshotSharingActivities } from './contract.ts';

const clusters = { cluster: name, fromCluster: name } as const;
const snapshotIds = z.array(awsId);

export const snapshotSharingInputs = inputsOf<SnapshotSharingActivities>()({
  readSnapshotSharing: z.strictObject({ ...clusters, snapshotIds, csiSnapshotIds: snapshotIds, describe: snapshotIds }),
  shareSnapshots: z.strictObject({ ...clusters, recoveryId, snapshotIds }),
  unshareSnapshots: z.strictObject({ ...clusters, recoveryId }),
});
