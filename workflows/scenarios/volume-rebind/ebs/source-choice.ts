import type { SnapshotCandidate, VolumeFacts } from '../../../../activities/aws/ec2/contract.ts';
import type { Verdict } from '../../../../contracts/recovery/plan.ts';
import type { RefusalCode } from '../../../../errors/codes.ts';
import type { RebindWork } from '../model.ts';

import type { PassedOver } from './passed-over.ts';

interface Found {
  /** For people. */
  readonly reason: string;
  readonly loss: Loss;
  /** Why a person must confirm the choice, whatever the policy says. */
  readonly doubts: readonly string[];
  readonly warnings: readonly string[];
}

/** Where the claim's data comes from. */
export type SourceChoice =
  | (Found & { readonly kind: 'volume'; readonly own: VolumeFacts; readonly snapshot: null })
  /** `own`: what EC2 says of the volume that was lost; null when it is not known which it was. */
  | (Found & {
      readonly kind: 'snapshot';
      readonly own: VolumeFacts | null;
      readonly snapshot: SnapshotCandidate;
      readonly passedOver: readonly PassedOver[];
    })
  | { readonly kind: 'stop'; readonly verdict: Exclude<Verdict<RebindWork>, { readonly kind: 'proceed' }> };

export type FoundSource = Exclude<SourceChoice, { readonly kind: 'stop' }>;

export function stopWithRefusal(code: RefusalCode, message: string): SourceChoice {
  return { kind: 'stop', verdict: { kind: 'refuse', code, message } };
}

/** What is proved of the volume. Pure. */
export type Loss =
  | { readonly kind: 'lost'; readonly basis: string }
  | { readonly kind: 'alive'; readonly basis: string }
  | { readonly kind: 'unknown'; readonly basis: string };

/**
 * "Not found" proves a loss only where the volume lived: the region must be that of its zone. An attached or available volume is
 * alive, whatever its claim looks like. `zone` is the one that the cluster knows for the volume.
 */
export function judgeLoss(volume: VolumeFacts | null, zone: string | null): Loss {
  if (volume === null) return { kind: 'unknown', basis: 'there is no record of which volume it was' };
  const { volumeId, state, vantage } = volume;
  const where = `account ${vantage.accountId}, ${vantage.region}`;
  switch (state) {
    case 'missing':
      if (zone !== null && !zone.startsWith(vantage.region)) {
        return {
          kind: 'unknown',
          basis: `EC2 does not know ${volumeId} in ${vantage.region}, but the volume lay in ${zone}`,
        };
      }
      return { kind: 'lost', basis: `EC2 does not know ${volumeId} (${where})` };
    case 'deleted':
    case 'deleting':
    case 'error':
      return { kind: 'lost', basis: `EC2 says that ${volumeId} is ${state} (${where})` };
    case 'available':
    case 'in-use':
      return { kind: 'alive', basis: `EC2 says that ${volumeId} is ${state} (${where})` };
    case 'creating':
    case 'unknown':
      return { kind: 'unknown', basis: `EC2 says that ${volumeId} is ${state} (${where})` };
  }
}
