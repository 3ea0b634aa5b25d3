/** Compares the recorded replacements with the cluster and EC2. Pure. */

import { clustersOf } from '../../contracts/cluster-tags.ts';
import { getFormerPolicy } from '../../contracts/pv-rules.ts';
import { classifyOwner } from '../../contracts/restore-points/ownership.ts';
import { groupBy } from '../../lib/objects.ts';
import { formatList } from '../../lib/text.ts';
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

interface Inspection extends Storage {
  readonly pvsOf: ReadonlyMap<string, readonly PersistentVolume[]>;
  /** By volume: the last recovery that replaced it. */
  readonly lastLeft: ReadonlyMap<string | undefined, Replacement>;
  /** By volume: the last recovery that bound it. */
  readonly lastBound: ReadonlyMap<string, Replacement>;
  readonly ownNames: readonly string[];
}

/** `replacements` and the result are oldest first. `ownNames`: the cluster's names in tags. */
export function listLeftovers(
  replacements: readonly Replacement[],
  storage: Storage,
  ownNames: readonly string[] = [],
): Leftover[] {
  const inspection: Inspection = {
    ...storage,
    pvsOf: groupBy(storage.pvs, getHandle),
    lastLeft: new Map(replacements.map((one) => [one.oldVolumeId, one])),
    lastBound: new Map(replacements.map((one) => [one.volumeId, one])),
    ownNames,
  };
  return [...groupBy(replacements, ({ namespace, pvc }) => `${namespace}/${pvc}`).values()]
    .flatMap((history) => listLeftoversOfPvc(history, inspection))
    .sort((one, other) => one.leftAt.localeCompare(other.leftAt) || one.id.localeCompare(other.id));
}

function listLeftoversOfPvc(history: readonly Replacement[], inspection: Inspection): Leftover[] {
  const { pvsOf, volumes, snapshots, lastLeft } = inspection;
  const last = history.at(-1) as Replacement;
  const { namespace, pvc, endedAt, volumeId } = last;
  const current = pvsOf.get(volumeId)?.find((pv) => pv.status?.phase === 'Bound' && belongsTo(pv, last));
  const volume = volumes.get(volumeId);
  // The CSI driver of a self-managed cluster may use a name that the inventory does not have.
  const ownNames = [...inspection.ownNames, ...clustersOf(volume?.tags ?? {})];
  const temporary = new Set(history.flatMap(({ snapshotIds }) => snapshotIds));
  const lasting = snapshots.filter(
    ({ snapshotId, state }) =>
      state === 'completed' && (!temporary.has(snapshotId) || snapshotId === volume?.sourceSnapshotId),
  );
  const items = history.flatMap((one) => {
    const { oldVolumeId: id } = one;
    const isOld = id !== undefined && id !== volumeId && lastLeft.get(id) === one;
    return [
      ...(isOld ? describeVolume(id, one, { ...inspection, ownNames }, lasting) : []),
      ...snapshots
        .filter(({ snapshotId }) => one.snapshotIds.includes(snapshotId))
        .map((snapshot) => describeSnapshot(snapshot, one, lasting)),
    ];
  });
  if (current) items.push(...describeCurrentPv(current, last));
  const moved = current ? undefined : 'the PVC no longer has the volume of its last recovery';
  return items.map((item) => ({
    ...item,
    namespace,
    pvc,
    recoveredAt: endedAt,
    isUnverified: !last.isVerified,
    obstacle: item.kind === 'exclusion' ? undefined : (item.obstacle ?? moved),
  }));
}

function describeCurrentPv(pv: PersistentVolume, { volumeId, endedAt }: Replacement): Item[] {
  const common = { id: volumeId, leftAt: endedAt, pvs: [pv.metadata.name] };
  const items: Item[] = [];
  if (isRetained(pv) && getFormerPolicy(pv) !== 'Retain') items.push({ kind: 'policy', ...common });
  if (isExcludedLeftover(pv)) items.push({ kind: 'exclusion', ...common });
  return items;
}

function belongsTo({ spec: { claimRef } }: PersistentVolume, { namespace, pvc }: Replacement): boolean {
  return claimRef?.namespace === namespace && claimRef.name === pvc;
}

function describeVolume(
  id: string,
  replacement: Replacement,
  inspection: Inspection,
  lasting: readonly Ec2Snapshot[],
): Item[] {
  const pvs = inspection.pvsOf.get(id) ?? [];
  const volume = inspection.volumes.get(id);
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
    obstacle: findObstacle(id, used, volume) ?? (volume && findLaterOwner(volume, replacement, inspection)),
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

/** A report shows only whose volume it was when that recovery ended. */
function findLaterOwner(
  { volumeId, tags = {} }: Ec2Volume,
  { endedAt }: Replacement,
  { lastBound, ownNames }: Inspection,
): string | undefined {
  const bound = lastBound.get(volumeId);
  if (bound !== undefined && bound.endedAt > endedAt)
    return `a later recovery bound it to ${bound.namespace}/${bound.pvc}, so it may have newer data`;
  const clusters = clustersOf(tags);
  if (classifyOwner(clusters, ownNames) === 'foreign')
    return `its tags name the cluster ${formatList(clusters)}; if no other cluster needs it, tag it kubernetes.io/cluster/${ownNames[0]}=owned`;
  return undefined;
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
