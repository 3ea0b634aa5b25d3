import { proxyActivities } from '@temporalio/workflow';
import type { QuotaActivities } from '../../../activities/aws/quotas/contract.ts';
import type { KarpenterActivities } from '../../../activities/kubernetes/karpenter/contract.ts';
import type { AutoscalingActivities } from '../../../activities/kubernetes/node-groups/contract.ts';
import type { NodeActivities, WorkloadStatus } from '../../../activities/kubernetes/nodes/contract.ts';
import type { S3Activities, SaveDefinitionsInput } from '../../../activities/storage/reports/contract.ts';
import { withBucketRetries } from '../../engine/bucket-outage.ts';
import { proxyReads } from '../../engine/direct-calls.ts';
import { changing, reading, undoing, waiting } from '../../engine/retries.ts';
import { waitWhileStarting } from '../../engine/slow-starts.ts';

/** Timeouts, in seconds. */
export const limits = {
  /** Termination takes a few minutes. In a managed node group, EKS first drains the node for up to 15 minutes. */
  terminated: 1_500,
  /** Covers a restart of the Karpenter controller, its drain and the termination. */
  nodeClaimsRemoved: 600,
  /** With the taint, pods are deleted within 30 s. Without it, volumes are force-detached after six minutes. */
  empty: 480,
  /** Longer than a usual image pull; after that the next wave does not wait. */
  started: 180,
  /** Covers a 300 s toleration, a volume attach, an image pull and a database's crash recovery. */
  rescheduled: 600,
  /** For a Ready node to lose its startup taints, and for its DaemonSets to register their drivers and devices. */
  settled: 180,
} as const;

/** Added to Temporal's timeout, so that the activity times out first and reports the cause. */
const margin = 30;
/** The longest timeout that the input allows, plus the wait that follows it. */
const longest = 7_200 + limits.empty;

export const { findBoundVolumes, readLocalVolumes, readNodes, readNodeWorkloads } = proxyReads<NodeActivities>(reading);
export const { hasRoomElsewhere, previewDrain, readGroups } = proxyReads<AutoscalingActivities>(reading);
export const { readVcpuQuota } = proxyReads<QuotaActivities>(reading);
export const { holdGroups, raiseCapacity } = proxyActivities<AutoscalingActivities>(changing);
export const { fenceNodes } = proxyActivities<NodeActivities>(changing);
export const { waitReplacements } = proxyActivities<AutoscalingActivities>(waiting(longest + margin));
export const { placeDrainedPods } = proxyActivities<AutoscalingActivities>(waiting(longest + margin));
export const { retireMachines } = proxyActivities<AutoscalingActivities>(waiting(limits.terminated + margin));
export const { clearNodes } = proxyActivities<NodeActivities>(waiting(longest + margin));
export const { drainNodes } = proxyActivities<NodeActivities>(waiting(longest + margin));
export const { waitPodsStarted } = proxyActivities<NodeActivities>(waiting(limits.started + margin));
export const { waitPodsRescheduled } = proxyActivities<NodeActivities>(waiting(limits.rescheduled + margin));
export const { releaseGroups } = proxyActivities<AutoscalingActivities>(undoing);
export const { unfenceNodes, uncordonNodes } = proxyActivities<NodeActivities>(undoing);
export const { readNodeClaims, findRemainingNodeClaims } = proxyReads<KarpenterActivities>(reading);
export const { pauseDisruption, deleteNodeClaims } = proxyActivities<KarpenterActivities>(changing);
export const { waitNodeClaimsRemoved } = proxyActivities<KarpenterActivities>(
  waiting(limits.nodeClaimsRemoved + margin),
);
export const { resumeDisruption } = proxyActivities<KarpenterActivities>(undoing);

export function saveDefinitions(input: SaveDefinitionsInput, isOutageKnown: boolean) {
  return proxyActivities<S3Activities>(withBucketRetries(changing, isOutageKnown)).saveDefinitions(input);
}

/** `wait` gets the time limit of each call. */
export async function waitUntilRescheduled(
  wait: (limitSeconds: number) => Promise<readonly WorkloadStatus[]>,
): Promise<readonly WorkloadStatus[]> {
  const last = await waitWhileStarting(async () => {
    const workloads = await wait(limits.rescheduled);
    return { workloads, starting: workloads.find(({ starting }) => starting)?.starting };
  });
  return last.workloads;
}
