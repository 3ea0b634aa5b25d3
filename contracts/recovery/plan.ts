import type { NothingToDoCode, RefusalCode } from '../../errors/codes.ts';
import type { Initialization } from '../ebs-timing.ts';
import type { InputChanges, NextAction } from './advice.ts';
import type { Outline } from './outline.ts';

/** The kind of change that a step makes. `read` changes nothing. */
export type Effect = 'read' | 'create' | 'change' | 'delete';

/** One line of a plan, as an operator reads and approves it. Data only: it is stored in the report. Its text is not hashed. */
export interface PlanStep {
  /** Stable, kebab-case and unique in the plan. Decisions and the crash matrix refer to it. */
  readonly id: string;
  /** Says exactly what the step does, for the details and the report. */
  readonly title: string;
  /** A short name for lists of steps. Absent in plans of earlier releases, which `readSteps` completes. */
  readonly label?: string;
  /** The affected resource: `PVC production/data-db-0`. */
  readonly target: string;
  readonly effect: Effect;
  /** The title of the rollback; null if there is none. */
  readonly undo: string | null;
  readonly expectedSeconds: number;
  /** The estimate that a measured `expectedSeconds` has replaced. */
  readonly defaultSeconds?: number;
  /** Steps with the same value take about the same time in every scenario. */
  readonly timedAs?: 'create-volumes' | 'start-pods';
  /** Why earlier steps are not rolled back once this step has begun; null for every other step. */
  readonly pointOfNoReturn: string | null;
  /** It starts together with the previous step. */
  readonly concurrent?: true;
  /** If a step with the effect `delete` lacks it, a brief plan shows its title. */
  readonly deletes?: Deletion;
  /** Its rollback recreates what it deletes. Other rollbacks only tidy up, as when they remove the taint that force-deleted the pods. */
  readonly undoRecreates?: true;
  /** Its title has the number of a wave. A summary counts all steps with its label as one action. */
  readonly isOfWave?: true;
  /** It starts child recoveries whose plans are not part of this plan. */
  readonly startsUnplannedChildren?: true;
  /** Decides the downtime of the whole plan. Without such a step, the affected workloads are down until the plan ends. */
  readonly downtime?: { readonly of: string } | { readonly none: string; readonly beforeEstimate?: string };
}

/** What a step deletes. */
export interface Deletion {
  /** Null if nothing is lost. */
  readonly what: string | null;
  /** A summary begins with the highest. */
  readonly severity: number;
}

export const deletions = {
  instances: { what: 'the instances', severity: 4 },
  podsOfDeadNodes: { what: 'the pods of the dead nodes', severity: 2 },
  podsOfZone: { what: "the zone's pods, despite PodDisruptionBudgets", severity: 1 },
  /** PV or PVC objects that are recreated, while their volumes are kept. */
  bindings: { what: null, severity: 0 },
} as const satisfies Readonly<Record<string, Deletion>>;

/** The id without its number. */
export function getStepKind({ id }: Pick<PlanStep, 'id'>): string {
  return id.replace(/-\d+$/, '');
}

/** The steps in the groups that start together. Each group waits for the previous one. */
export function groupConcurrent<Step extends Pick<PlanStep, 'concurrent'>>(
  steps: readonly Step[],
): [Step, ...Step[]][] {
  const groups: [Step, ...Step[]][] = [];
  for (const step of steps) {
    const last = groups.at(-1);
    if (step.concurrent && last !== undefined) last.push(step);
    else groups.push([step]);
  }
  return groups;
}

/** The duration of the steps, in which concurrent ones count once. */
export function sumSeconds(steps: readonly Pick<PlanStep, 'concurrent' | 'expectedSeconds'>[]): number {
  return groupConcurrent(steps).reduce((sum, group) => sum + Math.max(...group.map((step) => step.expectedSeconds)), 0);
}

/** A condition that should hold before execution. An unmet one is shown with the plan; a `blocking` one refuses the execution. */
export interface Precondition {
  /** What should hold. */
  readonly name: string;
  /** What is wrong if it does not. */
  readonly problem: string;
  readonly blocking: boolean;
  readonly met: boolean;
  readonly detail: string;
  /** What an operator does if it is not met. A plan has it only for unmet preconditions, and not if release 0.1.0 made the plan. */
  readonly fix?: string;
}

/** A plan has `problem` only for an unmet precondition, and not if release 0.4.0 or an earlier one made the plan. */
export type PlannedPrecondition = Omit<Precondition, 'problem'> & Partial<Pick<Precondition, 'problem'>>;

/** The names of the preconditions that concern the age of the data to restore. */
export const dataPreconditions = {
  withinRpo: 'data loss is within the RPO target',
  newest: 'no newer snapshot was skipped',
} as const;

/** What holds, or what is wrong, with the detail. Pure. */
export function describePrecondition({ name, problem = `not met: ${name}`, met, detail }: PlannedPrecondition): string {
  return `${met ? name : problem}: ${detail}`;
}

/** The same, followed by the fix if the precondition is not met. Pure. */
export function explainPrecondition(precondition: PlannedPrecondition): string {
  return describePrecondition({ ...precondition, detail: addFix(precondition) });
}

