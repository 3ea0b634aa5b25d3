import { CancellationScope, condition, workflowInfo } from '@temporalio/workflow';
import { type ActorProof, unverifiedAccount } from '../../contracts/recovery/actor-proof.ts';
import { mergeNextActions, mergeUndo } from '../../contracts/recovery/advice.ts';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import type { Admitted, RecoveryInput, RunSettings } from '../../contracts/recovery/input.ts';
import type { Acted } from '../../contracts/recovery/messages.ts';
import type { Plan } from '../../contracts/recovery/plan.ts';
import { type Progress, pickRequest, type Standstill, toChildProgress } from '../../contracts/recovery/progress.ts';
import type { FourEyes } from '../../contracts/recovery/questions.ts';
import type { Report } from '../../contracts/recovery/report.ts';
import { type PartResult, partReport } from '../../contracts/recovery/report.ts';
import type { RecoveryResult, Remarks } from '../../contracts/recovery/result.ts';
import { type Code, entryOf } from '../../errors/codes.ts';
import { duration } from '../../lib/text.ts';
import { createBucketOutage } from './bucket-outage.ts';
import { buildReport } from './build-report.ts';
import type { Checkpoints } from './checkpoints/checkpoints.ts';
import { ChildQuestions } from './child-questions.ts';
import { findWaitingParent, getParentIdentity } from './child-recovery.ts';
import { etaSeconds, lateSeconds } from './eta.ts';
import { stopWhenCancelled } from './execute.ts';
import type { EndedByStep } from './failure.ts';
import { flags } from './flags.ts';
import { noteAbandonedAttempts } from './interceptors/abandoned-attempts.ts';
import { showInTemporalUi } from './interceptors/live-page.ts';
import {
  currentStep,
  currentWait,
  Journal,
  type JournalState,
  newJournal,
  reportWait,
  setCurrentCluster,
} from './journal.ts';
import { Listing } from './listing.ts';
import { type AnnouncementContext, Announcements } from './notifications/announcements.ts';
import { renderDetails } from './render/details.ts';
import type { Check, ReportAddition, ScenarioContext } from './scenario.ts';
import { Answers, ReplayGuard } from './steering/answers.ts';
import { ActorAuthenticator, proofOf } from './steering/authenticate-actor.ts';
import { Gate } from './steering/gate.ts';
import type { UndoStack } from './undo-stack.ts';
import { problemsOf } from './verify.ts';

const maxNotes = 100;

/** One running recovery: its journal, gate and cancellation scope, and the views of them that clients query. */
export class RecoveryRun {
  readonly identity: RecoveryIdentity;
  readonly journal: Journal;
  readonly gate: Gate;
  readonly answers: Answers;
  readonly messages: ReplayGuard;
  readonly announcements: Announcements;
  readonly acting: ActorAuthenticator;
  /** Cancelled by the `cancel` Update and by workflow cancellation. */
  readonly scope = new CancellationScope();
  undo: UndoStack | null = null;
  checkpoints: Checkpoints | null = null;
  scopes: readonly string[] = [];
  settings: RunSettings | null = null;
  /** The scenario's additions to the report. */
  addition: () => ReportAddition = () => ({});
  /** The scenario's checks, for the current state of its steps. */
  listChecks: () => readonly Check[] = () => [];
  readonly #parts = new ChildQuestions();
  /** Null if `rekindle list` does not show the run. */
  readonly #listing: Listing | null;
  /** The cluster whose lease holds the scopes. */
  leased: string;
  readonly #slug: string;
  #input: RecoveryInput;
  #cancelledBy: Acted | null = null;
  #adoptedReport: Report | null = null;
  /** The problem that the awaited plan solves may be gone. */
  #isPlanDoubted = false;

