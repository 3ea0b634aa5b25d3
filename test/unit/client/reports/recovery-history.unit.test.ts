import { randomBytes } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { CheckpointFolder } from '../../../../activities/storage/checkpoints/activities.ts';
import { ClientError } from '../../../../client/recoveries/client-error.ts';
import { readEnvironment } from '../../../../config/environment/environment.ts';
import { KeyRing } from '../../../../config/keys/key-ring.ts';
import type { Report } from '../../../../contracts/recovery/report.ts';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import { bucket, HistoryWorld, reportAt, runIdAt } from './history-world.ts';

const id = 'volume-rebind/prod/production/data-db-0';
const unreachable = new ClientError('unreachable', 'Temporal does not answer.');

async function read(world: HistoryWorld, runId?: string, withKeys = true) {
  const warnings: string[] = [];
  const report = await world.history(withKeys).report(id, runId, (message) => warnings.push(message));
  return { report, warnings };
}

function alter(world: HistoryWorld, report: Report, file = 'report.json'): void {
  world.edit(report, file, { body: world.object(report, file).body.replace(/restored|# /, 'forged') });
}

function denyAccess(world: HistoryWorld): void {
  const deny = () => Promise.reject(new RekindleError('unavailable', 'S3 GetObject: no credentials'));
  Object.assign(world.s3, { get: deny, list: deny });
}

describe('a finished run that Temporal still has', () => {
  it('is read from the bucket, not replayed', async () => {
    const world = new HistoryWorld();
    const report = await world.store(reportAt('2026-03-01'));
    world.inTemporal({ ...report, reason: 'only in the history' });
    expect(await read(world)).toEqual({ report, warnings: [] });
    expect(await world.history().reportMarkdown(id)).toBe(`# ${report.runId}`);
    const progress = await world.history().progress(id);
    expect(progress).toMatchObject({ phase: 'done', elapsedSeconds: 60, plan: report.plan, result: report.result });
    expect(progress.timeline.at(-1)?.what).toMatch(/^Report saved: s3:\/\/artefacts\/reports\/.*\/report\.md$/);
  });

  it('is read from its history, silently, by a client without AWS credentials', async () => {
    const world = new HistoryWorld();
    const report = await world.store(reportAt('2026-03-01'));
    world.inTemporal(report);
    denyAccess(world);
    expect(await read(world)).toEqual({ report, warnings: [] });
  });

  it('is read from its history, with a warning, when the stored report was altered', async () => {
    const world = new HistoryWorld();
    const report = await world.store(reportAt('2026-03-01'));
    world.inTemporal(report);
    alter(world, report);
    expect(await read(world)).toEqual({ report, warnings: [expect.stringMatching(/report\.json was altered/)] });
  });

  it('prefers its history to a stored report whose HMAC was removed', async () => {
    const world = new HistoryWorld();
    const report = reportAt('2026-03-01');
    await world.store({ ...report, reason: 'forged' }, null);
    world.inTemporal(report);
    expect((await read(world)).report).toEqual(report);
  });

  it.each([
    [true, /is missing from the bucket/],
    [false, /could not be saved to the bucket/],
  ])('warns when the bucket lacks the report (uploaded: %s)', async (saved, warning) => {
    const world = new HistoryWorld();
    world.inTemporal(reportAt('2026-03-01'), {}, saved);
    expect((await read(world)).warnings).toEqual([expect.stringMatching(warning)]);
  });

  it('is found under its first run id after continue-as-new', async () => {
    const world = new HistoryWorld();
    const report = await world.store(reportAt('2026-03-01', { runId: runIdAt(Date.parse('2026-03-01') + 9_000) }));
    world.inTemporal({ ...report, reason: 'only in the history' });
    expect((await read(world)).report).toEqual(report);
    world.runs.length = 0;
    expect((await read(world, report.runId)).report).toEqual(report);
    expect((await read(world, report.recoveryId)).report).toEqual(report);
  });

  it('is queried while it runs, even if an earlier run has a report', async () => {
    const world = new HistoryWorld();
    await world.store(reportAt('2026-03-01'));
    world.inTemporal(reportAt('2026-03-02'), { status: 'running' });
    await expect(read(world)).rejects.toThrow('queried the workflow');
  });
});

describe('a run that Temporal has deleted', () => {
  it('is the newest stored report by default, and any other by its run id', async () => {
    const world = new HistoryWorld();
    const newest = await world.store(reportAt('2026-06-01'));
    const older = await world.store(reportAt('2026-03-01'));
    await world.store(reportAt('2026-09-01', { workflowId: `${id}0` }));
    // Copying a bucket gives every object a new upload time.
    world.edit(older, 'report.json', { storedAt: '2026-12-01T00:00:00Z' });
    expect(await read(world)).toEqual({ report: newest, warnings: [expect.stringMatching(/^Temporal has no run of/)] });
    expect(await read(world, older.runId)).toEqual({ report: older, warnings: [] });
    expect(await world.history().describe(id)).toMatchObject({ status: 'completed', result: 'recovered' });
    await expect(read(world, runIdAt(Date.now()))).rejects.toMatchObject({ code: 'unknown-recovery' });
  });

  it('is failed when its report has no result', async () => {
    const world = new HistoryWorld();
    const timeline = [{ at: 1, what: 'Failed: internal: a defect', actor: null }];
    await world.store(reportAt('2026-03-01', { result: null, endedAt: null, timeline }));
    expect(await world.history().describe(id)).toMatchObject({ status: 'failed', result: null });
    await expect(world.history().result(id)).rejects.toThrow(/Failed: internal: a defect/);
  });

  it('is not presented as the last run when a later one was lost halfway', async () => {
    const world = new HistoryWorld();
    const { runId } = await world.store(reportAt('2025-03-01'));
    const pace = { now: Date.now, signal: () => new AbortController().signal };
    const { installation } = readEnvironment({});
    const checkpoints = new CheckpointFolder(
      { regions: world.s3.regions, keys: () => world.keys, installation, knownToTemporal: async () => false, pace },
      { region: 'us-east-1', bucket, cluster: 'prod' },
    );
    await checkpoints.save({ workflowId: id, recoveryId: runIdAt(Date.now()), basis: '{}', position: '{}' } as never);
    for (const [path, object] of world.s3.objects) {
      if (path.includes('/checkpoints/')) world.s3.objects.set(path, { ...object, storedAt: new Date().toISOString() });
    }
    await expect(read(world)).rejects.toThrow(
      new RegExp(`last run did not finish: run .* saved a checkpoint.*--run ${runId}`),
    );
  });

  it('needs its run id while Temporal is unreachable, because a later run may be in progress', async () => {
    const world = new HistoryWorld();
    const report = await world.store(reportAt('2026-03-01'));
    world.temporalError = unreachable;
    await expect(read(world)).rejects.toMatchObject({
      code: 'unreachable',
      message: expect.stringContaining(`--run ${report.runId}`),
    });
    expect((await read(world, report.runId)).report).toEqual(report);
  });

  it('names the missing permission when the bucket cannot be read', async () => {
    const world = new HistoryWorld();
    denyAccess(world);
    await expect(read(world)).rejects.toThrow(/no such recovery.*no credentials.*report-reader\.json/);
  });
});

describe('a stored report', () => {
  const refusal = async (change: (world: HistoryWorld, report: Report) => unknown) => {
    const world = new HistoryWorld();
    const report = await world.store(reportAt('2026-03-01'));
    await change(world, report);
    return read(world, report.runId).catch((error: unknown) => error);
  };

  it('is refused when it was altered', async () => {
    expect(await refusal(alter)).toMatchObject({ code: 'artefact-forged' });
  });

  it('is refused when it is the genuine report of another run', async () => {
    const swap = async (world: HistoryWorld, report: Report) =>
      world.edit(report, 'report.json', { body: world.object(await world.store(reportAt('2026-01-01'))).body });
    expect(await refusal(swap)).toMatchObject({ code: 'artefact-forged', message: expect.stringMatching(/another/) });
  });

  it.each([
    ['{"version": 1', 'report-damaged'],
    ['{"version": 1, "steps": 3}', 'report-damaged'],
    ['{"version": 2}', 'format-unsupported'],
  ])('is refused when it holds %s', async (body, code) => {
    const replace = (world: HistoryWorld, report: Report) => world.edit(report, 'report.json', { body, metadata: {} });
    expect(await refusal(replace)).toMatchObject({ code });
  });

  it('is verified without its S3 metadata, but its Markdown is then refused', async () => {
    const world = new HistoryWorld();
    const report = await world.store(reportAt('2026-03-01'));
    for (const file of ['report.json', 'report.md']) world.edit(report, file, { metadata: {} });
    expect(await read(world, report.runId)).toEqual({ report, warnings: [] });
    await expect(world.history().reportMarkdown(id, report.runId)).rejects.toThrow(/no valid HMAC.*-o json/);
  });

  it('never shows altered Markdown', async () => {
    const world = new HistoryWorld();
    const report = await world.store(reportAt('2026-03-01'));
    alter(world, report, 'report.md');
    await expect(world.history().reportMarkdown(id, report.runId)).rejects.toThrow(/report\.md was altered/);
    world.inTemporal(report);
    expect(await world.history().reportMarkdown(id)).toBe('# from the history');
  });

  it.each([
    ['without keys', null, true, /it has no HMAC/],
    ['with a retired key', new KeyRing([{ id: 'old', bytes: randomBytes(32) }]), true, /add the retired key/],
    ['with keys that the reader lacks', undefined, false, /set REKINDLE_CODEC_KEYS/],
  ])('opens with a warning when it was stored %s', async (_case, keys, withKeys, warning) => {
    const world = new HistoryWorld();
    const report = await world.store(reportAt('2026-03-01'), keys);
    expect(await read(world, report.runId, withKeys)).toEqual({ report, warnings: [expect.stringMatching(warning)] });
    expect(await world.history(withKeys).reportMarkdown(id, report.runId)).toBe(`# ${report.runId}`);
  });

  it('opens without a warning in an installation that has no keys', async () => {
    const world = new HistoryWorld();
    const report = await world.store(reportAt('2026-03-01'), null);
    expect(await read(world, report.runId, false)).toEqual({ report, warnings: [] });
  });
});

describe('the list of all runs', () => {
  it('has each run once: running ones first, then the newest', async () => {
    const world = new HistoryWorld();
    const deleted = await world.store(reportAt('2026-01-01'));
    const continued = await world.store(reportAt('2026-02-01', { runId: runIdAt(Date.parse('2026-02-01') + 9_000) }));
    const scheduled = await world.store(
      reportAt('2026-03-01', { slug: 'etcd-backup', workflowId: 'etcd-backup/prod-2026-03-01T00:00:00Z' }),
    );
    await world.store(reportAt('2026-03-02', { slug: 'etcd-backup', workflowId: 'etcd-backup/prod-eu' }));
    const running = reportAt('2025-01-01');
    world.inTemporal({ ...continued, runId: continued.recoveryId }, { status: 'continued_as_new' });
    world.inTemporal(continued);
    world.inTemporal(scheduled);
    world.inTemporal(running, { status: 'running' });
    const { runs, more, problems } = await world.history().page({ cluster: 'prod', limit: 50 });
    expect(runs.map(({ runId }) => runId)).toEqual([running, scheduled, continued, deleted].map(({ runId }) => runId));
    expect([more, problems]).toEqual([false, []]);
  });

  it('keeps to the clusters and scenarios of a role', async () => {
    const world = new HistoryWorld();
    const own = await world.store(reportAt('2026-01-01'));
    await world.store(reportAt('2026-01-02', { slug: 'etcd-backup', workflowId: 'etcd-backup/prod' }));
    await world.store(reportAt('2026-01-03', { workflowId: 'volume-rebind/prod-eu/a/b' }));
    const { runs } = await world
      .history()
      .page({ limit: 50, within: [{ cluster: 'prod', scenario: 'volume-rebind' }] });
    expect(runs.map(({ runId }) => runId)).toEqual([own.runId]);
  });

  it('shows an altered report as unreadable, without its result, and the others as they are', async () => {
    const world = new HistoryWorld();
    await world.store(reportAt('2026-01-01'));
    alter(world, await world.store(reportAt('2026-01-02')));
    const { runs, problems } = await world.history().page({ limit: 50 });
    expect(runs).toMatchObject([
      { status: 'unknown', result: null, unverified: expect.stringMatching(/was altered/) },
      { result: 'recovered' },
    ]);
    expect(problems).toEqual([expect.stringMatching(/was altered/)]);
  });

  it('says which source is missing, and fails when both are', async () => {
    const world = new HistoryWorld();
    world.inTemporal(await world.store(reportAt('2026-01-01')));
    const page = () => world.history().page({ cluster: 'prod', limit: 50 });
    world.temporalError = unreachable;
    expect(await page()).toMatchObject({ runs: [{}], problems: [expect.stringMatching(/Temporal does not answer/)] });
    denyAccess(world);
    await expect(page()).rejects.toThrow(/Temporal does not answer.*could not be listed/);
    world.temporalError = null;
    expect(await page()).toMatchObject({ runs: [{}], problems: [expect.stringMatching(/could not be listed/)] });
  });

  it('does not wait for a bucket that hangs', async () => {
    const world = new HistoryWorld();
    world.inTemporal(reportAt('2026-01-01'));
    world.s3.list = () => new Promise(() => {});
    expect(await world.history().page({ limit: 50, bucketTimeoutMs: 1 })).toMatchObject({
      runs: [{}],
      problems: [expect.stringMatching(/not been listed yet/)],
    });
  });

  it('reads one report per row of a page, however many are stored and however far back the page is', async () => {
    const world = new HistoryWorld();
    const base = { slug: 'etcd-backup', plan: null, steps: [], evidence: [], timeline: [], decisions: [] };
    const hour = (count: number) => new Date(Date.parse('2026-01-01') + count * 3_600_000);
    for (let count = 0; count < 5_000; count += 1) {
      const workflowId = `etcd-backup/prod-${hour(count).toISOString().replace('.000', '')}`;
      await world.store(reportAt(hour(count).getTime(), { ...base, workflowId }));
    }
    const history = world.history();
    const first = await history.page({ cluster: 'prod', limit: 50 });
    for (const { workflowId, runId } of first.runs) await history.report(workflowId, runId);
    expect([first.runs.length, first.runs[0]?.startedAt, first.more]).toEqual([50, hour(4_999), true]);
    // Ten calls for the 10,000 objects, and one for each of the other thirteen scenarios.
    expect(world.calls).toEqual({ list: 24, get: 50 });
    const last = await history.page({ cluster: 'prod', limit: 50, offset: 4_950 });
    expect([last.runs.at(-1)?.startedAt, last.more]).toEqual([hour(0), false]);
    expect(world.calls).toEqual({ list: 24, get: 100 });
  });

  it('for a period has every run that started in it, whenever it was uploaded', async () => {
    const world = new HistoryWorld();
    const starts = ['2026-03-31T23:59:30Z', '2026-04-01T00:00:00Z', '2026-06-30T23:59:30Z', '2026-07-01T00:00:00Z'];
    for (const start of starts) {
      world.edit(await world.store(reportAt(start)), 'report.json', { storedAt: '2026-12-01T00:00:00Z' });
    }
    const period = { cluster: 'prod', from: new Date('2026-04-01'), to: new Date('2026-07-01') };
    const found: Date[] = [];
    for await (const { startedAt } of world.history().scan(period, [])) found.push(startedAt);
    expect(found).toEqual([new Date('2026-06-30T23:59:30Z'), new Date('2026-04-01T00:00:00Z')]);
  });
});
