/** Replicas follow a primary that starts on older data, and discard their own. So one peer's volumes are snapshotted first. */

import type { PeerVolume } from '../../../activities/kubernetes/workloads/contract.ts';
import { formatList } from '../../../lib/text.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { tryOrNull } from '../database-checks/check-recovered.ts';
import { flushReplica, readReplica, replicaLimits } from '../database-checks/proxies.ts';
import { createSnapshotFailure, takeSnapshots } from './fresh-snapshots.ts';

/** A snapshot has the data of its start, so the recovery need not wait until a large one completes. */
const waitSeconds = 30;

export interface PeerSnapshotState {
  /** One note for each snapshot. */
  peerSnapshots?: readonly string[];
}

interface PeerSnapshotPlan {
  readonly cluster: string;
  readonly region: string;
  readonly peerVolumes?: readonly PeerVolume[];
}

export function listPeerSnapshotSteps(
  { cluster, region, peerVolumes: volumes }: PeerSnapshotPlan,
  state: PeerSnapshotState,
  context: ScenarioContext,
): Step[] {
  if (volumes === undefined) return [];
  const { recoveryId, workflowId } = context;
  const run = async (): Promise<string> => {
    for (const { namespace, name: claim } of volumes) {
      // A Redis replica may have its newest data only in memory.
      const replica = await readReplica({ cluster, namespace, claim, limitSeconds: replicaLimits.read });
      if (replica?.obstacle === null)
        await tryOrNull(() => flushReplica({ cluster, namespace, claim, limitSeconds: replicaLimits.change }));
    }
    const clusterName = context.settings.awsClusterName ?? cluster;
    const input = { region, recoveryId, workflowId, clusterName, volumes, limitSeconds: waitSeconds };
    const { completed, pending = {}, error } = await takeSnapshots(input, context, { maxWaits: 1 });
    const failed = volumes.filter(({ volumeId }) => !(volumeId in completed || volumeId in pending));
    if (failed.length > 0) {
      throw createSnapshotFailure(
        `no snapshot of PVC ${formatList(failed.map(({ name }) => name))} was taken${error === null ? '' : `: ${error}`}`,
        "Decide `retry`, or `skip` to continue and risk the peers' newer data.",
      );
    }
    state.peerSnapshots = volumes.map(({ namespace, name, volumeId }) => {
      const snapshot = completed[volumeId]?.snapshotId ?? `the new snapshot of ${volumeId}, once it completes`;
      return `The data that PVC ${namespace}/${name} had on its volume before the recovery is in ${snapshot}`;
    });
    return formatList(volumes.map(({ volumeId }) => completed[volumeId]?.snapshotId ?? `started for ${volumeId}`));
  };
  return [
    {
      id: 'snapshot-peer',
      title: 'Take a snapshot of a peer that has newer data',
      target: `PVC ${formatList(volumes.map(({ namespace, name }) => `${namespace}/${name}`))}`,
      effect: 'create',
      expectedSeconds: waitSeconds,
      skippable: true,
      undo: null,
      run,
    },
  ];
}
