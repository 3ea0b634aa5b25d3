import { hashJson } from '../../lib/canonical-json.ts';
/** Identifies a recovery on its changes, its holds and in the lease. */
export interface RecoveryIdentity {
  /** The first execution's run id, which is stable across retries, worker restarts and continue-as-new. */
  readonly recoveryId: string;
  readonly workflowId: string;
}

/** Temporal's SQL stores limit workflow ids to 255 characters, and a schedule appends a timestamp. */
const longest = 200;
const digestLength = 12;

/** Shortens a workflow id to fit Temporal's limit. Different ids stay different. */
export function boundedId(id: string): string {
  if (id.length <= longest) return id;
  return `${id.slice(0, longest - digestLength - 1)}-${hashJson(id).slice(0, digestLength)}`;
}
