/** What is made with the codec keys: it opens, and counts as ours, only for what it was made for. */
import { createCipheriv, randomBytes } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { decryptFor, encryptFor, KeyRing, macFor, openGcm, sameMac } from '../../../../config/keys/key-ring.ts';
import { seal, unsealed } from '../../../../config/keys/sealed-document.ts';
import { checkAuthenticity, signRecord } from '../../../../config/keys/signed-record.ts';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import { canonicalJson } from '../../../../lib/canonical-json.ts';

const keyOf = (id: string, byte: number) => ({ id, bytes: new Uint8Array(32).fill(byte) });
const older = keyOf('older', 1);
const newer = keyOf('newer', 2);
const ring = new KeyRing([newer, older]);
const plain = Buffer.from('a secret');

function codeOf(run: () => unknown): string {
  try {
    run();
  } catch (error) {
    if (error instanceof RekindleError) return error.code;
    throw error;
  }
  return 'nothing';
}

describe('what is encrypted for a purpose', () => {
  const data = encryptFor(newer, 'sealed-document', 'here', plain);

  it('opens for that purpose, at that place, with that key', () => {
    expect(decryptFor(newer, 'sealed-document', 'here', data)).toEqual(plain);
    expect(data).toHaveLength(12 + plain.length + 16);
    expect(decryptFor(newer, 'record', '', encryptFor(newer, 'record', '', Buffer.alloc(0)))).toHaveLength(0);
  });

  it.each([
    ['another key', () => decryptFor(older, 'sealed-document', 'here', data)],
    ['another purpose', () => decryptFor(newer, 'record', 'here', data)],
    ['another place', () => decryptFor(newer, 'sealed-document', 'there', data)],
    ['a key of another name', () => decryptFor({ ...newer, id: 'other' }, 'sealed-document', 'here', data)],
    ['a byte less', () => decryptFor(newer, 'sealed-document', 'here', data.subarray(0, -1))],
    ['no bytes', () => openGcm(newer.bytes, new Uint8Array(), new Uint8Array(27))],
  ])('does not open with %s', (_what, open) => {
    expect(open).toThrow();
  });

  it('has a code of its own for each purpose, place and text', () => {
    const codes = [
      macFor(newer, 'record', 'a', 'text'),
      macFor(newer, 'digest', 'a', 'text'),
      macFor(newer, 'record', 'b', 'text'),
      macFor(newer, 'record', 'a', 'texts'),
      macFor(older, 'record', 'a', 'text'),
    ];
    expect(new Set(codes).size).toBe(codes.length);
    expect(codes[0]).toMatch(/^[0-9a-f]{64}$/);
    expect(sameMac(codes[0] ?? '', macFor(newer, 'record', 'a', 'text'))).toBe(true);
    expect(sameMac(codes[0] ?? '', codes[1] ?? '')).toBe(false);
    expect(sameMac('abc', 'ab')).toBe(false);
  });
});

describe('a sealed document', () => {
  it('opens with the key that it names, also when that is no more the current one', () => {
    const document = seal(new KeyRing([older]), 'hosts/prod/cp-1', plain);
    expect(document.keyId).toBe('older');
    expect(unsealed(ring, 'hosts/prod/cp-1', document)).toEqual(plain);
    expect(seal(ring, 'x', plain).keyId).toBe('newer');
  });

  it('that was moved, changed, or is none, is damaged; without its key, the key is named', () => {
    const document = seal(ring, 'here', plain);
    expect(codeOf(() => unsealed(ring, 'there', document))).toBe('definitions-damaged');
    expect(codeOf(() => unsealed(ring, 'here', { ...document, more: 1 }))).toBe('definitions-damaged');
    expect(codeOf(() => unsealed(ring, 'here', null))).toBe('definitions-damaged');
    expect(codeOf(() => unsealed(new KeyRing([older]), 'here', document))).toBe('codec-key-missing');
  });

  /** As they were written before purposes had keys of their own. */
  function firstForm(key: Uint8Array, nonceLength = 12) {
    const nonce = randomBytes(nonceLength);
    const cipher = createCipheriv('aes-256-gcm', key, nonce);
    const sealed = Buffer.concat([cipher.update(plain), cipher.final()]).toString('base64');
    const [nonceText, tag] = [nonce, cipher.getAuthTag()].map((part) => part.toString('base64'));
    return { version: 1, keyId: 'older', nonce: nonceText, tag, sealed };
  }

  it('of the first version opens as long as its key is there', () => {
    expect(unsealed(ring, 'anywhere', firstForm(older.bytes))).toEqual(plain);
    expect(codeOf(() => unsealed(ring, 'anywhere', firstForm(newer.bytes)))).toBe('definitions-damaged');
  });

  it('of the first version with parts of another length is not of our making', () => {
    // Cut otherwise, the same bytes would open: nonce, content and tag are put together again.
    const { nonce = '', sealed, ...rest } = firstForm(older.bytes);
    const bytes = [nonce, sealed].map((part) => Buffer.from(part, 'base64'));
    const together = Buffer.concat(bytes);
    const shifted = {
      ...rest,
      nonce: together.subarray(0, 11).toString('base64'),
      sealed: together.subarray(11).toString('base64'),
    };
    expect(codeOf(() => unsealed(ring, 'anywhere', shifted))).toBe('definitions-damaged');
  });
});

describe('a record in a bucket', () => {
  const record = { cluster: 'prod', members: [{ b: 1, a: 2 }] };

  it('is authentic where it was written, whatever the order of its fields', () => {
    const { mac, members, cluster } = signRecord(ring, 'here', record);
    expect(checkAuthenticity(ring, 'here', { mac, members, cluster })).toBe('authentic');
    expect(canonicalJson({ b: [{ d: 1, c: null }], a: undefined })).toBe('{"b":[{"c":null,"d":1}]}');
  });

  it.each([
    ['elsewhere', 'there', {}],
    ['with another value', 'here', { cluster: 'dr' }],
    ['with a field more', 'here', { more: 1 }],
    ['with a code that is none', 'here', { mac: null }],
    ['with half a code', 'here', { mac: { keyId: 'newer' } }],
    ['with a code of no key', 'here', { mac: { value: 'abc' } }],
  ])('is forged %s', (_what, place, change) => {
    expect(checkAuthenticity(ring, place, { ...signRecord(ring, 'here', record), ...change })).toBe('forged');
  });

  it('is unsigned without a code, without keys, and with the code of a key that is not here', () => {
    const signed = signRecord(ring, 'here', record);
    expect(signRecord(null, 'here', record)).toBe(record);
    expect(checkAuthenticity(ring, 'here', record)).toBe('unsigned');
    expect(checkAuthenticity(null, 'here', signed)).toBe('unsigned');
    expect(checkAuthenticity(new KeyRing([older]), 'here', signed)).toBe('unsigned');
  });
});
