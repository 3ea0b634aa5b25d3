import { proxyActivities } from '@temporalio/workflow';
import type { InventoryActivities } from '../../../activities/admission/contract.ts';
import type { DrillActivities } from '../../../activities/drills/contract.ts';
import type { AutoscalingActivities } from '../../../activities/kubernetes/node-groups/contract.ts';
import type { BackupStoreActivities } from '../../../activities/restore/cross-cluster/contract.ts';
import { changing, reading, undoing, waiting } from '../../engine/retries.ts';

/** Limits, seconds, each with its reason. */
export const limits = {
  /** An image is pulled, and the network learns the policies of a new pod. */
  probe: 120,
  /** The pod runs already. */
  probeRestored: 60,
  /** A named check has a limit of its own in the inventory; this is for all of them. */
  data: 3_600,
  /** Volumes are detached up to six minutes after a pod that did not end in time; then they are deleted. */
  removal: 900,
  /** Namespaces with volumes end within minutes. */
  breaking: 300,
  /** Until Kubernetes takes the node of a machine that is off for dead, and a plan can be made. */
  noticing: 300,
} as const;

const margin = 30;

export const { readVeleroSettings, readBackupStore } = proxyActivities<InventoryActivities>(reading);
export const { findStoredBackup } = proxyActivities<BackupStoreActivities>(reading);
export const { surveyDrillGround, findEarlierDrills, findDrillRemains } = proxyActivities<DrillActivities>(reading);
export const { isolateNamespaces } = proxyActivities<DrillActivities>(changing);
export const { probeProduction } = proxyActivities<DrillActivities>(waiting(limits.probe + margin));
export const { readGroups } = proxyActivities<AutoscalingActivities>(reading);
export const { resumeReplacement } = proxyActivities<DrillActivities>(undoing);
export const { breakDrillCluster } = proxyActivities<DrillActivities>(waiting(limits.breaking + margin));
export const { checkDrillData } = proxyActivities<DrillActivities>(waiting(limits.data + margin));
export const { removeDrillRemains } = proxyActivities<DrillActivities>(waiting(limits.removal + margin));
