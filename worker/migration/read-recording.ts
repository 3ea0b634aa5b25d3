/** Turns the history of an earlier release's run into the data from which the workflow continues it. */

import { defaultPayloadConverter, type Payload, type PayloadCodec } from '@temporalio/common';
import { decode } from '@temporalio/common/lib/internal-non-workflow/codec-helpers.js';
import { optionalTsToMs } from '@temporalio/common/lib/time.js';
import proto, { type coresdk, type temporal } from '@temporalio/proto';
import {
  type Call,
  getHistoryMarker,
  getSubject,
  keepsRecordedReport,
  type Milestone,
  type RecordedCall,
  type Recording,
} from '../../contracts/migration.ts';
import { recoveryAttributes } from '../../contracts/recovery/search-attributes.ts';
import { findAuthenticityProblem } from '../../contracts/unauthenticated.ts';
import { hashJson } from '../../lib/canonical-json.ts';

type HistoryEvent = temporal.api.history.v1.IHistoryEvent;
type Command = coresdk.workflow_commands.IWorkflowCommand;

const { ActivityCancellationType } = proto.coresdk.workflow_commands;
const { ChildWorkflowCancellationType } = proto.coresdk.child_workflow;

export interface RecordedRun {
  readonly namespace: string;
  readonly workflowId: string;
  readonly events: readonly HistoryEvent[];
}

/** Covers the workflow tasks before the run was migrated, so every later load gives the same calls. */
export async function readRecording(run: RecordedRun, codecs: PayloadCodec[]): Promise<Recording<Command>> {
  const { events } = run;
  const marker = events.find((event) => findPatchId(event) === getHistoryMarker(getWorkflowType(run)));
  const end = Number(marker?.markerRecordedEventAttributes?.workflowTaskCompletedEventId ?? Infinity);
  const reader = new HistoryReader(run, codecs);
  for (const event of events) if (Number(event.eventId) < end) await reader.read(event);
  const { tasks, calls, milestones, patches, isExecutionProven, basis, report, begunSteps, lastStatus } = reader;
  const isClosed = isClosing(events.at(-1) ?? {});
  return {
    tasks,
    calls,
    milestones,
    patches,
    isExecutionProven,
    basis,
    report,
    begunSteps,
    lastStatus,
    isClosed,
    hasEnded: isClosed && marker === undefined,
  };
}

function getWorkflowType({ events }: RecordedRun): string {
  return events[0]?.workflowExecutionStartedEventAttributes?.workflowType?.name ?? '';
}

class HistoryReader {
  readonly tasks: { task: number; commands: Command[] }[] = [];
  readonly calls: RecordedCall[] = [];
  readonly milestones: Milestone[] = [];
  readonly patches: string[] = [];
  isExecutionProven = false;
  basis: string | null = null;
  report: string | null = null;
  readonly begunSteps: Record<string, number> = {};
  lastStatus: Recording['lastStatus'] = 'running';
  readonly #run: RecordedRun;
  readonly #codecs: PayloadCodec[];
  /** Of activities by the ID of their scheduled event, and of children by workflow ID. */
  readonly #seqs = new Map<number | string, number>();
  #task = 0;
  #status = '';

  constructor(run: RecordedRun, codecs: PayloadCodec[]) {
    this.#run = run;
    this.#codecs = codecs;
  }

