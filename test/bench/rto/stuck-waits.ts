/** Measures how soon a volume recovery reports a pod that cannot start. */

import type { V1Pod } from '@kubernetes/client-node';
import { cancelUpdate } from '../../../contracts/recovery/messages.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { podsOf } from '../../../sandbox/seed/wait-for-workload.ts';
import { inputOf, lightWorld, lose, workflowIdOf } from '../../worlds/claim-world.ts';
import { progressAtRest } from '../../worlds/recovery-in-namespace.ts';
import type { BenchGround } from '../bench-ground.ts';

/** What each case adds to the pod template. */
const causes = {
  'A pod needs a Secret that does not exist': { volumes: [{ name: 'tls', secret: { secretName: 'missing' } }] },
  'No scheduler takes the pod': { schedulerName: 'absent' },
};

/** Prints the seconds from the creation of the pod to the question. */
export async function measureStuckWaits({ access, sandbox, start }: BenchGround): Promise<void> {
  const measure = async ([title, added]: [string, object], index: number) => {
    const world = await lightWorld(access, `stuck-${index}`);
    const { namespace, name } = world;
    await lose(sandbox, world);
    const { template } = (await access.api.get(resources.deployments, { namespace, name })).spec;
    const spec = { ...added, volumes: [...template.spec.volumes, ...(added.volumes ?? [])] };
    await access.api.patch(resources.deployments, { namespace, name }, { spec: { template: { spec } } });
    const handle = await start('volumeRebind', workflowIdOf(world), inputOf(world));
    const { operatorRequest, result } = await progressAtRest(
      handle,
      'the question',
      (progress) => progress.operatorRequest !== null || progress.result !== null,
    );
    if (operatorRequest === null) throw new Error(`${handle.workflowId} ended ${JSON.stringify(result)}`);
    const pod: V1Pod = await waitFor(
      'the pod',
      async () => (await podsOf(access.api, namespace, name)).at(-1) ?? false,
    );
    const seconds = (operatorRequest.since - new Date(pod.metadata.creationTimestamp).getTime()) / 1000;
    console.log(`${title}: reported after ${seconds.toFixed(0)} s: ${operatorRequest.message}`);
    await handle.executeUpdate(cancelUpdate, { args: [{ actor: 'operator' }] });
  };
  await Promise.all(Object.entries(causes).map(measure));
}
