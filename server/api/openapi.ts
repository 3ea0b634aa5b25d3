import { z } from 'zod';
import type { Operation } from './operation.ts';
import { problem } from './response-schemas.ts';

type Json = Record<string, unknown>;

/** Unauthenticated probes for load balancers and kubelets. */
const health: Json = Object.fromEntries(
  [
    ['/healthz', 'live', 'Liveness probe'],
    ['/readyz', 'ready', 'Readiness probe: 200 if Temporal is reachable, otherwise 503'],
  ].map(([path, operationId, summary]) => [
    path,
    {
      get: {
        operationId,
        summary,
        security: [],
        responses: { 200: { description: 'Healthy.' }, 503: { description: 'Unhealthy.' } },
      },
    },
  ]),
);

/** Builds the OpenAPI 3.1 document from the schemas that the server validates with. */
export function buildOpenApi(operations: readonly Operation[], version: string): Json {
  const paths: Record<string, Json> = {};
  for (const one of operations) {
    const path = paths[one.path] ?? {};
    paths[one.path] = path;
    path[one.method.toLowerCase()] = describeOperation(one);
  }
  return {
    openapi: '3.1.0',
    info: {
      title: 'Rekindle',
      version,
      description:
        'Durable disaster recovery for Kubernetes on AWS. A workflow id is one path segment: encode its slashes as %2F.',
      license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
    },
    servers: [{ url: '/' }],
    security: [{ token: [] }],
    paths: { ...paths, ...health },
    components: {
      securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
      schemas: { Problem: jsonSchema(problem) },
      responses: {
        Problem: {
          description: 'The request failed. `code` and `detail` give the cause, and `next` suggests a fix.',
          content: { 'application/problem+json': { schema: { $ref: '#/components/schemas/Problem' } } },
        },
      },
    },
  };
}

function describeOperation(operation: Operation): Json {
  const { id, summary, role, path, query, body, headers, status, otherStatuses, answers } = operation;
  const content = Object.fromEntries(
    Object.entries(answers).map(([type, schema]) => [type, { schema: jsonSchema(schema) }]),
  );
  const refused = { $ref: '#/components/responses/Problem' };
  return {
    operationId: id,
    summary,
    description: `Requires the ${role} role.`,
    parameters: [
      ...(path.includes('{workflowId}')
        ? [parameter('path', 'workflowId', true, { type: 'string', minLength: 1, maxLength: 500 })]
        : []),
      ...queryParameters(query),
      ...Object.entries(headers).map(([name, { required, description }]) =>
        // The server ignores an invalid optional header, so only required headers declare a limit.
        parameter('header', name, required, { type: 'string', ...(required && { maxLength: 255 }) }, description),
      ),
    ],
    ...(body !== null && {
      requestBody: {
        required: !body.safeParse({}).success,
        content: { 'application/json': { schema: withoutRequester(jsonSchema(body)) } },
      },
    }),
    responses: {
      [status]: { description: 'Success.', content },
      ...Object.fromEntries(
        Object.entries(otherStatuses).map(([other, description]) => [
          other,
          { description, ...(other !== '204' && { content }) },
        ]),
      ),
      ...Object.fromEntries(listErrorStatuses(operation).map((one) => [one, refused])),
    },
  };
}

/** Lists every possible error status, because generated clients handle no others. */
function listErrorStatuses({ path, body, webhook, refusals }: Operation): number[] {
  const ofRecovery = path.includes('{workflowId}') ? [404, 409] : [];
  const ofBody = body === null ? [] : [413, 415];
  const all = [400, 401, 403, ...ofRecovery, ...ofBody, ...refusals, ...(webhook ? [] : [429]), 500, 503];
  return [...new Set(all)];
}

function queryParameters(query: z.ZodType): Json[] {
  const { properties = {}, required = [] } = jsonSchema(query) as {
    properties?: Record<string, Json>;
    required?: string[];
  };
  return Object.entries(properties).map(([name, { description, ...schema }]) =>
    parameter('query', name, required.includes(name), schema, description),
  );
}

function parameter(place: string, name: string, required: boolean, schema: Json, description?: unknown): Json {
  return { in: place, name, required, ...(description !== undefined && { description }), schema };
}

/** The server sets the requester fields from the authenticated caller. */
function withoutRequester(schema: Json): Json {
  const {
    requestedBy: _,
    requestProof: _proof,
    requesterAccount: _account,
    ...properties
  } = (schema.properties ?? {}) as Json;
  return { ...schema, properties };
}

function jsonSchema(schema: z.ZodType): Json {
  const { $schema: _, ...rest } = z.toJSONSchema(schema, { io: 'input', target: 'draft-2020-12' });
  return rest;
}
