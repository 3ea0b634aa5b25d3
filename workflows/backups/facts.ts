import type { FoundTools } from '../../activities/backup-tools/contract.ts';
import type { BackupStanding, FileCopies } from '../../activities/backups/contract.ts';
import type { SnapshotSurvey } from '../../activities/ec2/contract.ts';
import type { KastenPoints } from '../../activities/kasten/contract.ts';
import type { HeldSnapshots } from '../../activities/snapshots/contract.ts';
import type { StorageLocationSummary } from '../../activities/velero/contract.ts';
import type { Asked } from '../recovery/asked.ts';
import type { CoverageSources } from '../velero/coverage.ts';

/** What Velero says of itself and of its backups. */
export interface VeleroFacts {
  readonly standing: BackupStanding;
  readonly locations: Asked<readonly StorageLocationSummary[]>;
  /** How the newest backups saved their volumes. */
  readonly saved: CoverageSources['saved'];
}

/** Copies of volumes by whoever made them. */
export interface CopyFacts {
  readonly cluster: string;
  readonly region: string;
  /** The names of the cluster in tags; default: `cluster`. */
  readonly ownNames?: readonly string[];
  /** Of the inventory: what their names are on is not of this one. */
  readonly otherClusters: readonly string[];
  readonly files: Asked<FileCopies>;
  readonly held: Asked<HeldSnapshots>;
  readonly ebs: Asked<SnapshotSurvey>;
  /** Copies in other regions that the inventory names. */
  readonly copies: readonly { readonly region: string; readonly survey: Asked<SnapshotSurvey> }[];
  readonly kasten: Asked<KastenPoints>;
  /** What else saves volumes of the cluster. */
  readonly tools: Asked<FoundTools>;
}

export interface PointFacts extends VeleroFacts, CopyFacts {}
