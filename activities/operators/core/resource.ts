/** The custom resource of a database, its pods and its PVCs. */

import { marks } from '../../../contracts/marks.ts';
import { isCloudNativePg } from '../../../contracts/operators/match.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { fieldsOf, objectsOf } from '../../../lib/objects.ts';
import { describeObject, formatList } from '../../../lib/text.ts';
import { type Kind, kinds } from '../../kubernetes/api/kinds.ts';
import { controllerOf, listPvcNames, type PersistentVolumeClaim, type Pod } from '../../kubernetes/api/objects.ts';
import type { KubernetesObject, KubernetesPort } from '../../kubernetes/api/port.ts';
import { holdMethodOf } from '../../kubernetes/workloads/hold-methods.ts';
import { deleteMemberPod } from '../../kubernetes/workloads/hold-pod.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { poll } from '../../runtime/polling.ts';
import type { DatabaseRef, In } from './contract.ts';

type Resource = Omit<DatabaseRef, 'uid'>;

export function kindOf(database: Resource): Kind {
  return holdMethodOf(database).kind;
}

export function isPostgresql({ kind, operator }: Resource): boolean {
  return isCloudNativePg({ kind, apiVersion: operator.apiVersion });
}

/** @throws RekindleError `drifted` */
export async function readResource<T extends KubernetesObject>(
  port: KubernetesPort,
  database: In<'waitMembersJoined'>['database'],
  signal: AbortSignal,
): Promise<T> {
  const { namespace, name, uid } = database;
  // The roles of restores may list every kind, but not get it.
  const object =
    uid === undefined
      ? (await port.list<T>(kindOf(database), { namespace }, signal)).find(({ metadata }) => metadata.name === name)
      : await port.read<T>(kindOf(database), database, signal);
  if (object && object.metadata.uid === (uid ?? object.metadata.uid)) return object;
  throw new RekindleError('drifted', `${describeObject(database)} was deleted or recreated after planning`);
}

/** Without the pods of Jobs and poolers. */
export async function listMemberPods(port: KubernetesPort, database: Resource, signal: AbortSignal): Promise<Pod[]> {
  const pods = await port.list<Pod>(kinds.pod, { namespace: database.namespace }, signal);
  return pods
    .filter(({ metadata }) => metadata.labels?.[database.operator.nameLabel ?? ''] === database.name)
    .filter((pod) => listPvcNames(pod).length > 0 && controllerOf(pod)?.kind !== 'Job')
    .sort((one, other) => one.metadata.name.localeCompare(other.metadata.name));
}

export function findCondition({ status }: KubernetesObject, type?: string): Readonly<Record<string, unknown>> {
  return objectsOf(fieldsOf(status).conditions).find((one) => one.type === type) ?? {};
}

/** Otherwise a later recovery would take a retained PV for the member's current data. */
async function annotateRemoved(
  port: KubernetesPort,
  { metadata, spec }: PersistentVolumeClaim,
  pace: ActivityRuntime,
): Promise<void> {
  const pv = spec.volumeName ? await port.read(kinds.volume, { name: spec.volumeName }, pace.signal()) : null;
  if (pv === null || pv.metadata.annotations?.[marks.memberRemoved]?.startsWith(`${metadata.uid}/`)) return;
  const annotations = { [marks.memberRemoved]: `${metadata.uid}/${new Date(pace.now()).toISOString()}` };
  await port.patch(kinds.volume, pv.metadata, { metadata: { annotations } }, { uid: pv.metadata.uid ?? '' });
}

const deletionSeconds = 90;

/** The PVCs go first, or the operator would start another pod on them. */
export function deletePvcs(
  port: KubernetesPort,
  { database: { namespace }, removed }: Pick<In<'removeMembers'>, 'database' | 'removed'>,
  pace: ActivityRuntime,
): Promise<string> {
  return poll(pace, deletionSeconds, 'deletion', async () => {
    const pods = await port.list<Pod>(kinds.pod, { namespace }, pace.signal());
    const left: string[] = [];
    for (const { name, uid } of removed) {
      const pvc = await port.read<PersistentVolumeClaim>(kinds.claim, { namespace, name }, pace.signal());
      if (pvc !== null && pvc.metadata.uid !== uid) continue;
      if (pvc !== null) await annotateRemoved(port, pvc, pace);
      if (pvc !== null && pvc.metadata.deletionTimestamp === undefined)
        await port.remove(kinds.claim, pvc.metadata, { uid: uid ?? '' });
      const users = pods.filter((pod) => listPvcNames(pod).includes(name));
      for (const pod of users) await deleteMemberPod(port, pod);
      if (pvc !== null || users.length > 0) left.push(name);
    }
    const deleted =
      removed.length === 0 ? 'no other PVC exists' : `deleted PVC ${formatList(removed.map(({ name }) => name))}`;
    return left.length === 0 ? { done: deleted } : { missing: `PVC ${formatList(left)} or its pod is being deleted` };
  });
}
