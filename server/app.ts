import { randomUUID } from 'node:crypto';
import type { Socket } from 'node:net';
import fastify, { type FastifyInstance, type FastifyReply, type FastifyRequest } from 'fastify';
import { JsonError, parseStrictJson } from '../config/files/strict-json.ts';
import { decodeText, TextFileError } from '../config/files/text-file.ts';
import { RekindleError } from '../errors/rekindle-error.ts';
import { sanitizeLine, toDisplayJson } from '../lib/sanitize.ts';
import { scenarios } from '../workflows/scenarios/index.ts';
import type { ServerParts } from './api/operation.ts';
import { type Problem, toProblem } from './api/problem.ts';
import { operations } from './api/routes/operations.ts';
import { serveOperation } from './api/serve-operation.ts';
import { basicToBearer } from './auth/access.ts';
import { createRateLimiter, enforceRateLimit, type RateLimiter } from './auth/rate-limiter.ts';
import { getVerifiedCertificate } from './auth/tls.ts';
import { serveConsole } from './console/serve-console.ts';

/** The input limit of the strict JSON parser. */
const bodyLimit = 1024 * 1024;
/** Time to receive a whole request, so that a slow client cannot hold a connection. */
const requestTimeout = 30_000;

/** Builds the HTTP server without listening. An unauthenticated caller cannot even learn which API routes exist. */
export function createServer(parts: ServerParts): FastifyInstance {
  const { api, tls, audit } = parts;
  const server = fastify({
    bodyLimit,
    requestTimeout,
    // During shutdown, requests on open connections are still served.
    return503OnClosing: false,
    https: tls,
    trustProxy: (_address: string, hop: number) => hop < parts.proxies,
    genReqId: () => randomUUID(),
    exposeHeadRoutes: false,
    routerOptions: { maxParamLength: 3_000 },
    // For a malformed URL. This runs before any hook, so there is no caller yet.
    frameworkErrors: (error, _request, reply) => sendProblem(error, toProblem(error), reply as FastifyReply),
  }) as FastifyInstance;

  const limiter = createRateLimiter(server, {
    ...parts.rateLimit,
    keyGenerator: ({ served: { caller }, ip }) =>
      caller === null ? `address ${ip}` : `caller ${caller.issuer} ${caller.actor}`,
  });
  server.decorateRequest('served');
  server.addHook('onRequest', async (request, reply) => {
    request.served = { caller: null, workflowId: null, code: null, started: [] };
    reply.headers({ 'cache-control': 'no-store', 'x-content-type-options': 'nosniff', 'x-request-id': request.id });
    if (!isHealth(request) && !isConsole(request)) await authenticate(parts, limiter, request);
  });
  server.addHook('onSend', async (_request, reply) => {
    // Tells the client not to reuse a connection that is about to close.
    if (api.closing.aborted) reply.header('connection', 'close');
  });
  server.setErrorHandler((error, request, reply) => {
    const problem = makeRetryableForWebhook(request, toProblem(error));
    // Set before sending, because the audit entry is written on send.
    request.served.code = problem.code;
    if (problem.status === 500) parts.defect(error, request.id);
    sendProblem(error, problem, reply);
  });
  server.setNotFoundHandler(async (request) => {
    throw new RekindleError('route-unknown', describeUnknownRoute(request));
  });
  server.removeAllContentTypeParsers();
  server.addContentTypeParser(
    'application/json',
    { parseAs: 'buffer' },
    async (_request: FastifyRequest, body: string | Buffer) => parseJsonBody(body as Buffer),
  );
  server.get('/healthz', async () => ({ status: 'ok' }));
  server.get('/readyz', async (_request, reply) => {
    const ready = !api.closing.aborted && (await parts.ready());
    return reply.code(ready ? 200 : 503).send({ status: ready ? 'ok' : 'not ready' });
  });
  for (const operation of operations) serveOperation(server, api, operation, audit);
  serveConsole(server, parts, limiter);
  return server;
}

