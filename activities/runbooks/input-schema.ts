import { z } from 'zod';
import { inputsOf } from '../checked-inputs.ts';
import { ofCluster } from '../input-fields.ts';
import type { RunbookActivities } from './contract.ts';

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
