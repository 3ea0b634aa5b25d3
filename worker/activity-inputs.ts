import { autoscalingInputs } from '../activities/autoscaling/input-schema.ts';
import { backupStoreInputs } from '../activities/backup-stores/input-schema.ts';
import { backupToolInputs } from '../activities/backup-tools/input-schema.ts';
import { backupInputs } from '../activities/backups/input-schema.ts';
import { checkpointInputs } from '../activities/checkpoints/input-schema.ts';
import { claimInputs } from '../activities/claims/input-schema.ts';
import { configurationInputs } from '../activities/configuration/input-schema.ts';
import { coordinationInputs } from '../activities/coordination/input-schema.ts';
import { databaseInputs } from '../activities/databases/input-schema.ts';
import { drillInputs } from '../activities/drills/input-schema.ts';
import { ec2Inputs } from '../activities/ec2/input-schema.ts';
import { etcdInputs } from '../activities/etcd/input-schema.ts';
import { inventoryInputs } from '../activities/inventory/input-schema.ts';
import { karpenterInputs } from '../activities/karpenter/input-schema.ts';
import { kastenInputs, kastenRestoreInputs } from '../activities/kasten/input-schema.ts';
import { lossInputs } from '../activities/losses/input-schema.ts';
import { nodeInputs } from '../activities/nodes/input-schema.ts';
import { notificationInputs } from '../activities/notifications/input-schema.ts';
import { outcomeInputs } from '../activities/outcome/input-schema.ts';
import { quotaInputs } from '../activities/quotas/input-schema.ts';
import { restoreInputs } from '../activities/restores/input-schema.ts';
import { runbookInputs } from '../activities/runbooks/input-schema.ts';
import { s3Inputs } from '../activities/s3/input-schema.ts';
import { snapshotSharingInputs } from '../activities/snapshot-sharing/input-schema.ts';
import { snapshotInputs } from '../activities/snapshots/input-schema.ts';
import { stagingInputs } from '../activities/staging/input-schema.ts';
import { veleroInputs } from '../activities/velero/input-schema.ts';

/** What each activity of a worker takes, by system. */
export const activityInputs = {
  inventory: inventoryInputs,
  checkpoints: checkpointInputs,
  coordination: coordinationInputs,
  claims: claimInputs,
  nodes: nodeInputs,
  karpenter: karpenterInputs,
  autoscaling: autoscalingInputs,
  losses: lossInputs,
  outcome: outcomeInputs,
  notifications: notificationInputs,
  quotas: quotaInputs,
  snapshots: snapshotInputs,
  snapshotSharing: snapshotSharingInputs,
  databases: databaseInputs,
  drills: drillInputs,
  ec2: ec2Inputs,
  etcd: etcdInputs,
  configuration: configurationInputs,
  backupTools: backupToolInputs,
  kasten: kastenInputs,
  staging: stagingInputs,
  kastenRestores: kastenRestoreInputs,
  backups: backupInputs,
  backupStores: backupStoreInputs,
  velero: veleroInputs,
  restores: restoreInputs,
  runbooks: runbookInputs,
  s3: s3Inputs,
} as const;
