/** Words the facts of plans and results, for the CLI, the console, the Temporal UI, notifications and reports. Pure. */

import { ownValue } from '../../lib/objects.ts';
import { quote } from '../../lib/shell-quote.ts';
import { duration, formatList, formatTime, plural } from '../../lib/text.ts';
import { formatStartCommand, type NextAction } from './advice.ts';
import { explainPrecondition, type Plan, type PlanStep, type RestoreOutline } from './plan.ts';
import type { Claim, Evidence } from './result.ts';

const maxNamed = 2;

export function describeCause({ cause, pvcs, objects }: RestoreOutline): string {
  const subject = `PVC ${formatList(pvcs, maxNamed)}`;
  if (cause === 'volume-lost') return `${subject} has lost its volume`;
  if (cause === 'binding-lost') return `${subject} is not bound to its data`;
  if (cause === 'rollback') return `The data of ${subject} is to be replaced`;
  const { create = 0, update = 0, recreate = 0 } = objects ?? {};
  if (update + recreate > 0)
    return `${plural(create + update + recreate, 'object differs', 'objects differ')} from the backup`;
  return create === 0 ? 'The application is incomplete' : `${plural(create, 'object is', 'objects are')} missing`;
}

export function describeRestore({ source, objects, cause }: RestoreOutline): string {
  const { create = 0, update = 0, recreate = 0 } = objects ?? {};
  const isCounted = cause === 'objects-lost' && update + recreate === 0;
  const counts = Object.entries({ create: isCounted ? 0 : create, overwrite: update, 'delete and recreate': recreate });
  const changes = counts.flatMap(([verb, count]) => (count === 0 ? [] : `${verb} ${plural(count, 'object')}`));
  const action = `${source.kind === 'volume' ? 'Bind' : 'Restore'} ${source.kind} ${source.name}`;
  return changes.length === 0 ? action : `${action} (${changes.join(', ')})`;
}

/** Undefined if only the plan's own words can describe it. */
export function describeLoss({ restore, recoveryPoint: { seconds } }: Plan): string | undefined {
  if (restore?.source.kind === 'volume')
    return restore.cause === 'rollback' ? 'The writes to the current volume, which is kept' : undefined;
  if (!restore?.dataAt || seconds === null) return undefined;
  const scope = restore.cause === 'objects-lost' ? 'their changes' : 'all writes';
  return `${duration(seconds)}: ${scope} since ${formatTime(restore.dataAt)}`;
}

export function describeRestarts({ restarts = [] }: Partial<RestoreOutline> = {}): string {
  return restarts.length === 0 ? 'the affected workloads' : formatList(restarts, maxNamed);
}

/** What a good result has achieved. */
export function describeSuccess(summary: string, plan: Plan | null): string {
  // After an outage of the bucket, the summary also says where the definitions were saved.
  if (plan?.restore === undefined || summary !== plan.summary) return summary;
  const { pvcs, source, objects } = plan.restore;
  const count = objects ? objects.create + objects.update + objects.recreate : 0;
  const parts = [
    ...(pvcs.length > 0 ? [`PVC ${formatList(pvcs, maxNamed)}`] : []),
    ...(count > 0 ? [plural(count, 'object')] : []),
  ];
  return `${parts.join(' and ') || 'the application'} from ${source.kind} ${source.name}`;
}

const checkNames: Readonly<Record<Claim, string>> = {
  restored: 'restore',
  bound: 'volumes',
  ready: 'readiness',
  consistent: 'data',
  isolated: 'isolation',
  'in-time': 'RTO and RPO',
  'cleaned-up': 'cleanup',
};

/** The kinds of check of which every one has passed. */
export function listPassedChecks(evidence: readonly Evidence[]): string[] {
  const failed = new Set(evidence.flatMap(({ claim, outcome }) => (outcome === 'proved' ? [] : claim)));
  return [...new Set(evidence.flatMap(({ claim }) => (failed.has(claim) ? [] : checkNames[claim])))];
}

