/** Reads the PVs, and the EBS volumes and snapshots that the recorded replacements name. */

import { findExistingVolumes, maxFilterValues } from '../aws/ec2/deletion.ts';
import type { Ec2Region, Ec2Snapshot } from '../aws/ec2/port.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import type { PersistentVolume } from '../kubernetes/api/objects.ts';
import type { KubernetesPort } from '../kubernetes/api/port.ts';
import type { Storage } from './inspect.ts';
import type { Replacement } from './records.ts';

export async function readStorage(
  port: KubernetesPort,
  ec2: Ec2Region,
  replacements: readonly Replacement[],
  signal: AbortSignal,
): Promise<Storage> {
  const ids = new Set(replacements.flatMap(({ volumeId, oldVolumeId = '' }) => [volumeId, oldVolumeId]));
  const volumes = await findExistingVolumes(
    ec2,
    [...ids].filter((id) => id.startsWith('vol-')),
    signal,
  );
  const queries = {
    'snapshot-id': replacements.flatMap(({ snapshotIds }) => snapshotIds),
    'volume-id': replacements.flatMap(({ oldVolumeId = '' }) => (volumes.has(oldVolumeId) ? oldVolumeId : [])),
  };
  const snapshots = new Map<string, Ec2Snapshot>();
  for (const [filter, values] of Object.entries(queries)) {
    for (let from = 0; from < values.length; from += maxFilterValues) {
      const filters = { [filter]: values.slice(from, from + maxFilterValues) };
      for (const one of await ec2.snapshots({ owner: 'self', filters }, signal)) snapshots.set(one.snapshotId, one);
    }
  }
  return { volumes, snapshots: [...snapshots.values()], pvs: await listPvs(port, signal) };
}

/** Omits a deleted PV, which lingers until its finalizers are removed. */
export async function listPvs(port: KubernetesPort, signal?: AbortSignal): Promise<PersistentVolume[]> {
  const pvs = await port.list<PersistentVolume>(kinds.volume, {}, signal);
  return pvs.filter(({ metadata, status }) => metadata.deletionTimestamp === undefined || status?.phase !== 'Released');
}
