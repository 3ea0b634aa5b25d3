/** Migrates the recorded runs of earlier releases. `test/workflow/migration/` cuts them at every workflow task. */
import proto from '@temporalio/proto';
import { beforeAll, describe, expect, it } from 'vitest';
import { hashJson } from '../../lib/canonical-json.ts';
import { bundleWithProbe, editInputs, editResults, findReport, replayProbed, rewordBundle } from './probed-replay.ts';
import { getReleaseRun, listScheduledActivities, readReleaseRuns } from './release-histories.ts';
import { listSent, listUpgradePoints } from './upgrade-points.ts';

const [first, second] = [readReleaseRuns('8235c086'), readReleaseRuns('00a51bd0')];
const listApproved = (runs) => runs.filter(({ name }) => /-(approved|each-layer)/.test(name));
const getRecordedReport = (run) => findReport(listScheduledActivities(run));
/** As without codec keys, the history then has no plan. */
const withoutCheckpoint = (run) => editInputs(run, (json) => json.replace('"basis":"{', '"other":"{'));
const toReleasedEntry = ({ event: _event, planHash: _planHash, ...entry }) => entry;
const withoutEvents = (report) => ({
  ...report,
  timeline: report.timeline.map(toReleasedEntry),
  decisions: report.decisions.map(toReleasedEntry),
});
const anotherSnapshot = (json) => json.replaceAll('snap-0', 'snap-1');
const rebind = getReleaseRun(second, 'volume-rebind-approved');
const cutBefore = (run, name) => listUpgradePoints(run).find(({ sent }) => sent.includes(name));

let code: string;
const replayOne = async (run, bundle = code) => (await replayProbed(bundle, [run]))[0];
beforeAll(async () => {
  code = await bundleWithProbe();
}, 300_000);

