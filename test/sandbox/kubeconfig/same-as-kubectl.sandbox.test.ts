/** Sends each kubeconfig through the real kubectl and through Rekindle, and compares what a loopback server records. */
import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { connectKubernetes, kubeconfigContexts } from '../../../activities/kubernetes/client/client.ts';
import { redirectWarnings } from '../../../config/warnings.ts';
import { ensurePart } from '../../../sandbox/parts/ensure-part.ts';
import { runTool } from '../../../sandbox/parts/run-tool.ts';
import {
  base64,
  execCredential,
  execVersion,
  type RecordedRequest,
  type RecordingApi,
  startRecordingApi,
} from '../../worlds/recording-api.ts';

let kubectlPath: string;
let api: RecordingApi;
let restoreWarnings: () => void;

beforeAll(async () => {
  kubectlPath = (await ensurePart('kubectl')).path;
});

beforeEach(async () => {
  api = await startRecordingApi();
  restoreWarnings = redirectWarnings(() => {});
  // Neither client may fall back to this machine's own cluster.
  vi.stubEnv('HOME', api.directory);
  vi.stubEnv('KUBERNETES_SERVICE_HOST', '');
});

afterEach(() => {
  vi.unstubAllEnvs();
  restoreWarnings();
  api.close();
});

function kubectl(...args: string[]): Promise<string> {
  return runTool(kubectlPath, args, { env: { KUBERNETES_MASTER: `http://127.0.0.1:${api.ports.http}/no-kubeconfig` } });
}

/** A typed request that needs no discovery. Only the request matters: kubectl may reject the server's empty reply. */
async function viaKubectl(): Promise<RecordedRequest | undefined> {
  await kubectl('--context', 'prod', 'create', 'namespace', 'one', '--output', 'name').catch((error: unknown) => {
    if (api.requests.length === 0) throw error;
  });
  return api.requests.splice(0).at(-1);
}

async function viaRekindle(): Promise<RecordedRequest | undefined> {
  const cluster = connectKubernetes({ prod: { context: 'prod', kubeconfig: null } }).cluster('prod');
  await cluster.create(kinds.namespace, { metadata: { name: 'one' } });
  return api.requests.splice(0).at(-1);
}

