/**
 * Frozen. Plans, timelines and listings that releases up to 0.4.0 stored have only step ids, scenario names and text, so this file
 * derives the fields that they lack. Add nothing for a new step or scenario. Pure.
 */

import { ownValue } from '../../lib/objects.ts';
import { finishStepId } from '../volume-sets.ts';
import { type Deletion, deletions, getStepKind, type Plan, type PlanStep } from './plan.ts';
import type { TimelineEntry, TimelineFacts } from './progress.ts';

// Plans

/** By step id without its number or workload. */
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

/** A step of this release has its own label. */
export function labelStep(step: Pick<PlanStep, 'id' | 'title' | 'label'>): string {
  const kind = getStepKind(step).replace(/^hold-[a-z]+-.+/, 'stop-workload');
  return step.label ?? ownValue(stepLabels, kind) ?? step.title;
}

const bindSteps: readonly string[] = [
  'swap-volume-object',
  'recreate-claim',
  'replace-claim',
  'replace-pvc',
  'hold-pvs',
];
const recreatingSteps: readonly string[] = [...bindSteps, 'remove-replaced', 'remove-pruned'];
const waveSteps: readonly string[] = [
  'launch',
  'drain',
  'fence',
  'retire',
  'empty',
  'fence-karpenter',
  'delete-nodeclaims',
];

const deletingSteps: readonly (readonly [Deletion, readonly string[]])[] = [
  [deletions.instances, ['retire', 'delete-nodeclaims', 'wait-nodeclaims']],
  [{ what: 'the failed etcd members', severity: 3 }, ['remove-member']],
  [deletions.podsOfDeadNodes, ['fence', 'fence-karpenter', 'empty', 'release-terminated']],
  [deletions.podsOfZone, ['stop-pods', 'stop-late-pods']],
  [deletions.bindings, [...bindSteps, 'move-pvcs', 'move-late-pvcs', 'move-stalled-pvcs', 'return-pvcs']],
];

/** Null unless each deleting step is known to delete one of these. */
export function readDeleted(plan: Pick<Plan, 'deleted' | 'deletingSteps'>): readonly Deletion[] | null {
  if (plan.deleted !== undefined || plan.deletingSteps === undefined) return plan.deleted ?? null;
  const found = plan.deletingSteps.map((kind) => deletingSteps.find(([, steps]) => steps.includes(kind))?.[0]);
  return found.every((one) => one !== undefined) ? found : null;
}

/** The steps of a plan of any release, with the fields of this one. */
export function readSteps(plan: Pick<Plan, 'steps' | 'children'>, scenario: string): readonly PlanStep[] {
  return plan.steps.map((step) => {
    if (step.label !== undefined) return step;
    const downtime = findDowntime(step, plan, scenario);
    return {
      ...step,
      label: labelStep(step),
      ...(recreatingSteps.includes(getStepKind(step)) && { undoRecreates: true }),
      ...(waveSteps.includes(getStepKind(step)) && { isOfWave: true }),
      ...(startsUnplannedChildren(step, plan, scenario) && { startsUnplannedChildren: true }),
      ...(downtime && { downtime }),
    };
  });
}

function startsUnplannedChildren({ id, effect }: PlanStep, plan: Pick<Plan, 'children'>, scenario: string): boolean {
  if (scenario === 'etcd-restore') return /^restore-(first|rest)-/.test(id);
  if (scenario === 'recovery-drill') return id.startsWith('recover-');
  if (scenario === 'cross-cluster-restore') return id === 'restore-final-backup';
  return scenario === 'cluster-recovery' && plan.children === undefined && effect !== 'read';
}

function findDowntime({ id }: PlanStep, { steps }: Pick<Plan, 'steps'>, scenario: string): PlanStep['downtime'] {
  const none = 'No workload is stopped';
  if (scenario === 'zone-evacuation' && id === 'unfence-zone') return { none: 'None' };
  if (scenario === 'config-backup') return { none, beforeEstimate: 'The restore takes' };
  if (scenario === 'etcd-restore' && id === 'swap-data') return { of: 'the Kubernetes API' };
  if (scenario === 'etcd-restore' && id.startsWith('remove-member'))
    return { none: 'None while the other members keep the quorum' };
  const onlyAdds = (step: PlanStep): boolean => step.effect === 'read' || ['grow', 'hold-groups'].includes(step.id);
  if (scenario === 'node-replacement' && steps.every(onlyAdds))
    return { none, beforeEstimate: 'New nodes are ready in' };
  return undefined;
}

