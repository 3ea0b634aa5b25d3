import type { Code } from '../../../errors/codes.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { fieldsOf, objectsOf } from '../../../lib/objects.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';

/**
 * What follows from a refused creation.
 *
 * - `look`         one of its name is there, or was a moment ago; `late`: longer than a deletion takes
 * - `other-ports`  its node ports are given out: the Service comes back with others
 * - `repeat`       it may go better after a pause, or was created all the same, which the next answer says
 * - `fail`         this object cannot be created; the others can
 */
export type Answer =
  | { readonly next: 'look'; readonly late: boolean }
  | { readonly next: 'other-ports' }
  | { readonly next: 'repeat'; readonly pauseMs: number }
  | { readonly next: 'fail'; readonly code: Code; readonly why: string };

/** How long each is waited out, milliseconds. */
const patience = {
  /** The grace period of pods, and a webhook's time. */
  deletion: 60_000,
  /** A restart of the API server, then the whole activity is repeated. */
  server: 90_000,
  /** Controllers make the account of a new namespace, and count a new quota, within their first loop. */
  controllers: 20_000,
  /** A kind is served soon after its definition is established. */
  kind: 20_000,
  /** A webhook takes up to 30 seconds; three refusals are no hiccup. */
  webhook: 65_000,
} as const;

const soon = { next: 'repeat', pauseMs: 500 } as const;

const webhookFailed = /failed calling webhook /;
const quotaUncounted = /status unknown for quota/;

/** Whether a failed call says nothing about its object: the API server, or the etcd behind it, did not answer. */
export function isServerAway({ code, message }: RekindleError): boolean {
  return (
    code === 'reply-lost' || (code === 'unavailable' && !webhookFailed.test(message) && !quotaUncounted.test(message))
  );
}

/** @throws the error itself where it concerns all objects: no rights at all, or a server that stays away */
export function judgeRefusal(error: unknown, waitedMs: number): Answer {
  if (!(error instanceof RekindleError)) throw error;
  const { code, message, details } = error;
  const fail: Answer = { next: 'fail', code, why: message };
  const within = (limit: number, pauseMs = 500): Answer => (waitedMs < limit ? { ...soon, pauseMs } : fail);
  switch (code) {
    case 'already-exists':
      return { next: 'look', late: waitedMs >= patience.deletion };
    case 'reply-lost':
      if (waitedMs >= patience.server) throw error;
      return soon;
    case 'unavailable':
      if (webhookFailed.test(message)) return within(patience.webhook, 2_000);
      if (quotaUncounted.test(message)) return within(patience.controllers);
      if (waitedMs >= patience.server) throw error;
      return { ...soon, pauseMs: 1_000 };
    case 'not-found':
      // Without a reason the path is unknown, not the namespace.
      return details.reason === null ? within(patience.kind) : fail;
    case 'rejected-by-api':
      return /provided port is already allocated/.test(message) ? { next: 'other-ports' } : fail;
    case 'admission-refused':
    case 'forbidden':
      if (/being terminated/.test(message)) return { ...fail, code: 'namespace-terminating' };
      return /service ?account .*not found/i.test(message) ? within(patience.controllers) : fail;
    case 'unauthenticated':
    case 'kubeconfig-unusable':
      throw error;
    default:
      return fail;
  }
}

/** A Service whose ports on the nodes the cluster gives out. Pure. */
export function withoutNodePorts(service: KubernetesObject): KubernetesObject {
  const { healthCheckNodePort: _health, ...spec } = fieldsOf(service.spec);
  const ports = objectsOf(spec.ports).map(({ nodePort: _port, ...port }) => port);
  return { ...service, spec: { ...spec, ports } };
}
