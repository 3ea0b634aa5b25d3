import { awsAutoScalingRegions } from '../activities/autoscaling/client.ts';
import { clusterRoles } from '../activities/aws/cluster-scope.ts';
import { awsEc2Regions } from '../activities/ec2/client.ts';
import { awsQuotaRegions } from '../activities/quotas/client.ts';
import { bucketRoles, getS3Options } from '../activities/s3/bucket-access.ts';
import { awsS3Regions } from '../activities/s3/client.ts';
import { awsSnapshotPermissions } from '../activities/snapshot-sharing/client.ts';
import type { Inventory } from '../config/schema.ts';

/** The AWS clients for all clusters of the inventory. Call them within `withAwsCluster(name, ...)` to get those of one cluster. */
export function connectAws(inventory: Inventory) {
  const getRole = clusterRoles(inventory);
  return {
    ec2: awsEc2Regions(getRole),
    machines: awsAutoScalingRegions(getRole),
    quotas: awsQuotaRegions(getRole),
    snapshotPermissions: awsSnapshotPermissions(getRole),
    s3: awsS3Regions({ ...getS3Options(inventory), getRole: bucketRoles(inventory) }),
  };
}
