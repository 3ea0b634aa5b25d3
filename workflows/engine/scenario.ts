import type { OutcomeScope } from '../../activities/kubernetes/outcome/contract.ts';
import type { PlacedVolume } from '../../activities/kubernetes/volumes/contract.ts';
import type { Slug } from '../../contracts/catalogue.ts';
import type { Initialization } from '../../contracts/ebs-timing.ts';
import type { DrillRecord } from '../../contracts/recovery/drill.ts';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import type { Admitted, RecoveryInput, RunSettings } from '../../contracts/recovery/input.ts';
import type { Plan, PlanStep, Precondition, RecoveryPoint, Verdict } from '../../contracts/recovery/plan.ts';
import type { TimelineEntry } from '../../contracts/recovery/progress.ts';
import type { Report } from '../../contracts/recovery/report.ts';
import type { Claim, Evidence, Finding, Remarks } from '../../contracts/recovery/result.ts';
import type { Code, RefusalCode } from '../../errors/codes.ts';
import { type BucketOutage, noBucketOutage } from './bucket-outage.ts';

export interface ScenarioContext extends RecoveryIdentity {
  readonly settings: RunSettings;
  readonly bucketOutage: BucketOutage;
  /** Null if the requester is unknown. */
  readonly requestedBy: string | null;
  /** Input fields for a child recovery, so that four-eyes approval applies there to the same person. */
  requester?(): Pick<RecoveryInput, 'requestedBy' | 'requesterAccount'>;
  /** Whether this is a child recovery. The parent then checks everything outside the child's scope. */
  readonly isPart: boolean;
  /** Whether the assessment only confirms an approved plan. If the plan has changed, a full assessment follows. */
  readonly isConfirmation?: true;
  /** Whether another workflow asks what this recovery would do. */
  readonly isPreview?: true;
  /** Whether an operator has paused the recovery. Steps forward this to their child recoveries. */
  paused(): boolean;
  /** Call at the start and end of a child recovery. In between, its questions are shown here. */
  partBegun(workflowId: string, stepId?: string): void;
  /** `status` is that of the child's result; absent if it has none. */
  partEnded(workflowId: string, status?: string): void;
  /** Waits for approval of a plan that a step created later. Returns null if approved, else the refusal. */
  approvalOf(plan: Plan): Promise<{ readonly code: Code; readonly message: string } | null>;
  /** The approved plan; null before there is one. */
  plan(): Plan | null;
  /** Shows one line under the running step, or in the timeline if no step runs. Never a secret. A concurrent step passes its id. */
  report(detail: string, stepId?: string): void;
  /** Whether another step is still to be done. Lets a concurrent step wait for it. */
  isStepOpen?(stepId: string): boolean;
  /** For a step of the workflow that decides something in `memory` and then acts on it, so that a successor decides the same. */
  saveCheckpoint?(): Promise<void>;
  /** Receives the time of full scans, which a drill does not count as recovery time. */
  readonly onScanned?: (seconds: number) => void;
  /** Sets the drill section of the report; the last call wins. `target` replaces the recovery's target. */
  record(drill: DrillRecord, target?: string): void;
}

/** The context of a read-only workflow, which starts no child and asks no operator. */
export const readOnlyContext: Pick<
  ScenarioContext,
  'requestedBy' | 'isPart' | 'paused' | 'partBegun' | 'partEnded' | 'approvalOf' | 'plan' | 'record' | 'bucketOutage'
> = {
  bucketOutage: noBucketOutage,
  requestedBy: null,
  isPart: false,
  paused: () => false,
  partBegun: () => {},
  partEnded: () => {},
  approvalOf: async () => ({ code: 'approval-rejected', message: 'a read-only workflow cannot ask for approval' }),
  plan: () => null,
  record: () => {},
};

/** Scenario-specific additions to the report. */
export interface ReportAddition extends Partial<Pick<Report, 'layers' | 'recoveryPoints' | 'replacedVolumes'>> {
  /** The events of its child recoveries. */
  readonly timeline?: readonly TimelineEntry[];
  /** The actual data loss, if the plan could not know it. */
  readonly recoveryPoint?: RecoveryPoint;
}

/**
 * The rollback of a step. `run` must be safe if the step had no effect or was already rolled back.
 * - `revert`: reverts the change. Skipped once a point of no return has begun.
 * - `put-back`: restores something that was suspended. Always runs: on success, cancel and abort.
 * - `revert-or-finish`: runs on every cancel and abort, and itself finishes what it can no longer revert.
 *
 * Steps that have the same `run` share one rollback.
 */
