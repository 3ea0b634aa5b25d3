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
  /** Absent in runs of earlier releases. */
  readonly label?: string;
  readonly target: string;
  state: StepState;
  /** Milliseconds since the epoch, workflow time. */
  startedAt: number | null;
  endedAt: number | null;
  /** One line on what was found or done; never a secret. */
  detail: string;
}

export const timelineEvents = ['planned', 'approved', 'rejected', 'blocked', 'failed'] as const;

/** What an entry records, for programs. Other entries, and those of earlier releases, have only their text. */
export interface TimelineFacts {
  readonly event?: (typeof timelineEvents)[number];
  /** The plan that was proposed, approved or rejected. */
  readonly planHash?: string;
}

/** `actor` is set for an operator's action. */
export interface TimelineEntry extends TimelineFacts {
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

/** What an activity reports: one line, or the state of an activity that it calls directly. */
export type HeartbeatDetail =
  | string
  | {
      readonly activity: string;
      readonly attempt: number;
      readonly detail?: string;
      readonly lastError?: string | undefined;
    };

/** A child recovery as its parent records it. Times are milliseconds since the epoch. */
export interface ChildRun {
  readonly workflowId: string;
  /** The parent's step that started it. */
  readonly stepId: string | null;
  /** `running`, the status of its result, or `failed` if it ended without a result. */
  readonly status: string;
  readonly startedAt: number;
  readonly endedAt: number | null;
}

/** The optional fields come from the child itself. They are absent once it has ended, and if it does not answer. */
export interface ChildProgress extends ChildRun {
  readonly elapsedSeconds: number;
  /** Null if unknown, and after the end. */
  readonly etaSeconds: number | null;
  readonly phase?: Phase;
  readonly standstill?: Standstill;
  readonly currentStep?: string;
  /** What it is waiting for, one line each. */
  readonly waitingFor?: readonly string[];
  readonly children?: readonly ChildProgress[];
}

/** A child's times at `now`, from its parent's record alone. Pure. */
export function toChildProgress(run: ChildRun, now: number): ChildProgress {
  return { ...run, elapsedSeconds: Math.max(0, (run.endedAt ?? now) - run.startedAt) / 1000, etaSeconds: null };
}

/** The actor in the examples of the Temporal UI. A recovery refuses it. */
export const placeholderActor = 'YOUR_NAME';

const requestFields = ['requestedBy', 'reason', 'incident'] as const;
export type RequestField = (typeof requestFields)[number];

/** The result of the `progress` query, which `watch` and the API show. */
export interface Progress {
  readonly workflowId: string;
  readonly runId: string;
  readonly recoveryId: string;
  readonly slug: string;
  readonly cluster: string;
  readonly target: string;
  /** From the input. Absent if not given, and from workers of earlier releases. */
  readonly requestedBy?: string;
  readonly reason?: string;
  readonly incident?: string;
  readonly phase: Phase;
  readonly standstill: Standstill;
  readonly startedAt: number;
  readonly elapsedSeconds: number;
  /** Estimated remaining time. Null if unknown: without a plan, while blocked, far behind the plan, or with steps not planned yet. */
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
  /** Child recoveries in the order of their start; absent if there are none. */
  readonly children?: readonly ChildProgress[];
  readonly evidence: readonly Evidence[];
  readonly operatorRequest: OperatorRequest | null;
  readonly timeline: readonly TimelineEntry[];
  readonly result: RecoveryResult | null;
  /** For a finished run: what is wrong with its stored report, or with the way it was found. */
  readonly warnings?: readonly string[];
}

/** The request's fields that are set, from an input or a report. Pure. */
export function pickRequest(from: { readonly [Field in RequestField]?: string | null }): Pick<Progress, RequestField> {
  return Object.fromEntries(requestFields.flatMap((field) => (from[field] ? [[field, from[field]]] : [])));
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

const standstillWaits: Readonly<Record<NonNullable<Standstill>, string>> = {
  'awaiting-approval': 'approval of the plan',
  'needs-operator': "an operator's decision",
  'awaiting-scope': 'another recovery of the same resources to end',
  paused: 'an operator to resume the recovery',
};

/** What the recovery itself is waiting for, without the waits of its child recoveries. Pure. */
export function listOwnWaits({ workflowId, standstill, operatorRequest, waits = [] }: Progress): readonly string[] {
  const cause = standstill === 'needs-operator' && operatorRequest !== null ? `: ${operatorRequest.message}` : '';
  return [
    ...(standstill === null ? [] : [`${standstillWaits[standstill] ?? standstill}${cause}`]),
    ...waits.filter((wait) => wait.workflowId === workflowId).map(({ detail }) => detail),
  ];
}

/** The step, rollback or phase that a running recovery is in, also while it is blocked. Pure. */
export function getCurrentStep({ currentStep, operatorRequest, steps, phase }: Progress): string {
  const running = steps.find(({ state }) => state === 'running');
  return (
    currentStep ?? running?.title ?? operatorRequest?.title ?? (phase === 'awaiting-approval' ? 'Approval' : phase)
  );
}

/** Whether the running step has overrun its estimate by more than half, and by more than ten seconds. Pure. */
export function isBehindPlan({ lateSeconds = 0, steps, plan }: Progress): boolean {
  const running = steps.find(({ state }) => state === 'running');
  const expected = plan?.steps.find(({ id }) => id === running?.id)?.expectedSeconds ?? 0;
  return lateSeconds > Math.max(10, expected / 2);
}
