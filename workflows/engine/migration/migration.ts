/**
 * Continues a run of an earlier release without that release's code (docs/decisions/migrate-open-runs.md). The current workflow runs
 * from its start, and each of its calls is answered by the recorded call for the same resources. Invariants:
 * 1. Nothing is sent before the end of the recording, so no recorded effect repeats.
 * 2. A recorded call that is still running, such as a child recovery, is awaited and can be cancelled.
 * 3. An open run continues only if the workflow has accounted for every recorded change.
 */

import { condition } from '@temporalio/workflow';
import {
  type Call,
  isSameCall,
  type Milestone,
  type RecordedCall,
  type Recording,
} from '../../../contracts/migration.ts';
import { notificationsWorkflowType } from '../../../contracts/notifications/contract.ts';
import type { OperatorDecision } from '../../../contracts/recovery/messages.ts';
import { groupBy } from '../../../lib/objects.ts';

/** Activities that leave nothing to finish or to roll back. */
const harmless = /^(read|find|list|survey|rehearse|dryRun|admit)[A-Z]|^(saveCheckpoint|planBatch)$/;

/** Activities that give a recovery a snapshot which its plan does not name. */
const laterSources: readonly string[] = ['snapshotZoneVolumes', 'startSnapshotFetch'];

export class Migration {
  readonly recording: Recording;
  /** The ID of the event that started the current workflow task. */
  #task = 0;
  #due: readonly RecordedCall[] = [];
  readonly #byName: ReadonlyMap<string, readonly RecordedCall[]>;
  /** The task in which each call was last taken. */
  readonly #taken = new Map<RecordedCall, number>();

  /** Whether each recorded activity that has ended has succeeded, by its sequence number. */
  readonly #outcomes = new Map<number, boolean>();
  readonly #skippedSteps = new Set<string>();
  /** The JSON of the plan data, once the run's state is being converted. */
  #convertedWork: string | null = null;
  /** While set, a call gets a recorded result or is cancelled. */
  answersFromRecord = false;

  constructor(recording: Recording) {
    this.recording = recording;
    this.#byName = groupBy(recording.calls, ({ name }) => name);
  }

  get task(): number {
    return this.#task;
  }

  /** Whether the recording has ended, so that calls are sent to Temporal. */
  get isLive(): boolean {
    return this.#task > (this.recording.tasks.at(-1)?.task ?? 0);
  }

  /** Whether the earlier release had begun to execute its plan at this point. */
  get isExecuting(): boolean {
    return this.#task >= this.#getExecutionStart();
  }

  get isRelease010(): boolean {
    return !this.recording.patches.some((id) => id === 'plan-hash-covers-data' || id.startsWith('history-version-'));
  }

  get isBefore030(): boolean {
    return !this.recording.patches.some((id) => id.startsWith('history-version-'));
  }

  get isConverted(): boolean {
    return this.#convertedWork !== null;
  }

  /** From here on the workflow makes no call until the recording has ended (`convert-state.ts`). */
  convert(work: unknown): void {
    this.#convertedWork = JSON.stringify(work);
  }

  noteOutcome(seq: number, hasSucceeded: boolean): void {
    this.#outcomes.set(seq, hasSucceeded);
  }

  noteDecision({ stepId, decision }: OperatorDecision): void {
    if (decision === 'skip') this.#skippedSteps.add(stepId);
  }

  wasSkipped(stepId: string): boolean {
    return this.#skippedSteps.has(stepId);
  }

