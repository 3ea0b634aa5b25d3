import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deflateSync } from 'node:zlib';
import { defaultPayloadConverter } from '@temporalio/common';
import { decode, encode } from '@temporalio/common/lib/internal-non-workflow/codec-helpers.js';
import { afterAll, expect, it } from 'vitest';
import { createCodecs } from '../../../../temporal/data-converter.ts';

const folder = mkdtempSync(join(tmpdir(), 'rekindle-compression-'));
const keyFile = join(folder, 'keys.json');
writeFileSync(keyFile, JSON.stringify({ keys: [{ id: 'k', key: randomBytes(32).toString('base64') }] }), {
  mode: 0o600,
});
afterAll(() => rmSync(folder, { recursive: true }));

const workflow = { type: 'workflow', namespace: 'default', workflowId: 'w' } as const;
const activity = { ...workflow, type: 'activity', activityId: '1', isLocal: false } as const;
const toPayload = (bytes: number) => defaultPayloadConverter.toPayload('x'.repeat(bytes));

it.each([
  ['an activity payload without keys', null, activity, 300_000],
  ['an activity payload with keys', keyFile, activity, 300_000],
  ['a workflow payload near the limit without keys', null, workflow, 2_050_000],
  ['a workflow payload near the limit with keys', keyFile, workflow, 2_050_000],
])('compresses and restores %s', async (_, keys, context, bytes) => {
  const encoded = await encode(createCodecs(keys, 'worker'), [toPayload(bytes)], context);
  expect(encoded[0]?.data?.length).toBeLessThan(bytes / 100);
  for (const reader of ['client', 'codec-server'] as const) {
    const [decoded = {}] = await decode(createCodecs(keys, reader), encoded, context);
    expect(defaultPayloadConverter.fromPayload(decoded)).toHaveLength(bytes);
  }
});

it.each([
  ['a small activity payload', activity, 200_000],
  ['a result that a program without a codec can read', workflow, 1_900_000],
])('leaves %s unchanged', async (_, context, bytes) => {
  const payload = toPayload(bytes);
  expect((await encode(createCodecs(null, 'worker'), [payload], context))[0]).toBe(payload);
});

const compressed = (data: Uint8Array) => [{ metadata: { encoding: Buffer.from('binary/zlib') }, data }];

it.each([
  ['is damaged', () => Buffer.from('not zlib')],
  ['expands to more than 64 MiB', () => deflateSync(Buffer.alloc(65 * 1024 ** 2), { level: 1 })],
])('rejects a payload that %s', async (_, createData) => {
  const decoded = decode(createCodecs(null, 'worker'), compressed(createData()), workflow);
  await expect(decoded).rejects.toMatchObject({ code: 'codec-payload-damaged' });
});

it('with keys, does not expand a payload that is not encrypted', async () => {
  const [decoded = {}] = await decode(createCodecs(keyFile, 'worker'), compressed(Buffer.from('not zlib')), workflow);
  expect(JSON.stringify(defaultPayloadConverter.fromPayload(decoded))).toContain('it is not encrypted');
});

it('compresses the state that follows a workflow’s input', async () => {
  const payloads = [toPayload(20_000), toPayload(20_000)];
  const [input, state] = await encode(createCodecs(null, 'worker'), payloads, workflow);
  expect(input).toBe(payloads[0]);
  expect(state.data.length).toBeLessThan(1_000);
});
