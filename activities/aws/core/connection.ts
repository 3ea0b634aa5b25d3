import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { readProxy } from '../../../config/environment/proxy.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { fenceAgent } from '../../runtime/attempt-fence.ts';
import {
  assumeRole,
  type CredentialProvider,
  defaultCredentials,
  proxiedAgent,
  type RetryMode,
  reloadedAfterRejection,
  sharedRetryStrategy,
} from './client.ts';
import type { AwsAccess, AwsCredentials, AwsRole } from './port.ts';

/**
 * Options for every AWS client. Endpoints and credentials come from the SDK's default chain, so a worker on AWS needs
 * no keys. The SDK makes few attempts; longer retries are left to Temporal, where they are visible.
 */
export function awsConnection(
  service: string,
  region: string,
  repeats: RetryMode = 'what-failed',
  role: AwsRole | null = null,
) {
  const sockets = { keepAlive: true, maxSockets: 128 } as const;
  const proxy = readProxy();
  return {
    region,
    credentials: defaultCredentials(),
    /** Identifies Rekindle's calls in CloudTrail. */
    customUserAgent: 'rekindle',
    retryStrategy: sharedRetryStrategy(`${service}/${role === null ? '' : getRoleAccount(role)}`, region, 3, repeats),
    requestHandler: {
      connectionTimeout: 3_000,
      requestTimeout: 15_000,
      throwOnRequestTimeout: true,
      httpAgent: fenceAgent(new HttpAgent(sockets)),
      httpsAgent: fenceAgent(proxy === null ? new HttpsAgent(sockets) : proxiedAgent(proxy, sockets)),
    },
  } as const;
}

export function getRoleAccount({ roleArn }: AwsRole): string {
  return roleArn.split(':')[4] ?? '';
}

/** The options of a client that acts as the role, if there is one. */
export function roleConnection(service: string, access: AwsAccess, repeats?: RetryMode) {
  const connection = awsConnection(service, access.region, repeats, access.role);
  return { ...connection, ...(access.role !== null && { credentials: credentialsFor(access) }) };
}

/** The role's credentials, or those of the process if it may not assume the role. For reading from S3, where a bucket's name is global. */
export function roleOrOwnCredentials(access: AwsAccess): CredentialProvider {
  const [ofRole, own] = [credentialsFor(access), defaultCredentials()];
  return renewedBeforeExpiry(() =>
    ofRole().catch(async (error: unknown) => {
      if (!(error instanceof RekindleError) || error.code !== 'forbidden') throw error;
      // Try the role again in a minute.
      return { ...(await own()), expiration: new Date(Date.now() + renewBeforeMs + 60_000) };
    }),
  );
}

/** Credentials for one cluster: a session of its role, or the default chain. */
export function credentialsFor({ region, role }: AwsAccess): CredentialProvider {
  return role === null
    ? defaultCredentials()
    : renewedBeforeExpiry(() => assumeRole(awsConnection('sts', region), role));
}

/** As in the SDK. */
const renewBeforeMs = 5 * 60_000;

/** Concurrent callers share one call of `load`. */
function renewedBeforeExpiry(load: () => Promise<AwsCredentials>): CredentialProvider {
  return reloadedAfterRejection(() => {
    let session: AwsCredentials | null = null;
    let pending: Promise<AwsCredentials> | null = null;
    return async () => {
      if (session?.expiration !== undefined && session.expiration.getTime() - Date.now() > renewBeforeMs)
        return session;
      pending ??= load().finally(() => {
        pending = null;
      });
      session = await pending;
      return session;
    };
  });
}
