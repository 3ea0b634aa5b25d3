/** What kubectl cannot show. test/sandbox/kubeconfig/ compares the rest with kubectl. */
import { chmodSync, rmSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { inspect } from 'node:util';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { kinds } from '../../../../activities/kubernetes/api/kinds.ts';
import { connectKubernetes } from '../../../../activities/kubernetes/client/client.ts';
import { defaultKubeconfigs } from '../../../../config/environment/environment.ts';
import { resolveAccess } from '../../../../config/kubeconfig/access.ts';
import { loadKubeconfig } from '../../../../config/kubeconfig/load.ts';
import { type ConfigWarning, redirectWarnings } from '../../../../config/warnings.ts';
import { base64, execCredential, type RecordingApi, startRecordingApi } from '../../../worlds/recording-api.ts';

let api: RecordingApi;
let warnings: ConfigWarning[];
let restoreWarnings: () => void;

beforeEach(async () => {
  api = await startRecordingApi();
  warnings = [];
  restoreWarnings = redirectWarnings((warning) => warnings.push(warning));
});

afterEach(() => {
  restoreWarnings();
  api.close();
});

type Clusters = ReturnType<typeof connectKubernetes>;

function connect(content: string, mode = 0o600): Clusters {
  const kubeconfig = api.write('config', content, mode);
  return connectKubernetes({ prod: { context: 'prod', kubeconfig } }, 'test', async () => undefined as never);
}

async function send(clusters: Clusters) {
  await clusters.cluster('prod').list(kinds.node);
  return api.requests.at(-1);
}

const object = { metadata: { name: 'one' } };
const pod = { namespace: 'db', pod: 'db-0', container: null };
/** The server records a WebSocket handshake, then answers 400. */
const handshake = (opening: Promise<unknown>) => expect(opening).rejects.toThrow('400');
const requestKinds: Record<string, readonly [(clusters: Clusters) => Promise<unknown>, string]> = {
  read: [(all) => all.cluster('prod').read(kinds.node, object.metadata), '/api/v1/nodes/one'],
  create: [(all) => all.cluster('prod').create(kinds.node, object), '/api/v1/nodes'],
  watch: [
    (all) => all.cluster('prod').watch(kinds.configMap, { namespace: 'db', resourceVersion: '1', seconds: 1 }),
    '/api/v1/namespaces/db/configmaps',
  ],
  discovery: [(all) => all.cluster('prod').discover(), '/readyz'],
  'bulk write': [(all) => all.bulk('prod').create(kinds.node, object), '/api/v1/nodes'],
  exec: [
    (all) => handshake(all.cluster('prod').exec({ ...pod, command: ['true'], limitSeconds: 30 })),
    '/api/v1/namespaces/db/pods/db-0/exec',
  ],
  'port-forward': [
    (all) => handshake(all.cluster('prod').connect({ ...pod, port: 5432 })),
    '/api/v1/namespaces/db/pods/db-0/portforward',
  ],
};

describe.each(Object.entries(requestKinds))('a request of kind %s', (_kind, [request, path]) => {
  it.each([null, 'http', 'socks'] as const)('has the path prefix and the whole identity (proxy: %s)', async (proxy) => {
    const user = {
      token: 'one',
      'client-certificate-data': base64(api.alice.certificate),
      'client-key-data': base64(api.alice.key),
      as: 'jürgen',
      'as-groups': ['a', 'b'],
    };
    const proxies = {
      http: `http://127.0.0.1:${api.ports.httpProxy}`,
      socks: `socks5://127.0.0.1:${api.ports.socksProxy}`,
    };
    const cluster = {
      server: `${api.server}/k8s/c-1/`,
      'tls-server-name': 'api.test',
      'proxy-url': proxy && proxies[proxy],
    };
    await request(connect(api.kubeconfig(user, cluster)));
    expect(api.requests.map((one) => one.path)).toContain(`/k8s/c-1${path}`);
    for (const one of api.requests) {
      expect(one).toEqual({
        path: expect.stringMatching(/^\/k8s\/c-1\/\w/),
        authorization: 'Bearer one',
        certificate: 'alice',
        impersonation: ['impersonate-group: a', 'impersonate-group: b', 'impersonate-user: jürgen'],
        serverName: 'api.test',
        proxy,
      });
    }
  });

  it('is not sent to a server with a certificate for another name', async () => {
    await expect(request(connect(api.kubeconfig(undefined, { 'tls-server-name': 'other.test' })))).rejects.toThrow();
    expect(api.requests).toEqual([]);
  });

  it('is repeated with new credentials after a 401', async () => {
    const { exec, runs } = api.plugin('plugin', `echo '${execCredential({ token: "'$RUN'" })}'`);
    api.behaviour.accepts = ({ authorization }) => authorization === 'Bearer 2';
    await request(connect(api.kubeconfig({ exec })));
    expect(api.requests.slice(0, 2).map(({ authorization }) => authorization)).toEqual(['Bearer 1', 'Bearer 2']);
    expect(runs()).toBe(2);
  });
});

describe('rotation', () => {
  it('of a tokenFile takes effect without a 401, and the token stays in use while the file is missing', async () => {
    const tokenFile = api.write('token', 'one');
    const clusters = connect(api.kubeconfig({ tokenFile }));
    expect(await send(clusters)).toMatchObject({ authorization: 'Bearer one' });
    api.write('token', '\ufefftwo\r\n');
    await expect.poll(() => send(clusters), { timeout: 30_000 }).toMatchObject({ authorization: 'Bearer two' });
    rmSync(tokenFile);
    await expect.poll(async () => (await send(clusters)) && warnings, { timeout: 30_000 }).toHaveLength(1);
    expect(await send(clusters)).toMatchObject({ authorization: 'Bearer two' });
  });

  it('of a client certificate opens new connections after a 401', async () => {
    const write = ({ certificate, key }: typeof api.alice) => ({
      'client-certificate': api.write('tls.crt', certificate),
      'client-key': api.write('tls.key', key),
    });
    const clusters = connect(api.kubeconfig(write(api.alice)));
    expect(await send(clusters)).toMatchObject({ certificate: 'alice' });
    write(api.bob);
    api.behaviour.accepts = ({ certificate }) => certificate === 'bob';
    expect(await send(clusters)).toMatchObject({ certificate: 'bob' });
  });

  it('of the kubeconfig itself takes effect after a failed login', async () => {
    api.behaviour.accepts = ({ authorization }) => authorization === 'Bearer two';
    const clusters = connect(api.kubeconfig());
    await expect(send(clusters)).rejects.toMatchObject({ code: 'unauthenticated' });
    expect(api.requests).toHaveLength(1);
    api.write('config', api.kubeconfig({ token: 'two' }));
    expect(await send(clusters)).toMatchObject({ authorization: 'Bearer two' });
  });
});

describe('a kubeconfig', () => {
  const unusable = (text: string) => ({ code: 'kubeconfig-unusable', message: expect.stringContaining(text) });

  it('with mode 0644 gets one warning', async () => {
    for (const _load of [1, 2]) await send(connect(api.kubeconfig(), 0o644));
    expect(warnings).toMatchObject([{ problem: expect.stringContaining('0644') }]);
  });

  it('that others can modify or replace is refused', async () => {
    await expect(send(connect(api.kubeconfig(), 0o664))).rejects.toMatchObject(unusable('chmod 600'));
    chmodSync(api.directory, 0o777);
    await expect(send(connect(api.kubeconfig()))).rejects.toMatchObject(unusable('chmod o-w'));
  });

  it('is refused if others can modify its key or its tokenFile', async () => {
    const key = {
      'client-certificate-data': base64(api.alice.certificate),
      'client-key': api.write('key', api.alice.key, 0o666),
    };
    for (const user of [key, { tokenFile: api.write('token', 'one', 0o666) }]) {
      await expect(send(connect(api.kubeconfig(user)))).rejects.toMatchObject(unusable('0666'));
    }
  });

  it('that the inventory names must exist', () => {
    expect(() => loadKubeconfig(join(api.directory, 'absent'))).toThrow('absent: cannot be read (ENOENT)');
  });

  it('gets a warning for an unknown field, and for credentials that plain HTTP does not carry', async () => {
    await send(connect(api.kubeconfig({ token: 'one', 'token-file': 'x' }, { server: `127.0.0.1:${api.ports.http}` })));
    expect(warnings).toMatchObject([
      { problem: expect.stringContaining('unknown field token-file'), fix: 'Did you mean tokenFile?' },
      { problem: expect.stringContaining('plain HTTP') },
    ]);
  });

  it.each([
    ['invalid YAML', 'token: one', 'token: "hunter2\\q'],
    ['an alias without an anchor', 'token: one', 'token: *hunter2'],
    ['a block scalar header', 'token: one', 'token: |hunter2'],
    ['a no-break space', 'token: one', 'token:\u00a0hunter2'],
    ['a missing space', 'token: one', '{ token:hunter2 }'],
    ['a list as the token', 'token: one', 'token: [hunter2]'],
    ['invalid key data', 'token: one', 'client-key-data: hunter2!'],
    ['an auth-provider', 'token: one', 'auth-provider: { name: oidc, config: { id-token: hunter2 } }'],
    ['a password in the server URL', 'https://', 'https://ann:hunter2@'],
    ['a password in an invalid proxy-url', 'server:', 'proxy-url: ftp://ann:hunter2@127.0.0.1\n      server:'],
  ])('with %s is refused, and the error quotes no credential', async (_name, from, to) => {
    const error = await send(connect(api.kubeconfig().replace(from, to))).catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ code: 'kubeconfig-unusable' });
    expect(inspect([error, warnings], { depth: 9 })).not.toContain('hunter2');
  });

  it.each([
    ['deep nesting', '['.repeat(3_000_000), 'nested too deeply'],
    ['more than 4 MiB', `#${' '.repeat(4 * 1024 * 1024)}`, 'too large'],
  ])('with %s is refused by name', async (_name, content, cause) => {
    await expect(send(connect(content))).rejects.toMatchObject(unusable(cause));
  });
});

