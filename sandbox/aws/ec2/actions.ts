import type { Actions } from '../front/action.ts';
import { recycleBinActions } from '../recycle-bin/actions.ts';
import { describeAvailabilityZones } from '../zones/outage.ts';
import { attachmentActions } from './attachment-actions.ts';
import { instanceActions } from './instance-actions.ts';
import { instanceDescribes } from './instance-describes.ts';
import { snapshotActions } from './snapshot-actions.ts';
import { snapshotLockActions } from './snapshot-locks.ts';
import { snapshotTierActions } from './snapshot-tiers.ts';
import { tagActions } from './tag-actions.ts';
import { volumeActions } from './volume-actions.ts';
import { volumeDescribes } from './volume-describes.ts';
import { volumeModificationActions } from './volume-modifications.ts';

/** The EC2 actions that the front answers itself. Every other action goes to the emulator. */
export const ec2Actions: Actions = {
  ...volumeActions,
  ...volumeDescribes,
  ...volumeModificationActions,
  ...attachmentActions,
  ...snapshotActions,
  ...snapshotLockActions,
  ...snapshotTierActions,
  ...recycleBinActions,
  ...instanceActions,
  ...instanceDescribes,
  DescribeAvailabilityZones: describeAvailabilityZones,
  ...tagActions,
};
