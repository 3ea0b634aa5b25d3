import { parseNativeSnapshots, parseVolumeRecords } from '../../velero/api/volume-infos.ts';
import type { GivenOptions } from '../plan/unused-options.ts';
import { createOccupantsReader } from '../volumes/place-pods.ts';
import { ClaimPlan } from '../volumes/plan-claims.ts';
import type { Selection } from './select-objects.ts';
import { describeInfos, type Source } from './source.ts';

export interface VolumePlan {
  readonly claims: ClaimPlan;
  /** Reads the nodes and their pods once. */
  readonly readOccupants: ReturnType<typeof createOccupantsReader>;
}

type SelectedVolumes = Pick<
  Selection,
  'input' | 'selected' | 'operators' | 'rebuiltVolumes' | 'includedResources' | 'labelSelector' | 'isOtherCluster'
>;

/** Decides which data each selected PVC gets. */
export async function planVolumes(
  { deps, saved, live, methods, backup: { infos }, summary, isOwnBackup, syncedFrom, crossing }: Source,
  { input, selected, operators, rebuiltVolumes, includedResources, labelSelector, isOtherCluster }: SelectedVolumes,
  storageClasses: GivenOptions['storageClasses'],
): Promise<VolumePlan> {
  const readOccupants = createOccupantsReader(deps, input.cluster);
  const claims = await ClaimPlan.create(deps, input, {
    readOccupants,
    saved,
    live,
    methods,
    rebuiltVolumes,
    storageClasses,
    selected: selected.filter((one) => !crossing?.withoutData.has(one) && !operators.leftOut.has(one)),
    snapshots: parseNativeSnapshots(infos, describeInfos(input)),
    infos: new Map(parseVolumeRecords(infos, describeInfos(input)).map((one) => [one.pvName ?? '', one])),
    savedAt: summary.startedAt,
    completedAt: summary.completedAt,
    claimSelector: includedResources?.includes('persistentvolumeclaims') === false ? null : (labelSelector ?? {}),
    isOwnBackup,
    isOtherCluster,
    fromCluster: crossing?.fromCluster ?? syncedFrom,
  });
  return { claims, readOccupants };
}
