/** The token webhook of the sandbox's API servers. It verifies tokens by the rules of aws-iam-authenticator's `pkg/token/token.go`. */
import { get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import type { EksCluster } from './cluster.ts';

const prefix = 'k8s-aws-v1.';
const clusterIdHeader = 'x-k8s-aws-id';
const maxTokenBytes = 4096;
const lifetimeMs = 15 * 60_000;
const stsHost = /^sts(-fips)?(\.[a-z0-9-]+)?\.(amazonaws\.com|api\.aws)$/;
const allowedParameters = [
  'action',
  'version',
  ...['algorithm', 'credential', 'date', 'expires', 'security-token', 'signature', 'signedheaders', 'user-agent'].map(
    (name) => `x-amz-${name}`,
  ),
];

export interface TokenReview {
  readonly spec?: { readonly token?: string };
}

class InvalidToken extends Error {}

export async function reviewToken(cluster: EksCluster, review: TokenReview, now: number): Promise<object> {
  const reply = (status: object) => ({ apiVersion: 'authentication.k8s.io/v1', kind: 'TokenReview', status });
  try {
    const arn = await getCallerArn(cluster, parseToken(review.spec?.token ?? '', cluster.stsEndpoint, now));
    const entries = cluster.authenticationMode === 'CONFIG_MAP' ? [] : cluster.accessEntries;
    const entry = entries.find(({ principalArn }) => toPrincipalArn(principalArn) === toPrincipalArn(arn));
    if (entry === undefined) throw new InvalidToken(`${arn} has no access entry`);
    return reply({ authenticated: true, user: { username: arn, groups: entry.kubernetesGroups } });
  } catch (error) {
    if (!(error instanceof InvalidToken)) throw error;
    return reply({ authenticated: false, error: error.message });
  }
}

/** The IAM ARN of a session's role. A role's path is dropped, because the ARN of a session does not have it. */
function toPrincipalArn(arn: string): string {
  return arn
    .replace(/:sts::(\d+):assumed-role\/([^/]+)\/.*$/, ':iam::$1:role/$2')
    .replace(/:role\/.*\/([^/]+)$/, ':role/$1');
}

/** The presigned URL in the token. It must name AWS's STS or the sandbox's own. */
export function parseToken(token: string, stsEndpoint: string, now: number): URL {
  if (token.length > maxTokenBytes) throw new InvalidToken('the token is too large');
  if (!token.startsWith(prefix)) throw new InvalidToken(`the token does not start with ${prefix}`);
  const encoded = token.slice(prefix.length);
  const url = /^[\w-]+$/.test(encoded) ? URL.parse(Buffer.from(encoded, 'base64url').toString()) : null;
  if (url === null) throw new InvalidToken('the token is not a URL in unpadded base64url');
  if (url.origin !== stsEndpoint && !(url.protocol === 'https:' && stsHost.test(url.host))) {
    throw new InvalidToken(`unexpected host ${url.origin}`);
  }
  if (url.pathname !== '/') throw new InvalidToken('unexpected path');
  const parameters = new Map<string, string>();
  for (const [key, value] of url.searchParams) {
    const name = key.toLowerCase();
    if (!allowedParameters.includes(name)) throw new InvalidToken(`the query parameter ${key} is not allowed`);
    if (parameters.has(name)) throw new InvalidToken(`the query parameter ${key} is repeated`);
    parameters.set(name, value);
  }
  if (parameters.get('action') !== 'GetCallerIdentity') throw new InvalidToken('unexpected action');
  if (!parameters.get('x-amz-signedheaders')?.toLowerCase().split(';').includes(clusterIdHeader)) {
    throw new InvalidToken(`the header ${clusterIdHeader} is not signed`);
  }
  const expires = parameters.get('x-amz-expires') ?? '';
  if (!/^\d+$/.test(expires) || Number(expires) > 900) throw new InvalidToken('invalid X-Amz-Expires');
  const date = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/.exec(parameters.get('x-amz-date') ?? '');
  if (date === null) throw new InvalidToken('invalid X-Amz-Date');
  const signedAt = Date.parse(`${date.slice(1, 4).join('-')}T${date.slice(4).join(':')}Z`);
  if (!(now <= signedAt + lifetimeMs)) throw new InvalidToken('the token has expired');
  return url;
}

/** STS checks the signature, which covers the cluster's name: a token for another cluster fails here. */
async function getCallerArn({ name, stsEndpoint }: EksCluster, url: URL): Promise<string> {
  const headers = { host: url.host, [clusterIdHeader]: name, 'user-agent': 'aws-iam-authenticator' };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(`${stsEndpoint}/${url.search}`, { headers, signal: AbortSignal.timeout(10_000) }, resolve).on('error', reject);
  });
  const body = await text(response);
  const arn = response.statusCode === 200 ? /<Arn>([^<]+)</.exec(body)?.[1] : undefined;
  if (arn === undefined) throw new InvalidToken(`STS answered ${response.statusCode}: ${body.slice(0, 300)}`);
  return arn;
}
