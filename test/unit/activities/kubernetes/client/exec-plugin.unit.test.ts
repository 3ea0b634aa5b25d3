import { existsSync, readFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { connectKubernetes } from '../../../../../activities/kubernetes/client/client.ts';
import { execCredentials } from '../../../../../activities/kubernetes/client/exec-plugin.ts';
import { type ExecLogin, resolveAccess } from '../../../../../config/kubeconfig/access.ts';
import { loadKubeconfig } from '../../../../../config/kubeconfig/load.ts';
import type { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { execCredential, execVersion, type RecordingApi, startRecordingApi } from '../../../../worlds/recording-api.ts';

let api: RecordingApi;

beforeEach(async () => {
  api = await startRecordingApi();
});

afterEach(() => api.close());

/** Returns a function that reads one node. */
function connect(exec: object) {
  const kubeconfig = api.write('config', api.kubeconfig({ exec }));
  const clusters = connectKubernetes({ prod: { context: 'prod', kubeconfig } });
  return (signal?: AbortSignal) => clusters.cluster('prod').read(kinds.node, { name: 'one' }, signal);
}

const failureOf = (exec: object) => connect(exec)().catch((error: unknown) => error) as Promise<RekindleError>;
const printToken = (status: object = {}) => `echo '${execCredential({ token: "'$RUN'", ...status })}'`;
const failWith = (stderr: string) => `cat >&2 <<'END'\n${stderr}\nEND\nexit 255`;
const thirtyTimes = <T>(call: () => Promise<T>) => Promise.allSettled(Array.from({ length: 30 }, () => call()));
const tokensSent = () => api.requests.map(({ authorization }) => authorization);

describe('an exec plugin', () => {
  it('runs once for concurrent requests, and once more when all of them get a 401', async () => {
    const { exec, runs } = api.plugin('plugin', printToken({ expirationTimestamp: '2099-01-01T00:00:00+01:00' }));
    const read = connect(exec);
    await thirtyTimes(read);
    await read();
    expect(runs()).toBe(1);
    expect(tokensSent()).toEqual(Array(31).fill('Bearer 1'));
    api.behaviour.accepts = ({ authorization }) => authorization === 'Bearer 2';
    expect(await thirtyTimes(read)).toMatchObject(Array(30).fill({ status: 'fulfilled' }));
    expect(runs()).toBe(2);
  });

  it('runs again when its credentials have expired', async () => {
    const read = connect(api.plugin('plugin', printToken({ expirationTimestamp: '2020-01-01T00:00:00Z' })).exec);
    await read();
    await read();
    expect(tokensSent()).toEqual(['Bearer 1', 'Bearer 2']);
  });

  it('whose new credentials are rejected too needs an operator', async () => {
    api.behaviour.accepts = () => false;
    expect(await failureOf(api.plugin('plugin', printToken()).exec)).toMatchObject({ code: 'unauthenticated' });
    expect(tokensSent()).toEqual(['Bearer 1', 'Bearer 2']);
  });

  it('fails once for concurrent requests, and runs again for the next one', async () => {
    const { exec, runs } = api.plugin('plugin', `[ $RUN = 1 ] && exit 1\n${printToken()}`);
    const read = connect(exec);
    expect(await thirtyTimes(read)).toMatchObject(Array(30).fill({ reason: { code: 'unavailable', retryable: true } }));
    await read();
    expect(runs()).toBe(2);
  });

  it('keeps running for other requests when one is cancelled', async () => {
    const { exec, runs } = api.plugin('plugin', `until [ -e "$0.go" ]; do sleep 0.02; done\n${printToken()}`);
    const read = connect(exec);
    const cancel = new AbortController();
    const [cancelled, kept] = [read(cancel.signal), read()];
    cancel.abort();
    await expect(cancelled).rejects.toMatchObject({ name: 'AbortError' });
    api.write('plugin.go', '');
    await kept;
    expect(runs()).toBe(1);
  });

  it('is killed with its children at the time limit', async () => {
    const { exec } = api.plugin('plugin', 'sleep 600 &\necho $! > "$0.pid"\nwait');
    const { login } = resolveAccess(loadKubeconfig(api.write('config', api.kubeconfig({ exec }))), 'prod');
    const source = execCredentials({ cluster: 'prod', context: 'prod', login: login as ExecLogin }, 500);
    // On a busy machine the limit can pass before the script has started its child.
    do await expect(source()).rejects.toMatchObject({ code: 'unavailable', message: expect.stringContaining('0.5 s') });
    while (!existsSync(`${exec.command}.pid`));
    const stat = `/proc/${Number(readFileSync(`${exec.command}.pid`, 'utf8'))}/stat`;
    const isRunning = () => existsSync(stat) && !readFileSync(stat, 'utf8').includes(') Z ');
    await expect.poll(isRunning, { timeout: 30_000 }).toBe(false);
  });
});

describe('a failure of an exec plugin', () => {
  it('names a missing program and its installHint', async () => {
    const error = await failureOf({ apiVersion: execVersion, command: 'absent-plugin', installHint: 'See the wiki.' });
    expect(error).toMatchObject({ code: 'kubeconfig-unusable', retryable: false });
    expect(error.next).toMatch(/^Install absent-plugin .*See the wiki\.$/);
  });

  it('names a file that is not executable', async () => {
    const error = await failureOf({ apiVersion: execVersion, command: api.write('plugin', '') });
    expect(error).toMatchObject({ code: 'kubeconfig-unusable', message: expect.stringContaining('EACCES') });
  });

  it.each([
    [
      { env: [{ name: 'AWS_PROFILE', value: 'ops' }] },
      'Error when retrieving token from sso: Token has expired and refresh failed',
    ],
    [
      { args: ['--profile', 'ops'] },
      'The SSO session associated with this profile has expired or is otherwise invalid.',
    ],
    [{ args: ['--profile=ops'] }, 'Error loading SSO Token: Token for my-sso does not exist'],
  ])('names the command that renews an AWS SSO login: %j', async (fields, stderr) => {
    const error = await failureOf({ ...api.plugin('plugin', failWith(stderr)).exec, ...fields });
    expect(error).toMatchObject({ code: 'unauthenticated', retryable: false });
    expect(error.next).toContain('`aws sso login --profile ops`');
  });

  it.each([
    ['unauthenticated', 'Unable to locate credentials'],
    [
      'unauthenticated',
      "Your session has expired or credentials have changed. Please reauthenticate using 'aws login'",
    ],
    ['unauthenticated', 'An error occurred (AccessDenied) when calling the AssumeRole operation'],
    ['kubeconfig-unusable', 'The config profile (ops) could not be found'],
    ['unavailable', 'Could not connect to the endpoint URL: "https://sts.example.com/"'],
    ['unavailable', 'failed to refresh cached SSO token, dial tcp: i/o timeout'],
    ['unavailable', 'An error occurred (Throttling) when calling the AssumeRole operation: Rate exceeded'],
    ['unavailable', 'something unexpected'],
  ])('is %s, and is quoted, for: %s', async (code, stderr) => {
    const error = await failureOf(api.plugin('plugin', failWith(stderr)).exec);
    expect(error).toMatchObject({ code, message: expect.stringContaining(`exited with code 255: ${stderr}`) });
  });

  it.each([
    ['kubeconfig-unusable', 'absent-inner-program', 'code 127'],
    ['kubeconfig-unusable', 'yes', 'exceeds 1 MiB'],
    ['kubeconfig-unusable', 'true', 'not an ExecCredential'],
    ['kubeconfig-unusable', printToken({ expirationTimestamp: 'soon' }), 'status.expirationTimestamp'],
    ['unavailable', 'kill -9 $$', 'SIGKILL'],
  ])('is %s for the script: %j', async (code, script, cause) => {
    expect(await failureOf(api.plugin('plugin', script).exec)).toMatchObject({
      code,
      message: expect.stringContaining(cause),
    });
  });

  it.each([
    `echo '{"status": {"token": hunter2'`,
    `echo '${execCredential({ token: 'one' }, 'hunter2')}'`,
    `echo '${execCredential({ clientCertificateData: 'hunter2', clientKeyData: 'hunter2' })}'`,
    `echo '${execCredential({ token: 'hunter2' })}'; echo got hunter2 >&2; exit 1`,
    'echo "$PIN" "$@" >&2; exit 1',
    failWith('using k8s-aws-v1.hunter2aHR0cHM6Ly9zdHM'),
    failWith('Authorization: Bearer hunter2abc'),
    failWith('password: hunter2abc'),
    failWith('-----BEGIN PRIVATE KEY-----\na\nb\nhunter2\n-----END PRIVATE KEY-----'),
  ])('quotes no credential: %j', async (script) => {
    const fields = {
      args: ['--client-secret', 'hunter2a', '--token=hunter2b'],
      env: [{ name: 'PIN', value: 'hunter2c' }],
    };
    const error = await failureOf({ ...api.plugin('plugin', script).exec, ...fields });
    expect(error.message).toContain('exec plugin');
    expect(inspect(error, { depth: 9 })).not.toContain('hunter2');
  });
});
