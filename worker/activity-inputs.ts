import { inventoryInputs } from '../activities/admission/contract.ts';
import { ec2Inputs } from '../activities/aws/ec2/contract.ts';
import { quotaInputs } from '../activities/aws/quotas/contract.ts';
import { recycleBinInputs } from '../activities/aws/recycle-bin/contract.ts';
import { snapshotSharingInputs } from '../activities/aws/snapshot-sharing/contract.ts';
import { zonalShiftInputs } from '../activities/aws/zonal-shift/contract.ts';
import { backupToolInputs } from '../activities/backup-tools/contract.ts';
import { coordinationInputs } from '../activities/coordination/contract.ts';
import { databaseInputs } from '../activities/databases/contract.ts';
import { drillInputs } from '../activities/drills/contract.ts';
import { etcdInputs } from '../activities/etcd/cluster/contract.ts';
import { kastenInputs, kastenRestoreInputs } from '../activities/kasten/contract.ts';
import { snapshotInputs } from '../activities/kubernetes/csi-snapshots/contract.ts';
import { karpenterInputs } from '../activities/kubernetes/karpenter/contract.ts';
import { lossInputs } from '../activities/kubernetes/lost-volumes/contract.ts';
import { autoscalingInputs } from '../activities/kubernetes/node-groups/contract.ts';
import { nodeInputs } from '../activities/kubernetes/nodes/contract.ts';
import { outcomeInputs } from '../activities/kubernetes/outcome/contract.ts';
import { claimInputs } from '../activities/kubernetes/volumes/contract.ts';
import { zoneInputs } from '../activities/kubernetes/zones/contract.ts';
import { leftoverInputs } from '../activities/leftovers/contract.ts';
import { notificationInputs } from '../activities/notifications/contract.ts';
import { findingsInputs } from '../activities/notifications/findings/contract.ts';
import { offsiteInputs } from '../activities/offsite/contract.ts';
import { operatorInputs } from '../activities/operators/core/contract.ts';
import { protectionInputs } from '../activities/protection/contract.ts';
import { changeInputs } from '../activities/restore/changes/contract.ts';
import { restoreInputs } from '../activities/restore/core/contract.ts';
import { backupStoreInputs } from '../activities/restore/cross-cluster/contract.ts';
import { finishInputs } from '../activities/restore/finish/contract.ts';
import { restoreTestInputs } from '../activities/restore-tests/contract.ts';
import { type InputSchemas, withCheckedInputs } from '../activities/runtime/checked-inputs.ts';
import { checkpointInputs } from '../activities/storage/checkpoints/contract.ts';
import { configurationInputs } from '../activities/storage/config-archives/contract.ts';
import { s3Inputs } from '../activities/storage/reports/contract.ts';
import { runbookInputs } from '../activities/storage/runbooks/contract.ts';
import { undoInputs } from '../activities/undo/contract.ts';
import { veleroInputs } from '../activities/velero/api/contract.ts';
import { backupInputs } from '../activities/velero/backup/contract.ts';
import { followUpInputs } from '../activities/velero/follow-up/contract.ts';
import { volumeSetInputs } from '../activities/volume-sets/contract.ts';
import { stagingInputs } from '../activities/volume-staging/contract.ts';

/** The input schemas of all activities, by system. */
export const activityInputs = {
  inventory: inventoryInputs,
  checkpoints: checkpointInputs,
  coordination: coordinationInputs,
  claims: claimInputs,
  volumeSets: volumeSetInputs,
  undo: undoInputs,
  leftovers: leftoverInputs,
  operators: operatorInputs,
  nodes: nodeInputs,
  karpenter: karpenterInputs,
  autoscaling: autoscalingInputs,
  zones: zoneInputs,
  losses: lossInputs,
  outcome: outcomeInputs,
  notifications: notificationInputs,
  findings: findingsInputs,
  offsite: offsiteInputs,
  quotas: quotaInputs,
  recycleBin: recycleBinInputs,
  zonalShifts: zonalShiftInputs,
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
  restoreTests: restoreTestInputs,
  kastenRestores: kastenRestoreInputs,
  backups: backupInputs,
  followUps: followUpInputs,
  backupStores: backupStoreInputs,
  velero: veleroInputs,
  protection: protectionInputs,
  restores: { ...restoreInputs, ...finishInputs, ...changeInputs },
  runbooks: runbookInputs,
  s3: s3Inputs,
} as const;

export type Activities = Readonly<Record<string, (...input: never[]) => Promise<unknown>>>;

/**
 * Merges all systems' activities. Names are Temporal activity types and must be unique. Every input is validated,
 * because any writer to Temporal can schedule any activity.
 */
export function mergeActivities<Systems extends Readonly<Record<string, object>>>(
  systems: Systems,
  inputs: { readonly [Name in keyof Systems]: InputSchemas<Systems[Name]> },
): Activities {
  const merged: Record<string, Activities[string]> = {};
  const owners = new Map<string, string>();
  for (const [system, activities] of Object.entries(systems)) {
    const schemas = inputs[system];
    if (schemas === undefined) throw new Error(`the system ${system} has no schemas for its inputs`);
    for (const [name, activity] of Object.entries(withCheckedInputs(activities, schemas) as Activities)) {
      const owner = owners.get(name);
      if (owner !== undefined) throw new Error(`the systems ${owner} and ${system} both have an activity ${name}`);
      owners.set(name, system);
      merged[name] = activity;
    }
  }
  return merged;
}
