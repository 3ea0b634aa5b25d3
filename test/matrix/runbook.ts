/** Storing a runbook is no recovery; it stands with the other thing that saves documents. */
import type { RunbookFiles, RunbookStatus } from '../../contracts/runbook.ts';
import { workflowId, workflowType } from '../../workflows/services/runbook/contract.ts';
import type { ScenarioMatrix } from './scenario-matrix.ts';

const cluster = 'prod';
const stored = [{ situation: 'runbook', points: ['effect'] }] as const;

export const matrix: ScenarioMatrix<'runbook'> = {
  slug: 'config-backup',
  workflowType,
  situations: {
    runbook: {
      workflowId: (name) => `${workflowId({ cluster })}/${name}`,
      prepare: async (_ground, name) => ({
        input: { cluster, inventorySha256: '0'.repeat(64), markdown: name, html: name } satisfies RunbookFiles,
        // Both files are there as they were stored, and of no worker's inventory.
        problems: async (result) =>
          (result as unknown as RunbookStatus).state === 'outdated' ? [] : [JSON.stringify(result)],
        remove: async () => {},
      }),
    },
  },
  entries: { storeRunbook: stored, readRunbookStanding: stored },
};
