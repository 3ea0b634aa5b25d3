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
import { findOffsiteAccess } from '../../config/offsite-access.ts';
import type { Settings } from '../../config/settings.ts';
import { findScenario } from '../../contracts/catalogue.ts';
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
  /** A drill from off-site copies saves its report in the drill cluster's bucket. */
  const listStandbys = (cluster: string, scenario: string): string[] =>
    Object.keys(inventory.clusters).filter(
      (name) =>
        findScenario(scenario)?.kind === 'drill' &&
        findOffsiteAccess(inventory, cluster, name) !== undefined &&
        bucketOf(name).bucket !== bucketOf(cluster).bucket,
    );
  const readFromEither = async <T>(workflowId: string, read: (bucket: ReportBucket) => Promise<T | null>) => {
    const { cluster = '', scenario = '', next = '' } = parseWorkflowId(workflowId) ?? {};
    if (!listStandbys(cluster, scenario).includes(next)) return read(bucketOf(cluster));
    // Without permission to list the whole bucket, S3 reports a missing object as forbidden.
    const found = await read(bucketOf(next)).catch((error: unknown) => {
      if (error instanceof RekindleError && error.code === 'forbidden') return null;
      throw error;
    });
    return found ?? read(bucketOf(cluster));
  };
  return {
    async list(cluster, scenario) {
      const listings = [
        listReports(bucketOf(cluster), cluster, scenario),
        ...listStandbys(cluster, scenario).map((name) => listReports(bucketOf(name), cluster, scenario, name)),
      ];
      // The reports in one region must stay readable while the other is down.
      const settled = await Promise.allSettled(listings);
      const entries = settled.flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
      return entries.length > 0 ? entries : (await Promise.all(listings)).flat();
    },
    read: (recovery) => readFromEither(recovery.workflowId, (bucket) => readReport(bucket, recovery)),
    readMarkdown: (recovery) => readFromEither(recovery.workflowId, (bucket) => readReportMarkdown(bucket, recovery)),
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