export function listUnmet({ preconditions }: Plan): string[] {
  return preconditions.filter(({ met }) => !met).map((one) => `Not met: ${one.name}: ${explainPrecondition(one)}`);
}

export function splitWarnings({
  warnings,
  routineWarnings = [],
}: Plan): Readonly<Record<'unusual' | 'routine', string[]>> {
  return {
    unusual: warnings.filter((_warning, index) => !routineWarnings.includes(index)),
    routine: warnings.filter((_warning, index) => routineWarnings.includes(index)),
  };
}

/** `recover` asks first, and needs no Temporal service. */
export function formatUndoCommand(action: NextAction): string {
  const get = (field: string): string => quote(String(action.input[field]));
  if (action.scenario === 'zone-evacuation') return `rekindle recover zone ${get('zone')} -c ${get('cluster')} --end`;
  if (action.scenario !== 'volume-rebind') return formatStartCommand(action);
  return `rekindle recover pvc ${get('pvc')} -n ${get('namespace')} -c ${get('cluster')} --volume-id ${get('volumeId')} --force`;
}

/** By step id without its number or workload. A step's `title` says exactly what it does, for the details and the report. */
const stepLabels: Readonly<Record<string, string>> = {
  'add-learner': 'Add the member as a learner',
  'apply-configuration': 'Overwrite the objects',
  'apply-objects': 'Restore the objects',
  'check-data': 'Check the data',
  'copy-offsite': 'Copy the backup off-site',
  'create-volume': 'Create the volumes',
  'delete-nodeclaims': 'Delete the NodeClaims',
  drain: 'Drain the nodes',
  empty: 'Delete the Nodes and their pods',
  'expire-offsite': 'Delete expired off-site copies',
  fence: 'Force-delete the pods',
  'fence-karpenter': 'Force-delete the pods',
  'fence-unreplaced': 'Force-delete the pods',
  'hold-groups': 'Suspend Auto Scaling',
  'hold-pvs': 'Recreate the PVs on hold',
  'hold-webhooks': 'Bypass unreachable webhooks',
  isolate: 'Create isolated namespaces',
  judge: 'Check the backup',
  'judge-objects': 'Compare with the backup',
  'keep-last-copies': 'Protect earlier backups',
  launch: 'Launch new nodes',
  location: 'Add the backup location',
  'move-pvcs': 'Replace the pods and PVs',
  'move-stalled-pvcs': 'Move stalled PVCs',
  'pause-consolidation': 'Pause Karpenter consolidation',
  'prepare-data': 'Download the snapshot',
  promote: 'Activate the application',
  'prove-isolation': 'Check the isolation',
  'prove-still-isolated': 'Check the isolation again',
  'prove-stopped': 'Check that all hosts are stopped',
  'recreate-claim': 'Bind the PVC',
  'release-terminated': 'Delete stale pods and attachments',
  'replace-claim': 'Recreate the PVC',
  'replace-pvc': 'Bind the PVCs',
  'reserve-volumes': 'Reserve the volumes',
  'restart-workloads': 'Restart the workloads',
  restore: 'Run the Velero Restore',
  'restore-dependencies': 'Restore the dependencies',
  'restore-dependents': 'Restore the dependent objects',
  'restore-field-managers': 'Restore the field managers',
  retire: 'Terminate the instances',
  'return-pvcs': 'Revert unschedulable PVCs',
  'save-definitions': 'Save the definitions',
  'save-host-files': 'Back up the host files',
  'save-updated': 'Save the current objects',
  'snapshot-early': 'Take early snapshots',
  'snapshot-volumes': 'Take fresh snapshots',
  'start-survivor': 'Start a single-node etcd',
  'start-workload': 'Start the workload',
  'stop-clients': 'Stop the control plane',
  'stop-late-pods': 'Evacuate late nodes',
  'stop-workload': 'Stop the workload',
  'swap-data': 'Replace the etcd data',
  'swap-volume-object': 'Bind the PVC',
  'verify-files': 'Verify the file-system backup',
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
