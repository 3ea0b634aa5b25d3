import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { getGlobalDispatcher, setGlobalDispatcher } from 'undici';
import { expect, it, onTestFinished, vi } from 'vitest';
import { awsS3Regions } from '../../../../activities/aws/s3/client.ts';
import { proxyFetch } from '../../../../client/cli/proxy-fetch.ts';
import { type OutgoingProxy, readProxy } from '../../../../config/environment/proxy.ts';
import { makeAuthority } from '../../../../sandbox/cluster/certificates.ts';
import { startProxy } from '../../../worlds/connect-proxy.ts';

it.each([
  ['', 'ec2.amazonaws.com', true],
  ['', '127.0.0.2', false],
  ['', '[::1]', false],
  ['*', 'example.com', false],
  ['a, .Example.com', 'api.example.com', false],
  ['example.com', 'badexample.com', true],
  ['example.com:443', 'example.com', false],
  ['example.com:8443', 'example.com', true],
  ['10.0.0.0/8', '10.2.3.4', false],
  ['10.0.0.0/8,11.0.0.0/99', '11.2.3.4', true],
])('with NO_PROXY=%j, %s is proxied: %s', (NO_PROXY, host, proxied) => {
  expect(readProxy({ HTTPS_PROXY: 'proxy:3128', NO_PROXY })?.carries(host, 443)).toBe(proxied);
});

it('refuses a proxy of another kind without showing its password', () => {
  expect(() => readProxy({ HTTPS_PROXY: 'socks5://jo:hunter2@proxy' })).toThrow(/^HTTPS_PROXY: (?!.*hunter2)/);
});

it.each([
  ['outside.invalid', 2],
  ['127.0.0.1', 0],
])('the AWS SDK and fetch reach %s through %i tunnels', async (host, tunnels) => {
  const { key, certificate: cert } = await makeAuthority('anybody');
  const server = createServer({ key, cert }, (_request, reply) =>
    reply.setHeader('connection', 'close').end('reached'),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `https://${host}:${(server.address() as AddressInfo).port}`;
  const proxy = await startProxy();
  const dispatcher = getGlobalDispatcher();
  onTestFinished(() => {
    vi.unstubAllEnvs();
    setGlobalDispatcher(dispatcher);
    proxy.close();
    server.close();
  });
  const aws = { AWS_ENDPOINT_URL: url, AWS_ACCESS_KEY_ID: 'a', AWS_SECRET_ACCESS_KEY: 'b' };
  for (const [name, value] of Object.entries({ ...proxy.env, ...aws, NODE_TLS_REJECT_UNAUTHORIZED: '0' }))
    vi.stubEnv(name, value);
  proxyFetch(readProxy() as OutgoingProxy);
  expect(await (await fetch(url)).text()).toBe('reached');
  const s3 = awsS3Regions({ forcePathStyle: true }).region('us-east-1');
  expect(await s3.getText('bucket', 'key')).toBe('reached');
  expect(proxy.tunnels).toHaveLength(tunnels);
});
