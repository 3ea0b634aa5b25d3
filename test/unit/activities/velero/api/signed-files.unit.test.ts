import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { httpSignedFiles } from '../../../../../activities/velero/api/client.ts';

/** What the store was asked for; `/inside` is the place that nobody may be led to. */
const asked: string[] = [];
let server: Server;
let store: string;

beforeAll(async () => {
  server = createServer((request, response) => {
    asked.push(request.url ?? '');
    if (request.url === '/moved?signature=x') response.writeHead(302, { location: '/inside' }).end();
    else if (request.url === '/gone') response.writeHead(404).end();
    else if (request.url === '/broken')
      response.writeHead(200, { 'content-length': 9 }).write('some', () => response.destroy());
    else response.end('bytes');
  });
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  store = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});

afterAll(() => new Promise((closed) => server.close(closed)));

describe('a signed address', () => {
  const { signal } = new AbortController();
  const fetched = async (url: string) => {
    const body = await httpSignedFiles().open(url, signal);
    return body === null ? null : text(body);
  };

  it('gives the bytes, or null where nothing is', async () => {
    expect(await fetched(`${store}/file`)).toBe('bytes');
    expect(await fetched(`${store}/gone`)).toBeNull();
  });

  it('whose bytes break off is no short file', async () => {
    await expect(fetched(`${store}/broken`)).rejects.toMatchObject({ code: 'unavailable' });
  });

  it('is not followed to another place, nor repeated with its signature', async () => {
    const refused = fetched(`${store}/moved?signature=x`);
    await expect(refused).rejects.toMatchObject({ code: 'unavailable' });
    await expect(refused).rejects.not.toThrow('signature');
    expect(asked).not.toContain('/inside');
  });

  it.each([
    'http://169.254.169.254/latest/meta-data',
    'http://[fe80::1]/x',
    'http://[fd00:ec2::254]/x',
    'http://2852039166/',
  ])('of an instance’s own metadata is refused: %s', async (url) => {
    await expect(fetched(url)).rejects.toMatchObject({ code: 'forbidden' });
  });
});
