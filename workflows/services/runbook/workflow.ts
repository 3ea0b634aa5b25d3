import type { RunbookFiles, RunbookStatus } from '../../../contracts/runbook.ts';
import { runReadOnlyWorkflow } from '../../engine/read-only-workflow.ts';
import { readRunbookStanding, storeRunbook } from './proxies.ts';

/** Stores the runbook and reads it back. It does not contact the cluster. */
export function clusterRunbook(files: RunbookFiles): Promise<RunbookStatus> {
  return runReadOnlyWorkflow(async (report) => {
    report('the artefact bucket');
    await storeRunbook({ ...files, madeAt: new Date(Date.now()).toISOString() });
    return readRunbookStanding({ cluster: files.cluster });
  });
}
