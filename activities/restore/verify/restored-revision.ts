import { fieldsOf } from '../../../lib/objects.ts';
import { formatList, plural } from '../../../lib/text.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import { countOutdatedReplicas, getUpdateStrategy, listOutdatedPods } from '../../kubernetes/health/revisions.ts';
import type { LiveWorkload } from '../../kubernetes/health/workloads.ts';
import type { Gap } from './check-expectations.ts';

/** A Ready pod of the reverted release does not show that the restored one works. Null if there is none. */
export async function checkRevision(
  port: KubernetesPort,
  workload: LiveWorkload,
  savedRevisions: readonly string[],
  signal: AbortSignal,
): Promise<Pick<Gap, 'detail' | 'next' | 'isStalled'> | null> {
  const { kind, object } = workload;
  const kubectl = `kubectl -n ${object.metadata.namespace}`;
  const target = `${kind.plural}/${object.metadata.name}`;
  const follow = `Follow the rollout with: ${kubectl} rollout status ${target}`;
  if (kind === kinds.deployment) {
    const count = countOutdatedReplicas(object);
    if (count <= 0) return null;
    const isStalled = fieldsOf(object.spec).paused === true;
    const next = isStalled ? `Resume the rollout with: ${kubectl} rollout resume ${target}` : follow;
    return { detail: `the reverted release still runs in ${plural(count, 'pod')}`, next, isStalled };
  }
  const names = (await listOutdatedPods(port, workload, savedRevisions, signal)).map(({ metadata }) => metadata.name);
  if (names.length === 0) return null;
  const detail = `the reverted release still runs in pod ${formatList(names)}`;
  const { isOnDelete, partition } = getUpdateStrategy(object);
  if (isOnDelete)
    return { detail, next: `Delete these pods one at a time: ${kubectl} delete pod ${names.at(-1)}`, isStalled: true };
  if (partition === 0) return { detail, next: follow, isStalled: false };
  const patch = JSON.stringify({ spec: { updateStrategy: { rollingUpdate: { partition: 0 } } } });
  return {
    detail,
    next: `To give every pod the restored template, run: ${kubectl} patch ${target} -p '${patch}'`,
    isStalled: true,
  };
}
