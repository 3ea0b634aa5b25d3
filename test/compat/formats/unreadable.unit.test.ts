/** What recoveries, retention and `doctor` do with data that is damaged, or that a newer release wrote. */
import { createHash } from 'node:crypto';
import type { Client } from '@temporalio/client';
import { describe, expect, it, onTestFinished } from 'vitest';
import { findBaseline } from '../../../activities/databases/baselines.ts';
import type { CheckAnswer, LocatedCheck } from '../../../activities/databases/contract.ts';
import { listEarlierDrills } from '../../../activities/drills/earlier-drills.ts';
import { dropPreparedData, prepareData, swapData } from '../../../activities/etcd/agent/data/restore-data.ts';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { checkpointLifeMs } from '../../../activities/storage/checkpoints/activities.ts';
import { createConfigurationActivities } from '../../../activities/storage/config-archives/activities.ts';
import { createS3Activities } from '../../../activities/storage/reports/activities.ts';
import { readTests, recordTest } from '../../../activities/velero/backup/restore-tests.ts';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { seal } from '../../../config/keys/sealed-document.ts';
import { loadSettings, type Settings } from '../../../config/settings.ts';
import type { FormatName } from '../../../errors/formats.ts';
import { EncryptionCodec } from '../../../temporal/codec/encryption-codec.ts';
import { findUndecodable, readPayload } from '../../../temporal/codec/tolerant-client.ts';
import { classifyFailure } from '../../../temporal/run-checks.ts';
import { checkLostRuns } from '../../../worker/doctor/check-runs.ts';
import { checkStoredBackups } from '../../../worker/doctor/check-storage.ts';
import { toApplicationFailure } from '../../../worker/interceptors/failure.ts';
import type { ContinueAsNewState } from '../../../workflows/engine/carry.ts';
import type { ScenarioContext } from '../../../workflows/engine/scenario.ts';
import { assess as assessConfig } from '../../../workflows/scenarios/config-backup/assess.ts';
import { assess as assessEtcd } from '../../../workflows/scenarios/etcd-restore/assess.ts';
import { readOptional } from '../../../workflows/scenarios/volume-rebind/sources/assess.ts';
import { volumeRebind } from '../../../workflows/scenarios/volume-rebind/workflow.ts';
import { evaluateReadiness as judgeReadiness } from '../../../workflows/services/readiness/evaluate.ts';
import { checkRecovered } from '../../../workflows/shared/database-checks/check-recovered.ts';
import { TestPace } from '../../adapters/test-pace.ts';
import { withActivities } from '../../adapters/workflow-context.ts';
import { backupVerdict } from '../../unit/workflows/scenarios/etcd-backup/backup-world.ts';
import {
  controlPlane,
  etcdOf,
  hostOf,
  names,
  settings,
} from '../../unit/workflows/scenarios/etcd-restore/members-world.ts';
import { factsOf, good, verdict } from '../../unit/workflows/scenarios/etcd-restore/restore-world.ts';
import * as readiness from '../../unit/workflows/services/readiness/facts.ts';
import { etcdManifest, hostFolder } from '../../worlds/etcd/host-folder.ts';
import { bucketWith, type Fixture, loadFixtures, loadKeys } from './fixtures.ts';
import { checkpointFolder, configDependencies, etcdActivities, etcdPlace, place } from './readers/buckets.ts';
import { clusterReaders, restoreTestsWith } from './readers/clusters.ts';
import {
  type Fixtures,
  type FormatReader,
  newerJson,
  newerMetadata,
  signal,
  writeFixtureFile,
} from './readers/reader.ts';
import { holder, restoreTest } from './subjects.ts';

const release = '8235c086';
const keys = loadKeys(release);
const load = (format: FormatName) => loadFixtures(release, format) as unknown as Fixtures;
const newer = expect.stringContaining('upgrade Rekindle');
const unsupported = { code: 'format-unsupported', message: newer };
const context = { ...holder, report: () => {} } as unknown as ScenarioContext;

