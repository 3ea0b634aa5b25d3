/** `rekindle host-files`, through the real S3 client, against a bucket on a loopback server. There is no inventory, Temporal or cluster. */
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { saveHostFiles } from '../../../../../activities/etcd/agent/data/saved-files.ts';
import { hostFilesCommand } from '../../../../../client/cli/commands/host-files.ts';
import { KeyRing } from '../../../../../config/keys/key-ring.ts';
import { isAllowed, type PolicyRequest } from '../../../../../sandbox/aws/front/policy.ts';
import { FakeS3Region } from '../../../../adapters/fake-s3.ts';
import { type HostFolder, hostFolder } from '../../../../worlds/etcd/host-folder.ts';
// Written by the agents of commits cbbc735e (`encryptedV1`, `unencrypted`) and 8235c086 (`encryptedV2`), with `testKey`.
import earlier from './host-file-archives.json' with { type: 'json' };

const testKey = { id: 'test', bytes: createHash('sha256').update('test').digest() };
const key = 'hosts/prod/prod-1/r1.json';
const uri = `s3://artefacts/${key}`;
const { Statement: policy } = JSON.parse(
  readFileSync(new URL('../../../../../deploy/iam/host-files-reader.json', import.meta.url), 'utf8')
    .replaceAll('ARTEFACT_BUCKET', 'artefacts')
    .replaceAll('CLUSTER', 'prod'),
);
let here: HostFolder;
let server: Server;
let objects: Map<string, string>;

/** Answers ListObjectsV2 and GetObject, and denies what the shipped policy does not allow. */
function answer(url: URL): readonly [number, string] {
  const prefix = url.searchParams.get('prefix');
  const context = { 'aws:ResourceAccount': 'ACCOUNT', ...(prefix !== null && { 's3:prefix': prefix }) };
  const resource = `arn:aws:s3:::${url.pathname.slice(1).replace(/\/$/, '')}`;
  const request: PolicyRequest = { action: prefix === null ? 's3:GetObject' : 's3:ListBucket', resource, context };
  if (!isAllowed(policy, request)) return [403, '<Error><Code>AccessDenied</Code></Error>'];
  if (prefix === null) {
    const body = objects.get(url.pathname.replace('/artefacts/', ''));
    return body === undefined ? [404, '<Error><Code>NoSuchKey</Code></Error>'] : [200, body];
  }
  const contents = [...objects.keys()]
    .filter((name) => name.startsWith(prefix))
    .map(
      (name, index) =>
        `<Contents><Key>${name}</Key><Size>9</Size><LastModified>2026-01-0${index + 1}T00:00:00Z</LastModified></Contents>`,
    );
  return [200, `<ListBucketResult>${contents.join('')}</ListBucketResult>`];
}

function writeKeyFile({ id, bytes }: typeof testKey): void {
  here.write('keys.json', JSON.stringify({ keys: [{ id, key: bytes.toString('base64') }] }));
}

