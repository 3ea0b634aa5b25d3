/** Optional policy requirements: keeping the last good copy, a copy in another region, and Object Lock. */

import { sleep } from '@temporalio/workflow';
import type { BackupPolicyFacts } from '../../../activities/admission/contract.ts';
import type { SettledSnapshots } from '../../../activities/aws/ec2/contract.ts';
import type { SavedVolume } from '../../../activities/velero/backup/contract.ts';
import { ebsSnapshots } from '../../../contracts/ebs-driver.ts';
import type { Judgement } from '../../../contracts/recovery/result.ts';
import { formatTime, plural } from '../../../lib/text.ts';
import { flags } from '../../engine/flags.ts';
import type { Check, ScenarioContext, Step } from '../../engine/scenario.ts';
import type { ClusterBackups } from '../../shared/restore-points/contract.ts';
import { pathOf } from '../../shared/restore-points/found-point.ts';
import { listRestorePoints } from '../../shared/restore-points/list-restore-points.ts';
import { explainUnsaved } from '../../shared/velero/coverage.ts';
import type { BackupPlanData, BackupStepState } from './model.ts';
import { findSnapshots, keepLastCopies, limits, readBucketProtection, waitSnapshotsSettled } from './proxies.ts';

const mostNamed = 20;

/** The usable copies in the new backup, by `namespace/name` of the PVC. */
export function savedClaims({ outcome, completedSnapshots }: BackupStepState): ReadonlyMap<string, SavedVolume> {
  const completed = new Set(completedSnapshots);
  const usable = outcome?.volumes.filter((one) => explainUnsaved(one, outcome.backup.name, completed) === null);
  return new Map(usable?.map((one) => [`${one.namespace}/${one.claim}`, one]));
}

export function claimsLeft({ claims }: BackupPlanData, { gone }: BackupStepState): string[] {
  return claims.map(pathOf).filter((claim) => !gone.includes(claim));
}

export function keepStep(
  work: BackupPlanData,
  memory: BackupStepState,
  { recoveryId, workflowId }: ScenarioContext,
): Step[] {
  const { cluster, veleroNamespace, policy, keepHours } = work;
  if (keepHours === undefined) return [];
  const run = async () => {
    const { name: newest = '', phase } = memory.outcome?.backup ?? {};
    const saved = savedClaims(memory);
    const lacks = { whole: phase !== 'Completed', claims: claimsLeft(work, memory).filter((one) => !saved.has(one)) };
    if (!lacks.whole && lacks.claims.length === 0) return 'not needed: the new backup is complete';
    const until = new Date(Date.now() + keepHours * 3_600_000).toISOString();
    const kept = await keepLastCopies({
      cluster,
      veleroNamespace,
      recoveryId,
      workflowId,
      policy,
      newest,
      until,
      ...lacks,
    });
    return kept.length === 0
      ? 'no earlier backup contains the missing data'
      : `kept until ${formatTime(until)}: ${kept.join(', ')}`;
  };
  return [
    {
      id: 'keep-last-copies',
      label: 'Protect earlier backups',
      title: 'Extend the TTL of earlier backups if the new one is incomplete',
      target: `earlier backups of policy ${policy}`,
      ...{ effect: 'change', expectedSeconds: 1, skippable: true, undo: null, run },
    },
  ];
}

export function check(target: string, source: string, judge: () => Promise<Judgement>): Check {
  const about = { claim: 'restored', target, source } as const;
  return { ...about, run: async () => ({ ...about, ...(await judge()) }) };
}

type Requirements = Pick<BackupPlanData, 'offsiteHours' | 'locked'>;

/** `store` is Velero's bucket. Pure. */
export function planRequirements(
  { require = [], ttlHours }: BackupPolicyFacts,
  store: NonNullable<Requirements['locked']>,
): Requirements {
  return {
    ...(require.includes('other-region') && { offsiteHours: ttlHours }),
    ...(require.includes('object-lock') && { locked: store }),
  };
}

