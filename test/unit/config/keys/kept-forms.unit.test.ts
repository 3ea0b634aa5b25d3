/** What lies in buckets was written by earlier versions, and must open and count as authentic in all later ones: the texts here never change. */
import { describe, expect, it } from 'vitest';
import { KeyRing } from '../../../../config/keys/key-ring.ts';
import { verifyReportHmac, verifyStoredReportHmac, withReportHmac } from '../../../../config/keys/report-hmac.ts';
import { seal, unsealed } from '../../../../config/keys/sealed-document.ts';
import { checkAuthenticity, signRecord } from '../../../../config/keys/signed-record.ts';

const bytes = Buffer.from('0123456789abcdef0123456789abcdef');
const ring = new KeyRing([{ id: 'k1', bytes }]);

describe('a sealed document', () => {
  const place = 'hosts/prod/cp-1';
  const first = {
    version: 1,
    keyId: 'k1',
    nonce: 'AQEBAQEBAQEBAQEB',
    tag: 'eD8nt6RJ8a73Iz8nRhhnog==',
    sealed: 'TXW7W1tGAGiFsE8QZA==',
  };
  const second = { version: 2, keyId: 'k1', sealed: 'UW3aRSrO8BuqZBii2A3b+3H6vKy6nmnoqDjmLBoQFBKwHUSU37f890g=' };

  it.each([
    [1, first],
    [2, second],
  ])('of version %i opens', (_version, document) => {
    expect(unsealed(ring, place, document).toString()).toBe('saved in 2026');
  });

  it.each<[string, unknown]>([
    ['was moved to another place', seal(ring, 'hosts/staging/cp-1', bytes)],
    ['has a tag cut short, which would be quicker to guess', { ...first, tag: first.tag.slice(0, 8) }],
    ['has a nonce of another length', { ...first, nonce: 'AQEB' }],
    ['passes a newer one off as one of version 1', { ...first, sealed: second.sealed }],
    ['is none', { keyId: 'k1' }],
  ])('is refused when it %s', (_what, document) => {
    expect(() => unsealed(ring, place, document)).toThrow(expect.objectContaining({ code: 'definitions-damaged' }));
  });
});

describe('a signed record', () => {
  const place = 'etcd/prod/a.json';
  const record = { cluster: 'prod', b: [2, 1], a: { d: 1, c: null } };
  const value = '10b235fc5672716cf9358411914d3f892e597429009d9deecd96338984120167';
  const mac = { keyId: 'k1', value };

  it('carries the same code in every version', () => {
    expect(signRecord(ring, place, record)).toEqual({ ...record, mac });
  });

  it.each<[string, object, string]>([
    ['its fields in another order', { mac, a: { c: null, d: 1 }, b: [2, 1], cluster: 'prod' }, 'authentic'],
    ['a list in another order', { ...record, b: [1, 2], mac }, 'forged'],
    ['a code cut short', { ...record, mac: { ...mac, value: value.slice(1) } }, 'forged'],
    ['no code', record, 'unsigned'],
    ['a code of nothing', { ...record, mac: null }, 'forged'],
    ['a key that is not here', { ...record, mac: { ...mac, keyId: 'k2' } }, 'unsigned'],
  ])('with %s', (_what, stored, authenticity) => {
    expect(checkAuthenticity(ring, place, stored)).toBe(authenticity);
  });
});

describe('a report', () => {
  const stored = `{
  "workflowId": "etcd-restore/prod",
  "mac": {
    "keyId": "k1",
    "value": "b2aff7ae850371ddf79a6009531f683cce65c3b14c0861e575a8a1df59150536"
  }
}`;

  it('is ours, also when an editor ended its last line', () => {
    expect(withReportHmac(ring, '{"workflowId":"etcd-restore/prod"}')).toBe(stored);
    expect(verifyReportHmac(ring, stored).verdict).toBe('ours');
    expect(verifyReportHmac(ring, `${stored}\n`).verdict).toBe('ours');
    expect(verifyReportHmac(ring, `\n${stored}`).verdict).toBe('altered');
  });

  it('is stored as it is without keys, or where it is no report', () => {
    expect(withReportHmac(null, '{"a":1}')).toBe('{"a":1}');
    expect(withReportHmac(ring, 'null')).toBe('null');
  });

  it('cannot be told by the name of a key of any length, which is quoted in short', () => {
    const { verdict, because } = verifyReportHmac(ring, stored.replace('k1', 'k'.repeat(1000)));
    expect(verdict).toBe('cannot-be-told');
    expect(because.length).toBeLessThan(200);
  });

  it('cannot be told without the code that S3 keeps beside it', () => {
    expect(verifyStoredReportHmac(ring, 'reports/a/report.md', '', bytes)).toEqual({
      verdict: 'cannot-be-told',
      because: expect.stringMatching(/key "".* k1$/),
    });
  });
});

it('a key that is missing is named in short, beside those which are here', () => {
  expect(() => ring.find('k'.repeat(1000))).toThrow(
    expect.objectContaining({ code: 'codec-key-missing', details: { missing: 'k'.repeat(80), present: ['k1'] } }),
  );
});
