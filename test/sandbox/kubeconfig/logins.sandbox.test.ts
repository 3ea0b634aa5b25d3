/** Logins with a real service account token, against the real API server, the command line and a worker. */
import { readFileSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import type { Kind } from '../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../../activities/kubernetes/api/port.ts';
import { connectKubernetes } from '../../../activities/kubernetes/client/client.ts';
import { resolveAccess } from '../../../config/kubeconfig/access.ts';
import { loadKubeconfig } from '../../../config/kubeconfig/load.ts';
import type { InventoryFile } from '../../../config/schema.ts';
import { decideUpdate } from '../../../contracts/recovery/messages.ts';
import { ensurePart } from '../../../sandbox/parts/ensure-part.ts';
import { runTool } from '../../../sandbox/parts/run-tool.ts';
import {
  base64,
  execCredential,
  execVersion,
  type RecordingApi,
  startRecordingApi,
} from '../../worlds/recording-api.ts';
import { openRecoveryGround, progressAtRest, resultOf } from '../../worlds/recovery-in-namespace.ts';
import { runRekindle } from '../cli/run-rekindle.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const name = `login-${process.pid}`;
const account = `system:serviceaccount:${name}:${name}`;
const selfReview: Kind = {
  apiVersion: 'authentication.k8s.io/v1',
  kind: 'SelfSubjectReview',
  plural: 'selfsubjectreviews',
  namespaced: false,
};
/** Only its files are used here. */
let files: RecordingApi;
let kubectlPath: string;
let token: string;

const kubectl = (kubeconfig: string, ...args: string[]) =>
  runTool(kubectlPath, ['--kubeconfig', kubeconfig, '--context', 'prod', '--cache-dir', files.directory, ...args]);
const admin = (...args: string[]) => kubectl(sandbox.kubeconfigPath, ...args);

beforeAll(async () => {
  files = await startRecordingApi();
  kubectlPath = (await ensurePart('kubectl')).path;
  await admin('create', 'namespace', name);
  await admin('create', 'serviceaccount', name, '-n', name);
  await admin('create', 'clusterrolebinding', name, '--clusterrole=cluster-admin', `--user=${account}`);
  token = (await admin('create', 'token', name, '-n', name)).trim();
});

afterAll(async () => {
  await admin('delete', `clusterrolebinding/${name}`, `namespace/${name}`, '--wait=false');
  files.close();
});

function writeKubeconfig(user: object, mode = 0o600): string {
  const { server, authority } = resolveAccess(loadKubeconfig(sandbox.kubeconfigPath), 'prod').endpoint;
  const cluster = { server, 'certificate-authority-data': base64(authority ?? '') };
  return files.write('config', files.kubeconfig(user, cluster), mode);
}

function writeInventory(kubeconfig: string): string {
  const inventory = parse(readFileSync(sandbox.inventoryPath, 'utf8')) as InventoryFile;
  return files.write(
    'rekindle.yaml',
    stringify({ ...inventory, clusters: { prod: { ...inventory.clusters.prod, kubeconfig } } }),
  );
}

async function whoAmI(kubeconfig: string): Promise<unknown> {
  const cluster = connectKubernetes({ prod: { context: 'prod', kubeconfig } }).cluster('prod');
  return (await cluster.create<KubernetesObject>(selfReview, { metadata: { name: '' } })).status;
}

/** Fails as the AWS CLI does while `<name>.expired` exists. */
function ssoPlugin(plugin: string) {
  const expired = files.write(`${plugin}.expired`, '');
  const message = 'Error when retrieving token from sso: Token has expired and refresh failed';
  const script = `[ -e "$0.expired" ] && { echo '${message}' >&2; exit 255; }\necho '${execCredential({ token })}'`;
  const { exec } = files.plugin(plugin, script);
  return { exec: { ...exec, env: [{ name: 'AWS_PROFILE', value: 'ops' }] }, logIn: () => rmSync(expired) };
}

it.each([
  ['a tokenFile', () => ({ tokenFile: files.write('token', `${token}\n`) }), account],
  ['an exec plugin', () => ({ exec: files.plugin('plain', `echo '${execCredential({ token })}'`).exec }), account],
  [
    'impersonation',
    () => ({
      token,
      as: 'jürgen',
      'as-uid': '7',
      'as-groups': ['a', 'b'],
      'as-user-extra': { 'acme.com/id': ['1', '2'] },
    }),
    'jürgen',
  ],
])('with %s the API server sees the same user as from kubectl', async (_name, user, username) => {
  const kubeconfig = writeKubeconfig(user());
  const { status } = JSON.parse(await kubectl(kubeconfig, 'auth', 'whoami', '-o', 'json')) as { status: unknown };
  expect(status).toMatchObject({ userInfo: { username } });
  expect(await whoAmI(kubeconfig)).toEqual(status);
});

it('a token that the API server rejects is replaced by a second run of the plugin', async () => {
  const script = `[ $RUN = 1 ] && echo '${execCredential({ token: 'revoked' })}' || echo '${execCredential({ token })}'`;
  const { exec, runs } = files.plugin('revoked', script);
  expect(await whoAmI(writeKubeconfig({ exec }))).toMatchObject({ userInfo: { username: account } });
  expect(runs()).toBe(2);
});

it('a recovery waits for an operator at the first failed login, and continues after the fix without a restart', async () => {
  const kubeconfig = writeKubeconfig({ exec: { apiVersion: execVersion, command: 'absent-plugin' } });
  const ground = await openRecoveryGround(sandbox, name, { REKINDLE_CONFIG: writeInventory(kubeconfig) });
  try {
    const input = { cluster: 'prod', namespace: name, pvc: 'absent', dryRun: true };
    const handle = await ground.start('volumeRebind', `volume-rebind/prod/${name}/absent`, input);
    const waitsWith = async (code: string) =>
      (await progressAtRest(handle, code, ({ operatorRequest }) => operatorRequest?.code === code)).operatorRequest;
    const retry = () =>
      handle.executeUpdate(decideUpdate, { args: [{ actor: 'sam', stepId: 'assess', decision: 'retry' }] });

    expect((await waitsWith('kubeconfig-unusable'))?.next).toContain('Install absent-plugin');
    const { exec, logIn } = ssoPlugin('worker-aws');
    writeKubeconfig({ exec });
    await retry();
    expect((await waitsWith('unauthenticated'))?.next).toContain('aws sso login --profile ops');
    const { events } = await handle.fetchHistory();
    const attempts = events?.flatMap((event) => event.activityTaskStartedEventAttributes?.attempt ?? []);
    expect(new Set(attempts)).toEqual(new Set([1]));
    logIn();
    await retry();
    // Only the API server can report that the PVC does not exist.
    expect(await resultOf(handle)).toMatchObject({ status: 'refused', message: expect.stringContaining('absent') });
  } finally {
    await ground.close();
  }
});

it('init and doctor name an expired SSO login and warn about mode 0644', async () => {
  const kubeconfig = writeKubeconfig({ exec: ssoPlugin('cli-aws').exec }, 0o644);
  const env = { ...sandbox.env, KUBECONFIG: kubeconfig };
  const [init, doctor] = await Promise.all([
    runRekindle({ ...env, REKINDLE_CONFIG: `${files.directory}/new.yaml` }, 'init', '--bucket', 'artefacts'),
    runRekindle({ ...env, REKINDLE_CONFIG: writeInventory(kubeconfig) }, 'doctor', '-o', 'json'),
  ]);
  const fix = expect.stringContaining('aws sso login --profile ops');
  expect(init).toMatchObject({ code: 1, stderr: fix });
  expect(init.stderr.match(/warning: .*0644/g)).toHaveLength(1);
  expect(JSON.parse(doctor.stdout)).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ check: 'cluster prod: API', state: 'fail', mend: fix }),
      expect.objectContaining({ state: 'warn', mend: `Run: chmod 600 ${kubeconfig}` }),
    ]),
  );
});
