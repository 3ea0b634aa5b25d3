import type { SnapshotCandidate } from '../../../activities/aws/ec2/contract.ts';
import type { CopyStart, TestSubject, UntestedPvc } from '../../../activities/restore-tests/contract.ts';
import type { Judgement, Remarks } from '../../../contracts/recovery/result.ts';

/** One pod of production, and the data that its copy gets. */
export interface PlannedCopy {
  readonly subject: TestSubject;
  /** One for each volume of the subject. */
  readonly snapshots: readonly Pick<SnapshotCandidate, 'snapshotId' | 'sizeGiB' | 'encrypted' | 'kmsKeyId'>[];
  /** ISO 8601: the start of its Velero backup, or else of its first snapshot. */
  readonly dataFrom: string;
  /** The start of its last snapshot. */
  readonly dataUntil: string;
}

export interface TestFacts {
  readonly missingPermissions: readonly string[];
  readonly veleroNamespace: string;
  readonly copies: readonly PlannedCopy[];
  readonly untested: readonly UntestedPvc[];
  readonly warnings: readonly string[];
  /** The oldest snapshot time from which every copy could be tested, if `asOf` is before it. */
  readonly earliestAt: string | null;
}

export interface TestPlanData extends Pick<TestFacts, 'veleroNamespace' | 'copies' | 'untested'> {
  readonly cluster: string;
  readonly namespace: string;
  readonly keepSeconds: number | null;
  /** A test of older data says nothing about the PVC's protection now. */
  readonly isOfNewest: boolean;
}

export interface CopyState {
  start?: CopyStart;
  /** From the beginning of the first step until it answered. */
  seconds?: number;
  /** By PVC. The PVCs of a database share its result. */
  results?: Record<string, Judgement & Pick<Remarks, 'notes'>>;
  /** The counts for the restore point. */
  counts?: { readonly name: string; readonly figures: Readonly<Record<string, number>> }[];
}

export interface TestStepState {
  /** Milliseconds since the epoch. */
  beganAt?: number;
  /** In the order of the plan's copies. */
  readonly copies: CopyState[];
  /** ISO 8601. Once it is set, the expiry workflow deletes the copies instead of this run. */
  keptUntil?: string;
  readonly notes: string[];
}
