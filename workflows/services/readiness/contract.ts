/** Whether a cluster could be recovered now: what is asked, and what is answered. Nothing here is a recovery. */
import type { RunbookStanding } from '../../../contracts/runbook.ts';

/** How long a proof counts: a quarter, and as long as a drill may be put off. */
export const provedForDays = 100;

export interface ReadinessInput {
  readonly cluster: string;
  /** Recoveries that ended well, as Temporal lists them; null: nobody has asked for them. */
  readonly proofs: readonly Proof[] | null;
}

/** A recovery of this very thing, whole, that ended as `recovered`. */
export interface Proof {
  readonly kind: Exclude<TargetKind, 'etcd'>;
  /** `shop`, `shop/data` */
  readonly name: string;
  /** ISO 8601 */
  readonly at: string;
}

export const targetKinds = ['etcd', 'namespace', 'claim'] as const;
export type TargetKind = (typeof targetKinds)[number];

/**
 * - `ready`      everything can be recovered now, from something young enough, and that was proved lately
 * - `partly`     everything can be recovered, but something is late, unproved, or recoverable only with problems
 * - `not-ready`  something cannot be recovered, or could not be asked
 */
export type Readiness = 'ready' | 'partly' | 'not-ready';

/** Exit codes of `rekindle readiness`; 1 is a failure of the tool. Written from the worst to the best. */
export const readinessExitCodes = { 'not-ready': 2, partly: 3, ready: 0 } as const satisfies Record<Readiness, number>;

/** Smaller is worse. */
export function rankOf(readiness: Readiness): number {
  return Object.keys(readinessExitCodes).indexOf(readiness);
}

/** That of the whole by that of its parts: nothing that was judged is nothing that is ready. Pure. */
export function worst(all: readonly Readiness[]): Readiness {
  return all.toSorted((one, other) => rankOf(one) - rankOf(other))[0] ?? 'not-ready';
}

/** `partly`: yes, but for something that is named. `unknown`: nobody answered, which is never taken for a yes. */
export type Outcome = 'yes' | 'partly' | 'no' | 'unknown';

export const questions = ['recoverable', 'fresh', 'proved'] as const;
export type Question = (typeof questions)[number];

export interface JudgedTarget {
  readonly kind: TargetKind;
  /** Empty for etcd. */
  readonly name: string;
  readonly readiness: Readiness;
  /** Whether a plan can be made for its recovery. */
  readonly recoverable: Outcome;
  /** Whether what it would come back from is as young as its schedule and the target of the cluster want; null: judged with its namespace. */
  readonly fresh: Outcome | null;
  /** Whether that was shown within the last quarter; null: judged with its namespace. */
  readonly proved: Outcome | null;
  /** Name of the backup, or key of the snapshot. */
  readonly source: string | null;
  readonly ageSeconds: number | null;
  /** ISO 8601 */
  readonly provedAt: string | null;
}

/** Why points are missing: one for all that share it. */
export interface Reason {
  readonly readiness: Exclude<Readiness, 'ready'>;
  readonly question: Question;
  readonly detail: string;
  /** What a person does about it. */
  readonly next: string;
  /** `namespace shop`, at most 20; `count` is of all. */
  readonly targets: readonly string[];
  readonly count: number;
}

export interface ReadinessPart {
  readonly kind: TargetKind;
  /** Points of 100 that it gives, and that it could give. */
  readonly score: number;
  readonly possible: number;
  readonly ready: number;
  readonly count: number;
}

export interface ClusterReadiness {
  readonly version: 1;
  readonly cluster: string;
  /** When it was looked at, ISO 8601. */
  readonly madeAt: string;
  readonly readiness: Readiness;
  /** 0 to 100, rounded down: 100 means that nothing is missing. */
  readonly score: number;
  readonly parts: readonly ReadinessPart[];
  /** What is not judged, with the reason. */
  readonly excluded: readonly string[];
  /** The worst first. */
  readonly reasons: readonly Reason[];
  readonly reasonsOmitted: number;
  /** The worst first. */
  readonly targets: readonly JudgedTarget[];
  readonly targetsOmitted: number;
  /** It takes no points away. Absent in answers of earlier versions. */
  readonly runbook?: RunbookStanding;
}

export const workflowType = 'clusterReadiness';

/** One look at a cluster at a time: whoever asks meanwhile gets the same answer. */
export function workflowId({ cluster }: Pick<ReadinessInput, 'cluster'>): string {
  return `readiness/${cluster}`;
}
