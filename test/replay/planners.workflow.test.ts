/** Runs whose history has the plan as the result of an activity. */
import { DeterminismViolationError } from '@temporalio/workflow';
import { beforeAll, expect, it } from 'vitest';
import { bundleWithProbe, editResults, findReport, replayProbed } from './probed-replay.ts';
import { getReleaseRun, listScheduledActivities, readReleaseRuns } from './release-histories.ts';
import { replay } from './replay.ts';

const runs = readReleaseRuns('0.3.0');
const getRun = () => getReleaseRun(readReleaseRuns('0.3.0'), 'node-replacement-approved');

let code: string;
beforeAll(async () => {
  code = await bundleWithProbe();
}, 300_000);

it('a new read and a new rule in a planner need no patch', async () => {
  const change = `if (scenario.plansInActivity) {
    await __webpack_require__('./workflows/shared/volumes/proxies.ts').readVolume({});
    return { kind: 'refuse', code: 'no-snapshot', message: 'a new rule' };
  }`;
  const changed = code.replace(/async function createPlan\(.*\{$/m, `$& ${change}`);
  const approved = runs.filter(({ name }) => name.endsWith('-approved'));
  const results = await replayProbed(changed, approved);
  expect(changed.length).toBeGreaterThan(code.length);
  expect(approved.length).toBeGreaterThanOrEqual(7);
  expect(results.map(({ error, plan }) => error ?? plan)).toEqual(
    approved.map((run) => findReport(listScheduledActivities(run)).plan),
  );
}, 120_000);

it('a plan in a newer format is not executed', async () => {
  const newer = editResults(getRun(), (json) => json.replace('{"version":1,"value"', '{"version":2,"value"'));
  const [{ events }] = await replayProbed(code, [newer]);
  expect(events.map(({ activityType }) => activityType)).toEqual(['admitRecovery', 'findLostRun', 'planRecovery']);
});

it('a step that calls another activity than the recorded one fails the replay', async () => {
  const run = getRun();
  const types = run.history.events.map((event) => event.activityTaskScheduledEventAttributes?.activityType);
  types.find((type) => type?.name === 'acquireScopes').name = 'anotherActivity';
  expect(await replay([run])).toEqual([expect.any(DeterminismViolationError)]);
});