export interface StepUndo {
  readonly kind: 'revert' | 'put-back' | 'revert-or-finish';
  readonly title: string;
  /** Returns one line on the resulting state, as `left` if the change could not be reverted. */
  run(isPastNoReturn?: boolean): Promise<string | { readonly left: string }>;
}

/** A step whose progress shows in the cluster, so that a run which continues another needs no record of it. */
export interface ObservedStep {
  /** Updates `memory`. Steps that have the same function share one call. */
  readonly readState?: () => Promise<void>;
  /** Pure. */
  hasHappened(): boolean;
}

/** A plan step with its implementation. Its `label` defaults to its title. */
export interface Step extends Omit<PlanStep, 'undo' | 'pointOfNoReturn'> {
  readonly undo: StepUndo | null;
  readonly pointOfNoReturn?: string;
  /** Whether an operator may decide `skip` after the step has exhausted its retries. */
  readonly skippable: boolean;
  readonly observed?: ObservedStep;
  /** Of the volumes that it creates. */
  readonly initialization?: Initialization;
  /** The application runs until this step has ended. */
  readonly precedesDowntime?: true;
  /** What the estimates rest on, if that may be far off: `that 1% of the data changes`. */
  readonly assumption?: string;
  /** A parent can do the same for many recoveries at once, in the stage of that name (`batch/member.ts`). */
  readonly batchStage?: string;
  /** Must be idempotent. Returns one line for the timeline. */
  run(): Promise<string>;
}

export interface PlanOutline extends Pick<Plan, 'outline'> {
  /** The plans of its child recoveries. */
  readonly children?: readonly Pick<Plan, 'deletingSteps' | 'deleted'>[];
  /** The warnings and losses of the draft that describe nothing unusual. */
  readonly routine: readonly (string | null)[];
}

/** One verification check. If it throws, its outcome is `unknown`. */
export interface Check {
  readonly claim: Claim;
  readonly target: string;
  /** Its remarks are about changes that a rollback leaves, so a cancelled or aborted run needs them too. */
  readonly runsAfterCancel?: true;
  /** It can fail while every application works. */
  readonly isAboutCapacity?: true;
  run(): Promise<Finding & Pick<Evidence, 'claim' | 'target' | 'source'>>;
}

/** Adds notes and advised recoveries to the result without checking anything. */
export function listNoteChecks(notes: readonly string[] = [], advice: Remarks = {}): Check[] {
  const about = { claim: 'restored', target: '', source: 'none' } as const;
  return notes.length === 0 && advice.undo === undefined
    ? []
    : [{ ...about, run: async () => ({ ...about, ...advice, notes }) }];
}

/**
 * The domain logic of a scenario; the engine owns the lifecycle. `assess` changes nothing and `decide` is pure.
 * `steps` and `verify` depend only on their arguments, because they are called again after continue-as-new, with
 * `work` and `memory` restored from JSON.
 */
export interface Scenario<Input extends RecoveryInput, Facts, Work, Memory> {
  readonly slug: Slug;
  /**
   * Saves checkpoints, so that another run can finish it if Temporal's store is lost. For scenarios that must not stay
   * half done.
   */
  readonly checkpointed?: true;
  /** `assess` and `decide` run in the `planRecovery` activity. */
  readonly plansInActivity?: true;
  /** The facts are recorded with the plan, and `assess` receives them after the approval. */
  readonly reusesFacts?: true;
  /** The display name of the target: `PVC production/data-db-0`. */
  target(input: Input): string;
  /** The cluster that is changed and leased. Default: the input's `cluster`. */
  actsOn?(input: Input): string;
  /** `approved` are the facts of the plan that has just been approved, if this assessment confirms that plan. */
  assess(admitted: Admitted<Input>, context: ScenarioContext, approved?: Facts, fromHosts?: Facts): Promise<Facts>;
  /** The part of the assessment that needs host agents. It runs in the workflow, because only a workflow can call them. */
  assessHosts?(admitted: Admitted<Input>, context: ScenarioContext): Promise<Facts>;
  decide(admitted: Admitted<Input>, facts: Facts, now: number): Verdict<Work>;
  /** What lets a plan be shown briefly. Pure. */
  outline?(work: Work, facts: Facts, admitted: Admitted<Input>): PlanOutline;
  /** Tries the planned changes without making them, and returns further preconditions. */
  dryRun?(work: Work, context: ScenarioContext): Promise<readonly Precondition[]>;
  /**
   * What the plan hash covers besides the steps: the work without its display text and estimates, plus every fact about risk or data loss that
   * only a warning states. JSON, pure, and stable while the plan waits for approval. Default: the whole work.
   */
  identify?(work: Work, facts: Facts, input: Input): unknown;
  /**
   * Paths that must not overlap with those of another running recovery in the cluster; a path overlaps with its prefixes and
   * extensions: `namespaces/production/claims/data-db-0`, `nodes`, or `` (the whole cluster).
   */
  scopes(work: Work): readonly string[];
  /** The initial state that steps update, such as the ids of created resources. JSON only. */
  memory(work: Work): Memory;
  steps(work: Work, memory: Memory, context: ScenarioContext): readonly Step[];
  verify(work: Work, memory: Memory, context: ScenarioContext): readonly Check[];
  /**
   * The objects that must work for the run to end `recovered` or `nothing-to-do` (`outcome.ts`). `work` is null if there is nothing to do. Absent or
   * null where no application is at stake, as in a backup. Pure.
   */
  outcomeScope?(input: Input, facts: Facts, work: Work | null): OutcomeScope | null;
  /** Lets a parent place the pods of several recoveries together. Pure. */
  listPlacedVolumes?(work: Work): readonly PlacedVolume[];
  /** If the scenario restores only part of that scope: the namespaces and `namespace/pvc` whose data it has verified. Pure. */
  listRestored?(memory: Memory): readonly string[];
  /**
   * Keys of the restore points that were used (`contracts/restore-point-key.ts`). Called after all checks have passed.
   * Pure.
   */
  restoredFrom?(work: Work, memory: Memory): readonly string[];
  /** Pure. `startedAt` is the start of the recovery in milliseconds since the epoch. */
  report?(work: Work, memory: Memory, startedAt: number): ReportAddition;
}

