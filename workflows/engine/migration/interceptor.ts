/**
 * Separates the workflow from Temporal's replay while a migration lasts. Temporal is given the recorded commands, so the replay
 * succeeds whatever the workflow does. The workflow is given the results of the recorded calls that match its own.
 */

import {
  type ActivateInput,
  CancellationScope,
  CancelledFailure,
  type ConcludeActivationInput,
  condition,
  defaultPayloadConverter,
  patched,
  type WorkflowInterceptors,
  workflowInfo,
} from '@temporalio/workflow';
import {
  type Call,
  type CallKind,
  getHistoryMarker,
  getSubject,
  isMigratable,
  type RecordedCall,
  type Recording,
  recordingHeader,
} from '../../../contracts/migration.ts';
import { notificationsWorkflowType } from '../../../contracts/notifications/contract.ts';
import { beginMigration, type Migration } from './migration.ts';

type Command = ConcludeActivationInput['commands'][number];
type Job = NonNullable<ActivateInput['activation']['jobs']>[number];
type Activate = (input: ActivateInput) => void;

/** Must be the innermost interceptor, so that the others treat recorded results like any result. Called once for each run. */
export function interceptors(): WorkflowInterceptors {
  let player: Player | undefined;
  return {
    internals: [
      {
        activate(input, next) {
          const header = input.activation.jobs?.[0]?.initializeWorkflow?.headers?.[recordingHeader];
          if (header) player = new Player(defaultPayloadConverter.fromPayload(header), next);
          next(player?.activate(input) ?? input);
        },
        concludeActivation: (input, next) => next(player ? { commands: player.conclude(input.commands) } : input),
      },
    ],
    inbound: [
      {
        execute(input, next) {
          if (player === undefined && isMigratable(workflowInfo().workflowType))
            patched(getHistoryMarker(workflowInfo().workflowType));
          return next(input);
        },
      },
    ],
    outbound: [
      {
        scheduleActivity(input, next) {
          if (player === undefined) return next(input);
          const { activityType: name, args, options } = input;
          const send = (seq: number) => next({ ...input, seq });
          // A planner's read names the recorded activity that it has taken.
          if (options.activityId) return player.attach({ kind: 'activity', seq: Number(options.activityId) }, send);
          const subject = { ...getSubject(args[0]), ...(options.taskQueue && { taskQueue: options.taskQueue }) };
          return player.call({ kind: 'activity', name, subject, digest: Object(args.at(-1)).input }, input.seq, send);
        },
        startTimer(input, next) {
          if (player === undefined) return next(input);
          const deadline = Date.now() + input.durationMs;
          const call = { kind: 'timer', name: '', subject: {}, digest: String(input.durationMs) } as const;
          return player.call(call, input.seq, (seq) =>
            next({ ...input, seq, durationMs: Math.max(1, deadline - Date.now()) }),
          );
        },
        startChildWorkflowExecution(input, next) {
          if (player === undefined) return next(input);
          const subject = { workflowId: input.options.workflowId };
          const call = { kind: 'child', name: input.workflowType, subject } as const;
          return player.call(call, input.seq, (seq) => next({ ...input, seq }));
        },
        signalWorkflow(input, next) {
          if (player === undefined) return next(input);
          const { target, signalName: name } = input;
          const workflowId = target.type === 'child' ? target.childWorkflowId : target.workflowExecution.workflowId;
          const call = { kind: 'signal', name, subject: { workflowId: workflowId ?? '' } } as const;
          return player.call(call, input.seq, (seq) => next({ ...input, seq }));
        },
      },
    ],
  };
}

class Player {
  readonly #migration: Migration;
  readonly #activate: Activate;
  /** The workflow tasks whose commands Temporal has not been given yet. */
  readonly #tasks: Recording<Command>['tasks'][number][];
  /** The sequence numbers of new calls start above this. */
  readonly #lastSeq: number;
  readonly #attached = new Set<string>();
  readonly #results = new Map<string, Job>();
  readonly #completedUpdates = new Set<unknown>();
  /** The search attributes and the result that the workflow arrived at within the recording. */
  #deferred: Command[] = [];
  #isQuery = false;

  constructor(recording: Recording<Command>, activate: Activate) {
    this.#migration = beginMigration(recording);
    this.#activate = activate;
    this.#tasks = recording.tasks.filter(({ commands }) => commands.length > 0);
    this.#lastSeq = recording.calls.reduce((last, { seq }) => Math.max(last, seq), 0);
  }