describe.each([
  ['with', (run) => run],
  ['without', withoutCheckpoint],
])('%s a checkpoint,', (_name, prepare) => {
  it('a run of 0.2.0 arrives at the report that 0.2.0 wrote, with its plan and timeline', async () => {
    const runs = listApproved(second);
    const results = await replayProbed(code, runs.map(prepare));
    expect(runs.length).toBeGreaterThan(12);
    const answered = results.map(
      ({ events, report }) => events.find(({ kind }) => kind === 'report')?.report ?? report,
    );
    expect(answered.map(withoutEvents)).toEqual(runs.map(getRecordedReport));
    // An open cluster recovery writes its own report. Its history lacks the plans of its children, so they have current steps and estimates.
    const comparable = (report) => {
      if (report.slug !== 'cluster-recovery') return report;
      const estimates = ['initialization', 'expectedSeconds', 'recoveryTimePredictedSeconds'];
      const warnings = report.plan.warnings.filter((one) => !one.includes('first reads from the new volume are slow'));
      const plan = { ...report.plan, warnings, recoveryTimeSeconds: null };
      const json = JSON.stringify({ ...report, plan }, (key, value) => (estimates.includes(key) ? undefined : value));
      return JSON.parse(json.replaceAll(/(Plan |"hash":")[0-9a-f]{12,}/g, '$1'));
    };
    expect(results.map(({ report }) => comparable(withoutEvents(report)))).toEqual(
      runs.map(getRecordedReport).map(comparable),
    );
  }, 300_000);

  it('a run of 0.1.0 keeps its result, checks, requester and actors, however the workflows are worded', async () => {
    const summarize = ({ slug, result, evidence, requestedBy, recoveryId, timeline }) => ({
      ...{ slug, requestedBy, recoveryId, status: result.status },
      checks: evidence.map(({ claim, outcome }) => `${claim}: ${outcome}`),
      answers: timeline.filter(({ actor }) => actor !== null).map(({ at, actor }) => [at, actor]),
    });
    const runs = listApproved(first);
    const results = await replayProbed(rewordBundle(code), runs.map(prepare));
    expect(runs.length).toBeGreaterThan(11);
    expect(results.map(({ report }) => summarize(report))).toEqual(runs.map(getRecordedReport).map(summarize));
  }, 300_000);
});

it('an approved run that has changed nothing plans again', async () => {
  expect(listSent(await replayOne(cutBefore(rebind, 'acquireScopes')))).toEqual(['planRecovery']);
});

it('a half-done run reads the progress of its volumes before it changes anything', async () => {
  const result = await replayOne(cutBefore(rebind, 'swapPersistentVolume'));
  expect(listSent(result)).toEqual(['readVolumeSets']);
});

it.each(['8235c086', '00a51bd0', '18aa85b8'])('a terminated run of %s shows how far it came', async (release) => {
  const run = getReleaseRun(readReleaseRuns(release), 'volume-rebind-approved');
  const isSwap = ({ userMetadata }) =>
    /^"(Replace|Delete) the P/.test(Buffer.from(userMetadata?.summary?.data ?? []).toString());
  const length = run.history.events.findIndex(isSwap) + 1;
  const { eventId, eventTime } = run.history.events[length];
  const eventType = proto.temporal.api.enums.v1.EventType.EVENT_TYPE_WORKFLOW_EXECUTION_TERMINATED;
  const events = [
    ...run.history.events.slice(0, length),
    { eventId, eventTime, eventType, workflowExecutionTerminatedEventAttributes: {} },
  ];
  const { report } = await replayOne({ ...run, history: { events } });
  expect(Object.fromEntries(report.steps.map(({ id, state }) => [id, state]))).toMatchObject({
    'wait-quiet': 'done',
    'swap-volume-object': 'running',
    'start-workload': 'pending',
  });
});

describe('if the current planner would choose another snapshot,', () => {
  it('a half-done run executes the plan in its checkpoint', async () => {
    const result = await replayOne(cutBefore(editResults(rebind, anotherSnapshot), 'swapPersistentVolume'));
    expect(listSent(result)).toEqual(['readVolumeSets']);
    const read = result.events.find(({ activityType }) => activityType === 'readVolumeSets');
    expect(read.input.sets[0].pvcs[0].source.request.snapshotId).toMatch(/^snap-0/);
  });

  it.each([first, second].map((runs) => getReleaseRun(runs, 'volume-rebind-approved')))(
    'a half-done run of $release without a checkpoint is left to that release',
    async (run) => {
      const changed = withoutCheckpoint(editResults(run, anotherSnapshot));
      const result = await replayOne(cutBefore(changed, 'swapPersistentVolume'));
      expect(result.error).toBeDefined();
      expect(listSent(result)).toEqual([]);
    },
  );
});

it.each([
  ['the lease request of another run', (json) => json.replace('"first":"', '"first":"another-')],
  ['a lease request that was altered', (json) => json.replace('"scopes":[', '"scopes":["nodes",')],
])('%s does not stand for an approval', async (_title, forge) => {
  const point = cutBefore(rebind, 'saveCheckpoint');
  expect(listSent(await replayOne(point))).toEqual(['saveCheckpoint']);
  expect(listSent(await replayOne(editInputs(point, forge)))).toEqual([]);
});

it('a run with a change that no step accounts for sends nothing', async () => {
  const point = cutBefore(rebind, 'swapPersistentVolume');
  const result = await replayOne(editInputs(point, (json) => json.replace(/("workload":\{[^}]*"name":")/, '$1other-')));
  expect(result.error).toBeDefined();
  expect(listSent(result)).toEqual([]);
});

it.each(['18aa85b8', '1729865c'])(
  'a half-done batch of %s awaits its children, and starts none again',
  async (release) => {
    const points = listUpgradePoints(getReleaseRun(readReleaseRuns(release), 'cluster-recovery-batch'));
    const started = points.findIndex(({ sent }) => sent.includes('volumeRebind'));
    const [before, after] = await replayProbed(code, points.slice(started, started + 2));
    expect([before.error, listSent(before)]).toEqual([undefined, points[started].sent]);
    expect([after.error, listSent(after)]).toEqual([undefined, []]);
  },
);

const checkpointed = [...first, ...second].filter(
  (run) => run.name.endsWith('-approved') && listScheduledActivities(run).some(({ input }) => input?.basis),
);

it('a checkpoint of an earlier release is offered for takeover under the same hash', async () => {
  const checkpointId = '0123456789ab';
  const dryRuns = checkpointed.map((run) => {
    const { input } = listScheduledActivities(run).find((one) => one.input?.basis);
    const lost = JSON.stringify({ ...input, kind: 'lost', checkpointId, savedAt: '2026-01-01T00:00:00Z' });
    const dryRun = getReleaseRun(first.includes(run) ? first : second, run.name.replace('approved', 'dry-run'));
    return editResults(dryRun, (json) => json.replace(/"value":null(?=}$|,"rekindle)/, () => `"value":${lost}`));
  });
  const hashes = (await replayProbed(code, dryRuns)).map(({ plan }) => plan?.hash);
  expect(checkpointed.length).toBeGreaterThanOrEqual(11);
  expect(hashes).toEqual(checkpointed.map(({ plan }) => hashJson({ plan: plan.hash, checkpoint: checkpointId })));
}, 120_000);
