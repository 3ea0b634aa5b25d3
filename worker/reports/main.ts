import { findCluster } from '../../activities/admission/admission.ts';
import { bucketRoles, getS3Options } from '../../activities/aws/s3/bucket-access.ts';
import { awsS3Regions } from '../../activities/aws/s3/client.ts';
import type { S3Regions } from '../../activities/aws/s3/port.ts';
import { CheckpointFolder } from '../../activities/storage/checkpoints/activities.ts';
import {
  listReports,
  type ReportBucket,
  readReport,
  readReportMarkdown,
} from '../../activities/storage/reports/stored-reports.ts';
import { readKeyFile } from '../../config/keys/key-file.ts';
import type { Settings } from '../../config/settings.ts';
import { parseWorkflowId, type ReportStore } from '../../contracts/recovery/stored-report.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';

/**
 * Reads reports from the artefact buckets with each cluster's role, else with this process's credentials. Needs no
 * worker or Temporal.
 */
export function openReportStore(
  { inventory, codecKeyFile, environment }: Settings,
  regions: S3Regions & { close(): void } = awsS3Regions({
    ...getS3Options(inventory),
    getRole: bucketRoles(inventory),
    fallBackToOwnCredentials: true,
  }),
): ReportStore {
  const keys = codecKeyFile === null ? null : readKeyFile(codecKeyFile);
  const clusterOf = (workflowId: string): string => parseWorkflowId(workflowId)?.cluster ?? '';
  const bucketOf = (cluster: string): ReportBucket => {
    const { region, buckets } = findCluster(inventory, cluster);
    return { s3: regions.region(region), bucket: buckets.artefacts, keys };
  };
  return {
    list: async (cluster, scenario) => listReports(bucketOf(cluster), cluster, scenario),
    read: async (recovery) => readReport(bucketOf(clusterOf(recovery.workflowId)), recovery),
    readMarkdown: async (recovery) => readReportMarkdown(bucketOf(clusterOf(recovery.workflowId)), recovery),
    async findUnfinished(workflowId) {
      // Checkpoints are encrypted, so an installation without keys has none.
      if (keys === null) return null;
      const cluster = clusterOf(workflowId);
      const { region, buckets } = findCluster(inventory, cluster);
      const checkpoints = new CheckpointFolder(
        {
          regions,
          keys: () => keys,
          installation: environment.installation,
          knownToTemporal: async () => false,
          pace: { now: Date.now, signal: () => AbortSignal.timeout(30_000) },
        },
        { region, bucket: buckets.artefacts, cluster },
      );
      const [found] = await checkpoints.lostRuns(workflowId);
      if (found === undefined) return null;
      if (found.kind !== 'lost') throw new RekindleError(found.code ?? 'checkpoint-unusable', found.reason);
      return `run ${found.recoveryId} saved a checkpoint at ${found.savedAt}`;
    },
    close: () => regions.close(),
  };
}
