import { z } from 'zod';
import type { RunbookFiles, RunbookStanding } from '../../../contracts/runbook.ts';
import { inputsOf } from '../../runtime/checked-inputs.ts';
import { ofCluster } from '../../runtime/input-fields.ts';

/** Names here are Temporal activity types. Region and bucket come from the worker's own inventory. */
export interface RunbookActivities {
  /** `madeAt` in ISO 8601 names the files. */
  storeRunbook(input: RunbookFiles & { readonly madeAt: string }): Promise<void>;
  readRunbookStanding(input: { readonly cluster: string }): Promise<RunbookStanding>;
}

/** Both must fit into one message of Temporal, which takes 2 MiB. */
const document = z.string().min(1).max(900_000);

export const runbookInputs = inputsOf<RunbookActivities>()({
  storeRunbook: z.strictObject({
    ...ofCluster,
    inventorySha256: z.string().regex(/^[0-9a-f]{64}$/),
    madeAt: z.iso.datetime({ precision: 3 }),
    markdown: document,
    html: document,
  }),
  readRunbookStanding: z.strictObject(ofCluster),
});
