/** What a process of Rekindle starts with: its inventory, and the environment that has the last word. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { bucketOwners } from '../../../config/aws-access.ts';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { readServerEnvironment } from '../../../config/environment/server-environment.ts';
import { loadSettings } from '../../../config/settings.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rekindle-settings-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const prod = 'kind: eks, context: c, region: us-east-1';

/** The settings by an inventory with these fields beside its cluster. */
function settings(fields: string, variables: NodeJS.ProcessEnv = {}, cluster = 'buckets: {artefacts: aaa}') {
  const file = join(folder, 'rekindle.yaml');
  writeFileSync(file, `{version: 1, ${fields} clusters: {prod: {${prod}, ${cluster}}}}`);
  return loadSettings(readEnvironment({ REKINDLE_CONFIG: file, ...variables }));
}

describe('the settings', () => {
  const written = 'temporal: {address: "temporal:7233", namespace: dr}, codec: {keyFile: keys.json},';

  it('are what the inventory says', () => {
    const { inventory, codecKeyFile } = settings(written);
    expect(inventory.temporal).toMatchObject({ address: 'temporal:7233', namespace: 'dr' });
    expect(codecKeyFile).toBe(join(folder, 'keys.json'));
    expect(settings('').codecKeyFile).toBeNull();
  });

  it('are what the environment says, where it does', () => {
    const { inventory, codecKeyFile } = settings(written, {
      TEMPORAL_ADDRESS: 'other:1',
      TEMPORAL_NAMESPACE: 'drill',
      REKINDLE_CODEC_KEYS: '/run/keys.json',
    });
    expect(inventory.temporal).toMatchObject({ address: 'other:1', namespace: 'drill', taskQueue: 'rekindle' });
    expect(codecKeyFile).toBe('/run/keys.json');
  });

  it('have every file from the folder of the inventory', () => {
    const recipient = 'age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p';
    const { inventory } = settings(
      'temporal: {tls: {certFile: a.crt, keyFile: a.key, serverName: t}},',
      {},
      `buckets: {artefacts: aaa}, kubeconfig: kube.yaml, configBackup: {recipients: [${recipient}], identityFile: id}`,
    );
    expect(inventory.temporal.tls).toEqual({
      serverName: 't',
      certFile: join(folder, 'a.crt'),
      keyFile: join(folder, 'a.key'),
    });
    expect(inventory.clusters.prod).toMatchObject({
      kubeconfig: join(folder, 'kube.yaml'),
      configBackup: { recipients: [recipient], keepCount: 30, identityFile: join(folder, 'id') },
    });
  });

  it('name no file that the inventory does not', () => {
    const { inventory } = settings('alerts: {rules: [{name: a, match: {b: c}, scenario: etcd-backup, input: {}}]},');
    expect(inventory.temporal).toEqual({ address: '127.0.0.1:7233', namespace: 'default', taskQueue: 'rekindle' });
    expect(inventory.alerts?.rules).toHaveLength(1);
    for (const field of ['kubeconfig', 'configBackup']) expect(inventory.clusters.prod).not.toHaveProperty(field);
    expect(inventory).not.toHaveProperty('codec');
  });

  it('say whose the buckets are where an account is named', () => {
    const buckets = 'buckets: {artefacts: aaa, velero: vvv, account: "123456789012"}';
    expect([...bucketOwners(settings('', {}, buckets).inventory)]).toEqual([
      ['aaa', '123456789012'],
      ['vvv', '123456789012'],
    ]);
    expect(bucketOwners(settings('').inventory).size).toBe(0);
  });
});

describe('the environment of the server', () => {
  const provider = (keys: string) => ({
    REKINDLE_OIDC_ISSUER: 'https://id.example.com',
    REKINDLE_OIDC_AUDIENCE: 'rekindle',
    REKINDLE_OIDC_JWKS: keys,
  });

  it('is safe where nothing is said: this host alone, nobody’s tokens, the log on standard output', () => {
    expect(readServerEnvironment({ REKINDLE_API_TOKENS: ' ' })).toEqual({
      address: '127.0.0.1:8090',
      tokensFile: null,
      actorKeyFile: null,
      auditFile: null,
      identityProvider: null,
    });
  });

  it('says where it listens, with absolute paths', () => {
    const said = readServerEnvironment({
      REKINDLE_SERVER_ADDRESS: '[::1]:8443',
      REKINDLE_API_TOKENS: '/run/../tokens',
      REKINDLE_AUDIT_LOG: 'audit.jsonl',
    });
    expect(said).toMatchObject({
      address: '[::1]:8443',
      tokensFile: '/tokens',
      auditFile: join(process.cwd(), 'audit.jsonl'),
    });
    expect(readServerEnvironment({ REKINDLE_SERVER_ADDRESS: 'localhost:0' }).address).toBe('localhost:0');
  });

  it.each(['8090', 'http://localhost:0', 'localhost:0/', 'a b:0', 'localhost'])(
    'names an address that is none: %s',
    (address) => {
      expect(() => readServerEnvironment({ REKINDLE_SERVER_ADDRESS: address })).toThrow(
        `got ${JSON.stringify(address)}`,
      );
    },
  );

  it('takes the role from the claim that is named, else from `roles`', () => {
    const keys = 'https://id.example.com/keys';
    expect(readServerEnvironment(provider(keys)).identityProvider).toEqual({
      issuer: 'https://id.example.com',
      audience: 'rekindle',
      keysUrl: new URL(keys),
      roleClaim: 'roles',
      login: null,
    });
    const named = { ...provider(keys), REKINDLE_OIDC_ROLE_CLAIM: 'groups' };
    expect(readServerEnvironment(named).identityProvider?.roleClaim).toBe('groups');
  });

  it.each([
    ['https://id.example.com/keys', true],
    ['http://127.0.0.1:1/keys', true],
    ['http://localhost/keys', true],
    ['http://[::1]/keys', true],
    ['http://id.example.com/keys', false],
    ['file://localhost/keys', false],
    ['keys', false],
  ])('takes keys of the issuer by TLS or from this host: %s %s', (keys, accepted) => {
    const read = () => readServerEnvironment(provider(keys));
    if (accepted) expect(read().identityProvider?.keysUrl.href).toBe(keys);
    else expect(read).toThrow(`REKINDLE_OIDC_JWKS: got "${keys}"`);
  });

  it.each(['REKINDLE_OIDC_ISSUER', 'REKINDLE_OIDC_AUDIENCE', 'REKINDLE_OIDC_JWKS'])(
    'needs %s beside the others',
    (name) => {
      expect(() => readServerEnvironment({ ...provider('https://a.example.com'), [name]: '' })).toThrow(
        'all three, or none',
      );
    },
  );
});