/** The detail, followed by the fix if the precondition is not met. Pure. */
export function addFix({ met, detail, fix }: PlannedPrecondition): string {
  return met || fix === undefined || detail.includes(fix) ? detail : `${detail.replace(/\.$/, '')}. ${fix}`;
}

/** The distinct fixes of these preconditions; undefined if they have none. Pure. */
export function joinFixes(unmet: readonly PlannedPrecondition[]): string | undefined {
  return [...new Set(unmet.flatMap(({ fix }) => fix ?? []))].join(' ') || undefined;
}

/** The data loss that the plan accepts. If it is unknown, `seconds` is null and `basis` says why. */
export interface RecoveryPoint {
  readonly seconds: number | null;
  readonly basis: string;
  /** The changes that the recovery discards, as a bounded list. Not hashed, because it grows while the plan waits. */
  readonly losses?: readonly string[];
  /** The plan discards nothing. The value is what would be lost if the cluster failed now. */
  readonly ifLostNow?: true;
}

/** Something that a step deletes or cannot roll back. `target` is empty if `action` names it. */
export interface Consequence {
  readonly action: string;
  readonly target: string;
}

/** What the plan of a child recovery adds to its parent's summary. */
export interface ChildPlan {
  readonly workflowId: string;
  readonly problem: string;
  readonly deletions: readonly Consequence[];
  readonly irreversible: readonly Consequence[];
  /** The names of the work that the child itself plans later. */
  readonly unplanned: readonly string[];
}

/** A step whose child recoveries are planned only when it starts. */
export interface UnplannedStep {
  readonly stepId: string;
  /** What it recovers: `nodes`. */
  readonly name: string;
}

/** What `decide` contributes to the plan; the engine adds steps, durations and the hash. */
export interface PlanDraft {
  readonly summary: string;
  /** The resources that the summary counts. */
  readonly items?: readonly string[];
  /** What is broken. Default: the verdict's reason. */
  readonly problem?: string;
  /** The child recoveries that are already planned. */
  readonly children?: readonly ChildPlan[];
  readonly unplanned?: readonly UnplannedStep[];
  readonly recoveryPoint: RecoveryPoint;
  /** Absent if no EBS volume is known to come from a snapshot. */
  readonly initialization?: Initialization;
  readonly preconditions: readonly Precondition[];
  /** What the approver must know, such as what is deleted or not restored. */
  readonly warnings: readonly string[];
  /** Why approval is required regardless of the policy; absent if the policy decides. */
  readonly approvalBecause?: string;
  /** Each step asks for its own approval before it changes anything, so the plan as a whole needs none. */
  readonly approvedByStep?: true;
}

export interface Plan extends Omit<PlanDraft, 'preconditions'> {
  readonly preconditions: readonly PlannedPrecondition[];
  readonly outline?: Outline;
  /** With an outline: the kinds of step that delete something, including those of child recoveries. */
  readonly deletingSteps?: readonly string[];
  /** With an outline: what those steps delete. Null if one of them does not say. */
  readonly deleted?: readonly Deletion[] | null;
  /** The indexes of the warnings that describe nothing unusual. Only the details show them. */
  readonly routineWarnings?: readonly number[];
  /** The indexes of the recovery point's `losses` that the outline sums up. */
  readonly routineLosses?: readonly number[];
  /** Hex SHA-256 of the data that decides what will be done, without display text. Equal hashes mean the same effects on the same targets. */
  readonly hash: string;
  /** The scenario that created the plan, which may be a child of the recovery that shows it. Absent in plans of earlier releases. */
  readonly scenario?: string;
  readonly steps: readonly PlanStep[];
  /** The sum of the steps' expected durations. */
  readonly recoveryTimeSeconds: number;
  /** The part of that time in which the application is stopped. Absent unless data is copied while it still runs. */
  readonly downtimeSeconds?: number;
  /** Whether earlier runs in this cluster have measured these estimates. Absent if they were not consulted. */
  readonly estimateBasis?: 'measured' | 'guess';
  /** What these estimates assume. */
  readonly assumptions?: readonly string[];
}

/**
 * The result of a scenario's pure `decide`. `work` is the data that the steps need; `Scenario.identify` selects what
 * is hashed. `refuse` needs an operator's attention. `nothing-to-do` is only for a complete assessment that found
 * nothing wrong.
 */
export type Verdict<Work> =
  | { readonly kind: 'proceed'; readonly reason: string; readonly work: Work; readonly draft: PlanDraft }
  | {
      readonly kind: 'refuse';
      readonly code: RefusalCode;
      readonly message: string;
      /** Advice for this state; absent if the code's general advice applies. */
      readonly next?: string;
      /** Inputs that may be accepted instead. The engine plans each, and advises those that work. Default: those of the code. */
      readonly alternatives?: readonly InputChanges[];
      readonly nextActions?: readonly NextAction[];
      readonly notes?: readonly string[];
    }
  | {
      readonly kind: 'nothing-to-do';
      readonly code: NothingToDoCode;
      readonly message: string;
      readonly nextActions?: readonly NextAction[];
      readonly notes?: readonly string[];
    };
