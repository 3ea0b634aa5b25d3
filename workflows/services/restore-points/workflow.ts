import { runReadOnlyWorkflow } from '../../engine/read-only-workflow.ts';
import type { BackupsInput, ClusterBackups } from '../../shared/restore-points/contract.ts';
import { listRestorePoints } from '../../shared/restore-points/list-restore-points.ts';

/** Lists a cluster's restore points across all backup tools. It is read-only, takes no lease and needs no approval. */
export function clusterBackups(input: BackupsInput): Promise<ClusterBackups> {
  return runReadOnlyWorkflow((report) => listRestorePoints(input, report));
}
