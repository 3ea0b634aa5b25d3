/**
 * Workflow code shared by the scenarios that restore volumes. It builds PVCs, PVs and EBS volumes, stops workloads,
 * and proxies the activities for them.
 */
import type { Ec2Activities } from '../../../activities/aws/ec2/contract.ts';
import type { RecycleBinActivities } from '../../../activities/aws/recycle-bin/contract.ts';
import type { BackupToolActivities } from '../../../activities/backup-tools/contract.ts';
import type { CoordinationActivities } from '../../../activities/coordination/contract.ts';
import type { SnapshotActivities } from '../../../activities/kubernetes/csi-snapshots/contract.ts';
import type { ClaimActivities } from '../../../activities/kubernetes/volumes/contract.ts';
import type { S3Activities, SaveDefinitionsInput } from '../../../activities/storage/reports/contract.ts';
import type { StagingActivities } from '../../../activities/volume-staging/contract.ts';
import { withBucketRetries } from '../../engine/bucket-outage.ts';
import { proxyChanges, proxyReads } from '../../engine/direct-calls.ts';
import { changing, reading, shortReadOptions, undoing, waiting } from '../../engine/retries.ts';

/** Timeouts, in seconds. */
export const limits = {
  /** A pod's own grace period, then the force-detach of a dead node after 6 minutes. */
  quiet: 600,
  /** Volumes from snapshots are available in seconds; KMS failures show within a minute or two. */
  volume: 300,
  /** The volume controller resyncs every 15 s. */
  bound: 180,
  /** A database replays its log before it is ready; another recovery may hold the workload meanwhile. */
  ready: 1_800,
  /** A driver may copy the snapshot. */
  snapshot: 900,
  /** Without progress. The first snapshot of a large volume takes hours, and can stay at one percentage for long. */
  freshSnapshot: 12 * 3_600,
  database: 180,
  /** A restore from the archive tier takes up to 72 hours. */
  fetch: 73 * 3_600,
  /** The first polls of a restore into a scratch namespace. */
  stagingLook: 60,
  /** Velero's own timeout for starting a data mover. */
  stagingStall: 1_800,
} as const;

/** How long to wait on other recoveries' holds before checking whether those runs were terminated. */
export const heldLimitSeconds = 45;

/** Added to Temporal's timeout, so that the activity times out first and reports the cause. */
const margin = 30;
const wait = (seconds: number) => waiting(seconds + margin);

export const { readClaimFacts, readVolumeUsers, readClaimUse, dryRunChanges, findRevertedPauses, findRevertedHolds } =
  proxyReads<ClaimActivities>(reading);
export const { readVolume, findVolumes, findSnapshots, rehearseCreateVolume, rehearseSnapshotFetch } =
  proxyReads<Ec2Activities>(reading);
/** For optional reads. */
export const { findSnapshots: findMoreSnapshots, findFastRestores } = proxyReads<Ec2Activities>(shortReadOptions);
export const { listBinnedVolumes, listBinnedSnapshots } = proxyReads<RecycleBinActivities>(shortReadOptions);
export const { readDefinitions } = proxyReads<S3Activities>(withBucketRetries(reading));
export const { listClusterSnapshots } = proxyReads<SnapshotActivities>(reading);

export function saveDefinitions(input: SaveDefinitionsInput, isOutageKnown: boolean) {
  return proxyChanges<S3Activities>(withBucketRetries(changing, isOutageKnown)).saveDefinitions(input);
}

export const {
  createVolumeFromSnapshot,
  startSnapshotFetch,
  deleteRecoveryVolume: deleteFailedVolume,
} = proxyChanges<Ec2Activities>(changing);
export const { retainVolume, holdWorkload, recreateClaim, releaseWorkload, pauseReconcilers } =
  proxyChanges<ClaimActivities>(changing);
/** It may have to wait for the attachment of a deleted PV. */
export const { swapPersistentVolume } = proxyChanges<ClaimActivities>({
  ...changing,
  scheduleToCloseTimeout: limits.quiet * 1000,
});
export const { importClusterSnapshot } = proxyChanges<SnapshotActivities>(changing);

export const { endedHolders } = proxyChanges<CoordinationActivities>(waiting(120));
export const { waitWorkloadQuiet } = proxyChanges<ClaimActivities>(wait(limits.quiet));
export const { detachStrayVolumes } = proxyChanges<ClaimActivities>(wait(limits.quiet));
export const { waitClaimBound } = proxyChanges<ClaimActivities>(wait(limits.bound));
export const { waitWorkloadReady } = proxyChanges<ClaimActivities>(wait(limits.ready));
export const { waitVolumeAvailable } = proxyChanges<Ec2Activities>(wait(limits.volume));
export const { restoreBinnedVolume, restoreBinnedSnapshot } = proxyChanges<RecycleBinActivities>(wait(limits.volume));
export const { waitSnapshotFetched } = proxyChanges<Ec2Activities>(wait(limits.fetch));
export const { waitClusterSnapshotReady } = proxyChanges<SnapshotActivities>(wait(limits.snapshot));

export const {
  restoreReclaimPolicy,
  restorePersistentVolume,
  restoreClaim,
  releaseWorkload: putWorkloadBack,
  resumeReconcilers,
} = proxyChanges<ClaimActivities>(undoing);
export const { deleteRecoveryVolume, deleteSnapshotCopies } = proxyChanges<Ec2Activities>(undoing);
export const { removeImportedSnapshot } = proxyChanges<SnapshotActivities>(undoing);

export const { findClaimCopies, readClaimShape, findMissingStagingRights } =
  proxyReads<StagingActivities>(shortReadOptions);
export const { findMirroredPools } = proxyReads<BackupToolActivities>(shortReadOptions);
export const { startStaging, moveStagedVolume } = proxyChanges<StagingActivities>(changing);
export const watchStaging: StagingActivities['watchStaging'] = (input) =>
  proxyChanges<StagingActivities>(waiting(input.limitSeconds + 4 * limits.stagingLook)).watchStaging(input);
export const { removeStaging } = proxyChanges<StagingActivities>(undoing);
