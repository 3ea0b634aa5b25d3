import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { checkFormat, checkFormatVersion, type FormatName, formats } from '../../../errors/formats.ts';
import { ensureStateFormat } from '../../../worker/embedded/main.ts';
import type { ContinueAsNewState } from '../../../workflows/engine/carry.ts';
import { volumeRebind } from '../../../workflows/scenarios/volume-rebind/workflow.ts';
import { clusterFindings } from '../../../workflows/services/findings/workflow.ts';
import { clusterLease } from '../../../workflows/services/lease/workflow.ts';
import { withActivities } from '../../adapters/workflow-context.ts';
import { type Fixture, fixturePath, loadFixtures, type ReleaseName, releases } from './fixtures.ts';
import { bucketReaders, offsiteLineage } from './readers/buckets.ts';
import { clusterReaders } from './readers/clusters.ts';
import { fileReaders } from './readers/files.ts';
import { createFolder, type Fixtures, type FormatReader, parseUnsigned } from './readers/reader.ts';
import { temporalReaders } from './readers/temporal.ts';

const readers = { ...fileReaders, ...bucketReaders, ...clusterReaders, ...temporalReaders };
const names = Object.keys(formats) as FormatName[];

/** A format without a reader above does not compile unless it is listed here. */
const testedSeparately: Record<Exclude<FormatName, keyof typeof readers>, string> = {
  'run-state': 'below',
  'recovery-state': 'below, and test/replay',
  'lease-state': 'below, and temporal.workflow.test.ts',
  'findings-state': 'below',
  plan: 'test/replay/planners.workflow.test.ts',
  schedule: 'temporal.workflow.test.ts',
  'follow-up': 'test/unit/workflows/scenarios/cluster-backup/follow-up',
  'step-times': 'test/unit/activities/storage/reports/step-times.unit.test.ts',
  'matched-namespaces': 'test/unit/activities/storage/matched-namespaces.unit.test.ts',
};

const notInRelease = 'the release does not have this format';
const withoutFixture: Partial<Record<FormatName, Partial<Record<ReleaseName | 'all', string>>>> = {
  'run-state': { all: 'the release stores only Temporal’s own SQLite database and a version number there' },
  'findings-state': { all: notInRelease },
  'recovery-state': { all: 'it is part of the workflow histories in test/replay' },
  plan: { all: 'it is part of the workflow histories in test/replay' },
  'follow-up': { all: notInRelease },
  'deferred-start': { cbbc735e: notInRelease, '8235c086': notInRelease },
  'held-back': { cbbc735e: notInRelease, '8235c086': notInRelease },
  'offsite-manifest': { cbbc735e: notInRelease, '8235c086': notInRelease },
  lineage: { cbbc735e: notInRelease, '8235c086': notInRelease },
  'step-times': { all: notInRelease },
  'matched-namespaces': { all: notInRelease },
  'api-tokens': { cbbc735e: notInRelease },
  'audit-log': { cbbc735e: notInRelease },
  'actor-proof': { cbbc735e: notInRelease },
  checkpoint: { cbbc735e: notInRelease },
  baseline: { cbbc735e: notInRelease },
  runbook: { cbbc735e: notInRelease },
  'restore-test': { cbbc735e: notInRelease },
  evidence: { cbbc735e: notInRelease },
};

function refusalOf(format: FormatName, version: number): string {
  const { title, current } = formats[format];
  const reads = current === 1 ? 'version 1' : `versions 1 to ${current}`;
  return `: ${title} format version ${version} is not supported (this release reads ${reads}); upgrade Rekindle`;
}

const mapFixtures = (fixtures: readonly Fixture[], change: (one: Fixture) => Fixture) =>
  fixtures.map(change) as unknown as Fixtures;

function testReader(release: ReleaseName, name: FormatName, reader: FormatReader, stored: readonly Fixture[]): void {
  const fixtures = stored as Fixtures;

  it('opens with its whole content', async () => {
    expect(await reader.open(fixtures, release)).toEqual(reader.expected(fixtures, release));
  });

  it('is refused by name in a newer version, whatever else has changed', async () => {
    const version = formats[name].current + 1;
    const [{ bucket, key }] = fixtures;
    const newer = mapFixtures(fixtures, (one) => reader.newer(one, version, release));
    const opened = (async () => reader.open(newer, release))();
    await expect(opened).rejects.toThrow(refusalOf(name, version));
    await expect(opened).rejects.toThrow(reader.location ?? (bucket === undefined ? key : `s3://${bucket}/${key}`));
  });
}

describe.each(releases)('release %s', (release) => {
  it('has either a fixture or a reason for every format, and no other file', () => {
    const expected = names.filter((name) => !(withoutFixture[name]?.all ?? withoutFixture[name]?.[release]));
    const files = readdirSync(dirname(fixturePath(release, 'report')));
    expect(files.map((file) => basename(file, '.json')).sort()).toEqual(expected.sort());
  });

  const recorded = (Object.entries(readers) as [FormatName, FormatReader][]).filter(([name]) =>
    existsSync(fixturePath(release, name)),
  );
  describe.each(recorded)('%s', (name, reader) => testReader(release, name, reader, loadFixtures(release, name)));
});

