import type {
  FoundStoredBackup,
  NeutralisedObject,
  PendingRestore,
  StoredSurvey,
  TargetFacts,
} from '../../activities/backup-stores/contract.ts';
import type { BackupStoreFacts, VeleroSettings } from '../../activities/inventory/contract.ts';
import type { SharingPlan } from '../../activities/snapshot-sharing/contract.ts';
import type { EarlierDrill } from '../../contracts/recovery/drill.ts';
import type { ClaimDataFacts } from '../namespace-restore/part.ts';
import type { HealthVerdict } from '../velero/judge-health.ts';
import type { AskedSnapshots } from './move-volumes.ts';

/** Everything that `decide` looks at. */
export interface CrossFacts extends ClaimDataFacts {
  readonly velero: VeleroSettings;
  readonly health: HealthVerdict;
  readonly source: BackupStoreFacts;
  readonly found: FoundStoredBackup | null;
  readonly target: TargetFacts | null;
  /** Null when there is nothing to survey. */
  readonly survey: StoredSurvey | null;
  /** Of the volumes that the survey says are moved, in their order. */
  readonly snapshots: AskedSnapshots;
  /** Present if the restore needs EBS snapshots of another AWS account. */
  readonly sharing?: SharingPlan;
  /** What may be promoted; null in a restore. */
  readonly neutralised: readonly NeutralisedObject[] | null;
  /** In a promotion: custom resources that earlier restores held back. */
  readonly pending?: readonly PendingRestore[];
  /** Drills that have rehearsed it between the same two clusters. Absent where nobody asked. */
  readonly drills?: readonly EarlierDrill[];
}
