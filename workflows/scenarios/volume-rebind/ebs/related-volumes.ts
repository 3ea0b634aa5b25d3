import { unrelatedVolume } from '../../../../contracts/backup-tools.ts';
import type { Admitted } from '../../../../contracts/recovery/input.ts';
import { listClones } from '../../../../contracts/restore-points/ownership.ts';
import { findVolumes, readVolumeUsers } from '../../../shared/volumes/proxies.ts';
import type { VolumeRebindInput } from '../contract.ts';
import type { RebindFacts } from '../model.ts';
import { knownVolumeId, savedVolume } from '../storage.ts';
import { listExistingVolumes } from './choose-volume.ts';

/**
 * Finds every EBS volume that any record links to the PVC, and the users of those that exist. A volume may exist even
 * if no Kubernetes object names it.
 */
export async function findRelatedVolumes(
  { input, settings }: Admitted<VolumeRebindInput>,
  facts: RebindFacts,
): Promise<Pick<RebindFacts, 'volumes' | 'volumeUsers'>> {
  const { cluster, namespace, pvc, volumeId } = input;
  const own = facts.ec2Volume;
  const volumes = await findVolumes({
    region: settings.region,
    claim: { namespace, name: pvc },
    ...collectVolumeReferences(facts),
    ...(volumeId !== undefined && { volumeId }),
  });
  const known = listExistingVolumes({ volumes });
  const living = own === null || known.some((volume) => volume.volumeId === own.volumeId) ? known : [...known, own];
  const alive = living.filter(({ state }) => state === 'available' || state === 'in-use');
  if (alive.length === 0) return { volumes };
  // The plan judges the PV's volume by its earlier read, which may show an attachment that has ended since.
  const instances = [...alive, own].flatMap((volume) => volume?.attachments ?? []).map(({ instanceId }) => instanceId);
  const volumeUsers = await readVolumeUsers({
    cluster,
    volumeIds: alive.map((volume) => volume.volumeId),
    instanceIds: [...new Set(instances)],
  });
  return { volumes, volumeUsers };
}

/** The volumes of the PVC's copies in other namespaces, unless the operator or the PVC's own records name them. Pure. */
export function findClones(
  { namespace, pvc, volumeId, snapshotId }: VolumeRebindInput,
  facts: RebindFacts,
): Set<string> {
  const { cluster, saved, volumes, volumeUsers, ec2Snapshots } = facts;
  const snapshots = ec2Snapshots?.candidates ?? [];
  const isOfOtherPvc = (id: string): boolean =>
    (volumeUsers?.objects ?? []).some(
      ({ volumeId, claim }) =>
        volumeId === id && claim !== null && (claim.namespace !== namespace || claim.name !== pvc),
    );
  const clones = listClones(volumes?.candidates ?? [], isOfOtherPvc);
  const named = snapshots.find((one) => one.snapshotId === snapshotId)?.volumeId;
  for (const id of [volumeId, named, knownVolumeId(cluster.volume, saved)?.volumeId]) clones.delete(id ?? '');
  return clones;
}

/** An existing PV identifies the volume. Without a PV, every other record is used. */
function collectVolumeReferences(facts: RebindFacts): {
  readonly pvNames: readonly string[];
  readonly volumeIds: readonly string[];
} {
  const { cluster, saved, ec2Volume, ec2Snapshots, clusterSnapshots } = facts;
  const own = ec2Volume === null ? [] : [ec2Volume.volumeId];
  if (cluster.volume !== null) return { pvNames: [], volumeIds: ec2Volume?.state === 'missing' ? [] : own };
  const pvNames = [cluster.claim?.volumeName, savedVolume(saved)?.metadata.name].filter((name) => !!name);
  const snapshots = ec2Snapshots?.candidates.filter(({ matches }) => matches.some((match) => match !== 'named')) ?? [];
  const volumeIds = [
    ...own,
    ...snapshots.map(({ volumeId }) => volumeId),
    ...clusterSnapshots.snapshots.map(({ content }) => content.volumeHandle),
  ].filter((id) => id !== null && id !== unrelatedVolume);
  return { pvNames: [...new Set(pvNames as string[])], volumeIds: [...new Set(volumeIds as string[])].slice(0, 200) };
}
