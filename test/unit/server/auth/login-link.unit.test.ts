import { expect, it } from 'vitest';
import { digest } from '../../../../server/auth/tokens.ts';
import { browserOf } from '../api/browser-of.ts';

const url = '/login/link?code=secret';
const linkFor = (ms: number) => ({ codeSha256: digest('secret'), expiresAt: Date.now() + ms, token: 'admin' });

it('logs in a browser on this machine, and redirects away from the code', async () => {
  const { open } = browserOf({ loginLink: linkFor(600_000) });
  expect((await open(url)).headers.location).toBe('/');
  expect((await open('/start')).body).toContain('jo the admin');
});

it.each([
  ['a wrong code', 600_000, { url: '/login/link?code=guess' }],
  ['no code', 600_000, { url: '/login/link' }],
  ['an expired link', -1, { url }],
  ['another machine', 600_000, { url, remoteAddress: '192.0.2.1' }],
  ['another host name', 600_000, { url, headers: { host: 'rekindle.example.com' } }],
  ['a proxy', 600_000, { url, headers: { 'x-forwarded-for': '192.0.2.1' } }],
])('creates no session for %s', async (_name, ms, request) => {
  const { statusCode, headers } = await browserOf({ loginLink: linkFor(ms) }).server.inject(request);
  expect([statusCode, headers['set-cookie']]).toEqual([401, undefined]);
});

it('does not exist on an ordinary server', async () => {
  expect((await browserOf().open(url)).headers['set-cookie']).toBeUndefined();
});
