import { beforeEach, expect, it } from 'vitest';
import { createS3Activities } from '../../../../../activities/storage/reports/activities.ts';
import { estimateStep, findEstimateBasis } from '../../../../../contracts/recovery/step-times.ts';
import { FakeS3Region } from '../../../../adapters/fake-s3.ts';

const place = { region: 'us-east-1', bucket: 'artefacts' };
const record = { bucket: 'artefacts', key: 'reports/step-times/prod/times.json' };
const waitReady = { id: 'wait-ready', timedAs: 'start-pods', expectedSeconds: 15 };
const stop = { id: 'stop', expectedSeconds: 5 };
const rebind = { scenario: 'volume-rebind', target: 'claim shop/data', children: 0 };
let s3: FakeS3Region;
let activities: ReturnType<typeof createS3Activities>;
let count = 0;

beforeEach(() => {
  s3 = new FakeS3Region('artefacts');
  activities = createS3Activities({ regions: s3.regions });
});

/** The pods stop for 2 s, and after `gap` seconds they take `seconds` to start. */
function finishRun(seconds, { gap = 0, ...fields } = {}) {
  count += 1;
  const startedAt = 3000 + gap * 1000;
  const report = {
    ...{ cluster: 'prod', slug: rebind.scenario, target: rebind.target, recoveryId: `run-${count}` },
    result: { status: 'recovered' },
    plan: { estimateBasis: 'guess', steps: [stop, waitReady] },
    steps: [
      { id: stop.id, state: 'done', startedAt: 1000, endedAt: 3000 },
      { id: waitReady.id, state: 'done', startedAt, endedAt: startedAt + seconds * 1000 },
    ],
    ...fields,
  };
  return activities.saveReport({ ...place, prefix: `reports/r/${count}`, json: JSON.stringify(report), markdown: '' });
}

const read = () => activities.readStepTimes({ ...place, cluster: 'prod' });
const estimate = async (step = waitReady, shape = {}) => estimateStep(step, { ...rebind, ...shape }, await read());

it('a step is estimated by the median of its last five times', async () => {
  expect(await estimate()).toBeNull();
  for (const seconds of [900, 900, 900, 4, 600, 5, 6, 3]) await finishRun(seconds);
  expect([await estimate(), await estimate(stop)]).toEqual([5, 2]);
});

it('the checkpoint before a step counts, but not a pause', async () => {
  await finishRun(4, { gap: 0.5 });
  expect(await estimate()).toBe(4.5);
  await finishRun(4, { gap: 3600, target: 'other' });
  expect(await estimate(waitReady, { target: 'other' })).toBe(6);
});

it('a restore test is used until a recovery is measured, and the same target comes first', async () => {
  await finishRun(40, { slug: 'restore-test', target: 'PVCs of shop' });
  expect([await estimate(), await estimate(stop)]).toEqual([40, null]);
  await finishRun(20, { target: 'claim blog/data' });
  expect(await estimate()).toBe(20);
  await finishRun(90);
  for (let night = 0; night < 30; night += 1) await finishRun(40, { slug: 'restore-test', target: 'PVCs of shop' });
  expect([await estimate(), (await read()).length]).toEqual([90, 12]);
});

it('a run with much more or less work says nothing', async () => {
  await finishRun(6);
  expect(await estimate({ ...waitReady, expectedSeconds: 20 })).toBe(8);
  expect(await estimate({ ...waitReady, expectedSeconds: 600 })).toBeNull();
  expect(await estimate(waitReady, { children: 100 })).toBeNull();
});

it('a measured plan is compared by its default', async () => {
  await finishRun(3, {
    plan: { estimateBasis: 'measured', steps: [{ ...waitReady, expectedSeconds: 2, defaultSeconds: 15 }] },
  });
  expect(await estimate()).toBe(3);
});

it('a failed run, a child recovery and a repeated save add nothing', async () => {
  await finishRun(1, { result: { status: 'partial' } });
  await finishRun(1, { parentWorkflowId: 'cluster-recovery/prod' });
  for (const _attempt of [1, 2]) await finishRun(1, { recoveryId: 'same' });
  expect(await read()).toHaveLength(1);
});

it.each(['{', '[]', '{"runs":[{"steps":-1}]}'])('the damaged record %s is replaced', async (body) => {
  await s3.put({ ...record, body, metadata: {} });
  expect(await read()).toEqual([]);
  await finishRun(7);
  expect(await estimate()).toBe(7);
});

it('the record of a newer release is kept, and the report is saved', async () => {
  await s3.put({ ...record, body: '{"version":2}', metadata: {} });
  expect(await finishRun(7)).toHaveProperty('jsonUri');
  await expect(read()).rejects.toMatchObject({ code: 'format-unsupported' });
});

it('an estimate is a guess unless most of it was measured', () => {
  const measure = (step) => ({ ...step, expectedSeconds: 1, defaultSeconds: step.expectedSeconds });
  const plans = [[], [stop, waitReady], [measure(stop), waitReady], [stop, measure(waitReady)]];
  expect(plans.map(findEstimateBasis)).toEqual(['guess', 'guess', 'guess', 'measured']);
});
