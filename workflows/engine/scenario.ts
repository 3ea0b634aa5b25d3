import type { OutcomeScope } from '../../activities/kubernetes/outcome/contract.ts';
import type { Slug } from '../../contracts/catalogue.ts';
import type { DrillRecord } from '../../contracts/recovery/drill.ts';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import type { Admitted, RecoveryInput, RunSettings } from '../../contracts/recovery/input.ts';
import type { Plan, PlanStep, RecoveryPoint, Verdict } from '../../contracts/recovery/plan.ts';
import type { TimelineEntry } from '../../contracts/recovery/progress.ts';
import type { Report } from '../../contracts/recovery/report.ts';
import type { Claim, Evidence } from '../../contracts/recovery/result.ts';
import type { Code, RefusalCode } from '../../errors/codes.ts';
import { type BucketOutage, noBucketOutage } from './bucket-outage.ts';

export interface ScenarioContext extends RecoveryIdentity {
  readonly settings: RunSettings;
  readonly bucketOutage: BucketOutage;
  /** Who started the recovery; null where nobody said. */
  readonly requestedBy: string | null;
  /** Input fields for a child recovery, so that four-eyes approval applies there to the same person. */
  requester?(): Pick<RecoveryInput, 'requestedBy' | 'requesterAccount'>;
  /** Whether another recovery started this one: what lies beyond this one's own part is looked at there. */
  readonly isPart: boolean;
  /** Whether a person holds the recovery: steps that start recoveries of their own hand it on. */
  paused(): boolean;
  /** Called before a step starts a recovery of its own, and at its end: in between people are asked here what is asked there. */
  partBegun(workflowId: string): void;
  partEnded(workflowId: string): void;
  /** Has a person approve what a step is going to do, where it was not known for the plan. Null once it is approved, else why it is not. */
  approvalOf(plan: Plan): Promise<{ readonly code: Code; readonly message: string } | null>;
  /** The plan as people read and approved it; null before there is one. */
  plan(): Plan | null;
  /** One line shown live under the running step, and in the timeline where none runs; never a secret. */
  report(detail: string): void;
  /** Puts into the report what only a drill has; the last word counts. `target`: what is acted on, where the input did not say it. */
  record(drill: DrillRecord, target?: string): void;
}

/** For a look that starts nothing, asks nobody, and is no recovery. */
export const onlyLooking: Pick<
  ScenarioContext,
  'requestedBy' | 'isPart' | 'paused' | 'partBegun' | 'partEnded' | 'approvalOf' | 'plan' | 'record' | 'bucketOutage'
> = {
  bucketOutage: noBucketOutage,
  requestedBy: null,
  isPart: false,
  paused: () => false,
  partBegun: () => {},
  partEnded: () => {},
  approvalOf: async () => ({ code: 'approval-rejected', message: 'nobody is asked here' }),
  plan: () => null,
  record: () => {},
};

/** What the report of a scenario has beyond that of the others. */
export interface ReportAddition extends Partial<Pick<Report, 'layers' | 'recoveryPoints'>> {
  /** What happened in the recoveries that it started. */
  readonly timeline?: readonly TimelineEntry[];
  /** What was lost in the end, where the plan could not know it. */
  readonly recoveryPoint?: RecoveryPoint;
}

/**
 * How an effect is taken back.
 *
 * - `revert`: makes the effect undone; dropped once a point of no return has begun.
 * - `put-back`: something that was suspended or held; always run, at success, cancel and abort alike.
 *
 * `run` must be safe when the step's effect never happened and when it was already taken back.
 */
export interface StepUndo {
  readonly kind: 'revert' | 'put-back';
  readonly title: string;
  /** Returns one line on the state it left; as `left` where the effect could not be taken back. */
  run(): Promise<string | { readonly left: string }>;
}

/** A step of execution: the plan's line plus how to do it. */
export interface Step extends Omit<PlanStep, 'undo' | 'pointOfNoReturn'> {
  readonly undo: StepUndo | null;
  readonly pointOfNoReturn?: string;
  /** Whether an operator may decide `skip` when the step is out of retries. */
  readonly skippable: boolean;
  /** Does the step; safe to run again from its start. Returns one line for the timeline. */
  run(): Promise<string>;
}

/** One check of the verification. A check that throws leaves its claim `unknown`. */
export interface Check {
  readonly claim: Claim;
  readonly target: string;
  run(): Promise<Evidence>;
}

/**
 * A scenario from facts to checks. The engine owns the lifecycle; the scenario owns the domain.
 *
 * What must hold: `assess` changes nothing; `decide` is pure; `steps` and `verify` are functions of their arguments alone, because
 * they are called again after continue-as-new with `work` and `memory` that went through JSON.
 */
export interface Scenario<Input extends RecoveryInput, Facts, Work, Memory> {
  readonly slug: Slug;
  /** Saves checkpoints, by which another run finishes it when Temporal's store is lost. For scenarios that must not stay half done. */
  readonly checkpointed?: true;
  /** What the recovery acts on, for people: `claim production/data-db-0`. */
  target(input: Input): string;
  /** The cluster that is acted on, whose lease is taken. Default: the one that the input names as `cluster`. */
  actsOn?(input: Input): string;
  assess(admitted: Admitted<Input>, context: ScenarioContext): Promise<Facts>;
  decide(admitted: Admitted<Input>, facts: Facts, now: number): Verdict<Work>;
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
  /** What steps learn while running (ids of created things); JSON only. */
  memory(work: Work): Memory;
  steps(work: Work, memory: Memory, context: ScenarioContext): readonly Step[];
  verify(work: Work, memory: Memory, context: ScenarioContext): readonly Check[];
  /**
   * The objects that must work for the run to end `recovered` or `nothing-to-do` (`outcome.ts`). `work` is null if there is nothing to do. Absent or
   * null where no application is at stake, as in a backup. Pure.
   */
  outcomeScope?(input: Input, facts: Facts, work: Work | null): OutcomeScope | null;
  /** Keys of the restore points that were read (`contracts/restore-point-key.ts`); asked once everything is proved. Pure. */
  restoredFrom?(work: Work, memory: Memory): readonly string[];
  /** Pure. `startedAt`: of the recovery, milliseconds since the epoch. */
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
