import { once } from 'node:events';
import { Agent, createServer } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { httpExchange } from '../../../../../activities/kubernetes/client/http-exchange.ts';

/** A server that answers so many requests of a connection, and closes it at the next. */
async function closingAfter(answers: number) {
  const seen: string[] = [];
  const counts = new WeakMap<Socket, number>();
  const server = createServer(({ method = '', socket }, response) => {
    seen.push(method);
    const count = (counts.get(socket) ?? 0) + 1;
    counts.set(socket, count);
    if (count > answers) socket.destroy();
    else response.end('{}');
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const agent = new Agent({ keepAlive: true });
  onTestFinished(() => {
    agent.destroy();
    server.close();
  });
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  return { seen, send: (method: string) => httpExchange({ url, method, options: { agent }, limitMs: 30_000 }) };
}

it('a GET that meets a closed connection is answered over a new one, and says so', async () => {
  const { seen, send } = await closingAfter(1);
  await send('GET');
  expect(await send('GET')).toMatchObject({ status: 200, overNewConnection: true });
  expect(seen).toHaveLength(3);
});

it.each(['POST', 'PATCH', 'DELETE'])('a %s is not sent twice', async (method) => {
  const { seen, send } = await closingAfter(1);
  await send('GET');
  await expect(send(method)).rejects.toMatchObject({ code: 'ECONNRESET' });
  expect(seen).toEqual(['GET', method]);
});

it('a server that closes new connections is asked once', async () => {
  const { seen, send } = await closingAfter(0);
  await expect(send('GET')).rejects.toMatchObject({ code: 'ECONNRESET' });
  expect(seen).toHaveLength(1);
});
