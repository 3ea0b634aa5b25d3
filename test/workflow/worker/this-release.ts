/** The workflows of a small release: a recovery, what runs beside it, and the lease, which outlives every release. */
import { pinToWorkerBuild } from '../../../workflows/engine/pin-to-build.ts';
import { climbLadder } from '../engine/ladder.ts';

export { clusterLease } from '../../../workflows/services/lease/workflow.ts';
export { recoveryNotifications } from '../engine/ladder.ts';
export { climbLadder };

pinToWorkerBuild(climbLadder);
