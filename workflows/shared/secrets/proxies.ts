import { proxyActivities } from '@temporalio/workflow';
import type { SecretActivities } from '../../../activities/restore/secrets/contract.ts';
import { proxyReads } from '../../engine/direct-calls.ts';
import { surveying, writingInBulk } from '../../engine/retries.ts';
import { limits } from '../velero/proxies.ts';

export const { findChangedSecrets, findUnrevertedSecrets } = proxyReads<SecretActivities>(surveying);
export const { revertSecrets } = proxyActivities<SecretActivities>(writingInBulk(limits.applying));
