import type { ActorProof } from './actor-proof.ts';
import type { DrillReport } from './drill.ts';
import type { Plan } from './plan.ts';
import type { ChildRun, StepProgress, TimelineEntry } from './progress.ts';
import type { Evidence, Problem, RecoveryResult } from './result.ts';

export interface ReportHead {
  readonly slug: string;
  readonly cluster: string;
  readonly workflowId: string;
  readonly runId: string;
  readonly recoveryId: string;
  /** Only for a child recovery. Absent in older reports. */
  readonly parentWorkflowId?: string;
  readonly requestedBy: string | null;
  /** Whether the requester was authenticated. Absent without a requester, and in older reports. */
  readonly requesterProof?: ActorProof;
  readonly reason: string | null;
  readonly incident: string | null;
  readonly dryRun: boolean;
  readonly contacts: readonly string[];
}

/** Measured times and targets in seconds; null if not measured or not set. */
export interface ReportTimes {
  readonly recoveryTimeSeconds: number | null;
  readonly recoveryTimePredictedSeconds: number | null;
  readonly recoveryTimeTargetSeconds: number | null;
  readonly recoveryPointSeconds: number | null;
  readonly recoveryPointBasis: string | null;
  readonly recoveryPointTargetSeconds: number | null;
}

/** One layer of a cluster recovery. */
export interface ReportLayer {
  readonly layer: string;
  /** `well`: nothing was lost. `open`: it was not recovered or not reached. */
  readonly outcome: 'well' | 'recovered' | 'partial' | 'open';
  /**
   * From the start of the cluster recovery to this layer's verification; null if it was not verified or nothing was
   * lost.
   */
  readonly recoveryTimeSeconds: number | null;
  /** From the layer's own start to its verification. */
  readonly ownSeconds: number | null;
  readonly recoveries: readonly ReportPart[];
}

/** A child recovery, which has its own report. */
export interface ReportPart {
  readonly workflowId: string;
  readonly status: string;
  readonly recoveryTimeSeconds: number | null;
}

/** The data loss of one recovered resource. */
export interface ReportPoint {
  readonly of: 'control plane' | 'claim' | 'namespace';
  /** `shop/data-db-0` for a PVC. */
  readonly name: string;
  /** Null if unknown or not recovered; `basis` says which. */
  readonly seconds: number | null;
  readonly basis: string;
}

/** A PVC that got another volume, and what that left behind. `rekindle cleanup` touches nothing else. */
export interface ReplacedVolume {
  readonly namespace: string;
  readonly pvc: string;
  /** The EBS ID or CSI handle of the new volume. */
  readonly volumeId: string;
  /** Absent if the PVC had no volume, or if it was deleted. */
  readonly oldVolumeId?: string;
  /** The EBS snapshots that the recovery took or copied. */
  readonly snapshotIds: readonly string[];
}

/** The record of one recovery, for audits and post-mortems. `version` increases with incompatible changes. */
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
  /** Only for a cluster recovery, bottom layer first. */
  readonly layers?: readonly ReportLayer[];
  /** Only for a cluster recovery: per PVC and per namespace. */
  readonly recoveryPoints?: readonly ReportPoint[];
  /** The child recoveries that this run started. Absent if there were none, and in older reports. */
  readonly children?: readonly ChildRun[];
  /** Keys of the restore points that were restored and verified. */
  readonly restoredFrom?: readonly string[];
  readonly replacedVolumes?: readonly ReplacedVolume[];
  /** After a takeover: the recovery id on the changed resources. */
  readonly effectsOf?: string;
  /** Only for a drill. */
  readonly drill?: DrillReport;
}

/** What a child recovery returns for its parent's report. Times are milliseconds since the epoch. */
export interface PartReport {
  readonly startedAt: number;
  /** Null if it ended before verification. */
  readonly verifiedAt: number | null;
  /** The plan's data loss; null without a plan. */
  readonly recoveryPoint: { readonly seconds: number | null; readonly basis: string } | null;
  readonly timeline: readonly TimelineEntry[];
}

export type PartResult = RecoveryResult & { readonly report?: PartReport };

/** The child's report becomes an event in the parent's history, so only the latest entries are kept, truncated. */
const mostEntries = 100;
const longestEntry = 400;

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
