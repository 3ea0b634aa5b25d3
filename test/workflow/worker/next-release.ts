import { proxyActivities } from '@temporalio/workflow';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { ContinueAsNewState } from '../../../workflows/engine/carry.ts';
import { pinToWorkerBuild } from '../../../workflows/engine/pin-to-build.ts';
import { type LadderActivities, type LadderInput, climbLadder as lastLadder } from '../engine/ladder.ts';

export { clusterLease, recoveryNotifications } from './this-release.ts';

const { check } = proxyActivities<LadderActivities>({ startToCloseTimeout: '10 seconds' });

/** Looks once more, and first: no run of the release before could go on with it. */
export async function climbLadder(input: LadderInput, carry?: ContinueAsNewState): Promise<RecoveryResult> {
  const [, result] = await Promise.all([check({ cluster: input.cluster }), lastLadder(input, carry)]);
  return result;
}

pinToWorkerBuild(climbLadder);
