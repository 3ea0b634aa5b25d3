import { execFileSync } from 'node:child_process';
import { createCipheriv, randomBytes } from 'node:crypto';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defaultPayloadConverter, type Payload, type SerializationContext } from '@temporalio/common';
import proto from '@temporalio/proto';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { readKeyFile } from '../../../../config/keys/key-file.ts';
import { KeyRing, type MasterKey } from '../../../../config/keys/key-ring.ts';
import { findAuthenticityProblem, unwrapAnyValue } from '../../../../contracts/unauthenticated.ts';
import { EncryptionCodec, type Reader } from '../../../../temporal/codec/encryption-codec.ts';

const key = (id: string): MasterKey => ({ id, bytes: randomBytes(32) });
const codecOf = (...keys: MasterKey[]) => new EncryptionCodec(new KeyRing(keys), 'worker');
const payloadOf = (value: unknown): Payload => defaultPayloadConverter.toPayload(value) as Payload;

async function encryptOne(codec: EncryptionCodec, value: unknown): Promise<Payload> {
  const [payload] = await codec.encode([payloadOf(value)]);
  if (payload === undefined) throw new Error('nothing came out');
  return payload;
}

describe('the payload codec', () => {
  const one = key('one');
  const two = key('two');

  it('gives back what went in, of any shape and size', async () => {
    const codec = codecOf(one);
    const values = [{ claim: 'production/data-db-0' }, '', 0, null, [], 'x'.repeat(100_000), new Uint8Array([0, 1, 2])];
    const decoded = await codec.decode(await codec.encode(values.map(payloadOf)));
    expect(decoded.map((payload) => defaultPayloadConverter.fromPayload(payload))).toEqual(values);
  });

  it('shows neither the value nor its type, only the name of the key', async () => {
    const payload = await encryptOne(codecOf(one), { password: 'hunter2' });
    const shown = Buffer.from(payload.data ?? []).toString('latin1');
    expect(shown).not.toContain('hunter2');
    expect(shown).not.toContain('json/plain');
    expect(Object.keys(payload.metadata ?? {})).toEqual(['encoding', 'encryption-key-id', 'encryption-place']);
    expect(Buffer.from(payload.metadata?.['encryption-key-id'] ?? []).toString()).toBe('one');
  });

  it('never encrypts the same value to the same bytes', async () => {
    const codec = codecOf(one);
    const [left, right] = [await encryptOne(codec, 1), await encryptOne(codec, 1)];
    expect(Buffer.from(left.data ?? [])).not.toEqual(Buffer.from(right.data ?? []));
  });

  it('encrypts with the first key and reads what older keys wrote', async () => {
    const old = await encryptOne(codecOf(one), 'before');
    const rotated = codecOf(two, one);
    const fresh = await encryptOne(rotated, 'after');
    expect(Buffer.from(fresh.metadata?.['encryption-key-id'] ?? []).toString()).toBe('two');
    const values = (await rotated.decode([old, fresh])).map((payload) => defaultPayloadConverter.fromPayload(payload));
    expect(values).toEqual(['before', 'after']);
  });

  it('names the key that is missing', async () => {
    const payload = await encryptOne(codecOf(one), 'x');
    await expect(codecOf(two).decode([payload])).rejects.toMatchObject({
      code: 'codec-key-missing',
      message: expect.stringMatching(/encrypted with the key "one".* two$/),
    });
  });

  describe('for whoever may write to Temporal and has no key', () => {
    const etcdRestore = { type: 'workflow', namespace: 'default', workflowId: 'etcd-restore/prod' } as const;
    const activity = { ...etcdRestore, type: 'activity', activityId: '7', isLocal: false } as const;
    const ring = new KeyRing([one]);
    const read = async (payload: Payload | undefined, context: SerializationContext, reader: Reader) => {
      const [decoded] = await new EncryptionCodec(ring, reader).decode(payload ? [payload] : [], context);
      return defaultPayloadConverter.fromPayload(decoded ?? {});
    };

    it.each(['worker', 'client', 'agent'] as const)('plain text is marked as such for a %s', async (reader) => {
      const value = await read(payloadOf({ cluster: 'prod' }), activity, reader);
      expect(findAuthenticityProblem(value)).toBe('it is not encrypted');
      expect(unwrapAnyValue(value)).toEqual({ cluster: 'prod' });
    });

    it.each([
      ['another workflow', { ...activity, workflowId: 'etcd-restore/staging' }],
      ['another namespace', { ...activity, namespace: 'other' }],
      ['another activity', { ...activity, activityId: '8' }],
      ['a message to the workflow', etcdRestore],
    ])('what was encrypted for %s is marked where it is put', async (_what, context) => {
      const [payload] = await codecOf(one).encode([payloadOf({ planHash: 'h' })], context);
      expect(findAuthenticityProblem(await read(payload, context, 'agent'))).toBeNull();
      expect(findAuthenticityProblem(await read(payload, activity, 'agent'))).toContain('it was written for');
    });

    it('the name of the place cannot be changed', async () => {
      const codec = codecOf(one);
      const [payload] = await codec.encode([payloadOf(1)], etcdRestore);
      const [other] = await codec.encode([payloadOf(1)], activity);
      const moved = { ...payload, metadata: { ...other?.metadata } };
      await expect(codec.decode([moved], activity)).rejects.toMatchObject({ code: 'codec-payload-damaged' });
    });

    it('nothing of today passes for a payload of before there were places', async () => {
      const [payload] = await codecOf(one).encode([payloadOf(1)], etcdRestore);
      const { 'encryption-place': _place, ...metadata } = payload?.metadata ?? {};
      const stripped = { ...payload, metadata };
      await expect(codecOf(one).decode([stripped])).rejects.toMatchObject({ code: 'codec-payload-damaged' });
    });

    it('payloads of before there were places are read in histories, and command no agent', async () => {
      const cipher = createCipheriv('aes-256-gcm', one.bytes, Buffer.alloc(12)).setAAD(Buffer.from('one'));
      const plain = proto.temporal.api.common.v1.Payload.encode(payloadOf('before')).finish();
      const data = Buffer.concat([Buffer.alloc(12), cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
      const metadata = { encoding: Buffer.from('binary/encrypted'), 'encryption-key-id': Buffer.from('one') };
      expect(await read({ metadata, data }, activity, 'worker')).toBe('before');
      expect(findAuthenticityProblem(await read({ metadata, data }, activity, 'agent'))).toBe(
        'it is not bound to a workflow',
      );
    });
  });

  it('takes the runs of a schedule for one workflow: Temporal adds the time to their id after the input was encrypted', async () => {
    const codec = codecOf(one);
    const scheduled = { type: 'workflow', namespace: 'default', workflowId: 'etcd-backup/prod' } as const;
    const started = { ...scheduled, workflowId: 'etcd-backup/prod-2026-11-24T06:00:00Z' };
    const [decoded] = await codec.decode(await codec.encode([payloadOf('input')], scheduled), started);
    expect(defaultPayloadConverter.fromPayload(decoded ?? {})).toBe('input');
  });

  it.each([
    ['a changed byte of the text', (data: Uint8Array) => flip(data, 20)],
    ['a changed nonce', (data: Uint8Array) => flip(data, 0)],
    ['a changed tag', (data: Uint8Array) => flip(data, data.length - 1)],
    ['a cut end', (data: Uint8Array) => data.subarray(0, -1)],
    ['a tag cut short', (data: Uint8Array) => data.subarray(0, 16)],
    ['no data', () => new Uint8Array()],
  ])('refuses %s', async (_what, damage) => {
    const codec = codecOf(one);
    const payload = await encryptOne(codec, { value: 'of some length' });
    const damaged = { ...payload, data: damage(Buffer.from(payload.data ?? [])) };
    await expect(codec.decode([damaged])).rejects.toMatchObject({ code: 'codec-payload-damaged' });
  });

  it('refuses a payload that was relabelled with another key, even one of the same bytes', async () => {
    const twin = { id: 'twin', bytes: one.bytes };
    const payload = await encryptOne(codecOf(one), 'x');
    const relabelled = { ...payload, metadata: { ...payload.metadata, 'encryption-key-id': Buffer.from('twin') } };
    await expect(codecOf(one, twin).decode([relabelled])).rejects.toMatchObject({ code: 'codec-payload-damaged' });
  });
});

function flip(data: Uint8Array, index: number): Uint8Array {
  const changed = Uint8Array.from(data);
  changed[index] = (changed[index] ?? 0) ^ 1;
  return changed;
}

describe('the key file', () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rekindle-keys-'));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  const secret = randomBytes(32).toString('base64');
  const write = (content: unknown, mode = 0o600) => {
    const file = join(folder, 'keys.json');
    writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content));
    chmodSync(file, mode);
    return file;
  };

  it('keeps the order of its keys: the first is the current one', () => {
    const ring = readKeyFile(
      write({
        keys: [
          { id: 'b', key: secret },
          { id: 'a', key: secret },
        ],
      }),
    );
    expect(ring.ids).toEqual(['b', 'a']);
    expect(ring.current.id).toBe('b');
  });

  it.each([0o666, 0o620, 0o602, 0o660])('is refused when others can modify it (mode %o)', (mode) => {
    expect(() => readKeyFile(write({ keys: [{ id: 'a', key: secret }] }, mode))).toThrow(/mode is 0\d+.*chmod 600/);
  });

  it.each([
    ['no keys', { keys: [] }, /keys: expected at least one key/],
    [
      'two keys of one name',
      {
        keys: [
          { id: 'a', key: secret },
          { id: 'a', key: secret },
        ],
      },
      /a different id for each key/,
    ],
    ['a short key', { keys: [{ id: 'a', key: 'c2hvcnQ=' }] }, /the key "a" has 5 bytes, expected 32/],
    [
      'a key of four different bytes',
      { keys: [{ id: 'a', key: Buffer.alloc(32, 'abcd').toString('base64') }] },
      /is not random/,
    ],
    ['a key of nothing but zeros', { keys: [{ id: 'a', key: Buffer.alloc(32).toString('base64') }] }, /is not random/],
    ['a key that is not base64', { keys: [{ id: 'a', key: '!!' }] }, /keys\[0\].key: expected base64/],
    ['something that is not JSON', 'keys', /it is not JSON/],
  ])('is refused with %s', (_what, content, message) => {
    expect(() => readKeyFile(write(content))).toThrow(message);
    const details = { file: join(folder, 'keys.json') };
    expect(() => readKeyFile(write(content))).toThrow(
      expect.objectContaining({ code: 'codec-keys-unusable', details }),
    );
  });

  it('is refused where anybody could put another file in its place', () => {
    const open = join(folder, 'open');
    mkdirSync(open);
    chmodSync(open, 0o777);
    const file = join(open, 'keys.json');
    writeFileSync(file, JSON.stringify({ keys: [{ id: 'a', key: secret }] }), { mode: 0o600 });
    expect(() => readKeyFile(file)).toThrow(/can replace it.* mode of .*open is 0777/);
    chmodSync(open, 0o1777);
    expect(readKeyFile(file).ids).toEqual(['a']);
  });

  it('is refused when it is no file, without waiting for what it might say', () => {
    expect(() => readKeyFile(folder)).toThrow('not a regular file');
    const pipe = join(folder, 'pipe');
    execFileSync('mkfifo', ['-m', '600', pipe]);
    expect(() => readKeyFile(pipe)).toThrow('not a regular file');
  });

  it('never shows a part of a key in an error', () => {
    const file = write(`{"keys":[{"id":"a","key":"${secret}"`);
    expect(messageOf(() => readKeyFile(file))).not.toContain(secret.slice(0, 8));
    expect(() => readKeyFile(join(folder, 'none.json'))).toThrow(/cannot be read \(ENOENT\)/);
  });
});

function messageOf(call: () => unknown): string {
  try {
    call();
  } catch (error) {
    return String(error);
  }
  throw new Error('nothing was thrown');
}
