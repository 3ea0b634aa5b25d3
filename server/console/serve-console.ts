/**
 * The web console: server-rendered pages for following, approving and starting recoveries. It calls the API's
 * operations, so roles and the audit log apply unchanged.
 */
import cookie from '@fastify/cookie';
import csrfProtection from '@fastify/csrf-protection';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { Html } from '../../client/reports/html/html.ts';
import { html, withCode } from '../../client/reports/html/html.ts';
import { list } from '../../client/reports/html/page.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { ServerParts } from '../api/operation.ts';
import type { Problem } from '../api/problem.ts';
import { toProblem } from '../api/problem.ts';
import { enforceRateLimit, type RateLimiter } from '../auth/rate-limiter.ts';
import type { BrowserSession } from '../auth/sessions.ts';
import { ClusterMonitor } from './cluster-monitor.ts';
import { contentPolicy, createCsrfError, getForm, rejectCrossSite, renderPage } from './frame.ts';
import { type ConsoleRoute, routes } from './routes.ts';
import { serveLogin } from './serve-login.ts';

declare module 'fastify' {
  interface FastifyRequest {
    /** The console session. Null before the login. */
    session: BrowserSession | null;
  }
}

/** The largest field is a comment. */
const maxFormBytes = 64 * 1024;
const htmlContentType = 'text/html; charset=utf-8';

export function serveConsole(server: FastifyInstance, parts: ServerParts, limiter: RateLimiter): void {
  server.decorateRequest('session', null);
  server.register(async (scope) => {
    await scope.register(cookie);
    await scope.register(csrfProtection, {
      // In this mode the plugin reads the secret from `request.session`, and sets no cookie of its own.
      sessionPlugin: '@fastify/session',
      sessionKey: 'secret',
      getToken: (request) => getForm(request).get('csrf') ?? '',
    });
    scope.addContentTypeParser(
      'application/x-www-form-urlencoded',
      { parseAs: 'string', bodyLimit: maxFormBytes },
      async (_request: FastifyRequest, body: string | Buffer) => new URLSearchParams(String(body)),
    );
    scope.addHook('onRequest', async (_request, reply) => {
      reply.header('content-security-policy', contentPolicy);
    });
    scope.setErrorHandler((error, request, reply) => sendProblemPage(parts, error, request, reply));
    serveLogin(scope, parts);
    const monitor = new ClusterMonitor(parts.api);
    scope.addHook('onClose', async () => monitor.stop());
    for (const route of routes) servePage(scope, parts, limiter, monitor, route);
  });
}

function servePage(
  scope: FastifyInstance,
  parts: ServerParts,
  limiter: RateLimiter,
  monitor: ClusterMonitor,
  route: ConsoleRoute,
): void {
  const { method, path, handle } = route;
  scope.route({
    method,
    url: path,
    config: { console: true },
    onRequest: async (request, reply) => {
      request.session = parts.sessions.find(request);
      const known =
        request.session !== null && (await authenticateSession(parts, limiter, request, request.session.proof));
      // A form submitted after the session expired is discarded. The login returns to the form's page.
      if (!known) return reply.redirect(`/login?next=${encodeURIComponent(request.url.replace(/\/act$/, ''))}`, 303);
    },
    handler: async (request, reply) => {
      const { session, served } = request;
      if (session === null || served.caller === null)
        throw new RekindleError('caller-unknown', 'the request is not authenticated');
      const form = method === 'POST' ? getForm(request) : new URLSearchParams();
      const csrf = reply.generateCsrf();
      const answer = await handle({ parts, monitor, request, session, csrf, caller: served.caller, form });
      if ('goTo' in answer) return reply.redirect(answer.goTo, 303);
      if ('whole' in answer)
        return reply
          .headers(answer.headers ?? {})
          .type(htmlContentType)
          .send(answer.whole);
      return reply.type(htmlContentType).send(renderPage({ ...answer, caller: served.caller, csrf, path }));
    },
    ...(method === 'POST' && {
      preHandler: [rejectCrossSite, scope.csrfProtection],
      onSend: async (request: FastifyRequest, reply: FastifyReply) => route.audit(request, reply, parts.audit),
    }),
  });
}

/** Authenticates the session's token again, because it may have been revoked. */
async function authenticateSession(
  { access }: ServerParts,
  limiter: RateLimiter,
  request: FastifyRequest,
  proof: BrowserSession['proof'],
): Promise<boolean> {
  try {
    request.served.caller = typeof proof === 'string' ? await access.callerOf(`Bearer ${proof}`) : proof;
    await enforceRateLimit(limiter, request);
    return true;
  } catch (error) {
    if (error instanceof RekindleError && error.code === 'caller-unknown') return false;
    throw error;
  }
}

function sendProblemPage({ defect }: ServerParts, error: unknown, request: FastifyRequest, reply: FastifyReply): void {
  const isCsrfError = (error as { readonly code?: unknown } | null)?.code === 'FST_CSRF_INVALID_TOKEN';
  const problem = toProblem(isCsrfError ? createCsrfError() : error);
  request.served.code = problem.code;
  if (problem.status === 500) defect(error, request.id);
  const content: Html = problemPage(problem);
  const csrf = request.session === null ? '' : reply.generateCsrf();
  reply
    .code(problem.status)
    .type(htmlContentType)
    .send(renderPage({ title: problem.title, caller: request.served.caller, csrf, content }));
}

function problemPage({ title, detail, next, problems = [] }: Problem): Html {
  return html`<h1>${title}</h1>
<p class="problem" role="alert">${withCode(detail)}</p>
${problems.length === 0 ? '' : list(problems.map(({ path, expected, advice }) => html`<strong>${path}</strong>: expected ${expected}. ${advice}`))}
${next === undefined ? '' : html`<p><strong>Next:</strong> ${withCode(next)}</p>\n`}<p><a href="/">Back to the overview</a></p>`;
}
