import type { Inventory } from '../config/schema.ts';
import { queuesOf } from '../contracts/task-queues.ts';
import { RekindleError } from '../errors/rekindle-error.ts';

/** The task queues of `rekindle worker --clusters`; without the option, all. Pure. */
export function polledQueues(temporal: Inventory['temporal'], clusters?: readonly string[]): string[] {
  const { taskQueue, ownQueues = [] } = temporal;
  if (clusters === undefined) return [taskQueue, ...queuesOf(temporal, ownQueues)];
  const sharing = clusters.find((cluster) => !ownQueues.includes(cluster));
  if (sharing === undefined) return queuesOf(temporal, clusters);
  throw new RekindleError(
    'precondition-unmet',
    `--clusters: got ${JSON.stringify(sharing)}, expected clusters that temporal.ownQueues of the inventory names (now: ${ownQueues.join(', ') || 'none'})`,
  );
}
