import type { BackupStanding, SavedVolume, VeleroInstallation } from '../../activities/backups/contract.ts';
import type { BackupPolicyFacts } from '../../activities/inventory/contract.ts';
import type { KastenPoints } from '../../activities/kasten/contract.ts';
import type { VeleroHealth } from '../../activities/velero/contract.ts';
import type { CopyFacts } from '../backups/facts.ts';
import type { Asked } from '../recovery/asked.ts';

/** Everything that `decide` looks at. */
export interface BackupFacts {
  readonly policy: BackupPolicyFacts;
  readonly health: VeleroHealth;
  /** Null when Velero cannot be trusted now: nothing more was asked. */
  readonly installation: VeleroInstallation | null;
  readonly standing: BackupStanding | null;
  /** How the newest backups saved their volumes, by backup; null where its account could not be read. */
  readonly saved: Readonly<Record<string, readonly SavedVolume[] | null>>;
  /** Snapshots of EC2 that are there and completed. */
  readonly completedSnapshots: readonly string[];
  /** Copies of volumes by all tools; absent where nothing more was asked. */
  readonly copies?: CopyFacts;
}

/** For a policy that K10 carries out: the cluster itself first, then the one that imports. */
export interface KastenFacts {
  readonly policy: BackupPolicyFacts;
  readonly runs: readonly { readonly cluster: string; readonly policy: string; readonly seen: Asked<KastenPoints> }[];
}
