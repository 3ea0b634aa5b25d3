import { createHash, randomBytes } from 'node:crypto';
import { beforeEach, describe, expect, it } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import type { KubernetesDefinition } from '../../../../../activities/kubernetes/api/objects.ts';
import { maxPvcsPerRun } from '../../../../../activities/kubernetes/zones/survey.ts';
import { createS3Activities } from '../../../../../activities/storage/reports/activities.ts';
import type { S3Activities, SaveDefinitionsInput } from '../../../../../activities/storage/reports/contract.ts';
import { KeyRing } from '../../../../../config/keys/key-ring.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { FakeS3Region } from '../../../../adapters/fake-s3.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';

const ring = new KeyRing([{ id: 'key of März', bytes: randomBytes(32) }]);
let s3: FakeS3Region;
let pace: TestPace;
let activities: S3Activities;
const place = {
  region: 'us-east-1',
  bucket: 'artefacts',
  cluster: 'prod',
  claim: { namespace: 'production', name: 'data-db-0' },
};
const claim: KubernetesDefinition = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'data-db-0', namespace: 'production', uid: '1', annotations: { note: 'yes', number: '007' } },
  spec: { resources: { requests: { storage: '10Gi' } } },
};
const volume: KubernetesDefinition = { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'pvc-1' } };

beforeEach(() => {
  s3 = new FakeS3Region('artefacts');
  pace = new TestPace();
  activities = createS3Activities({ regions: s3.regions, keys: () => ring, pace });
});

function save(recoveryId: string, objects: readonly KubernetesDefinition[], over: Partial<SaveDefinitionsInput> = {}) {
  return activities.saveDefinitions({ ...place, recoveryId, workflowId: 'w', objects, ...over });
}

describe('saving definitions', () => {
  it('writes one YAML document for each, in their order, that reads back the same', async () => {
    const saved = await save('r1', [volume, claim]);
    expect(saved).toMatchObject({ objects: 2, recoveryId: 'r1', sha256: expect.stringMatching(/^[0-9a-f]{64}$/) });
    const body = [...s3.objects.values()][0]?.body ?? '';
    expect(saved.bytes).toBe(Buffer.byteLength(body));
    expect(parseAllDocuments(body).map((document) => document.toJS())).toEqual([volume, claim]);
  });

  it('takes the PVs of the largest zone evacuation', async () => {
    const volumes = Array.from({ length: maxPvcsPerRun }, (_, index) => ({
      ...volume,
      metadata: { name: `${index}` },
    }));
    expect(await save('r1', volumes)).toMatchObject({ objects: maxPvcsPerRun });
  });

  it('is the same object for a repeat, with the time of the first', async () => {
    const first = await save('r1', [claim]);
    await pace.sleep(60_000);
    expect(await save('r1', [{ ...claim }])).toEqual(first);
    expect(s3.written).toHaveLength(1);
  });

  it('never overwrites what the same recovery saved before', async () => {
    const first = await save('r1', [claim]);
    const second = await save('r1', [{ ...claim, spec: {} }]);
    expect(second.uri).not.toBe(first.uri);
    expect(s3.objects.size).toBe(2);
  });

  it.each<[string, KubernetesDefinition]>([
    ['a Secret', { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'password' } }],
    [
      'a list with a Secret in it',
      {
        apiVersion: 'v1',
        kind: 'List',
        metadata: { name: 'all' },
        items: [claim, { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'password' } }],
      },
    ],
  ])('refuses %s and stores nothing, not even the rest', async (_what, secret) => {
    await expect(save('r1', [claim, secret])).rejects.toMatchObject({ code: 'secret-refused' });
    expect(s3.objects.size).toBe(0);
  });

  it('takes another kind that happens to have the name', async () => {
    const sealed = { apiVersion: 'bitnami.com/v1alpha1', kind: 'SealedSecret', metadata: { name: 'password' } };
    expect(await save('r1', [sealed])).toMatchObject({ objects: 1 });
  });
});

