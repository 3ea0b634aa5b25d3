/**
 * A TCP balancer before the API servers of a cluster, as a network load balancer with a readiness check: `balancer-main.ts [HOST:]PORT
 * CA-FILE [BACKEND-HOST:]PORT...`, by default on 127.0.0.1. New connections go to the ready backends in turn; while none is ready they are refused.
 */
import { readFileSync } from 'node:fs';
import { Agent, get } from 'node:https';
import { connect, createServer, type Socket } from 'node:net';

interface Address {
  readonly host: string;
  readonly port: number;
}

function parseAddress(text: string): Address {
  const [port, host = '127.0.0.1'] = text.split(':').reverse();
  return { host, port: Number(port) };
}

const [listenAddress = '', authorityFile = '', ...backendAddresses] = process.argv.slice(2);
const backends = backendAddresses.map((address) => ({ ...parseAddress(address), ready: false }));
const authority = readFileSync(authorityFile);
const checkMs = 500;
/** A handshake for each look would cost both ends more than the look. */
const agent = new Agent({ keepAlive: true });

function check({ host, port }: Address): Promise<boolean> {
  return new Promise((resolve) => {
    const request = get({ host, port, path: '/readyz', ca: authority, timeout: 3_000, agent }, (answer) => {
      answer.resume();
      resolve(answer.statusCode === 200);
    });
    request.on('timeout', () => request.destroy());
    request.on('error', () => resolve(false));
  });
}

async function watch(backend: (typeof backends)[number]): Promise<void> {
  for (;;) {
    const ready = await check(backend);
    if (ready !== backend.ready) {
      console.log(`${new Date().toISOString()} ${backend.host}:${backend.port} is ${ready ? 'ready' : 'not ready'}`);
      backend.ready = ready;
    }
    await new Promise((resolve) => setTimeout(resolve, checkMs));
  }
}

let turn = 0;
function forward(client: Socket): void {
  const ready = backends.filter((backend) => backend.ready);
  const chosen = ready[turn++ % Math.max(1, ready.length)];
  if (chosen === undefined) {
    client.destroy();
    return;
  }
  const server = connect(chosen.port, chosen.host);
  const end = (): void => {
    client.destroy();
    server.destroy();
  };
  for (const socket of [client, server]) {
    socket.setNoDelay(true);
    socket.on('error', end).on('close', end);
  }
  client.pipe(server);
  server.pipe(client);
}

for (const backend of backends) void watch(backend);
createServer(forward).listen(parseAddress(listenAddress));
