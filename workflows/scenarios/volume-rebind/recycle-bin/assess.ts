import type { Unread } from '../../../../activities/aws/recycle-bin/contract.ts';
import type { VolumeUsers } from '../../../../activities/kubernetes/volumes/contract.ts';
import { unrelatedVolume } from '../../../../contracts/backup-tools.ts';
import { claimTags } from '../../../../contracts/cluster-tags.ts';
import { volumeId as volumeIdRule } from '../../../../contracts/names.ts';
import type { Admitted } from '../../../../contracts/recovery/input.ts';
import {
  findMoreSnapshots,
  listBinnedSnapshots,
  listBinnedVolumes,
  readVolumeUsers,
} from '../../../shared/volumes/proxies.ts';
import type { VolumeRebindInput } from '../contract.ts';
import { listExistingVolumes } from '../ebs/choose-volume.ts';
import { classifyLoss } from '../ebs/source-choice.ts';
import type { RebindFacts } from '../model.ts';
import { listEbsPoints } from '../restore-points/ebs-snapshots.ts';
import { findLineage } from '../restore-points/list.ts';
import { readOptional } from '../sources/assess.ts';

/** Adds the PVC's deleted volumes and snapshots. The Recycle Bin lists no tags, so other records must supply the volume ids. */
export async function withRecycleBin(admitted: Admitted<VolumeRebindInput>, facts: RebindFacts): Promise<RebindFacts> {
  const { cluster, force = false, asOf, volumeId } = admitted.input;
  const { region } = admitted.settings;
  const { ec2Volume, ec2Snapshots, volumeUsers } = facts;
  const isAlive = classifyLoss(ec2Volume, null).kind === 'alive';
  const existing = [...listExistingVolumes(facts), ...(isAlive && ec2Volume ? [ec2Volume] : [])];
  const { abandoned, unconfirmed = [] } = findLineage(admitted, facts);
  const deletedIds = toVolumeIds([
    volumeId,
    ec2Volume?.volumeId,
    ...listEbsPoints(admitted, facts).map(({ snapshot, isForeign }) =>
      isForeign || snapshot.matches.join() === 'named' ? null : snapshot.volumeId,
    ),
    ...unconfirmed.map(({ volume }) => volume),
    ...facts.clusterSnapshots.snapshots.map(({ content }) => content.volumeHandle),
  ]).filter((id) => !existing.some((one) => one.volumeId === id));
  const needsSnapshot = volumeId === undefined && (!isAlive || force || asOf !== undefined);
  const replacedBy = isAlive && deletedIds.length === 0 && !needsSnapshot ? describeBlankPvc(facts) : undefined;
  if (deletedIds.length === 0 && !needsSnapshot && replacedBy === undefined) return facts;

  const unread = [...(facts.unread ?? [])];
  const list = async <Found extends object>(kind: string, ask: () => Promise<Found | Unread>, none: Found) => {
    const what = `deleted ${kind.toLowerCase()} in the Recycle Bin`;
    const found = await readOptional(what, ask, none, unread);
    if (!('unread' in found)) return found;
    unread.push(`${what} (check the IAM permission ec2:List${kind}InRecycleBin)`);
    return none;
  };
  const earlier = asOf === undefined ? [] : abandoned.map(({ volume }) => volume);
  const search = {
    volumeIds: toVolumeIds([ec2Volume?.volumeId, ...earlier]),
    snapshotIds: (ec2Snapshots?.missing ?? []).filter((id) => /^snap-[0-9a-f]+$/.test(id)),
  };
  const [{ volumes }, { snapshots }] = await Promise.all([
    deletedIds.length === 0 && replacedBy === undefined
      ? { volumes: [] }
      : list('Volumes', () => listBinnedVolumes({ region, volumeIds: deletedIds, ...(replacedBy && { replacedBy }) }), {
          volumes: [],
        }),
    needsSnapshot
      ? list('Snapshots', () => listBinnedSnapshots({ region, ...search }), { snapshots: [] })
      : { snapshots: [] },
  ]);
  const found = { ...facts, unread, recycleBin: { volumes, snapshots } };
  if (volumes.length === 0) return found;
  // Another PV may still refer to a deleted volume.
  const users = await readVolumeUsers({ cluster, volumeIds: volumes.map((one) => one.volumeId), instanceIds: [] });
  const objects = [...(volumeUsers?.objects ?? []), ...users.objects];
  const guessed = volumes.map((one) => one.volumeId).filter((id) => !deletedIds.includes(id));
  const others = await listVolumesOfOthers(admitted, guessed, users, unread);
  return {
    ...found,
    recycleBin: { volumes: volumes.filter((one) => !others.includes(one.volumeId)), snapshots },
    volumeUsers: { ...(volumeUsers ?? users), objects },
  };
}

/** Each costs a snapshot search. */
const maxGuesses = 50;

/** Of the volumes that only their size and time link to the PVC: those that a PV or a snapshot links to another PVC. */
async function listVolumesOfOthers(
  { input: { namespace, pvc }, settings: { region } }: Admitted<VolumeRebindInput>,
  volumeIds: readonly string[],
  users: VolumeUsers,
  unread: string[],
): Promise<readonly string[]> {
  const isOther = (
    claim: { readonly namespace?: string | undefined; readonly name?: string | undefined } | null,
  ): boolean => claim?.name !== undefined && (claim.name !== pvc || claim.namespace !== namespace);
  const isOfOther = async (volumeId: string): Promise<boolean> => {
    if (users.objects.some((user) => user.volumeId === volumeId && isOther(user.claim))) return true;
    const find = async () => (await findMoreSnapshots({ region, volumeId })).candidates;
    const snapshots = await readOptional(`snapshots of ${volumeId}`, find, [], unread);
    return snapshots.some(({ tags }) => isOther({ namespace: tags[claimTags.namespace], name: tags[claimTags.name] }));
  };
  const verdicts = await Promise.all(volumeIds.slice(0, maxGuesses).map(isOfOther));
  return volumeIds.filter((_id, index) => verdicts[index]);
}

/** A bound PVC whose volume was created empty, as after a reinstall. Reads of earlier releases lack the time of its PV. */
function describeBlankPvc({
  cluster: { claim, volume },
  ec2Volume,
}: RebindFacts): { createdAt: string; sizeGiB: number } | undefined {
  if (!claim?.createdAt || !volume?.createdAt || volume.claimUid !== claim.uid) return undefined;
  if (!ec2Volume?.shape || ec2Volume.sourceSnapshotId !== null) return undefined;
  return { createdAt: claim.createdAt, sizeGiB: ec2Volume.shape.sizeGiB };
}

function toVolumeIds(ids: readonly (string | null | undefined)[]): string[] {
  return [...new Set(ids.map((id) => id ?? ''))].filter((id) => id !== unrelatedVolume && volumeIdRule.accepts(id));
}