/** By option: why it has no effect on this verdict, or false if it has one. */
export type IneffectiveOptions<Input> = { readonly [Option in keyof Input]?: string | false };

/** Names each option that was given and has no effect: in the plan's warnings and the timeline, or in the result if there is no plan. Pure. */
export function warnOfIneffectiveOptions<Input, Work>(
  verdict: Verdict<Work>,
  input: Input,
  reasons: IneffectiveOptions<Input>,
): Verdict<Work> {
  const warnings = Object.entries(reasons).flatMap(([option, reason]) => {
    const value = input[option as keyof Input];
    return reason && value !== undefined && value !== false ? `\`${option}\` has no effect: ${reason}` : [];
  });
  if (warnings.length === 0 || verdict.kind === 'refuse') return verdict;
  if (verdict.kind === 'nothing-to-do') return { ...verdict, message: [verdict.message, ...warnings].join('; ') };
  const draft = { ...verdict.draft, warnings: [...warnings, ...verdict.draft.warnings] };
  return { ...verdict, reason: [verdict.reason, ...warnings].join('; '), draft };
}

export function refuse(code: RefusalCode, message: string, next?: string): Verdict<never> & { kind: 'refuse' } {
  return { kind: 'refuse', code, message, ...(next !== undefined && { next }) };
}

type RouteMember =
  | 'outline'
  | 'dryRun'
  | 'identify'
  | 'scopes'
  | 'listPlacedVolumes'
  | 'memory'
  | 'steps'
  | 'verify'
  | 'restoredFrom'
  | 'report';

/** The members of a scenario that depend on which kind of plan `decide` has made. */
export type Route<Input extends RecoveryInput, Facts, Work, Memory> = Pick<
  Scenario<Input, Facts, Work, Memory>,
  RouteMember
>;

/** For a scenario whose kinds of plan have little in common. `choose` must return the route for that kind of `work`. */
export function chooseRoute<Input extends RecoveryInput, Facts, Work, Memory>(
  choose: (work: Work) => Route<Input, Facts, Work, Memory>,
): Required<Route<Input, Facts, Work, Memory>> {
  return {
    outline: (work, ...rest) => choose(work).outline?.(work, ...rest) ?? { routine: [] },
    dryRun: async (work, context) => choose(work).dryRun?.(work, context) ?? [],
    identify: (work, ...rest) => choose(work).identify?.(work, ...rest) ?? work,
    scopes: (work) => choose(work).scopes(work),
    listPlacedVolumes: (work) => choose(work).listPlacedVolumes?.(work) ?? [],
    memory: (work) => choose(work).memory(work),
    steps: (work, ...rest) => choose(work).steps(work, ...rest),
    verify: (work, ...rest) => choose(work).verify(work, ...rest),
    restoredFrom: (work, memory) => choose(work).restoredFrom?.(work, memory) ?? [],
    report: (work, ...rest) => choose(work).report?.(work, ...rest) ?? {},
  };
}
