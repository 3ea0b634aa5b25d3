/** What each reader of Temporal's history gets of a payload that was not written for the place where it lies. */
import { randomBytes } from 'node:crypto';
import { defaultPayloadConverter, type Payload, type SerializationContext } from '@temporalio/common';
import { describe, expect, it } from 'vitest';
import { KeyRing } from '../../../../config/keys/key-ring.ts';
import {
  findAuthenticityProblem,
  unwrapAnyValue,
  unwrapCodecServerValue,
} from '../../../../contracts/unauthenticated.ts';
import { EncryptionCodec, formatBinding, type Reader } from '../../../../temporal/codec/encryption-codec.ts';

const ring = new KeyRing([{ id: 'one', bytes: randomBytes(32) }]);
const prod: SerializationContext = { type: 'workflow', namespace: 'default', workflowId: 'etcd-restore/prod' };
const staging: SerializationContext = { ...prod, workflowId: 'etcd-restore/staging' };
const plain = defaultPayloadConverter.toPayload({ cluster: 'prod' }) as Payload;

async function encrypted(context?: SerializationContext): Promise<Payload> {
  const [payload = {}] = await new EncryptionCodec(ring, 'client').encode([plain], context);
  return payload;
}
async function read(payload: Payload, reader: Reader, context?: SerializationContext): Promise<unknown> {
  const [decoded = {}] = await new EncryptionCodec(ring, reader).decode([payload], context);
  return defaultPayloadConverter.fromPayload(decoded);
}

describe('the codec server', () => {
  it('shows to a person whatever is there: plain text, and what was written for another place', async () => {
    expect(await read(plain, 'codec-server', prod)).toEqual({ cluster: 'prod' });
    expect(await read(await encrypted(staging), 'codec-server', prod)).toEqual({ cluster: 'prod' });
  });
});

describe('a worker', () => {
  it('knows what the codec server encoded for the Temporal UI from what anybody put there', async () => {
    const fromUi = await read(await encrypted(), 'worker', prod);
    expect(findAuthenticityProblem(fromUi)).toContain('not bound');
    expect(unwrapCodecServerValue(fromUi)).toEqual({ cluster: 'prod' });
    for (const payload of [plain, await encrypted(staging)]) {
      const foreign = await read(payload, 'worker', prod);
      expect(findAuthenticityProblem(foreign)).not.toBeNull();
      expect(unwrapCodecServerValue(foreign)).toBe(foreign);
    }
  });

  it('trusts what it reads without saying where it lies, as long as it is encrypted', async () => {
    expect(await read(await encrypted(staging), 'worker')).toEqual({ cluster: 'prod' });
    expect(findAuthenticityProblem(await read(plain, 'worker'))).toBe('it is not encrypted');
  });

  it.each<[string, Payload]>([
    ['bytes', { metadata: { encoding: Buffer.from('binary/plain') }, data: Buffer.from('{"cluster":"prod"}') }],
    ['broken JSON', { metadata: { encoding: Buffer.from('json/plain') }, data: Buffer.from('{"cluster":') }],
    ['nothing at all', {}],
    ['JSON without data', { metadata: { encoding: Buffer.from('json/plain') } }],
  ])('takes no value from %s that nobody encrypted', async (_what, payload) => {
    const value = await read(payload, 'worker', prod);
    expect(findAuthenticityProblem(value)).toBe('it is not encrypted');
    expect(unwrapAnyValue(value)).toBeNull();
  });

  it('is told in short for whom a payload was written, however long that name is', async () => {
    const foreign = await read(await encrypted({ ...prod, workflowId: 'x'.repeat(5_000) }), 'worker', prod);
    expect(findAuthenticityProblem(foreign)).toMatch(/^it was written for .{281}$/);
  });
});

describe('the place of a payload', () => {
  const activity = { ...prod, type: 'activity', isLocal: false } as const;
  it.each<[string, SerializationContext | undefined, string]>([
    ['a workflow', prod, '["default","etcd-restore/prod"]'],
    ['an activity', { ...activity, activityId: '7' }, '["default","etcd-restore/prod","7"]'],
    ['an activity without an id', activity, '["default","etcd-restore/prod",""]'],
    ['an activity without a workflow', { type: 'activity', namespace: 'default', isLocal: false }, '["default","",""]'],
    ['a run of a schedule', { ...prod, workflowId: 'a-2026-11-24T06:00:00Z' }, '["default","a"]'],
    [
      'a name that only holds a time',
      { ...prod, workflowId: 'a-2026-11-24T06:00:00Z-b' },
      '["default","a-2026-11-24T06:00:00Z-b"]',
    ],
    ['a name that ends with a day', { ...prod, workflowId: 'a-2026-11-24' }, '["default","a-2026-11-24"]'],
    ['nobody', undefined, ''],
  ])('of %s', (_whose, context, place) => {
    expect(formatBinding(context)).toBe(place);
  });
});
