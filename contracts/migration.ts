/** The history of an earlier release's run, as data. See docs/decisions/migrate-open-runs.md. */

import { leaseWorkflowType } from './lease/contract.ts';
import { notificationsWorkflowType } from './notifications/contract.ts';
import { findingsWorkflowType } from './protection/tracking.ts';
import { expiryWorkflowType } from './restore-test.ts';

/** The workflows whose steps include those of the volume state machine. */
const volumeWorkflowTypes: readonly string[] = [
  'volumeRebind',
  'namespaceRestore',
  'crossClusterRestore',
  'zoneEvacuation',
  'recoveryDrill',
];

export function replacesVolumes(workflowType: string): boolean {
  return volumeWorkflowTypes.includes(workflowType);
}

/** Whether a finished run answers queries with its recorded report. Current planners give its volumes other steps and estimates. */
export function keepsRecordedReport(workflowType: string): boolean {
  return replacesVolumes(workflowType) || workflowType === 'clusterRecovery';
}

/**
 * The patch marker of runs whose history this release replays. A run without it is migrated. Raise the number of a workflow in a release
 * that changes which activities its steps call.
 */
export function getHistoryMarker(workflowType: string): string {
  const isChanged =
    replacesVolumes(workflowType) || ['clusterBackup', 'clusterWatch', 'clusterRecovery'].includes(workflowType);
  return isChanged ? 'history-version-4' : 'history-version-3';
}

/** The lease, the notifications, the findings and the expiry of a copy plan nothing, and their histories replay in every release. */
export function isMigratable(workflowType: string): boolean {
  return ![leaseWorkflowType, notificationsWorkflowType, findingsWorkflowType, expiryWorkflowType].includes(
    workflowType,
  );
}

/** The worker sets this header when it loads a run. Temporal never stores it. */
export const recordingHeader = 'rekindle-recording';

/** Has no handler. It only makes a worker process a run that waits. */
export const migrateSignal = 'migrate';

/** The resources that an input names, by JSON path. */
export type Subject = Readonly<Record<string, string>>;

export type CallKind = 'activity' | 'child' | 'signal' | 'timer';

export interface Call {
  readonly kind: CallKind;
  /** The activity type, the child's workflow type or the signal's name. Empty for a timer. */
  readonly name: string;
  readonly subject: Subject;
  /** The hash of an activity's input, or a timer's duration. It decides between calls with the same subject. */
  readonly digest?: string | undefined;
}

export interface RecordedCall extends Call {
  /** The ID of the event that started the workflow task. */
  readonly task: number;
  /** Unique for each kind. */
  readonly seq: number;
  readonly isCancelRequested?: boolean;
}

/** What followed an assessment. `failed`: the assessment waited for an operator. */
export interface Milestone {
  readonly task: number;
  readonly kind: 'asked' | 'failed' | 'executed' | 'ended';
}

export interface Recording<Command = unknown> {
  /** The commands of each completed workflow task, without payloads. */
  readonly tasks: readonly { readonly task: number; readonly commands: readonly Command[] }[];
  readonly calls: readonly RecordedCall[];
  readonly milestones: readonly Milestone[];
  readonly patches: readonly string[];
  /** Whether an authenticated payload shows that the run was allowed to execute. Milestones are not authenticated. */
  readonly isExecutionProven: boolean;
  /** The JSON of the plan in the run's first checkpoint. Null if the run has saved none. */
  readonly basis: string | null;
  readonly isClosed: boolean;
  /** The earlier release itself has ended the run. */
  readonly hasEnded: boolean;
  /** The JSON of the report that it wrote, if `keepsRecordedReport`. */
  readonly report: string | null;
  /** If the run was terminated: the title of each step that called an activity, with its start in epoch milliseconds. */
  readonly begunSteps: Readonly<Record<string, number>>;
  readonly lastStatus: 'running' | 'needs-operator' | 'rolling-back';
}

const subjectField =
  /^(slug|cluster|region|zone|namespace|name|claim|pvName|backup|node|host|(snapshot|volume|instance)Ids?)$/;
/** Bounds the recording of a run with large batches. */
const maxSubjectFields = 200;

/** Leaves out wording, limits and options, which differ between releases. */
export function getSubject(input: unknown): Subject {
  const subject: [string, string][] = [];
  const visit = (value: unknown, path: string, field: string): void => {
    if (subject.length >= maxSubjectFields) return;
    if (typeof value === 'string' && subjectField.test(field)) subject.push([path, value]);
    if (typeof value !== 'object' || value === null) return;
    for (const [key, child] of Object.entries(value))
      visit(child, `${path}/${key}`, Array.isArray(value) ? field : key);
  };
  visit(input, '', '');
  return Object.fromEntries(subject);
}

/** A field that only one of the calls has is ignored, because a later release may pass more. */
export function isSameCall(left: Call, right: Call): boolean {
  if (left.kind !== right.kind || left.name !== right.name) return false;
  return Object.entries(left.subject).every(([path, value]) => (right.subject[path] ?? value) === value);
}
