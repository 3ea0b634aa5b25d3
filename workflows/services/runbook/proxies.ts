import { proxyActivities } from '@temporalio/workflow';
import type { RunbookActivities } from '../../../activities/storage/runbooks/contract.ts';
import { shortReadOptions } from '../../engine/retries.ts';

export const { storeRunbook, readRunbookStanding } = proxyActivities<RunbookActivities>(shortReadOptions);
