/** Which snapshots of a backup the target account can use, which the source can share with it, and why the rest is unusable. */

import pLimit from 'p-limit';
import { RekindleError } from '../../../errors/rekindle-error.ts';

import { groupBy } from '../../../lib/objects.ts';
import type { Ec2Region, Ec2Snapshot } from '../ec2/port.ts';
import { queriesById } from '../ec2/snapshot-search.ts';
import type { PlanSharingInput, SharingPlan } from './contract.ts';
import type { SnapshotAccount } from './port.ts';

type Obstacle = SharingPlan['obstacles'][number];

const maxNamed = 5;
export const snapshotsAtOnce = 8;

/** The snapshots that the account owns or may use. */
export async function findSnapshots(ec2: Ec2Region, ids: readonly string[], signal: AbortSignal) {
  const found = await Promise.all(queriesById(ids).map((query) => ec2.snapshots(query, signal)));
  return new Map(found.flat().map((snapshot) => [snapshot.snapshotId, snapshot]));
}

/** The source account may be lost, so a permanent failure there is a finding. */
function asFinding(error: unknown): RekindleError {
  if (error instanceof RekindleError && !error.retryable) return error;
  throw error;
}

export async function planSharing(
  source: SnapshotAccount,
  target: SnapshotAccount,
  { snapshotIds, csiSnapshotIds, describe }: PlanSharingInput,
  signal: AbortSignal,
): Promise<SharingPlan | null> {
  const all = [...new Set([...snapshotIds, ...csiSnapshotIds])].sort();
  const accountId = await target.ec2.callerAccountId(signal);
  const visible = await findSnapshots(target.ec2, all, signal);
  const foreign = all.filter((id) => visible.get(id)?.ownerAccountId !== accountId);
  if (foreign.length === 0) return null;
  const inSource = await findSnapshots(source.ec2, foreign, signal).catch(asFinding);
  const find = (id: string) => visible.get(id) ?? (inSource instanceof Map ? inSource.get(id) : undefined);
  const shareByHand = `aws ec2 modify-snapshot-attribute --region ${source.ec2.region} --snapshot-id ID --attribute createVolumePermission --operation-type add --user-ids ${accountId}`;
  const denied = ({ details, code }: RekindleError): Obstacle => ({
    problem: `not shared with account ${accountId}, and the credentials for ${source.cluster} cannot share them (${details.operation ?? 'AWS'}: ${details.awsError ?? code})`,
    fix: `Attach deploy/iam/snapshot-share.json to the role of ${source.cluster}, or run in its account: ${shareByHand}`,
  });
  const managedKeys = new Map<string, Promise<boolean | RekindleError>>();

  /** Null if the source can share it. */
  async function checkSharing(id: string): Promise<Obstacle | null> {
    if (source.ec2.region !== target.ec2.region) {
      return {
        problem: `in ${source.ec2.region}, but ${target.cluster} is in ${target.ec2.region}`,
        fix: `Copy them and create the volumes by hand (\`rekindle runbook\`), or use a backup with data mover or file system backups.`,
      };
    }
    if (inSource instanceof RekindleError) return denied(inSource);
    const snapshot = inSource.get(id);
    if (snapshot === undefined)
      return { problem: `not found in the account of ${source.cluster}`, fix: 'Choose another `backup`.' };
    const { kmsKeyId } = snapshot;
    if (kmsKeyId !== null) {
      const isManaged = managedKeys.get(kmsKeyId) ?? source.permissions.isAwsManagedKey(kmsKeyId).catch(asFinding);
      managedKeys.set(kmsKeyId, isManaged);
      // If the key cannot be read, EC2 decides when the snapshot is shared.
      if ((await isManaged) === true) {
        return {
          problem: 'encrypted with the AWS managed key aws/ebs, which no other account can use',
          fix: `Move the volumes of ${source.cluster} to a customer managed key (\`kmsKeyId\` of the StorageClass) and take a new backup, or use a backup with data mover or file system backups.`,
        };
      }
    }
    if (csiSnapshotIds.includes(id)) {
      return {
        problem: `CSI snapshots that are not shared with account ${accountId}`,
        fix: `Share them until their PVCs are bound. Run in the account of ${source.cluster}: ${shareByHand}`,
      };
    }
    return source.permissions.checkMayShare(id, accountId).then(
      () => null,
      (error: unknown) => denied(asFinding(error)),
    );
  }

  const limited = pLimit(snapshotsAtOnce);
  const checked = await Promise.all(
    foreign.map(async (id) => {
      const snapshot = find(id);
      const unready = snapshot && checkState(snapshot);
      if (unready) return { id, snapshot, isShareable: false, obstacle: unready };
      const obstacle = await limited(() => checkSharing(id));
      return { id, snapshot, isShareable: obstacle === null, obstacle: visible.has(id) ? null : obstacle };
    }),
  );
  const usable = checked.flatMap(({ snapshot, obstacle }) => (obstacle === null && snapshot ? [snapshot] : []));
  const blocked = checked.flatMap(({ id, obstacle }) => (obstacle === null ? [] : [{ id, ...obstacle }]));
  return {
    accountId,
    // Including those that are visible now: another recovery may have shared them, and will revoke that.
    toShare: checked.filter(({ isShareable }) => isShareable).map(({ id }) => id),
    described: usable.filter(({ snapshotId }) => describe.includes(snapshotId)),
    kmsKeyIds: [...new Set(usable.flatMap(({ kmsKeyId }) => kmsKeyId ?? []))].sort(),
    obstacles: [...groupBy(blocked, ({ problem }) => problem)].map(([problem, some]) => {
      const ids = some.slice(0, maxNamed).map(({ id }) => id);
      const more = some.length > maxNamed ? ` and ${some.length - maxNamed} more` : '';
      return { problem: `${ids.join(', ')}${more}: ${problem}`, fix: some[0]?.fix ?? '' };
    }),
  };
}

function checkState({ state, storageTier }: Ec2Snapshot): Obstacle | null {
  if (storageTier === 'archive')
    return { problem: 'archived', fix: 'Restore them (`aws ec2 restore-snapshot-tier`), or choose another `backup`.' };
  if (state === 'completed') return null;
  return { problem: `in state ${state}`, fix: 'Wait until they are completed, or choose another `backup`.' };
}
