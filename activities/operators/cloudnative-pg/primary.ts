/** Changes which instance of a Cluster is the primary. */
import { nameArchive } from '../../../contracts/operators/wal-archive.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { describeObject } from '../../../lib/text.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import { isPodReady } from '../../kubernetes/health/pods.ts';
import { holdMethodOf, holdRecordOf, isHeldBy } from '../../kubernetes/workloads/hold-methods.ts';
import { deleteMemberPod } from '../../kubernetes/workloads/hold-pod.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { poll } from '../../runtime/polling.ts';
import type { In } from '../core/contract.ts';
import { deletePvcs, kindOf, listMemberPods, readResource } from '../core/resource.ts';
import { fenceAnnotation, listInstancePvcs, moveArchive, type PostgresCluster } from './cluster.ts';
import { explainNoPrimary } from './replication.ts';

/** The operator chooses the standby, but only once the primary is not Ready. An idle primary stays Ready without its volume. */
export function failOver(
  port: KubernetesPort,
  { database, members, limitSeconds }: In<'failOverDatabase'>,
  pace: ActivityRuntime,
): Promise<string> {
  return poll<string>(pace, limitSeconds, 'database-role', async () => {
    const cluster = await readResource<PostgresCluster>(port, database, pace.signal());
    const missing = await explainNoPrimary(port, cluster, (name) => !members.includes(name), pace.signal());
    if (missing === null) return { done: `${cluster.status?.currentPrimary} is the primary` };
    // A member without a volume must not be promoted either.
    for (const pod of await listMemberPods(port, database, pace.signal()))
      if (members.includes(pod.metadata.name) && isPodReady(pod)) await deleteMemberPod(port, pod);
    return { missing };
  });
}

/** While the operator is paused: leaves it one instance, as its own adoption of restored PVCs does. It clones the others. */
export async function makeOnlyPrimary(
  port: KubernetesPort,
  input: In<'makeOnlyPrimary'>,
  pace: ActivityRuntime,
): Promise<string> {
  const { database, member, archive, recoveryId } = input;
  const { namespace, name, uid, kind, operator } = database;
  const cluster = await readResource<PostgresCluster>(port, database, pace.signal());
  if (!isHeldBy(holdRecordOf(cluster), recoveryId)) return `${describeObject(database)} is already resumed`;
  if (!holdMethodOf(database).holds(cluster))
    throw new RekindleError('hold-reverted', `${describeObject(database)} is no longer paused`);
  // A PVC that was recreated from its PV or a snapshot has none of this.
  for (const pvc of listInstancePvcs(cluster, member)) {
    const metadata = {
      labels: { ...pvc.labels, 'cnpg.io/cluster': name, 'cnpg.io/instanceName': member },
      annotations: { 'cnpg.io/nodeSerial': member.slice(name.length + 1), 'cnpg.io/pvcStatus': 'ready' },
      ownerReferences: [{ apiVersion: operator.apiVersion, kind, name, uid, controller: true }],
    };
    await port.patch(kinds.claim, { namespace, name: pvc.name }, { metadata });
  }
  const serverName = nameArchive(name, recoveryId);
  const patches = {
    replay: { metadata: { annotations: { [fenceAnnotation]: JSON.stringify([member]) } } },
    replace: { spec: moveArchive(cluster, serverName) },
  };
  if (archive !== null) await port.patch(kindOf(database), database, patches[archive], { uid });
  // Without a current primary, the barman plugin would restore WAL from the bootstrap source instead of the Cluster's own archive.
  await port.patch(
    kindOf(database),
    database,
    { status: { targetPrimary: member, currentPrimary: member } },
    { uid },
    'status',
  );
  const deleted = await deletePvcs(port, input, pace);
  return `${member} will start as the primary; ${deleted}${archive === 'replace' ? `; it archives as ${serverName}` : ''}`;
}
