import type { Inventory } from '../../../config/schema.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { forEachLimited } from '../../../lib/concurrency.ts';
import { findCluster } from '../../admission/admission.ts';
import { type ActivityRuntime, activityRuntime } from '../../runtime/activity-runtime.ts';
import { poll } from '../../runtime/polling.ts';
import { withAwsCluster } from '../core/cluster-scope.ts';
import type { Ec2Regions } from '../ec2/port.ts';
import type { ShareInput, SnapshotSharingActivities } from './contract.ts';
import { findSnapshots, planSharing, snapshotsAtOnce } from './plan.ts';
import type { SnapshotAccount, SnapshotPermissions } from './port.ts';

export interface SnapshotSharingDependencies {
  readonly inventory: Inventory;
  readonly ec2: Ec2Regions;
  readonly permissions: { region(name: string): SnapshotPermissions };
  readonly pace?: ActivityRuntime;
}

export function createSnapshotSharingActivities({
  inventory,
  ec2,
  permissions,
  pace = activityRuntime,
}: SnapshotSharingDependencies): SnapshotSharingActivities {
  function open(cluster: string): SnapshotAccount {
    const { region } = findCluster(inventory, cluster);
    return withAwsCluster(cluster, () => ({
      cluster,
      ec2: ec2.region(region),
      permissions: permissions.region(region),
    }));
  }

  return {
    /** Safe to retry: reads and dry runs only. */
    readSnapshotSharing: async (input) =>
      planSharing(open(input.fromCluster), open(input.cluster), input, pace.signal()),

    /** Safe to retry: the recovery's tag comes first, and marks the permission as temporary. */
    shareSnapshots: async (input) => shareSnapshots(open(input.fromCluster), open(input.cluster), input, pace),

    /** Safe to retry: finds the snapshots by the recovery's tag, and deletes that tag last. */
    unshareSnapshots: async ({ fromCluster, cluster, recoveryId }) =>
      unshareSnapshots(open(fromCluster), open(cluster), recoveryId, pace),
  };
}

/**
 * Each recovery tags a snapshot before sharing it, and the last one revokes the permission. A permission without such
 * a tag was granted by an operator and is never revoked. The key ends in the recovery ID. The value is
 * `<snapshot>/<account>`, because Velero copies tags to volumes and their snapshots.
 */
const tagPrefix = 'rekindle.io/shared/';
const releasing = '/releasing';
const waitSeconds = 60;

/** The values of the tags that recoveries have set for this snapshot and account. */
async function readHolds(
  source: SnapshotAccount,
  snapshotId: string,
  accountId: string,
  pace: ActivityRuntime,
  exceptKey = '',
) {
  const snapshot = (await findSnapshots(source.ec2, [snapshotId], pace.signal())).get(snapshotId);
  return Object.entries(snapshot?.tags ?? {}).flatMap(([key, value]) =>
    key.startsWith(tagPrefix) && key !== exceptKey && value.startsWith(`${snapshotId}/${accountId}`) ? value : [],
  );
}

export async function shareSnapshots(
  source: SnapshotAccount,
  target: SnapshotAccount,
  { snapshotIds, recoveryId }: ShareInput,
  pace: ActivityRuntime,
): Promise<{ alreadyShared: number }> {
  const accountId = await target.ec2.callerAccountId(pace.signal());
  const { permissions } = source;
  let alreadyShared = 0;
  await forEachLimited(snapshotIds, snapshotsAtOnce, async (id) => {
    const isShared = async () => (await permissions.listAccounts(id)).some((one) => one === accountId || one === 'all');
    // Read twice: another recovery may have revoked its permission and deleted its tag in between.
    if ((await isShared()) && (await readHolds(source, id, accountId, pace)).length === 0 && (await isShared())) {
      alreadyShared += 1;
      return;
    }
    await permissions.setTag(id, `${tagPrefix}${recoveryId}`, `${id}/${accountId}`);
    await permissions.setShared(id, accountId, true);
  });
  await poll(pace, waitSeconds, 'ebs-snapshot', async () => {
    const visible = await findSnapshots(target.ec2, snapshotIds, pace.signal());
    const hidden = snapshotIds.find((id) => !visible.has(id));
    return hidden === undefined ? { done: null } : { missing: `${hidden} is not visible to account ${accountId} yet` };
  });
  return { alreadyShared };
}

/** `target` is null if it creates no volumes from the snapshots. */
export async function unshareSnapshots(
  source: SnapshotAccount,
  target: SnapshotAccount | null,
  recoveryId: string,
  pace: ActivityRuntime,
): Promise<{ released: number }> {
  const key = `${tagPrefix}${recoveryId}`;
  const tagged = await source.ec2.snapshots({ owner: 'self', filters: { 'tag-key': [key] } }, pace.signal());
  const held = tagged.flatMap(({ snapshotId, tags }) => {
    const [ofSnapshot, accountId = ''] = (tags[key] ?? '').split('/');
    return ofSnapshot === snapshotId ? [{ snapshotId, accountId }] : [];
  });
  const ids = held.map(({ snapshotId }) => snapshotId);
  if (target !== null) await waitForVolumes(target, ids, pace);
  await forEachLimited(held, snapshotsAtOnce, async ({ snapshotId, accountId }) => {
    const own = `${snapshotId}/${accountId}`;
    await source.permissions.setTag(snapshotId, key, `${own}${releasing}`);
    // Until the permission agrees with the tags: other recoveries may start or end meanwhile.
    for (let applied: boolean | null = null; ; ) {
      const isNeeded = (await readHolds(source, snapshotId, accountId, pace, key)).includes(own);
      if (isNeeded === applied) break;
      await source.permissions.setShared(snapshotId, accountId, isNeeded);
      applied = isNeeded;
    }
    await source.permissions.setTag(snapshotId, key, null);
  });
  return { released: held.length };
}

/** Velero does not wait for its volumes. A target that is slow or unreachable does not keep the snapshots shared. */
async function waitForVolumes(
  target: SnapshotAccount,
  snapshotIds: readonly string[],
  pace: ActivityRuntime,
): Promise<void> {
  try {
    await poll(pace, waitSeconds, 'ebs-volume', async () => {
      const creating = await target.ec2.volumesLike({ status: ['creating'] }, pace.signal());
      const volume = creating.find(({ sourceSnapshotId }) => snapshotIds.includes(sourceSnapshotId ?? ''));
      return volume === undefined ? { done: null } : { missing: `${volume.volumeId} is still being created` };
    });
  } catch (error) {
    if (!(error instanceof RekindleError)) throw error;
  }
}
