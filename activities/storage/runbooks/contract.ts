/**
 * Stores generated runbooks in the artefact bucket. Also reports whether the newest one is authentic and matches the
 * current inventory.
 */
import { z } from 'zod';
import type { RunbookStatus } from '../../../contracts/runbook.ts';
import type { Input } from '../../runtime/checked-inputs.ts';
import { ofCluster } from '../../runtime/input-fields.ts';

/** The method names are Temporal activity types. Region and bucket come from the worker's inventory. */
export interface RunbookActivities {
  /** The files are named after `madeAt`. */
  storeRunbook(input: Input<typeof runbookInputs.storeRunbook>): Promise<void>;
  readRunbookStanding(input: Input<typeof runbookInputs.readRunbookStanding>): Promise<RunbookStatus>;
}

/** Both documents must fit in one Temporal payload of 2 MiB. */
const document = z.string().min(1).max(900_000);

export const runbookInputs = {
  storeRunbook: z.strictObject({
    ...ofCluster,
    inventorySha256: z.string().regex(/^[0-9a-f]{64}$/),
    madeAt: z.iso.datetime({ precision: 3 }),
    markdown: document,
    html: document,
  }),
  readRunbookStanding: z.strictObject(ofCluster),
};
