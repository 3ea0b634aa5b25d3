import { type RequestOptions as HttpOptions, request as sendPlain } from 'node:http';
import { type RequestOptions, request as sendSecure } from 'node:https';
import { inSpan } from '../../runtime/activity-runtime.ts';
import type { KubernetesCall } from './translate.ts';

export interface HttpExchange {
  readonly url: URL;
  readonly method: string;
  /** Agent and headers, credentials included. */
  readonly options: RequestOptions;
  readonly limitMs: number;
  readonly body?: unknown;
  readonly contentType?: string;
  readonly signal?: AbortSignal;
  /** Called with the body so far after each chunk. True ends the exchange. */
  readonly enough?: (text: string) => boolean;
}

export interface HttpReply {
  readonly status: number;
  readonly text: string;
  /** If true, the server may have restarted since the previous request. */
  readonly overNewConnection: boolean;
  /** From the Retry-After header. */
  readonly retryAfterSeconds: number | null;
}

/** API servers never use the date form of Retry-After. */
export function retryAfterOf(header: string | readonly string[] | undefined): number | null {
  const seconds = Number(header ?? Number.NaN);
  return Number.isFinite(seconds) && seconds >= 0 ? seconds : null;
}

/**
 * Sends one JSON request and reads the response within `limitMs`. Rejects with the connection's error. Only a GET is
 * resent when a keep-alive connection was closed (see Node.js's `request.reusedSocket`), because the server may have
 * executed anything else.
 */
export async function httpExchange(exchange: HttpExchange): Promise<HttpReply> {
  const until = performance.now() + exchange.limitMs;
  for (;;) {
    const reply = await attempt(exchange, until - performance.now());
    if (reply !== 'stale') return reply;
  }
}

function attempt(exchange: HttpExchange, leftMs: number): Promise<HttpReply | 'stale'> {
  const { url, method, options, limitMs, body, contentType = 'application/json', signal, enough } = exchange;
  // With a string body, Node.js would encode the headers as UTF-8 a second time.
  const payload = body === undefined ? undefined : Buffer.from(JSON.stringify(body));
  const headers = {
    ...options.headers,
    accept: 'application/json',
    ...(payload !== undefined && { 'content-type': contentType, 'content-length': payload.length }),
  };
  // A derived signal: the activity's own would accumulate a listener per request.
  const own = signal && AbortSignal.any([signal]);
  const send = url.protocol === 'http:' ? sendPlain : sendSecure;
  return new Promise((resolve, reject) => {
    let answered = false;
    const request = send(
      url,
      { ...options, method, headers, ...(own && { signal: own }) } as HttpOptions,
      (response) => {
        answered = true;
        const parts: Buffer[] = [];
        const reply = (): HttpReply => ({
          status: response.statusCode ?? 0,
          text: Buffer.concat(parts).toString('utf8'),
          overNewConnection: !request.reusedSocket,
          retryAfterSeconds: retryAfterOf(response.headers['retry-after']),
        });
        response.on('data', (part: Buffer) => {
          parts.push(part);
          if (enough === undefined) return;
          const soFar = reply();
          if (!enough(soFar.text)) return;
          resolve(soFar);
          request.destroy();
        });
        response.on('error', reject);
        response.on('aborted', () => reject(connectionError('ECONNRESET', 'the response was interrupted')));
        response.on('end', () => resolve(reply()));
      },
    );
    const limit = setTimeout(
      () => {
        request.destroy(connectionError('ETIMEDOUT', `no response within ${limitMs / 1000} s`));
      },
      Math.max(0, leftMs),
    );
    request.on('error', (error: NodeJS.ErrnoException) => {
      const closed = request.reusedSocket && !answered && (error.code === 'ECONNRESET' || error.code === 'EPIPE');
      if (closed && method === 'GET') resolve('stale');
      else reject(error);
    });
    request.on('close', () => clearTimeout(limit));
    request.end(payload);
  });
}

function connectionError(code: string, message: string): Error {
  return Object.assign(new Error(message), { code });
}

/** Traces a request by its path, without the query. */
export function traceRequest<T>(
  { cluster, method }: KubernetesCall,
  path: string,
  request: () => Promise<T>,
): Promise<T> {
  const attributes = {
    'k8s.cluster.name': cluster,
    'http.request.method': method,
    'url.path': path.replace(/\?.*/, ''),
  };
  return inSpan(`Kubernetes ${method}`, attributes, request);
}
