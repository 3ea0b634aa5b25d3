import type { VolumeCandidate } from '../../../../activities/aws/ec2/contract.ts';
import { marks } from '../../../../contracts/marks.ts';
import { isGeneratedName } from '../../../../contracts/pv-rules.ts';
import { isRestoredByVelero } from '../../../../contracts/restore-points/ownership.ts';
import type { RefusalCode } from '../../../../errors/codes.ts';
import { formatTime } from '../../../../lib/text.ts';
import type { RebindFacts } from '../model.ts';
import { knownVolumeId } from '../storage.ts';

export type VolumeChoice =
  | { readonly kind: 'none' }
  /** `doubts`: why an operator should confirm that it belongs to the PVC. */
  | {
      readonly kind: 'chosen';
      readonly volume: VolumeCandidate;
      readonly reason: string;
      readonly doubts: readonly string[];
    }
  | {
      readonly kind: 'refused';
      readonly code: RefusalCode;
      readonly message: string;
      readonly volumeIds: readonly string[];
    };

/** Existing volumes, attached or not, newest first. */
export function listExistingVolumes({ volumes }: Pick<RebindFacts, 'volumes'>): readonly VolumeCandidate[] {
  return volumes?.candidates.filter(({ state }) => state === 'available' || state === 'in-use') ?? [];
}

/**
 * Finds the surviving volume of a PVC whose PV was deleted. A generated PV name identifies it. A PVC name does not,
 * because it may be reused or exist in other clusters. Equally likely candidates are refused. Pure.
 */
export function chooseVolume(facts: RebindFacts, clusterNames: readonly string[]): VolumeChoice {
  const living = listExistingVolumes(facts);
  const pvName = facts.cluster.claim?.volumeName ?? null;
  if (pvName !== null) {
    const own = living.filter((volume) => listTaggedPvNames(volume).includes(pvName));
    const unique = isGeneratedName(pvName);
    const doubts = () => (unique ? [] : [`an earlier PV may also have been named ${pvName}`]);
    if (own.length > 0) return pickVolume(own, facts, `it was created for PV ${pvName}`, doubts);
  }
  const likely = living
    // The PVC names its PV, so a volume created for another PV belonged to an earlier PVC.
    .filter((volume) => pvName === null || listTaggedPvNames(volume).length === 0)
    .filter(({ clusters }) => clusters.length === 0 || clusters.some((name) => clusterNames.includes(name)));
  if (likely.length === 0) return { kind: 'none' };
  return pickVolume(likely, facts, 'it is the only volume that belongs to a PVC of this name', listOwnershipDoubts);
}

function listOwnershipDoubts({ volumeId, clusters, matches, tags }: VolumeCandidate): readonly string[] {
  return [
    ...(isRestoredByVelero({ volumeId, tags }) ? [`Velero restored ${volumeId}, perhaps into another namespace`] : []),
    ...(clusters.length > 0 ? [] : [`${volumeId} has no cluster tag, and another cluster may have a PVC of this name`]),
    ...(matches.includes('created-for-claim')
      ? []
      : [`${volumeId} is not tagged with the PVC's name; only a saved definition or a snapshot refers to it`]),
  ];
}

function pickVolume(
  volumes: readonly VolumeCandidate[],
  facts: RebindFacts,
  reason: string,
  doubts: (volume: VolumeCandidate) => readonly string[],
): VolumeChoice {
  const [only, ...others] = volumes;
  if (only !== undefined && others.length === 0) return { kind: 'chosen', volume: only, reason, doubts: doubts(only) };
  const saved = findSavedVolume(volumes, facts);
  if (saved !== null) {
    return { kind: 'chosen', volume: saved, reason: 'the newest saved definition names it', doubts: doubts(saved) };
  }
  return {
    kind: 'refused',
    code: 'volume-ambiguous',
    volumeIds: volumes.map(({ volumeId }) => volumeId),
    message: `${volumes.length} existing volumes may belong to it: ${volumes.map(describeVolume).join('; ')}`,
  };
}

/** The volume in the saved definition, unless a newer volume may have replaced it. */
function findSavedVolume(volumes: readonly VolumeCandidate[], { saved, savedAt }: RebindFacts): VolumeCandidate | null {
  const known = knownVolumeId(null, saved);
  const volume = volumes.find(({ volumeId }) => volumeId === known?.volumeId);
  if (volume === undefined || !savedAt) return null;
  const replaced = volumes.some(
    ({ volumeId, createdAt }) =>
      volumeId !== volume.volumeId && (createdAt === null || Date.parse(createdAt) >= Date.parse(savedAt)),
  );
  return replaced ? null : volume;
}

/** The PV names in the volume's tags. */
export function listTaggedPvNames({ tags }: Pick<VolumeCandidate, 'tags'>): readonly string[] {
  const inTree = /^kubernetes-dynamic-(.+)$/.exec(tags.Name ?? '')?.[1];
  const names = [
    tags['kubernetes.io/created-for/pv/name'],
    tags[marks.persistentVolume],
    tags.CSIVolumeName,
    tags['velero.io/pv'],
    inTree,
  ];
  return names.filter((name) => name !== undefined && name !== '') as readonly string[];
}

export function describeVolume({ volumeId, createdAt, shape, zone, clusters }: VolumeCandidate): string {
  const size = shape === null ? '' : `, ${shape.sizeGiB} GiB`;
  const cluster = clusters.length === 0 ? '' : `, tagged for cluster ${clusters.join(' or ')}`;
  return `${volumeId} (created ${formatTime(createdAt ?? 'at an unknown time')}${size} in ${zone}${cluster})`;
}
