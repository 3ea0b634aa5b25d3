import { readableMembers } from '../../../lib/readable-members.ts';
import { type ActivityRuntime, activityRuntime } from '../../runtime/activity-runtime.ts';
import { kinds } from '../api/kinds.ts';
import type { PersistentVolume } from '../api/objects.ts';
import type { KubernetesClusters, KubernetesPort } from '../api/port.ts';
import { instanceIdOf, type Node } from '../nodes/node-objects.ts';
import { holdWorkload, releaseWorkload } from '../workloads/hold-pod.ts';
import { describeResumed, findResumed, pauseReconcilers, resumeReconcilers } from '../workloads/pause-reconcilers.ts';
import type { ClaimActivities, ReadVolumeUsersInput, VolumeUser, VolumeUsers } from './contract.ts';
import { dryRunChanges } from './dry-run.ts';
import { readClaimFacts } from './read-claim-facts.ts';
import { restoreReclaimPolicy, retainVolume } from './reclaim-policy.ts';
import { recreateClaim, restoreClaim } from './recreate-claim.ts';
import { restorePersistentVolume, swapPersistentVolume } from './swap-volume.ts';
import { ebsVolumeOf } from './volume-state.ts';
import { readBinding, readReadiness, waitClaimBound, waitWorkloadQuiet, waitWorkloadReady } from './waits.ts';

export interface ClaimDependencies {
  readonly clusters: Pick<KubernetesClusters, 'cluster'>;
  readonly pace?: ActivityRuntime;
}

export function createClaimActivities({ clusters, pace = activityRuntime }: ClaimDependencies): ClaimActivities {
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

/** One volume may stand behind several PersistentVolumes, and nothing in Kubernetes minds: so all of them are looked through. */
export async function readVolumeUsers(
  port: KubernetesPort,
  { volumeIds, instanceIds }: ReadVolumeUsersInput,
  signal: AbortSignal,
): Promise<VolumeUsers> {
  const [volumes, nodes] = await Promise.all([
    port.list<PersistentVolume>(kinds.volume, {}, signal),
    instanceIds.length === 0 ? [] : port.list<Node>(kinds.node, {}, signal),
  ]);
  const read = (volume: PersistentVolume): readonly VolumeUser[] => {
    const volumeId = ebsVolumeOf(volume);
    return volumeId !== null && volumeIds.includes(volumeId) ? [userOf(volume, volumeId)] : [];
  };
  const { values, skipped } = readableMembers(volumes, read, ({ metadata }) => `PersistentVolume ${metadata.name}`);
  return {
    objects: values.flat(),
    skipped,
    nodes: nodes.flatMap((node) => {
      const instanceId = instanceIdOf(node);
      return instanceId !== null && instanceIds.includes(instanceId) ? [{ instanceId, name: node.metadata.name }] : [];
    }),
    nodesWithoutInstance: nodes.filter((node) => instanceIdOf(node) === null).map(({ metadata }) => metadata.name),
  };
}

function userOf({ metadata, spec, status }: PersistentVolume, volumeId: string): VolumeUser {
  const { namespace, name } = spec.claimRef ?? {};
  return {
    volumeId,
    name: metadata.name,
    phase: status?.phase ?? 'Unknown',
    reclaimPolicy: spec.persistentVolumeReclaimPolicy ?? 'Retain',
    claim: namespace === undefined || name === undefined ? null : { namespace, name },
  };
}
