import { Readable } from 'node:stream';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { z } from 'zod';
import { subjectOf } from '../../client/recoveries/scenario-input.ts';
import { checkInput } from '../../config/check-input.ts';
import { line } from '../../contracts/name-schemas.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { toDisplayJson } from '../../lib/sanitize.ts';
import type { AuditEntry } from '../auth/audit-log.ts';
import { requireRole, requireRoleInAnyScope } from '../auth/authorize.ts';
import { type Caller, formatRoles } from '../auth/caller.ts';
import type { Api, Operation, OperationResponse } from './operation.ts';

/** Facts collected during a request, for its audit log entry. */
export interface RequestAudit {
  caller: Caller | null;
  workflowId: string | null;
  code: string | null;
  /** The recoveries started by a request that can start several. */
  readonly started: string[];
}

declare module 'fastify' {
  interface FastifyRequest {
    served: RequestAudit;
  }
  interface FastifyContextConfig {
    /** See `Operation`. */
    webhook?: boolean;
    /** A console route, which authenticates by session. */
    console?: boolean;
  }
}

const workflowIdSchema = line(500, 'a workflow id');

/** Registers an operation's route. A caller who lacks the role in every scope is rejected before the body is read. */
export function serveOperation(
  server: FastifyInstance,
  api: Api,
  operation: Operation,
  audit: (entry: AuditEntry) => void,
): void {
  const { id, role, method, path, changes, webhook } = operation;
  server.route({
    method,
    url: path.replace('{workflowId}', ':workflowId'),
    config: { webhook },
    onRequest: async ({ served }) => requireRoleInAnyScope(served.caller, role, id),
    handler: async (request, reply) => handleRequest(api, operation, request, reply),
    onSend: async (request, reply) => {
      if (changes) for (const entry of buildAuditEntries(id, request, reply)) audit(entry);
    },
    onResponse: async (_request, reply) => api.metrics.recordCall(id, reply.statusCode, reply.elapsedTime / 1000),
  });
}

/** Unvalidated request data. */
export interface RawRequestData {
  readonly workflowId?: string | undefined;
  readonly query: unknown;
  readonly body: unknown;
  readonly headers: FastifyRequest['headers'];
}

/** Authorizes, validates and runs an operation. Records the audit facts in `served`. */
export async function runOperation(
  api: Api,
  operation: Operation,
  served: RequestAudit,
  { workflowId: named, query, body, headers }: RawRequestData,
): Promise<OperationResponse> {
  const { id, role, everywhere, changes } = operation;
  requireRoleInAnyScope(served.caller, role, id);
  if (everywhere) requireRole(served.caller, role, null, id);
  if (named !== undefined) {
    served.workflowId = validatePart('workflowId', workflowIdSchema, named) as string;
    requireRole(served.caller, role, subjectOf(served.workflowId, changes ? 'all' : 'own'), id);
  }
  const given = await operation.handle(api, {
    caller: served.caller,
    workflowId: served.workflowId ?? '',
    query: validatePart('the query', operation.query, query),
    body: validatePart('the body', operation.body, body),
    headers,
    started: (workflowId) => served.started.push(workflowId),
  });
  if (given.workflowId !== undefined) served.workflowId = given.workflowId;
  return given;
}

async function handleRequest(api: Api, operation: Operation, request: FastifyRequest, reply: FastifyReply) {
  const { headers, query } = request;
  const { workflowId } = request.params as { readonly workflowId?: string };
  // A missing body counts as an empty object. `null` is rejected.
  const asked = request.body === undefined ? {} : request.body;
  const given = await runOperation(api, operation, request.served, { workflowId, query, body: asked, headers });
  reply.code(given.status ?? operation.status).headers(given.headers ?? {});
  const { body, type = 'application/json; charset=utf-8' } = given;
  return reply.type(type).send(typeof body === 'string' || body instanceof Readable ? body : toDisplayJson(body));
}

/** Parses a value and reports all problems at once. Without a schema, the value is ignored. */
function validatePart(what: string, schema: z.ZodType | null, value: unknown): unknown {
  if (schema === null) return {};
  const outcome = checkInput(schema, value);
  if (outcome.ok) return outcome.input;
  const { problems, message } = outcome;
  throw new RekindleError('invalid-input', `${what} is not valid; nothing was changed: ${message}`, {
    details: { problems },
  });
}

/**
 * One entry per request. A request that started several recoveries gets one per recovery, and one more if it then
 * failed.
 */
export function buildAuditEntries(
  action: string,
  { id, ip, served }: FastifyRequest,
  { statusCode: status }: FastifyReply,
): AuditEntry[] {
  const entry: AuditEntry = {
    requestId: id,
    actor: served.caller?.actor ?? null,
    issuer: served.caller?.issuer ?? null,
    ...(served.caller?.account !== undefined && { subject: served.caller.account.subject }),
    role: served.caller === null ? null : formatRoles(served.caller),
    address: ip,
    action,
    target: served.workflowId,
    // The console redirects an anonymous request to the login page, which counts as a refusal.
    outcome: served.caller === null || (status >= 400 && status < 500) ? 'refused' : status < 400 ? 'done' : 'failed',
    status,
    code: served.code ?? (served.caller === null ? 'caller-unknown' : null),
  };
  const started = served.started.map((target): AuditEntry => ({ ...entry, target, outcome: 'done', code: null }));
  return started.length > 0 && status < 400 ? started : [...started, entry];
}
