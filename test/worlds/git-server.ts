/** Git repositories over HTTP on loopback, served by `git http-backend`. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { stringify } from 'yaml';

export async function serveGit(root: string) {
  const env = { PATH: process.env.PATH, GIT_PROJECT_ROOT: root, GIT_HTTP_EXPORT_ALL: '1' };
  const server = createServer(async (request, response) => {
    const [PATH_INFO, QUERY_STRING] = request.url.split('?');
    const { 'content-type': CONTENT_TYPE, 'content-encoding': HTTP_CONTENT_ENCODING } = request.headers;
    const variables = { PATH_INFO, QUERY_STRING, CONTENT_TYPE, HTTP_CONTENT_ENCODING, REQUEST_METHOD: request.method };
    const backend = spawn('git', ['http-backend'], { env: { ...env, ...variables } });
    request.pipe(backend.stdin).on('error', () => {});
    const output = await buffer(backend.stdout);
    const end = output.indexOf('\r\n\r\n');
    const lines = output.subarray(0, end).toString().split('\r\n');
    const { Status = '200', ...headers } = Object.fromEntries(lines.map((line) => line.split(': ')));
    response.writeHead(Number.parseInt(Status, 10), headers).end(output.subarray(end + 4));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    /** A repository whose branch `main` has the objects. Returns its URL. */
    create(name: string, objects: readonly object[]): string {
      const cwd = join(root, name);
      mkdirSync(cwd, { recursive: true });
      writeFileSync(join(cwd, 'objects.yaml'), objects.map((one) => stringify(one)).join('---\n'));
      const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
      for (const args of [
        ['init', '--initial-branch=main'],
        ['add', '.'],
        [...author, 'commit', '--message=Deploy'],
      ])
        execFileSync('git', args, { cwd, env, stdio: 'pipe' });
      return `http://127.0.0.1:${(server.address() as AddressInfo).port}/${name}/.git`;
    },
    close: () => server.close().closeAllConnections(),
  };
}
