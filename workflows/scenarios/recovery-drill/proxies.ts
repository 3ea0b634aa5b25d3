import { proxyActivities } from '@temporalio/workflow';
import type { InventoryActivities } from '../../../activities/admission/contract.ts';
import type { DrillActivities } from '../../../activities/drills/contract.ts';
import type { AutoscalingActivities } from '../../../activities/kubernetes/node-groups/contract.ts';
import type { BackupStoreActivities } from '../../../activities/restore/cross-cluster/contract.ts';
import { proxyReads } from '../../engine/direct-calls.ts';
import { changing, reading, undoing, waiting } from '../../engine/retries.ts';
import { longestScanSeconds } from '../../shared/database-checks/proxies.ts';

/** Timeouts in seconds. */
export const limits = {
  /** Covers launching a node, pulling the image and applying NetworkPolicies to a new pod. */
  probe: 240,
  /** The pod is already running. */
  probeRestored: 60,
  /** For all checks together. Each also has its own timeout in the inventory. */
  data: 3_600,
  /** A volume is detached up to 6 min after a pod that did not terminate in time, and deleted after that. */
  removal: 900,
  /** Namespaces with volumes terminate within minutes. */
  breaking: 300,
  /** Until Kubernetes marks the node of a stopped instance as dead. */
  noticing: 300,
} as const;

const margin = 30;

export const { readVeleroSettings, readBackupStore } = proxyReads<InventoryActivities>(reading);
export const { findStoredBackup } = proxyReads<BackupStoreActivities>(reading);
export const { surveyDrillGround, findEarlierDrills, findDrillRemains } = proxyReads<DrillActivities>(reading);
export const { isolateNamespaces } = proxyActivities<DrillActivities>(changing);
export const { probeProduction } = proxyActivities<DrillActivities>(waiting(limits.probe + margin));
export const { readGroups } = proxyReads<AutoscalingActivities>(reading);
export const { resumeReplacement } = proxyActivities<DrillActivities>(undoing);
export const { breakDrillCluster } = proxyActivities<DrillActivities>(waiting(limits.breaking + margin));
export const { checkDrillData } = proxyActivities<DrillActivities>(waiting(limits.data + margin));
export const { removeDrillRemains } = proxyActivities<DrillActivities>(waiting(limits.removal + margin));
export const { checkDrillData: scanDrillData } = proxyActivities<DrillActivities>(waiting(longestScanSeconds));
