import type { RunSettings } from '../../../contracts/recovery/input.ts';
import { flags } from '../../engine/flags.ts';
import { callPlanner } from '../../engine/planner.ts';
import { ownIdentity, runReadOnlyWorkflow } from '../../engine/read-only-workflow.ts';
import { tryRead } from '../../engine/retries.ts';
import { readOnlyContext } from '../../engine/scenario.ts';
import type { BackupsInput, ClusterBackups } from '../../shared/restore-points/contract.ts';
import { listRestorePoints } from '../../shared/restore-points/list-restore-points.ts';
import { checkProtection } from '../readiness/check-protection.ts';

/** Lists a cluster's restore points across all backup tools. It is read-only, takes no lease and needs no approval. */
export function clusterBackups(input: BackupsInput): Promise<ClusterBackups> {
  const { cluster, namespace = null, changes } = input;
  const check = (settings: RunSettings) => {
    // A comparison of backups shows neither findings nor restore points.
    if (changes === true || !flags.listsFindings.isOn()) return null;
    const context = { ...ownIdentity(), settings, report: () => {}, ...readOnlyContext };
    return tryRead(() => callPlanner('checkProtection', checkProtection, { cluster, namespace }, context));
  };
  return runReadOnlyWorkflow((report) => listRestorePoints(input, report, check));
}
