import { unescape as percentDecode } from 'node:querystring';
import { z } from 'zod';
import type { RemoteServer } from '../../config/environment/server-environment.ts';
import { isCode } from '../../errors/codes.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { readBounded } from '../../lib/streams.ts';
import { ClientError, clientErrorCodes } from '../recoveries/client-error.ts';

/** Longer than the server waits for a worker. */
const limitMs = 30_000;
/** A report of five hundred nodes has a few megabytes. */
const maxBytes = 64 * 1024 * 1024;

const problemSchema = z.looseObject({ code: z.string(), detail: z.string() });

interface RequestOptions {
  readonly accept?: string;
  readonly body?: unknown;
  readonly key?: string;
  readonly warn?: ((message: string) => void) | undefined;
}

/** URL-encoded text: a problem with a stored report. The body stays exactly the report. */
export const warningHeader = 'rekindle-warning';

/** Calls the HTTP API. Throws the same ClientError and RekindleError codes as a direct Temporal connection. */
export class ServerClient {
  readonly #server: RemoteServer;

  constructor(server: RemoteServer) {
    this.#server = server;
  }

  async json<T>(path: string, asked: RequestOptions = {}): Promise<T> {
    const answer = parseJsonOrNull(await textOf(await this.#call(path, asked)));
    if (answer !== null) return answer as T;
    throw new ClientError(
      'unreachable',
      `${this.#server.url} did not answer with JSON. Check --server or REKINDLE_SERVER.`,
    );
  }

  async text(path: string, accept: string, warn?: RequestOptions['warn']): Promise<string> {
    return textOf(await this.#call(path, { accept, warn }));
  }

  async #call(path: string, { accept = 'application/json', body, key, warn }: RequestOptions): Promise<Response> {
    const { url, token } = this.#server;
    let answer: Response;
    try {
      answer = await fetch(`${url}${path}`, {
        method: body === undefined ? 'GET' : 'POST',
        headers: {
          accept,
          authorization: `Bearer ${token}`,
          ...(body !== undefined && { 'content-type': 'application/json' }),
          ...(key !== undefined && { 'idempotency-key': key }),
        },
        ...(body !== undefined && { body: JSON.stringify(body) }),
        // A redirect must not leak the token.
        redirect: 'error',
        signal: AbortSignal.timeout(limitMs),
      });
    } catch (cause) {
      const { message } =
        (cause as Error).cause instanceof Error ? ((cause as Error).cause as Error) : (cause as Error);
      throw new ClientError(
        'unreachable',
        `rekindle server at ${url} is unreachable (${message}); running recoveries are not affected.`,
        { cause },
      );
    }
    const warning = answer.headers.get(warningHeader);
    if (warning !== null) warn?.(percentDecode(warning));
    if (answer.ok) return answer;
    throw problemOf(url, answer.status, await textOf(answer).catch(() => ''));
  }
}

async function textOf({ body, url }: Response): Promise<string> {
  const bytes = await readBounded(body, maxBytes);
  if (bytes === null) throw new ClientError('unreachable', `${url} returned more than ${maxBytes} bytes.`);
  return bytes.toString('utf8');
}

function problemOf(url: string, status: number, text: string): Error {
  const problem = problemSchema.safeParse(parseJsonOrNull(text));
  if (!problem.success)
    return new ClientError(
      'unreachable',
      `${url} returned HTTP ${status} and does not appear to be a Rekindle server.`,
    );
  const { code, detail } = problem.data;
  const known = clientErrorCodes.find((one) => one === code);
  if (known !== undefined) return new ClientError(known, detail);
  return isCode(code) ? new RekindleError(code, detail) : new ClientError('temporal-refused', detail);
}

function parseJsonOrNull(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}
