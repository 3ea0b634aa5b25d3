import { findScenario } from '../../client/cli/read-input.ts';
import { Recoveries } from '../../client/recoveries/recoveries.ts';
import { withSession } from '../../client/session.ts';
import type { CliWorld } from '../workflow/cli/cli-world.ts';

/** At a time. */
const atOnce = 10;

/** Starts a recovery of each claim, whose plan waits for an approval once a worker of that queue has made it. Gives their ids. */
export async function startClaims(
  world: CliWorld,
  claims: readonly string[],
  taskQueue: string = world.taskQueue,
): Promise<readonly string[]> {
  const scenario = findScenario('volume-rebind');
  const { cluster, namespace } = world;
  const ids: string[] = [];
  await withSession(async ({ client, settings }) => {
    const recoveries = new Recoveries(client, { ...settings.inventory.temporal, taskQueue });
    for (let at = 0; at < claims.length; at += atOnce) {
      const inputs = claims
        .slice(at, at + atOnce)
        .map((pvc) => ({ cluster, namespace, approval: 'required', pvc }) as const);
      const started = inputs.map((input) => recoveries.start(scenario, input));
      ids.push(...(await Promise.all(started)).map(({ workflowId }) => workflowId));
    }
  }, world.settings());
  return ids;
}

/** Until so many recoveries of the world wait for an approval, as Temporal lists them. */
export async function untilAsked(world: CliWorld, count: number): Promise<void> {
  const waiting = `RekindleWaitingFor = "awaiting-approval" AND RekindleCluster = "${world.cluster}"`;
  while ((await world.client.workflow.count(waiting)).count < count) {
    await new Promise((next) => setTimeout(next, 500));
  }
}
