/**
 * Shared plumbing for all AWS clients. It covers credentials, roles, retries, proxies, tracing and error translation.
 */
import { Agent, type AgentOptions } from 'node:https';
import { AssumeRoleCommand, STSClient, type STSClientConfig } from '@aws-sdk/client-sts';
import { defaultProvider } from '@aws-sdk/credential-provider-node';
import { loadConfig, NODE_REGION_CONFIG_FILE_OPTIONS } from '@smithy/core/config';
import { AdaptiveRetryStrategy, DefaultRateLimiter } from '@smithy/core/retry';
import { HttpsProxyAgent } from 'hpagent';
import type { OutgoingProxy } from '../../../config/environment/proxy.ts';
import { inSpan } from '../../runtime/activity-runtime.ts';
import { fenced } from '../../runtime/attempt-fence.ts';
import type { AwsCredentials, AwsRole } from './port.ts';
import { awsErrorCodes, awsErrorName, translateAwsError } from './translate.ts';

/**
 * What the SDK retries. `what-failed` is for idempotent calls. `throttled-only` is for the others: a throttled call
 * had no effect, but after a lost reply the activity must check the resulting state.
 */
export type RetryMode = 'what-failed' | 'throttled-only';

class ThrottledOnly extends AdaptiveRetryStrategy {
  override async refreshRetryTokenForRetry(
    ...[token, failure]: Parameters<AdaptiveRetryStrategy['refreshRetryTokenForRetry']>
  ) {
    if (failure.errorType !== 'THROTTLING') throw new Error('not retried, because the request may have taken effect');
    return super.refreshRetryTokenForRetry(token, failure);
  }
}

/** Throttled responses within this window are one burst. */
const burstMs = 1_000;

/**
 * The SDK lowers its rate by 30% for each throttled response. Twenty concurrent recoveries that are throttled together would take it to the
 * minimum of one call in 2 s, so a burst counts once.
 */
export class BurstRateLimiter extends DefaultRateLimiter {
  #slowedAt = Number.NEGATIVE_INFINITY;

  override updateClientSendingRate(response: { readonly errorType?: string }): void {
    const slows = response.errorType === 'THROTTLING' && Date.now() - this.#slowedAt >= burstMs;
    if (slows) this.#slowedAt = Date.now();
    super.updateClientSendingRate(slows ? response : {});
  }
}

const limiters = new Map<string, DefaultRateLimiter>();

/**
 * All clients of a service and region share one rate limiter, because AWS throttles by account and region. The rate is
 * unlimited until AWS first throttles. Workers need no shared counter: each backs off on its own, as in TCP.
 */
export function sharedRetryStrategy(
  service: string,
  region: string,
  attempts: number,
  repeats: RetryMode = 'what-failed',
): AdaptiveRetryStrategy {
  const key = `${service}/${region}`;
  const rateLimiter = limiters.get(key) ?? new BurstRateLimiter();
  limiters.set(key, rateLimiter);
  const Strategy = repeats === 'throttled-only' ? ThrottledOnly : AdaptiveRetryStrategy;
  return new Strategy(attempts, { rateLimiter });
}

/** Tunnels through the proxy, except to excluded hosts such as VPC endpoints. */
export function proxiedAgent(proxy: OutgoingProxy, sockets: AgentOptions): Agent {
  const agent = new HttpsProxyAgent({ ...sockets, proxy: proxy.url });
  const tunnel = agent.createConnection;
  agent.createConnection = (options, done) => {
    const open = proxy.carries(options.host ?? '', Number(options.port)) ? tunnel : Agent.prototype.createConnection;
    return open.call(agent, options, done);
  };
  return agent;
}

type Middleware = <Input, Output>(
  next: (input: Input) => Promise<Output>,
  context: { readonly clientName?: string; readonly commandName?: string },
) => (input: Input) => Promise<Output>;

const asSpan: Middleware =
  (next, { clientName = '', commandName = '' }) =>
  (input) => {
    const [service, method] = [clientName.replace(/Client$/, ''), commandName.replace(/Command$/, '')];
    return inSpan(
      `${service}.${method}`,
      { 'rpc.system': 'aws-api', 'rpc.service': service, 'rpc.method': method },
      () => next(input),
    );
  };