/** The ids of the steps whose duration is a placeholder, because their work is planned when they start. */
export function listUnplannedSteps(plan: Plan): readonly string[] {
  const isUnplanned = ({ target }: PlanStep): boolean =>
    /^(determined after the control plane|what is lost by then)/.test(target);
  return plan.unplanned?.map(({ stepId }) => stepId) ?? plan.steps.filter(isUnplanned).map(({ id }) => id);
}

// Step ids in decisions and checkpoints

/** The ids that the steps of one transition have, or had in an earlier release. */
const sameStepIds: readonly RegExp[] = [
  /^save-definitions(-\d+)?$/,
  /^(create-volumes?|make-volumes|volume|retain-old-volume)(-\d+)?$/,
  /^(hold-(?!webhooks$|groups$).+|stop-workload|wait-quiet|wait-unused)(-\d+)?$/,
  /^(swap-volume-object|recreate-claim|replace-claim|replace-pvc|move-volume|wait-bound)(-\d+)?$/,
  /^(start-workloads?|check-stopped|commit-volumes)$/,
];

export function isVolumeStepId(id: string): boolean {
  return sameStepIds.some((ids) => ids.test(id));
}

/** Whether a command that names `given` means the step `id`. */
export function namesStep(given: string, id: string): boolean {
  if (given === id || (id === finishStepId && isVolumeStepId(given))) return true;
  return sameStepIds.some((ids) => ids.test(given) && ids.test(id));
}

// Dry runs

/** Whether the API server refused to hold or delete a pod. */
export function isPodRefusal({ kind, change }: { readonly kind?: string; readonly change: string }): boolean {
  return kind === undefined ? /^(patch|delete) Pod /.test(change) : kind === 'Pod';
}

// Timelines

/** The wording of the releases up to 0.3.0, which recorded no events, and 12 characters of a plan's hash. */
const releasedWordings: readonly (readonly [NonNullable<TimelineFacts['event']>, RegExp])[] = [
  ['planned', /^Plan (\w+):/],
  ['approved', /^Approved plan (\w+)/],
  ['rejected', /^Rejected plan (\w+)/],
  ['failed', /^Failed: /],
  ['blocked', / needs an operator: /],
];

export function addEvent(entry: TimelineEntry): TimelineEntry {
  for (const [event, pattern] of releasedWordings) {
    const match = pattern.exec(entry.what);
    if (match !== null) return { ...entry, event, ...(match[1] && { planHash: match[1] }) };
  }
  return entry;
}

export function parseReason(what: string): string | undefined {
  return /^Reason: (.+)/s.exec(what)?.[1];
}

// Targets. Temporal and the report index list a run with nothing else about what it restored, so every release writes these formats.

interface Selection {
  readonly namespaces?: readonly string[];
  readonly resources?: readonly string[];
  readonly selector?: string;
}

const narrowed = 'part of ';
const all = 'all namespaces';

/** Whether only some objects of a namespace are selected. */
export function isNarrowed({ resources, selector }: Selection): boolean {
  return resources !== undefined || selector !== undefined;
}

/** `shop, web from backup nightly-1`, `part of shop from backup nightly-1` */
export function restoreTarget(selection: Selection, backup: string): string {
  return `${isNarrowed(selection) ? narrowed : ''}${selection.namespaces?.join(', ') ?? all} from backup ${backup}`;
}

/**
 * The namespaces, by their names in the backup, that were fully restored. Empty for a partial restore, and if none
 * were named, because a backup need not contain every namespace.
 */
export function listFullyRestoredNamespaces(target: string): readonly string[] {
  const [names = '', backup] = target.split(' from backup ');
  return backup === undefined || names === all || names.startsWith(narrowed) ? [] : names.split(', ');
}

/** The backup that a target names; null for `latest`, for `random`, and if no backup was restored. */
export function restoredBackup(target: string): string | null {
  const name = / from backup ([^\s,]+)/.exec(target)?.[1] ?? null;
  return name === 'latest' || name === 'random' ? null : name;
}

/** `namespace/name`, from the target of a rebind. */
export function findRestoredPvc(target: string): string | undefined {
  return /^claim (\S+)$/.exec(target)?.[1];
}

/** A run's target as text. The stored one says `claim`, which programs parse. */
export function labelTarget(target: string): string {
  const pvc = findRestoredPvc(target);
  return pvc === undefined ? target : `PVC ${pvc}`;
}

/** For the target of a restore into another cluster. */
export function isRestoredFrom(target: string, cluster: string): boolean {
  return target.endsWith(` of ${cluster}`);
}