  async read(event: HistoryEvent): Promise<void> {
    if (event.workflowTaskCompletedEventAttributes) {
      this.#task = Number(event.workflowTaskCompletedEventAttributes.startedEventId);
      this.tasks.push({ task: this.#task, commands: [] });
      return;
    }
    const command =
      (await this.#readActivity(event)) ??
      this.#readOtherCall(event) ??
      this.#readCancellation(event) ??
      this.#readMetadata(event) ??
      toUpdateResponse(event) ??
      toClosingCommand(event);
    if (command !== null) this.tasks.at(-1)?.commands.push(command);
  }

  async #readActivity(event: HistoryEvent): Promise<Command | null> {
    const scheduled = event.activityTaskScheduledEventAttributes;
    if (!scheduled) return null;
    const [activityId, activityType] = [scheduled.activityId ?? '', scheduled.activityType?.name ?? ''];
    const seq = Number(activityId);
    const { namespace, workflowId, events } = this.#run;
    const context = { type: 'activity', namespace, workflowId, activityId, isLocal: false } as const;
    const args = (await decode(this.#codecs, scheduled.input?.payloads ?? [], context)).map(parsePayload);
    const [input, mark] = [Object(args[0]), Object(args.at(-1))];
    const taskQueue = scheduled.taskQueue?.name ?? '';
    this.#seqs.set(Number(event.eventId), seq);
    const subject = { ...getSubject(input), taskQueue };
    this.#addCall({ kind: 'activity', name: activityType, subject, digest: mark.input }, seq);
    const isLease = activityType === 'acquireScopes' && Array.isArray(input.scopes);
    const isBasis = activityType === 'saveCheckpoint' && typeof input.basis === 'string';
    // Write access to Temporal is enough to forge events, or to copy a payload from an earlier run with this workflow ID.
    const isAuthentic = (): boolean =>
      args.every((value) => findAuthenticityProblem(value) === null) &&
      mark.first === events[0]?.workflowExecutionStartedEventAttributes?.firstExecutionRunId &&
      mark.input === hashJson([input]);
    if (isLease) this.#addMilestone('executed');
    if ((isLease || isBasis) && isAuthentic()) {
      this.isExecutionProven = true;
      if (isBasis) this.basis = input.basis;
    }
    if (activityType === 'saveReport' && keepsRecordedReport(getWorkflowType(this.#run)) && isAuthentic())
      this.report = input.json;
    if (event.userMetadata?.summary && isClosedByServer(events.at(-1) ?? {})) {
      const [title] = await decode(this.#codecs, [event.userMetadata.summary], context);
      this.begunSteps[String(parsePayload(title))] ??= optionalTsToMs(event.eventTime) ?? 0;
    }
    const cancellationType = ActivityCancellationType.WAIT_CANCELLATION_COMPLETED;
    return { scheduleActivity: { seq, activityId, activityType, taskQueue, cancellationType } };
  }

  #readOtherCall(event: HistoryEvent): Command | null {
    const timer = event.timerStartedEventAttributes;
    if (timer) {
      const digest = String(optionalTsToMs(timer.startToFireTimeout));
      this.#addCall({ kind: 'timer', name: '', subject: {}, digest }, Number(timer.timerId));
      return { startTimer: { seq: Number(timer.timerId) } };
    }
    // Temporal does not record the sequence numbers of children and signals, so any unique number will do.
    const seq = Number(event.eventId);
    const child = event.startChildWorkflowExecutionInitiatedEventAttributes;
    if (child) {
      const [workflowId, workflowType] = [child.workflowId ?? '', child.workflowType?.name ?? ''];
      this.#seqs.set(workflowId, seq);
      this.#addCall({ kind: 'child', name: workflowType, subject: { workflowId } }, seq);
      const cancellationType = ChildWorkflowCancellationType.WAIT_CANCELLATION_COMPLETED;
      const { namespace } = this.#run;
      return { startChildWorkflowExecution: { seq, namespace, workflowId, workflowType, cancellationType } };
    }
    const signal = event.signalExternalWorkflowExecutionInitiatedEventAttributes;
    if (!signal) return null;
    const [workflowId, signalName] = [signal.workflowExecution?.workflowId ?? '', signal.signalName ?? ''];
    this.#addCall({ kind: 'signal', name: signalName, subject: { workflowId } }, seq);
    return { signalExternalWorkflowExecution: { seq, signalName, workflowExecution: { workflowId } } };
  }

  #readCancellation(event: HistoryEvent): Command | null {
    const activity = event.activityTaskCancelRequestedEventAttributes;
    if (activity) {
      const seq = this.#seqs.get(Number(activity.scheduledEventId)) ?? 0;
      Object.assign(this.calls.findLast((call) => call.kind === 'activity' && call.seq === seq) ?? {}, {
        isCancelRequested: true,
      });
      return { requestCancelActivity: { seq } };
    }
    const timer = event.timerCanceledEventAttributes;
    if (timer) return { cancelTimer: { seq: Number(timer.timerId) } };
    const childId = event.requestCancelExternalWorkflowExecutionInitiatedEventAttributes?.workflowExecution?.workflowId;
    return childId ? { cancelChildWorkflowExecution: { childWorkflowSeq: this.#seqs.get(childId) ?? 0 } } : null;
  }

  #readMetadata(event: HistoryEvent): Command | null {
    const patchId = findPatchId(event);
    if (patchId !== undefined) {
      // Without its command the replay fails, so a run of a later release is never taken for that of an earlier one.
      if (
        patchId.startsWith('history-version-') &&
        patchId.localeCompare(getHistoryMarker(getWorkflowType(this.#run)), 'en', { numeric: true }) > 0
      )
        return null;
      this.patches.push(patchId);
      return { setPatchMarker: { patchId } };
    }
    if (event.workflowPropertiesModifiedEventAttributes) return { modifyWorkflowProperties: {} };
    const fields = event.upsertWorkflowSearchAttributesEventAttributes?.searchAttributes?.indexedFields;
    // The SDK writes TemporalChangeVersion itself, after each patch marker.
    if (!fields || 'TemporalChangeVersion' in fields) return null;
    const [phase, waitingFor] = [recoveryAttributes.phase, recoveryAttributes.waitingFor].map(({ name }) =>
      String([parsePayload(fields[name])].flat()[0]),
    );
    const status = phase === 'assessing' && waitingFor === 'needs-operator' ? waitingFor : (phase ?? '');
    const kind = milestoneKinds.get(status);
    if (kind !== undefined && status !== this.#status) this.#addMilestone(kind);
    this.#status = status;
    if (phase === 'undoing') this.lastStatus = 'rolling-back';
    else if (this.lastStatus !== 'rolling-back')
      this.lastStatus = waitingFor === 'needs-operator' ? waitingFor : 'running';
    return { upsertWorkflowSearchAttributes: {} };
  }

  #addCall(call: Call, seq: number): void {
    this.calls.push({ ...call, seq, task: this.#task });
  }

  #addMilestone(kind: Milestone['kind']): void {
    this.milestones.push({ kind, task: this.#task });
  }
}

const milestoneKinds: ReadonlyMap<string, Milestone['kind']> = new Map([
  ['awaiting-approval', 'asked'],
  ['needs-operator', 'failed'],
  ['executing', 'executed'],
  ['undoing', 'ended'],
  ['reporting', 'ended'],
]);

function toUpdateResponse(event: HistoryEvent): Command | null {
  const acceptedId = event.workflowExecutionUpdateAcceptedEventAttributes?.protocolInstanceId;
  if (acceptedId) return { updateResponse: { protocolInstanceId: acceptedId, accepted: {} } };
  const completedId = event.workflowExecutionUpdateCompletedEventAttributes?.meta?.updateId;
  return completedId ? { updateResponse: { protocolInstanceId: completedId, completed: {} } } : null;
}

function toClosingCommand(event: HistoryEvent): Command | null {
  if (event.workflowExecutionCompletedEventAttributes) return { completeWorkflowExecution: {} };
  if (event.workflowExecutionFailedEventAttributes) return { failWorkflowExecution: {} };
  if (event.workflowExecutionCanceledEventAttributes) return { cancelWorkflowExecution: {} };
  return event.workflowExecutionContinuedAsNewEventAttributes ? { continueAsNewWorkflowExecution: {} } : null;
}

function isClosing(event: HistoryEvent): boolean {
  return isClosedByServer(event) || Boolean(toClosingCommand(event));
}

function isClosedByServer(event: HistoryEvent): boolean {
  return Boolean(event.workflowExecutionTerminatedEventAttributes ?? event.workflowExecutionTimedOutEventAttributes);
}

function findPatchId({ markerRecordedEventAttributes: marker }: HistoryEvent): string | undefined {
  if (marker?.markerName !== 'core_patch') return undefined;
  return String(Object(parsePayload(marker.details?.['patch-data']?.payloads?.[0])).id);
}

function parsePayload(payload: Payload | undefined): unknown {
  return payload?.data?.length ? defaultPayloadConverter.fromPayload(payload) : undefined;
}
