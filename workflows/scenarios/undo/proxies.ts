import { proxyActivities } from '@temporalio/workflow';
import type { UndoActivities } from '../../../activities/undo/contract.ts';
import { proxyReads } from '../../engine/direct-calls.ts';
import { waiting } from '../../engine/retries.ts';

/** Each call makes one request for each report or object. */
const limitSeconds = 600;

export const { findUndoRecord, findOverwrittenObjects } = proxyReads<UndoActivities>(waiting(limitSeconds));
export const { returnObjects } = proxyActivities<UndoActivities>(waiting(limitSeconds));
