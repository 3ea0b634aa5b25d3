/** The real EC2 clients against a local server whose filtered lists omit everything, as during a zone outage. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { awsAutoScalingRegions } from '../../../../../activities/aws/autoscaling/client.ts';
import { awsEc2Regions } from '../../../../../activities/aws/ec2/client.ts';

const requests: URLSearchParams[] = [];
const failure = (code: string, message: string) =>
  `<Response><Errors><Error><Code>${code}</Code><Message>${message}</Message></Error></Errors></Response>`;

function answer(query: URLSearchParams): readonly [number, string] {
  const ids = [...query].flatMap(([key, value]) => (key.startsWith('InstanceId.') ? [value] : []));
  if (ids.includes('i-impaired')) return [503, failure('Unavailable', 'The zone is impaired')];
  if (ids.includes('i-gone')) return [400, failure('InvalidInstanceID.NotFound', "The ID 'i-gone' does not exist")];
  if (ids.includes('i-unnamed')) return [400, failure('InvalidInstanceID.NotFound', 'An ID does not exist')];
  const items = ids
    .filter((id) => id === 'i-hidden')
    .map((id) => `<item><instanceId>${id}</instanceId><instanceState><name>running</name></instanceState></item>`);
  const reservations = `<reservationSet><item><instancesSet>${items.join('')}</instancesSet></item></reservationSet>`;
  return [200, `<Response>${query.get('Action') === 'DescribeInstances' ? reservations : ''}</Response>`];
}

const server = createServer(async (request, response) => {
  const query = new URLSearchParams(await text(request));
  requests.push(query);
  const [status, body] = answer(query);
  response.writeHead(status, { 'content-type': 'text/xml' }).end(body);
});
const regions = awsAutoScalingRegions();
const ec2 = awsEc2Regions();

beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  vi.stubEnv('AWS_ENDPOINT_URL', `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'test');
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'test');
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true');
});

afterAll(() => {
  regions.close();
  ec2.close();
  server.close();
  vi.unstubAllEnvs();
});

it.each([
  [{ 'i-hidden': 'running', 'i-gone': 'missing', 'i-gone2': 'unknown' }],
  [{ 'i-hidden': 'running', 'i-unnamed': 'missing', 'i-omitted': 'unknown' }],
  [{ 'i-impaired': 'unknown' }],
])('an instance is missing only if EC2 says so by ID: %j', async (expected) => {
  const found = await regions.region('us-east-1').machines(Object.keys(expected));
  expect(Object.fromEntries(found.map(({ instanceId, state }) => [instanceId, state]))).toEqual(expected);
  expect(requests.filter((query) => query.get('IncludeManagedResources') !== 'true')).toEqual([]);
});

it('a volume that EC2 omits is unknown, not deleted', async () => {
  expect(await ec2.region('us-east-1').volume('vol-1')).toMatchObject({ volumeId: 'vol-1', state: 'unknown' });
});
