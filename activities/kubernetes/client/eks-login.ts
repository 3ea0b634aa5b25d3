/** Logs in to EKS with AWS credentials alone. */
import { X509Certificate } from 'node:crypto';
import { readProxy } from '../../../config/environment/proxy.ts';
import type { Endpoint } from '../../../config/kubeconfig/access.ts';
import type { EksTokenCommand } from '../../../config/kubeconfig/eks.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { untilAborted } from '../../../lib/shared-reads.ts';
import { quote } from '../../../lib/shell-quote.ts';
import { credentialsFor } from '../../aws/core/connection.ts';
import type { AwsAccess } from '../../aws/core/port.ts';
import { connectEks, resolveTokenCommand, signEksToken } from '../../aws/eks/client.ts';
import type { EksCluster, TokenRequest } from '../../aws/eks/port.ts';
import type { EndpointSource } from './api-connection.ts';
import { CredentialError, type CredentialSource } from './credentials.ts';

export interface EksAddress {
  /** The name in EKS. */
  readonly name: string;
  readonly access: AwsAccess;
}

/** EKS accepts a token for 15 minutes. */
const tokenLifetimeMs = 14 * 60_000;
/** A token is invalid once the session that signed it has expired. */
const sessionMarginMs = 60_000;
/** With the request's own 20 s, this fits into one activity attempt. */
const limitMs = 25_000;
/** While an API server is down, every request fails. DescribeCluster is throttled per account. */
const refreshIntervalMs = 5_000;

/** Each token is signed with newly loaded credentials, so a revoked session or a rotated key lasts only until the next 401. */
export function eksCredentials(cluster: string, { name, access }: EksAddress): CredentialSource {
  return tokenSource(cluster, async () => ({ clusterName: name, ...access, credentials: credentialsFor(access) }));
}

/** Does the work of a kubeconfig's `aws eks get-token` or `aws-iam-authenticator token`. */
export function eksCommandCredentials(cluster: string, command: EksTokenCommand): CredentialSource {
  return tokenSource(cluster, () => resolveTokenCommand(command));
}

function tokenSource(cluster: string, prepare: () => Promise<TokenRequest>): CredentialSource {
  return () =>
    callAws(cluster, async () => {
      const request = await prepare();
      const { token, signedAt, credentialsExpireAt, getCallerArn } = await signEksToken(request);
      const remainingMs = (credentialsExpireAt ?? Number.POSITIVE_INFINITY) - signedAt;
      let rejection: Promise<CredentialError> | undefined;
      return {
        authorization: `Bearer ${token}`,
        certificate: null,
        expiresAt: signedAt + Math.min(tokenLifetimeMs, Math.max(remainingMs - sessionMarginMs, remainingMs / 2)),
        explainRejection: () => (rejection ??= explainRejection(cluster, request, getCallerArn)),
      };
    });
}

async function explainRejection(
  cluster: string,
  { clusterName, region, role }: TokenRequest,
  getCallerArn: () => Promise<string>,
): Promise<CredentialError> {
  const rejected = `the API server of cluster ${cluster} rejected`;
  let principal = role?.roleArn;
  try {
    principal ??= toPrincipalArn(await callAws(cluster, getCallerArn));
  } catch (error) {
    if (!(error instanceof CredentialError)) throw error;
    // EKS verifies a token with STS, so the same failure is the likely cause.
    const options = { advice: error.next, details: { ...error.details, status: 401 } };
    return new CredentialError(error.code, `${rejected} the EKS token (401): ${error.message}`, options);
  }
  const target = `--region ${quote(region)} --cluster-name ${quote(clusterName)} --principal-arn ${quote(principal)}`;
  const advice = [
    `Create an access entry, then retry: \`aws eks create-access-entry ${target}\`.`,
    `For \`init\`, \`readiness\` and \`backups\`, let it read every object, including Secrets: \`aws eks associate-access-policy ${target} --access-scope type=cluster --policy-arn arn:${principal.split(':')[1]}:eks::aws:cluster-access-policy/AmazonEKSAdminViewPolicy\`.`,
    'For recoveries, `rekindle doctor` then prints the command that grants their permissions.',
    ...(role === null && principal.includes(':role/') ? ['If the role has a path, add it to the ARN.'] : []),
    "If the entry exists, check this machine's clock, and that AWS_ENDPOINT_URL_STS does not name a private host.",
  ];
  return new CredentialError('unauthenticated', `${rejected} the IAM principal ${principal} (401)`, {
    advice: advice.join(' '),
    details: { cluster, principal, status: 401 },
  });
}