  listRunning(): RecordedCall[] {
    return this.recording.calls.filter(({ kind, seq }) => kind === 'activity' && !this.#outcomes.has(seq));
  }

  /** The next result of that activity in the earlier release's execution. A failure counts only if the run went on after it. */
  takeResult(call: Call): RecordedCall | undefined {
    const start = this.#getExecutionStart();
    const calls = (this.#byName.get(call.name) ?? []).filter(({ kind, task }) => kind === 'activity' && task >= start);
    const last = this.recording.calls.findLast(({ kind }) => kind === 'activity')?.task ?? 0;
    return (
      this.#take(
        call,
        calls.filter(({ seq }) => this.#outcomes.get(seq)),
      ) ??
      this.#take(
        call,
        calls.filter(({ task }) => task < last),
      )
    );
  }

  /** Whether the earlier release did more than wait from this workflow task on. */
  get wentOn(): boolean {
    const { calls, milestones } = this.recording;
    return [...calls, ...milestones].some(({ kind, task }) => kind !== 'timer' && task >= this.#task);
  }

  advance(historyLength: number): void {
    // A query replays a history without a new task. If the last task had no command, the length includes its completion.
    const last = this.recording.tasks.at(-1)?.task;
    const task = historyLength - 1 === last ? last : historyLength;
    if (task === this.#task) return;
    this.#due = this.recording.calls.filter((call) => call.task > this.#task && call.task <= task);
    this.#task = task;
  }

  waitUntilLive(): Promise<void> {
    return condition(() => this.isLive);
  }

  hasCalled(name: string): boolean {
    return this.#byName.has(name);
  }

  findNextMilestone(): Milestone | undefined {
    return this.recording.milestones.find(({ task }) => task > this.#task);
  }

  /** Takes the call if the earlier release made it in this workflow task. */
  takeDue(call: Call): RecordedCall | undefined {
    return this.#take(call, this.#due);
  }

  /** A planner's reads may come in any order between two milestones. */
  takeRead(call: Call, fromTask: number, untilTask: number): RecordedCall | undefined {
    const calls = (this.#byName.get(call.name) ?? []).filter(({ task }) => task >= fromTask && task < untilTask);
    return this.#take(call, calls);
  }

  /** If the earlier release went on without repeating an idempotent activity, its last result still stands. */
  takeAgain(call: Call): RecordedCall | undefined {
    if (call.kind !== 'activity' || !this.#due.some((one) => one.kind === 'activity' && !this.#taken.has(one)))
      return undefined;
    const last = this.#byName.get(call.name)?.findLast((one) => isSameCall(call, one));
    if (last === undefined || (this.#taken.get(last) ?? Infinity) >= this.#task || !this.#outcomes.get(last.seq))
      return undefined;
    this.#taken.set(last, this.#task);
    return last;
  }

  /** A recorded change that the current workflow would neither finish nor roll back. */
  findUnknownChange(): RecordedCall | undefined {
    const start = this.#getExecutionStart();
    const isChange = ({ kind, name, task }: RecordedCall): boolean => {
      if (kind === 'child') return name !== notificationsWorkflowType;
      return kind === 'activity' && (name === 'saveReport' || (task >= start && !harmless.test(name)));
    };
    return this.recording.calls.find((call) => !this.#taken.has(call) && isChange(call) && !this.#isInPlan(call));
  }

  /** A converted run accounts for the changes to the volumes and workloads of its plan. That plan may have been derived again. */
  #isInPlan({ subject }: RecordedCall): boolean {
    const work = this.#convertedWork;
    const isSourceFixed = !laterSources.some((name) => this.hasCalled(name));
    const named = [subject['/pvName'], subject['/workload/name'], isSourceFixed ? subject['/snapshotId'] : undefined];
    return work !== null && named.every((value) => value === undefined || work.includes(JSON.stringify(value)));
  }

  #getExecutionStart(): number {
    return this.recording.milestones.find(({ kind }) => kind === 'executed')?.task ?? Infinity;
  }

  #take(call: Call, among: readonly RecordedCall[]): RecordedCall | undefined {
    const candidates = among.filter((one) => !this.#taken.has(one) && isSameCall(call, one));
    const found = candidates.find(({ digest }) => digest === call.digest) ?? candidates[0];
    if (found !== undefined) this.#taken.set(found, this.#task);
    return found;
  }
}

/** Modules are shared by all runs on a worker; the global object belongs to one run. */
function getRunState(): { rekindleMigration?: Migration } {
  return globalThis as { rekindleMigration?: Migration };
}

export function beginMigration(recording: Recording): Migration {
  const migration = new Migration(recording);
  getRunState().rekindleMigration = migration;
  return migration;
}

/** Null unless the workflow is within the recording of an earlier release. */
export function findMigration(): Migration | null {
  const { rekindleMigration: migration } = getRunState();
  return migration === undefined || migration.isLive ? null : migration;
}
