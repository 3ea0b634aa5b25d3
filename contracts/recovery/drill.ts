import type { Evidence } from './result.ts';

/** One isolation or clean-up check of a drill. */
export interface DrillFinding extends Pick<Evidence, 'outcome' | 'detail'> {
  /** The name of the check. */
  readonly question: string;
}

/** The duration of one step. */
export interface DrillPhase {
  readonly id: string;
  readonly title: string;
  readonly seconds: number;
}

/** A problem to fix before the next drill. */
export interface DrillProblem {
  /** Stable across drills of the same two clusters. */
  readonly id: string;
  readonly severity: 'high' | 'medium' | 'low';
  /** The first contact of the source cluster; null if the inventory has none. */
  readonly owner: string | null;
  readonly code: string;
  readonly target: string;
  readonly message: string;
  readonly next: string;
  /** Start of the first of the consecutive drills that found it, ISO 8601. */
  readonly openSince: string;
}

/** An earlier drill of the same two clusters, read from its stored report. */
export interface EarlierDrill {
  readonly recoveryId: string;
  readonly startedAt: string;
  /** The result status; `failed` if it ended without a result. */
  readonly status: string;
  readonly recoveryTimeSeconds: number | null;
  readonly recoveryPointSeconds: number | null;
  readonly phases: readonly DrillPhase[];
  readonly problems: readonly Pick<DrillProblem, 'id' | 'openSince'>[];
}

/** A drill's measurements in seconds; null if it ended before they were taken. */
export interface DrillMeasures {
  /** The time of the simulated disaster, ISO 8601. Both measures are relative to it. */
  readonly declaredAt: string | null;
  /** From the simulated disaster to the end of the data checks. */
  readonly recoveryTimeSeconds: number | null;
  /** From the newest restored row, or else from the start of the backup, to the simulated disaster. */
  readonly recoveryPointSeconds: number | null;
  readonly recoveryPointBasis: string | null;
}

/** The drill-specific part of a report. */
export interface DrillReport extends DrillMeasures {
  /** The cluster whose loss was simulated. `cluster` is the one that the drill ran in. */
  readonly source: string;
  readonly cluster: string;
  readonly backup: string | null;
  readonly isolation: readonly DrillFinding[];
  /** Empty if nothing was created. */
  readonly cleanup: readonly DrillFinding[];
  readonly phases: readonly DrillPhase[];
  /** Newest first. */
  readonly previous: readonly EarlierDrill[];
  readonly problems: readonly DrillProblem[];
}

/** The part that the scenario records. Phases and problems come from the journal. */
export type DrillRecord = Omit<DrillReport, 'phases' | 'problems'>;