// The earlier releases stored none.
describe.each(releases.slice(releases.indexOf('1729865c')))('the off-site lineage record of release %s', (release) => {
  const stored = loadFixtures(release, 'lineage').filter(({ bucket }) => bucket !== undefined);
  testReader(release, 'lineage', offsiteLineage, stored);
});

it('every format has a test', () => {
  expect([...Object.keys(readers), ...Object.keys(testedSeparately)].sort()).toEqual(names.toSorted());
});

describe('a missing version means the format of 8235c086', () => {
  const openWithoutVersion = (name: keyof typeof readers) => {
    const stripped = mapFixtures(loadFixtures('8235c086', name), (one) => ({
      ...one,
      body:
        name === 'inventory'
          ? one.body.replace(/^version: .*\n/m, '')
          : JSON.stringify({ ...parseUnsigned(one), version: undefined }),
    }));
    expect(stripped[0].body).not.toMatch(/^version:|"version"/m);
    const reader: FormatReader = readers[name];
    return reader.open(stripped, '8235c086');
  };

  // The other formats had no version in that release, so their fixtures cover this.
  it.each([
    ['inventory', { version: 1 }],
    ['etcd-snapshot-record', { records: [{ version: 1 }], unusable: [] }],
    ['config-archive-record', { record: { version: 2 } }],
    ['sealed-document', { '/tmp/rekindle-fixture-host/pki/ca.key': 'private key\n' }],
    ['host-files', { '/tmp/rekindle-fixture-host/pki/ca.crt': 'certificate\n' }],
  ] as const)('%s', async (name, content) => {
    expect(await openWithoutVersion(name)).toMatchObject(content);
  });
});

it.each(['agent-config', 'codec-keys', 'api-tokens', 'neutralised'] as const)(
  '%s may state its version',
  async (name) => {
    const reader: FormatReader = readers[name];
    const fixtures = loadFixtures('8235c086', name).slice(0, 1) as unknown as Fixtures;
    const stated = mapFixtures(fixtures, (one) => ({
      ...one,
      body:
        name === 'agent-config' ? `version: 1\n${one.body}` : JSON.stringify({ version: 1, ...JSON.parse(one.body) }),
    }));
    expect(await reader.open(stated, '8235c086')).toEqual(reader.expected(fixtures, '8235c086'));
  },
);

describe('the version check', () => {
  it('raises one code, with the facts in its details', () => {
    expect(() => checkFormat('sealed-document', 's3://b/k', { version: 3 })).toThrow(
      expect.objectContaining({
        code: 'format-unsupported',
        retryable: false,
        details: { format: 'sealed-document', location: 's3://b/k', version: 3, supported: 2 },
      }),
    );
  });

  it.each([0, -1, 1.5, null, true, '', 'two', '1e0', [1], {}])('does not take %j for a version', (version) => {
    expect(() => checkFormatVersion('report', 'here', version)).toThrow('correct the version');
  });

  it('quotes only the start of an invalid version, without control characters', () => {
    expect(() => checkFormatVersion('report', 'here', `\u202e${'x'.repeat(5_000)}`)).toThrow(/^[ -~]{1,250}$/);
  });
});

describe('the state directory of `rekindle run`', () => {
  it('gets a version, and keeps the database of an earlier release', () => {
    const folder = createFolder();
    writeFileSync(join(folder, 'temporal.db'), 'history');
    ensureStateFormat(folder);
    ensureStateFormat(folder);
    expect(['format-version', 'temporal.db'].map((file) => readFileSync(join(folder, file), 'utf8'))).toEqual([
      '1\n',
      'history',
    ]);
  });

  it('is refused by name in a newer version, and left unchanged', () => {
    const file = join(createFolder(), 'format-version');
    writeFileSync(file, '2\n');
    expect(() => ensureStateFormat(dirname(file))).toThrow(`${file}${refusalOf('run-state', 2)}`);
    expect(readFileSync(file, 'utf8')).toBe('2\n');
  });
});

it.each([
  [
    'recovery-state',
    () => volumeRebind({ cluster: 'prod', namespace: 'shop', pvc: 'data' }, { version: 5 } as ContinueAsNewState),
    5,
  ],
  ['lease-state', () => clusterLease({ version: 2, cluster: 'prod', holdings: [] }), 2],
  ['findings-state', () => clusterFindings({ version: 2, cluster: 'prod' }), 2],
] as const)('a newer %s is refused by name before any activity runs', async (name, run, version) => {
  const activities = { answer: (activity: string) => Promise.reject(new Error(`${activity} was called`)) };
  await expect(withActivities<unknown>(activities, run)).rejects.toThrow(`workflow test${refusalOf(name, version)}`);
});