/** Runs workflow code against these activities. Their errors arrive as they do through Temporal. */
function runWith<T>(activities: object, run: () => Promise<T>): Promise<T> {
  const answer = async (name: string, args: readonly unknown[]) => {
    try {
      return await Reflect.get(activities, name)(...args);
    } catch (error) {
      throw toApplicationFailure(error, name, false);
    }
  };
  return withActivities({ answer }, run);
}

function doctorSettings(): Settings {
  const buckets = { artefacts: place.bucket, etcd: etcdPlace.bucket };
  const inventory = { clusters: { prod: { kind: 'eks', context: 'prod', region: place.region, buckets } } };
  const variables = {
    REKINDLE_CONFIG: writeFixtureFile({ key: 'rekindle.yaml', body: JSON.stringify(inventory) }),
    REKINDLE_CODEC_KEYS: writeFixtureFile(load('codec-keys')[0]),
  };
  return loadSettings(readEnvironment(variables));
}

describe('a checkpoint', () => {
  const [latest, ...plans] = load('checkpoint');
  const save = { ...place, workflowId: 'volume-rebind/prod/production/data-db-0', recoveryId: 'next', position: '{}' };
  const sealed = (value: unknown) => JSON.stringify(seal(keys, latest.key, Buffer.from(JSON.stringify(value))));
  const stored = (body: string, ageMs = 0) => {
    const s3 = bucketWith([{ ...latest, body }, ...plans]);
    const now = new Date(Date.parse(latest.storedAt ?? '') + ageMs).toISOString();
    return { s3, folder: checkpointFolder(s3.regions, release, now) };
  };

  it.each([
    ['is empty', ''],
    ['is truncated', latest.body.slice(0, 100)],
    ['has another shape', sealed({ position: 3 })],
    ['has a position that is not JSON', sealed({ ...save, savedAt: latest.storedAt, position: '{', superseded: [] })],
  ])('that %s is reported, and overwritten only when an operator discards it', async (_what, body) => {
    const { s3, folder } = stored(body);
    const [found] = await folder.lostRuns();
    expect(found).toEqual({
      kind: 'unreadable',
      checkpointId: expect.any(String),
      reason: expect.stringContaining(latest.key),
    });
    for (const input of [save, { ...save, position: null }, { ...save, discards: 'another' }]) {
      await expect(folder.save(input)).rejects.toMatchObject({ code: 'checkpoint-unusable' });
    }
    expect(s3.written).toEqual([]);
    expect(await folder.save({ ...save, position: null, discards: found?.checkpointId ?? '' })).toBe('saved');
  });

  it.each([
    ['{', 'was modified'],
    ['{"version":3}', 'upgrade Rekindle'],
  ])('with the content %s is named by `doctor`', async (body, cause) => {
    const s3 = bucketWith([{ ...latest, body, storedAt: new Date().toISOString() }]);
    const checks = checkLostRuns(doctorSettings(), s3.regions, false);
    expect((await Promise.all(checks)).flat()).toMatchObject([
      { state: 'fail', found: expect.stringMatching(`${latest.key}.*${cause}`) },
    ]);
  });

  it('that is damaged and has expired does not block the next run', async () => {
    expect(await stored('{', checkpointLifeMs).folder.save(save)).toBe('saved');
  });

  it.each([
    ['content', sealed({ version: 2 })],
    ['envelope', '{"version":3}'],
  ])('with a newer %s is never overwritten', async (_what, body) => {
    const { s3, folder } = stored(body);
    const [found] = await folder.lostRuns();
    expect(found).toMatchObject({ code: 'format-unsupported', reason: newer });
    await expect(folder.save({ ...save, discards: found?.checkpointId ?? '' })).rejects.toMatchObject(unsupported);
    expect(s3.written).toEqual([]);
  });
});

