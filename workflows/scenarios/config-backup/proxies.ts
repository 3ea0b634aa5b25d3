import { proxyActivities } from '@temporalio/workflow';
import type { ConfigurationActivities } from '../../../activities/storage/config-archives/contract.ts';
import { changing, reading } from '../../engine/retries.ts';

export const { readConfigSettings, surveyConfig, checkConfigArchive, planConfigRestore } =
  proxyActivities<ConfigurationActivities>(reading);
export const { saveConfig, pruneConfigArchives, applyConfig } = proxyActivities<ConfigurationActivities>(changing);
