import type { AwsVantage, SnapshotFacts } from '../../activities/ec2/contract.ts';
import type { RefusalCode } from '../../errors/codes.ts';

type Judged = Pick<
  SnapshotFacts,
  'snapshotId' | 'state' | 'progressPercent' | 'ownerAccountId' | 'storageTier' | 'sizeGiB'
>;

export interface SnapshotObstacle {
  readonly code: Extract<RefusalCode, `snapshot-${string}`>;
  readonly message: string;
  /** What a person does about it, and how long that takes. */
  readonly next: string;
}

/** Why no volume can be made of a snapshot now, in the account and region of the cluster; null when one can. Pure. */
export function snapshotObstacle(snapshot: Judged, { accountId, region }: AwsVantage): SnapshotObstacle | null {
  const { snapshotId, state, ownerAccountId, storageTier, progressPercent } = snapshot;
  if (ownerAccountId !== accountId) {
    return {
      code: 'snapshot-foreign-account',
      message: `${snapshotId} belongs to account ${ownerAccountId}, the cluster to ${accountId}`,
      next: copyAdvice(snapshot, region, region),
    };
  }
  if (state !== 'completed') {
    const progress = progressPercent === null ? '' : `, ${progressPercent} % done`;
    return {
      code: 'snapshot-not-completed',
      message: `${snapshotId} is ${state}${progress}`,
      next: state === 'pending' ? 'Wait until EC2 has completed it.' : 'Take another: this one stays as it is.',
    };
  }
  if (storageTier !== 'archive') return null;
  return {
    code: 'snapshot-archived',
    message: `${snapshotId} lies in the archive tier`,
    next: `Bring it back, which takes up to 72 hours: aws ec2 restore-snapshot-tier --region ${region} --snapshot-id ${snapshotId} --permanent-restore`,
  };
}

/** EC2 copies one snapshot no faster than this, where it is asked for a time, which it is in steps. */
const copiedMiBps = 500;
const stepMinutes = 15;

/** The shortest time that EC2 promises for a copy, seconds. Pure. */
export function copySeconds(sizeGiB: number): number {
  return Math.max(1, Math.ceil((sizeGiB * 1024) / copiedMiBps / 60 / stepMinutes)) * stepMinutes * 60;
}

/** The command that copies a snapshot to where the cluster is, and how long that takes. Pure. */
export function copyAdvice({ snapshotId, sizeGiB }: Pick<Judged, 'snapshotId' | 'sizeGiB'>, from: string, to: string) {
  return (
    `Copy it, then name the copy as snapshotId: aws ec2 copy-snapshot --region ${to} --source-region ${from} --source-snapshot-id ${snapshotId}. ` +
    `That may take hours; --completion-duration-minutes ${copySeconds(sizeGiB) / 60} is the shortest time that EC2 promises, for a fee.`
  );
}