describe('etcd snapshots', () => {
  const [readable] = load('etcd-snapshot-record');
  const snapshotAt = (day: string, body: string): Fixture[] => {
    const key = `etcd/prod/snapshots/${day}T00-00-00Z-abcdef01.db`;
    return [
      { ...readable, key, body: '' },
      { ...readable, key: `${key}.json`, body },
    ];
  };
  const current = [readable, { ...readable, key: readable.key.replace(/\.json$/, '') }];
  const older = good({ key: 'etcd/prod/snapshots/2026-01-01T00-00-00Z-abcdef01.db' }).record;
  const list = async (body: string) => {
    const listed = await etcdActivities(bucketWith(snapshotAt('2027-01-01', body)).regions, release).listEtcdSnapshots(
      etcdPlace,
    );
    return { ...listed, records: [older] };
  };

  it('retention deletes an expired damaged one, and keeps an expired newer one', async () => {
    const [kept, damaged] = [snapshotAt('2020-01-01', '{"version":2}'), snapshotAt('2020-01-02', '{')];
    const s3 = bucketWith([...current, ...kept, ...damaged]);
    const pruned = await etcdActivities(s3.regions, release).pruneEtcdSnapshots({
      ...etcdPlace,
      keepCount: 1,
      keepDays: 1,
    });
    expect(pruned).toEqual({ removed: [damaged[0]?.key], kept: 2, unsupported: [newer] });
    expect([...s3.objects.values()].map(({ key }) => key)).toEqual([...current, ...kept].map(({ key }) => key));
  });

  it('a restore from `latest` is refused when the newest is in a newer format, and names the one before', async () => {
    const snapshots = await list('{"version":2}');
    const hosts = [...names];
    const activities = {
      readControlPlane: () => controlPlane,
      readHostFacts: () => hostOf(hosts.shift() ?? 'one'),
      listEtcdSnapshots: () => snapshots,
      readEtcdCluster: () => etcdOf([...names]),
    };
    const input = { cluster: 'prod', dryRun: true, approval: 'automatic' } as const;
    const facts = await runWith(activities, () => assessEtcd({ input, settings }, context));
    expect(verdict(facts)).toMatchObject({ kind: 'refuse', ...unsupported, next: expect.stringContaining(older.key) });
  });

  it.each([
    ['{"version":2}', 'upgrade Rekindle'],
    ['{', 'is damaged'],
  ])('the plans of a restore and of a backup name a later snapshot with the record %s', async (body, cause) => {
    const snapshots = await list(body);
    const draft = {
      warnings: expect.arrayContaining([expect.stringMatching(`2027-01-01T00-00-00Z-abcdef01.db.json.*${cause}`)]),
    };
    expect(verdict(factsOf({ snapshots, snapshot: { ...good(older), key: older.key } }))).toMatchObject({
      kind: 'proceed',
      draft,
    });
    expect(backupVerdict({ snapshots }, { force: true })).toMatchObject({ kind: 'proceed', draft });
  });

  it('`doctor` names each record that cannot be read', async () => {
    const runDoctor = async (objects: readonly Fixture[]) =>
      (await Promise.all(checkStoredBackups(doctorSettings(), bucketWith(objects).regions))).flat();
    const [archive] = load('config-archive-record');
    expect(await runDoctor([...current, archive])).toMatchObject([{ state: 'ok' }]);
    expect(await runDoctor([...snapshotAt('2027-01-01', '{'), newerJson(archive, 3)])).toMatchObject([
      { state: 'warn', found: expect.stringMatching(/abcdef01.db.json is damaged/) },
      { state: 'warn', found: newer },
    ]);
  });
});

describe('configuration archives', () => {
  const [[archive], [archiveRecord]] = [load('config-archive'), load('config-archive-record')];
  const inYear = (year: number, ...objects: Fixture[]) =>
    objects.map((one) => ({ ...one, key: one.key.replace(/\/\d{4}-/, `/${year}-`) }));
  const stored = (...objects: Fixture[]) => {
    const s3 = bucketWith([archive, archiveRecord, ...objects]);
    return { s3, activities: createConfigurationActivities(configDependencies(s3.regions, release)) };
  };

  it('retention keeps those whose record or archive is in a newer format', async () => {
    const kept = [
      ...inYear(2020, archive, newerJson(archiveRecord, 3)),
      ...inYear(2021, newerMetadata(archive, 2), archiveRecord),
    ];
    const { s3, activities } = stored(...kept, ...inYear(2022, archive, archiveRecord));
    expect(await activities.pruneConfigArchives({ ...place, ...holder })).toMatch(
      /^1 removed, 3 kept; 2 expired .*upgrade Rekindle$/,
    );
    expect([...s3.objects.values()].map(({ key }) => key)).toEqual(
      [archive, archiveRecord, ...kept].map(({ key }) => key),
    );
  });

  it('a restore from `latest` does not fall back to an older one, and a backup continues', async () => {
    const { activities } = stored(...inYear(2099, archive, newerJson(archiveRecord, 3)));
    const assess = (restore: object) =>
      runWith(activities, () =>
        assessConfig(
          {
            input: { cluster: 'prod', dryRun: true, approval: 'automatic', ...restore },
            settings: { ...settings, artefactBucket: place.bucket },
          },
          context,
        ),
      );
    await expect(assess({ restore: { archive: 'latest' } })).rejects.toMatchObject({
      type: 'format-unsupported',
      message: newer,
    });
    expect((await assess({})).survey).toMatchObject({ distrusted: [], unsupported: [{ message: newer }] });
  });
});

