import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { expect } from 'vitest';
import { parseAllDocuments } from 'yaml';
import type { S3Regions } from '../../../../activities/aws/s3/port.ts';
import { findBaseline } from '../../../../activities/databases/baselines.ts';
import { createEtcdActivities, type EtcdDependencies } from '../../../../activities/etcd/cluster/activities.ts';
import { readCopiedHistories } from '../../../../activities/offsite/lineage-marks.ts';
import { Manifests } from '../../../../activities/offsite/manifests.ts';
import { readReplaced } from '../../../../activities/restore/apply/replaced.ts';
import { readList } from '../../../../activities/restore/core/stored-list.ts';
import { CheckpointFolder } from '../../../../activities/storage/checkpoints/activities.ts';
import { checkArchive } from '../../../../activities/storage/config-archives/archives.ts';
import { ageFiles } from '../../../../activities/storage/config-archives/client.ts';
import type { ConfigDependencies } from '../../../../activities/storage/config-archives/port.ts';
import { entriesOf, openArchive, readRecord } from '../../../../activities/storage/config-archives/stored-archives.ts';
import { createS3Activities } from '../../../../activities/storage/reports/activities.ts';
import { readReport } from '../../../../activities/storage/reports/stored-reports.ts';
import { createRunbookActivities } from '../../../../activities/storage/runbooks/activities.ts';
import { seal } from '../../../../config/keys/sealed-document.ts';
import { parseInventory } from '../../../../config/load.ts';
import { parseArchiveUri, readArchive } from '../../../../worker/host-files/archive.ts';
import { FakeKubernetes } from '../../../adapters/fake-kubernetes.ts';
import { TestPace } from '../../../adapters/test-pace.ts';
import { asUnversionedBucket } from '../../../adapters/unversioned-bucket.ts';
import { bucketWith, type Fixture, loadFixtures, loadKeys, type ReleaseName } from '../fixtures.ts';
import { holder, runbook } from '../subjects.ts';
import {
  type Fixtures,
  type FormatReader,
  newerJson,
  newerMetadata,
  newerPrefix,
  parseUnsigned,
  signal,
} from './reader.ts';

export const place = { cluster: 'prod', region: 'us-east-1', bucket: 'rekindle-artefacts' };
export const etcdPlace = { ...place, bucket: 'rekindle-etcd' };
const sha256 = (text: string) => createHash('sha256').update(text).digest('hex');
const uriOf = ({ bucket, key }: Fixture) => `s3://${bucket}/${key}`;
/** The first release signed nothing. */
const authenticityIn = (release: ReleaseName) => (release === 'cbbc735e' ? 'unsigned' : 'authentic');

export function etcdActivities(stores: S3Regions, release: ReleaseName, pace = new TestPace()) {
  const dependencies: Partial<EtcdDependencies> = { stores, keys: () => loadKeys(release), pace };
  return createEtcdActivities(dependencies as EtcdDependencies);
}

export function configDependencies(stores: S3Regions, release: ReleaseName): ConfigDependencies {
  const identity = loadFixtures(release, 'codec-keys').find(({ key }) => key === 'age-identity.txt');
  return {
    ...{ stores, clusters: new FakeKubernetes().clusters, age: ageFiles, pace: new TestPace() },
    ...{ recipients: () => [], keepCount: () => 1, keys: () => loadKeys(release) },
    identities: () => identity?.body.match(/^AGE-SECRET-KEY-\S+/gm) ?? null,
  };
}

export function checkpointFolder(regions: S3Regions, release: ReleaseName, now: string): CheckpointFolder {
  const pace = new TestPace(Date.parse(now));
  const keys = () => loadKeys(release);
  return new CheckpointFolder(
    { regions, keys, installation: 'default', knownToTemporal: async () => false, pace },
    place,
  );
}

const listOf = ({ key, body }: Fixture) => ({
  ...place,
  key,
  sha256: sha256(body),
  objects: body.split('\n').length - 1,
});

const hostFiles: FormatReader = {
  async open([fixture], release) {
    const address = parseArchiveUri(uriOf(fixture));
    if (address === null) throw new Error(`${fixture.key} is not the key of an archive`);
    const { files } = await readArchive(bucketWith([fixture]), loadKeys(release), address);
    return Object.fromEntries(files.map(({ path, content }) => [path, content.toString()]));
  },
  expected: ([{ content }]) => content,
  newer: newerJson,
};

const configRecordOf = (release: ReleaseName) => loadFixtures(release, 'config-archive-record') as unknown as Fixtures;

const reportsIn = (fixtures: Fixtures) => fixtures.filter(({ key }) => key.endsWith('/report.json'));

