import { RekindleError } from '../../../errors/rekindle-error.ts';
import { duration, plural } from '../../../lib/text.ts';
import { getRecoveryId } from '../../kubernetes/api/annotations.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import { type ActivityRuntime, getWaitDeadline } from '../../runtime/activity-runtime.ts';
import { poll } from '../../runtime/polling.ts';
import type { RestoreObject } from '../../velero/api/objects.ts';
import { veleroKinds } from '../../velero/api/objects.ts';
import { classifyPhase, restoreSummary } from '../../velero/api/translate.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import type { RestoreProgress, SettledRestores, SettleRestoreInput, WatchRestoreInput } from '../core/contract.ts';
import { LiveKinds, resourceOf } from '../core/live-kinds.ts';
import { nameOf } from '../core/saved-objects.ts';
import { storeList } from '../core/stored-list.ts';

const pauseMs = 500;
/** Progress ends a poll only after this time and a sixth of its limit, to keep the workflow history small. */
const minProgressSeconds = 5;

/** Polls until the Restore ends, makes progress or the timeout passes, and returns its state. */
export async function watchRestore(
  cluster: KubernetesPort,
  { veleroNamespace: namespace, name, seen, limitSeconds }: WatchRestoreInput,
  pace: ActivityRuntime,
): Promise<RestoreProgress> {
  const began = pace.now();
  const until = getWaitDeadline(pace, began, limitSeconds);
  const minSeconds = Math.min(Math.max(minProgressSeconds, limitSeconds / 6), limitSeconds);
  for (;;) {
    const object = await tryReadRestore(cluster, { namespace, name }, pace);
    const waited = (pace.now() - began) / 1000;
    if (object !== null) {
      const progress = { ...restoreSummary(object), itemsRestored: object.status?.progress?.itemsRestored ?? 0 };
      const further = seen !== progress.itemsRestored && waited >= minSeconds;
      if (progress.standing === 'ended' || further || pace.now() >= until) return progress;
      pace.report(`Restore ${name}: ${progress.phase || 'not started'}, ${plural(progress.itemsRestored, 'item')}`);
    } else if (pace.now() >= until) {
      throw new RekindleError(
        'unavailable',
        `the API server of ${cluster.cluster} was unreachable for ${duration(waited)}`,
      );
    } else {
      pace.report(`Restore ${name}: the API server of ${cluster.cluster} is unreachable`);
    }
    await pace.sleep(pauseMs);
  }
}

/** Null while the API is unreachable. */
async function tryReadRestore(
  cluster: KubernetesPort,
  ref: { namespace: string; name: string },
  pace: ActivityRuntime,
) {
  try {
    const object = await cluster.read<RestoreObject>(veleroKinds.restore, ref, pace.signal());
    if (object === null)
      throw new RekindleError('not-found', `Restore ${ref.name} was not found in cluster ${cluster.cluster}`);
    return object;
  } catch (error) {
    if (error instanceof RekindleError && (error.code === 'unavailable' || error.code === 'throttled')) return null;
    throw error;
  }
}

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
    const ended = await poll(pace, input.limitSeconds, 'not-yet', async () => {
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