describe('saved definitions in a newer format', () => {
  const [saved] = load('definitions');
  const later = {
    ...newerMetadata(saved, 2),
    key: saved.key.replace('.yaml', '0.yaml'),
    storedAt: '2099-01-01T00:00:00.000Z',
  };
  const read = (...objects: Fixture[]) =>
    createS3Activities({
      regions: bucketWith(objects).regions,
      keys: () => keys,
      pace: new TestPace(),
    }).readDefinitions({
      ...place,
      claim: { namespace: 'production', name: 'data-db-0' },
    });

  it('are named in full when an older save is used', async () => {
    expect(await read(saved, later)).toMatchObject({
      found: { uri: expect.stringContaining(saved.key) },
      skipped: [newer],
    });
  });

  it('refuse the recovery when there is no other save', async () => {
    const ask = () =>
      read(later).catch((error: unknown) => Promise.reject(toApplicationFailure(error, 'readDefinitions', false)));
    await expect(readOptional('saved definitions', ask, { found: null }, [])).rejects.toMatchObject({
      type: 'format-unsupported',
    });
  });
});

it.each([
  ['{"version":2}', 'unknown', 'upgrade Rekindle'],
  ['{', 'proved', 'unreadable baselines skipped: 1'],
])('the data check of a recovery with the baseline %s is %s, and names it', async (body, outcome, detail) => {
  const [baseline] = load('baseline');
  const store = { regions: bucketWith([{ ...baseline, body }]).regions, keys: () => keys };
  const check: LocatedCheck = {
    ...{ name: 'db', declared: false, kind: 'postgresql', namespace: 'shop', pod: 'db-0', container: 'db' },
    ...{ port: null, claims: ['data'], because: null, tolerancePercent: 0 },
  };
  const findings: CheckAnswer['findings'] = [{ question: 'tables', outcome: 'proved', detail: 'read', decides: true }];
  const activities = {
    locateChecks: () => ({ checks: [check], unchecked: [] }),
    runCheck: () => ({ server: 'PostgreSQL', findings, figures: {} }),
    findBaseline: (input: Parameters<typeof findBaseline>[1]) => findBaseline(store, input, signal),
  };
  const data = {
    ...holder,
    cluster: 'prod',
    claims: ['shop/data'],
    limitSeconds: 5,
    dataFrom: 'now',
    baselines: place,
  };
  const judged = await runWith(activities, () => checkRecovered(data, {}));
  expect(judged).toMatchObject({ outcome, detail: expect.stringContaining(detail) });
  expect(judged.detail).toContain(baseline.key);
});

it('a drill names an earlier report in a newer format, and compares with the others', async () => {
  const [first, second] = load('report').filter(({ key }) => /recovery-drill.*\.json$/.test(key)) as [Fixture, Fixture];
  const store = { regions: bucketWith([first, newerJson(second, 2)]).regions, keys: () => keys };
  expect(await listEarlierDrills(store, { ...place, source: 'prod', cluster: 'dr' }, signal)).toMatchObject({
    drills: [{ recoveryId: JSON.parse(first.body).recoveryId, status: 'recovered' }],
    skipped: [newer],
  });
});

