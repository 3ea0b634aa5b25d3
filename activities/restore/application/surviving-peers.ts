/** Members of a replicated database that keep newer data while a restore gives another member that of the backup. */

import { formatStartCommand } from '../../../contracts/recovery/advice.ts';
import { groupBy } from '../../../lib/objects.ts';
import { formatList } from '../../../lib/text.ts';
import type { PersistentVolume, PersistentVolumeClaim, Workload } from '../../kubernetes/api/objects.ts';
import { getEbsVolumeId } from '../../kubernetes/volumes/volume-state.ts';
import type { PeerVolume } from '../../kubernetes/workloads/contract.ts';
import { PeerIndex } from '../../kubernetes/workloads/peers.ts';
import type { PlannedObject, Requirement } from '../core/contract.ts';
import type { LiveKinds } from '../core/live-kinds.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import type { ApplicationSources } from './sources.ts';

export interface SurvivingPeers {
  /** Those of one member of each database, to snapshot first. */
  readonly volumes: readonly PeerVolume[];
  readonly requirements: readonly Requirement[];
}

export function isDataWorkload({ resource }: Pick<SavedObject, 'resource'>): boolean {
  return resource === 'statefulsets.apps' || resource === 'deployments.apps';
}

function getsOlderData({ data }: PlannedObject): boolean {
  // A retained PV that replaces a bound one has been out of service.
  if (data?.source === 'retained') return data.replacesUid !== undefined;
  return data !== undefined && ['snapshot', 'copy', 'empty'].includes(data.source);
}

export async function findSurvivingPeers({ input, planned, saved, live }: ApplicationSources): Promise<SurvivingPeers> {
  const volumes = new Map<string, PeerVolume>();
  const requirements: Requirement[] = [];
  const workloads = groupBy(saved.filter(isDataWorkload), ({ namespace }) => namespace);
  for (const [from, claims] of groupBy(
    planned.filter(({ data }) => data !== undefined),
    (one) => one.from,
  )) {
    const older = claims.filter(getsOlderData);
    if (older.length === 0) continue;
    const index = new PeerIndex((workloads.get(from) ?? []).map(({ object }) => object as Workload));
    const byName = new Map(claims.map((one) => [one.name, one]));
    for (const { namespace: target, name: pvc } of older) {
      const namespace = target ?? '';
      const group = index.find(pvc);
      if (!group || group.role === 'replica') continue;
      const members = await Promise.all(
        group.peers.map((peer) => listKeptVolumes(live, namespace, peer.claims, byName)),
      );
      const survivors = members.filter(({ length }) => length > 0);
      if (survivors[0] === undefined) continue;
      // Other systems elect a leader among the members with the newest data.
      for (const { name, volume } of group.database ? survivors[0] : []) {
        const volumeId = getEbsVolumeId(volume);
        if (volumeId !== null) volumes.set(volumeId, { namespace, name, volumeId, pvName: volume.metadata.name });
      }
      const rebind = formatStartCommand({
        scenario: 'volume-rebind',
        input: { cluster: input.cluster, namespace, pvc },
      });
      requirements.push({
        detail: `PVC ${namespace}/${pvc} gets older data than its peers have in PVC ${formatList(survivors.flat().map(({ name }) => name))}${group.database ? ', and replication may overwrite theirs' : ''}`,
        next: group.database
          ? `While a replica still has its data, this command can restore from it instead: ${rebind}`
          : 'Rebuilding the member from its peers loses nothing.',
        isUnmet: false,
        needsApproval: true,
      });
    }
  }
  return { volumes: [...volumes.values()], requirements };
}

/** The existing PVs that these PVCs have after the restore. */
async function listKeptVolumes(
  live: LiveKinds,
  namespace: string,
  names: readonly string[],
  planned: ReadonlyMap<string, PlannedObject>,
): Promise<{ readonly name: string; readonly volume: PersistentVolume }[]> {
  const kept: { name: string; volume: PersistentVolume }[] = [];
  for (const name of names) {
    const plan = planned.get(name);
    if (plan !== undefined && getsOlderData(plan)) continue;
    const claim = (await live.find('persistentvolumeclaims', namespace, name)) as PersistentVolumeClaim | null;
    const volume = await live.find('persistentvolumes', null, plan?.data?.volumeName ?? claim?.spec.volumeName ?? '');
    if (volume !== null) kept.push({ name, volume: volume as PersistentVolume });
  }
  return kept;
}