const file = (user?: object, cluster?: object, name = 'config') => api.write(name, api.kubeconfig(user, cluster));
const edited = (edit: (text: string) => string | Buffer) => api.write('config', edit(api.kubeconfig()));
const token = { token: 'one' };
const noAuthority = { 'certificate-authority-data': undefined };
const certificateData = (pair = api.alice) => ({
  'client-certificate-data': base64(pair.certificate),
  'client-key-data': base64(pair.key),
});
const printing = (output: string, name = 'plugin') => api.plugin(name, `cat <<'END'\n${output}\nEND`).exec;
const tokenPlugin = (name?: string) => printing(execCredential({ token: 'plugin' }), name);
const execV1 = 'client.authentication.k8s.io/v1';
const bearer = (value: string) => ({ authorization: `Bearer ${value}` });
const utf16 = (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le');

/** Each case writes its files and returns the value of KUBECONFIG. */
const accepted: Record<string, readonly [() => string, Partial<RecordedRequest>]> = {
  'a token': [() => file(), { path: '/api/v1/namespaces', ...bearer('one') }],
  'a server with a path': [
    () => file(token, { server: `${api.server}/k8s/clusters/c-abc12` }),
    { path: '/k8s/clusters/c-abc12/api/v1/namespaces' },
  ],
  'a server with extra slashes and a query': [
    () => file(token, { server: `${api.server}/a//b/?x=1#y` }),
    { path: '/a/b/api/v1/namespaces' },
  ],
  'a server without a scheme, which is plain HTTP': [
    () => file(token, { server: `127.0.0.1:${api.ports.http}` }),
    { authorization: null },
  ],
  'plain HTTP, which gets impersonation but no credentials': [
    () => file({ ...token, as: 'ops' }, { server: `http://127.0.0.1:${api.ports.http}/proxy` }),
    { path: '/proxy/api/v1/namespaces', authorization: null, impersonation: ['impersonate-user: ops'] },
  ],
  'an absolute tokenFile with CRLF': [() => file({ tokenFile: api.write('t', ' two\r\n') }), bearer('two')],
  'a relative tokenFile': [
    () => api.write('a/t', 'two') && file({ tokenFile: '../a/t' }, {}, 'b/config'),
    bearer('two'),
  ],
  'tokenFile and token': [() => file({ ...token, tokenFile: api.write('t', 'two') }), bearer('two')],
  'a missing tokenFile and a token': [() => file({ ...token, tokenFile: 'absent' }), bearer('one')],
  impersonation: [
    () =>
      file({
        ...token,
        as: 'jürgen',
        'as-uid': '42',
        'as-groups': ['dr', 'a, b'],
        'as-user-extra': { 'acme.com/tick%t ü': ['1', '2'], Reason: ['drill'], none: [] },
      }),
    { impersonation: expect.arrayContaining(['impersonate-user: jürgen', 'impersonate-group: a, b']) },
  ],
  'basic authentication': [
    () => file({ username: 'ann', password: 'pä:ss' }),
    { authorization: `Basic ${base64('ann:pä:ss')}` },
  ],
  'certificate data and a token': [
    () => file({ ...certificateData(), ...token }),
    { certificate: 'alice', ...bearer('one') },
  ],
  'relative certificate files': [
    () => {
      api.write('pki/ca.crt', api.authority, 0o644);
      api.write('pki/tls.crt', api.alice.certificate, 0o644);
      api.write('pki/tls.key', api.alice.key);
      const user = { 'client-certificate': './pki/tls.crt', 'client-key': 'pki/tls.key' };
      return file(user, { ...noAuthority, 'certificate-authority': 'pki/ca.crt' });
    },
    { certificate: 'alice' },
  ],
  'base64 on several lines': [
    () => file(token, { 'certificate-authority-data': base64(api.authority).replace(/.{64}/g, '$&\n') }),
    bearer('one'),
  ],
  'tls-server-name': [() => file(token, { 'tls-server-name': 'api.test' }), { serverName: 'api.test' }],
  'insecure-skip-tls-verify: yes': [
    () => file(token, { ...noAuthority, 'insecure-skip-tls-verify': 'yes' }),
    bearer('one'),
  ],
  'an HTTP proxy-url': [
    () => file(certificateData(), { 'proxy-url': `http://127.0.0.1:${api.ports.httpProxy}` }),
    { proxy: 'http', certificate: 'alice' },
  ],
  'a SOCKS proxy-url': [
    () => file(certificateData(), { 'proxy-url': `socks5://127.0.0.1:${api.ports.socksProxy}` }),
    { proxy: 'socks', certificate: 'alice' },
  ],
  'an unknown field': [() => file({ ...token, impersonate: 'ops' }), { impersonation: [] }],
  'mode 0644': [() => api.write('config', api.kubeconfig(), 0o644), bearer('one')],
  'a BOM and CRLF': [() => edited((text) => `\ufeff${text.replaceAll('\n', '\r\n')}`), bearer('one')],
  'UTF-16LE': [() => edited(utf16), bearer('one')],
  'UTF-16BE': [() => edited((text) => utf16(text).swap16()), bearer('one')],
  'no apiVersion and kind': [() => edited((text) => text.replace(/^(apiVersion|kind):.*\n/gm, '')), bearer('one')],
  'a second document': [() => edited((text) => `${text}---\n${api.kubeconfig({ token: 'two' })}`), bearer('one')],
  'a key written twice': [() => edited((text) => `${text}      token: two\n`), bearer('two')],
  'a merge key': [
    () => edited((text) => `base: &base {token: two}\n${text.replace('token: one', '<<: *base')}`),
    bearer('two'),
  ],
  'unused entries that are empty or unsupported': [
    () =>
      edited(
        (text) =>
          `${text.replace('contexts:\n', 'contexts:\n  - { name: old, context: { cluster: "", user: "" } }\n')}` +
          '  - { name: empty }\n  - { name: oidc, user: { auth-provider: { name: oidc } } }\n',
      ),
    bearer('one'),
  ],
  'a list in which the first user wins as a whole': [
    () => `${file(token, {}, 'a')}:${file({ token: 'two', as: 'ops' }, { server: `${api.server}/b` }, 'b')}`,
    { path: '/api/v1/namespaces', ...bearer('one'), impersonation: [] },
  ],
  'a list with duplicate, missing and empty files and entries': [
    () => {
      const blank = ['', '\n', '# comment\n', 'clusters: null\nusers: null\n'].map((text, at) =>
        api.write(`${at}`, text),
      );
      return ['', join(api.directory, 'absent'), '/dev/null', ...blank, file(), '', file(), ''].join(':');
    },
    bearer('one'),
  ],
  'a list whose paths are relative to each file': [
    () => {
      api.write('a/t', 'from-a');
      api.write('b/t', 'from-b');
      api.write('b/ca.crt', api.authority);
      const users = api.write('a/config', 'users: [{ name: admin, user: { tokenFile: t } }]');
      const rest = file({ tokenFile: 't' }, { ...noAuthority, 'certificate-authority': 'ca.crt' }, 'b/config');
      return `${relative(process.cwd(), users)}:${rest}`;
    },
    bearer('from-a'),
  ],
  '~/.kube/config if KUBECONFIG is empty': [() => file({ token: 'home' }, {}, '.kube/config') && '', bearer('home')],
  'a relative exec plugin': [
    () => file({ exec: { ...tokenPlugin('sub/bin/plugin'), command: './bin/plugin', env: null } }, {}, 'sub/config'),
    bearer('plugin'),
  ],
  'an exec plugin in PATH': [
    () => {
      vi.stubEnv('PATH', `${api.directory}/bin:${process.env.PATH}`);
      return file({ exec: { ...tokenPlugin('bin/test-plugin'), command: 'test-plugin' } });
    },
    bearer('plugin'),
  ],
  'an exec plugin that returns a client certificate': [
    () =>
      file({
        exec: printing(execCredential({ clientCertificateData: api.bob.certificate, clientKeyData: api.bob.key })),
      }),
    { certificate: 'bob', authorization: null },
  ],
  'an exec plugin that prints YAML': [
    () => file({ exec: printing(`apiVersion: ${execVersion}\nkind: ExecCredential\nstatus: { token: plugin }`) }),
    bearer('plugin'),
  ],
  'an exec plugin and a token': [() => file({ ...token, exec: tokenPlugin() }), bearer('one')],
  'an exec plugin and a certificate': [
    () => file({ ...certificateData(), exec: tokenPlugin() }),
    { certificate: 'alice', authorization: null },
  ],
};

/** The second item is what Rekindle's error must name. */
const refused: Record<string, readonly [() => string, string]> = {
  'only missing and empty files': [() => `${api.directory}/absent:${api.write('empty', '')}`, 'absent (missing)'],
  'a directory in the list': [() => `${file()}:${api.directory}`, 'not a regular file'],
  'invalid YAML in a later file': [() => `${file()}:${api.write('b', 'users: [')}`, 'invalid YAML at line 1'],
  'another kind': [() => edited((text) => text.replace('kind: Config', 'kind: Pod')), 'kind: expected Config'],
  'a name twice in one file': [() => edited((text) => `${text}  - { name: admin }\n`), 'user "admin" is defined twice'],
  'an undefined user': [() => edited((text) => text.replace('user: admin', 'user: ann')), 'has no user ann'],
  'a user without credentials': [() => file({}), 'no credentials'],
  'a path without a scheme': [() => file(token, { server: `127.0.0.1:${api.ports.http}/a` }), 'server: expected'],
  'a number as the token': [() => file({ token: 1234 }), 'token: expected a string'],
  'a token with a line end': [() => file({ token: 'one\n' }), 'token: expected one line'],
  'a missing tokenFile': [() => file({ tokenFile: 'absent' }), 'absent: cannot be read (ENOENT)'],
  'an empty tokenFile': [() => file({ tokenFile: api.write('t', '') }), 'tokenFile is empty'],
  'a token and a password': [() => file({ ...token, username: 'ann', password: 'x' }), 'cannot be combined'],
  'as-groups without as': [() => file({ ...token, 'as-groups': ['dr'] }), 'as-groups'],
  'certificate-authority as file and data': [
    () => file(token, { 'certificate-authority': api.write('ca.crt', api.authority) }),
    'certificate-authority and certificate-authority-data are both set',
  ],
  'client-key as file and data': [
    () => file({ ...certificateData(), 'client-key': api.write('tls.key', api.alice.key) }),
    'client-key and client-key-data are both set',
  ],
  'a certificate without a key': [() => file({ ...certificateData(), 'client-key-data': '' }), 'requires client-key'],
  'the key of another certificate': [
    () => file({ ...certificateData(), 'client-key-data': base64(api.bob.key) }),
    'not a matching',
  ],
  'invalid base64': [() => file(token, { 'certificate-authority-data': api.authority }), 'expected base64'],
  'an authority that is not PEM': [
    () => file(token, { 'certificate-authority-data': base64('x') }),
    'no PEM certificate',
  ],
  'an authority with insecure-skip-tls-verify': [
    () => file(token, { 'insecure-skip-tls-verify': true }),
    'insecure-skip-tls-verify',
  ],
  'an untrusted server': [() => file(token, noAuthority), 'certificate'],
  'a wrong tls-server-name': [() => file(token, { 'tls-server-name': 'other.test' }), 'other.test'],
  'a wrong tls-server-name behind a proxy': [
    () => file(token, { 'tls-server-name': 'other.test', 'proxy-url': `socks5://127.0.0.1:${api.ports.socksProxy}` }),
    'other.test',
  ],
  'a proxy-url of another scheme': [() => file(token, { 'proxy-url': 'ftp://127.0.0.1' }), 'proxy-url'],
  'the gcp auth-provider': [() => file({ 'auth-provider': { name: 'gcp' } }), 'auth-provider "gcp" is not supported'],
  'a missing exec plugin': [
    () => file({ exec: { apiVersion: execVersion, command: 'absent-plugin' } }),
    'not found in PATH',
  ],
  'exec v1alpha1': [
    () => file({ exec: { ...tokenPlugin(), apiVersion: 'client.authentication.k8s.io/v1alpha1' } }),
    'v1alpha1" is not supported',
  ],
  'exec v1 without interactiveMode': [
    () => file({ exec: { ...tokenPlugin(), apiVersion: execV1 } }),
    'interactiveMode',
  ],
  'interactiveMode Always': [() => file({ exec: { ...tokenPlugin(), interactiveMode: 'Always' } }), 'no terminal'],
  'plugin output of another version': [
    () => file({ exec: printing(execCredential(token, execV1)) }),
    'apiVersion differs',
  ],
  'plugin output without a credential': [() => file({ exec: printing(execCredential({})) }), 'neither a token'],
  'plugin output with half a pair': [
    () => file({ exec: printing(execCredential({ clientCertificateData: api.bob.certificate })) }),
    'key is empty',
  ],
};

describe('kubectl and Rekindle', () => {
  it.each(Object.entries(accepted))('send the same request for %s', async (_name, [prepare, expected]) => {
    vi.stubEnv('KUBECONFIG', prepare());
    const reference = await viaKubectl();
    expect(reference).toMatchObject(expected);
    expect(await viaRekindle()).toEqual(reference);
  });

  it.each(Object.entries(refused))('both refuse %s', async (_name, [prepare, cause]) => {
    vi.stubEnv('KUBECONFIG', prepare());
    await expect(viaKubectl()).rejects.toThrow('ended with code 1');
    await expect(viaRekindle()).rejects.toThrow(cause);
    expect(api.requests).toEqual([]);
  });

  it('take current-context from the first file that sets it', async () => {
    const files = ['current-context: ""', 'current-context: staging'].map((text, at) => api.write(`${at}`, text));
    vi.stubEnv('KUBECONFIG', [...files, file()].join(':'));
    expect((await kubectl('config', 'current-context')).trim()).toBe('staging');
    expect(kubeconfigContexts()).toEqual({ names: ['prod'], current: 'staging' });
  });

  it.each([
    [execVersion, { provideClusterInfo: false }],
    [execV1, { provideClusterInfo: true, interactiveMode: 'IfAvailable' }],
  ])('give a plugin of %s the same arguments, environment and directory', async (apiVersion, fields) => {
    const log = `printf '%s\\n' "$KUBERNETES_EXEC_INFO" "$PWD" "$INHERITED" "$REPLACED" "$EMPTY" "$@" > "$0.log"`;
    const { command } = api.plugin('plugin', `${log}; echo '${execCredential(token, apiVersion)}'`).exec;
    const env = [{ name: 'REPLACED', value: 'a' }, { name: 'REPLACED', value: '$HOME b' }, { name: 'EMPTY' }];
    const cluster = {
      server: `${api.server}/prefix`,
      'tls-server-name': 'api.test',
      'proxy-url': `http://127.0.0.1:${api.ports.httpProxy}`,
      'disable-compression': true,
      extensions: [{ name: 'client.authentication.k8s.io/exec', extension: { audience: 'prod' } }],
    };
    for (const name of ['INHERITED', 'REPLACED', 'EMPTY']) vi.stubEnv(name, 'from the caller');
    vi.stubEnv(
      'KUBECONFIG',
      file({ exec: { apiVersion, command, args: ['a b', '', '$(c)'], env, ...fields } }, cluster),
    );
    const readLog = () => {
      const [info = '', ...rest] = readFileSync(`${command}.log`, 'utf8').replace('}\n\n', '}\n').split('\n');
      return { info: JSON.parse(info) as unknown, rest };
    };
    await viaKubectl();
    const reference = readLog();
    api.write('plugin.log', '');
    await viaRekindle();
    expect(reference.rest).toEqual([process.cwd(), 'from the caller', '$HOME b', '', 'a b', '', '$(c)', '']);
    expect(readLog()).toEqual(reference);
  });
});
