import { tmpdir } from 'node:os';
import { Context } from '@temporalio/activity';
import { createAutoscalingActivities } from '../activities/autoscaling/activities.ts';
import { withAccountCheck } from '../activities/aws/account-check.ts';
import { createBackupStoreActivities } from '../activities/backup-stores/activities.ts';
import { createBackupToolActivities } from '../activities/backup-tools/activities.ts';
import { createBackupActivities } from '../activities/backups/activities.ts';
import { createCheckpointActivities } from '../activities/checkpoints/activities.ts';
import { createClaimActivities } from '../activities/claims/activities.ts';
import { createConfigurationActivities } from '../activities/configuration/activities.ts';
import { ageFiles } from '../activities/configuration/client.ts';
import { createCoordinationActivities } from '../activities/coordination/activities.ts';
import { createLeaseClient, knowsRun } from '../activities/coordination/client.ts';
import { createDatabaseActivities } from '../activities/databases/activities.ts';
import { createDrillActivities, defaultProbeImage } from '../activities/drills/activities.ts';
import { createEc2Activities } from '../activities/ec2/activities.ts';
import { createEtcdActivities } from '../activities/etcd/activities.ts';
import { createInventoryActivities } from '../activities/inventory/activities.ts';
import { createKarpenterActivities } from '../activities/karpenter/activities.ts';
import { createKastenActivities, createKastenRestoreActivities } from '../activities/kasten/activities.ts';
import { connectKubernetes } from '../activities/kubernetes/client.ts';
import { createLossActivities } from '../activities/losses/activities.ts';
import { createNodeActivities } from '../activities/nodes/activities.ts';
import { createNotificationActivities } from '../activities/notifications/activities.ts';
import { outbox } from '../activities/notifications/client.ts';
import { createOutcomeActivities } from '../activities/outcome/activities.ts';
import { createQuotaActivities } from '../activities/quotas/activities.ts';
import { createRestoreActivities } from '../activities/restores/activities.ts';
import { tarArchives } from '../activities/restores/client.ts';
import { KeptContents } from '../activities/restores/saved/kept-contents.ts';
import { createRunbookActivities } from '../activities/runbooks/activities.ts';
import { createS3Activities } from '../activities/s3/activities.ts';
import { createSnapshotSharingActivities } from '../activities/snapshot-sharing/activities.ts';
import { createSnapshotActivities } from '../activities/snapshots/activities.ts';
import { createStagingActivities } from '../activities/staging/activities.ts';
import { createVeleroActivities } from '../activities/velero/activities.ts';
import { httpSignedFiles } from '../activities/velero/client.ts';
import { readKeyFile } from '../config/keys/key-file.ts';
import type { KeyRing } from '../config/keys/key-ring.ts';
import { readSigningKey } from '../config/keys/report-signature.ts';
import { inventoryDigest } from '../config/load.ts';
import type { Settings } from '../config/settings.ts';
import { resolveHeartbeat } from '../contracts/heartbeat.ts';
import { ownValue } from '../contracts/own-value.ts';
import type { TemporalClient } from '../temporal/client.ts';
import { createTolerantClient } from '../temporal/codec/tolerant-client.ts';
import { findTaskFailure } from '../temporal/run-checks.ts';
import { inputSchemas } from '../workflows/scenarios.ts';
import { activityInputs } from './activity-inputs.ts';
import { ageIdentities } from './age-identities.ts';
import { connectAws } from './aws-systems.ts';
import { backupStoresOf } from './backup-stores-of.ts';
import { clusterAddresses } from './cluster-addresses.ts';
import { createNodeGroupLister } from './managed-node-groups.ts';
import { mergeActivities } from './merge-activities.ts';

