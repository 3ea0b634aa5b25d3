import type { AwsCallerContext, SnapshotCandidate, VolumeFacts } from '../../../../activities/aws/ec2/contract.ts';
import type { BinnedVolume } from '../../../../activities/aws/recycle-bin/contract.ts';
import type { Precondition, Verdict } from '../../../../contracts/recovery/plan.ts';
import type { Candidate } from '../../../../contracts/restore-points/select.ts';
import type { RefusalCode } from '../../../../errors/codes.ts';
import type { FreshSnapshot, PointOf, RebindPlanData } from '../model.ts';

interface ChoiceDetails {
  /** For display. */
  readonly reason: string;
  readonly loss: Loss;
  /** Reasons that require approval regardless of the policy. */
  readonly doubts: readonly string[];
  readonly warnings: readonly string[];
}

/** The source of the PVC's data. */
export type SourceChoice =
  | (ChoiceDetails & {
      readonly kind: 'volume';
      readonly own: VolumeFacts;
      readonly snapshot: null;
      /** Set if the volume must first be restored from the Recycle Bin. */
      readonly binned?: BinnedVolume;
      /** Set if the PVC has had another volume since. */
      readonly former?: Candidate | undefined;
    })
  /** `own`: the lost volume according to EC2; null if its id is unknown. */
  | (ChoiceDetails & {
      readonly kind: 'snapshot';
      readonly own: VolumeFacts | null;
      readonly snapshot: SnapshotCandidate;
      readonly fetch?: PointOf<'ebs-snapshot'>['fetch'];
      readonly fresh?: FreshSnapshot;
      readonly conditions?: readonly Precondition[];
    })
  /** No volume has the data, so a restore point is needed. */
  | { readonly kind: 'none'; readonly own: VolumeFacts | null }
  | { readonly kind: 'stop'; readonly verdict: Exclude<Verdict<RebindPlanData>, { readonly kind: 'proceed' }> };

export type FoundSource = Exclude<SourceChoice, { readonly kind: 'stop' | 'none' }>;

export function stopWithRefusal(code: RefusalCode, message: string): SourceChoice {
  return { kind: 'stop', verdict: { kind: 'refuse', code, message } };
}

/** Whether the volume is confirmed lost. */
export type Loss =
  | { readonly kind: 'lost'; readonly basis: string }
  | { readonly kind: 'alive'; readonly basis: string }
  | { readonly kind: 'unknown'; readonly basis: string };

/**
 * "Not found" confirms a loss only in the region of the volume's zone. An attached or available volume is alive,
 * whatever the state of its PVC. `zone` is the volume's zone according to the cluster.
 */
export function classifyLoss(volume: VolumeFacts | null, zone: string | null): Loss {
  if (volume === null) return { kind: 'unknown', basis: 'the id of the old volume is unknown' };
  const { volumeId, state, vantage } = volume;
  const where = `account ${vantage.accountId}, ${vantage.region}`;
  switch (state) {
    case 'missing':
      if (zone !== null && !zone.startsWith(vantage.region)) {
        return {
          kind: 'unknown',
          basis: `${volumeId} was not found in ${vantage.region}, but the volume was in ${zone}`,
        };
      }
      return { kind: 'lost', basis: `${volumeId} was not found in EC2 (${where})` };
    case 'deleted':
    case 'deleting':
    case 'error':
      return { kind: 'lost', basis: `EC2 reports ${volumeId} as ${state} (${where})` };
    case 'available':
    case 'in-use':
      return { kind: 'alive', basis: `EC2 reports ${volumeId} as ${state} (${where})` };
    case 'creating':
    case 'unknown':
      return { kind: 'unknown', basis: `EC2 reports ${volumeId} as ${state} (${where})` };
  }
}

/** A snapshot that a step takes or undeletes, as EC2 will describe it. */
export function describeFutureSnapshot(
  { accountId, region }: AwsCallerContext,
  known: Pick<SnapshotCandidate, 'snapshotId' | 'volumeId'> & Partial<SnapshotCandidate>,
): SnapshotCandidate {
  return {
    ...{ description: '', state: 'completed', progressPercent: 100, storageTier: 'standard', matches: ['volume-id'] },
    ...{ ownerAccountId: accountId, region, startedAt: null, completedAt: null, veleroBackup: null },
    ...{ sizeGiB: 1, encrypted: false, kmsKeyId: null, tags: {}, clusters: [], ...known },
  };
}
