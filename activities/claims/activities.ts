import type { KubernetesClusters } from '../kubernetes/port.ts';
import { activityPace, type Pace } from '../pace.ts';
import { holdWorkload, releaseWorkload } from '../workloads/hold-workload.ts';
import { describeResumed, findResumed, pauseReconcilers, resumeReconcilers } from '../workloads/pause-reconcilers.ts';
import type { ClaimActivities } from './contract.ts';
import { dryRunChanges } from './dry-run.ts';
import { readClaimFacts } from './read-claim-facts.ts';
import { restoreReclaimPolicy, retainVolume } from './reclaim-policy.ts';
import { recreateClaim, restoreClaim } from './recreate-claim.ts';
import { restorePersistentVolume, swapPersistentVolume } from './swap-volume.ts';
import { readVolumeUsers } from './volume-users.ts';
import { readBinding, readReadiness, waitClaimBound, waitWorkloadQuiet, waitWorkloadReady } from './waits.ts';

export interface ClaimDependencies {
  readonly clusters: Pick<KubernetesClusters, 'cluster'>;
  readonly pace?: Pace;
}

export function createClaimActivities({ clusters, pace = activityPace }: ClaimDependencies): ClaimActivities {
  const open = ({ cluster }: { readonly cluster: string }) => clusters.cluster(cluster);
  return {
    /** Safe to retry: reads only. */
    readClaimFacts: async (input) => readClaimFacts(open(input), input, pace.signal()),

    /** Safe to retry: reads only. */
    readVolumeUsers: async (input) => readVolumeUsers(open(input), input, pace.signal()),

    /** Safe to retry: reads only. */
    readClaimUse: async (input) => ({
      binding: await readBinding(open(input), input, pace.signal()),
      readiness: await readReadiness(open(input), input, pace.signal()),
    }),

    /** Safe to retry: every change is a dry run on the server. */
    dryRunChanges: async (input) => dryRunChanges(open(input), input, pace.signal()),

    /** Safe to retry: a holder joins once, and what was there before is recorded by the first holder only. */
    holdWorkload: async (input) => holdWorkload(open(input), input, pace),

    /** Safe to retry: who does not hold changes nothing. */
    releaseWorkload: async (input) => releaseWorkload(open(input), input, pace),

    /** Safe to retry, as `holdWorkload`. @throws RekindleError `hold-reverted` */
    pauseReconcilers: async (input) => pauseReconcilers(open(input), input, pace),

    /** Safe to retry: reads only. */
    findRevertedPauses: async (input) => {
      const resumed = await findResumed(open(input), input.reconcilers, pace.signal());
      return describeResumed(resumed.filter(({ isExpected }) => !isExpected)) || null;
    },

    /** Safe to retry, as `releaseWorkload`. */
    resumeReconcilers: async (input) => resumeReconcilers(open(input), input, pace),

    /** Safe to retry: reads only. @throws RekindleError `workload-not-quiet` at its limit, `hold-reverted` */
    waitWorkloadQuiet: async (input) => waitWorkloadQuiet(open(input), input, pace),

    /** Safe to retry: a PersistentVolume that is Retain stays so, and its former policy is noted once. */
    retainVolume: async (input) => retainVolume(open(input), input),

    /** Safe to retry: changes only an object that carries this recovery's marks, and takes them off. */
    restoreReclaimPolicy: async (input) => restoreReclaimPolicy(open(input), input),

    /** Safe to retry: finds the object that it made; the input holds all that a creation after a crash needs. */
    swapPersistentVolume: async (input) => swapPersistentVolume(open(input), input, pace),

    /** Safe to retry: takes away only what this recovery made, and creates the original only where none is. */
    restorePersistentVolume: async (input) => restorePersistentVolume(open(input), input, pace),

    /** Safe to retry: finds the claim that it made; deletes only the claim with the given uid. */
    recreateClaim: async (input) => recreateClaim(open(input), input, pace),

    /** Safe to retry: takes away only the claim that this recovery made. */
    restoreClaim: async (input) => restoreClaim(open(input), input, pace),

    /** Safe to retry: reads only. @throws RekindleError `not-yet` at its limit, `drifted` when bound to something else */
    waitClaimBound: async (input) => waitClaimBound(open(input), input, pace),

    /** Safe to retry: reads only. @throws RekindleError `workload-not-ready` at its limit */
    waitWorkloadReady: async (input) => waitWorkloadReady(open(input), input, pace),
  };
}
