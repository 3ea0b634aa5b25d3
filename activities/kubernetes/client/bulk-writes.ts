/**
 * High-volume creates and patches. The regular client's 15 s timeout is too short: API Priority and Fairness queues a
 * request for only a quarter of it.
 */

import { collectionPath, describeRef, objectPath } from '../api/kinds.ts';
import type { BulkWrites, KubernetesObject } from '../api/port.ts';
import type { HttpReply } from './http-exchange.ts';
import { traceRequest } from './http-exchange.ts';
import type { ServerStartupGuard } from './server-startup.ts';
import { type KubernetesCall, statusBody, translateConnection, translateStatus } from './translate.ts';

/**
 * The server-side timeout allows for queueing (a quarter of it) and webhooks (up to 30 s). The client's is longer, so
 * that no write takes effect after the call returns.
 */
const serverLimit = '60s';
export const bulkLimitMs = 65_000;

export interface BulkRequest {
  readonly method: 'POST' | 'PATCH';
  /** Includes the query string. */
  readonly path: string;
  readonly contentType: string;
  readonly body: string;
}

export interface BulkSources {
  readonly cluster: string;
  /** Sends one request over a pooled connection. Rejects with the connection's error. */
  readonly send: (request: BulkRequest) => Promise<HttpReply>;
  readonly settled: ServerStartupGuard;
}

export function bulkWrites({ cluster, send, settled }: BulkSources): BulkWrites {
  async function once(request: BulkRequest, target: string): Promise<KubernetesObject> {
    const about: KubernetesCall = { cluster, method: request.method, target };
    try {
      const { status, text, overNewConnection, retryAfterSeconds } = await traceRequest(about, request.path, () =>
        send(request),
      );
      settled.answered(overNewConnection);
      settled.settleEarly();
      if (status >= 200 && status < 300) return JSON.parse(text) as KubernetesObject;
      throw translateStatus(status, statusBody(text), about, retryAfterSeconds);
    } catch (error) {
      throw translateConnection(error, about);
    }
  }

  function call(request: BulkRequest, target: string): Promise<KubernetesObject> {
    return settled.request(() => once(request, target), null);
  }

  return {
    create(kind, object, manager) {
      const query = new URLSearchParams({ timeout: serverLimit, ...(manager && { fieldManager: manager }) });
      const path = `${collectionPath(kind, object.metadata.namespace)}?${query}`;
      const body = JSON.stringify({ ...object, apiVersion: kind.apiVersion, kind: kind.kind });
      const request = { method: 'POST', path, contentType: 'application/json', body } as const;
      return call(request, describeRef(kind, object.metadata));
    },
    patch(kind, ref, body, when = {}, subresource) {
      const of = subresource === undefined ? '' : `/${subresource}`;
      const path = `${objectPath(kind, ref)}${of}?${new URLSearchParams({ timeout: serverLimit })}`;
      const guarded = { ...body, metadata: { ...(body.metadata as object | undefined), ...when } };
      const contentType = 'application/merge-patch+json';
      return call({ method: 'PATCH', path, contentType, body: JSON.stringify(guarded) }, describeRef(kind, ref));
    },
  };
}
