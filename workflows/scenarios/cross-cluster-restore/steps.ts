import { plural } from '../../../lib/text.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { createIngressClassStep } from '../namespace-restore/neutralised.ts';
import type { CrossPlanData, CrossStepState } from './model.ts';
import {
  ensureReadOnlyLocation,
  limits,
  promoteNeutralised,
  recordHeldBack,
  reinstateOffsiteFiles,
  removeReadOnlyLocation,
  waitBackupSynced,
} from './proxies.ts';

/** Neither step is undone: restored objects can outlive a cancel, and then still need both. */
export function prepareNeutralisation(
  { restore, needsIngressClass, followUp }: CrossPlanData & { kind: 'restore' },
  context: ScenarioContext,
): readonly Step[] {
  const { recoveryId, workflowId } = context;
  const { cluster, veleroNamespace, list, region, artefactBucket: bucket } = restore;
  const holder = { cluster, recoveryId, workflowId };
  const result = needsIngressClass ? [createIngressClassStep(cluster, context)] : [];
  if (followUp !== undefined) {
    result.push({
      id: 'record-held-back',
      title: 'Record the held-back custom resources for the promotion',
      target: `a ConfigMap in ${veleroNamespace} of ${cluster}`,
      effect: 'create',
      expectedSeconds: 1,
      skippable: false,
      undo: null,
      run: () => recordHeldBack({ ...holder, ...followUp, veleroNamespace, list, lists: { region, bucket } }),
    });
  }
  return result;
}

/** Velero reads only the current version of a file. */
export function reinstateFiles({
  restore: { backup },
  location,
  offsite,
}: CrossPlanData & { kind: 'restore' }): Step[] {
  if (offsite?.tamperedCopyOf === undefined) return [];
  const input = { cluster: offsite.tamperedCopyOf, destination: offsite.destination, backup };
  return [
    {
      id: 'reinstate-files',
      label: 'Reinstate the files',
      title: 'Write the pinned versions of the backup’s files again, so that Velero can read them',
      target: `Backup ${backup} in s3://${location.store.bucket}`,
      effect: 'create',
      expectedSeconds: 10,
      skippable: false,
      undo: null,
      run: async () => `${plural(await reinstateOffsiteFiles(input), 'file')} written`,
    },
  ];
}

/** Makes the source's backup available to the target's Velero. */
export function locationSteps(
  { restore, location, offsite }: CrossPlanData & { kind: 'restore' },
  { recoveryId, workflowId }: ScenarioContext,
): readonly Step[] {
  const { cluster, veleroNamespace, backup } = restore;
  const { name, store } = location;
  const input = { cluster, veleroNamespace, recoveryId, workflowId, ...location };
  return [
    {
      id: 'location',
      label: 'Add the backup location',
      title: `Add the ${offsite ? 'off-site' : 'source’s'} bucket as a read-only backup storage location`,
      target: `BackupStorageLocation ${veleroNamespace}/${name} for s3://${store.bucket}`,
      effect: 'create',
      expectedSeconds: 1,
      skippable: false,
      undo: {
        kind: 'revert',
        title: 'Delete the BackupStorageLocation (the bucket is not changed)',
        run: () => removeReadOnlyLocation(input),
      },
      run: () => ensureReadOnlyLocation(input),
    },
    {
      id: 'sync',
      label: 'Sync the backup',
      title: 'Wait until Velero has synced the backup',
      target: `Backup ${veleroNamespace}/${backup}`,
      effect: 'read',
      expectedSeconds: 60,
      skippable: false,
      undo: null,
      run: async () => {
        await waitBackupSynced({ cluster, veleroNamespace, name, backup, limitSeconds: limits.sync });
        return `${backup} synced from ${name}`;
      },
    },
  ];
}

export function promoteRestore(
  { cluster, objects }: CrossPlanData & { kind: 'promote' },
  memory: CrossStepState,
  { recoveryId, workflowId }: ScenarioContext,
): Step {
  return {
    id: 'promote',
    label: 'Activate the application',
    title: 'Re-enable the neutralised CronJobs, load balancers, Ingresses, DNS records and replicas',
    target: `${plural(objects.length, 'object')} in ${cluster}`,
    effect: 'change',
    expectedSeconds: 5,
    skippable: false,
    undo: null,
    run: async () => {
      const { promoted, gone } = await promoteNeutralised({ cluster, objects, recoveryId, workflowId });
      memory.gone = gone;
      return `${promoted} re-enabled${gone.length === 0 ? '' : `; no longer present: ${gone.slice(0, 10).join(', ')}`}`;
    },
  };
}
