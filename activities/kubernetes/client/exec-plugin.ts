/** Runs a kubeconfig's exec credential plugin, by the protocol of client-go's `plugin/pkg/client/auth/exec`. */
import { spawn } from 'node:child_process';
import { z } from 'zod';
import { parseYaml } from '../../../config/files/yaml-file.ts';
import type { ExecLogin } from '../../../config/kubeconfig/access.ts';
import { parseEksTokenCommand } from '../../../config/kubeconfig/eks.ts';
import type { Code } from '../../../errors/codes.ts';
import { vendorMessage } from '../../../lib/vendor-message.ts';
import {
  CredentialError,
  type CredentialSource,
  type Credentials,
  findCertificateProblem,
  isValidToken,
} from './credentials.ts';
import { eksCommandCredentials } from './eks-login.ts';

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

export interface Plugin {
  readonly cluster: string;
  readonly context: string;
  readonly login: ExecLogin;
}

export interface PluginRun {
  readonly end:
    | { readonly kind: 'exited'; readonly code: number }
    | { readonly kind: 'killed'; readonly signal: string | null }
    | { readonly kind: 'not-started'; readonly errno: string }
    | { readonly kind: 'timed-out'; readonly limitMs: number }
    | { readonly kind: 'too-much-output' };
  readonly stdout: string;
  readonly stderr: string;
}

/** Checked first: a login that fails because of the network may succeed later. */
const networkProblem =
  /could not connect|failed to connect|connection (was )?(refused|reset|closed)|timeout on endpoint|i\/o timeout|no such host|temporar(y|ily)|throttl|rate exceeded|too many requests|service ?unavailable/i;
/** The wording of botocore and the AWS SDK for Go. */
const ssoExpired =
  /retrieving token from sso|loading SSO token|SSO (session|token)\b.{0,80}(expired|invalid)|refresh cached SSO token|aws sso login/i;
/** Includes the prompts of plugins that wait for a browser or an MFA code. */
const loginRequired =
  /(token|session|credentials?|login)\b.{0,60}\bexpired|ExpiredToken|InvalidClientTokenId|invalid_grant|unable to locate credentials|NoCredentialProviders|reauthenticat|not logged in|\b(run|use|using)\b.{0,40}\blogin\b|please (log|sign) ?in|(visit|open) the following url|devicelogin|MFA code/i;
const accessDenied = /AccessDenied|not authorized to perform/i;
const misconfigured =
  /config profile .{0,200} could not be found|failed to get shared config profile|unknown (flag|command|options)|invalid choice|arguments are required/i;
/** Resources of the worker's machine, not properties of the plugin. */
const transientErrnos: readonly string[] = ['EAGAIN', 'ENOMEM', 'EMFILE', 'ENFILE', 'ETXTBSY'];

/** An unknown failure is retried. Only a known cause stops a recovery for an operator at once. */
function explainFailure(plugin: Plugin, run: PluginRun): CredentialError {
  const { end } = run;
  if (end.kind === 'too-much-output') return invalidOutput(plugin, 'it exceeds 1 MiB');
  if (end.kind === 'not-started') return explainNotStarted(plugin, end.errno);
  const stderr = run.stderr.slice(-20_000);
  const quoted = quoteStderr(plugin.login, run);
  const problem = `${describeEnd(end)}${quoted === '' ? '' : `: ${quoted}`}`;
  // A shell's codes for a command that is not executable or not found, here inside a wrapper script.
  if (end.kind === 'exited' && (end.code === 126 || end.code === 127)) {
    return failure(plugin, 'kubeconfig-unusable', problem, 'Install the program that the plugin runs, then retry.');
  }
  if (!networkProblem.test(stderr)) {
    if (ssoExpired.test(stderr)) {
      const advice = `The AWS SSO login has expired. Run \`${ssoLoginCommand(plugin.login)}\` as the user that runs Rekindle, then retry.`;
      return failure(plugin, 'unauthenticated', problem, advice);
    }
    if (loginRequired.test(stderr)) {
      return failure(plugin, 'unauthenticated', problem, `Log in again, then retry. ${howToReproduce(plugin)}`);
    }
    if (accessDenied.test(stderr)) {
      return failure(plugin, 'unauthenticated', problem, 'Grant the permission that the plugin reports, then retry.');
    }
    if (misconfigured.test(stderr)) {
      const advice = "Correct exec.args and exec.env in the kubeconfig, or the plugin's own configuration, then retry.";
      return failure(plugin, 'kubeconfig-unusable', problem, advice);
    }
  }
  return failure(plugin, 'unavailable', problem, `The failure may be temporary. ${howToReproduce(plugin)}`);
}

