import type { OutcomeScope } from '../../activities/kubernetes/outcome/contract.ts';
import type { ActorProof } from '../../contracts/recovery/actor-proof.ts';
import type { DrillRecord } from '../../contracts/recovery/drill.ts';
import type { Approval, OperatorDecision } from '../../contracts/recovery/messages.ts';
import type { Plan } from '../../contracts/recovery/plan.ts';
import type {
  ChildRun,
  OperatorRequest,
  Phase,
  Standstill,
  StepProgress,
  StepState,
  TimelineEntry,
  TimelineFacts,
} from '../../contracts/recovery/progress.ts';
import type { Evidence, Problem, RecoveryResult, Remarks } from '../../contracts/recovery/result.ts';
import { sanitizeLine } from '../../lib/sanitize.ts';

/**
 * The state of a recovery, as JSON. Queries show it, the report is built from it, and it is carried through
 * continue-as-new. Times are workflow time in milliseconds since the epoch.
 */
export interface JournalState {
  phase: Phase;
  standstill: Standstill;
  readonly startedAt: number;
  executionStartedAt: number | null;
  verifiedAt: number | null;
  plan: Plan | null;
  target: string;
  steps: StepProgress[];
  evidence: Evidence[];
  problems: Problem[];
  timeline: TimelineEntry[];
  undone: string[];
  left: string[];
  operatorRequest: OperatorRequest | null;
  result: RecoveryResult | null;
  /** Whether an operator or the parent has paused the recovery. */
  paused?: boolean;
  /** The latest run of each child recovery; absent before the first. */
  children?: ChildRun[];
  /** Keys of the restore points that were restored and verified. */
  restoredFrom?: readonly string[];
  /** What the outcome check covers; absent if the scenario has none. */
  outcomeScope?: OutcomeScope;
  /** Only for a drill. */
  drill?: DrillRecord;
  /** Ids of the messages already processed. */
  takenMessages?: string[];
  /** The number of notices sent; absent means none. */
  notices?: number;
  /** Signatures already used. Each is valid once. */
  proofs?: string[];
  /** How often each plan was proposed, by hash. */
  planRounds?: Record<string, number>;
  /** Absent if the run has never saved one. */
  checkpoints?: 'kept' | 'given-up';
  /** The checkpoints could not be read: a lost run may have left the target half changed. */
  lostRunUnknown?: true;
  /** An operator decided to continue without the artefact bucket. */
  bucketOutageAccepted?: true;
  /** One sentence for each thing that was saved outside the artefact bucket. */
  savedElsewhere?: readonly string[];
  /** After a takeover: the recovery id on the changed resources. */
  effectsOf?: string;
  /** Its parent confirmed the plan with those of many others, and holds the lease. */
  isBatched?: true;
  /** Added to the result. */
  remarks?: Remarks;
}

/** A large recovery logs waves, not nodes, so this limit should never be reached. */
const timelineLimit = 2_000;
/** External notes are accepted only below this length, which leaves room for the recovery's own entries. */
const externalNoteLimit = 500;
const maxExternalNoteLength = 2_000;
/** The journal is carried in one payload. Beyond this number, the oldest child recoveries are dropped. */
const childLimit = 500;

export function newJournal(now: number): JournalState {
  return {
    phase: 'admitting',
    standstill: null,
    startedAt: now,
    executionStartedAt: null,
    verifiedAt: null,
    plan: null,
    target: '',
    steps: [],
    evidence: [],
    problems: [],
    timeline: [],
    undone: [],
    left: [],
    operatorRequest: null,
    result: null,
  };
}

/** Writes the journal and calls the listener after each change. */
export class Journal {
  readonly state: JournalState;
  readonly #now: () => number;
  readonly #changed: () => void;
  #proof: ActorProof | null = null;
  readonly #answers = new WeakSet<TimelineEntry>();

  constructor(state: JournalState, now: () => number, changed: () => void) {
    this.state = state;
    this.#now = now;
    this.#changed = changed;
  }

  /** Milliseconds since the epoch, workflow time. */
  now(): number {
    return this.#now();
  }

  /** Calls the listener after a change outside the journal. */
  refresh(): void {
    this.#changed();
  }

  note(what: string, actor: string | null = null, at?: number): void {
    this.#append(what, actor, {}, at);
    this.#changed();
  }

  noteEvent(what: string, facts: TimelineFacts): void {
    this.#append(what, null, facts);
    this.#changed();
  }

  /** Notes an approval, a rejection or an operator's decision. */
  noteAnswer(what: string, { actor, ...answer }: Approval | OperatorDecision): void {
    const facts: TimelineFacts =
      answer.decision === 'approve' || answer.decision === 'reject'
        ? { event: answer.decision === 'approve' ? 'approved' : 'rejected', planHash: answer.planHash }
        : {};
    this.#answers.add(this.#append(what, actor, facts));
    this.#changed();
  }

  /** Notes that a question needs no answer any more. */
  noteWithdrawal(what: string): void {
    this.#answers.add(this.#append(what, null, {}));
  }

