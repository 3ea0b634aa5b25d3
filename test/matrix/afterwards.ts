import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { restoreProofs } from '../../client/readiness/restore-points.ts';
import { toListedRecovery } from '../../client/recoveries/listed-recovery.ts';
import { progressQuery } from '../../contracts/recovery/messages.ts';
import type { ClusterBackups, PointKind } from '../../workflows/shared/restore-points/contract.ts';
import { withAdditions } from '../worlds/own-inventory.ts';
import { openRecoveryGround } from '../worlds/recovery-in-namespace.ts';
import { describeProgress, within } from './lane.ts';
import type { Ground } from './scenario-matrix.ts';

export type Run = <Result>(workflowType: string, input: object) => Promise<Result>;

/** Runs further workflows on what a case has left, by a worker with all rights, to which the namespace is critical. */
export async function afterwards<T>({ sandbox }: Ground, namespace: string, use: (run: Run) => Promise<T>): Promise<T> {
  const { REKINDLE_CONFIG = '' } = withAdditions(sandbox.env, [
    { criticalNamespaces: [{ name: namespace, priority: 1 }] },
  ]);
  const ground = await openRecoveryGround(sandbox, `after-${randomUUID()}`, { REKINDLE_CONFIG });
  try {
    return await use(async (workflowType, input) => {
      const { cluster } = input as { cluster: string };
      const handle = await ground.start(workflowType, `${workflowType}/${cluster}/${randomUUID()}`, input);
      return within(300_000, workflowType, handle.result()).catch(async (cause) => {
        throw new Error(await handle.query(progressQuery).then(describeProgress, String), { cause });
      });
    });
  } finally {
    await ground.close();
  }
}

/** Problems unless `rekindle backups` calls exactly these kinds of restore points of the namespace proved, by the recovery of that workflow id. */
export async function unlessProved(
  ground: Ground,
  { workflowId, namespace }: { readonly workflowId: string; readonly namespace: string },
  kinds: readonly PointKind[],
): Promise<string[]> {
  const recovery = toListedRecovery(await ground.temporal.client.workflow.getHandle(workflowId).describe());
  const input = { cluster: 'prod', namespace, claim: null, proofs: restoreProofs('prod', [recovery]) };
  const { points } = await afterwards(ground, namespace, (run) => run<ClusterBackups>('clusterBackups', input));
  const proved = points.filter(({ provedAt }) => provedAt !== null).map(({ kind }) => kind);
  return isDeepStrictEqual(proved.toSorted(), kinds.toSorted())
    ? []
    : [`proved are ${JSON.stringify(proved)} of ${JSON.stringify(points)}, by ${JSON.stringify(input.proofs)}`];
}
