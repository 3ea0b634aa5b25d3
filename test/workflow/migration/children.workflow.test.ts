/** A child recovery that asks through its parent. Like 0.1.0, the earlier release has no history marker and other plan hashes. */
import { Worker } from '@temporalio/worker';
import { afterEach, beforeEach, expect, inject, it, vi } from 'vitest';
import { approveUpdate, decideUpdate } from '../../../contracts/recovery/messages.ts';
import { requestMigration } from '../../../temporal/earlier-runs.ts';
import { createEventLister, defineMigratingWorker } from '../../../worker/migration/migrating-worker.ts';
import { awaitsApproval, progressUntil } from '../../worlds/recovery-in-namespace.ts';
import { CliWorld } from '../cli/cli-world.ts';

let world: CliWorld;
beforeEach(async () => {
  world = await CliWorld.open(inject('temporalAddress'), 'migrated');
});
afterEach(() => world.close());

async function startParent(mend) {
  const admitRecovery = ({ input }) => world.ladder.activities().admitRecovery({ input: { rungs: ['any'], ...input } });
  const choices = {
    workflows: '../cluster-recovery/layers-workflows.ts',
    activities: { admitRecovery, mend, inspect: async () => 1 },
  };
  const toEarlier = (code) => code.replaceAll(/history-version-\d+/g, 'earlier').replace('hasUndo:', 'undo:');
  await world.startWorker(undefined, {
    ...choices,
    create: (options) =>
      Worker.create({ ...options, workflowBundle: { code: toEarlier(options.workflowBundle.code) } }),
  });
  const { cluster, taskQueue } = world;
  const part = { slug: 'volume-rebind', rank: 1, input: { cluster, ...JSON.parse(world.input) } };
  const layers = [{ layer: 'data', parts: [{ part, planHash: '0'.repeat(64), expectedSeconds: 1 }], left: [] }];
  const work = { cluster, namespaces: null, well: [], approval: 'whole', checkedNamespaces: [], layers };
  const parent = await world.client.workflow.start('clusterRecovery', {
    taskQueue,
    workflowId: taskQueue,
    args: [{ cluster, work }],
  });
  return {
    parent,
    asked: await progressUntil(parent, 'the question', awaitsApproval),
    approve: ({ plan }) =>
      parent.executeUpdate(approveUpdate, { args: [{ actor: 'sre', planHash: plan.hash, decision: 'approve' }] }),
    async upgrade() {
      await world.stopWorker();
      const Migrating = defineMigratingWorker(createEventLister(world.client));
      await world.startWorker(undefined, { ...choices, create: (options) => Migrating.create(options) });
      await requestMigration(world.client, world);
    },
  };
}

it('the parent shows the current hash of a waiting child, and one approval is enough', async () => {
  const { parent, asked, approve, upgrade } = await startParent(async () => 'repaired');
  await upgrade();
  await approve(await progressUntil(parent, 'the new hash', ({ plan }) => plan.hash !== asked.plan.hash));
  expect(await parent.result()).toMatchObject({ status: 'recovered' });
});

it('a child that was approved through its parent continues where it waited for an operator', async () => {
  const mend = vi.fn().mockRejectedValueOnce(new Error('denied')).mockResolvedValue('repaired');
  const { parent, asked, approve, upgrade } = await startParent(mend);
  await approve(asked);
  const { operatorRequest } = await progressUntil(parent, 'the failure', (now) => now.operatorRequest !== null);
  await upgrade();
  await parent.executeUpdate(decideUpdate, {
    args: [{ actor: 'sre', stepId: operatorRequest.stepId, decision: 'retry' }],
  });
  expect(await parent.result()).toMatchObject({ status: 'recovered' });
  expect(mend).toHaveBeenCalledTimes(2);
});
