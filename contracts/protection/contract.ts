/**
 * Whether each critical application can be restored within its RPO, and if not, why. An application is a namespace.
 * `doctor`, `backups`, `readiness`, metrics and notifications all show this one answer.
 */

/**
 * One cause, with every application that it affects. It is tracked per application, `cause` and `subject`, so those
 * stay the same while the problem lasts.
 */
export interface Finding {
  /** A stable code, such as `schedule-missing`. */
  readonly cause: string;
  /** The resource at fault, such as a Schedule, KMS key or CSI driver, but never one backup of many. May be empty. */
  readonly subject: string;
  /** Empty if the finding concerns the cluster itself, such as etcd, an overdue drill or a failed check. */
  readonly applications: readonly string[];
  /** The deepest known cause in one sentence, such as `Velero Schedule rekindle-default does not exist`. */
  readonly summary: string;
  /** The evidence and the affected PVCs, one fact per line. */
  readonly details: readonly string[];
  /** How to fix it. */
  readonly next: string;
  /** Carries out `next`. Absent if no single command does. */
  readonly command?: string;
  /** Whether it pages. */
  readonly urgent: boolean;
}

/**
 * - `protected`: it can be restored within its RPO, and nothing known threatens that.
 * - `at-risk`: it can be restored within its RPO now, but a finding says why that will end.
 * - `unprotected`: it cannot be restored within its RPO.
 * - `unknown`: the check could not tell. Its earlier findings stay open.
 */
export type ProtectionState = 'protected' | 'at-risk' | 'unprotected' | 'unknown';

/** Times are ISO 8601, and null if there is no such backup or copy. */
export interface ApplicationProtection {
  readonly name: string;
  readonly state: ProtectionState;
  /** Null if the inventory sets none. */
  readonly rpoSeconds: number | null;
  /** The time of the oldest data that a restore of the whole application would use. */
  readonly lastGoodBackupAt: string | null;
  readonly lastGoodBackupExpiresAt: string | null;
  /** The same for its off-site copies. */
  readonly lastGoodCopyAt: string | null;
  /** Absent unless the last restore test of each of its PVCs has started a pod on the data, and passed. */
  readonly lastTest?: MeasuredTest;
}

/** The oldest time, the longest duration and the largest data loss among an application's PVCs. */
export interface MeasuredTest {
  readonly at: string;
  /** From the creation of the volumes until the database answered. */
  readonly seconds: number;
  readonly dataLossSeconds: number;
}

export interface ClusterProtection {
  /** One for each critical namespace, in priority order. Each that is not `protected` is named by a finding. */
  readonly applications: readonly ApplicationProtection[];
  /** Urgent ones first. */
  readonly findings: readonly Finding[];
}

/** What one source found in one pass. It replaces that source's previous report. */
export interface FindingsReport {
  readonly cluster: string;
  /** Such as `readiness` or `policy/default`. A finding is open while any source reports it. */
  readonly source: string;
  readonly findings: readonly Finding[];
  /** The applications that this pass could not check, or `all`. Their earlier findings stay open. */
  readonly unchecked: readonly string[] | 'all';
}