it('a run with a newer payload or state is listed with that cause, not as damaged', async () => {
  const metadata = { encoding: Buffer.from('binary/encrypted'), 'encryption-version': Buffer.from('2') };
  const client = { options: { loadedDataConverter: { payloadCodecs: [new EncryptionCodec(keys, 'client')] } } };
  const value = await readPayload(client as unknown as Client, { metadata });
  expect(findUndecodable([value])).toEqual({ cause: 'format-unsupported', detail: newer });
  const carry = { version: 5 } as ContinueAsNewState;
  const failure = await runWith({}, () =>
    volumeRebind({ cluster: 'prod', namespace: 'shop', pvc: 'data' }, carry),
  ).catch(String);
  expect(classifyFailure(String(failure))).toEqual({ cause: 'format-unsupported', detail: newer });
});

describe('restore test results', () => {
  const lines = ['{"version":2,"pvc":"a"}', '{"claim":', load('restore-test')[0].body];

  it('that cannot be read are reported, and hide no other', async () => {
    const tests = await readTests({ cluster: restoreTestsWith(lines.join('\n')), keys }, 'velero', signal);
    expect(tests).toEqual([restoreTest, { unreadable: newer }, { unreadable: expect.stringContaining('damaged') }]);
    const seen = readiness.answer({ ...readiness.backups, tests: readiness.answer(tests) });
    expect(judgeReadiness('prod', { ...readiness.facts, backups: seen }, readiness.now).readiness).toBe('partly');
  });

  it('of a newer release are kept when a result is recorded', async () => {
    const cluster = restoreTestsWith(lines.join('\n'));
    await recordTest({ cluster, keys }, { ...holder, cluster: 'prod', veleroNamespace: 'velero', test: restoreTest });
    const [{ data }] = (await cluster.list(kinds.configMap)) as unknown as [{ data: { tests: string } }];
    expect(data.tests.split('\n')).toEqual([expect.stringMatching(/^{"version":1,"claim":"shop\/data"/), lines[0]]);
  });
});

describe.each(['workload-hold', 'webhook-hold', 'neutralised'] as const)('the annotation %s', (name) => {
  it.each(['', '{', 'null', '[]', '{"metadata":1}'])('is reported as damaged when it is %j', async (body) => {
    const reader: FormatReader = clusterReaders[name];
    await expect(reader.open([{ ...load(name)[0], body }], release)).rejects.toMatchObject({
      code: 'hold-record-damaged',
    });
  });
});

describe('the marker of prepared etcd data', () => {
  const [token] = load('restore-token');
  const input = {
    ...{ ...holder, recoveryId: 'r1', tokenKey: token.key, bumpRevision: 5, initialCluster: [] },
    snapshot: { ...etcdPlace, key: token.key },
    sha256: createHash('sha256').update(token.body).digest('hex'),
  };
  const hostWith = (marker: string) => {
    const here = hostFolder();
    onTestFinished(here.remove);
    here.write('parked/etcd.yaml', etcdManifest(here));
    here.write('etcd/rekindle-r1/prepared.json', marker);
    here.write('etcdutl', '#!/bin/sh\nmkdir -p "$(echo "$4" | cut -d= -f2)/member"\n', 0o755);
    return { here, prepare: () => prepareData(here.host, bucketWith([token]), input, new TestPace()) };
  };

  it('of a newer agent keeps this agent from moving or deleting anything', async () => {
    const { here, prepare } = hostWith('{"version":2}');
    await expect(prepare()).rejects.toMatchObject(unsupported);
    await expect(swapData(here.host, 'r1', new TestPace())).rejects.toMatchObject(unsupported);
    expect(() => dropPreparedData(here.host, 'r1')).toThrow('upgrade Rekindle');
    expect(here.read('etcd/rekindle-r1/prepared.json')).toBe('{"version":2}');
  });

  it('that was cut short is reported, and the data is prepared again', async () => {
    const { here, prepare } = hostWith('{"sha256":');
    expect(await prepare()).toMatchObject({ warning: expect.stringContaining('prepared.json is damaged') });
    expect(JSON.parse(here.read('etcd/rekindle-r1/prepared.json'))).toMatchObject({ version: 1, sha256: input.sha256 });
    expect(await prepare()).not.toHaveProperty('warning');
  });
});
