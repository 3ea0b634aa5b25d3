import type { SnapshotCandidate } from '../../../activities/aws/ec2/contract.ts';
import type { SnapshotVolume } from '../../../activities/restore/core/contract.ts';
import type { SetPvc, VolumeSet } from '../../../activities/volume-sets/contract.ts';
import { getFormerPolicy } from '../../../contracts/pv-rules.ts';
import type { Precondition } from '../../../contracts/recovery/plan.ts';
import { getPvcKey } from '../../../contracts/volume-sets.ts';
import { claimToCreate } from '../../shared/volumes/claim-object.ts';
import { toNewVolume } from '../../shared/volumes/replacement.ts';
import {
  checkSnapshots,
  planVolumeFromSnapshot,
  snapshotsFix,
  usableSnapshot,
} from '../../shared/volumes/snapshot-volume.ts';
import { planVolumeObject } from '../../shared/volumes/volume-object.ts';
import type { SnapshotResults, VolumeMove } from './model.ts';

/** The volumes to create, in survey order. A precondition reports those with an unusable snapshot. Pure. */
export function planVolumeMoves(
  cluster: string,
  moved: readonly SnapshotVolume[],
  snapshots: SnapshotResults,
): readonly VolumeMove[] {
  return moved.flatMap((one, index) => {
    const snapshot = usableSnapshot(one, snapshots[index]);
    return snapshot === null ? [] : [planVolumeMove(cluster, one, snapshot)];
  });
}

function planVolumeMove(cluster: string, moved: SnapshotVolume, snapshot: SnapshotCandidate): VolumeMove {
  const { volume, claim, zone } = moved;
  const { name } = volume.metadata;
  const { name: claimName, namespace = '' } = claim.metadata;
  const made = planVolumeFromSnapshot(cluster, moved, snapshot);
  return {
    namespace: moved.namespace,
    claim: claimToCreate(claim, { volumeName: name }),
    object: planVolumeObject(volume, {
      name,
      namespace,
      claim: claimName,
      zone,
      sizeGiB: made.sizeGiB,
      attributesClassName: claim.spec.volumeAttributesClassName,
    }),
    formerPolicy: getFormerPolicy(volume),
    volume: made,
  };
}

interface MovedVolumes {
  readonly moved: readonly SnapshotVolume[];
  readonly count: number;
  readonly snapshots: SnapshotResults;
  readonly remapped: boolean;
}

/** The preconditions for creating volumes in other zones. Pure. */
export function movePreconditions({ moved, count, snapshots, remapped }: MovedVolumes): readonly Precondition[] {
  if (count === 0) return [];
  const ofClaim = ({ claim }: SnapshotVolume) => `${claim.metadata.namespace}/${claim.metadata.name}`;
  return [
    {
      name: 'EBS volumes can be created in the mapped zones',
      problem: 'EBS volumes cannot be created in the mapped zones',
      blocking: true,
      fix: snapshotsFix,
      ...checkSnapshots({ volumes: moved, count, snapshots }, ofClaim),
    },
    {
      name: 'moved volumes keep their namespace',
      problem: 'moved volumes would change their namespace',
      blocking: true,
      fix: 'Re-run without `namespaceMapping`, or without `zoneMapping`.',
      met: !remapped,
      detail: remapped
        ? 'with namespaceMapping, Velero would create a second volume in the old zone for each moved PV'
        : 'no namespace is mapped',
    },
  ];
}

export function describeMove({ volume, claim }: VolumeMove): string {
  return `PVC ${claim.metadata.namespace}/${claim.metadata.name} in ${volume.zone}, from ${volume.snapshotId}`;
}

/** Velero skips an existing PVC and its PV, but would wait ten minutes for each PV that has no PVC. Pure. */
export function toMovedSet(move: VolumeMove): VolumeSet {
  const { namespace = '', name } = move.claim.metadata;
  const newPvc = { desired: move.claim, replaceUid: null, original: null };
  const pvc: SetPvc = { namespace, name, ...toNewVolume(move), bind: 'swap-pv', newPvc, newNamespace: move.namespace };
  return { id: getPvcKey(pvc), pvcs: [pvc], holds: [] };
}