it('in a pod, inClusterContext uses the service account, even if other contexts exist', () => {
  const tokenFile = api.write('account/token', 'one');
  api.write('account/ca.crt', api.authority);
  const pod = { HOME: api.directory, KUBERNETES_SERVICE_HOST: '::1', KUBERNETES_SERVICE_PORT: '443' };
  const load = (variables: NodeJS.ProcessEnv) => loadKubeconfig(null, variables, join(api.directory, 'account'));
  expect(resolveAccess(load(pod), 'inClusterContext')).toMatchObject({
    endpoint: { server: 'https://[::1]', authority: api.authority },
    login: { tokenFile },
  });
  const both = load({ ...pod, KUBECONFIG: api.write('config', api.kubeconfig()) });
  expect([both.currentContext, ...both.contexts.keys()]).toEqual(['prod', 'prod', 'inClusterContext']);
  expect(load({ HOME: api.directory }).contexts.size).toBe(0);
});

it('the default kubeconfigs are those of kubectl', () => {
  const HOME = api.directory;
  expect(defaultKubeconfigs({ KUBECONFIG: ['/a', '', '/b', '/a'].join(delimiter), HOME })).toEqual(['/a', '/b']);
  expect(defaultKubeconfigs({ HOME })).toEqual([]);
  const usual = api.write('.kube/config', '{}');
  expect(defaultKubeconfigs({ HOME })).toEqual([usual]);
  expect(defaultKubeconfigs({ KUBECONFIG: delimiter, HOME })).toEqual([]);
});