/** `claims` are the policy's PVCs, as `namespace/name`. */
export function requiredChecks(
  { cluster, offsiteHours, locked }: Requirements & { readonly cluster: string },
  claims: readonly string[],
): Check[] {
  const checks: Check[] = [];
  if (offsiteHours !== undefined && claims.length > 0) {
    const see = () => listRestorePoints({ cluster, namespace: null, claim: null, proofs: null }, () => {});
    checks.push(
      check('copies in another region', 'restore points of all tools', async () =>
        checkOffsiteCopies(claims, await see(), offsiteHours),
      ),
    );
  }
  if (locked !== undefined) {
    const judge = async () => checkObjectLock(await readBucketProtection(locked));
    checks.push(check(`Object Lock on s3://${locked.bucket}`, 'S3 GetObjectLockConfiguration', judge));
  }
  return checks;
}

/** Velero sets no lock itself, so only a default retention protects its objects. */
export function checkObjectLock({
  objectLock,
  retentionDays,
}: Awaited<ReturnType<typeof readBucketProtection>>): Judgement {
  if (objectLock && retentionDays !== undefined)
    return { outcome: 'proved', detail: `new objects are locked for ${plural(retentionDays, 'day')}` };
  return {
    outcome: 'disproved',
    detail: objectLock
      ? 'the bucket has no default retention, so backups are not locked'
      : 'Object Lock is not enabled',
    next: 'Enable Object Lock on the bucket, with a default retention.',
  };
}

export function checkOffsiteCopies(
  claims: readonly string[],
  { points, exposed, exposedOmitted, unread }: Pick<ClusterBackups, 'points' | 'exposed' | 'exposedOmitted' | 'unread'>,
  hours: number,
): Judgement {
  const young = points.filter(
    ({ usable, domain, ageSeconds }) => usable && domain === 'elsewhere' && (ageSeconds ?? Infinity) <= hours * 3_600,
  );
  const safe = new Set(young.map(({ claim }) => claim));
  // The remote copies of an exposed PVC may belong to another PVC of the same name.
  for (const { claim } of exposed) safe.delete(claim);
  const lacking = claims.filter((claim) => !safe.has(claim));
  const detail = `${claims.length - lacking.length} of ${plural(claims.length, 'PVC')} copied to another region within ${hours} h`;
  if (lacking.length === 0) return { outcome: exposedOmitted === 0 ? 'proved' : 'unknown', detail };
  return {
    outcome: unread.length === 0 ? 'disproved' : 'unknown',
    detail: [`${detail}; no copy found for ${lacking.slice(0, mostNamed).join(', ')}`, ...unread.slice(0, 3)].join(
      '; not read: ',
    ),
    next: 'Add `copies` to the policy, copy snapshots to a region listed in `snapshotCopies`, or use `moveSnapshotData` with a bucket in another region.',
  };
}

/**
 * Waits until none of the backup's EBS snapshots is pending, or until the timeout. Velero's plugin does not wait for
 * CreateSnapshot to finish, so a snapshot can stay `pending` for hours after the backup.
 */
export async function waitForSnapshots(region: string, volumes: readonly SavedVolume[]): Promise<SettledSnapshots> {
  const snapshotIds = snapshotsOf(volumes);
  if (snapshotIds.length === 0) return { completed: [], pending: [] };
  const deadline = Date.now() + limits.snapshots * 1000;
  for (let poll = 0; !flags.waitsForSnapshotsInActivity.isOn(poll); poll += 1) {
    const { candidates } = await findSnapshots({ region, snapshotHandles: snapshotIds });
    const listIds = (wanted: string) => candidates.filter(({ state }) => state === wanted).map((one) => one.snapshotId);
    const found = { completed: listIds('completed'), pending: listIds('pending') };
    if (found.pending.length === 0 || Date.now() >= deadline) return found;
    await sleep('5 seconds');
  }
  return waitSnapshotsSettled({ region, snapshotIds, limitSeconds: Math.max(0, (deadline - Date.now()) / 1000) });
}

/** The distinct EBS snapshot ids of the volumes, sorted. */
export function snapshotsOf(volumes: readonly SavedVolume[]): string[] {
  return ebsSnapshots(volumes.map(({ handle }) => handle));
}
