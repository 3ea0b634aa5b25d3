import { proxyActivities } from '@temporalio/workflow';
import type { ZonalShiftActivities } from '../../../activities/aws/zonal-shift/contract.ts';
import type { AutoscalingActivities } from '../../../activities/kubernetes/node-groups/contract.ts';
import type { ZoneActivities } from '../../../activities/kubernetes/zones/contract.ts';
import { proxyReads } from '../../engine/direct-calls.ts';
import { changing, reading, shortReadOptions, undoing, waiting } from '../../engine/retries.ts';

/** Timeouts, in seconds. */
export const limits = {
  /** Longer than the default grace period of a pod, and than the 50 s until an unreachable node is NotReady. */
  stop: 120,
  /** Each further wait for pods with a longer grace period. */
  stopAgain: 30,
  /** One batch of PVs, with a restart of the API server. */
  move: 300,
  /** Capacity is often scarce during a zone outage, and the existing nodes may be enough. */
  launchPatience: 60,
  /** The data check of one database. */
  database: 180,
} as const;

/** The longest timeout that the input allows. */
const longest = 7_200;
/** Added to Temporal's timeout, so that the activity times out first and reports the cause. */
const margin = 90;

export const {
  surveyZone,
  readZoneVolumes,
  waitZoneEvacuated: checkZoneEvacuated,
} = proxyReads<ZoneActivities>(reading);
export const { readZoneGroups } = proxyReads<ZoneActivities>(shortReadOptions);
export const { fenceZone } = proxyActivities<ZoneActivities>(changing);
export const { unfenceZone } = proxyActivities<ZoneActivities>(undoing);
export const { stopZonePods } = proxyActivities<ZoneActivities>(waiting(limits.stop + margin));
export const { releaseZoneVolumes } = proxyActivities<ZoneActivities>({
  ...undoing,
  startToCloseTimeout: limits.move * 1000,
});
export const { returnZoneVolumes } = proxyActivities<ZoneActivities>(waiting(limits.move));
export const { waitZoneEvacuated } = proxyActivities<ZoneActivities>(waiting(longest + margin));

export const { readZoneStatus } = proxyReads<ZonalShiftActivities>(reading);
/** The evacuation continues without the shift, so it must not wait long for ARC. */
export const { startZonalShift } = proxyActivities<ZonalShiftActivities>(waiting(90));
export const { cancelZonalShift } = proxyActivities<ZonalShiftActivities>(undoing);

export const { holdGroups, raiseCapacity } = proxyActivities<AutoscalingActivities>(changing);
export const { waitReplacements } = proxyActivities<AutoscalingActivities>(waiting(longest + margin));
export const { releaseGroups } = proxyActivities<AutoscalingActivities>(undoing);