describe('reading definitions', () => {
  it('finds the newest for a claim, whichever recovery saved it', async () => {
    await save('r1', [claim]);
    const newest = await save('r2', [{ ...claim, spec: {} }]);
    expect(await activities.readDefinitions(place)).toEqual({
      found: { ...newest, authenticity: 'authentic', definitions: [{ ...claim, spec: {} }] },
    });
  });

  it('prefers the newest that holds the wanted kinds: a later save without the claim does not hide it', async () => {
    const whole = await save('r1', [claim, volume]);
    await save('r2', [volume]);
    const answer = await activities.readDefinitions({ ...place, preferKinds: ['PersistentVolumeClaim'] });
    expect(answer.found?.uri).toBe(whole.uri);
  });

  it('takes the newest of all where none holds the wanted kinds', async () => {
    await save('r1', [volume]);
    const newest = await save('r2', [{ ...volume, spec: {} }]);
    const answer = await activities.readDefinitions({ ...place, preferKinds: ['PersistentVolumeClaim'] });
    expect(answer.found?.uri).toBe(newest.uri);
  });

  it('finds those of one recovery', async () => {
    const first = await save('r1', [claim]);
    await save('r2', [volume]);
    expect((await activities.readDefinitions({ ...place, recoveryId: 'r1' })).found?.uri).toBe(first.uri);
  });

  it('does not take the definitions of a claim whose name only begins the same', async () => {
    await save('r1', [claim], { claim: { namespace: 'production', name: 'data-db-01' } });
    expect(await activities.readDefinitions(place)).toEqual({ found: null });
  });

  describe('that somebody else put into the bucket', () => {
    /** As anybody can write them: their digest is right. */
    const plant = async (body: string, key = 'definitions/prod/production/data-db-0/planted/1.yaml') => {
      const metadata = { sha256: createHash('sha256').update(body).digest('hex') };
      await s3.put({ bucket: 'artefacts', key, body, contentType: 'application/yaml', metadata });
    };
    const evil = stringify({ ...claim, spec: { volumeName: 'of-somebody-else' } });

    it('never come before those that a recovery saved', async () => {
      const ours = await save('r1', [claim]);
      await plant(evil);
      expect((await activities.readDefinitions(place)).found).toMatchObject({
        uri: ours.uri,
        authenticity: 'authentic',
      });
    });

    it('are told apart where there are no others', async () => {
      await plant(evil);
      expect((await activities.readDefinitions(place)).found).toMatchObject({ authenticity: 'unsigned' });
    });

    it('are left out by name when they were changed together with their digest, or belong to another claim', async () => {
      const { uri } = await save('r1', [claim]);
      const stored = s3.objects.get(uri.replace('s3://', ''));
      if (stored === undefined) throw new Error('not stored');
      const sha256 = createHash('sha256').update(evil).digest('hex');
      await s3.put({ ...stored, body: evil, metadata: { ...stored.metadata, sha256 } });
      const refused = { found: null, skipped: [expect.stringContaining('was modified, or belongs to another PVC')] };
      expect(await activities.readDefinitions(place)).toEqual(refused);
      await s3.put({ ...stored, key: stored.key.replace('data-db-0', 'other') });
      const other = { ...place, claim: { namespace: 'production', name: 'other' } };
      expect(await activities.readDefinitions(other)).toEqual(refused);
    });
  });

  it('leaves out bytes that differ from their digest, by name, and takes an older save', async () => {
    await save('r0', [claim]);
    const { uri } = await save('r1', [claim]);
    const key = uri.replace('s3://', '');
    const stored = s3.objects.get(key);
    if (stored === undefined) throw new Error('not stored');
    s3.objects.set(key, { ...stored, body: stored.body.replace('10Gi', '99Gi') });
    const { found, skipped } = await activities.readDefinitions(place);
    expect(found).toMatchObject({ recoveryId: 'r0' });
    expect(skipped).toEqual([expect.stringContaining(`${uri} does not match its stored digest`)]);
  });
});

describe('saving a report', () => {
  const report = { region: 'us-east-1', bucket: 'artefacts', json: '{}', markdown: '# Report' };

  it.each(['reports/prod/r1', '/reports/prod/r1/'])('puts both forms under the prefix %s', async (prefix) => {
    expect(await activities.saveReport({ ...report, prefix })).toEqual({
      jsonUri: 's3://artefacts/reports/prod/r1/report.json',
      markdownUri: 's3://artefacts/reports/prod/r1/report.md',
    });
    expect(s3.written).toEqual(['reports/prod/r1/report.json', 'reports/prod/r1/report.md']);
  });

  it('replaces an earlier report of the same run', async () => {
    await activities.saveReport({ ...report, prefix: 'reports/r1' });
    await activities.saveReport({ ...report, prefix: 'reports/r1', markdown: '# Final' });
    expect(s3.objects.get('artefacts/reports/r1/report.md')?.body).toBe('# Final');
  });
});

describe('with reportLockDays', () => {
  const saveReport = () =>
    createS3Activities({ regions: s3.regions, getLockDays: () => 30, pace }).saveReport({
      ...{ region: 'us-east-1', bucket: 'artefacts', prefix: 'reports/w/r', json: '{}', markdown: '# Report' },
    });
  const listLocks = () => [...s3.objects.values()].map(({ lockedUntil }) => lockedUntil?.getTime());

  it('both files of a report are locked', async () => {
    expect(await saveReport()).not.toHaveProperty('lockProblem');
    expect(listLocks()).toEqual(Array(2).fill(pace.now() + 30 * 86_400_000));
  });

  it('a report that may not be locked is still saved, with the reason', async () => {
    const put = s3.put.bind(s3);
    s3.put = async (object) => {
      if (object.lockedUntil) throw new RekindleError('forbidden', 's3:PutObjectRetention was denied');
      await put(object);
    };
    expect(await saveReport()).toMatchObject({ lockProblem: expect.stringContaining('PutObjectRetention') });
    expect(listLocks()).toEqual([undefined, undefined]);
  });
});