/** Any other command counts as a change. An attempt can abort only an upload that it started itself. */
const unfencedCommands = /^(Describe|Get|Head|List|AbortMultipartUpload|AssumeRole)/;

const fenceChanges: Middleware =
  (next, { commandName = '' }) =>
  (input) =>
    unfencedCommands.test(commandName) ? next(input) : fenced(() => next(input));

/** How often AWS has rejected the credentials of this process. */
let rejections = 0;

const countRejections: Middleware = (next) => (input) =>
  next(input).catch((error: unknown) => {
    if (awsErrorCodes[awsErrorName(error)] === 'unauthenticated') rejections += 1;
    throw error;
  });

/** The SDK passes the calling client's region and proxy as `options`. */
export type CredentialProvider = (options?: object) => Promise<AwsCredentials>;

/**
 * Replaces a caching provider at its first use after a rejection. Keys in a credentials file have no expiry time, and a session can be revoked,
 * so a cache would otherwise outlive the operator's next login.
 */
export function reloadedAfterRejection(create: () => CredentialProvider): CredentialProvider {
  let current: { readonly provider: CredentialProvider; readonly rejections: number } | undefined;
  const provide: CredentialProvider = (options) => {
    if (current?.rejections !== rejections) current = { provider: create(), rejections };
    return current.provider(options);
  };
  // Without this mark, each client adds a cache of its own.
  return Object.assign(provide, { memoized: true });
}

interface MiddlewareStack {
  add(middleware: Middleware): void;
  add(middleware: Middleware, place: { step: 'deserialize'; priority: 'low' }): void;
}

/** Traces each command as one span, including retries, notices rejected credentials, and fences each request of a mutating command. */
export function withMiddleware<Client extends { readonly middlewareStack: MiddlewareStack }>(client: Client): Client {
  client.middlewareStack.add(asSpan);
  client.middlewareStack.add(countRejections);
  // Innermost position: inside the SDK's retries and rate limit, and after credentials are resolved.
  client.middlewareStack.add(fenceChanges, { step: 'deserialize', priority: 'low' });
  return client;
}

/**
 * The region from AWS_REGION, AWS_DEFAULT_REGION or the current profile, in the order that the AWS CLI uses; null when none is set. Unlike
 * the SDK's own chain, it never queries the instance metadata service: a command may run in another region than its target.
 */
export function findConfiguredRegion(): Promise<string | null> {
  return loadConfig<string | null>(
    {
      environmentVariableSelector: (variables) => variables.AWS_REGION || variables.AWS_DEFAULT_REGION || undefined,
      configFileSelector: (profile) => profile.region || undefined,
      default: async () => null,
    },
    NODE_REGION_CONFIG_FILE_OPTIONS,
  )();
}

/** The SDK's default credential chain: environment, profile, web identity, container and instance role. */
export function defaultCredentials(): CredentialProvider {
  return reloadedAfterRejection(() => defaultProvider({ ignoreCache: true }));
}

/** Starts a one-hour session of the role, which is the maximum when the caller is a role itself. */
export async function assumeRole(
  connection: STSClientConfig & { readonly region: string },
  { roleArn, externalId }: AwsRole,
): Promise<AwsCredentials> {
  const sts = withMiddleware(new STSClient(connection));
  try {
    const command = new AssumeRoleCommand({ RoleArn: roleArn, RoleSessionName: 'rekindle', ExternalId: externalId });
    const { AccessKeyId, SecretAccessKey, SessionToken, Expiration } = (await sts.send(command)).Credentials ?? {};
    if (!AccessKeyId || !SecretAccessKey || !SessionToken || !Expiration)
      throw new Error('no credentials in the reply');
    return {
      accessKeyId: AccessKeyId,
      secretAccessKey: SecretAccessKey,
      sessionToken: SessionToken,
      expiration: Expiration,
    };
  } catch (error) {
    throw translateAwsError(error, {
      operation: 'STS AssumeRole',
      target: roleArn,
      region: connection.region,
      effect: false,
    });
  } finally {
    sts.destroy();
  }
}

export function abortOptions(signal: AbortSignal | undefined): { abortSignal?: AbortSignal } {
  return signal === undefined ? {} : { abortSignal: signal };
}
