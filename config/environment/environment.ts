/**
 * Reads and validates environment variables. Only `config/` reads `process.env`; the AWS SDK reads its own standard
 * variables.
 */
import { existsSync } from 'node:fs';
import { homedir, hostname, userInfo } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { expandPath } from '../files/text-file.ts';

export interface Environment {
  /** REKINDLE_CONFIG, else `rekindle.yaml` in the working directory. Absolute. */
  readonly inventoryPath: string;
  /** TEMPORAL_ADDRESS; overrides the inventory. */
  readonly temporalAddress: string | null;
  /** TEMPORAL_NAMESPACE; overrides the inventory. */
  readonly temporalNamespace: string | null;
  /**
   * TEMPORAL_DEPLOYMENT_NAME and TEMPORAL_WORKER_BUILD_ID, as Temporal's Worker Controller sets them
   * (docs/upgrading.md). Null for an unversioned worker, which continues any recovery.
   */
  readonly deployment: WorkerDeployment | null;
  /** REKINDLE_CODEC_KEYS; overrides `codec.keyFile`. Absolute. */
  readonly codecKeyFile: string | null;
  /** REKINDLE_INSTALLATION, else `default`: installations that share a bucket see only the checkpoints saved under their own name. */
  readonly installation: string;
  /** REKINDLE_UI_URL: address of the Temporal UI, for links. */
  readonly uiUrl: string | null;
  /** REKINDLE_METRICS_ADDRESS: `host:port` of the Prometheus endpoint. */
  readonly metricsAddress: string | null;
  /** REKINDLE_HEALTH_ADDRESS: `host:port` of `/healthz` and `/readyz`. */
  readonly healthAddress: string | null;
  /** OTEL_EXPORTER_OTLP_TRACES_ENDPOINT, else OTEL_EXPORTER_OTLP_ENDPOINT with `/v1/traces`; unset means no traces. */
  readonly tracesUrl: string | null;
  /** REKINDLE_LOG_LEVEL; default info. */
  readonly logLevel: LogLevel;
  /** REKINDLE_ACTOR, else user@host. */
  readonly actor: string;
  /** For Temporal's development server: `$XDG_CACHE_HOME/rekindle` or `~/.cache/rekindle`. */
  readonly cacheFolder: string;
  /** For the state of `rekindle run`: `$XDG_STATE_HOME/rekindle` or `~/.local/state/rekindle`. */
  readonly stateFolder: string;
}

export interface WorkerDeployment {
  readonly deploymentName: string;
  readonly buildId: string;
}

const logLevels = ['trace', 'debug', 'info', 'warn', 'error', 'fatal'] as const;
export type LogLevel = (typeof logLevels)[number];

/** A variable has an invalid value. */
export class EnvironmentError extends Error {
  override readonly name = 'EnvironmentError';
}

/** Throws EnvironmentError with the variable, its value and the expected form. */
export function readEnvironment(variables: NodeJS.ProcessEnv = process.env): Environment {
  const value = (name: string): string | null => {
    const text = variables[name]?.trim();
    return text === undefined || text === '' ? null : text;
  };
  const address = (name: string): string | null => {
    const text = value(name);
    if (text !== null && !/^(\[[0-9a-fA-F:]+\]|[^\s:/]+):\d{1,5}$/.test(text)) {
      throw new EnvironmentError(`${name}: got ${JSON.stringify(text)}, expected host:port, such as 127.0.0.1:7233.`);
    }
    return text;
  };
  const path = (name: string): string | null => {
    const text = value(name);
    return text === null ? null : expandPath(text, name, variables);
  };
  const codecKeyFile = path('REKINDLE_CODEC_KEYS');
  const home = value('HOME') ?? homedir();
  return {
    inventoryPath: resolve(path('REKINDLE_CONFIG') ?? 'rekindle.yaml'),
    temporalAddress: address('TEMPORAL_ADDRESS'),
    temporalNamespace: value('TEMPORAL_NAMESPACE'),
    deployment: deployment(value('TEMPORAL_DEPLOYMENT_NAME'), value('TEMPORAL_WORKER_BUILD_ID')),
    codecKeyFile: codecKeyFile === null ? null : resolve(codecKeyFile),
    installation: installation(value('REKINDLE_INSTALLATION') ?? 'default'),
    uiUrl: url('REKINDLE_UI_URL', value('REKINDLE_UI_URL')),
    metricsAddress: address('REKINDLE_METRICS_ADDRESS'),
    healthAddress: address('REKINDLE_HEALTH_ADDRESS'),
    tracesUrl: tracesUrl(value),
    logLevel: logLevel(value('REKINDLE_LOG_LEVEL')),
    actor: value('REKINDLE_ACTOR') ?? `${value('USER') ?? userName()}@${hostname()}`,
    cacheFolder: join(path('XDG_CACHE_HOME') ?? join(home, '.cache'), 'rekindle'),
    stateFolder: join(path('XDG_STATE_HOME') ?? join(home, '.local', 'state'), 'rekindle'),
  };
}

