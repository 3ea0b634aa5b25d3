import { hashJson } from '../../lib/canonical-json.ts';
/** Who acts: on every effect, on what is held, and in the lease. */
export interface RecoveryIdentity {
  /** First-execution run id: the same over retries, resets of the worker and continue-as-new. Tags every effect. */
  readonly recoveryId: string;
  readonly workflowId: string;
}

/** Temporal's SQL stores take workflow ids of 255 characters, and a schedule adds the time to those of its runs. */
const longest = 200;
const digestLength = 12;

/** A workflow id that Temporal takes however long the names in it are; different ids stay different. Pure. */
export function boundedId(id: string): string {
  if (id.length <= longest) return id;
  return `${id.slice(0, longest - digestLength - 1)}-${hashJson(id).slice(0, digestLength)}`;
}
