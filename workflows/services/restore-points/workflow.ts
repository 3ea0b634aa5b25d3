import { runReadOnlyWorkflow } from '../../engine/read-only-workflow.ts';
import type { BackupsInput, ClusterBackups } from '../../shared/restore-points/contract.ts';
import { seeBackups } from '../../shared/restore-points/see-backups.ts';

/** What a cluster could be restored from, over all tools. It reads, restores nothing, holds no lease, and needs no approval. */
export function clusterBackups(input: BackupsInput): Promise<ClusterBackups> {
  return runReadOnlyWorkflow((report) => seeBackups(input, report));
}
