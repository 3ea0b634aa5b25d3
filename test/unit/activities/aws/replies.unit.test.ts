/** The real clients and SDK, against a local server that answers in the shapes of AWS's API reference. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, it, onTestFinished, vi } from 'vitest';
import { awsEc2Regions } from '../../../../activities/aws/ec2/client.ts';
import { connectReferencedResources } from '../../../../activities/aws/references/client.ts';
import { awsS3Regions } from '../../../../activities/aws/s3/client.ts';

const region = 'us-east-1';

async function serve(answer) {
  const handler = vi.fn((_request, response) => answer(response));
  const server = createServer(handler).listen(0, '127.0.0.1');
  await once(server, 'listening');
  vi.stubEnv('AWS_ENDPOINT_URL', `http://127.0.0.1:${server.address().port}`);
  for (const name of ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY']) vi.stubEnv(name, 'test');
  onTestFinished(() => {
    vi.unstubAllEnvs();
    server.close().closeAllConnections();
  });
  return handler;
}

it.each([
  ['CopySnapshot', (ec2) => ec2.fetchSnapshot({ kind: 'copy', snapshotId: 'snap-1', fromRegion: region }, {}, false)],
  ['CreateSnapshot', (ec2) => ec2.createSnapshot('vol-1', {})],
])('%s is not sent again after a lost reply', async (_action, call) => {
  const handler = await serve((response) => response.destroy());
  await expect(call(awsEc2Regions().region(region))).rejects.toMatchObject({ code: 'reply-lost' });
  expect(handler).toHaveBeenCalledOnce();
});

it('an archived object is not a missing permission', async () => {
  await serve((response) => response.writeHead(403).end('<Error><Code>InvalidObjectState</Code></Error>'));
  const s3 = awsS3Regions({ forcePathStyle: true }).region(region);
  await expect(s3.getText('acme', 'key')).rejects.toMatchObject({ code: 'object-archived' });
});

it.each([
  ['docker-hub', true],
  ['docker', false],
  ['ROOT', true],
])('a cache rule for %s covers docker-hub/library/nginx: %s', async (ecrRepositoryPrefix, isCovered) => {
  await serve((response) => response.end(JSON.stringify({ pullThroughCacheRules: [{ ecrRepositoryPrefix }] })));
  const image = { registryId: '111122223333', region, repository: 'docker-hub/library/nginx', version: '1' };
  expect(await connectReferencedResources({ region, role: null }).isPulledThrough(image)).toBe(isCovered);
});

it('a download that is destroyed unread closes its connection', async () => {
  const closed = vi.fn();
  await serve((response) =>
    response.on('close', closed).writeHead(200, { 'x-amz-checksum-sha256': 'AAAA' }).write('a'),
  );
  const { body } = await awsS3Regions({ forcePathStyle: true }).region(region).download('acme', 'key');
  body.destroy();
  await vi.waitFor(() => expect(closed).toHaveBeenCalled(), 10_000);
});

it('a download that is aborted before its first read fails that read, and not the process', async () => {
  const [closed, abort] = [vi.fn(), new AbortController()];
  await serve((response) =>
    response.on('close', closed).writeHead(200, { 'x-amz-checksum-sha256': 'AAAA' }).write('a'),
  );
  const { body } = await awsS3Regions({ forcePathStyle: true }).region(region).download('acme', 'key', abort.signal);
  abort.abort();
  await vi.waitFor(() => expect(closed).toHaveBeenCalled(), 10_000);
  await expect(body.toArray()).rejects.toThrow();
});
