import { proxyActivities } from '@temporalio/workflow';
import type { LeftoverActivities } from '../../../activities/leftovers/contract.ts';
import { proxyReads } from '../../engine/direct-calls.ts';
import { waiting } from '../../engine/retries.ts';

/** Each call reads the cluster's reports. */
const limitSeconds = 600;
export const { findLeftovers } = proxyReads<LeftoverActivities>(waiting(limitSeconds));
export const { removeLeftovers } = proxyActivities<LeftoverActivities>(waiting(limitSeconds));
