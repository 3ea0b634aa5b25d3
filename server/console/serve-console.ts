import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { Html } from '../../client/reports/html/html.ts';
import { html, withCode } from '../../client/reports/html/html.ts';
import { list } from '../../client/reports/html/page.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { ServerParts } from '../api/operation.ts';
import type { Problem } from '../api/problem.ts';
import { problemOf } from '../api/problem.ts';
import type { ConsoleSession } from '../auth/sessions.ts';
import { contentPolicy, foreignForm, formOf, frame, refuseForeign } from './frame.ts';
import { type ConsoleRoute, routes } from './routes.ts';
import { serveLogin } from './serve-login.ts';

declare module 'fastify' {
  interface FastifyRequest {
    /** Of a page of the console; null before the login. */
    session: ConsoleSession | null;
  }
}

/** Comments are the longest that a form says. */
const longestForm = 64 * 1024;
const page = 'text/html; charset=utf-8';

/** The pages below `/`. They do what the API does, by the same operations and with the same roles and audit log. */
export function serveConsole(server: FastifyInstance, parts: ServerParts): void {
  server.decorateRequest('session', null);
  server.register(async (scope) => {
    scope.addContentTypeParser(
      'application/x-www-form-urlencoded',
      { parseAs: 'string', bodyLimit: longestForm },
      async (_request: FastifyRequest, body: string | Buffer) => new URLSearchParams(String(body)),
    );
    scope.addHook('onRequest', async (_request, reply) => {
      reply.header('content-security-policy', contentPolicy);
    });
    scope.setErrorHandler((error, request, reply) => refuse(parts, error, request, reply));
    serveLogin(scope, parts);
    for (const route of routes) servePage(scope, parts, route);
  });
}

function servePage(scope: FastifyInstance, parts: ServerParts, route: ConsoleRoute): void {
  const { method, path, handle } = route;
  scope.route({
    method,
    url: path,
    config: { console: true },
    onRequest: async (request, reply) => {
      request.session = parts.sessions.of(request.headers.cookie);
      const known = request.session !== null && (await knows(parts, request, request.session.proof));
      // A form that comes too late is lost; the way goes on at the page that it was on.
      if (!known) return reply.redirect(`/login?next=${encodeURIComponent(request.url.replace(/\/act$/, ''))}`, 303);
    },
    handler: async (request, reply) => {
      const { session, served } = request;
      if (session === null || served.caller === null)
        throw new RekindleError('caller-unknown', 'nobody is known to call');
      const form = method === 'POST' ? formOf(request) : new URLSearchParams();
      if (method === 'POST') {
        refuseForeign(request);
        if (!parts.sessions.isOwn(session, form.get('csrf'))) throw foreignForm();
      }
      const answer = await handle({ parts, request, session, caller: served.caller, form });
      if ('goTo' in answer) return reply.redirect(answer.goTo, 303);
      if ('whole' in answer)
        return reply
          .headers(answer.headers ?? {})
          .type(page)
          .send(answer.whole);
      return reply.type(page).send(frame({ ...answer, caller: served.caller, csrf: session.secret }));
    },
    ...(method === 'POST' && {
      onSend: async (request: FastifyRequest, reply: FastifyReply) => route.audit(request, reply, parts.audit),
    }),
  });
}

/** Whether a session still counts: its token may have been taken back a moment ago. */
async function knows(
  { access, pace }: ServerParts,
  request: FastifyRequest,
  proof: ConsoleSession['proof'],
): Promise<boolean> {
  try {
    const caller = typeof proof === 'string' ? await access.callerOf(`Bearer ${proof}`) : proof;
    const waitSeconds = pace.wait(`caller ${caller.issuer} ${caller.actor}`);
    if (waitSeconds > 0) {
      throw new RekindleError('too-many-calls', 'too many calls in a short time', { details: { waitSeconds } });
    }
    request.served.caller = caller;
    return true;
  } catch (error) {
    if (error instanceof RekindleError && error.code === 'caller-unknown') return false;
    throw error;
  }
}

function refuse({ defect }: ServerParts, error: unknown, request: FastifyRequest, reply: FastifyReply): void {
  const problem = problemOf(error);
  request.served.code = problem.code;
  if (problem.status === 500) defect(error, request.id);
  const content: Html = problemPage(problem);
  const csrf = request.session?.secret ?? '';
  reply
    .code(problem.status)
    .type(page)
    .send(frame({ title: problem.title, caller: request.served.caller, csrf, content }));
}

/** Why something was not done, and the way back. */
function problemPage({ title, detail, next, problems = [] }: Problem): Html {
  return html`<h1>${title}</h1>
<p class="problem" role="alert">${withCode(detail)}</p>
${problems.length === 0 ? '' : list(problems.map(({ path, expected, advice }) => html`<strong>${path}</strong>: expected ${expected}. ${advice}`))}
${next === undefined ? '' : html`<p><strong>Next:</strong> ${withCode(next)}</p>\n`}<p><a href="/">All recoveries</a></p>`;
}
