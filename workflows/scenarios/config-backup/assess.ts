import type { SurveyedConfig } from '../../../activities/storage/config-archives/contract.ts';
import { findNewerFormatAfter } from '../../../contracts/etcd-snapshots.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import type { ConfigBackupInput } from './contract.ts';
import type { ConfigFacts } from './model.ts';
import { planConfigRestore, readConfigSettings, surveyConfig } from './proxies.ts';

/** Reads the settings and the archives, and for a restore compares the cluster with the archive. */
export async function assess(
  { input: { cluster, restore }, settings }: Admitted<ConfigBackupInput>,
  { recoveryId, workflowId }: ScenarioContext,
): Promise<ConfigFacts> {
  const place = { cluster, region: settings.region, bucket: settings.artefactBucket, recoveryId, workflowId };
  const own = await readConfigSettings({ cluster });
  const survey = await surveyConfig(place);
  const newest = latest(survey);
  const archive = restore?.archive === 'latest' ? newest : (restore?.archive ?? null);
  if (restore === undefined || archive === null || !own.canOpen) return { settings: own, survey, restore: null };
  const plan = await planConfigRestore({ ...place, archive, kinds: restore.kinds ?? null, approved: null });
  return { settings: own, survey, restore: { archive, plan } };
}

/**
 * The newest authentic archive, or else the newest. A later archive in a newer format wins, so that it is refused by
 * name.
 */
function latest({ archives, unsupported = [] }: SurveyedConfig): string | null {
  const isBackup = ({ key }: { readonly key: string }) => key.endsWith('-backup.yaml.age');
  const backups = archives.filter(isBackup);
  const readable = (backups.find(({ authenticity }) => authenticity === 'authentic') ?? backups[0])?.key ?? null;
  return findNewerFormatAfter(readable, unsupported.filter(isBackup))?.key ?? readable;
}