  constructor(slug: string, input: RecoveryInput, carried: JournalState | null, { isListed = true } = {}) {
    this.#listing = isListed ? new Listing() : null;
    const { workflowId, firstExecutionRunId } = workflowInfo();
    this.identity = { workflowId, recoveryId: firstExecutionRunId };
    this.#slug = slug;
    this.#input = input;
    this.leased = input.cluster;
    this.journal = new Journal(carried ?? newJournal(Date.now()), Date.now, () => this.#publish());
    this.gate = new Gate(this.journal, condition, stopWhenCancelled);
    this.acting = new ActorAuthenticator(this.identity, this.journal, () => this.settings, getParentIdentity());
    this.answers = new Answers(this.gate, this.#parts, this.journal, this.acting);
    this.announcements = new Announcements(this.journal, () => this.#announced());
    this.journal.state.takenMessages ??= [];
    this.messages = new ReplayGuard(firstExecutionRunId, this.journal.state.takenMessages);
    noteAbandonedAttempts((message) => this.journal.note(message));
    showInTemporalUi(() => renderDetails(this.progress()));
  }

  get cluster(): string {
    return this.#input.cluster;
  }

  admit(admitted: Admitted<RecoveryInput>, target: string, leased: string = admitted.input.cluster): void {
    this.#input = admitted.input;
    this.leased = leased;
    setCurrentCluster(leased);
    this.settings = admitted.settings;
    this.journal.state.target = target;
    this.#publish();
  }

  /** Whether the requester is authenticated. A child recovery always is, because a client cannot fake a parent. */
  requesterProof(): ActorProof {
    const { requestedBy: actor = '', requesterAccount: account, requestProof } = this.#input;
    if (workflowInfo().parent !== undefined) return 'server';
    const act = { verb: 'start', workflowId: this.identity.workflowId, recoveryId: null, actor, account } as const;
    return proofOf(this.settings?.actorKeys ?? [], act, requestProof, this.journal.state.startedAt);
  }

  context(settings: RunSettings): ScenarioContext {
    return {
      ...this.identity,
      recoveryId: this.journal.state.effectsOf ?? this.identity.recoveryId,
      settings,
      bucketOutage: createBucketOutage(this.journal, this.gate),
      requestedBy: this.#input.requestedBy ?? null,
      requester: () => this.#getRequester(),
      isPart: workflowInfo().parent !== undefined,
      paused: () => this.gate.paused,
      isStepOpen: (stepId) => !this.journal.isOver(stepId),
      saveCheckpoint: async () => this.checkpoints?.during(),
      partBegun: (workflowId, stepId) => {
        this.#parts.begun(workflowId);
        this.journal.beginChild(workflowId, stepId);
      },
      partEnded: (workflowId, status = 'failed') => {
        this.#parts.ended(workflowId);
        this.journal.endChild(workflowId, status);
      },
      approvalOf: (plan) => this.askFor(plan),
      plan: () => this.journal.state.plan,
      report: (detail, stepId) => {
        reportWait(detail);
        const running = this.journal.state.steps.find(({ state }) => state === 'running');
        if (running !== undefined) this.journal.detail(stepId ?? running.id, detail);
        // A repeated message is one entry.
        else if (this.journal.state.timeline.at(-1)?.what !== detail) this.journal.note(detail);
      },
      record: (drill, target = this.journal.state.target) => {
        this.journal.state.drill = drill;
        this.journal.state.target = target;
      },
    };
  }

  /** Whether the last wait for approval of the recovery's own plan ended without an answer, because the plan must be assessed again. */
  get isPlanDoubted(): boolean {
    return this.#isPlanDoubted;
  }

  reassess(why: unknown): void {
    this.hear(why);
    if (this.journal.state.phase === 'awaiting-approval' && flags.reassessesWhileWaiting.isOn())
      this.#isPlanDoubted = true;
  }

  /** Waits for approval of a plan, by default the recovery's own. Returns null if approved, else the refusal. */
  async askFor(plan?: Plan): Promise<{ readonly code: Code; readonly message: string } | null> {
    const { approvalTimeoutSeconds: seconds = 0 } = this.settings ?? {};
    this.#isPlanDoubted = false;
    const approval = await this.gate.approval(seconds, this.#getFourEyes(), plan, () => this.#isPlanDoubted);
    if (approval !== null) this.#isPlanDoubted = false;
    if (approval === null)
      return { code: 'approval-timed-out', message: `the plan was not approved within ${duration(seconds)}` };
    if (approval.decision === 'approve') return null;
    return { code: 'approval-rejected', message: `rejected by ${approval.actor}` };
  }

  /** The result of a run that changed nothing. The code determines whether it is a refusal. */
  ending(code: Code, message: string, next: string = entryOf(code).next): RecoveryResult {
    const status = entryOf(code).kind === 'nothing-to-do' ? 'nothing-to-do' : 'refused';
    this.journal.note(`${status === 'refused' ? 'Refused' : 'Nothing to do'}: ${code}: ${message}`);
    return { status, reason: code, message, next };
  }

  /** Adds notes and advised recoveries to the result. */
  remark(added: Remarks): void {
    if (!flags.resultHasRemarks.isOn()) return;
    const { state } = this.journal;
    const { remarks = {} } = state;
    const notes = [...new Set([...(remarks.notes ?? []), ...(added.notes ?? [])])].slice(0, maxNotes);
    state.remarks = {
      ...(notes.length > 0 && { notes }),
      ...mergeNextActions([remarks, added]),
      ...mergeUndo([remarks, added]),
    };
  }

  /** The result of a run that a step ended, after the rollback. */
  endedBy({ code, target, message, next, evidence }: EndedByStep): RecoveryResult {
    const { state } = this.journal;
    const stopped = state.steps.find((step) => step.state === 'running');
    if (stopped !== undefined) this.journal.end(stopped.id, 'failed', message);
    state.evidence.push(...evidence);
    if (entryOf(code).kind === 'refusal' && state.problems.length === 0) return this.ending(code, message, next);
    state.problems.push({ code, target, message, next }, ...problemsOf(evidence));
    return { status: 'partial', problems: [...state.problems] };
  }

  /** A wait that the cancel has interrupted is over, so clients must not report it during the rollback. */
  beginRollback(): void {
    const { state } = this.journal;
    state.standstill = null;
    state.operatorRequest = null;
    // A rollback may finish a step that would otherwise wait for the resume.
    state.paused = false;
    this.journal.enter('undoing');
  }

  over(): boolean {
    const { phase } = this.journal.state;
    return phase === 'reporting' || phase === 'done';
  }

  cancel(acted: Acted): void {
    this.#cancelledBy ??= acted;
    this.journal.note(`Cancel requested${acted.comment ? `: ${acted.comment}` : ''}`, acted.actor);
    this.scope.cancel();
  }

  hear(line: unknown): void {
    if (!this.over()) this.journal.hear(line);
  }

  cancelReason(): string {
    const by = this.#cancelledBy;
    return by === null
      ? 'cancelled through Temporal'
      : `cancelled by ${by.actor}${by.comment ? `: ${by.comment}` : ''}`;
  }

  progress(): Progress {
    const { state } = this.journal;
    const now = Date.now();
    const { question } = this.answers;
    const asks = question !== null;
    return {
      ...this.identity,
      runId: workflowInfo().runId,
      slug: this.#slug,
      cluster: this.cluster,
      target: state.target,
      ...pickRequest(this.#input),
      phase: state.phase,
      standstill: this.#standstill(),
      startedAt: state.startedAt,
      elapsedSeconds: (now - state.startedAt) / 1000,
      etaSeconds: asks ? null : etaSeconds(state, now),
      lateSeconds: asks ? 0 : lateSeconds(state, now),
      plan: question?.kind === 'approval' ? question.plan : state.plan,
      planRounds: state.planRounds ?? {},
      ...this.#describeCurrentStep(),
      steps: state.steps,
      ...(state.children !== undefined && { children: state.children.map((child) => toChildProgress(child, now)) }),
      evidence: state.evidence,
      operatorRequest: question?.kind === 'decision' ? question.request : null,
      timeline: state.timeline,
      result: state.result,
    };
  }

  /** Shows the run as the earlier release reported it, because a finished report never changes. */
  adoptReport(report: Report): void {
    const { plan, result, steps, evidence, problems, timeline, undone, left } = report;
    this.#adoptedReport = report;
    Object.assign(this.journal.state, {
      plan,
      result,
      steps,
      evidence,
      problems,
      undone,
      left,
      timeline: [...timeline],
    });
  }

  report(): Report {
    if (this.#adoptedReport !== null) return this.#adoptedReport;
    const input = this.#input;
    const parent = findWaitingParent();
    const head = {
      ...this.identity,
      slug: this.#slug,
      cluster: input.cluster,
      runId: workflowInfo().runId,
      ...(parent !== undefined && { parentWorkflowId: parent.workflowId }),
      requestedBy: input.requestedBy ?? null,
      ...(input.requestedBy !== undefined && { requesterProof: this.requesterProof() }),
      reason: input.reason ?? null,
      incident: input.incident ?? null,
      dryRun: input.dryRun ?? false,
      contacts: this.settings?.contacts ?? [],
    };
    const targets = this.settings?.targets ?? { recoveryTimeSeconds: null, recoveryPointSeconds: null };
    return buildReport(head, this.journal.state, targets, Date.now(), this.addition());
  }

  /** The result, plus the data for the parent's report if there is a parent. */
  forStarter(result: RecoveryResult): PartResult {
    if (findWaitingParent() === undefined) return result;
    const { startedAt, verifiedAt, plan, timeline } = this.journal.state;
    return { ...result, report: partReport({ startedAt, verifiedAt, plan, timeline }) };
  }

  /** Where proof is required, an unauthenticated requester may be the approver under another name. */
  #isRequesterTrusted(): boolean {
    return this.settings?.requireProof !== true || this.requesterProof() === 'server';
  }

  #getRequester(): Pick<RecoveryInput, 'requestedBy' | 'requesterAccount'> {
    const { requestedBy, requesterAccount } = this.#input;
    const account = this.#isRequesterTrusted() ? requesterAccount : unverifiedAccount;
    return {
      ...(requestedBy !== undefined && { requestedBy }),
      ...(account !== undefined && { requesterAccount: account }),
    };
  }

  #getFourEyes(): FourEyes | null {
    if (this.settings?.fourEyes !== true) return null;
    if (!this.#isRequesterTrusted()) return { requestedBy: null };
    const { requestedBy = null, requesterAccount = null } = this.#input;
    return { requestedBy, ...(this.settings.comparesAccounts && { requesterAccount }) };
  }

  #describeCurrentStep(): Pick<Progress, 'currentStep' | 'waits'> {
    const [step, detail] = [currentStep(), currentWait()];
    const { phase, standstill } = this.journal.state;
    if (step === null || phase === 'done' || standstill !== null) return {};
    return {
      currentStep: step,
      waits: detail === null ? [] : [{ workflowId: this.identity.workflowId, step, detail }],
    };
  }

  /** A parent is blocked while one of its children waits for an operator. */
  #standstill(): Standstill {
    const { standstill } = this.journal.state;
    const { question } = this.answers;
    if (standstill !== null || question === null) return standstill;
    return question.kind === 'approval' ? 'awaiting-approval' : 'needs-operator';
  }

  #announced(): AnnouncementContext {
    const { dryRun = false, incident = null } = this.#input;
    const { question } = this.gate;
    const { target } = this.journal.state;
    return {
      recovery: { ...this.identity, scenario: this.#slug, cluster: this.cluster, target, incident },
      dryRun,
      isAdmitted: this.settings !== null,
      approvalTimeoutSeconds: this.settings?.approvalTimeoutSeconds ?? 0,
      asked: question?.kind === 'approval' ? question.plan : this.journal.state.plan,
      settings: this.settings?.notifications,
    };
  }

  /** Called on each journal change. */
  #publish(): void {
    this.answers.changed();
    this.announcements.changed();
    const { phase, result, target } = this.journal.state;
    if (phase === 'admitting') return;
    this.#listing?.write({
      ...{ scenario: this.#slug, cluster: this.cluster, target, phase, waitingFor: this.#standstill() },
      ...{ result: result?.status ?? null, incident: this.#input.incident ?? null },
    });
  }
}
