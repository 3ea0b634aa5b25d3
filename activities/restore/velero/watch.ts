import { stillSeconds as outageSeconds } from '../../../contracts/waits.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { plural } from '../../../lib/text.ts';
import { getRecoveryId } from '../../kubernetes/api/annotations.ts';
import { ignoreForbidden, type KubernetesPort } from '../../kubernetes/api/port.ts';
import { type ActivityRuntime, getWaitDeadline } from '../../runtime/activity-runtime.ts';
import { type PollResult, poll } from '../../runtime/polling.ts';
import type { RestoreObject } from '../../velero/api/objects.ts';
import { veleroKinds } from '../../velero/api/objects.ts';
import { classifyPhase, restoreSummary } from '../../velero/api/translate.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import type { RestoreProgress, SettledRestores, SettleRestoreInput, WatchRestoreInput } from '../core/contract.ts';
import { LiveKinds, resourceOf } from '../core/live-kinds.ts';
import { nameOf } from '../core/saved-objects.ts';
import { storeList } from '../core/stored-list.ts';
import { explainStall } from './stalled.ts';

const intervals = { firstMs: 500, longestMs: 500, perLook: 0 } as const;
/** After this long without progress, each poll that ends asks Velero whether it is still working. */
const suspiciousSeconds = 25;
/** After a gap this long between two reads, Velero gets another poll to catch up. */
const outageMs = 10_000;
/** Progress ends a poll only after this time and a sixth of its limit, to keep the workflow history small. */
const minProgressSeconds = 5;

/** Polls until the Restore ends, makes progress or the timeout passes, and returns its state. */
export function watchRestore(
  cluster: KubernetesPort,
  { veleroNamespace: namespace, name, seen, limitSeconds, stillSeconds = 0 }: WatchRestoreInput,
  pace: ActivityRuntime,
): Promise<RestoreProgress> {
  const began = pace.now();
  const until = getWaitDeadline(pace, began, limitSeconds);
  const minSeconds = Math.min(Math.max(minProgressSeconds, limitSeconds / 6), limitSeconds);
  let readAt = began;
  const check = async (): Promise<PollResult<RestoreProgress>> => {
    const object = await cluster.read<RestoreObject>(veleroKinds.restore, { namespace, name }, pace.signal());
    if (object === null)
      throw new RekindleError('not-found', `Restore ${name} was not found in cluster ${cluster.cluster}`);
    const waited = (pace.now() - began) / 1000;
    const followsOutage = pace.now() - readAt > outageMs;
    readAt = pace.now();
    const progress = { ...restoreSummary(object), itemsRestored: object.status?.progress?.itemsRestored ?? 0 };
    const hasAdvanced = seen !== progress.itemsRestored;
    if (progress.standing === 'ended' || (hasAdvanced && waited >= minSeconds)) return { done: progress };
    if (pace.now() < until)
      return {
        missing: `Restore ${name}: ${progress.phase || 'not started'}, ${plural(progress.itemsRestored, 'item')}`,
      };
    if (hasAdvanced || followsOutage || stillSeconds + waited < suspiciousSeconds) return { done: progress };
    const [stall] = await explainStall(cluster, object, pace).then((one) => [one], ignoreForbidden);
    if (stall?.kind === 'stuck') return { stuck: stall.stuck };
    return { done: stall?.kind === 'abandoned' ? { ...progress, ...abandoned } : progress };
  };
  // Only an outage of the API server outlasts the timeout.
  return poll(pace, limitSeconds + outageSeconds, 'velero-restore', check, began, intervals);
}

const abandoned = {
  standing: 'ended',
  abandoned: true,
  failureReason: 'Velero has stopped working on it without recording a result',
} as const;

const restoreLabel = 'velero.io/restore-name';
const maxSamples = 10;

/**
 * Runs after a cancellation. Deletes Restores that have not started and waits for the others, which Velero cannot
 * cancel. Then lists the restored objects by Velero's label.
 */
export async function settleRestores(deps: RestoreDependencies, input: SettleRestoreInput): Promise<SettledRestores> {
  const { pace } = deps;
  const cluster = deps.clusters.cluster(input.cluster);
  const withdrawn: string[] = [];
  const running: string[] = [];
  for (const name of input.names) {
    const ref = { namespace: input.veleroNamespace, name };
    const restore = await cluster.read<RestoreObject>(veleroKinds.restore, ref, pace.signal());
    if (restore === null || getRecoveryId(restore) !== input.recoveryId) continue;
    const phase = restore.status?.phase ?? '';
    const { resourceVersion = '' } = restore.metadata;
    if (phase === '' || phase === 'New') {
      try {
        // The resourceVersion precondition fails if Velero has just started it.
        await cluster.remove(veleroKinds.restore, ref, { resourceVersion });
        withdrawn.push(name);
        continue;
      } catch (error) {
        if (!(error instanceof RekindleError && error.code === 'conflict')) throw error;
      }
    }
    const ended = await poll(pace, input.limitSeconds, 'velero-restore-end', async () => {
      const seen = await cluster.read<RestoreObject>(veleroKinds.restore, ref, pace.signal());
      if (seen === null || classifyPhase(seen.status?.phase ?? '') === 'ended') return { done: true };
      return { missing: `waiting for Restore ${name}, which Velero cannot cancel` };
    }).catch((error: unknown) => {
      if (error instanceof RekindleError && error.code === 'not-yet') return false;
      throw error;
    });
    if (!ended) running.push(name);
  }
  const begun = input.names.filter((name) => !withdrawn.includes(name));
  const { created, silences } =
    begun.length === 0 ? { created: [], silences: [] } : await listRestoredObjects(deps, input.cluster, begun);
  return {
    withdrawn,
    running,
    created: created.length,
    samples: created.slice(0, maxSamples).map(nameOf),
    silences: silences.slice(0, maxSamples),
    list: created.length === 0 ? null : await storeList(deps.regions, input.lists, input, 'created', created),
  };
}

async function listRestoredObjects(
  { clusters, pace }: RestoreDependencies,
  clusterName: string,
  names: readonly string[],
) {
  const cluster = clusters.cluster(clusterName);
  const labelSelector = `${restoreLabel} in (${names.join(',')})`;
  const found: { resource: string; kind: string; namespace: string | null; name: string }[] = [];
  const live = await LiveKinds.of(cluster, pace.signal());
  for (const kind of live.all()) {
    for (const { metadata } of await live.list(kind, { labelSelector })) {
      found.push({
        resource: resourceOf(kind),
        kind: kind.kind,
        namespace: metadata.namespace ?? null,
        name: metadata.name,
      });
    }
  }
  return { created: found, silences: live.silences() };
}
