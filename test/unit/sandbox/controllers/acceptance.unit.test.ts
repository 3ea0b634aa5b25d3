import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { Acceptance } from '../../../../sandbox/controllers/postgres/wire.ts';
import { acceptanceOf } from '../../../../sandbox/controllers/servers/acceptance-of.ts';

// A probe that never ends keeps its pod from being restarted or deleted.
it('a server that ends between the question and its answer is absent', async () => {
  const server = createServer((socket) => socket.once('data', () => socket.end())).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const question = { text: 'PING\r\n', judge: () => Acceptance.accepting };
  expect(await acceptanceOf((server.address() as AddressInfo).port, question)).toBe(Acceptance.absent);
});
