import type { RunbookFiles, RunbookStanding } from '../../contracts/runbook.ts';

/** Names here are Temporal activity types. Region and bucket come from the worker's own inventory. */
export interface RunbookActivities {
  /** `madeAt` in ISO 8601 names the files. */
  storeRunbook(input: RunbookFiles & { readonly madeAt: string }): Promise<void>;
  readRunbookStanding(input: { readonly cluster: string }): Promise<RunbookStanding>;
}
