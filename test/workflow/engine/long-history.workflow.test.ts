import { generateKeyPairSync } from 'node:crypto';
import { expect, inject, it } from 'vitest';
import { ActorSigner } from '../../../client/recoveries/actor-signer.ts';
import { approveUpdate, decideUpdate, noteSignal, reportQuery } from '../../../contracts/recovery/messages.ts';
import { fail, type LadderHandle, LadderWorld, progressUntil, withLadder } from './ladder-run.ts';

const address = inject('temporalAddress');

/** Temporal suggests continue-as-new from 4 MiB. The recovery ignores such long notes. */
async function lengthenHistory(handle: LadderHandle): Promise<void> {
  for (let sent = 0; sent < 9; sent += 1) await handle.signal(noteSignal, 'x'.repeat(500_000));
  // Signals that arrive during a workflow task enter the history only after it.
  await expect.poll(async () => (await handle.describe()).raw.pendingWorkflowTask).toBeFalsy();
}

async function retryWithLongHistory(handle: LadderHandle, stepId: string, repair: () => void): Promise<void> {
  await progressUntil(handle, ({ operatorRequest }) => operatorRequest?.stepId === stepId);
  await lengthenHistory(handle);
  repair();
  await handle.executeUpdate(decideUpdate, { args: [{ actor: 'jo', stepId, decision: 'retry' }] });
}

async function waitForPlan(handle: LadderHandle, other?: string): Promise<string> {
  const { plan } = await progressUntil(
    handle,
    (now) => now.standstill === 'awaiting-approval' && now.plan?.hash !== other,
  );
  return plan?.hash ?? '';
}

const approve = (handle: LadderHandle, planHash: string) =>
  handle.executeUpdate(approveUpdate, { args: [{ actor: 'jo', planHash, decision: 'approve' }] });

async function expectContinued(handle: LadderHandle, status = 'recovered') {
  expect(await handle.result()).toMatchObject({ status });
  const report = await handle.query(reportQuery);
  expect(report.runId).not.toBe(report.recoveryId);
  expect((await handle.describe()).historySize).toBeLessThan(1024 ** 2);
  return report;
}

it('the retry of a step continues as new, and repeats no finished step', async () => {
  const world = new LadderWorld();
  world.onClimb = (rung) => (rung === 'two' ? Promise.reject(fail('forbidden', 'not yet')) : undefined);
  await withLadder(address, world, async (start) => {
    const handle = await start({ suspend: 'two' });
    await retryWithLongHistory(handle, 'two', () => Object.assign(world, { onClimb: () => {} }));
    await expectContinued(handle);
    expect(world.calls).toEqual(['climb one', 'climb two', 'climb two', 'climb three', 'descend two']);
    expect(world.leases.size).toBe(0);
  });
});

it('an abort after such a retry rolls back the steps of both runs', async () => {
  const world = new LadderWorld();
  world.onClimb = (rung) => (rung === 'two' ? Promise.reject(fail('forbidden', 'never')) : undefined);
  await withLadder(address, world, async (start) => {
    const handle = await start();
    await retryWithLongHistory(handle, 'two', () => {});
    await progressUntil(handle, (now) => now.runId !== now.recoveryId && now.operatorRequest !== null);
    await handle.executeUpdate(decideUpdate, { args: [{ actor: 'jo', stepId: 'two', decision: 'abort' }] });
    await expectContinued(handle, 'cancelled');
    expect(world.calls.slice(-2)).toEqual(['descend two', 'descend one']);
  });
});

it.each([
  ['keeps the approval of an unchanged plan', 1],
  ['asks again if the plan has changed', 2],
])('the retry of an assessment continues as new, and %s', async (_, version) => {
  const world = new LadderWorld();
  await withLadder(address, world, async (start) => {
    const handle = await start({ approval: 'required' });
    const first = await waitForPlan(handle);
    world.facts = () => {
      throw fail('unavailable', 'the API server is down');
    };
    await approve(handle, first);
    await retryWithLongHistory(handle, 'assess', () =>
      Object.assign(world, { facts: () => ({ broken: true, version }) }),
    );
    if (version > 1) {
      const second = await waitForPlan(handle, first);
      expect(world.calls).toEqual([]);
      await approve(handle, second);
    }
    const { timeline } = await expectContinued(handle);
    expect(timeline.filter(({ what }) => what.startsWith('Approved plan'))).toHaveLength(version);
  });
});

it('a plan that keeps changing continues as new between approvals, and acquires its lease', async () => {
  const world = new LadderWorld();
  await withLadder(address, world, async (start) => {
    const handle = await start({ approval: 'required' });
    const first = await waitForPlan(handle);
    world.facts = () => ({ broken: true, version: 2 });
    await approve(handle, first);
    const second = await waitForPlan(handle, first);
    await lengthenHistory(handle);
    world.heldBy = 'another recovery';
    await approve(handle, second);
    expect((await expectContinued(handle, 'refused')).result).toMatchObject({ reason: 'scope-held' });
  });
});

it('a child accepts an approval that was signed for its parent after the parent continued as new', async () => {
  const { privateKey } = generateKeyPairSync('ed25519');
  const signer = new ActorSigner(privateKey.export({ type: 'pkcs8', format: 'pem' }).toString());
  const world = Object.assign(new LadderWorld(), { actorKeys: [signer.publicKey], requireProof: true });
  world.onClimb = () => Promise.reject(fail('forbidden', 'not yet'));
  await withLadder(address, world, async (start) => {
    const handle = await start({ rungs: ['first', 'two'], childAt: 'two' });
    await retryWithLongHistory(handle, 'first', () => Object.assign(world, { onClimb: () => {} }));
    const approval = { actor: 'jo', planHash: await waitForPlan(handle), decision: 'approve' } as const;
    const { workflowId, recoveryId } = await progressUntil(handle, () => true);
    const proof = signer.proofOf({ verb: 'approve', workflowId, recoveryId, ...approval });
    await handle.executeUpdate(approveUpdate, { args: [{ ...approval, proof }] });
    await expectContinued(handle);
  });
});