/** The IAM user or role that logs in. Without `role`, the ARN lacks the role's path. */
export async function getPrincipalArn(access: AwsAccess, clusterName: string): Promise<string> {
  if (access.role !== null) return access.role.roleArn;
  const { getCallerArn } = await signEksToken({ clusterName, ...access, credentials: credentialsFor(access) });
  return toPrincipalArn(await getCallerArn());
}

/** An access entry names the role, not its session. */
function toPrincipalArn(callerArn: string): string {
  return callerArn.replace(/:sts::(\d+):assumed-role\/([^/]+)\/.*$/, ':iam::$1:role/$2');
}

/**
 * The endpoint and CA from DescribeCluster. After a connection failure they are fetched again in the background: requests keep using
 * the known endpoint, so an outage of the EKS API neither fails nor delays them.
 */
export function eksEndpoint(cluster: string, address: EksAddress): EndpointSource {
  let known: Endpoint | null = null;
  let pending: Promise<Endpoint> | null = null;
  let refreshedAt = Number.NEGATIVE_INFINITY;

  function describe(): Promise<Endpoint> {
    pending ??= callAws(cluster, async () => {
      const found = toEndpoint(address.name, await connectEks(address.access, address.name).getCluster());
      // The same object keeps its open connections.
      if (known?.server !== found.server || known.authority !== found.authority) known = found;
      return known;
    }).finally(() => {
      pending = null;
    });
    return pending;
  }

  return {
    get: async () => known ?? describe(),
    refresh() {
      if (performance.now() - refreshedAt < refreshIntervalMs) return;
      refreshedAt = performance.now();
      describe().catch(() => undefined);
    },
  };
}

function toEndpoint(name: string, { status, endpoint, certificateAuthority: authority }: EksCluster): Endpoint {
  const url = URL.parse(endpoint ?? '');
  if (url?.protocol !== 'https:' || authority === null || !isCertificate(authority)) {
    const message = `EKS cluster ${name} has no valid HTTPS endpoint and CA (status ${status})`;
    throw new RekindleError('unavailable', message, { advice: 'Wait until the cluster is ACTIVE, then retry.' });
  }
  const proxy = readProxy();
  const isProxied = proxy?.carries(url.hostname, Number(url.port || 443));
  return {
    server: url.origin,
    authority,
    serverName: null,
    skipVerify: false,
    proxy: proxy && isProxied ? proxy.url : null,
  };
}

function isCertificate(pem: string): boolean {
  try {
    new X509Certificate(pem);
    return true;
  } catch {
    return false;
  }
}

/**
 * AWS's `not-found` and `forbidden` must not reach the callers of the Kubernetes API: they would read them as a deleted object or a
 * missing RBAC rule. A cluster that EKS does not know is unreachable, as it is through a kubeconfig.
 */
async function callAws<Result>(cluster: string, call: () => Promise<Result>): Promise<Result> {
  const limit = AbortSignal.timeout(limitMs);
  try {
    return await untilAborted(call(), limit);
  } catch (error) {
    const prefix = `login to cluster ${cluster}`;
    if (error === limit.reason) {
      throw new CredentialError('unavailable', `${prefix}: AWS did not respond within ${limitMs / 1000} s`);
    }
    if (!(error instanceof RekindleError)) throw error;
    const fail = (code: RekindleError['code'], advice: string) =>
      new CredentialError(code, `${prefix}: ${error.message}`, { advice, details: { ...error.details, cluster } });
    if (error.retryable || error.code === 'kubeconfig-unusable') throw fail(error.code, error.next);
    if (error.details.isLoginFailure) throw fail('unauthenticated', error.next);
    if (error.code === 'not-found') {
      throw fail(
        'unavailable',
        "Check the cluster's EKS name, its region and the AWS account: `aws eks list-clusters`.",
      );
    }
    throw fail(
      'unauthenticated',
      error.code === 'forbidden'
        ? "Grant the IAM permission that the message names (see deploy/iam). For AssumeRole, also check the role's trust policy and external ID. Then retry."
        : 'Give Rekindle valid AWS credentials (environment, profile or role; with SSO, run `aws sso login`), then retry.',
    );
  }
}
