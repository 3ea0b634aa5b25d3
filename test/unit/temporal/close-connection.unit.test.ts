/** Closing a connection while Temporal's frontend is up and its other services are not. An uncaught error fails this file. */
import { afterEach, expect, it, vi } from 'vitest';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { parseInventory } from '../../../config/load.ts';
import type { Settings } from '../../../config/settings.ts';
import { connectClient } from '../../../temporal/client.ts';
import { checkTemporalService } from '../../../worker/doctor/check-temporal.ts';
import {
  type HalfStartedTemporal,
  notFound,
  ok,
  type Reply,
  startHalfStartedTemporal,
  unavailable,
} from './half-started-temporal.ts';

const namespace = 'default';
const cancelled = 1;
let temporal: HalfStartedTemporal;

afterEach(() => {
  temporal.close();
  vi.restoreAllMocks();
});

async function start(reply: (method: string, call: number) => Reply): Promise<Settings> {
  temporal = await startHalfStartedTemporal(reply);
  const clusters = { prod: { kind: 'eks', context: 'prod', region: 'us-east-1', buckets: { artefacts: 'artefacts' } } };
  const text = JSON.stringify({ version: 1, temporal: { address: temporal.address }, clusters });
  return { environment: readEnvironment({}), inventory: parseInventory(text, 'rekindle.yaml'), codecKeyFile: null };
}

it('retries a call until Temporal answers it', async () => {
  const { connection, close } = await connectClient(await start((_method, call) => (call < 3 ? unavailable : ok)));
  await connection.workflowService.describeNamespace({ namespace });
  await close();
  expect(temporal.calls).toEqual(['GetSystemInfo', ...Array(3).fill('DescribeNamespace')]);
});

it('does not retry a permanent error', async () => {
  const { connection, close } = await connectClient(await start(() => notFound));
  await expect(connection.workflowService.describeNamespace({ namespace })).rejects.toMatchObject({ code: notFound });
  await close();
  expect(temporal.calls).toHaveLength(2);
});

it.each([
  ['is being retried', () => unavailable, 3],
  ['hangs', () => 'hang', 2],
  ['hangs in a retry', (_method, call) => (call < 2 ? unavailable : 'hang'), 3],
] satisfies [string, (method: string, call: number) => Reply, number][])(
  'ends a call that %s',
  async (_state, reply, calls) => {
    const { connection, close } = await connectClient(await start(reply));
    const failure = connection.workflowService.describeNamespace({ namespace }).catch((error: unknown) => error);
    await expect.poll(() => temporal.calls.length, { timeout: 4_000 }).toBeGreaterThanOrEqual(calls);
    await close();
    expect(await failure).toMatchObject({ code: expect.toBeOneOf([unavailable, cancelled]) });
  },
);

it('doctor reports a call that hangs, and closes its connection so that the process can exit', async () => {
  const settings = await start(() => 'hang');
  const limit = new AbortController();
  vi.spyOn(AbortSignal, 'timeout').mockReturnValue(limit.signal);
  const findings = checkTemporalService(settings);
  await expect.poll(() => temporal.calls).toContain('DescribeNamespace');
  limit.abort();
  expect(await findings).toMatchObject([{ check: 'Temporal', state: 'fail' }]);
  await expect.poll(() => temporal.countOpenCalls()).toBe(0);
});
