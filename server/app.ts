import { randomUUID } from 'node:crypto';
import type { Socket } from 'node:net';
import fastify, { type FastifyInstance, type FastifyReply, type FastifyRequest } from 'fastify';
import { JsonError, parseStrictJson } from '../config/files/strict-json.ts';
import { decodeText, TextFileError } from '../config/files/text-file.ts';
import { RekindleError } from '../errors/rekindle-error.ts';
import { shownJson, shownLine } from '../lib/shown-text.ts';
import { scenarios } from '../workflows/scenarios/index.ts';
import type { ServerParts } from './api/operation.ts';
import { type Problem, problemOf } from './api/problem.ts';
import { operations } from './api/routes/operations.ts';
import { serveOperation } from './api/serve-operation.ts';
import { asBearer } from './auth/access.ts';
import { provedCertificate } from './auth/tls.ts';
import { serveConsole } from './console/serve-console.ts';

/** The longest input that strict JSON takes. */
const bodyLimit = 1024 * 1024;
/** For a request to come in whole; whoever sends a byte a second must not hold a connection. */
const requestTimeout = 30_000;

/** The HTTP API, not listening yet. Nothing but health is answered to whoever proved nothing, not even what routes there are. */
export function createServer(parts: ServerParts): FastifyInstance {
  const { api, tls, audit } = parts;
  const server = fastify({
    bodyLimit,
    requestTimeout,
    // A call that comes while the server ends, on a connection that is still open, is answered like those before it.
    return503OnClosing: false,
    https: tls,
    trustProxy: (_address: string, hop: number) => hop < parts.proxies,
    genReqId: () => randomUUID(),
    exposeHeadRoutes: false,
    routerOptions: { maxParamLength: 3_000 },
    // Of an address that cannot be read: before any hook, so nobody is known yet.
    frameworkErrors: (error, _request, reply) => refuse(error, problemOf(error), reply as FastifyReply),
  }) as FastifyInstance;

  server.decorateRequest('served');
  server.addHook('onRequest', async (request, reply) => {
    request.served = { caller: null, workflowId: null, code: null, started: [] };
    reply.headers({ 'cache-control': 'no-store', 'x-content-type-options': 'nosniff', 'x-request-id': request.id });
    if (!isHealth(request) && !isConsole(request)) await authenticate(parts, request);
  });
  server.addHook('onSend', async (_request, reply) => {
    // So that the caller sends nothing more on a connection that is about to close.
    if (api.closing.aborted) reply.header('connection', 'close');
  });
  server.setErrorHandler((error, request, reply) => {
    const problem = forCaller(request, problemOf(error));
    // Before the answer, with which the audit log gets its line.
    request.served.code = problem.code;
    if (problem.status === 500) parts.defect(error, request.id);
    refuse(error, problem, reply);
  });
  server.setNotFoundHandler(async (request) => {
    throw new RekindleError('route-unknown', unknownRoute(request));
  });
  server.removeAllContentTypeParsers();
  server.addContentTypeParser(
    'application/json',
    { parseAs: 'buffer' },
    async (_request: FastifyRequest, body: string | Buffer) => parsed(body as Buffer),
  );
  server.get('/healthz', async () => ({ status: 'ok' }));
  server.get('/readyz', async (_request, reply) => {
    const ready = !api.closing.aborted && (await parts.ready());
    return reply.code(ready ? 200 : 503).send({ status: ready ? 'ok' : 'not ready' });
  });
  for (const operation of operations) serveOperation(server, api, operation, audit);
  serveConsole(server, parts);
  return server;
}

/** Sessions are no proof for the API, nor tokens for pages: see `server/console/`. */
function isConsole({ routeOptions }: FastifyRequest): boolean {
  return routeOptions.config?.console === true;
}

function isHealth({ routeOptions: { url }, method }: FastifyRequest): boolean {
  return method === 'GET' && (url === '/healthz' || url === '/readyz');
}

/** Whoever proves nothing is slowed down by address, everybody else by who it is. */
async function authenticate({ access, pace }: ServerParts, request: FastifyRequest): Promise<void> {
  const slow = (who: string) => {
    const waitSeconds = pace.wait(who);
    if (waitSeconds === 0) return;
    throw new RekindleError('too-many-calls', 'too many calls in a short time', { details: { waitSeconds } });
  };
  const { authorization } = request.headers;
  try {
    request.served.caller = isWebhook(request)
      ? await access.callerOf(asBearer(authorization), provedCertificate(request.raw.socket))
      : await access.callerOf(authorization);
  } catch (error) {
    slow(`address ${request.ip}`);
    throw error;
  }
  slow(`caller ${request.served.caller.issuer} ${request.served.caller.actor}`);
}

function isWebhook({ routeOptions }: FastifyRequest): boolean {
  return routeOptions.config?.webhook === true;
}

/** Alertmanager drops what is answered with 4xx, 429 too, and sends it again after 5xx. */
function forCaller(request: FastifyRequest, problem: Problem): Problem {
  const passes = problem.status === 429 || problem.status === 408;
  return passes && isWebhook(request) ? { ...problem, status: 503 } : problem;
}

function refuse(error: unknown, problem: Problem, reply: FastifyReply): void {
  const { waitSeconds } = (error instanceof RekindleError ? error.details : {}) as { readonly waitSeconds?: number };
  if (waitSeconds !== undefined) reply.header('retry-after', `${waitSeconds}`);
  if (problem.status === 401) reply.header('www-authenticate', 'Bearer');
  reply.code(problem.status).type('application/problem+json').send(shownJson(problem));
}

/** Nothing at all is as good as an empty object: most bodies are optional. */
function parsed(body: Buffer): unknown {
  try {
    const text = decodeText(body, 'the body');
    return text.trim() === '' ? {} : parseStrictJson(text);
  } catch (cause) {
    if (cause instanceof TextFileError)
      throw new RekindleError('request-unreadable', `the body ${cause.reason} Nothing was done`, { cause });
    if (!(cause instanceof JsonError)) throw cause;
    throw new RekindleError('request-unreadable', `the body is ${cause.message}; nothing was done`, { cause });
  }
}

function unknownRoute({ method, url }: FastifyRequest): string {
  const asked = shownLine(`${method} ${url.slice(0, 200)}`);
  const started = method === 'POST' && /^\/v1\/recoveries\/[^/]*$/.test(url);
  return `there is no ${asked}${started ? `; what can be started: ${scenarios.map(({ slug }) => slug).join(', ')}` : ''}`;
}

/** A call waits ten seconds for a worker at most. */
const lastCallsMs = 15_000;
/** Whoever has just connected gets that long to say what they want. */
const lookMs = 100;

/**
 * Gives what ends a server: it takes no new connections, lets calls that are under way be answered, and then closes what is left. A call that
 * is not answered in 15 s is cut off.
 */
export function orderlyEnd(server: FastifyInstance): () => Promise<void> {
  const { server: http } = server;
  const connections = new Set<Socket>();
  let underWay = 0;
  // Those of Node.js lack connections that never came to speak TLS, and would wait two minutes for them.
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
    const late = setTimeout(closeAll, lastCallsMs);
    // Browsers open connections that they may never use.
    const unused = setInterval(() => {
      if (underWay === 0) closeAll();
    }, lookMs);
    try {
      await server.close();
    } finally {
      clearTimeout(late);
      clearInterval(unused);
    }
  };
}
