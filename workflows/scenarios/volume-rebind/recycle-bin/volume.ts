/** A deleted volume in the EBS Recycle Bin comes back with no data loss, so it is preferred to any snapshot. Pure. */

import type { VolumeFacts } from '../../../../activities/aws/ec2/contract.ts';
import type { BinnedVolume } from '../../../../activities/aws/recycle-bin/contract.ts';
import { unrelatedVolume } from '../../../../contracts/backup-tools.ts';
import type { Admitted } from '../../../../contracts/recovery/input.ts';
import { classifyOwner } from '../../../../contracts/restore-points/ownership.ts';
import {
  type Candidate,
  fromEbsSnapshot,
  selectVolumes,
  toVolumeCandidate,
} from '../../../../contracts/restore-points/select.ts';
import { formatTime } from '../../../../lib/text.ts';
import type { VolumeRebindInput } from '../contract.ts';
import type { Amendment } from '../draft.ts';
import { describeBinnedVolume, isForeign, listClusterTagNames } from '../ebs/other-volumes.ts';
import type { RebindFacts, RebindPlanData } from '../model.ts';
import { formatCommand } from '../options.ts';

export interface BinnedChoice {
  readonly binned: BinnedVolume;
  /** The volume as it will be once it is restored. Its tags and encryption are unknown until then. */
  readonly restored: VolumeFacts;
  readonly doubts: readonly string[];
}

/** The named volume, or else the PVC's last one, if it is in the Recycle Bin and the operator asked for no other data. */
export function chooseBinnedVolume(admitted: Admitted<VolumeRebindInput>, facts: RebindFacts): BinnedChoice | null {
  const { volumeId, force = false, snapshotId, backup, asOf } = admitted.input;
  const { recycleBin, ec2Snapshots, ec2Volume, cluster } = facts;
  if (recycleBin === undefined || ec2Snapshots === null) return null;
  if (volumeId === undefined && (force || (snapshotId ?? backup ?? asOf) !== undefined)) return null;
  const wanted = volumeId ?? (cluster.volume === null ? null : (ec2Volume?.volumeId ?? ''));
  const candidates = recycleBin.volumes
    .filter((one) => wanted === null || one.volumeId === wanted)
    .map(toBinnedCandidate);
  const binned = selectVolumes({ candidates }).chosen?.binned;
  if (binned === undefined) return null;
  const doubts = wanted === null ? listOwnershipDoubts(admitted, facts, binned) : [];
  if (doubts === null) return null;
  const { zone, createdAt, sourceSnapshotId, type, sizeGiB, iops, throughputMiBps } = binned;
  const isStranded = cluster.zones.some((one) => one.fittingNodes > 0) && !canRunIn(zone, facts);
  return {
    binned,
    restored: {
      ...{ volumeId: binned.volumeId, state: 'available', vantage: ec2Snapshots.vantage, notFoundMessage: null },
      shape: { type, sizeGiB, iops, throughputMiBps, encrypted: false, kmsKeyId: null },
      ...{ zone, createdAt, sourceSnapshotId, attachments: [], tags: {} },
      initialization: { state: 'unknown', progressPercent: null },
    },
    doubts: [
      ...doubts,
      ...(isStranded
        ? [`no node in ${zone} can run the pods; to restore a snapshot in another zone instead, re-run with force`]
        : []),
    ],
  };
}

function canRunIn(zone: string, { cluster }: RebindFacts): boolean {
  return cluster.zones.some((one) => one.zone === zone && one.fittingAlone > 0);
}

/** The PVC may have had another volume long before this one was deleted, so only its creation counts. */
export function toBinnedCandidate(binned: BinnedVolume): Candidate & { readonly binned: BinnedVolume } {
  return { ...toVolumeCandidate(binned.volumeId, binned.createdAt ?? binned.deletedAt), binned };
}

/** For a volume that no PV names. Null if a snapshot shows that the PVC had another volume afterwards. */
function listOwnershipDoubts(
  admitted: Admitted<VolumeRebindInput>,
  facts: RebindFacts,
  binned: BinnedVolume,
): readonly string[] | null {
  const { volumeId, deletedAt } = binned;
  const names = listClusterTagNames(admitted, facts);
  const snapshots = (facts.ec2Snapshots?.candidates ?? []).filter(
    (one) => one.volumeId !== unrelatedVolume && !isForeign(one, names),
  );
  if (selectVolumes({ candidates: [toBinnedCandidate(binned)] }, snapshots.map(fromEbsSnapshot)).chosen === null)
    return null;
  const claimCreatedAt = facts.cluster.claim?.createdAt ?? null;
  if (claimCreatedAt !== null && Date.parse(deletedAt) < Date.parse(claimCreatedAt))
    return [`${volumeId} was deleted before the PVC was created, so it belongs to an earlier PVC of this name`];
  const own = snapshots.filter((one) => one.volumeId === volumeId);
  if (
    own.some(
      ({ clusters, matches }) => classifyOwner(clusters, names, matches.includes('csi-snapshot-handle')) === 'own',
    )
  )
    return [];
  if (facts.clusterSnapshots.snapshots.some(({ content }) => content.volumeHandle === volumeId)) return [];
  return [
    facts.volumeIdBasis === 'saved definition'
      ? `only a saved definition links ${volumeId} to the PVC, which may have had another volume since`
      : `the snapshots of ${volumeId} have no tag of this cluster, and another cluster may have a PVC of this name`,
  ];
}

/** Names deleted volumes that have newer data than the plan restores. Approval is required unless that data was given up. */
export function warnOfUnusedBinnedVolumes(
  { dataFrom, source }: RebindPlanData,
  { cluster, namespace, pvc, force = false }: VolumeRebindInput,
  { recycleBin, ec2Volume }: RebindFacts,
): Amendment {
  if (recycleBin === undefined || dataFrom === 'now') return {};
  const since = Date.parse(dataFrom) || 0;
  const unused = recycleBin.volumes
    .filter(({ volumeId }) => source.kind !== 'ebs-volume' || source.volumeId !== volumeId)
    .filter(({ deletedAt }) => Date.parse(deletedAt) > since)
    .slice(0, 5)
    .map(
      (one) =>
        `${describeBinnedVolume(one)} has the writes up to ${formatTime(one.deletedAt)}, and is not used; to restore it instead, run: ${formatCommand({ cluster, namespace, pvc, volumeId: one.volumeId, force: true })}`,
    );
  const deleting =
    ec2Volume?.state === 'deleting' && unused.length === 0
      ? [
          `${ec2Volume.volumeId} is still being deleted: if a retention rule covers it, re-run once it is in the Recycle Bin`,
        ]
      : [];
  return { warnings: [...unused, ...deleting], doubts: force ? [] : unused };
}
