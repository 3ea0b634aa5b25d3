import type { VolumeFacts } from '../../../../activities/aws/ec2/contract.ts';
import { dataTime, quiesceFailed, unarchivedDays, unrelatedVolume } from '../../../../contracts/backup-tools.ts';
import { listOwnNames } from '../../../../contracts/cluster-tags.ts';
import { classifyOwner } from '../../../../contracts/restore-points/ownership.ts';
import { formatTime } from '../../../../lib/text.ts';
import type { PointOf, RebindFacts, RebindPoint, RebindRequest } from '../model.ts';
import { describeOwnership } from '../restore-points/ebs-snapshots.ts';
import { compareSnapshots } from '../restore-points/explain.ts';
import { describeVolume } from './choose-volume.ts';
import { listOtherVolumes } from './other-volumes.ts';
import type { FoundSource } from './source-choice.ts';
import { classifyLoss } from './source-choice.ts';

/** The chosen snapshot as the source of a new volume. `own` is the volume that was lost or given up, if known. Pure. */
export function toSnapshotSource(
  { input, settings }: RebindRequest,
  facts: RebindFacts,
  own: VolumeFacts | null,
  chosen: PointOf<'ebs-snapshot'>,
  eligible: readonly RebindPoint[],
): FoundSource {
  const { id, fetch } = chosen;
  // The KMS key of a copy's source belongs to the other account or region.
  const snapshot = fetch === 'copy' ? { ...chosen.snapshot, kmsKeyId: null } : chosen.snapshot;
  const { volume } = facts.cluster;
  const loss = classifyLoss(own, volume?.zone ?? null);
  const others = listOtherVolumes(facts, own?.volumeId ?? null);
  const { reason, doubt, warning } = describeOwnership(chosen, eligible);
  // With no PV or PVC reference and no matching cluster tag, a volume that seems foreign may be this cluster's under
  // another name.
  const isTagged = classifyOwner(snapshot.clusters, listOwnNames(input.cluster, settings)) === 'own';
  const unsure = volume === null && !facts.cluster.claim?.volumeName && !isTagged;
  // A volume that another recovery created from the same snapshot has no newer data.
  const newer = others.filter(
    ({ createdAt, sourceSnapshotId }) =>
      sourceSnapshotId !== snapshot.snapshotId && (unsure || (createdAt ?? '9') > (dataTime(snapshot) ?? '')),
  );
  const fetching = {
    copy: `${id} is first copied from account ${snapshot.ownerAccountId} in ${snapshot.region}, which may take hours; the copy is kept and incurs charges`,
    unarchive: `${id} is first restored from the archive tier for ${unarchivedDays} days, which takes up to 72 hours and incurs charges`,
  };
  return {
    ...{ kind: 'snapshot', own, snapshot, loss, fetch },
    reason: `${loss.basis}${describeVolumeIdSource(facts, own)}; ${id}: ${reason}`,
    doubts: [
      ...(doubt === null ? [] : [doubt]),
      ...(input.force || chosen.isNamed ? [] : newer).map(
        (other) => `${describeVolume(other)} exists and may have newer data for the PVC`,
      ),
      ...(fetch === 'copy' || fetch === 'unarchive' ? [fetching[fetch]] : []),
    ],
    conditions: [compareSnapshots(snapshot, facts, eligible)],
    warnings: [
      ...(warning === null ? [] : [warning]),
      ...(snapshot.volumeId === unrelatedVolume
        ? [
            `${snapshot.snapshotId} is a copy, created ${formatTime(snapshot.startedAt ?? 'at an unknown time')}; its data is older by an unknown amount`,
          ]
        : []),
      ...(quiesceFailed(snapshot.tags)
        ? [`the pre-snapshot commands for ${snapshot.snapshotId} failed, so its data is only crash-consistent`]
        : []),
      ...others.map((other) => `${describeVolume(other)} is also linked to a PVC of this name, and is not changed`),
    ],
  };
}

/** Names the record that identified the volume, because the volume may have been replaced since. */
function describeVolumeIdSource({ volumeIdBasis, savedAt }: RebindFacts, own: VolumeFacts | null): string {
  if (own === null || volumeIdBasis === null || volumeIdBasis === 'PersistentVolume') return '';
  return volumeIdBasis === 'snapshot'
    ? ', identified by a snapshot of the PVC'
    : `, identified by the definition saved ${formatTime(savedAt ?? 'earlier')}`;
}
