/** Removes members, so that their operator clones new ones, and waits until those have joined. */
import { RekindleError } from '../../errors/rekindle-error.ts';
import { describeObject } from '../../lib/text.ts';
import { listPvcNames } from '../kubernetes/api/objects.ts';
import type { KubernetesPort } from '../kubernetes/api/port.ts';
import { describeUnhealthyPod, isPodHealthy } from '../kubernetes/health/pods.ts';
import { StuckPods } from '../kubernetes/health/stuck-pods.ts';
import type { ActivityRuntime } from '../runtime/activity-runtime.ts';
import { type PollResult, poll } from '../runtime/polling.ts';
import type { PostgresCluster } from './cloudnative-pg/cluster.ts';
import { createCatchUpCheck, explainNoPrimary } from './cloudnative-pg/replication.ts';
import type { HealthyMembers, In } from './core/contract.ts';
import { deletePvcs, findCondition, isPostgresql, listMemberPods, readResource } from './core/resource.ts';

export async function removeMembers(
  port: KubernetesPort,
  input: In<'removeMembers'>,
  pace: ActivityRuntime,
): Promise<string> {
  const { database, peers } = input;
  const cluster = await readResource<PostgresCluster>(port, database, pace.signal());
  const pods = await listMemberPods(port, database, pace.signal());
  const hasPeer = pods.some((pod) => peers.includes(pod.metadata.name) && isPodHealthy(pod, pace.now()));
  const problem = isPostgresql(database)
    ? await explainNoPrimary(port, cluster, (name) => peers.includes(name), pace.signal())
    : !hasPeer && 'no peer is Ready';
  if (problem) throw new RekindleError('not-yet', `no PVC of ${describeObject(database)} is deleted while ${problem}`);
  return deletePvcs(port, input, pace);
}

/** Each check of CloudNativePG runs a command in the primary. */
const intervals = { firstMs: 500, longestMs: 2_000, perLook: 4 } as const;

export function waitMembersJoined(
  port: KubernetesPort,
  { database, instances, limitSeconds }: In<'waitMembersJoined'>,
  pace: ActivityRuntime,
): Promise<HealthyMembers> {
  const checkCaughtUp = createCatchUpCheck(port, pace);
  const { healthyCondition } = database.operator;
  const stuckPods = new StuckPods(port, pace);
  const check = async (): Promise<PollResult<HealthyMembers>> => {
    const object = await readResource<PostgresCluster>(port, database, pace.signal());
    const { phase = '', phaseReason = '' } = object.status ?? {};
    if (phaseReason.startsWith('Instance creation failed'))
      throw new RekindleError('operator-failed', `${describeObject(database)}: ${phaseReason.slice(0, 300)}`);
    const pods = await listMemberPods(port, database, pace.signal());
    const unready = pods.filter((pod) => !isPodHealthy(pod, pace.now()));
    const states = unready.map((pod) => `; ${pod.metadata.name} ${describeUnhealthyPod(pod)}`).join('');
    const count = `${pods.length - unready.length} of ${instances} members are Ready`;
    const stuck = await stuckPods.explain(unready);
    if (stuck !== null) return { stuck };
    if (unready.length > 0 || pods.length < instances) return { missing: `${count}${states}${phase && ` (${phase})`}` };
    if (healthyCondition !== undefined && findCondition(object, healthyCondition).status !== 'True')
      return { missing: `${count}, but condition ${healthyCondition} is not True` };
    const names = pods.map(({ metadata }) => metadata.name);
    const joined = isPostgresql(database)
      ? await checkCaughtUp(object, names)
      : { done: `${count}, and condition ${healthyCondition} is True` };
    return 'done' in joined
      ? { done: { detail: joined.done, pvcs: pods.flatMap((pod) => listPvcNames(pod)[0] ?? []) } }
      : joined;
  };
  return poll(pace, limitSeconds, 'database-members', check, pace.began(), intervals);
}
