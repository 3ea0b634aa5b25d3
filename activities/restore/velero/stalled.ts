/** Finds out why a Restore makes no progress. */

import { randomUUID } from 'node:crypto';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { getRecoveryId } from '../../kubernetes/api/annotations.ts';
import type { Kind } from '../../kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../kubernetes/api/port.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { poll, type Stuck } from '../../runtime/polling.ts';
import { type RestoreObject, veleroKinds } from '../../velero/api/objects.ts';

/** An idle controller of Velero answers within milliseconds. After an outage of the API server, its watches reconnect within 30 s. */
const answerSeconds = { server: 30, restoreController: 5 } as const;

export type Stall =
  /** Velero has stopped working on the Restore without recording that, as after an outage of the API server. */
  | { readonly kind: 'abandoned' }
  | { readonly kind: 'stuck'; readonly stuck: Stuck }
  /** It works on a slow item, such as the files of a volume. */
  | { readonly kind: 'busy' };

export async function explainStall(
  cluster: KubernetesPort,
  restore: RestoreObject,
  pace: ActivityRuntime,
): Promise<Stall> {
  const { namespace = '', name } = restore.metadata;
  const phase = restore.status?.phase || 'New';
  if (
    !(await isAnswered(
      cluster,
      veleroKinds.serverStatusRequest,
      { namespace, spec: {}, limitSeconds: answerSeconds.server },
      pace,
    ))
  ) {
    const cause = `Restore ${name} is ${phase}, and the Velero server does not respond`;
    const next = `Check it with \`kubectl -n ${namespace} get pods\` and \`kubectl -n ${namespace} logs deploy/velero\`.`;
    return { kind: 'stuck', stuck: { cause, next } };
  }
  if (phase !== 'New' && phase !== 'InProgress') return { kind: 'busy' };
  // Velero runs one Restore at a time, so it rejects an invalid one only if it is working on no other.
  const invalid = {
    namespace,
    spec: { backupName: `rekindle-no-such-backup-${randomUUID()}` },
    limitSeconds: answerSeconds.restoreController,
  };
  if (await isAnswered(cluster, veleroKinds.restore, invalid, pace)) {
    const latest = await cluster.read<RestoreObject>(veleroKinds.restore, { namespace, name }, pace.signal());
    return { kind: latest?.metadata.resourceVersion === restore.metadata.resourceVersion ? 'abandoned' : 'busy' };
  }
  const all =
    phase === 'New' ? await cluster.list<RestoreObject>(veleroKinds.restore, { namespace }, pace.signal()) : [];
  const ahead = all.find(({ status }) => status?.phase === 'InProgress');
  // Another recovery watches its own Restore.
  if (ahead === undefined || getRecoveryId(ahead) !== null) return { kind: 'busy' };
  const cause = `Restore ${name} is queued behind Restore ${ahead.metadata.name}, and Velero runs one at a time`;
  const next = `Wait for it, or end it with \`kubectl -n ${namespace} rollout restart deploy/velero\`.`;
  return { kind: 'stuck', stuck: { cause, next } };
}

/** Whether Velero sets the phase of a new object in time. The object is deleted afterwards. */
async function isAnswered(
  cluster: KubernetesPort,
  kind: Kind,
  {
    namespace,
    spec,
    limitSeconds,
  }: { readonly namespace: string; readonly spec: object; readonly limitSeconds: number },
  pace: ActivityRuntime,
): Promise<boolean> {
  const ref = { namespace, name: `rekindle-check-${randomUUID()}` };
  await cluster.create<KubernetesObject>(kind, { metadata: ref, spec });
  try {
    return await poll(pace, limitSeconds, 'velero-request', async () => {
      const phase = (await cluster.read<RestoreObject>(kind, ref, pace.signal()))?.status?.phase ?? 'New';
      return phase === 'New' ? { missing: 'checking whether Velero is still working' } : { done: true };
    });
  } catch (error) {
    if (error instanceof RekindleError && error.code === 'velero-silent') return false;
    throw error;
  } finally {
    await cluster.remove(kind, ref).catch(() => false);
  }
}