function deployment(deploymentName: string | null, buildId: string | null): WorkerDeployment | null {
  if (deploymentName !== null && buildId !== null) return { deploymentName, buildId };
  if (deploymentName === null && buildId === null) return null;
  const [set, missing] =
    buildId === null
      ? ['TEMPORAL_DEPLOYMENT_NAME', 'TEMPORAL_WORKER_BUILD_ID']
      : ['TEMPORAL_WORKER_BUILD_ID', 'TEMPORAL_DEPLOYMENT_NAME'];
  throw new EnvironmentError(
    `${missing}: not set, although ${set} is. Set both, or neither for an unversioned worker.`,
  );
}

function tracesUrl(value: (name: string) => string | null): string | null {
  if (value('OTEL_SDK_DISABLED')?.toLowerCase() === 'true') return null;
  const named = (name: string) => url(name, value(name));
  return (
    named('OTEL_EXPORTER_OTLP_TRACES_ENDPOINT') ??
    named('OTEL_EXPORTER_OTLP_ENDPOINT')?.replace(/\/?$/, '/v1/traces') ??
    null
  );
}

function installation(text: string): string {
  if (/^\w[\w.-]{0,99}$/.test(text)) return text;
  throw new EnvironmentError(
    `REKINDLE_INSTALLATION: got ${JSON.stringify(text)}, expected up to 100 letters, digits, dots and hyphens, such as staging.`,
  );
}

function logLevel(text: string | null): LogLevel {
  if (text === null) return 'info';
  const known = logLevels.find((level) => level === text.toLowerCase());
  if (known === undefined) {
    throw new EnvironmentError(
      `REKINDLE_LOG_LEVEL: got ${JSON.stringify(text)}, expected one of ${logLevels.join(', ')}.`,
    );
  }
  return known;
}

function url(name: string, text: string | null): string | null {
  if (text !== null && !URL.canParse(text)) {
    throw new EnvironmentError(`${name}: got ${JSON.stringify(text)}, expected a URL, such as http://127.0.0.1:8233.`);
  }
  return text;
}

function userName(): string {
  try {
    return userInfo().username;
  } catch {
    return 'unknown'; // a container's user without an entry in /etc/passwd
  }
}

/** The kubeconfigs that apply if the inventory names none, as kubectl finds them. Files listed in KUBECONFIG may be missing. */
export function defaultKubeconfigs(variables: NodeJS.ProcessEnv = process.env): readonly string[] {
  if (variables.KUBECONFIG) return [...new Set(variables.KUBECONFIG.split(delimiter))].filter((file) => file !== '');
  const usual = join(variables.HOME || homedir(), '.kube', 'config');
  return existsSync(usual) ? [usual] : [];
}

/** Colour is disabled by NO_COLOR and by TERM=dumb. */
export function readTerminalOptions(variables: NodeJS.ProcessEnv = process.env): { readonly colour: boolean } {
  return { colour: (variables.NO_COLOR ?? '') === '' && variables.TERM !== 'dumb' };
}