  /** Holds back the results of the recorded calls that the workflow has not made. */
  activate(input: ActivateInput): ActivateInput {
    const all = input.activation.jobs ?? [];
    this.#isQuery = all.some(({ queryWorkflow }) => queryWorkflow);
    if (this.#isQuery) return input;
    this.#migration.advance(workflowInfo().historyLength);
    // The failed task evicts the run, and the next load reads the longer history.
    if (this.#migration.isLive && !patched(getHistoryMarker(workflowInfo().workflowType)))
      throw new Error('a worker of an earlier release has continued this run since it was loaded');
    const jobs = all.filter((job) => {
      const call = findResolvedCall(job);
      if (call === undefined || call.seq > this.#lastSeq) return true;
      this.#results.set(getKey(call), job);
      if (call.kind === 'activity')
        this.#migration.noteOutcome(call.seq, Boolean(job.resolveActivity?.result?.completed));
      return this.#attached.has(getKey(call));
    });
    return { ...input, activation: { ...input.activation, jobs } };
  }

  conclude(commands: Command[]): Command[] {
    if (this.#isQuery) return commands;
    if (this.#migration.isLive) {
      const isNew = ({ updateResponse, scheduleActivity }: Command): boolean =>
        !this.#completedUpdates.has(updateResponse?.protocolInstanceId) &&
        (scheduleActivity?.seq ?? Infinity) > this.#lastSeq;
      return [...this.#deferred.splice(0), ...commands.filter(isNew)];
    }
    const own = [...this.#deferred, ...commands];
    this.#deferred = [...own.filter((one) => one.upsertWorkflowSearchAttributes).slice(-1), ...own.filter(isClosing)];
    const recorded: Command[] = [];
    while ((this.#tasks[0]?.task ?? Infinity) <= this.#migration.task)
      recorded.push(...(this.#tasks.shift()?.commands ?? []));
    for (const { updateResponse } of recorded)
      if (updateResponse?.completed) this.#completedUpdates.add(updateResponse.protocolInstanceId);
    if (this.#tasks.length === 0) this.#checkChanges();
    return recorded;
  }

  /** Waits until the recording has this call, or else sends it when the recording ends. */
  call<T>(call: Call, seq: number, send: (seq: number) => Promise<T>): Promise<T> {
    const migration = this.#migration;
    if (
      migration.answersFromRecord &&
      (call.kind === 'activity' || (call.kind === 'child' && call.name !== notificationsWorkflowType))
    ) {
      const answered = migration.takeResult(call);
      return answered
        ? this.attach(answered, send)
        : Promise.reject(new CancelledFailure(`the earlier release did not call ${call.name}`));
    }
    if (migration.isLive || CancellationScope.current().consideredCancelled) return send(this.#lastSeq + seq);
    let recorded = migration.takeDue(call) ?? migration.takeAgain(call);
    if (recorded !== undefined) return this.attach(recorded, send);
    const isSettled = (): boolean => {
      recorded ??= migration.takeDue(call);
      return recorded !== undefined || migration.isLive;
    };
    return condition(isSettled).then(() => (recorded ? this.attach(recorded, send) : send(this.#lastSeq + seq)));
  }

  /** The SDK then treats the recorded call as the workflow's own, and `conclude` drops the command that would start it. */
  attach<T>(call: CallId, send: (seq: number) => Promise<T>): Promise<T> {
    const result = send(call.seq);
    // The SDK does not register a call in a cancelled scope.
    if (CancellationScope.current().consideredCancelled) return result;
    this.#attached.add(getKey(call));
    const job = this.#results.get(getKey(call));
    if (job !== undefined) this.#activate({ activation: { jobs: [job] }, batchIndex: 0 });
    return result;
  }

  /** Fails the workflow task, not the run, so a worker of the earlier release can still finish it. */
  #checkChanges(): void {
    const unknown = this.#migration.recording.isClosed ? undefined : this.#migration.findUnknownChange();
    if (unknown === undefined) return;
    // `classifyFailure` matches Temporal's code for a history that does not replay.
    throw new Error(`[TMPRL1100] cannot migrate: no step accounts for ${unknown.name} after event ${unknown.task}`);
  }
}

type CallId = Pick<RecordedCall, 'kind' | 'seq'>;

function getKey({ kind, seq }: CallId): string {
  return `${kind} ${seq}`;
}

function findResolvedCall(job: Job): CallId | undefined {
  const resolutions: readonly [CallKind, { seq?: number | null } | null | undefined][] = [
    ['activity', job.resolveActivity],
    ['child', job.resolveChildWorkflowExecutionStart ?? job.resolveChildWorkflowExecution],
    ['signal', job.resolveSignalExternalWorkflow],
    ['timer', job.fireTimer],
  ];
  return resolutions.flatMap(([kind, resolution]) => (resolution ? { kind, seq: resolution.seq ?? 0 } : []))[0];
}

function isClosing(command: Command): boolean {
  const ended = command.completeWorkflowExecution ?? command.failWorkflowExecution ?? command.cancelWorkflowExecution;
  return Boolean(ended ?? command.continueAsNewWorkflowExecution);
}
