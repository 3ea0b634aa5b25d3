/** The short names of steps, and of what they delete. Pure. */

import { ownValue } from '../../../lib/objects.ts';
import type { PlanStep } from '../plan.ts';

/** By step id without its number or workload. A step's `title` says exactly what it does, for the details and the report. */
const stepLabels: Readonly<Record<string, string>> = {
  'add-capacity': 'Launch new nodes',
  'add-learner': 'Add the member as a learner',
  applications: 'Recover the namespaces',
  'apply-configuration': 'Overwrite the objects',
  'apply-objects': 'Restore the objects',
  'check-data': 'Check the data',
  'check-restored': 'Check the restore',
  'control-plane': 'Recover the control plane',
  'copy-offsite': 'Copy the backup off-site',
  'create-volume': 'Create the volumes',
  'create-volumes': 'Create the volumes',
  data: 'Recover the volumes',
  'delete-nodeclaims': 'Delete the NodeClaims',
  drain: 'Drain the nodes',
  empty: 'Delete the Nodes and their pods',
  'expire-offsite': 'Delete expired off-site copies',
  fence: 'Force-delete the pods',
  'fence-karpenter': 'Force-delete the pods',
  'fence-unreplaced': 'Force-delete the pods',
  'fence-zone': 'Fence the zone',
  'hold-groups': 'Suspend Auto Scaling',
  'hold-pvs': 'Recreate the PVs on hold',
  'hold-webhooks': 'Bypass unreachable webhooks',
  isolate: 'Create isolated namespaces',
  judge: 'Check the backup',
  'judge-objects': 'Compare with the backup',
  'keep-last-copies': 'Protect earlier backups',
  launch: 'Launch new nodes',
  location: 'Add the backup location',
  'make-token': 'Create a cluster token',
  'move-late-pvcs': 'Move late PVCs',
  'move-pvcs': 'Replace the pods and PVs',
  'move-stalled-pvcs': 'Move stalled PVCs',
  nodes: 'Recover the nodes',
  'pause-consolidation': 'Pause Karpenter consolidation',
  'prepare-data': 'Download the snapshot',
  promote: 'Activate the application',
  'prove-isolation': 'Check the isolation',
  'prove-still-isolated': 'Check the isolation again',
  'prove-stopped': 'Check that all hosts are stopped',
  prune: 'Delete expired backups',
  'put-modifiers': 'Create the modifiers',
  'recreate-claim': 'Bind the PVC',
  'release-terminated': 'Delete stale pods and attachments',
  'replace-claim': 'Recreate the PVC',
  'replace-outdated-pods': 'Delete the outdated pods',
  'replace-pvc': 'Bind the PVCs',
  'reserve-volumes': 'Reserve the volumes',
  'restart-secret-readers': 'Restart the clients',
  'restart-workloads': 'Restart the workloads',
  restore: 'Run the Velero Restore',
  'restore-dependencies': 'Restore the dependencies',
  'restore-dependents': 'Restore the dependent objects',
  'restore-field-managers': 'Restore the field managers',
  'restore-completed-jobs': 'Restore the completed Jobs',
  'tag-groups': 'Tag the groups',
  retire: 'Terminate the instances',
  'return-pvcs': 'Revert unschedulable PVCs',
  'revert-secrets': 'Revert the Secrets',
  'save-configuration': 'Save the configuration',
  'save-definitions': 'Save the definitions',
  'save-host-files': 'Back up the host files',
  'save-secrets': 'Save the current Secrets',
  'save-updated': 'Save the current objects',
  schedule: 'Sync the Velero Schedule',
  'snapshot-early': 'Take early snapshots',
  'snapshot-volumes': 'Take fresh snapshots',
  'start-controllers': 'Start the controllers',
  'start-etcd': 'Start etcd',
  'start-survivor': 'Start a single-node etcd',
  'start-workload': 'Start the workload',
  'start-workloads': 'Start the workloads',
  'stop-clients': 'Stop the control plane',
  'stop-late-pods': 'Evacuate late nodes',
  'stop-pods': 'Delete the pods',
  'stop-workload': 'Stop the workload',
  'swap-data': 'Replace the etcd data',
  'swap-volume-object': 'Bind the PVC',
  sync: 'Sync the backup',
  'take-snapshot': 'Take and test a snapshot',
  'verify-files': 'Verify the file-system backup',
  'volume-policy': 'Update the volume policy',
  'wait-for-pods': 'Wait for the pods',
  'wait-karpenter-pods': 'Wait for the pods',
  'wait-later-release': 'Stop the later release',
  'wait-nodeclaims': 'Wait for Karpenter',
  'wait-quiet': 'Wait until the PVC is unused',
  'wait-ready': 'Wait for the pods',
  'wait-rescheduled': 'Wait for the pods',
  'wait-workloads': 'Wait for the pods',
};

export function getStepKind({ id }: Pick<PlanStep, 'id'>): string {
  return id.replace(/^hold-[a-z]+-.+/, 'stop-workload').replace(/-\d+$/, '');
}

export function labelStep(step: Pick<PlanStep, 'id' | 'title'>): string {
  return ownValue(stepLabels, getStepKind(step)) ?? step.title;
}

/** They recreate the PV or PVC object that they delete, and keep its volume. */
const bindSteps: readonly string[] = [
  'swap-volume-object',
  'recreate-claim',
  'replace-claim',
  'replace-pvc',
  'hold-pvs',
];
const recreatingSteps: readonly string[] = [...bindSteps, 'remove-replaced', 'remove-pruned'];

/** The rollback of another deletion only tidies up, as when it removes the taint that force-deleted the pods. */
export function isDeletionReversible(step: PlanStep): boolean {
  return step.undo !== null && recreatingSteps.includes(getStepKind(step));
}

/** Most severe first. Null: nothing is lost. */
const deletions: readonly (readonly [what: string | null, steps: readonly string[]])[] = [
  ['the instances', ['retire', 'delete-nodeclaims', 'wait-nodeclaims']],
  ['the failed etcd members', ['remove-member']],
  ['the pods of the dead nodes', ['fence', 'fence-karpenter', 'empty', 'release-terminated']],
  ["the zone's pods, despite PodDisruptionBudgets", ['stop-pods', 'stop-late-pods']],
  [null, [...bindSteps, 'move-pvcs', 'move-late-pvcs', 'move-stalled-pvcs', 'return-pvcs']],
];

/** Undefined if a step is not known here, so that its own title is shown. */
export function listDeleted(stepKinds: readonly string[]): string[] | undefined {
  if (!stepKinds.every((kind) => deletions.some(([, steps]) => steps.includes(kind)))) return undefined;
  return deletions.flatMap(([what, steps]) =>
    what !== null && steps.some((kind) => stepKinds.includes(kind)) ? what : [],
  );
}
