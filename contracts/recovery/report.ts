import type { ActorProof } from './actor-proof.ts';
import type { DrillReport } from './drill.ts';
import type { Plan } from './plan.ts';
import type { StepProgress, TimelineEntry } from './progress.ts';
import type { Evidence, Problem, RecoveryResult } from './result.ts';

export interface ReportHead {
  readonly slug: string;
  readonly cluster: string;
  readonly workflowId: string;
  readonly runId: string;
  readonly recoveryId: string;
  readonly requestedBy: string | null;
  /** Who vouches for the requester; absent where nobody is named, and in older reports. */
  readonly requesterProof?: ActorProof;
  readonly reason: string | null;
  readonly incident: string | null;
  readonly dryRun: boolean;
  readonly contacts: readonly string[];
}

/** Measured and promised times, seconds; null where it never came to that. */
export interface ReportTimes {
  readonly recoveryTimeSeconds: number | null;
  readonly recoveryTimePredictedSeconds: number | null;
  readonly recoveryTimeTargetSeconds: number | null;
  readonly recoveryPointSeconds: number | null;
  readonly recoveryPointBasis: string | null;
  readonly recoveryPointTargetSeconds: number | null;
}

/** What one layer of a cluster took, where a recovery brings back several. */
export interface ReportLayer {
  readonly layer: string;
  /** `well`: nothing of it was lost. `open`: it was not brought back, or nobody came to it. */
  readonly outcome: 'well' | 'recovered' | 'partial' | 'open';
  /** Seconds from the start of the whole to the proof of this layer; null where there is none, or nothing was lost. */
  readonly recoveryTimeSeconds: number | null;
  /** Seconds from its own start to its proof. */
  readonly ownSeconds: number | null;
  readonly recoveries: readonly ReportPart[];
}

/** A recovery that another one started; it has a report of its own. */
export interface ReportPart {
  readonly workflowId: string;
  readonly status: string;
  readonly recoveryTimeSeconds: number | null;
}

/** How far back the data of something lies that came back. */
export interface ReportPoint {
  readonly of: 'control plane' | 'claim' | 'namespace';
  /** `shop/data-db-0` for a claim. */
  readonly name: string;
  /** Null: not known, or it did not come back; `basis` says which. */
  readonly seconds: number | null;
  readonly basis: string;
}

/** The record of one recovery: what an auditor and a post-mortem need. JSON; version grows with incompatible changes. */
export interface Report extends ReportHead {
  readonly version: 1;
  readonly target: string;
  readonly startedAt: string;
  readonly endedAt: string | null;
  readonly result: RecoveryResult | null;
  readonly times: ReportTimes;
  readonly plan: Plan | null;
  readonly steps: readonly StepProgress[];
  readonly evidence: readonly Evidence[];
  readonly decisions: readonly TimelineEntry[];
  readonly timeline: readonly TimelineEntry[];
  readonly problems: readonly Problem[];
  readonly undone: readonly string[];
  readonly left: readonly string[];
  /** Of a recovery of several layers, from the ground up. */
  readonly layers?: readonly ReportLayer[];
  /** Of the same: by claim and by namespace. */
  readonly recoveryPoints?: readonly ReportPoint[];
  /** Keys of the restore points that were restored and verified. */
  readonly restoredFrom?: readonly string[];
  /** Of drills alone. */
  readonly drill?: DrillReport;
}

/** What a recovery reports to the one that started it, beside its result: enough for one report of the whole. Milliseconds since the epoch. */
export interface PartReport {
  readonly startedAt: number;
  /** Null: it never came to its verification. */
  readonly verifiedAt: number | null;
  /** What the plan lost; null without a plan. */
  readonly recoveryPoint: { readonly seconds: number | null; readonly basis: string } | null;
  readonly timeline: readonly TimelineEntry[];
}

export type PartResult = RecoveryResult & { readonly report?: PartReport };

/** It becomes an event in the history of the other one, so it is bounded: the latest entries, and the beginning of each. */
const mostEntries = 100;
const longestEntry = 400;

/** Pure. */
export function partReport({
  startedAt,
  verifiedAt,
  plan,
  timeline,
}: Omit<PartReport, 'recoveryPoint'> & { readonly plan: Plan | null }): PartReport {
  const { seconds, basis } = plan?.recoveryPoint ?? {};
  return {
    startedAt,
    verifiedAt,
    recoveryPoint: seconds === undefined || basis === undefined ? null : { seconds, basis },
    timeline: timeline.slice(-mostEntries).map((entry) => ({ ...entry, what: entry.what.slice(0, longestEntry) })),
  };
}
