import { randomUUID } from 'node:crypto';
import { progressQuery } from '../../contracts/recovery/messages.ts';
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
  const ground = await openRecoveryGround(sandbox, `after-${namespace}`, { REKINDLE_CONFIG });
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