  /** The last answer among the timeline entries from index `from` on. */
  findAnswer(from: number): TimelineEntry | undefined {
    return this.state.timeline.slice(from).findLast((entry) => this.#answers.has(entry));
  }

  /** Notes that a plan was proposed, by this recovery or by a child recovery. */
  notePlan(hash: string, what: string): void {
    const { planRounds = {} } = this.state;
    this.state.planRounds = { ...planRounds, [hash]: (planRounds[hash] ?? 0) + 1 };
    this.noteEvent(`Plan ${hash.slice(0, 12)}: ${what}`, { event: 'planned', planHash: hash });
  }

  #append(what: string, actor: string | null, facts: TimelineFacts, at = this.#now()): TimelineEntry {
    const proved = actor === null || this.#proof === null ? {} : { actorProof: this.#proof };
    const entry = { at, what, actor, ...proved, ...facts };
    if (this.state.timeline.length < timelineLimit) this.state.timeline.push(entry);
    return entry;
  }

  /** Attaches the proof to every actor entry that the synchronous `work` writes. */
  provedBy<T>(proof: ActorProof, work: () => T): T {
    this.#proof = proof;
    try {
      return work();
    } finally {
      this.#proof = null;
    }
  }

  /** Adds an external note, once. Invalid input is ignored, because an error would end the recovery. */
  hear(line: unknown): void {
    if (
      typeof line !== 'string' ||
      line.length > maxExternalNoteLength ||
      this.state.timeline.length >= externalNoteLimit
    )
      return;
    const what = sanitizeLine(line).trim();
    if (what !== '' && this.state.timeline.every((entry) => entry.what !== what)) this.note(what);
  }

  enter(phase: Phase): void {
    this.state.phase = phase;
    this.#changed();
  }

  stand(standstill: Standstill): void {
    this.state.standstill = standstill;
    this.#changed();
  }

  adopt(plan: Plan): void {
    this.setPlan(plan);
    this.notePlan(plan.hash, plan.summary);
  }

  setPlan(plan: Plan): void {
    this.state.plan = plan;
    this.state.steps = plan.steps.map(({ id, title, label, target }) => ({
      id,
      title,
      ...(label !== undefined && { label }),
      target,
      state: 'pending',
      startedAt: null,
      endedAt: null,
      detail: '',
    }));
  }

  beginChild(workflowId: string, ofStep?: string): void {
    const { steps, children = [] } = this.state;
    const stepId = ofStep ?? steps.find(({ state }) => state === 'running')?.id ?? null;
    const others = children.filter((child) => child.workflowId !== workflowId || child.stepId !== stepId);
    const child = { workflowId, stepId, status: 'running', startedAt: this.#now(), endedAt: null };
    this.state.children = [...others, child].slice(-childLimit);
  }

  endChild(workflowId: string, status: string): void {
    this.state.children = (this.state.children ?? []).map((child) =>
      child.workflowId === workflowId && child.endedAt === null ? { ...child, status, endedAt: this.#now() } : child,
    );
    this.#changed();
  }

  step(id: string): StepProgress {
    const step = this.state.steps.find((candidate) => candidate.id === id);
    if (step === undefined) throw new Error(`no step ${id} in the plan`);
    return step;
  }

  /** Whether the step is done, was skipped, or is not in the plan. */
  isOver(id: string): boolean {
    return this.state.steps.every((step) => step.id !== id || step.state === 'done' || step.state === 'skipped');
  }

  begin(id: string): void {
    const step = this.step(id);
    step.state = 'running';
    step.startedAt ??= this.#now();
    this.#changed();
  }

  detail(id: string, detail: string): void {
    this.step(id).detail = detail;
    this.#changed();
  }

  end(id: string, state: Exclude<StepState, 'pending' | 'running'>, detail: string, at = this.#now()): void {
    const step = this.step(id);
    step.state = state;
    step.endedAt = at;
    step.detail = detail;
    this.note(`${step.title}: ${detail}`, null, at);
  }
}

interface CurrentStep {
  rekindleStep?: string;
  rekindleWait?: string | null;
  rekindleCluster?: string;
}

/** Modules are shared by all runs on a worker; the global object is each run's own. */
function getRunState(): CurrentStep {
  return globalThis as CurrentStep;
}

/** Sets the summary that the Temporal UI shows for every activity scheduled from now on. */
export function setActivitySummary(what: string): void {
  getRunState().rekindleStep = what;
  reportWait(null);
}

export function currentStep(): string | null {
  return getRunState().rekindleStep ?? null;
}

/** Names the cluster that the workflow acts on. Activities whose input names no cluster call AWS with its role. */
export function setCurrentCluster(cluster: string): void {
  getRunState().rekindleCluster = cluster;
}

export function getCurrentCluster(): string | undefined {
  return getRunState().rekindleCluster;
}

/** What workflow code is waiting for. Shown until the next report or step. */
export function reportWait(detail: string | null): void {
  getRunState().rekindleWait = detail;
}

export function currentWait(): string | null {
  return getRunState().rekindleWait ?? null;
}
