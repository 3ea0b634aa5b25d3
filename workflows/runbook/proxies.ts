import { proxyActivities } from '@temporalio/workflow';
import type { RunbookActivities } from '../../activities/runbooks/contract.ts';
import { soon } from '../recovery/retries.ts';

export const { storeRunbook, readRunbookStanding } = proxyActivities<RunbookActivities>(soon);
