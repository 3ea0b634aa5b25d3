import { proxyActivities } from '@temporalio/workflow';
import type { RunbookActivities } from '../../../activities/storage/runbooks/contract.ts';
import { soon } from '../../engine/retries.ts';

export const { storeRunbook, readRunbookStanding } = proxyActivities<RunbookActivities>(soon);
