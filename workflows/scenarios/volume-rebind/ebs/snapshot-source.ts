import type { VolumeFacts } from '../../../../activities/aws/ec2/contract.ts';
import { dataTime, quiesceFailed, unrelatedVolume } from '../../../../contracts/backup-tools.ts';
import { listOwnNames } from '../../../../contracts/cluster-tags.ts';
import type { Admitted } from '../../../../contracts/recovery/input.ts';
import { listAncestors, type PvcIdentity } from '../../../../contracts/restore-points/lineage.ts';
import { readLineage } from '../../../../contracts/restore-points/lineage-record.ts';
import { formatTime } from '../../../../lib/text.ts';
import type { VolumeRebindInput } from '../contract.ts';
import type { RebindFacts } from '../model.ts';
import { chooseSnapshot, type SnapshotChoice, type SnapshotContext } from './choose-snapshot.ts';
import { describeVolume } from './choose-volume.ts';
import { listClusterTagNames, listOtherVolumes, suggestOtherVolumes } from './other-volumes.ts';
import { listSkippedSnapshots, suggestOtherSnapshots } from './skipped-snapshots.ts';
import { classifyLoss, type SourceChoice, stopWithRefusal } from './source-choice.ts';

/** Chooses a snapshot after the PVC's volume was lost or given up. `own` is that volume, if known. Pure. */
export function chooseSnapshotSource(
  admitted: Admitted<VolumeRebindInput>,
  facts: RebindFacts,
  own: VolumeFacts | null,
): SourceChoice {
  const { input } = admitted;
  const { force = false, snapshotId } = input;
  const { volume } = facts.cluster;
  const loss = classifyLoss(own, volume?.zone ?? null);
  const ours = listClusterTagNames(admitted, facts);
  const choice = choose(admitted, facts);
  const others = listOtherVolumes(facts, own?.volumeId ?? null);
  if (choice.kind === 'refused') {
    const ways = suggestOtherSnapshots(choice.message, snapshotId ?? null, facts, ours);
    return stopWithRefusal(choice.code, `${choice.message}${suggestOtherVolumes(facts, own?.volumeId ?? null)}${ways}`);
  }
  if (loss.kind === 'unknown' && !force && (volume !== null || own !== null)) {
    return stopWithRefusal('volume-state-unknown', loss.basis);
  }
  const { snapshot, doubt, warning } = choice;
  // With no PV or PVC reference and no matching cluster tag, a volume that seems foreign may be this cluster's under
  // another name.
  const isTagged = listOwnNames(input.cluster, admitted.settings).some((name) => snapshot.clusters.includes(name));
  const unsure = volume === null && !facts.cluster.claim?.volumeName && !isTagged;
  // A volume that another recovery created from the same snapshot has no newer data.
  const newer = others.filter(
    ({ createdAt, sourceSnapshotId }) =>
      sourceSnapshotId !== snapshot.snapshotId && (unsure || (createdAt ?? '9') > (dataTime(snapshot) ?? '')),
  );
  const asked = force || snapshotId !== undefined;
  return {
    kind: 'snapshot',
    own,
    snapshot,
    loss,
    reason: `${loss.basis}${describeVolumeIdSource(facts, own)}; ${snapshot.snapshotId}: ${choice.reason}`,
    doubts: [
      ...(doubt === null ? [] : [doubt]),
      ...(asked ? [] : newer.map((other) => `${describeVolume(other)} exists and may have newer data for the PVC`)),
    ],
    passedOver: listSkippedSnapshots(snapshot, facts, ours),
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

function choose(admitted: Admitted<VolumeRebindInput>, facts: RebindFacts): SnapshotChoice {
  const { ec2Snapshots } = facts;
  if (ec2Snapshots === null) {
    return { kind: 'refused', code: 'no-snapshot', message: 'EC2 was not queried for snapshots' };
  }
  return chooseSnapshot(facts.fetched ?? ec2Snapshots, buildSnapshotContext(admitted, facts));
}

export function buildSnapshotContext(admitted: Admitted<VolumeRebindInput>, facts: RebindFacts): SnapshotContext {
  const { input } = admitted;
  return {
    claim: `${input.namespace}/${input.pvc}`,
    snapshotId: input.snapshotId ?? null,
    clusterNames: listClusterTagNames(admitted, facts),
    life: getPvcIdentity(facts),
  };
}

export function getPvcIdentity({ cluster, ec2Volume, volumeIdBasis }: RebindFacts): PvcIdentity {
  return {
    claimCreatedAt: cluster.claim?.createdAt ?? null,
    pvName: cluster.volume?.name ?? cluster.claim?.volumeName ?? null,
    // An id that was read from a snapshot cannot confirm that snapshot.
    volumeId: volumeIdBasis === 'PersistentVolume' ? (ec2Volume?.volumeId ?? null) : null,
    ancestors: listAncestors(readLineage([cluster.volume?.definition, cluster.claim?.definition]).lineage),
  };
}

/** Names the record that identified the volume, because the volume may have been replaced since. */
function describeVolumeIdSource({ volumeIdBasis, savedAt }: RebindFacts, own: VolumeFacts | null): string {
  if (own === null || volumeIdBasis === null || volumeIdBasis === 'PersistentVolume') return '';
  return volumeIdBasis === 'snapshot'
    ? ', identified by a snapshot of the PVC'
    : `, identified by the definition saved ${formatTime(savedAt ?? 'earlier')}`;
}