const destinationWith = (fixtures: Fixtures) => ({
  settings: { cluster: 'prod' },
  location: { bucket: fixtures[0].bucket },
  bucket: asUnversionedBucket(fixtures[0].bucket, bucketWith(fixtures)),
});

/** The lineage records in the off-site bucket, as a failover from the release's copy reads them. */
export const offsiteLineage: FormatReader = {
  async open(fixtures, release) {
    const [copy] = loadFixtures(release, 'offsite-manifest').map(parseUnsigned);
    const histories = await readCopiedHistories(destinationWith(fixtures), copy);
    for (const { record } of histories) if (record.problem !== undefined) throw new Error(record.problem);
    return histories.map(({ pvc, record }) => ({ pvc, record }));
  },
  expected: ([{ body, storedAt }]) => [
    { pvc: 'production/data-db-0', record: { lineage: JSON.parse(body), isConfirmed: true, endedAt: storedAt } },
  ],
  newer: newerJson,
};

export const bucketReaders = {
  'offsite-manifest': {
    async open(fixtures) {
      const manifests = new Manifests(destinationWith(fixtures));
      return Promise.all(
        (await manifests.listBackups()).map(async (backup) => (await manifests.read(backup))?.manifest),
      );
    },
    expected: (fixtures) => fixtures.map(parseUnsigned),
    newer: newerJson,
  },
  report: {
    open(fixtures, release) {
      const bucket = { s3: bucketWith(fixtures), bucket: place.bucket, keys: loadKeys(release) };
      return Promise.all(
        reportsIn(fixtures).map(async ({ key }) => {
          const [, workflowId = '', recoveryId = ''] = /^reports\/(.+)\/([^/]+)\/report\.json$/.exec(key) ?? [];
          return (await readReport(bucket, { workflowId, recoveryId }))?.report;
        }),
      );
    },
    expected: (fixtures) => reportsIn(fixtures).map(parseUnsigned),
    newer: newerJson,
  },
  'etcd-snapshot-record': {
    async open([record], release) {
      const snapshot = { ...record, key: record.key.replace(/\.json$/, ''), body: '' };
      const listed = await etcdActivities(bucketWith([record, snapshot]).regions, release).listEtcdSnapshots(etcdPlace);
      if (listed.unreadable?.[0]?.isNewer) throw new Error(listed.unreadable[0].message);
      return listed;
    },
    expected: ([record], release) => ({
      records: [{ ...parseUnsigned(record), ...(authenticityIn(release) === 'unsigned' && { unsigned: true }) }],
      unusable: [],
    }),
    newer: newerJson,
  },
  'restore-token': {
    open([token], release) {
      const [, recoveryId = '', attempt] = /restores\/(.+)\/token-(\d+)$/.exec(token.key) ?? [];
      const input = { ...etcdPlace, recoveryId, attempt: Number(attempt) };
      return etcdActivities(bucketWith([token]).regions, release).makeRestoreToken(input);
    },
    // The agent of the same run noted the digest of the token that it used.
    expected: ([{ key }], release) => ({
      tokenKey: key,
      tokenDigest: JSON.parse(loadFixtures(release, 'restore-marker')[0]?.body ?? '').tokenDigest,
    }),
    newer: newerPrefix,
  },
  'host-files': hostFiles,
  'sealed-document': {
    ...hostFiles,
    newer: (fixture, version) => ({ ...fixture, body: JSON.stringify({ version, keyId: 'new', layout: 'new' }) }),
  },
  'config-archive': {
    async open([archive], release) {
      const [record] = configRecordOf(release);
      const dependencies = configDependencies(bucketWith([archive, record]).regions, release);
      const input = { ...place, ...holder, archive: archive.key };
      const { objects, authenticity } = await openArchive(dependencies, input, archive.key, null);
      const { content } = await checkArchive(dependencies, input);
      return {
        authenticity,
        content,
        entries: entriesOf(objects, loadKeys(release).current, parseUnsigned(record).version),
      };
    },
    // The record has a digest of every object. The content of an archive without an HMAC is not vouched for.
    expected: (_archive, release) => ({
      authenticity: authenticityIn(release),
      content: authenticityIn(release) === 'authentic' ? true : null,
      entries: parseUnsigned(configRecordOf(release)[0]).entries,
    }),
    newer: newerMetadata,
  },
  'config-archive-record': {
    open: ([record], release) =>
      readRecord(
        configDependencies(bucketWith([record]).regions, release),
        place,
        record.key.replace('.record.json', ''),
      ),
    expected: ([{ body }], release) => ({ record: JSON.parse(body), authenticity: authenticityIn(release) }),
    newer: newerJson,
  },
  definitions: {
    open: (fixtures, release) =>
      createS3Activities({
        regions: bucketWith(fixtures).regions,
        keys: () => loadKeys(release),
        pace: new TestPace(),
      }).readDefinitions({
        ...place,
        claim: { namespace: 'production', name: 'data-db-0' },
      }),
    expected: ([saved], release) => ({
      found: {
        uri: uriOf(saved),
        sha256: sha256(saved.body),
        bytes: Buffer.byteLength(saved.body),
        objects: parseAllDocuments(saved.body).length,
        savedAt: saved.metadata?.['saved-at'],
        recoveryId: saved.metadata?.['recovery-id'],
        authenticity: authenticityIn(release),
        definitions: parseAllDocuments(saved.body).map((document) => document.toJS()),
      },
    }),
    newer: newerMetadata,
  },
  'restore-list': {
    open: ([list]) => readList(bucketWith([list]).regions, place.region, listOf(list), signal),
    expected: ([{ content }]) => content,
    newer: newerMetadata,
  },
  'replaced-objects': {
    open([saved], release) {
      const dependencies = {
        regions: bucketWith([saved]).regions,
        sealing: () => loadKeys(release),
        pace: new TestPace(),
      };
      return readReplaced(
        dependencies,
        { ...holder, cluster: 'prod', lists: place, list: listOf(saved) },
        listOf(saved),
      );
    },
    expected: ([{ content }]) => content,
    newer(fixture, version, release) {
      const sealed = seal(
        loadKeys(release),
        `replaced/prod/${holder.recoveryId}`,
        gzipSync(newerJson(fixture, version).body),
      );
      return { ...fixture, body: `${JSON.stringify(sealed)}\n` };
    },
  },
  checkpoint: {
    async open(fixtures, release) {
      const [found] = await checkpointFolder(
        bucketWith(fixtures).regions,
        release,
        fixtures[0].storedAt ?? '',
      ).lostRuns();
      if (found?.kind !== 'lost') throw new Error(found?.reason);
      return { ...found, basis: JSON.parse(found.basis), position: JSON.parse(found.position) };
    },
    // The report of the same run says what the run planned and how far it got.
    expected([latest], release) {
      const stored = loadFixtures(release, 'report').find(({ key }) => /^reports\/volume-rebind\/.*\.json$/.test(key));
      const { workflowId, recoveryId, plan, steps } = JSON.parse(stored?.body ?? '');
      const object = expect.any(Object);
      // A rebind of 0.3.0 saves its last position before its last change. The other releases save it after the last step.
      const through =
        release === '18aa85b8' ? plan.steps.findLastIndex(({ effect }) => effect !== 'read') : steps.length;
      return {
        ...{ kind: 'lost', checkpointId: sha256(latest.body).slice(0, 12), workflowId, recoveryId },
        savedAt: expect.stringContaining(latest.storedAt?.slice(0, 16) ?? ''),
        basis: {
          effectsOf: recoveryId,
          plan,
          work: object,
          input: expect.objectContaining({ pvc: 'data-db-0' }),
          ...(release !== '8235c086' && { outcomeScope: { namespaces: ['production'], pvc: 'data-db-0' } }),
        },
        position: { through, skipped: [], undoing: false, problems: [], memory: object, undo: object },
      };
    },
    newer: (fixture, version, release) => ({
      ...fixture,
      body: JSON.stringify(seal(loadKeys(release), fixture.key, Buffer.from(newerJson(fixture, version).body))),
    }),
  },
  baseline: {
    open(fixtures, release) {
      const checks = [{ namespace: 'production', name: 'postgresql data-db-0' }];
      const store = { regions: bucketWith(fixtures).regions, keys: () => loadKeys(release) };
      return findBaseline(store, { ...place, before: null, checks }, signal);
    },
    expected([saved]) {
      const { recordedAt, checks } = parseUnsigned(saved);
      const baseline = { uri: uriOf(saved), recordedAt, checks: checks.map((one: object) => ({ ...one, recordedAt })) };
      return { baseline, skipped: [] };
    },
    newer: newerJson,
  },
  runbook: {
    async open(fixtures, release) {
      const cluster = { kind: 'eks', context: 'prod', region: place.region, buckets: { artefacts: place.bucket } };
      const standing = await createRunbookActivities({
        inventory: parseInventory(JSON.stringify({ clusters: { prod: cluster } }), 'rekindle.yaml'),
        inventorySha256: () => runbook.inventorySha256,
        ...{ regions: bucketWith(fixtures).regions, keys: () => loadKeys(release), pace: new TestPace() },
      }).readRunbookStanding({ cluster: 'prod' });
      if (standing.state === 'unknown') throw new Error(standing.detail);
      return standing;
    },
    expected: ([page]) => ({ state: 'current', detail: uriOf(page) }),
    newer: newerMetadata,
    location: 's3://rekindle-artefacts/reports/runbook/prod/2026-01-01T000000.000Z.md',
  },
} satisfies Record<string, FormatReader>;
