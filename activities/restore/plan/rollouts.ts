/** Reverting a pod template does not always replace the pods. This finds the workloads to verify, and those whose controllers need help. */

import { groupBy } from '../../../lib/objects.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import { selects } from '../../kubernetes/api/label-selector.ts';
import { controllerOf, type Pod, type Workload } from '../../kubernetes/api/objects.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import { type DisruptionBudget, isNeverEvictable } from '../../kubernetes/health/budgets.ts';
import {
  countOutdatedReplicas,
  getRevision,
  getUpdateStrategy,
  listOutdatedPods,
} from '../../kubernetes/health/revisions.ts';
import type { PlannedObject, Rollout, SurveyInput } from '../core/contract.ts';
import type { LiveKinds } from '../core/live-kinds.ts';
import { indexSavedObjects, type SavedObject } from '../core/saved-objects.ts';
import { changesPods } from './later-release.ts';
import { updatePlannedObject } from './plan-objects.ts';

interface RolloutSources {
  readonly cluster: KubernetesPort;
  readonly live: LiveKinds;
  readonly saved: readonly SavedObject[];
  readonly signal: AbortSignal;
}

/** A workload as it was saved, with its live pods. */
interface Candidate {
  readonly planned: PlannedObject;
  readonly saved: Workload;
  readonly savedRevisions: readonly string[];
  readonly pods: readonly Pod[];
}

const rolledOut: readonly string[] = ['deployments.apps', 'statefulsets.apps', 'daemonsets.apps'];

/** Returns the objects, with `savedRevisions` on each workload whose pods must change. */
export async function planRollouts(
  planned: readonly PlannedObject[],
  { existing }: Pick<SurveyInput, 'existing'>,
  sources: RolloutSources,
): Promise<{ readonly objects: readonly PlannedObject[]; readonly rollouts: readonly Rollout[] }> {
  if (existing === 'keep') return { objects: planned, rollouts: [] };
  const workloads = planned.filter(
    ({ resource, action }) => rolledOut.includes(resource) && ['create', 'update', 'recreate', 'same'].includes(action),
  );
  const marked = new Map<PlannedObject, PlannedObject>();
  const rollouts: Rollout[] = [];
  for (const group of groupBy(workloads, ({ from }) => from).values()) {
    for (const candidate of await listCandidates(group, sources)) {
      if (!(await needsNewPods(candidate, sources))) continue;
      marked.set(
        candidate.planned,
        updatePlannedObject(candidate.planned, { savedRevisions: candidate.savedRevisions }),
      );
      rollouts.push(...(await planRollout(candidate, sources)));
    }
  }
  return { objects: planned.map((one) => marked.get(one) ?? one), rollouts };
}

/** For the workloads of one namespace. An operator replaces the pods of its own workloads, in its own order. */
async function listCandidates(workloads: readonly PlannedObject[], sources: RolloutSources): Promise<Candidate[]> {
  const { from, namespace } = workloads[0] ?? {};
  const inNamespace = sources.saved.filter((one) => one.namespace === from);
  const savedOf = indexSavedObjects(inNamespace, {});
  const livePods = await sources.cluster.list<Pod>(kinds.pod, { namespace: namespace ?? '' }, sources.signal);
  const savedPods = inNamespace.flatMap((one) => (one.resource === 'pods' ? { metadata: one.object.metadata } : []));
  return workloads.flatMap((planned) => {
    const saved = savedOf(planned)?.object as Workload | undefined;
    if (!saved?.spec || controllerOf(saved) !== undefined) return [];
    const revisions = savedPods.filter((pod) => belongsTo(pod, saved)).map(getRevision);
    if (getUpdateStrategy(saved).partition > 0) revisions.push(saved.status?.currentRevision);
    const savedRevisions = [...new Set(revisions.filter((one) => one !== undefined))].sort();
    return { planned, saved, savedRevisions, pods: livePods.filter((pod) => belongsTo(pod, saved)) };
  });
}

/** A controller adopts the matching pods that have none, as after `kubectl delete --cascade=orphan`. */
function belongsTo(pod: Pick<Pod, 'metadata'>, { kind, metadata, spec }: Workload): boolean {
  const owner = controllerOf(pod);
  if (owner !== undefined) return owner.kind === kind && owner.name === metadata.name;
  return spec.selector !== undefined && selects(spec.selector, pod.metadata.labels);
}

async function needsNewPods(
  { planned, saved, savedRevisions, pods }: Candidate,
  { cluster, live, signal }: RolloutSources,
): Promise<boolean> {
  if (planned.kind === 'Deployment') {
    const wasPausedHalfway = 'paused' in saved.spec && saved.spec.paused === true && countOutdatedReplicas(saved) > 0;
    return !wasPausedHalfway;
  }
  if (planned.action === 'create') return pods.length > 0;
  if (changesPods(planned)) return true;
  // `helm rollback` or an earlier restore may have reverted the template, and left the pods.
  const object = (await live.find(planned.resource, planned.namespace, planned.name)) as Workload | null;
  const kind = planned.kind === 'DaemonSet' ? kinds.daemonSet : kinds.statefulSet;
  return (
    object !== null && (await listOutdatedPods(cluster, { kind, object, pods }, savedRevisions, signal)).length > 0
  );
}

/** A rolling update of a Deployment or DaemonSet also replaces the pods that fail. */
async function planRollout(
  { planned, saved, savedRevisions, pods }: Candidate,
  { cluster, signal }: RolloutSources,
): Promise<Rollout[]> {
  const { isOnDelete, partition } = getUpdateStrategy(saved);
  if (planned.kind !== 'StatefulSet' && !isOnDelete) return [];
  const kind = planned.kind === 'DaemonSet' ? 'DaemonSet' : 'StatefulSet';
  const namespace = planned.namespace ?? '';
  const budgets =
    isOnDelete || partition > 0
      ? await cluster.list<DisruptionBudget>(kinds.disruptionBudget, { namespace }, signal)
      : [];
  const overridesBudget = pods.some((pod) => isNeverEvictable(pod, budgets));
  // Lifting the partition of a saved canary would roll the canary out to every pod.
  const mayLift = partition > 0 && savedRevisions.every((one) => one === saved.status?.updateRevision);
  return [{ kind, namespace, name: planned.name, savedRevisions, overridesBudget, ...(mayLift && { partition }) }];
}
