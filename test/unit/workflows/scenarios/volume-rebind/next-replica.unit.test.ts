/** The recovery of the next replica stops its pod between the wait for the pods and the verification. */

import { afterAll, beforeEach, expect, it, vi } from 'vitest';
import { proceeding } from './rebind-facts.ts';

const replica = { isStopped: false, comesBack: true, waits: 0 };
const readReadiness = () => ({
  ...{ pods: ['db-1'], detail: '1 of 1 pods ready', missing: null, heldBy: [] },
  ...(replica.isStopped && { unreadyReplicas: 'pod db-0 does not exist' }),
});

// Unit tests share their modules, so these are loaded afresh and dropped afterwards.
const [proxies, flags] = [
  '../../../../../workflows/shared/volumes/proxies.ts',
  '../../../../../workflows/engine/flags.ts',
];
vi.resetModules();
vi.doMock(proxies, async (original) => ({
  ...(await original()),
  readClaimUse: async () => ({ readiness: readReadiness() }),
  waitWorkloadReady: async () => {
    replica.waits += 1;
    if (replica.comesBack) replica.isStopped = false;
    return readReadiness();
  },
}));
vi.doMock(flags, async (original) => {
  const real = await original();
  return { ...real, flags: { ...real.flags, waitsForReplicasAgain: { isOn: () => true } } };
});
const { createStepState } = await import('../../../../../workflows/scenarios/volume-rebind/pod-batch.ts');
const { listPvcChecks } = await import('../../../../../workflows/scenarios/volume-rebind/verify.ts');
const { listReadySteps } = await import('../../../../../workflows/scenarios/volume-rebind/wait-ready.ts');

afterAll(() => {
  vi.doUnmock(proxies);
  vi.doUnmock(flags);
  vi.resetModules();
});

const context = { recoveryId: 'recovery-1', settings: {} };

beforeEach(() => {
  Object.assign(replica, { isStopped: false, comesBack: true, waits: 0 });
});

/** The outcomes of the `ready` checks of a pod with two restored PVCs. */
async function verify(afterWait = () => {}) {
  const { work } = proceeding();
  const plan = { ...work, companions: [{ ...work, claim: 'logs-db-1' }] };
  const state = createStepState(plan);
  await listReadySteps(plan, state, { listSets: () => [] }, context)[0].run();
  afterWait();
  const checks = listPvcChecks(plan, state, context).filter(({ claim }) => claim === 'ready');
  return (await Promise.all(checks.map((check) => check.run()))).map(({ outcome }) => outcome);
}

const stopReplica = () => {
  replica.isStopped = true;
};

it('waits again for each PVC of the pod', async () => {
  expect(await verify(stopReplica)).toEqual(['proved', 'proved']);
});

it('does not pass if the replica stays down', async () => {
  replica.comesBack = false;
  expect(await verify(stopReplica)).not.toContain('proved');
});

it('does not wait again for a replica that the first wait gave up on', async () => {
  Object.assign(replica, { isStopped: true, comesBack: false });
  expect(await verify()).not.toContain('proved');
  expect(replica.waits).toBe(1);
});
