/** Lets a command take part of a workflow id, such as `data-db-0` or `shop/data-db-0`. */
import { closestName } from '../../config/closest-name.ts';
import { parseWorkflowId } from '../../contracts/recovery/stored-report.ts';
import { ClientError } from '../recoveries/client-error.ts';
import type { RecoverySource } from '../recoveries/recovery-source.ts';
import { printStderr, UsageError } from './output.ts';
import { printable } from './render/format.ts';

type RecoveryLister = Pick<RecoverySource, 'list'>;

const filter = { limit: 1_000, checkReplay: false } as const;

/**
 * Calls `work` with the full id. A running recovery takes precedence over finished ones. Throws UsageError if several
 * match, and suggests the nearest name if none does.
 */
export async function withFullId<T>(
  recoveries: RecoveryLister,
  given: string,
  work: (workflowId: string) => Promise<T>,
): Promise<T> {
  // `work` explains an outage, and may not need the list.
  const listIds = async (running: boolean): Promise<string[]> => [
    ...new Set((await recoveries.list({ ...filter, running }).catch(() => [])).map(({ workflowId }) => workflowId)),
  ];
  // A full id is never expanded: `namespace-restore/prod` is not `namespace-restore/prod/shop`.
  for (const running of parseWorkflowId(given) === null ? [true, false] : []) {
    const matches = (await listIds(running)).filter((id) => `/${id}/`.includes(`/${given}/`));
    if (matches.length > 0) return work(selectOnly(matches, `match ${JSON.stringify(given)}`));
  }
  try {
    return await work(given);
  } catch (error) {
    if (!(error instanceof ClientError && error.code === 'unknown-recovery')) throw error;
    const names = (await listIds(false)).flatMap((id) =>
      id.split('/').map((_, at, parts) => parts.slice(at).join('/')),
    );
    const meant = closestName(given, names);
    throw meant === null
      ? error
      : new ClientError(error.code, `${error.message} Did you mean ${meant}?`, { cause: error });
  }
}

/** The id of the only recovery that awaits approval. Throws UsageError. */
export async function findAwaitingApproval(recoveries: RecoveryLister): Promise<string> {
  const running = await recoveries.list({ ...filter, running: true });
  const waiting = running.filter(({ waitingFor }) => waitingFor === 'awaiting-approval');
  // A parent shows the question of its child as its own.
  const ids = waiting
    .filter(({ parentWorkflowId }) => !waiting.some(({ workflowId }) => workflowId === parentWorkflowId))
    .map(({ workflowId }) => workflowId);
  if (ids.length === 0) throw new UsageError('no recovery is awaiting approval. See: rekindle list --running');
  return selectOnly(ids, 'are awaiting approval');
}

function selectOnly(ids: readonly string[], condition: string): string {
  const [only] = ids;
  if (only === undefined || ids.length > 1) {
    const shown = ids.slice(0, 20).map((id) => `  ${id}`);
    throw new UsageError([`${ids.length} recoveries ${condition}. Pass one full id:`, ...shown].join('\n'));
  }
  printStderr(printable(`using ${only}`));
  return only;
}
