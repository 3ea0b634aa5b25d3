/** Snapshots of intact volumes that are about to move. */

import { ApplicationFailure, isCancellation, proxyActivities } from '@temporalio/workflow';
import type {
  FreshSnapshots,
  SnapshotZoneVolumesInput,
  ZoneActivities,
} from '../../../activities/kubernetes/zones/contract.ts';
import { changesAssumption, estimateChangesSeconds } from '../../../contracts/ebs-timing.ts';
import { failureDetails } from '../../../errors/advice.ts';
import type { Code } from '../../../errors/codes.ts';
import { plural } from '../../../lib/text.ts';
import { failureFacts } from '../../engine/failure.ts';
import { waiting } from '../../engine/retries.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';

/** The activity gives up soon after its deadline, even if EC2 does not respond. */
const graceSeconds = 90;

/** In multiples of `limitSeconds`. EC2 can show 0% or 99% for most of a snapshot's time, so a percentage is no heartbeat. */
export interface SnapshotPatience {
  /** Default: no limit. */
  readonly maxWaits?: number;
  /** For a snapshot that stays at 0%. Default: 1. */
  readonly waitsAtZero?: number;
  /** For one that stays at a higher percentage. Default: 1. */
  readonly waitsUnchanged?: number;
}

/**
 * Waits for as long as a pending snapshot is within that patience. With `gatherSeconds`, it
 * returns once any set has no pending snapshot. A failure is part of the result. Idempotent: a second call waits for the same snapshots.
 */
export async function takeSnapshots(
  input: SnapshotZoneVolumesInput,
  { report }: Pick<ScenarioContext, 'report'>,
  { maxWaits = Infinity, waitsAtZero = 1, waitsUnchanged = 1 }: SnapshotPatience = {},
): Promise<FreshSnapshots> {
  const { snapshotZoneVolumes } = proxyActivities<ZoneActivities>(waiting(input.limitSeconds + graceSeconds));
  let result: FreshSnapshots = { completed: {}, error: null };
  let idleWaits = 0;
  for (let [{ volumes }, waits] = [input, 1]; ; waits += 1) {
    const before = result;
    const found = await snapshotZoneVolumes({ ...input, volumes }).catch((cause: unknown): FreshSnapshots => {
      if (isCancellation(cause)) throw cause;
      return { ...before, error: failureFacts(cause).message };
    });
    result = { ...found, completed: { ...before.completed, ...found.completed }, error: found.error ?? before.error };
    const { pending = {} } = found;
    volumes = volumes.filter(({ volumeId }) => volumeId in pending);
    const hasProgressed = volumes.some(({ volumeId }) => (pending[volumeId] ?? 0) > (before.pending?.[volumeId] ?? 0));
    idleWaits = hasProgressed ? 0 : idleWaits + 1;
    const waitingSets = new Set(volumes.map(({ set }) => set));
    if (
      (input.gatherSeconds !== undefined && input.volumes.some(({ set }) => !waitingSets.has(set))) ||
      waits >= maxWaits ||
      volumes.length === 0 ||
      idleWaits >= (Object.values(pending).some((percent) => percent > 0) ? waitsUnchanged : waitsAtZero)
    )
      return result;
    report(`${plural(volumes.length, 'snapshot')} in progress, the slowest at ${Math.min(...Object.values(pending))}%`);
  }
}

interface EarlySnapshots {
  readonly largestGiB: number;
  readonly patience?: SnapshotPatience | undefined;
  record?(completed: FreshSnapshots['completed']): void;
}

/** The snapshot that follows the stop then copies only the blocks that have changed since. */
export function createEarlySnapshotStep(
  input: SnapshotZoneVolumesInput,
  context: ScenarioContext,
  { largestGiB, patience, record }: EarlySnapshots,
): Step {
  return {
    id: 'snapshot-early',
    label: 'Take early snapshots',
    title: 'Take snapshots while the pods still run, to shorten their downtime',
    target: plural(input.volumes.length, 'EBS volume'),
    effect: 'create',
    expectedSeconds: estimateChangesSeconds(largestGiB),
    precedesDowntime: true,
    assumption: changesAssumption,
    skippable: true,
    undo: null,
    run: async () => {
      const { completed, error } = await takeSnapshots({ ...input, isEarly: true }, context, patience);
      record?.(completed);
      const { length } = Object.keys(completed);
      const done = `${length} of ${input.volumes.length} completed${error === null ? '' : `; ${error}`}`;
      if (length === input.volumes.length) return done;
      throw createSnapshotFailure(
        done,
        'The pods still run. Decide `retry` to keep waiting, or `skip` to stop them and take the final snapshots.',
      );
    },
  };
}

export function createSnapshotFailure(message: string, advice: string): ApplicationFailure {
  const type: Code = 'snapshot-not-completed';
  return ApplicationFailure.create({ type, message, nonRetryable: true, details: failureDetails({}, advice) });
}
