import { subscribe } from 'node:diagnostics_channel';

/** What Node.js's own client and undici tell of a request that was answered, in the fields that are read. */
interface Answered {
  readonly request: { readonly method?: string; readonly path?: string };
  readonly response: { readonly statusCode?: number };
}

/**
 * Calls `then` as soon as this process has the beginning of an answer to a request that it sent and that had its effect, by `POST /api/v1/...`: nobody
 * in the process knows of it yet, and others are under way.
 */
export function onWrite(pattern: RegExp, then: () => void): void {
  const look = (message: unknown) => {
    const { request, response } = message as Answered;
    const { method = '', path = '' } = request;
    if (Math.floor((response.statusCode ?? 0) / 100) === 2 && pattern.test(`${method} ${path}`)) then();
  };
  subscribe('undici:request:headers', look);
  subscribe('http.client.response.finish', look);
}
