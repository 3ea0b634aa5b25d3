/** Recognises the exec plugins and context names that `aws eks update-kubeconfig`, eksctl and aws-iam-authenticator use. */
import { basename } from 'node:path';
import { parseArgs } from 'node:util';
import type { ExecLogin } from './access.ts';

/** Which credentials a plugin would find, before it assumes a role. */
export interface AwsCredentialSettings {
  readonly keys: {
    readonly accessKeyId: string;
    readonly secretAccessKey: string;
    readonly sessionToken?: string;
  } | null;
  readonly profile: string | undefined;
  readonly configFile: string | undefined;
  readonly credentialsFile: string | undefined;
}

/** The arguments and environment of `aws eks get-token` or `aws-iam-authenticator token`. */
export interface EksTokenCommand extends AwsCredentialSettings {
  readonly clusterName: string;
  /** Null: the region of the profile. */
  readonly region: string | null;
  readonly role: { readonly roleArn: string; readonly externalId?: string } | null;
  /** Options and variables that only the real program understands. */
  readonly unsupported: readonly string[];
}

const value = { type: 'string' } as const;
const flag = { type: 'boolean' } as const;

const programs = {
  aws: {
    subcommand: 'eks get-token',
    options: {
      ...{ 'cluster-name': value, 'cluster-id': value, region: value, profile: value, output: value },
      ...{ 'role-arn': value, role: value, 'no-cli-pager': flag },
    },
  },
  'aws-iam-authenticator': {
    subcommand: 'token',
    options: {
      'cluster-id': { ...value, short: 'i' },
      role: { ...value, short: 'r' },
      'external-id': { ...value, short: 'e' },
      ...{ region: value, cache: flag },
    },
  },
} as const;

/** Those that are applied below, and those that cannot change the token. */
const supportedVariables =
  /^(PATH|AWS_((DEFAULT_)?(PROFILE|REGION)|ACCESS_KEY_ID|SECRET_ACCESS_KEY|SESSION_TOKEN|(CONFIG|SHARED_CREDENTIALS)_FILE|STS_REGIONAL_ENDPOINTS|SDK_LOAD_CONFIG|PAGER|DEFAULT_OUTPUT))$/;

/** Null for any other plugin. */
export function parseEksTokenCommand({ command, args, env, configuredEnv }: ExecLogin): EksTokenCommand | null {
  const name = basename(command);
  if (name !== 'aws' && name !== 'aws-iam-authenticator') return null;
  const { subcommand, options } = programs[name];
  const { values, positionals } = parseArgs({ args: [...args], options, strict: false });
  const option = (key: string): string | undefined => {
    const given = (values as Record<string, unknown>)[key];
    return typeof given === 'string' && given !== '' ? given : undefined;
  };
  const clusterName = option('cluster-id') ?? option('cluster-name');
  const words = subcommand.split(' ');
  if (clusterName === undefined || !words.every((word) => positionals.includes(word))) return null;
  const [roleArn, externalId] = [option('role-arn') ?? option('role'), option('external-id')];
  const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey, AWS_SESSION_TOKEN: token } = env;
  // As in the AWS CLI, --profile overrides keys in the environment, and those override AWS_PROFILE.
  const usesKeys = option('profile') === undefined && accessKeyId && secretAccessKey;
  const unknownOptions = Object.entries(values)
    .filter(([key, given]) => !Object.hasOwn(options, key) || (given === true && !/^(cache|no-cli-pager)$/.test(key)))
    .map(([key]) => `${key.length === 1 ? '-' : '--'}${key}`);
  return {
    clusterName,
    region: option('region') ?? (env.AWS_REGION || env.AWS_DEFAULT_REGION || null),
    role: roleArn === undefined ? null : { roleArn, ...(externalId !== undefined && { externalId }) },
    keys: usesKeys ? { accessKeyId, secretAccessKey, ...(token && { sessionToken: token }) } : null,
    profile: option('profile') ?? (env.AWS_PROFILE || env.AWS_DEFAULT_PROFILE || undefined),
    configFile: env.AWS_CONFIG_FILE || undefined,
    credentialsFile: env.AWS_SHARED_CREDENTIALS_FILE || undefined,
    unsupported: [
      ...unknownOptions,
      ...(unknownOptions.length === 0 && positionals.length > words.length ? ['extra arguments'] : []),
      ...Object.keys(configuredEnv).filter((variable) => !supportedVariables.test(variable)),
    ],
  };
}

export interface EksContext {
  readonly name: string;
  readonly region: string | null;
}

/** The cluster in `arn:aws:eks:<region>:<account>:cluster/<name>` or in eksctl's `<user>@<name>.<region>.eksctl.io`. */
export function parseEksContextName(context: string): EksContext | null {
  const { name, region = null } =
    (
      /^arn:[\w-]+:eks:(?<region>[\w-]+):\d+:cluster\/(?<name>[\w-]+)$/.exec(context) ??
      /(?:^|@)(?<name>[\w-]+)\.(?<region>[\w-]+)\.eksctl\.io$/.exec(context)
    )?.groups ?? {};
  return name === undefined ? null : { name, region };
}
