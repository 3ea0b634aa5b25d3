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
    /** Safe to retry: reads only what the worker holds. */
    async readConfigSettings({ cluster }) {
      return {
        recipients: deps.recipients(cluster),
        canOpen: deps.identities(cluster) !== null,
        keepCount: deps.keepCount(cluster),
      };
    },

    /** Safe to retry: reads only. */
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
     * Safe to retry: looks for the record of this recovery first. An archive without a record, as a killed worker may leave, is none.
     * @throws RekindleError `precondition-unmet` without a codec key
     */
    saveConfig: (input) => saveConfig(deps, input),

    /** Safe to retry: reads only. @throws RekindleError `definitions-damaged` when it cannot be opened */
    checkConfigArchive: (input) => checkArchive(deps, input),

    /** Safe to retry: what is gone is not listed again. */
    pruneConfigArchives: (input) => pruneArchives(deps, input),

    /** Safe to retry: every object is asked as a dry run. @throws RekindleError `precondition-unmet` without an identity, `artefact-forged` */
    planConfigRestore: (input) => restoreConfig(deps, input, { rehearse: true }),

    /** Safe to retry: what is as it was saved is not written again. @throws RekindleError `artefact-changed` since the plan */
    applyConfig: (input) => restoreConfig(deps, input, { rehearse: false }),
  };
}
