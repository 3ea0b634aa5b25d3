import { Context } from '@temporalio/activity';
import { settleMs } from '../../contracts/lease/contract.ts';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import { type ActivityRuntime, activityRuntime } from '../runtime/activity-runtime.ts';
import type { CoordinationActivities } from './contract.ts';
import type { LeaseClient } from './port.ts';

export interface CoordinationDependencies {
  readonly leases: LeaseClient;
  /** Maximum delay before the activities of a terminated run notice the termination. */
  readonly heartbeatIntervalMs?: number;
  readonly pace?: ActivityRuntime;
}

export function createCoordinationActivities({
  leases,
  heartbeatIntervalMs = 0,
  pace = activityRuntime,
}: CoordinationDependencies): CoordinationActivities {
  return {
    acquireScopes: ({ cluster, ...request }) => leases.acquire(cluster, request, ownUpdateId('acquire')),
    releaseScopes: ({ cluster, holder }) => leases.release(cluster, holder, ownUpdateId('release')),
    async endedHolders({ holders, unknownIsEnded }) {
      const ended: RecoveryIdentity[] = [];
      for (const holder of holders) {
        const state = await leases.stateOf(holder);
        if (state.kind === 'running' || (state.kind === 'unknown-to-temporal' && !unknownIsEnded)) continue;
        if (state.kind === 'ended' && state.abrupt) {
          const rest = state.endedAt + heartbeatIntervalMs + settleMs - pace.now();
          pace.report(`${holder.workflowId} ended abruptly; waiting for its activities to stop`);
          if (rest > 0) await pace.sleep(rest);
        }
        ended.push(holder);
      }
      return ended;
    },
  };
}

/** Unique to this activity and stable across its attempts. */
function ownUpdateId(verb: string): string {
  const { workflowExecution, activityId } = Context.current().info;
  return `${verb}/${workflowExecution?.runId ?? 'no-run'}/${activityId}`;
}
