import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { pipeline } from 'node:stream';

/** A proxy that demands a password and takes every host for this machine, so that names which nobody else resolves are reached only through it. */
export async function startProxy() {
  const tunnels: string[] = [];
  const server = createServer().on('connect', ({ url = '', headers }, client) => {
    if (headers['proxy-authorization'] !== `Basic ${btoa('jo:p@ss')}`)
      return void client.end('HTTP/1.1 407 Who\r\n\r\n');
    tunnels.push(url);
    client.write('HTTP/1.1 200 OK\r\n\r\n');
    pipeline(client, connect(Number(url.split(':')[1]), '127.0.0.1'), client, () => {});
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://jo:p%40ss@127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { tunnels, env: { https_proxy: url, no_proxy: 'internal' }, close: () => void server.close() };
}
