/** Compares the recorded replacements with the cluster and EC2. Pure. */

import { getFormerPolicy } from '../../contracts/pv-rules.ts';
import { groupBy } from '../../lib/objects.ts';
import type { Ec2Snapshot, Ec2Volume } from '../aws/ec2/port.ts';
import type { PersistentVolume } from '../kubernetes/api/objects.ts';
import { isExcludedLeftover } from '../kubernetes/volumes/leftover-label.ts';
import { getHandle, getReleaseTime } from '../kubernetes/volumes/volume-state.ts';
import { isRetained } from '../restore/volumes/lineage.ts';
import type { Leftover } from './contract.ts';
import type { Replacement } from './records.ts';

export interface Storage {
  readonly pvs: readonly PersistentVolume[];
  readonly volumes: ReadonlyMap<string, Ec2Volume>;
  /** The recorded ones, and those of the old volumes. */
  readonly snapshots: readonly Ec2Snapshot[];
}

type Item = Omit<Leftover, 'namespace' | 'pvc' | 'recoveredAt' | 'isUnverified'>;

/** `replacements` and the result are oldest first. */
export function listLeftovers(replacements: readonly Replacement[], storage: Storage): Leftover[] {
  const pvsOf = groupBy(storage.pvs, getHandle);
  const lastLeft = new Map(replacements.map((one) => [one.oldVolumeId, one]));
  const byPvc = groupBy(replacements, ({ namespace, pvc }) => `${namespace}/${pvc}`);
  const all = [...byPvc.values()].flatMap((history) => {
    const last = history.at(-1) as Replacement;
    const { namespace, pvc, endedAt, volumeId } = last;
    const current = pvsOf.get(volumeId)?.find((pv) => pv.status?.phase === 'Bound' && belongsTo(pv, last));
    const source = storage.volumes.get(volumeId)?.sourceSnapshotId;
    const temporary = new Set(history.flatMap(({ snapshotIds }) => snapshotIds));
    const lasting = storage.snapshots.filter(
      ({ snapshotId, state }) => state === 'completed' && (!temporary.has(snapshotId) || snapshotId === source),
    );
    const items = history.flatMap((one) => {
      const { oldVolumeId: id } = one;
      const isOld = id !== undefined && id !== volumeId && lastLeft.get(id) === one;
      return [
        ...(isOld ? describeVolume(id, one, pvsOf.get(id) ?? [], storage.volumes.get(id), lasting) : []),
        ...storage.snapshots
          .filter(({ snapshotId }) => one.snapshotIds.includes(snapshotId))
          .map((snapshot) => describeSnapshot(snapshot, one, lasting)),
      ];
    });
    if (current && isRetained(current) && getFormerPolicy(current) !== 'Retain')
      items.push({ kind: 'policy', id: volumeId, leftAt: endedAt, pvs: [current.metadata.name] });
    const moved = current ? undefined : 'the PVC no longer has the volume of its last recovery';
    return items.map((item) => ({
      ...item,
      namespace,
      pvc,
      recoveredAt: endedAt,
      isUnverified: !last.isVerified,
      obstacle: item.kind === 'exclusion' ? undefined : (item.obstacle ?? moved),
    }));
  });
  return all.sort((one, other) => one.leftAt.localeCompare(other.leftAt) || one.id.localeCompare(other.id));
}

function belongsTo({ spec: { claimRef } }: PersistentVolume, { namespace, pvc }: Replacement): boolean {
  return claimRef?.namespace === namespace && claimRef.name === pvc;
}

function describeVolume(
  id: string,
  replacement: Replacement,
  pvs: readonly PersistentVolume[],
  volume: Ec2Volume | undefined,
  lasting: readonly Ec2Snapshot[],
): Item[] {
  if (pvs.length === 0 && volume === undefined) return [];
  const used = pvs.filter(
    (pv) => pv.status?.phase !== 'Released' || !pv.spec.claimRef?.uid || !belongsTo(pv, replacement),
  );
  const leftAt = [replacement.endedAt, ...pvs.map(getReleaseTime)].sort().at(-1) ?? '';
  const item: Item = {
    kind: 'volume',
    id,
    leftAt,
    pvs: pvs.map(({ metadata }) => metadata.name),
    obstacle: findObstacle(id, used, volume),
    ...(volume && { sizeGiB: volume.shape.sizeGiB, unsavedSince: findLastSnapshotTime(id, lasting) }),
  };
  const excluded = used.filter(isExcludedLeftover).map(({ metadata }) => metadata.name);
  return excluded.length === 0 ? [item] : [item, { kind: 'exclusion', id, leftAt, pvs: excluded }];
}

function findObstacle(
  id: string,
  [used]: readonly PersistentVolume[],
  volume: Ec2Volume | undefined,
): string | undefined {
  if (used !== undefined) return `PV ${used.metadata.name} is in use again`;
  if (!id.startsWith('vol-')) return 'it is not on EBS; to delete it, set the reclaim policy of its PV to Delete';
  const [attachment] = volume?.attachments ?? [];
  return attachment && `it is attached to ${attachment.instanceId}`;
}

function describeSnapshot(snapshot: Ec2Snapshot, { endedAt }: Replacement, lasting: readonly Ec2Snapshot[]): Item {
  const { snapshotId: id, sizeGiB, volumeId, startedAt } = snapshot;
  // A later snapshot of a peer has the recovered data, and not what the peer discarded.
  const earlier = lasting.filter((one) => (one.startedAt ?? '') < endedAt);
  const savedAt = findLastSnapshotTime(volumeId, earlier);
  const isSaved = lasting.includes(snapshot) || (savedAt ?? '') > (startedAt ?? '');
  return { kind: 'snapshot', id, leftAt: endedAt, sizeGiB, pvs: [], ...(!isSaved && { unsavedSince: savedAt }) };
}

function findLastSnapshotTime(volumeId: string | null, snapshots: readonly Ec2Snapshot[]): string | null {
  return (
    snapshots
      .flatMap((one) => (one.volumeId === volumeId && one.startedAt) || [])
      .sort()
      .at(-1) ?? null
  );
}
