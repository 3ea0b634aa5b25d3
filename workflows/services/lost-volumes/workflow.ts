import { proxyActivities } from '@temporalio/workflow';
import type { EtcdActivities } from '../../../activities/etcd/cluster/contract.ts';
import type { LossActivities, LostClaim } from '../../../activities/kubernetes/lost-volumes/contract.ts';
import { runReadOnlyWorkflow } from '../../engine/read-only-workflow.ts';
import { reading } from '../../engine/retries.ts';

/** A short timeout is enough, because the next scrape runs the check again. */
const { readControlPlane, findLosses } = proxyActivities<EtcdActivities & LossActivities>({
  ...reading,
  scheduleToCloseTimeout: '1 minute',
});

export function clusterLostVolumes({ cluster }: { readonly cluster: string }): Promise<readonly LostClaim[]> {
  return runReadOnlyWorkflow(async () => {
    const { region } = await readControlPlane({ cluster });
    return (await findLosses({ cluster, region, namespaces: [], volumesOnly: true })).claims;
  });
}
