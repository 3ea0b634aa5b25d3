/** The VolumeSnapshots of a driver other than EBS as restore points. Pure. */

import type { ClusterSnapshot } from '../../../../activities/kubernetes/csi-snapshots/contract.ts';
import { epoch, explainEarlierPvc } from '../../../../contracts/restore-points/lineage.ts';
import { refuse } from '../../../engine/scenario.ts';
import type { VolumeRebindInput } from '../contract.ts';
import type { PointOf, RebindFacts, RebindPoint, RebindRequest, Refusal } from '../model.ts';
import type { StorageRoute } from '../storage.ts';
import { getPvcIdentity } from '../storage.ts';
import { volumeSeconds } from './ebs-snapshots.ts';

type CsiRoute = Extract<StorageRoute, { kind: 'csi' }>;

export function listCsiPoints(
  { input }: RebindRequest,
  facts: RebindFacts,
  { driver, handle }: CsiRoute,
): PointOf<'csi-snapshot'>[] {
  const identity = { ...getPvcIdentity(facts), volumeId: handle };
  return facts.clusterSnapshots.snapshots.map((snapshot) => {
    const { content, object, matches } = snapshot;
    const time = content.createdAt ?? object?.createdAt ?? null;
    const volume = content.volumeHandle;
    const isNamed = input.snapshotId !== undefined && matches.includes('named');
    return {
      ...{ id: content.snapshotHandle ?? content.name, volume, time: time ?? epoch, backup: null },
      ...{ kind: 'csi-snapshot', snapshot, isNamed, isUndated: time === null, delaySeconds: volumeSeconds },
      isFailed: content.error !== null || content.driver !== driver,
      // A step waits for a named snapshot.
      obstacle: findUnusableReason(snapshot, driver) ?? (content.readyToUse || isNamed ? null : 'is not ready yet'),
      doubt: matches.includes('volume-handle')
        ? null
        : explainEarlierPvc({ id: nameOf(snapshot), time, volume }, identity),
    };
  });
}

/** Why none of the PVC's eligible points can be used. */
export function refuseWithoutCsiSnapshot(
  { snapshotId }: VolumeRebindInput,
  { driver }: CsiRoute,
  eligible: readonly RebindPoint[],
): Refusal {
  const points = eligible.filter((one) => one.kind === 'csi-snapshot');
  if (snapshotId === undefined) {
    const reasons = points.slice(0, 5).map(({ snapshot, obstacle }) => `${nameOf(snapshot)} ${obstacle}`);
    const found = reasons.length === 0 ? '' : `: ${reasons.join('; ')}`;
    return refuse('no-snapshot', `no usable snapshot for driver ${driver}${found}`);
  }
  const named = points.find(({ isNamed }) => isNamed);
  if (named !== undefined) return refuse('snapshot-unknown', `${snapshotId} ${named.obstacle}`);
  const others = points.flatMap(({ snapshot, obstacle }) => (obstacle ? [] : nameOf(snapshot)));
  const known =
    others.length === 0 ? 'and the PVC has no other snapshot' : `but it has ${others.slice(0, 5).join(', ')}`;
  return refuse('snapshot-unknown', `the cluster has no snapshot ${snapshotId}, ${known}`);
}

function findUnusableReason({ content }: ClusterSnapshot, driver: string): string | null {
  if (content.driver !== driver) return `belongs to driver ${content.driver}, not ${driver}`;
  if (content.error !== null) return `failed: ${content.error.slice(0, 200)}`;
  return content.snapshotHandle === null ? 'has no handle yet' : null;
}

function nameOf({ content, object }: ClusterSnapshot): string {
  return object?.name ?? content.snapshotHandle ?? content.name;
}