beforeEach(async () => {
  here = hostFolder();
  objects = new Map([[key, JSON.stringify(earlier.encryptedV2)]]);
  server = createServer((request, response) => {
    const [status, body] = answer(new URL(request.url ?? '', 'http://127.0.0.1'));
    response.writeHead(status, { 'content-length': Buffer.byteLength(body) }).end(body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  writeKeyFile(testKey);
  const variables = {
    REKINDLE_CONFIG: here.at('rekindle.yaml'),
    REKINDLE_CODEC_KEYS: here.at('keys.json'),
    AWS_ENDPOINT_URL_S3: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    AWS_ACCESS_KEY_ID: 'test',
    AWS_SECRET_ACCESS_KEY: 'test',
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_CONFIG_FILE: here.at('aws-config'),
    AWS_SHARED_CREDENTIALS_FILE: here.at('aws-credentials'),
    AWS_REGION: 'us-east-1',
    AWS_DEFAULT_REGION: undefined,
    AWS_PROFILE: undefined,
  };
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
});
afterEach(() => {
  vi.unstubAllEnvs();
  server.close();
  here.remove();
});

/** Runs the command and returns its standard output. */
async function run(...args: string[]): Promise<string> {
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  try {
    await hostFilesCommand().parseAsync(args, { from: 'user' });
    return write.mock.calls.map(([text]) => text).join('');
  } finally {
    write.mockRestore();
  }
}

const extract = (...options: string[]): Promise<string> => run('extract', uri, '--to', here.at('out'), ...options);
const listExtracted = (): string[] => readdirSync(here.at('out'), { recursive: true, encoding: 'utf8' });
const packText = (text: string | Buffer): string =>
  JSON.stringify({ version: 1, packed: gzipSync(text).toString('base64') });
const packFiles = (paths: readonly string[], host = 'prod-1'): string =>
  packText(
    JSON.stringify({ version: 1, host, files: paths.map((path, index) => ({ path, content: btoa(`${index}`) })) }),
  );

describe('list', () => {
  it('shows the archives newest first without keys, and ignores other objects', async () => {
    vi.stubEnv('REKINDLE_CODEC_KEYS', undefined);
    objects.set('hosts/prod/prod-2/r2.json', '').set('hosts/prod/notes.txt', '');
    const args = ['list', '--bucket', 'artefacts', '-c', 'prod'];
    expect(JSON.parse(await run(...args, '-o', 'json')).archives).toMatchObject([
      { host: 'prod-2', recoveryId: 'r2', savedAt: '2026-01-02T00:00:00.000Z' },
      { uri, cluster: 'prod', host: 'prod-1' },
    ]);
    expect(await run(...args)).toContain(`2026-01-01 00:00  prod     prod-1  ${uri}`);
  });

  it('takes the bucket, the region and the keys from an inventory', async () => {
    for (const name of ['AWS_REGION', 'REKINDLE_CODEC_KEYS']) vi.stubEnv(name, undefined);
    const prod = {
      kind: 'self-managed',
      context: 'prod',
      region: 'us-east-1',
      buckets: { artefacts: 'artefacts' },
      controlPlane: { hosts: [{ name: 'prod-1' }] },
    };
    here.write(
      'rekindle.yaml',
      JSON.stringify({ version: 1, codec: { keyFile: here.at('keys.json') }, clusters: { prod } }),
    );
    expect(await run('list')).toContain(uri);
    expect(await run('show', uri)).toContain('pki/ca.key');
  });

  it('names the missing option or permission', async () => {
    await expect(run('list')).rejects.toThrow('--bucket is required');
    await expect(run('list', '--bucket', 'artefacts')).rejects.toMatchObject({
      code: 'forbidden',
      next: expect.stringContaining('host-files-reader.json'),
    });
    vi.stubEnv('AWS_REGION', undefined);
    await expect(run('show', uri)).rejects.toMatchObject({ next: expect.stringContaining('--region') });
    expect(await run('show', uri, '--region', 'us-east-1')).toContain('pki/ca.key');
  });
});

describe('extract', () => {
  it('writes what the agent saved, with private modes, and prints no content', async () => {
    const binary = Buffer.from([0, 255, 128, 10]);
    here.write('pki/etcd/ca.key', binary);
    here.write('manifests/etcd.yaml', 'manifest', 0o644);
    const store = new FakeS3Region();
    const saved = await saveHostFiles(here.host, store, new KeyRing([testKey]), {
      recoveryId: 'r1',
      workflowId: 'w',
      region: 'us-east-1',
      bucket: 'artefacts',
    });
    objects.set(key, (await store.getText('artefacts', key)) ?? '');
    const result = JSON.parse(await extract('-o', 'json'));
    expect(result).toMatchObject({ uri: saved.uri, sha256: saved.sha256, keyId: 'test', directory: here.at('out') });
    expect(result.files).toContainEqual({ path: here.at('pki/etcd/ca.key'), bytes: 4, sha256: expect.any(String) });
    expect(readFileSync(here.at('out', here.at('pki/etcd/ca.key')))).toEqual(binary);
    for (const path of ['', ...listExtracted()]) {
      const stats = statSync(here.at('out', path));
      expect(stats.mode & 0o777).toBe(stats.isFile() ? 0o600 : 0o700);
    }
  });

  it.each(['encryptedV1', 'encryptedV2'] as const)('opens an earlier archive: %s', async (format) => {
    objects.set(key, JSON.stringify(earlier[format]));
    mkdirSync(here.at('out'));
    expect(await extract()).toContain('Extracted 3 files of prod-1');
    expect(here.read(`out/${listExtracted().find((path) => path.endsWith('pki/ca.key'))}`)).toBe('private key');
  });

  it('opens an unencrypted archive only on request', async () => {
    objects.set(key, JSON.stringify(earlier.unencrypted));
    await expect(extract()).rejects.toThrow('--allow-unencrypted');
    expect(await extract('--allow-unencrypted')).toContain('Extracted 2 files');
  });

  it('refuses a directory that is not empty, and follows no link in it', async () => {
    objects.set(key, packFiles(['/etc/file']));
    mkdirSync(here.at('out'));
    symlinkSync(here.at('scratch'), here.at('out/etc'));
    await expect(extract('--allow-unencrypted')).rejects.toThrow('not empty');
    expect(readdirSync(here.at('scratch'))).toEqual([]);
  });

  it('removes what it wrote after a failure', async () => {
    objects.set(key, packFiles(['/etc/file', '/etc/file/below']));
    await expect(extract('--allow-unencrypted')).rejects.toThrow('cannot extract into');
    expect(here.has('out')).toBe(false);
  });

  it.each([
    ['a parent segment', () => packFiles(['/ok', '/../escaped']), 'unsafe path'],
    ['a relative path', () => packFiles(['escaped']), 'unsafe path'],
    ['the root as a file', () => packFiles(['/']), 'unsafe path'],
    ['a control character in a path', () => packFiles(['/a\u001b']), 'unsafe path'],
    ['two versions of a file', () => packFiles(['/a', '/a']), 'two versions'],
    ['the files of another host', () => packFiles(['/a'], 'prod-2'), 'host "prod-2"'],
    ['too many files', () => packFiles(Array.from({ length: 10_001 }, (_, index) => `/${index}`)), 'at most 10000'],
    ['too much data', () => packText(Buffer.alloc(65 * 2 ** 20)), 'more than 64 MiB'],
    ['truncated JSON', () => JSON.stringify(earlier.encryptedV2).slice(0, 50), 'not an archive'],
    ['no gzip data', () => '{"version":1,"packed":"AAAA"}', 'decompression failed'],
    [
      'modified ciphertext',
      () => JSON.stringify({ ...earlier.encryptedV2, sealed: earlier.encryptedV2.sealed.slice(4) }),
      'decryption failed',
    ],
  ])('rejects an archive with %s, and writes nothing', async (_fault, create, message) => {
    objects.set(key, create());
    await expect(extract('--allow-unencrypted')).rejects.toMatchObject({
      code: 'host-files-unreadable',
      message: expect.stringContaining(message),
    });
    expect(here.has('out')).toBe(false);
  });

  it('distinguishes a wrong key from a missing key', async () => {
    writeKeyFile({ id: 'test', bytes: randomBytes(32) });
    await expect(extract()).rejects.toThrow('decryption failed');
    writeKeyFile({ ...testKey, id: 'other' });
    await expect(extract()).rejects.toThrow('codec key "test", but the key file holds only other');
    vi.stubEnv('REKINDLE_CODEC_KEYS', undefined);
    await expect(extract()).rejects.toMatchObject({
      code: 'codec-key-missing',
      next: expect.stringContaining('REKINDLE_CODEC_KEYS'),
    });
  });

  it('names a URI that is malformed or does not exist', async () => {
    await expect(run('show', 's3://artefacts/reports/a.json')).rejects.toThrow('expected s3://BUCKET/hosts/');
    objects.clear();
    await expect(extract()).rejects.toMatchObject({ code: 'not-found' });
  });
});
