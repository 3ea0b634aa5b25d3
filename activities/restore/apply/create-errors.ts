import type { Code } from '../../../errors/codes.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { fieldsOf, objectsOf } from '../../../lib/objects.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';

/**
 * The next action after a failed create request.
 * - `look`: an object of that name exists or just existed. `late` means for longer than a deletion takes.
 * - `other-ports`: the Service's node ports are taken, so it gets new ones.
 * - `repeat`: retry after a pause. The retry also shows whether the request succeeded after all.
 * - `fail`: this object cannot be created. The others continue.
 */
export type CreateErrorAction =
  | { readonly next: 'look'; readonly late: boolean }
  | { readonly next: 'other-ports' }
  | { readonly next: 'repeat'; readonly pauseMs: number }
  | { readonly next: 'fail'; readonly code: Code; readonly why: string };

/** How long to retry for each cause, in milliseconds. */
const retryLimitsMs = {
  /** A pod's grace period plus a webhook timeout. */
  deletion: 60_000,
  /** An API server restart. After that, the whole activity is retried. */
  server: 90_000,
  /** Controllers create a namespace's ServiceAccount and compute a new quota in their first loop. */
  controllers: 20_000,
  /** A kind is served soon after its CRD is established. */
  kind: 20_000,
  /** Three attempts with a webhook timeout of up to 30 seconds. */
  webhook: 65_000,
} as const;

const retrySoon = { next: 'repeat', pauseMs: 500 } as const;

const webhookFailed = /failed calling webhook /;
const quotaUncounted = /status unknown for quota/;

/** Whether the API server or etcd did not respond, so that the error says nothing about the object. */
export function isServerUnreachable({ code, message }: RekindleError): boolean {
  return (
    code === 'reply-lost' || (code === 'unavailable' && !webhookFailed.test(message) && !quotaUncounted.test(message))
  );
}

/** @throws the error if it affects all objects: an authentication failure or a lasting outage */
export function classifyCreateError(error: unknown, waitedMs: number): CreateErrorAction {
  if (!(error instanceof RekindleError)) throw error;
  const { code, message, details } = error;
  const fail: CreateErrorAction = { next: 'fail', code, why: message };
  const within = (limit: number, pauseMs = 500): CreateErrorAction =>
    waitedMs < limit ? { ...retrySoon, pauseMs } : fail;
  switch (code) {
    case 'already-exists':
      return { next: 'look', late: waitedMs >= retryLimitsMs.deletion };
    case 'reply-lost':
      if (waitedMs >= retryLimitsMs.server) throw error;
      return retrySoon;
    case 'unavailable':
      if (webhookFailed.test(message)) return within(retryLimitsMs.webhook, 2_000);
      if (quotaUncounted.test(message)) return within(retryLimitsMs.controllers);
      if (waitedMs >= retryLimitsMs.server) throw error;
      return { ...retrySoon, pauseMs: 1_000 };
    case 'not-found':
      // A 404 without a reason means an unknown path, not a missing namespace.
      return details.reason === null ? within(retryLimitsMs.kind) : fail;
    case 'rejected-by-api':
      return /provided port is already allocated/.test(message) ? { next: 'other-ports' } : fail;
    case 'admission-refused':
    case 'forbidden':
      if (/being terminated/.test(message)) return { ...fail, code: 'namespace-terminating' };
      return /service ?account .*not found/i.test(message) ? within(retryLimitsMs.controllers) : fail;
    case 'unauthenticated':
    case 'kubeconfig-unusable':
      throw error;
    default:
      return fail;
  }
}

/** Removes the node ports so that the cluster allocates new ones. */
export function withoutNodePorts(service: KubernetesObject): KubernetesObject {
  const { healthCheckNodePort: _health, ...spec } = fieldsOf(service.spec);
  const ports = objectsOf(spec.ports).map(({ nodePort: _port, ...port }) => port);
  return { ...service, spec: { ...spec, ports } };
}
