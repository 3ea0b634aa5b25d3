import { Context } from '@temporalio/activity';
import { findGivingWay } from '../../contracts/catalogue.ts';
import { overlaps, settleMs } from '../../contracts/lease/contract.ts';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import type { Acted } from '../../contracts/recovery/messages.ts';
import { catchFailure } from '../../errors/rekindle-error.ts';
import { hashJson } from '../../lib/canonical-json.ts';
import { type ActivityRuntime, activityRuntime } from '../runtime/activity-runtime.ts';
import { poll } from '../runtime/polling.ts';
import type { CoordinationActivities } from './contract.ts';
import type { LeaseClient, OpenRuns } from './port.ts';

export interface CoordinationDependencies {
  readonly leases: LeaseClient;
  readonly runs: OpenRuns;
  /** Maximum delay before the activities of a terminated run notice the termination. */
  readonly heartbeatIntervalMs?: number;
  readonly pace?: ActivityRuntime;
}

/** A cancel waits for the running activity, and then for the rollback. */
const cancelSeconds = 100;

export function createCoordinationActivities({
  leases,
  runs,
  heartbeatIntervalMs = 0,
  pace = activityRuntime,
}: CoordinationDependencies): CoordinationActivities {
  const cancelAndWait = async (workflowId: string, acted: Acted): Promise<void> => {
    await runs.cancel(workflowId, acted);
    await poll(pace, cancelSeconds, 'cancelled-run', async () =>
      (await runs.findPhase(workflowId)) === null
        ? { done: true }
        : { missing: `waiting for the cancelled ${workflowId} to end` },
    );
  };
  return {
    async acquireScopes({ cluster, ...request }) {
      const { holder, within = [], scopes } = request;
      const isRecovery = [holder.workflowId, ...within].every((id) => findGivingWay(id) === null);
      const passed: string[] = [];
      for (let answer = await leases.acquire(cluster, request, ownUpdateId('acquire')); ; ) {
        const givingWay = answer.granted || !isRecovery ? null : findGivingWay(answer.heldBy);
        if (answer.granted || givingWay === null) return answer;
        const acted = { actor: holder.workflowId, comment: 'it gives way to this recovery' };
        // A recovery that names one of the run's own namespaces must not race with its cleanup.
        if (givingWay === 'cancel-and-wait' || (givingWay === 'cancel' && !scopes.includes('')))
          await cancelAndWait(answer.heldBy, acted);
        else if (givingWay === 'cancel') await runs.cancel(answer.heldBy, acted);
        passed.push(answer.heldBy);
        const updateId = ownUpdateId(`acquire-past-${hashJson(passed)}`);
        answer = await leases.acquire(cluster, { ...request, within: [...within, ...passed] }, updateId);
      }
    },
    async releaseScopes({ cluster, holder, scopes }) {
      await leases.release(cluster, holder, ownUpdateId('release'));
      if (findGivingWay(holder.workflowId) !== null) return;
      const reassessWaiting = async (): Promise<void> => {
        for (const run of await runs.list(cluster, 'awaiting-approval')) {
          const isAffected = run.scopes.some((theirs) => scopes.some((ours) => overlaps(theirs, ours)));
          if (isAffected && run.workflowId !== holder.workflowId)
            await runs.reassess(run.workflowId, `${holder.workflowId} has changed the same target`);
        }
      };
      // Each plan is assessed again after its approval in any case.
      await catchFailure(reassessWaiting());
    },
    listOpenRuns: ({ cluster }) => runs.list(cluster),
    async takeOverRun({ workflowId, by }) {
      const phase = await runs.findPhase(workflowId);
      if (phase === 'executing' || phase === 'verifying') return false;
      if (phase !== null) await cancelAndWait(workflowId, { actor: by, comment: 'it takes over the recovery' });
      return true;
    },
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
