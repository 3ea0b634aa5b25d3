import { generateKeyPairSync, randomBytes } from 'node:crypto';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { KeyRing } from '../../../../config/keys/key-ring.ts';
import { verifyReportHmac, withReportHmac } from '../../../../config/keys/report-hmac.ts';
import { readSigningKey, verifyReportSignature, withSignature } from '../../../../config/keys/report-signature.ts';
import { reportOf } from '../../client/reports/html/report-of.ts';

const { privateKey, publicKey } = generateKeyPairSync('ed25519');
const pem = publicKey.export({ type: 'spki', format: 'pem' }).toString();
const stranger = generateKeyPairSync('ed25519').publicKey.export({ type: 'spki', format: 'pem' }).toString();
const ring = new KeyRing([{ id: 'k', bytes: randomBytes(32) }]);
const json = JSON.stringify(reportOf());
const stored = withReportHmac(ring, withSignature(privateKey, json));
const folder = mkdtempSync(join(tmpdir(), 'rekindle-signing-'));
afterAll(() => rmSync(folder, { recursive: true }));

describe('a signed report', () => {
  it('is ours by the public key alone, and by the codec keys', () => {
    expect(verifyReportSignature(pem, stored).verdict).toBe('ours');
    expect(verifyReportHmac(ring, stored).verdict).toBe('ours');
  });

  it.each([
    ['a changed value', stored.replace('"dryRun": false', '"dryRun": true'), pem, 'altered'],
    ['a field named twice', stored.replace('{', '{ "slug": "other",'), pem, 'altered'],
    ['no signature', withReportHmac(ring, json), pem, 'cannot-be-told'],
    ['another key', stored, stranger, 'cannot-be-told'],
    ['no key', stored, 'no key', 'cannot-be-told'],
    ['no report', '[]', pem, 'cannot-be-told'],
  ])('with %s is judged', (_what, text, key, verdict) => {
    expect(text === stored && key === pem).toBe(false);
    expect(verifyReportSignature(key, text).verdict).toBe(verdict);
  });
});

describe('the key that signs', () => {
  const write = (name: string, content: string, mode: number) => {
    const file = join(folder, name);
    writeFileSync(file, content, { mode });
    return file;
  };
  const own = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();

  it('is read from a file that is ours alone', () => {
    expect(readSigningKey(write('own.pem', own, 0o600)).asymmetricKeyType).toBe('ed25519');
  });

  it('is refused where others can modify it, or where it is another kind of key, without a word of it', () => {
    const open = write('open.pem', own, 0o600);
    chmodSync(open, 0o666);
    expect(() => readSigningKey(open)).toThrow(/mode/);
    expect(() => readSigningKey(write('other.pem', 'SECRET', 0o600))).toThrow(/no Ed25519 key/);
    expect(() => readSigningKey(write('other.pem', 'SECRET', 0o600))).not.toThrow(/SECRET/);
  });
});