/** The API does not accept sessions, and the console does not accept bearer tokens. */
function isConsole({ routeOptions }: FastifyRequest): boolean {
  return routeOptions.config?.console === true;
}

function isHealth({ routeOptions: { url }, method }: FastifyRequest): boolean {
  return method === 'GET' && (url === '/healthz' || url === '/readyz');
}

/** Rate-limits authenticated requests by identity, and failed ones by IP address. */
async function authenticate({ access }: ServerParts, limiter: RateLimiter, request: FastifyRequest): Promise<void> {
  const { authorization } = request.headers;
  try {
    request.served.caller = isWebhook(request)
      ? await access.callerOf(basicToBearer(authorization), getVerifiedCertificate(request.raw.socket))
      : await access.callerOf(authorization);
  } finally {
    await enforceRateLimit(limiter, request);
  }
}

function isWebhook({ routeOptions }: FastifyRequest): boolean {
  return routeOptions.config?.webhook === true;
}

/** Alertmanager retries after 5xx, but drops a notification after any 4xx, including 429. */
function makeRetryableForWebhook(request: FastifyRequest, problem: Problem): Problem {
  const passes = problem.status === 429 || problem.status === 408;
  return passes && isWebhook(request) ? { ...problem, status: 503 } : problem;
}

function sendProblem(error: unknown, problem: Problem, reply: FastifyReply): void {
  const { waitSeconds } = (error instanceof RekindleError ? error.details : {}) as { readonly waitSeconds?: number };
  if (waitSeconds !== undefined) reply.header('retry-after', `${waitSeconds}`);
  if (problem.status === 401) reply.header('www-authenticate', 'Bearer');
  reply.code(problem.status).type('application/problem+json').send(toDisplayJson(problem));
}

/** An empty body counts as an empty object, because most bodies are optional. */
function parseJsonBody(body: Buffer): unknown {
  try {
    const text = decodeText(body, 'the body');
    return text.trim() === '' ? {} : parseStrictJson(text);
  } catch (cause) {
    if (cause instanceof TextFileError)
      throw new RekindleError('request-unreadable', `the body ${cause.reason} Nothing was changed`, { cause });
    if (!(cause instanceof JsonError)) throw cause;
    throw new RekindleError('request-unreadable', `the body is ${cause.message}; nothing was changed`, { cause });
  }
}

function describeUnknownRoute({ method, url }: FastifyRequest): string {
  const asked = sanitizeLine(`${method} ${url.slice(0, 200)}`);
  const started = method === 'POST' && /^\/v1\/recoveries\/[^/]*$/.test(url);
  return `no route matches ${asked}${started ? `; available scenarios: ${scenarios.map(({ slug }) => slug).join(', ')}` : ''}`;
}

/** A request waits at most 10 s for a worker. */
const shutdownGraceMs = 15_000;
/** Time that a new connection has to send its request during shutdown. */
const idleCheckMs = 100;

/**
 * Returns a graceful shutdown function: it stops accepting connections, gives requests in flight 15 s to finish, and
 * closes the rest.
 */
export function createGracefulShutdown(server: FastifyInstance): () => Promise<void> {
  const { server: http } = server;
  const connections = new Set<Socket>();
  let underWay = 0;
  // Node.js does not track connections before their TLS handshake, and would wait two minutes for them.
  http.on('connection', (socket: Socket) => {
    connections.add(socket);
    socket.once('close', () => connections.delete(socket));
  });
  http.on('request', (_request, answer) => {
    underWay += 1;
    answer.once('close', () => {
      underWay -= 1;
    });
  });
  const closeAll = () => {
    for (const socket of connections) socket.destroy();
  };
  return async () => {
    const late = setTimeout(closeAll, shutdownGraceMs);
    // Browsers open connections that they may never use.
    const unused = setInterval(() => {
      if (underWay === 0) closeAll();
    }, idleCheckMs);
    try {
      await server.close();
    } finally {
      clearTimeout(late);
      clearInterval(unused);
    }
  };
}
