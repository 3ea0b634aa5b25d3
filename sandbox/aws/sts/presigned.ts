/** SigV4 verification of a presigned GET. It shares no code with the signer that it checks. */
import { createHash, createHmac } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { AwsFailure } from '../wire/failure.ts';
import { getSecretKey } from './roles.ts';

/** STS ignores `X-Amz-Expires`. */
const validForMs = 15 * 60_000;

function encode(text: string): string {
  return encodeURIComponent(text).replace(/[!'()*]/g, (c) => `%${c.charCodeAt(0).toString(16).toUpperCase()}`);
}

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');
const hmac = (key: string | Buffer, text: string): Buffer => createHmac('sha256', key).update(text).digest();

/** Throws the error that STS returns for a wrong or expired signature. */
export function verifyPresignedRequest(
  request: Pick<IncomingMessage, 'method' | 'url' | 'headers'>,
  now: number,
): void {
  const { pathname, searchParams: query } = new URL(request.url ?? '/', 'http://front');
  const signedAt = query.get('X-Amz-Date') ?? '';
  const signedHeaders = (query.get('X-Amz-SignedHeaders') ?? '').split(';');
  const time = Date.parse(signedAt.replace(/^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/, '$1-$2-$3T$4:$5:$6Z'));
  if (query.get('X-Amz-Algorithm') !== 'AWS4-HMAC-SHA256' || Number.isNaN(time) || !signedHeaders.includes('host'))
    throw new AwsFailure('IncompleteSignature', 'AWS query-string parameters are missing or malformed.');
  if (Math.abs(now - time) > validForMs) {
    const problem = time < now ? 'expired' : 'not yet current';
    throw new AwsFailure('SignatureDoesNotMatch', `Signature ${problem}: ${signedAt}`, 403);
  }
  const canonicalRequest = [
    request.method,
    pathname,
    [...query.keys()]
      .filter((name) => name !== 'X-Amz-Signature')
      .sort()
      .map((name) => `${encode(name)}=${encode(query.get(name) ?? '')}`)
      .join('&'),
    signedHeaders.map((name) => `${name}:${String(request.headers[name] ?? '').trim()}\n`).join(''),
    signedHeaders.join(';'),
    sha256(''),
  ].join('\n');
  const [accessKeyId = '', ...scope] = (query.get('X-Amz-Credential') ?? '').split('/');
  const key = scope.reduce<string | Buffer>(hmac, `AWS4${getSecretKey(accessKeyId)}`);
  const signature = hmac(key, ['AWS4-HMAC-SHA256', signedAt, scope.join('/'), sha256(canonicalRequest)].join('\n'));
  if (signature.toString('hex') !== query.get('X-Amz-Signature')) {
    const message = 'The request signature we calculated does not match the signature you provided.';
    throw new AwsFailure('SignatureDoesNotMatch', message, 403);
  }
}
