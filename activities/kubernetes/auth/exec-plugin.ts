/** Runs a kubeconfig's exec credential plugin, by the protocol of client-go's `plugin/pkg/client/auth/exec`. */
import { spawn } from 'node:child_process';
import { z } from 'zod';
import type { ExecLogin } from '../../../config/kubeconfig/access.ts';
import { parseEksTokenCommand } from '../../../config/kubeconfig/eks.ts';
import { parseYaml } from '../../../config/yaml-file.ts';
import { type CredentialSource, type Credentials, findCertificateProblem, isValidToken } from './credentials.ts';
import { eksCommandCredentials } from './eks-login.ts';
import { explainFailure, invalidOutput, type Plugin, type PluginRun } from './exec-plugin-failure.ts';

/** The AWS CLI takes a few seconds in a small pod. With the request's own 20 s, this fits into one activity attempt. */
const defaultLimitMs = 25_000;
/** A credential is a few KiB. */
const maxOutputBytes = 1024 * 1024;

const outputSchema = z.object({
  kind: z.literal('ExecCredential').nullish(),
  apiVersion: z.string().nullish(),
  status: z.object({
    token: z.string().refine(isValidToken).nullish(),
    clientCertificateData: z.string().nullish(),
    clientKeyData: z.string().nullish(),
    expirationTimestamp: z.iso.datetime({ offset: true }).nullish(),
  }),
});

/** If the plugin is `aws eks get-token` or `aws-iam-authenticator token` and is not installed, Rekindle signs the token itself. */
export function execCredentials(plugin: Plugin, limitMs: number = defaultLimitMs): CredentialSource {
  const eks = parseEksTokenCommand(plugin.login);
  return async () => {
    const run = await runPlugin(plugin.login, limitMs);
    const isMissing = run.end.kind === 'not-started' && run.end.errno === 'ENOENT';
    if (isMissing && eks?.unsupported.length === 0) return eksCommandCredentials(plugin.cluster, eks)();
    if (run.end.kind !== 'exited' || run.end.code !== 0) throw explainFailure(plugin, run);
    return parseOutput(plugin, run.stdout);
  };
}

function runPlugin({ command, args, env }: ExecLogin, limitMs: number): Promise<PluginRun> {
  const output = { stdout: [] as Buffer[], stderr: [] as Buffer[] };
  return new Promise<PluginRun['end']>((resolve) => {
    // In its own session the plugin cannot prompt on the terminal, and one signal also stops the children of a wrapper script.
    const child = spawn(command, args, { env, stdio: ['ignore', 'pipe', 'pipe'], detached: true });
    const timer = setTimeout(() => stop({ kind: 'timed-out', limitMs }), limitMs);
    const finish = (end: PluginRun['end']) => {
      clearTimeout(timer);
      resolve(end);
    };
    const stop = (end: PluginRun['end']) => {
      finish(end);
      killGroup(child.pid);
      child.stdout.destroy();
      child.stderr.destroy();
    };
    child.on('error', (error) => finish(notStarted(error)));
    child.on('close', (code, signal) => finish(code === null ? { kind: 'killed', signal } : { kind: 'exited', code }));
    let bytes = 0;
    for (const stream of ['stdout', 'stderr'] as const) {
      // The streams do not exist if the process is out of file descriptors.
      child[stream]?.on('data', (chunk: Buffer) => {
        bytes += chunk.length;
        if (bytes > maxOutputBytes) stop({ kind: 'too-much-output' });
        else output[stream].push(chunk);
      });
    }
  })
    .catch(notStarted)
    .then((end) => ({
      end,
      stdout: Buffer.concat(output.stdout).toString(),
      stderr: Buffer.concat(output.stderr).toString(),
    }));
}

/** Only the code is kept: Node.js attaches the arguments to the error. */
function notStarted(error: unknown): PluginRun['end'] {
  return { kind: 'not-started', errno: (error as NodeJS.ErrnoException).code ?? 'unknown reason' };
}

function killGroup(pid: number | undefined): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGKILL');
  } catch {
    // The group has already exited.
  }
}

function parseOutput(plugin: Plugin, stdout: string): Credentials {
  const { data, error } = outputSchema.safeParse(parseDocument(stdout));
  if (data === undefined) {
    const field = error.issues[0]?.path.join('.');
    throw invalidOutput(plugin, field ? `${field} is missing or invalid` : 'it is not an ExecCredential');
  }
  if (data.apiVersion && data.apiVersion !== plugin.login.apiVersion) {
    throw invalidOutput(plugin, `its apiVersion differs from ${plugin.login.apiVersion} in the kubeconfig`);
  }
  const { token, clientCertificateData: cert, clientKeyData: key, expirationTimestamp } = data.status;
  if (!token && !cert && !key) throw invalidOutput(plugin, 'it has neither a token nor a client certificate');
  const certificate = cert || key ? { cert: cert ?? '', key: key ?? '' } : null;
  const problem = certificate && findCertificateProblem(certificate);
  if (problem !== null) throw invalidOutput(plugin, problem);
  return {
    authorization: token ? `Bearer ${token}` : null,
    certificate,
    expiresAt: expirationTimestamp ? Date.parse(expirationTimestamp) : null,
  };
}

/** client-go accepts JSON and YAML. The parser's message would quote the credential. */
function parseDocument(stdout: string): unknown {
  try {
    return parseYaml(stdout, 'output', { lenient: true }).value;
  } catch {
    return null;
  }
}