/** Every activity of the orchestrator by its Temporal name, on the real systems. The one place where systems meet activities. */
export function createAllActivities(
  { inventory, codecKeyFile, environment }: Settings,
  { client }: Pick<TemporalClient, 'client'>,
) {
  let ring: KeyRing | null = null;
  const keys = () => {
    if (codecKeyFile !== null) ring ??= readKeyFile(codecKeyFile);
    return ring;
  };
  const clusters = connectKubernetes(clusterAddresses(inventory));
  const aws = connectAws(inventory);
  const artefacts = aws.s3;
  const { ec2: volumes, machines } = withAccountCheck({ ...aws, clusters, inventory });
  const files = httpSignedFiles();
  const tolerantClient = createTolerantClient(client);
  const leases = createLeaseClient({
    client,
    tolerantClient,
    findTaskFailure: (workflowId) => findTaskFailure(client, { workflowId }),
    taskQueue: inventory.temporal.taskQueue,
    ownQueues: inventory.temporal.ownQueues,
    signal: () => Context.current().cancellationSignal,
    asker: () => Context.current().info.workflowExecution?.workflowId,
  });
  const databases = {
    clusters,
    checksOf: (cluster: string) => ownValue(inventory.clusters, cluster)?.consistencyChecks ?? [],
    regions: artefacts,
    keys,
  };
  const restoring = {
    ...{ clusters, files, regions: artefacts, ec2: volumes, sealing: keys },
    contents: new KeptContents(tarArchives, { directory: tmpdir() }),
    stores: backupStoresOf(inventory),
    awsClusterName: (name: string) => {
      const cluster = ownValue(inventory.clusters, name);
      return cluster?.kind === 'eks' ? cluster.eks?.name : undefined;
    },
    allowedCustomResources: (cluster: string) => ownValue(inventory.clusters, cluster)?.allowedCustomResources ?? [],
  };
  const systems = {
    inventory: createInventoryActivities({ inventory, inputSchemas, checkpoints: codecKeyFile !== null }),
    checkpoints: createCheckpointActivities({
      regions: artefacts,
      keys,
      installation: environment.installation,
      knownToTemporal: (run) => knowsRun(tolerantClient, run),
    }),
    coordination: createCoordinationActivities({
      leases,
      heartbeatIntervalMs: resolveHeartbeat(inventory.temporal).intervalMs,
    }),
    claims: createClaimActivities({ clusters }),
    nodes: createNodeActivities({ clusters, regions: machines }),
    karpenter: createKarpenterActivities({ clusters, regions: machines }),
    autoscaling: createAutoscalingActivities({
      regions: machines,
      clusters,
      groupsOf: (cluster) => ownValue(inventory.clusters, cluster)?.autoScalingGroups ?? [],
      listNodeGroups: createNodeGroupLister(inventory),
    }),
    losses: createLossActivities({ clusters, regions: volumes }),
    outcome: createOutcomeActivities({ clusters, regions: volumes, machines }),
    notifications: createNotificationActivities({ notifications: inventory.notifications, outbox }),
    quotas: createQuotaActivities({ regions: aws.quotas }),
    snapshots: createSnapshotActivities({ clusters }),
    snapshotSharing: createSnapshotSharingActivities({ inventory, ec2: volumes, permissions: aws.snapshotPermissions }),
    databases: createDatabaseActivities(databases),
    drills: createDrillActivities({
      databases,
      volumes,
      machines,
      mayBreak: (cluster) => ownValue(inventory.clusters, cluster)?.drill === true,
      probing: (source, cluster) => ({
        endpoints: ownValue(inventory.clusters, source)?.drills.outOfReach ?? [],
        image: ownValue(inventory.clusters, cluster)?.drills.probeImage ?? defaultProbeImage,
      }),
    }),
    ec2: createEc2Activities({ regions: volumes }),
    etcd: createEtcdActivities({
      keys,
      inventory,
      clusters,
      volumes,
      machines,
      stores: artefacts,
    }),
    configuration: createConfigurationActivities({
      clusters,
      stores: artefacts,
      age: ageFiles,
      recipients: (cluster) => ownValue(inventory.clusters, cluster)?.configBackup?.recipients ?? [],
      identities: (cluster) => ageIdentities(ownValue(inventory.clusters, cluster)?.configBackup?.identityFile),
      keepCount: (cluster) => ownValue(inventory.clusters, cluster)?.configBackup?.keepCount ?? 30,
      keys,
    }),
    backupTools: createBackupToolActivities({ clusters }),
    staging: createStagingActivities({
      clusters,
      settings(cluster) {
        const { velero, drills } = ownValue(inventory.clusters, cluster) ?? {};
        return { veleroNamespace: velero?.namespace ?? 'velero', image: drills?.probeImage ?? defaultProbeImage };
      },
    }),
    kasten: createKastenActivities({ clusters }),
    kastenRestores: createKastenRestoreActivities(restoring),
    backups: createBackupActivities({ clusters, files, keys }),
    backupStores: createBackupStoreActivities(restoring),
    velero: createVeleroActivities({ clusters, files }),
    restores: createRestoreActivities(restoring),
    runbooks: createRunbookActivities({
      inventory,
      regions: artefacts,
      keys,
      inventorySha256: () => inventoryDigest(environment.inventoryPath),
    }),
    s3: createS3Activities({
      ...{ regions: artefacts, keys },
      signingKey: inventory.reports === undefined ? null : readSigningKey(inventory.reports.signingKeyFile),
    }),
  };
  return mergeActivities(systems, activityInputs);
}
