import type { KeyRing } from '../../../config/keys/key-ring.ts';
import type { Ec2Regions } from '../../aws/ec2/port.ts';
import type { S3Regions } from '../../aws/s3/port.ts';
import type { BulkClusters, KubernetesClusters } from '../../kubernetes/api/port.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import type { BackupStore } from '../../velero/api/contract.ts';
import type { SignedFiles } from '../../velero/api/download.ts';
import type { KeptContents } from './read-tarball.ts';

/** What it takes to work with the objects of a plan, whichever tool restores them. */
export interface PlanDependencies extends Pick<RestoreDependencies, 'regions' | 'pace'> {
  readonly clusters: Pick<KubernetesClusters, 'cluster'>;
}

export interface RestoreDependencies {
  readonly clusters: Pick<KubernetesClusters, 'cluster'> & BulkClusters;
  readonly files: SignedFiles;
  /** Contents of backups that were read here. */
  readonly contents: KeptContents;
  /** Where the inventory has the backups of a cluster, or any cluster's backups of that bucket; null: it does not name it. */
  readonly stores: (cluster: string, bucket?: string) => BackupStore | null;
  /** API groups and kinds that the inventory exempts from being held back in a cluster; default none. */
  readonly allowedCustomResources?: (cluster: string) => readonly string[];
  /** The EKS name of a cluster, if the inventory has it. */
  readonly awsClusterName?: (cluster: string) => string | undefined;
  readonly regions: S3Regions;
  /** Shows whether an EBS volume exists and what it was created from. Absent: both are unknown. */
  readonly ec2?: Ec2Regions;
  /** Seals definitions that are deleted; null: nothing is deleted. */
  readonly sealing: () => KeyRing | null;
  readonly pace: ActivityRuntime;
}
