import type { ActorProof } from './actor-proof.ts';
import type { Plan } from './plan.ts';
import type { Evidence, RecoveryResult } from './result.ts';

export type Phase =
  | 'admitting'
  | 'assessing'
  | 'awaiting-approval'
  | 'executing'
  | 'verifying'
  | 'undoing'
  | 'reporting'
  | 'done';

/** What a blocked recovery is waiting for; null while it runs. */
export type Standstill = 'paused' | 'needs-operator' | 'awaiting-approval' | 'awaiting-scope' | null;

export type StepState = 'pending' | 'running' | 'done' | 'skipped' | 'failed' | 'undone' | 'left';

export interface StepProgress {
  readonly id: string;
  readonly title: string;
  readonly target: string;
  state: StepState;
  /** Milliseconds since the epoch, workflow time. */
  startedAt: number | null;
  endedAt: number | null;
  /** One line on what was found or done; never a secret. */
  detail: string;
}

/** `actor` is set for an operator's action. */
export interface TimelineEntry {
  readonly at: number;
  readonly what: string;
  readonly actor: string | null;
  /** Whether the actor was authenticated. Absent without an actor, and in runs of earlier releases. */
  readonly actorProof?: ActorProof;
}

/** A step that has exhausted its retries. The `decide` Update resolves it. */
export interface OperatorRequest {
  readonly stepId: string;
  readonly title: string;
  readonly code: string;
  readonly message: string;
  readonly next: string;
  readonly since: number;
  readonly allowed: readonly Decision[];
}

export type Decision = 'retry' | 'skip' | 'abort';

/** Something that a running recovery, or one of its child recoveries, is waiting for. */
export interface Wait {
  /** The recovery that is waiting. */
  readonly workflowId: string;
  /** The step, rollback or phase that it is in. */
  readonly step: string;
  /** One line for an operator. It includes the attempt and the last error. */
  readonly detail: string;
  /** The pending activity; absent while the workflow waits between two activities. */
  readonly activity?: string;
  readonly state?: 'running' | 'retrying' | 'no-worker';
  readonly attempt?: number;
  readonly lastError?: string;
}

/** The result of the `progress` query, which `watch` and the API show. */
export interface Progress {
  readonly workflowId: string;
  readonly runId: string;
  readonly recoveryId: string;
  readonly slug: string;
  readonly cluster: string;
  readonly target: string;
  readonly phase: Phase;
  readonly standstill: Standstill;
  readonly startedAt: number;
  readonly elapsedSeconds: number;
  /** Estimated remaining time; null before there is a plan and while the recovery waits for an operator. */
  readonly etaSeconds: number | null;
  /** How far the running step exceeds its estimate. Absent from workers of earlier releases. */
  readonly lateSeconds?: number;
  readonly plan: Plan | null;
  /** How often each plan was proposed, by hash; absent from workers of release 0.1.0. */
  readonly planRounds?: Readonly<Record<string, number>>;
  /** The step, rollback or phase that the recovery is in; absent from workers of release 0.1.0. */
  readonly currentStep?: string;
  /** The client adds pending activities and child recoveries, which the workflow cannot see. Absent or empty if there is no wait. */
  readonly waits?: readonly Wait[];
  readonly steps: readonly StepProgress[];
  readonly evidence: readonly Evidence[];
  readonly operatorRequest: OperatorRequest | null;
  readonly timeline: readonly TimelineEntry[];
  readonly result: RecoveryResult | null;
  /** For a finished run: what is wrong with its stored report, or with the way it was found. */
  readonly warnings?: readonly string[];
}

/** One line, which names the recovery if it is a child of the one that is shown. Pure. */
export function describeWait({ workflowId, step, detail }: Wait, shownWorkflowId: string): string {
  return workflowId === shownWorkflowId ? detail : `${workflowId}: ${step}: ${detail}`;
}

/** One line for each wait, unless a running step shows them as its detail. Pure. */
export function listWaitsOutsideSteps({ steps, waits = [] }: Progress): readonly string[] {
  if (steps.some(({ state }) => state === 'running')) return [];
  return waits.map(({ step, detail }) => `${step}: ${detail}`);
}
