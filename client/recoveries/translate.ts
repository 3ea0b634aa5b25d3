import {
  isGrpcServiceError,
  QueryNotRegisteredError,
  ServiceError,
  WorkflowExecutionAlreadyStartedError,
  WorkflowFailedError,
  WorkflowNotFoundError,
  WorkflowUpdateFailedError,
  WorkflowUpdateRPCTimeoutOrCancelledError,
} from '@temporalio/client';
import { ApplicationFailure, NamespaceNotFoundError, ValueError } from '@temporalio/common';
import type { HeartbeatSettings } from '../../contracts/heartbeat.ts';
import type { AdvisedRejection } from '../../contracts/recovery/messages.ts';
import { queueOf, type TaskQueues } from '../../contracts/task-queues.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { denialAdvice, findDenialMessage } from '../../temporal/connection-options.ts';
import { type Clause, ClientError } from './client-error.ts';

/** The Temporal service, namespace and task queues. */
export interface TemporalTarget extends TaskQueues, HeartbeatSettings {
  readonly address: string;
  readonly namespace: string;
}

/** `doing` follows "could not" in messages: `show volume-rebind/prod/a/b`. */
export interface CallContext {
  readonly doing: string;
  /** Null if the call is not about one recovery. */
  readonly workflowId: string | null;
  readonly place: TemporalTarget;
}

/** https://grpc.io/docs/guides/status-codes/ */
const grpc = {
  cancelled: 1,
  invalidArgument: 3,
  deadlineExceeded: 4,
  failedPrecondition: 9,
  unavailable: 14,
} as const;

const seeList = { needsService: 'run `rekindle list` to see the available ids.' };

/** Translates a Temporal SDK error into a ClientError. Other errors are returned unchanged. */
export function translateClientError(error: unknown, asked: CallContext): unknown {
  const { doing, workflowId, place } = asked;
  const options = { cause: error };
  if (error instanceof ClientError || error instanceof RekindleError) return error;
  if (error instanceof WorkflowExecutionAlreadyStartedError) {
    const message = [
      `${error.workflowId} is already running, and only one recovery may act on a target; nothing was started.`,
      { needsService: `Follow it: rekindle watch ${error.workflowId}` },
    ];
    return new ClientError('already-running', message, options);
  }
  if (error instanceof NamespaceNotFoundError) {
    const message =
      `Temporal at ${place.address} has no namespace ${JSON.stringify(error.namespace)}. ` +
      'Correct TEMPORAL_NAMESPACE or temporal.namespace in the inventory, or create the namespace.';
    return new ClientError('unknown-namespace', message, options);
  }
  if (error instanceof WorkflowNotFoundError) {
    const message = [`no recovery ${JSON.stringify(workflowId)} in the namespace ${place.namespace};`, seeList];
    return new ClientError('unknown-recovery', message, options);
  }
  if (error instanceof QueryNotRegisteredError) {
    return new ClientError('not-a-recovery', [`${workflowId} is not a recovery;`, seeList], options);
  }
  if (error instanceof WorkflowUpdateFailedError) {
    const seeState = { needsService: `\`rekindle show ${workflowId}\` shows its state.` };
    return new ClientError('rejected', [...listRejection(error), seeState], options);
  }
  if (error instanceof WorkflowFailedError) {
    const { cause } = error;
    const code = cause instanceof ApplicationFailure && cause.type ? `${cause.type}: ` : '';
    const message = [
      `${workflowId} failed: ${code}${cause?.message ?? error.message}.`,
      { needsService: `For details, run \`rekindle report ${workflowId}\`.` },
    ];
    return new ClientError('failed', message, options);
  }
  if (error instanceof WorkflowUpdateRPCTimeoutOrCancelledError) return noWorker(asked, options);
  if (error instanceof ValueError) {
    const message =
      `could not ${doing}: a payload from Temporal cannot be decoded (${error.message}). ` +
      'Use the workers’ codec keys: set REKINDLE_CODEC_KEYS, or codec.keyFile in the inventory.';
    return new ClientError('unreadable', message, options);
  }
  if (error instanceof ServiceError) return translateServiceError(error, asked);
  return error;
}

function listRejection({ cause, message }: WorkflowUpdateFailedError): Clause[] {
  const [details] = (cause instanceof ApplicationFailure && cause.details) || [];
  const { reason, serviceAdvice }: Partial<AdvisedRejection> = Object(details);
  if (typeof reason !== 'string' || typeof serviceAdvice !== 'string')
    return [`rejected: ${cause?.message ?? message}.`];
  return [`rejected: ${reason};`, { needsService: `${serviceAdvice}.` }];
}

function translateServiceError(error: ServiceError, asked: CallContext): Error {
  const { doing, place } = asked;
  const options = { cause: error };
  const cause: unknown = error.cause;
  // Thrown by the codec while decoding a response.
  if (cause instanceof RekindleError) return cause;
  if (!isGrpcServiceError(cause)) return error;
  const denial = findDenialMessage(cause);
  if (denial !== null) {
    const message = `could not ${doing}: Temporal at ${place.address} denied access to the namespace ${place.namespace} (${denial}). ${denialAdvice}`;
    return new ClientError('not-allowed', message, options);
  }
  const { code, details } = cause;
  switch (Number(code)) {
    case grpc.cancelled:
    case grpc.deadlineExceeded:
    case grpc.failedPrecondition:
      return noWorker(asked, options);
    case grpc.unavailable:
      return unreachable(asked, details, options);
    case grpc.invalidArgument:
      if (/search attribute/i.test(details)) {
        const message = [
          `could not ${doing}: the namespace ${place.namespace} lacks Rekindle’s search attributes (${details}).`,
          { needsService: 'A worker adds them when it starts: rekindle worker' },
        ];
        return new ClientError('no-search-attributes', message, options);
      }
  }
  return new ClientError('temporal-refused', `could not ${doing}: Temporal rejected the request: ${details}.`, options);
}

/** Whether Temporal rejected a query because the run has no completed workflow task to answer from, rather than for lack of a worker. */
export function isQueryImpossible({ cause }: Error): boolean {
  const grpcError = cause instanceof ServiceError ? cause.cause : undefined;
  return isGrpcServiceError(grpcError) && /Task in failed state|closed before/.test(grpcError.details);
}

export function unknownRun(workflowId: string, runId: string, cause: unknown): ClientError {
  const message = [
    `${workflowId} has no run ${JSON.stringify(runId)};`,
    { needsService: '`rekindle list -o json` shows the run ids.' },
    'Omit --run for the latest run.',
  ];
  return new ClientError('unknown-run', message, { cause });
}

export function unreachable({ doing, place }: CallContext, details: string, options: ErrorOptions): ClientError {
  const message =
    `could not ${doing}: Temporal at ${place.address} is unreachable (${details}). ` +
    'Recoveries continue when it is available again; run `rekindle doctor` for details.';
  return new ClientError('unreachable', message, options);
}

function noWorker({ doing, place, workflowId }: CallContext, options: ErrorOptions): ClientError {
  const [, cluster = ''] = workflowId?.split('/') ?? [];
  const message = [
    `could not ${doing}: no worker on the task queue ${queueOf(place, cluster)} responded in time.`,
    'The recovery’s state is safe in Temporal, and it continues when a worker returns.',
    { needsService: 'Start one: rekindle worker.' },
    'If one is running, check that it has the same codec keys; run `rekindle doctor` for details.',
  ];
  return new ClientError('no-worker', message, options);
}
