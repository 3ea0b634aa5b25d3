import type { OperatorRow } from '../../../contracts/operators/table.ts';
import { readableMembers } from '../../../lib/readable-members.ts';
import type { Ec2Region } from '../../aws/ec2/port.ts';
import { type ActivityRuntime, activityRuntime } from '../../runtime/activity-runtime.ts';
import { cleanDefinition } from '../api/definitions.ts';
import { kinds } from '../api/kinds.ts';
import { instanceIdOf, type Node } from '../api/node-objects.ts';
import type { KubernetesDefinition, PersistentVolume } from '../api/objects.ts';
import type { KubernetesClusters, KubernetesPort } from '../api/port.ts';
import type { NodeCloud } from '../scheduler/node-supply.ts';
import { findRevertedHolds } from '../workloads/hold-pod.ts';
import { describeResumed, findResumed, pauseReconcilers, resumeReconcilers } from '../workloads/pause-reconcilers.ts';
import type { ClaimActivities, ReadVolumeUsersInput, VolumeUser, VolumeUsers } from './contract.ts';
import { detachStrayVolumes } from './detach-volumes.ts';
import { dryRunChanges } from './dry-run.ts';
import { placeVolumes } from './place-volumes.ts';
import { readClaimFacts } from './read-claim-facts.ts';
import { restoreReclaimPolicy, retainVolume } from './reclaim-policy.ts';
import { getEbsVolumeId } from './volume-state.ts';
import { readBinding, readReadiness, waitClaimBound, waitWorkloadReady } from './waits.ts';
import { releaseWriters, stopWriters, surveyWriters } from './writers.ts';

export interface ClaimDependencies {
  readonly clusters: Pick<KubernetesClusters, 'cluster'>;
  /** Default: the built-in ones. */
  operatorsOf?(cluster: string): readonly OperatorRow[];
  nodeCloudOf?(cluster: string): NodeCloud;
  /** EC2 in the cluster's region. Without it, the detach of a deleted volume is left to the CSI driver. */
  ec2Of?(cluster: string): Ec2Region;
  readonly pace?: ActivityRuntime;
}

export function createClaimActivities({
  clusters,
  operatorsOf,
  nodeCloudOf,
  ec2Of,
  pace = activityRuntime,
}: ClaimDependencies): ClaimActivities {
  const open = ({ cluster }: { readonly cluster: string }) => clusters.cluster(cluster);
  return {
    /** Safe to retry: reads only. */
    readClaimFacts: async (input) =>
      readClaimFacts(open(input), input, pace.signal(), operatorsOf?.(input.cluster), nodeCloudOf?.(input.cluster)),

    /** Safe to retry: reads only. */
    readVolumeUsers: async (input) => readVolumeUsers(open(input), input, pace.signal()),

    /** Safe to retry: reads only. */
    placeVolumes: async (input) =>
      placeVolumes(open(input), input.volumes, pace.signal(), nodeCloudOf?.(input.cluster)),

    /** Safe to retry: reads only. */
    readClaimUse: async (input) => ({
      binding: await readBinding(open(input), input, pace.signal()),
      readiness: await readReadiness(open(input), input, pace),
    }),

    /** Safe to retry: every change is a dry run on the server. */
    dryRunChanges: async (input) => dryRunChanges(open(input), input, pace.signal()),

    /** Safe to retry: a holder is added once. @throws RekindleError `hold-reverted` */
    pauseReconcilers: async (input) => pauseReconcilers(open(input), input, pace),

    /** Safe to retry: reads only. */
    findRevertedPauses: async (input) => {
      const resumed = await findResumed(open(input), input.reconcilers, pace.signal());
      return describeResumed(resumed.filter(({ isExpected }) => !isExpected)) || null;
    },

    /** Safe to retry: reads only. */
    findRevertedHolds: async (input) => findRevertedHolds(open(input), input.workloads, pace.signal()),

    /** Safe to retry: finds the VolumeAttachment that it created. @throws RekindleError `not-yet` on timeout */
    detachStrayVolumes: async (input) => detachStrayVolumes(open(input), input, pace, ec2Of?.(input.cluster)),

    /** Safe to retry: does nothing unless this recovery is a holder. */
    resumeReconcilers: async (input) => resumeReconcilers(open(input), input, pace),

    /** Safe to retry: reads only. */
    surveyWriters: async (input) => surveyWriters(open(input), input.namespaces, pace.signal()),

    /** Safe to retry: a holder is added once. @throws RekindleError `workload-not-quiet` at its limit, `hold-reverted` */
    stopWriters: async (input) => stopWriters(open(input), input, pace),

    /** Safe to retry: does nothing unless this recovery is a holder. */
    releaseWriters: async (input) => releaseWriters(open(input), input, pace),

    /** Safe to retry: the previous reclaim policy is recorded only once. */
    retainVolume: async (input) => retainVolume(open(input), input),

    /** Safe to retry: changes only a PV with this recovery's annotations, and removes them. */
    restoreReclaimPolicy: async (input) => restoreReclaimPolicy(open(input), input),

    /** Safe to retry: reads only. @throws RekindleError `not-yet` on timeout, `drifted` if bound to another PV */
    waitClaimBound: async (input) => waitClaimBound(open(input), input, pace),

    /** Safe to retry: reads only. @throws RekindleError `workload-not-ready` at its limit */
    waitWorkloadReady: async (input) => waitWorkloadReady(open(input), input, pace),
  };
}

/** Searches all PVs, because Kubernetes allows several to reference the same EBS volume. */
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
    const volumeId = getEbsVolumeId(volume);
    return volumeId !== null && volumeIds.includes(volumeId) ? [userOf(volume, volumeId)] : [];
  };
  const { values, skipped } = readableMembers(volumes, read, ({ metadata }) => `PV ${metadata.name}`);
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

function userOf(pv: PersistentVolume, volumeId: string): VolumeUser {
  const { metadata, spec, status } = pv;
  const isReleased = status?.phase === 'Released' && spec.persistentVolumeReclaimPolicy === 'Retain';
  const { namespace, name } = spec.claimRef ?? {};
  return {
    volumeId,
    name: metadata.name,
    phase: status?.phase ?? 'Unknown',
    reclaimPolicy: spec.persistentVolumeReclaimPolicy ?? 'Retain',
    claim: namespace === undefined || name === undefined ? null : { namespace, name },
    ...(isReleased && {
      released: { uid: metadata.uid ?? '', definition: cleanDefinition(pv) as KubernetesDefinition },
    }),
  };
}
