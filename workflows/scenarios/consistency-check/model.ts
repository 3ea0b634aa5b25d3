import type {
  CheckAnswer,
  FoundBaseline,
  LocatedCheck,
  LocatedChecks,
} from '../../../activities/databases/contract.ts';
import type { Judgement } from '../../../contracts/recovery/result.ts';
import type { BaselineSearch } from '../../shared/database-checks/baselines.ts';
import type { Measure } from '../../shared/database-checks/compare.ts';

/** The input of `decide`. */
export interface CheckFacts {
  readonly located: LocatedChecks;
  /** Null unless `baseline` is `compare`. */
  readonly found: FoundBaseline | null;
  /** In the scan that a recovery has started: the baseline of the restored data. */
  readonly restored?: BaselineSearch;
}

export interface CheckPlanData {
  readonly cluster: string;
  readonly namespace: string | null;
  readonly region: string;
  readonly artefactBucket: string;
  readonly checks: readonly LocatedCheck[];
  readonly unchecked: LocatedChecks['unchecked'];
  readonly measure: Measure;
  readonly record: boolean;
  readonly acceptLoss?: true;
  readonly afterRestore?: true;
  readonly restored?: BaselineSearch;
}

export interface CheckStepState {
  /** By step id; null if the check could not run. */
  answers: Record<string, CheckAnswer | null>;
  /** The URI of the recorded baseline. */
  baseline: string | null;
  /** By step id: the result against the previous baseline, when a new one is recorded. */
  recorded?: Record<string, Judgement>;
}
