import type { Evidence } from './result.ts';

/** One question about the place where a drill happens, or about what it left there. */
export interface DrillFinding extends Pick<Evidence, 'outcome' | 'detail'> {
  /** `production is out of reach`; the same in every drill. */
  readonly question: string;
}

/** A part of the recovery time, by the step that took it. */
export interface DrillPhase {
  readonly id: string;
  readonly title: string;
  readonly seconds: number;
}

/** Something that a drill found and that somebody has to settle before the next one. */
export interface DrillProblem {
  /** The same for the same problem in every drill of these two clusters. */
  readonly id: string;
  readonly severity: 'high' | 'medium' | 'low';
  /** First contact of the cluster that was rehearsed; null: the inventory has none. */
  readonly owner: string | null;
  readonly code: string;
  readonly target: string;
  readonly message: string;
  readonly next: string;
  /** Start of the first drill of an unbroken row that found it, ISO 8601. */
  readonly openSince: string;
}

/** What a drill is compared with: an earlier one of the same two clusters, by its stored report. */
export interface EarlierDrill {
  readonly recoveryId: string;
  readonly startedAt: string;
  /** Status of its result; `failed` where it broke off. */
  readonly status: string;
  readonly recoveryTimeSeconds: number | null;
  readonly recoveryPointSeconds: number | null;
  readonly phases: readonly DrillPhase[];
  readonly problems: readonly Pick<DrillProblem, 'id' | 'openSince'>[];
}

/** What a drill has measured. Times are seconds; null where it never came to that. */
export interface DrillMeasures {
  /** Moment of the assumed disaster, ISO 8601: both times count from it. */
  readonly declaredAt: string | null;
  /** From the assumed disaster to the last answer about the data. */
  readonly recoveryTimeSeconds: number | null;
  /** From the newest row that came back to the assumed disaster; where no row is known, from the start of the backup. */
  readonly recoveryPointSeconds: number | null;
  readonly recoveryPointBasis: string | null;
}

/** The part of a report that only drills have. */
export interface DrillReport extends DrillMeasures {
  /** The cluster whose loss was rehearsed, and the one that it was rehearsed in. */
  readonly source: string;
  readonly cluster: string;
  readonly backup: string | null;
  readonly isolation: readonly DrillFinding[];
  /** Empty where nothing was made. */
  readonly cleanup: readonly DrillFinding[];
  readonly phases: readonly DrillPhase[];
  /** The newest first. */
  readonly previous: readonly EarlierDrill[];
  readonly problems: readonly DrillProblem[];
}

/** What the scenario knows by itself; phases and problems are read from the journal. */
export type DrillRecord = Omit<DrillReport, 'phases' | 'problems'>;
