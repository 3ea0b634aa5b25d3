/**
 * Workflow code shared by the scenarios that restore volumes. It builds PVCs, PVs and EBS volumes, stops workloads,
 * and proxies the activities for them.
 */

import { proxyActivities } from '@temporalio/workflow';
import type { Ec2Activities } from '../../../activities/aws/ec2/contract.ts';
import type { RecycleBinActivities } from '../../../activities/aws/recycle-bin/contract.ts';
import type { BackupToolActivities } from '../../../activities/backup-tools/contract.ts';
import type { CoordinationActivities } from '../../../activities/coordination/contract.ts';
import type { SnapshotActivities } from '../../../activities/kubernetes/csi-snapshots/contract.ts';
import type { ClaimActivities } from '../../../activities/kubernetes/volumes/contract.ts';
import type { S3Activities, SaveDefinitionsInput } from '../../../activities/storage/reports/contract.ts';
import type { VolumeSetActivities } from '../../../activities/volume-sets/contract.ts';
import type { StagingActivities } from '../../../activities/volume-staging/contract.ts';
import { setLimits } from '../../../contracts/volume-sets.ts';
import { withBucketRetries } from '../../engine/bucket-outage.ts';
import { proxyReads } from '../../engine/direct-calls.ts';
import { changing, changingInBatch, reading, shortReadOptions, undoing, waiting } from '../../engine/retries.ts';

/** Timeouts, in seconds. */
export const limits = {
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
export const {
  findSnapshots: findMoreSnapshots,
  findFastRestores,
  rehearseCreateVolume: dryRunCreateVolume,
} = proxyReads<Ec2Activities>(shortReadOptions);
export const { placeVolumes } = proxyReads<ClaimActivities>(shortReadOptions);
export const { listBinnedVolumes, listBinnedSnapshots } = proxyReads<RecycleBinActivities>(shortReadOptions);
export const { readDefinitions } = proxyReads<S3Activities>(withBucketRetries(reading));
export const { listClusterSnapshots } = proxyReads<SnapshotActivities>(reading);

export function saveDefinitions(input: SaveDefinitionsInput, isOutageKnown: boolean) {
  return proxyActivities<S3Activities>(withBucketRetries(changing, isOutageKnown)).saveDefinitions(input);
}

export const { saveBatchDefinitions } = proxyActivities<S3Activities>(changingInBatch);

export const { createVolumeSets, commitVolumeSets, startVolumeSets } = proxyActivities<VolumeSetActivities>(
  wait(setLimits.create),
);
export const { stopVolumeSets, bindVolumeSets, revertVolumeSets } = proxyActivities<VolumeSetActivities>(
  wait(setLimits.stop),
);
export const { readVolumeSets } = proxyActivities<VolumeSetActivities>(reading);

/** It queues behind other copies and archive restores. The attempts bound other failures to about five minutes. */
export const { startSnapshotFetch } = proxyActivities<Ec2Activities>({
  ...wait(limits.fetch),
  retry: { ...changing.retry, maximumAttempts: 35 },
});
export const { retainVolume, pauseReconcilers } = proxyActivities<ClaimActivities>(changing);
export const { importClusterSnapshot } = proxyActivities<SnapshotActivities>(changing);

export const { endedHolders } = proxyActivities<CoordinationActivities>(waiting(120));
export const { detachStrayVolumes } = proxyActivities<ClaimActivities>(wait(setLimits.stop));
export const { waitClaimBound } = proxyActivities<ClaimActivities>(wait(setLimits.bind));
export const { waitWorkloadReady } = proxyActivities<ClaimActivities>(wait(limits.ready));
export const { restoreBinnedVolume, restoreBinnedSnapshot } = proxyActivities<RecycleBinActivities>(
  wait(setLimits.create),
);
export const { waitSnapshotFetched } = proxyActivities<Ec2Activities>(wait(limits.fetch));
export const { waitClusterSnapshotReady } = proxyActivities<SnapshotActivities>(wait(limits.snapshot));

export const { restoreReclaimPolicy, resumeReconcilers } = proxyActivities<ClaimActivities>(undoing);
export const { deleteSnapshotCopies } = proxyActivities<Ec2Activities>(undoing);
export const { removeImportedSnapshot } = proxyActivities<SnapshotActivities>(undoing);

export const { findClaimCopies, readClaimShape, findMissingStagingRights } =
  proxyReads<StagingActivities>(shortReadOptions);
export const { findMirroredPools } = proxyReads<BackupToolActivities>(shortReadOptions);
export const { startStaging } = proxyActivities<StagingActivities>(changing);
export const watchStaging: StagingActivities['watchStaging'] = (input) =>
  proxyActivities<StagingActivities>(waiting(input.limitSeconds + 4 * limits.stagingLook)).watchStaging(input);
export const { removeStaging } = proxyActivities<StagingActivities>(undoing);
export const { recordReplacedVolumes } = proxyActivities<VolumeSetActivities>(changing);
