/** Off-site copies of `prod` in the region and account of `dr`, in a sandbox with `regions`. */
import { clusterRole } from '../../../sandbox/aws/sts/roles.ts';
import { standbyRegion } from '../../../sandbox/aws/account.ts';
import { drInSecondAccount } from '../../../sandbox/topology.ts';

/** A backup policy of these namespaces that copies to `dr`. */
export function buildOffsitePolicy(namespaces: readonly string[]) {
  return { namespaces: [...namespaces], copies: [{ region: standbyRegion, roleArn: clusterRole(drInSecondAccount).arn }] };
}
