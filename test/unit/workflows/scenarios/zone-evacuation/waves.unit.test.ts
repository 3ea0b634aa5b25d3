import { expect, it } from 'vitest';
import { readOnlyContext } from '../../../../../workflows/engine/scenario.ts';
import { scenario } from '../../../../../workflows/scenarios/zone-evacuation/workflow.ts';
import { withActivities } from '../../../../adapters/workflow-context.ts';
import { admit, createFacts, now } from './zone-facts.ts';

const fresh = (index) => ({
  [`vol-${index}`]: { snapshotId: `fresh-${index}`, startedAt: new Date(now).toISOString(), sizeGiB: 1 },
});
const succeed = ({ sets }) => sets.map(() => ({ detail: '' }));
const firstWave = ['snapshot-volumes', 'create-volumes', 'move-pvcs'];
const secondAt = (percent) => ({ completed: fresh(0), pending: { 'vol-1': percent }, isInterim: true });
const atZero = { completed: {}, pending: { 'vol-1': 0 } };

/** Two workloads in a zone that is down. `waits`: the results of the waits for snapshots. `used`: the sources of the new volumes. */
function evacuate(...waits) {
  const { work } = scenario.decide(admit(), createFacts([{ name: 'a' }, { name: 'b' }]), now);
  const [memory, used, deleted, checkpoints] = [scenario.memory(), [], [], []];
  const activities = {
    snapshotZoneVolumes: () =>
      waits[0] instanceof Error ? Promise.reject(waits.shift()) : { error: null, ...waits.shift() },
    create: (snapshotId) => `new-${used.push(snapshotId)}`,
    createVolumeSets: ({ sets }) =>
      sets.map(({ pvcs: [{ namespace, name, source }] }) => {
        const volumeId = activities.create(source.request.snapshotId);
        return volumeId
          ? { detail: '', pvcs: { [`${namespace}/${name}`]: { volumeId } } }
          : { code: 'quota-exceeded', message: 'io2 IOPS' };
      }),
    saveDefinitions: () => ({ objects: 2 }),
    stopVolumeSets: succeed,
    bindVolumeSets: succeed,
    commitVolumeSets: succeed,
    revertVolumeSets: ({ sets }) => deleted.push(...sets.map(({ pvcs }) => pvcs[0].volumeId)) && succeed({ sets }),
  };
  const saveCheckpoint = async () => void checkpoints.push(structuredClone(memory));
  const steps = scenario.steps(work, memory, {
    ...readOnlyContext,
    settings: admit().settings,
    report() {},
    saveCheckpoint,
  });
  const run = (...ids) =>
    withActivities({ answer: async (name, [input]) => activities[name](input) }, async () => {
      for (const id of ids)
        await steps.flatMap((step) => (id === step.id ? step : id === `undo ${step.id}` ? step.undo : []))[0].run();
    });
  return { run, used, memory, deleted, checkpoints, activities };
}

it('does not give up on a snapshot at 0% because another one has completed', async () => {
  const { run, used } = evacuate(secondAt(0), { completed: fresh(1) });
  await run(...firstWave);
  expect(used).toEqual(['fresh-0']);
  await run('move-late-pvcs', 'move-stalled-pvcs');
  expect(used).toEqual(['fresh-0', 'fresh-1']);
});

it('uses the planned snapshot of an unreachable volume whose fresh one never starts', async () => {
  const { run, used } = evacuate(secondAt(0), atZero, atZero);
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

it('keeps the snapshot of a wave after a takeover', async () => {
  const lost = evacuate(secondAt(0), atZero, atZero);
  await lost.run(...firstWave, 'move-late-pvcs');
  const { run, used, memory } = evacuate({ completed: fresh(1) });
  Object.assign(memory, lost.checkpoints[0]);
  await run('move-late-pvcs');
  expect(used).toEqual(['snap-1']);
  expect(Object.values(memory.volumeSets)[1].boundAt).toBeDefined();
});

it('reverts only the sets of a wave that has failed', async () => {
  const { run, deleted, activities } = evacuate(secondAt(40), { completed: fresh(1) });
  await run(...firstWave);
  activities.saveDefinitions = () => Promise.reject(new Error('denied'));
  await expect(run('move-late-pvcs')).rejects.toThrow();
  await run('undo move-late-pvcs');
  expect(deleted).toEqual(['new-2']);
});

it('takes no snapshot of a pod that is still stopping, and asks if it does not exit', async () => {
  const { run, used, activities } = evacuate();
  const snapshotted = [];
  activities.snapshotZoneVolumes = ({ volumes }) => {
    snapshotted.push(...volumes.map(({ volumeId }) => volumeId));
    return { completed: fresh(snapshotted.length - 1), error: null };
  };
  activities.stopZonePods = () => ({ stopped: ['shop/data-a-0'], stopping: ['shop/data-b-0'] });
  await expect(run('stop-pods', ...firstWave, 'move-late-pvcs')).rejects.toThrow(/data-b-0.*grace period/);
  expect([snapshotted, used]).toEqual([['vol-0'], ['fresh-0']]);

  activities.stopZonePods = ({ pvcs }) => ({ stopped: pvcs, stopping: [] });
  await run('move-late-pvcs');
  expect(used).toEqual(['fresh-0', 'fresh-1']);
});

it('empties a node that has joined the zone, but only once', async () => {
  const { run, activities } = evacuate();
  const stops = [];
  activities.waitZoneEvacuated = () => ({ pvcs: [], pendingPods: [], unfencedNodes: ['new'] });
  activities.stopZonePods = (input) => stops.push(input) && { stopped: [], stopping: [] };
  await run('stop-late-pods', 'wait-workloads');
  expect(stops).toEqual([]);
  await run('stop-late-pods');
  expect(stops).toMatchObject([{ pvcs: [], recoveryId: readOnlyContext.recoveryId }]);
});

it('moves the other workloads if EC2 rejects one volume, and asks if it rejects all', async () => {
  const { run, activities, memory } = evacuate({ completed: { ...fresh(0), ...fresh(1) } });
  const rejected = ['fresh-0', 'fresh-1'];
  activities.create = (snapshotId) => !rejected.includes(snapshotId) && 'new';
  await expect(run(...firstWave)).rejects.toThrow();
  rejected.pop();
  await run('create-volumes', 'move-pvcs');
  expect(Object.values(memory.volumeSets)).toMatchObject([
    { failure: { message: 'io2 IOPS' } },
    { boundAt: expect.any(Number) },
  ]);
});

it.each([
  [0, 1],
  [99, 4],
])('waits for a snapshot that stands at %i%% for %i timeouts', async (percent, timeouts) => {
  const stalled = Array(timeouts).fill({ completed: {}, pending: { 'vol-1': percent } });
  const { run, used } = evacuate(secondAt(0), ...stalled, { completed: fresh(1) });
  await run(...firstWave, 'move-late-pvcs');
  expect(used).toEqual(['fresh-0', 'fresh-1']);
});
