import { activityRuntime } from '../../runtime/activity-runtime.ts';
import { archiveSummary, checkArchive, pruneArchives, saveConfig } from './archives.ts';
import { collectConfiguration } from './collect.ts';
import type { ConfigurationActivities } from './contract.ts';
import type { ConfigDependencies } from './port.ts';
import { restoreConfig } from './restore.ts';
import { readRecords } from './stored-archives.ts';

export type { ConfigurationActivities } from './contract.ts';

export function createConfigurationActivities({
  pace = activityRuntime,
  ...rest
}: Omit<ConfigDependencies, 'pace'> & Partial<Pick<ConfigDependencies, 'pace'>>): ConfigurationActivities {
  const deps: ConfigDependencies = { ...rest, pace };
  return {
    /** Read-only. */
    async readConfigSettings({ cluster }) {
      return {
        recipients: deps.recipients(cluster),
        canOpen: deps.identities(cluster) !== null,
        keepCount: deps.keepCount(cluster),
      };
    },

    /** Read-only. */
    async surveyConfig(input) {
      const { counts, skipped } = await collectConfiguration(deps.clusters.cluster(input.cluster), pace.signal());
      const { records, distrusted, unsupported } = await readRecords(deps, input);
      return {
        counts,
        skipped,
        archives: records.map(archiveSummary),
        distrusted,
        ...(unsupported.length > 0 && { unsupported }),
      };
    },

    /**
     * Safe to retry: reuses this recovery's record. An archive without a record, left by a killed worker, is ignored.
     * @throws RekindleError `precondition-unmet` without a codec key
     */
    saveConfig: (input) => saveConfig(deps, input),

    /** Read-only. @throws RekindleError `definitions-damaged` if the archive cannot be decrypted */
    checkConfigArchive: (input) => checkArchive(deps, input),

    /** Idempotent. */
    pruneConfigArchives: (input) => pruneArchives(deps, input),

    /** A server-side dry run. @throws RekindleError `precondition-unmet` without an identity, `artefact-forged` */
    planConfigRestore: (input) => restoreConfig(deps, input, { rehearse: true }),

    /**
     * Safe to retry: skips unchanged objects. @throws RekindleError `artefact-changed` if the archive changed after
     * planning
     */
    applyConfig: (input) => restoreConfig(deps, input, { rehearse: false }),
  };
}