/** Standard output is never quoted: it holds the credential. */
function invalidOutput(plugin: Plugin, problem: string): CredentialError {
  const advice = `Correct or upgrade the plugin, then retry. ${howToReproduce(plugin)}`;
  return failure(plugin, 'kubeconfig-unusable', `returned invalid output: ${problem}`, advice);
}

function explainNotStarted(plugin: Plugin, errno: string): CredentialError {
  const { command, installHint } = plugin.login;
  if (errno === 'ENOENT') {
    const problem = command.includes('/') ? 'was not found, or its interpreter is missing' : 'was not found in PATH';
    const unsupported = parseEksTokenCommand(plugin.login)?.unsupported.join(', ');
    const hint = unsupported ? `Rekindle can sign the EKS token itself, but not with ${unsupported}.` : installHint;
    const advice = `Install ${command} where Rekindle runs, or correct exec.command in the kubeconfig, then retry. ${vendorMessage(hint)}`;
    return failure(plugin, 'kubeconfig-unusable', problem, advice.trim());
  }
  const problem = `could not be started (${errno})`;
  return transientErrnos.includes(errno)
    ? failure(plugin, 'unavailable', problem, "Check the worker's memory, process and file limits.")
    : failure(plugin, 'kubeconfig-unusable', problem, `Check that ${command} is an executable file, then retry.`);
}

function failure({ cluster, login }: Plugin, code: Code, problem: string, advice: string): CredentialError {
  const message = `exec plugin ${login.command} of cluster ${cluster} ${problem}`;
  return new CredentialError(code, message, { advice, details: { cluster, plugin: login.command } });
}

function describeEnd(end: Extract<PluginRun['end'], { kind: 'exited' | 'killed' | 'timed-out' }>): string {
  if (end.kind === 'exited') return `exited with code ${end.code}`;
  return end.kind === 'killed' ? `was killed by ${end.signal}` : `did not finish within ${end.limitMs / 1000} s`;
}

function howToReproduce({ context }: Plugin): string {
  return `To run the plugin in a terminal, use \`kubectl --context ${shellWord(context)} version\` as the user that runs Rekindle.`;
}

function ssoLoginCommand({ args, env }: ExecLogin): string {
  const profile = listOptions(args).find(([name]) => name === '--profile')?.[1] ?? env.AWS_PROFILE;
  return profile ? `aws sso login --profile ${shellWord(profile)}` : 'aws sso login';
}

function shellWord(word: string): string {
  return /^[\w@:/.+=-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

/** Options with their values, from `--name value` and `--name=value`. */
function listOptions(args: readonly string[]): (readonly [string, string])[] {
  return args.flatMap((arg, index) => {
    const [, name, value = args[index + 1] ?? ''] = /^(--?[^=]+)(?:=(.*))?$/s.exec(arg) ?? [];
    return name === undefined ? [] : [[name, value] as const];
  });
}

const hidden = '(hidden)';
const secretName = /secret|token|passw|key|credential|auth/i;
const publicVariable = /^AWS_(DEFAULT_)?(PROFILE|REGION)$/;

/**
 * The last lines of standard error. A plugin in debug mode prints credentials there, so this hides the secrets that it was given, the
 * strings that it wrote to standard output, and every word that looks like a token.
 */
function quoteStderr({ args, env, configuredEnv }: ExecLogin, { stdout, stderr }: PluginRun): string {
  const secrets = [
    ...Object.entries(configuredEnv).filter(([name]) => !publicVariable.test(name)),
    ...[...Object.entries(env), ...listOptions(args)].filter(([name]) => secretName.test(name)),
  ]
    .map(([, value = '']) => value)
    .concat(stdout.slice(0, 20_000).match(/(?<="token"\s?:\s?")[^"]+/g) ?? [])
    // Shorter values, such as `1` or `true`, would garble the message.
    .filter((value) => value.length >= 6)
    .sort((left, right) => right.length - left.length);
  const lines = secrets
    .reduce((text, secret) => text.replaceAll(secret, hidden), stderr)
    .replace(/[\w.~+/=%-]{16,}/g, (word) => (word.length >= 32 || /\d/.test(word) ? hidden : word))
    .replace(/-----BEGIN [A-Z ]+-----.*?(-----END|$)/gs, hidden)
    .replace(/\b((?:token|secret|password)\w*(?: is|:) +)\S{8,}$/gim, `$1${hidden}`)
    .trim()
    .split('\n');
  return vendorMessage(lines.slice(-3).join(' '), 300).replace(/\.$/, '');
}
