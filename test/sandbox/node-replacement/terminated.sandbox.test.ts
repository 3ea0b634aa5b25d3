import { afterAll, beforeAll, it } from 'vitest';
import { reportQuery } from '../../../contracts/recovery/messages.ts';
import { openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { afterNodeTerminated } from '../../matrix/situations/terminated-node.ts';
import { openRecoveryGround, type RecoveryGround, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
let ground: RecoveryGround;

beforeAll(async () => {
  ground = await openRecoveryGround(sandbox, 'terminated');
});

afterAll(() => ground?.close());

it.concurrent.for([
  ['volume-rebind', 1, 'volumeRebind', 'hold-'],
  ['volume-rebind', 2, 'volumeRebind', 'hold-'],
  ['node-replacement', 1, 'nodeReplacement', 'release-terminated'],
] as const)(
  '%s releases the volume of a terminated instance without a Node (replicas: %i)',
  async ([slug, replicas, type, step], { expect }) => {
    const [situation, name] = [afterNodeTerminated(slug, replicas), `terminated-${slug}-${replicas}`];
    const world = await situation.prepare(
      { sandbox, access: await openCluster(sandbox.context), temporal: ground.temporal },
      name,
    );
    try {
      const handle = await ground.start(type, situation.workflowId(name), world.input);
      expect(await world.problems(await resultOf(handle), handle.firstExecutionRunId)).toEqual([]);
      const { steps } = await handle.query(reportQuery);
      expect(steps.find(({ id }) => id.startsWith(step))?.detail).toMatch(/deleted \w+ VolumeAttachment/);
    } finally {
      await world.remove();
    }
  },
);
