/**
 * Creations and changes by the thousand. The port's own client is made for single calls: it gives the API server 15 seconds, of which priority and
 * fairness lets a request queue a quarter, and it drops the Retry-After of a 429. See docs/decisions/many-writes-by-undici.md.
 */

import { collectionPath, describeRef, objectPath } from '../api/kinds.ts';
import type { BulkWrites, KubernetesObject } from '../api/port.ts';
import type { HttpReply } from './http-exchange.ts';
import { traced } from './http-exchange.ts';
import type { SettledServer } from './settled-server.ts';
import { type KubernetesCall, statusBody, translateConnection, translateStatus } from './translate.ts';

/**
 * What the API server may take for one write. Of it a quarter is for waiting in its queue, and webhooks take up to 30 seconds. Our own limit is
 * longer, so that no effect comes after our answer.
 */
const serverLimit = '60s';
export const bulkLimitMs = 65_000;

export interface BulkRequest {
  readonly method: 'POST' | 'PATCH';
  /** With its query. */
  readonly path: string;
  readonly contentType: string;
  readonly body: string;
}

export interface BulkSources {
  readonly cluster: string;
  /** One request and its whole reply, over one of many connections. Rejects with the connection's own error. */
  readonly send: (request: BulkRequest) => Promise<HttpReply>;
  readonly settled: SettledServer;
}

export function bulkWrites({ cluster, send, settled }: BulkSources): BulkWrites {
  async function once(request: BulkRequest, target: string): Promise<KubernetesObject> {
    const about: KubernetesCall = { cluster, method: request.method, target };
    try {
      const { status, text, overNewConnection, retryAfterSeconds } = await traced(about, request.path, () =>
        send(request),
      );
      settled.answered(overNewConnection);
      if (status >= 200 && status < 300) return JSON.parse(text) as KubernetesObject;
      throw translateStatus(status, statusBody(text), about, retryAfterSeconds);
    } catch (error) {
      throw translateConnection(error, about);
    }
  }

  /** As the port: a "no" of a server that has just started is asked for again. */
  async function call(request: BulkRequest, target: string): Promise<KubernetesObject> {
    try {
      return await once(request, target);
    } catch (error) {
      if (!settled.doubts(error)) throw error;
      await settled.settle(error.message);
      return once(request, target);
    }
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
