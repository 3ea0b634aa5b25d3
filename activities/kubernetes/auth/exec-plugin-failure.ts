/** Decides whether a failed exec plugin is retried or needs an operator, and names the fix. Pure. */
import type { ExecLogin } from '../../../config/kubeconfig/access.ts';
import { parseEksTokenCommand } from '../../../config/kubeconfig/eks.ts';
import { vendorWords } from '../../../contracts/vendor-words.ts';
import type { Code } from '../../../errors/codes.ts';
import { CredentialError } from './credentials.ts';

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
export function explainFailure(plugin: Plugin, run: PluginRun): CredentialError {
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
export function invalidOutput(plugin: Plugin, problem: string): CredentialError {
  const advice = `Correct or upgrade the plugin, then retry. ${howToReproduce(plugin)}`;
  return failure(plugin, 'kubeconfig-unusable', `returned invalid output: ${problem}`, advice);
}

function explainNotStarted(plugin: Plugin, errno: string): CredentialError {
  const { command, installHint } = plugin.login;
  if (errno === 'ENOENT') {
    const problem = command.includes('/') ? 'was not found, or its interpreter is missing' : 'was not found in PATH';
    const unsupported = parseEksTokenCommand(plugin.login)?.unsupported.join(', ');
    const hint = unsupported ? `Rekindle can sign the EKS token itself, but not with ${unsupported}.` : installHint;
    const advice = `Install ${command} where Rekindle runs, or correct exec.command in the kubeconfig, then retry. ${vendorWords(hint)}`;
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
  return vendorWords(lines.slice(-3).join(' '), 300).replace(/\.$/, '');
}
