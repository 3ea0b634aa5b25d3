/** Finds what the committed sets have left behind, and keeps it out of backups. */

import { marks } from '../../contracts/marks.ts';
import type { ReplacedVolume } from '../../contracts/recovery/report.ts';
import { forEachLimited } from '../../lib/concurrency.ts';
import { findExistingVolumes } from '../aws/ec2/deletion.ts';
import type { Ec2Snapshot } from '../aws/ec2/port.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../kubernetes/api/objects.ts';
import { excludeFromBackups } from '../kubernetes/volumes/leftover-label.ts';
import { getHandle } from '../kubernetes/volumes/volume-state.ts';
import type { RecordInput } from './contract.ts';
import type { SetContext } from './each-set.ts';

interface Found extends Pick<ReplacedVolume, 'namespace' | 'pvc' | 'volumeId'> {
  readonly pvName: string;
  readonly old: string | undefined;
}

const pvcsAtOnce = 10;

export async function recordReplacedVolumes(
  context: SetContext,
  { pvcs, isZoneFenced }: RecordInput,
): Promise<ReplacedVolume[]> {
  const { port, ec2, pace } = context;
  const readPv = async (name: string | undefined): Promise<PersistentVolume | null> =>
    name ? port.read<PersistentVolume>(kinds.volume, { name }, pace.signal()) : null;
  const found: Found[] = [];
  await forEachLimited(pvcs, pvcsAtOnce, async ({ namespace, pvc, oldPvName, oldVolumeId }) => {
    const claim = await port.read<PersistentVolumeClaim>(kinds.claim, { namespace, name: pvc }, pace.signal());
    const [pv, oldPv] = await Promise.all([readPv(claim?.spec.volumeName), readPv(oldPvName)]);
    if (pv === null) return;
    if (oldPv !== null) await excludeFromBackups(port, oldPv);
    const [volumeId, old] = [getHandle(pv), oldPv === null ? oldVolumeId : getHandle(oldPv)];
    found.push({ namespace, pvc, volumeId, pvName: pv.metadata.name, old: old === volumeId ? undefined : old });
  });
  found.sort((one, other) => `${one.namespace}/${one.pvc}`.localeCompare(`${other.namespace}/${other.pvc}`));

  const asked = found.flatMap(({ old }) => (!isZoneFenced && old?.startsWith('vol-') ? old : []));
  const [existing, snapshots] = await Promise.all([
    findExistingVolumes(ec2, asked, pace.signal()),
    found.some(({ volumeId }) => volumeId.startsWith('vol-')) ? listOwnSnapshots(context) : [],
  ]);
  // The snapshot of a peer belongs to no replaced PVC.
  const owners = snapshots.map(
    ({ volumeId, tags }) =>
      found.find(({ old, pvName }) => old === volumeId || pvName === tags[marks.persistentVolume]) ??
      (isZoneFenced ? undefined : found[0]),
  );
  return found.map((one) => {
    const { namespace, pvc, volumeId, old } = one;
    const isKept = old !== undefined && (existing.has(old) || !asked.includes(old));
    const snapshotIds = snapshots.flatMap(({ snapshotId }, index) => (owners[index] === one ? snapshotId : []));
    return { namespace, pvc, volumeId, ...(isKept && { oldVolumeId: old }), snapshotIds };
  });
}

/** Backups of the new volumes, and their copies, inherit the recovery's tag. */
async function listOwnSnapshots({ ec2, pace, holder: { recoveryId } }: SetContext): Promise<Ec2Snapshot[]> {
  const tagged = await ec2.snapshots(
    { owner: 'self', filters: { [`tag:${marks.recovery}`]: [recoveryId] } },
    pace.signal(),
  );
  if (tagged.length === 0) return [];
  const created = await ec2.volumesTagged({ [marks.recovery]: recoveryId }, pace.signal());
  return tagged.filter(
    ({ volumeId, tags }) =>
      !created.some((one) => one.volumeId === volumeId) &&
      !Object.keys(tags).some((key) => /^(aws:|dlm:|velero\.io\/backup$)/.test(key)),
  );
}
