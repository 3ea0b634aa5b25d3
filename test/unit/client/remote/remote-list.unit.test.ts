import { expect, it } from 'vitest';
import { RemoteRecoveries } from '../../../../client/remote/remote-recoveries.ts';
import type { ServerClient } from '../../../../client/remote/server-client.ts';

const recovery = { workflowId: 'w', startedAt: '2026-11-05T03:04:00.000Z', closedAt: null };

/** Lists through a server that gives the answer for each request number, and fails the test if it is asked without end. */
async function listFrom(answer: (request: number) => unknown) {
  let requests = 0;
  const json = async () => {
    requests += 1;
    if (requests > 20) throw new Error('too many requests');
    return answer(requests);
  };
  const found = await new RemoteRecoveries({ json } as unknown as ServerClient).list({ limit: 5 });
  return { found: found.length, requests };
}

it.each<[string, (request: number) => unknown, number, number]>([
  ['has no paging field', () => ({ recoveries: [] }), 0, 1],
  ['has a recovery and no paging field', () => ({ recoveries: [recovery] }), 1, 1],
  ['is empty and names a next page', (request) => ({ recoveries: [], next: `${request}` }), 0, 1],
  ['names its own page as the next', () => ({ recoveries: [recovery], next: '0' }), 1, 1],
  ['always names a next page', (request) => ({ recoveries: [recovery], next: `${request}` }), 5, 5],
])('a list ends when the answer %s', async (_what, answer, found, requests) => {
  expect(await listFrom(answer)).toEqual({ found, requests });
});

it.each([{}, [], { recoveries: [{}] }, { recoveries: [], next: 3 }])('%j is refused as a list', async (answer) => {
  await expect(listFrom(() => answer)).rejects.toThrow('not a list of recoveries');
});
