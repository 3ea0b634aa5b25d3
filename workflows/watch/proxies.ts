import { proxyActivities } from '@temporalio/workflow';
import type { DrillActivities } from '../../activities/drills/contract.ts';
import type { InventoryActivities } from '../../activities/inventory/contract.ts';
import { reading } from '../recovery/retries.ts';

export const { admitRecovery } = proxyActivities<InventoryActivities>(reading);
/** The next look comes by schedule: silence is reported after a while. */
export const { findEarlierDrills } = proxyActivities<DrillActivities>({
  ...reading,
  scheduleToCloseTimeout: '1 minute',
});
