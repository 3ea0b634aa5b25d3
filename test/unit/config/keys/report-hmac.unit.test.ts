import { randomBytes } from 'node:crypto';
import { beforeAll, describe, expect, it } from 'vitest';
import { createS3Activities } from '../../../../activities/storage/reports/activities.ts';
import { KeyRing } from '../../../../config/keys/key-ring.ts';
import { verifyReportHmac, verifyStoredReportHmac } from '../../../../config/keys/report-hmac.ts';
import { FakeS3Region } from '../../../adapters/fake-s3.ts';
import { reportOf } from '../../client/reports/html/report-of.ts';

const ring = new KeyRing([{ id: 'key of März', bytes: randomBytes(32) }]);
const stranger = new KeyRing([{ id: 'key of März', bytes: randomBytes(32) }]);
const prefix = 'reports/w/r';
let stored = '';
let markdown = { body: '', mac: '' };

/** As a recovery stores it. */
async function saved(keys: KeyRing | null) {
  const s3 = new FakeS3Region('artefacts');
  const activities = createS3Activities({ regions: s3.regions, keys: () => keys });
  const json = JSON.stringify(reportOf(), null, 2);
  await activities.saveReport({ region: 'us-east-1', bucket: 'artefacts', prefix, json, markdown: '# Report' });
  const at = (name: string) => s3.objects.get(`artefacts/${prefix}/${name}`);
  return { json: at('report.json')?.body ?? '', markdown: at('report.md') };
}

beforeAll(async () => {
  const both = await saved(ring);
  stored = both.json;
  markdown = { body: both.markdown?.body ?? '', mac: both.markdown?.metadata.mac ?? '' };
});

describe('a stored report', () => {
  it('is ours as it lies in the bucket, and is still the report', () => {
    expect(verifyReportHmac(ring, stored)).toMatchObject({
      verdict: 'ours',
      because: expect.stringContaining(reportOf().workflowId),
    });
    expect(JSON.parse(stored)).toMatchObject(JSON.parse(JSON.stringify(reportOf())));
  });

  it.each<[string, (text: string) => string, string]>([
    ['a word changed', (text) => text.replace('disproved', 'proved'), 'altered'],
    ['a field added', (text) => text.replace('{', '{"more": 1,'), 'altered'],
    [
      'a field written twice, so that people read another value',
      (text) => text.replace('{', '{"slug": "other",'),
      'altered',
    ],
    ['the code of another report', (text) => text.replace(/"value": "[0-9a-f]{4}/, '"value": "0000'), 'altered'],
    ['a code without a key', (text) => text.replace('"keyId"', '"key"'), 'altered'],
    ['its code taken away', (text) => text.replace('"mac"', '"was"'), 'cannot-be-told'],
    ['a key that is not here', (text) => text.replace('key of März', 'another'), 'cannot-be-told'],
    ['not JSON', () => '<html></html>', 'cannot-be-told'],
    ['JSON that is no report', () => '[1]', 'cannot-be-told'],
  ])('with %s is told', (_case, change, verdict) => {
    const text = change(stored);
    expect(text).not.toBe(stored);
    expect(verifyReportHmac(ring, text).verdict).toBe(verdict);
  });

  it('cannot be told without keys, and is not ours by a key of the same name', () => {
    expect(verifyReportHmac(null, stored).verdict).toBe('cannot-be-told');
    expect(verifyReportHmac(stranger, stored).verdict).toBe('altered');
  });

  it('is stored as it is where there are no keys, and then nobody can tell', async () => {
    const { json } = await saved(null);
    expect(json).toBe(JSON.stringify(reportOf(), null, 2));
    expect(verifyReportHmac(ring, json).verdict).toBe('cannot-be-told');
  });
});

describe('a Markdown report with the code that S3 keeps beside it', () => {
  it.each([
    ['as it was stored', `${prefix}/report.md`, '', 'ours'],
    ['changed', `${prefix}/report.md`, '!', 'altered'],
    ['of another place', 'reports/w/other/report.md', '', 'altered'],
  ])('%s', (_case, key, more, verdict) => {
    const body = Buffer.from(`${markdown.body}${more}`);
    expect(verifyStoredReportHmac(ring, key, markdown.mac, body).verdict).toBe(verdict);
  });
});
