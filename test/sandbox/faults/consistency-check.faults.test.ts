import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { withWaits } from '../../../client/recoveries/pending-waits.ts';
import { progressQuery } from '../../../contracts/recovery/messages.ts';
import { fault as notReady } from '../../../sandbox/faults/databases/db-not-ready.ts';
import { fault as execDrops } from '../../../sandbox/faults/databases/exec-drops.ts';
import { productionDatabase } from '../../../sandbox/seed/production.ts';
import { workflowId, workflowType } from '../../../workflows/scenarios/consistency-check/contract.ts';
import { openRecoveryGround, type RecoveryGround, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { ownSandbox } from '../own-sandbox.ts';

const own = ownSandbox();
const { sandbox } = own;
const { namespace, pod } = productionDatabase;
const input = { cluster: 'prod', namespace, approval: 'automatic' } as const;
let ground: RecoveryGround;

beforeAll(async () => {
  await sandbox.up();
  ground = await openRecoveryGround(sandbox, 'checks');
});

afterAll(async () => {
  await ground?.close();
  await own.dispose();
});

/** The reason is the API server's, and depends on how far a connection had come: its handshake, its streams, or the command. */
const askedAgain = new RegExp(`check in ${namespace}/${pod}: .`);

it.each([
  ['whose connections are all cut at once', execDrops, { cluster: 'prod', after: '0' }, askedAgain],
  ['whose connections are all cut on their way', execDrops, { cluster: 'prod', after: '60' }, askedAgain],
  ['that hangs', notReady, { cluster: 'prod', namespace, pod }, /no response|still running/],
] as const)(
  'a check of a database %s is asked again, and proves it once it answers',
  async (_title, fault, target, why) => {
    await fault.break(sandbox, target);
    const handle = await ground.start(workflowType, workflowId(input), input);
    // The next case has the same workflow id and the same database.
    onTestFinished(async ({ task }) => {
      if (task.result?.state !== 'fail') return;
      await fault.heal(sandbox, target);
      await resultOf(handle);
    });
    const told = async () => {
      const { steps } = await withWaits(ground.temporal.client, handle, await handle.query(progressQuery));
      return steps.map(({ detail }) => detail).join();
    };
    await expect.poll(told, { timeout: 120_000 }).toMatch(why);
    await fault.heal(sandbox, target);
    expect(await resultOf(handle)).toMatchObject({ status: 'recovered' });
  },
);
