import { expect, it } from 'vitest';
import { readOnlyContext } from '../../../../../workflows/engine/scenario.ts';
import { scenario } from '../../../../../workflows/scenarios/zone-evacuation/part.ts';
import { withActivities } from '../../../../adapters/workflow-context.ts';
import { admit, createFacts, now } from './zone-facts.ts';

const fresh = (index) => ({
  [`vol-${index}`]: { snapshotId: `fresh-${index}`, startedAt: new Date(now).toISOString(), sizeGiB: 1 },
});
const firstWave = ['snapshot-volumes', 'create-volumes', 'move-pvcs'];
const secondAt = (percent) => ({ completed: fresh(0), pending: { 'vol-1': percent }, isInterim: true });

/** Two workloads in a zone that is down. `waits`: the results of the waits for snapshots. `used`: the sources of the new volumes. */
function evacuate(...waits) {
  const { work } = scenario.decide(admit(), createFacts([{ name: 'a' }, { name: 'b' }]), now);
  const [memory, used] = [scenario.memory(), []];
  const activities = {
    snapshotZoneVolumes: () =>
      waits[0] instanceof Error ? Promise.reject(waits.shift()) : { error: null, ...waits.shift() },
    createVolumeFromSnapshot: ({ snapshotId }) => ({ volumeId: `new-${used.push(snapshotId)}` }),
    waitVolumeAvailable: () => ({ outcome: 'available' }),
    saveDefinitions: () => ({ objects: 2 }),
    moveZoneVolumes: () => [],
  };
  const steps = scenario.steps(work, memory, { ...readOnlyContext, settings: admit().settings, report() {} });
  const run = (...ids) =>
    withActivities({ answer: async (name, [input]) => activities[name](input) }, async () => {
      for (const id of ids) await steps.find((step) => step.id === id).run();
    });
  return { run, used, memory };
}

it('does not give up on a snapshot at 0% because another one has completed', async () => {
  const { run, used } = evacuate(secondAt(0), { completed: fresh(1) });
  await run(...firstWave);
  expect(used).toEqual(['fresh-0']);
  await run('move-late-pvcs', 'move-stalled-pvcs');
  expect(used).toEqual(['fresh-0', 'fresh-1']);
});

it('uses the planned snapshot of an unreachable volume whose fresh one never starts', async () => {
  const { run, used } = evacuate(secondAt(0), { completed: {}, pending: { 'vol-1': 0 } });
  await run(...firstWave, 'move-late-pvcs');
  expect(used).toEqual(['fresh-0', 'snap-1']);
});

it.each([
  ['made progress and failed', 40, { completed: {}, pending: {} }],
  ['EC2 no longer reports', 0, new Error('unavailable')],
])('asks before it gives up on a snapshot that %s', async (_title, percent, next) => {
  const { run, used } = evacuate(secondAt(percent), next);
  await expect(run(...firstWave, 'move-late-pvcs')).rejects.toThrow('shop/data-b-0');
  expect(used).toEqual(['fresh-0']);
  await run('move-stalled-pvcs');
  expect(used).toEqual(['fresh-0', 'snap-1']);
});

it('uses no older snapshot if the wait was skipped without that question', async () => {
  const { run, used } = evacuate(secondAt(40));
  await run(...firstWave, 'move-stalled-pvcs');
  expect(used).toEqual(['fresh-0']);
});

it('keeps waiting for one workload when the snapshot of another has failed', async () => {
  const { run, used, memory } = evacuate({ ...secondAt(40), completed: {}, error: 'denied' }, { completed: fresh(1) });
  memory.pvcs['shop/data-a-0'] = { isStopped: true };
  await run(...firstWave);
  expect(used).toEqual(['fresh-1']);
});
