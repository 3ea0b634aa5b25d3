/** The real SDK and a credentials file, against a local server that accepts only the current keys. */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { connectReferencedResources } from '../../../../../activities/aws/references/client.ts';
import { awsS3Regions } from '../../../../../activities/aws/s3/client.ts';

const region = 'us-east-1';
const role = { roleArn: 'arn:aws:iam::111122223333:role/rekindle' };
let folder: string;
let server: Server;
let valid: Set<string>;
let sessions: number;

function logIn(key) {
  valid.add(key);
  const lines = [`aws_access_key_id=${key}`, 'aws_secret_access_key=secret', 'aws_session_token=token'];
  writeFileSync(join(folder, 'credentials'), `[default]\n${lines.join('\n')}\n`);
}

function answer(request, response) {
  const [, key, service] = /Credential=(\w+)\/\d+\/[\w-]+\/(\w+)/.exec(request.headers.authorization);
  const expired = '<Error><Code>ExpiredToken</Code></Error>';
  if (!valid.has(key)) {
    const bodies = { s3: expired, sts: `<ErrorResponse>${expired}</ErrorResponse>` };
    return response.writeHead(400).end(bodies[service] ?? '{"__type":"ExpiredTokenException"}');
  }
  if (service !== 'sts') return response.end('{}');
  sessions += 1;
  valid.add(`SESSION${sessions}`);
  const expiration = new Date(Date.now() + 3_600_000).toISOString();
  const credentials = `<AccessKeyId>SESSION${sessions}</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken><Expiration>${expiration}</Expiration>`;
  response.end(
    `<AssumeRoleResponse><AssumeRoleResult><Credentials>${credentials}</Credentials></AssumeRoleResult></AssumeRoleResponse>`,
  );
}

beforeEach(async () => {
  [folder, valid, sessions] = [mkdtempSync(join(tmpdir(), 'rekindle-credentials-')), new Set(), 0];
  server = createServer(answer).listen(0, '127.0.0.1');
  await once(server, 'listening');
  vi.stubEnv('AWS_ENDPOINT_URL', `http://127.0.0.1:${server.address().port}`);
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true');
  vi.stubEnv('AWS_SHARED_CREDENTIALS_FILE', join(folder, 'credentials'));
  vi.stubEnv('AWS_CONFIG_FILE', join(folder, 'config'));
  for (const name of ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_PROFILE']) vi.stubEnv(name, undefined);
  logIn('FIRST');
});

afterEach(() => {
  vi.unstubAllEnvs();
  server.close().closeAllConnections();
  rmSync(folder, { recursive: true });
});

function connect(assumed) {
  const s3 = awsS3Regions({ forcePathStyle: true, getRole: () => assumed }).region(region);
  const ecr = connectReferencedResources({ region, role: assumed });
  const image = { registryId: '111122223333', region, repository: 'web', version: '1' };
  return { readObject: () => s3.getText('acme', 'key'), readRules: () => ecr.isPulledThrough(image) };
}

it.each([null, role])('the first retry after a new login works, also in other clients (role: %j)', async (assumed) => {
  const { readObject, readRules } = connect(assumed);
  await Promise.all([readObject(), readRules()]);
  valid.clear();
  await expect(readObject()).rejects.toMatchObject({ code: 'unauthenticated' });
  await expect(readObject()).rejects.toMatchObject({ code: 'unauthenticated' });
  logIn('SECOND');
  expect(await readRules()).toBe(false);
  expect(await readObject()).toBe('{}');
});

it('a session that AWS accepts is reused', async () => {
  const { readObject } = connect(role);
  await Promise.all([readObject(), readObject()]);
  await readObject();
  expect(sessions).toBe(1);
});
