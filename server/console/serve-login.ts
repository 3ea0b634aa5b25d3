import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { type Html, html } from '../../client/reports/html/html.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { ServerParts } from '../api/operation.ts';
import { groupOverage } from '../auth/caller.ts';
import { acceptsLoginLink } from '../auth/login-link.ts';
import { createRateLimiter, type RateLimiter } from '../auth/rate-limiter.ts';
import { getForm, hiddenFields, rejectCrossSite, renderPage, toLocalPath } from './frame.ts';
import { consoleScript } from './script.ts';
import { consoleStyle } from './style.ts';

const config = { console: true };
/** Failed logins allowed per address. */
const failureLimit = { max: 10, timeWindow: 5 * 60_000 };

/** The routes that need no session: token login, OIDC login and static assets. */
export function serveLogin(scope: FastifyInstance, parts: ServerParts): void {
  const { access, sessions } = parts;
  const failures = createRateLimiter(scope, failureLimit);
  scope.get('/console.css', { config }, async (_request, reply) =>
    reply.type('text/css; charset=utf-8').send(consoleStyle),
  );
  scope.get('/console.js', { config }, async (_request, reply) =>
    reply.type('text/javascript; charset=utf-8').send(consoleScript),
  );
  scope.get('/login', { config }, async (request, reply) => sendLoginPage(parts, reply, getNextPath(request), null));
  scope.post('/login', { config, preHandler: rejectCrossSite }, async (request, reply) => {
    const form = getForm(request);
    const next = toLocalPath(form.get('next'));
    // Checked before the token, so that a throttled attempt learns nothing, even if it is correct.
    if (await isThrottled(failures, request, reply))
      return sendLoginPage(parts, reply, next, 'Too many failed logins. Try again in a few minutes.', 429);
    const token = (form.get('token') ?? '').trim();
    try {
      request.served.caller = await access.callerOf(`Bearer ${token}`);
    } catch (error) {
      if (!(error instanceof RekindleError && error.code === 'caller-unknown')) throw error;
      await failures(request);
      const problem = error.message === groupOverage ? groupOverage : 'This token is unknown or has expired.';
      return sendLoginPage(parts, reply, next, problem, 401);
    }
    return sessions.create(reply, token).redirect(next, 303);
  });
  const { loginLink } = parts;
  if (loginLink !== undefined) {
    scope.get('/login/link', { config }, async (request, reply) =>
      acceptsLoginLink(loginLink, request, Date.now())
        ? sessions.create(reply, loginLink.token).redirect('/', 303)
        : sendLoginPage(parts, reply, '/', 'This link is invalid or has expired. Log in with a token.', 401),
    );
  }
  if (parts.provider !== null) serveProvider(scope, parts, parts.provider, failures);
  const requireSession = async (request: FastifyRequest, reply: FastifyReply) => {
    request.session = sessions.find(request);
    if (request.session === null) return reply.redirect('/login', 303);
  };
  const preHandler = [rejectCrossSite, requireSession, scope.csrfProtection];
  scope.post('/logout', { config, preHandler }, async ({ session }, reply) => {
    if (session !== null) sessions.revoke(reply, session);
    return reply.redirect('/login', 303);
  });
}

/** The OIDC redirect and callback. A callback is valid only in the browser that started the login. */
function serveProvider(
  scope: FastifyInstance,
  parts: ServerParts,
  provider: NonNullable<ServerParts['provider']>,
  failures: RateLimiter,
): void {
  const { sessions } = parts;
  scope.get('/login/provider', { config }, async (request, reply) => {
    const { address, begun } = await provider.begin(getNextPath(request));
    return sessions.saveLogin(reply, begun).redirect(address, 303);
  });
  scope.get('/login/callback', { config }, async (request, reply) => {
    const login = sessions.takeLogin(request, reply);
    if (login === null)
      return sendLoginPage(
        parts,
        reply,
        '/',
        'This login has expired or was started in another browser. Log in again.',
        401,
      );
    const { next } = login;
    if (await isThrottled(failures, request, reply))
      return sendLoginPage(parts, reply, next, 'Too many failed logins. Try again in a few minutes.', 429);
    const query = request.url.split('?')[1] ?? '';
    const scopeRejected = new URLSearchParams(query).get('error') === 'invalid_scope';
    if (scopeRejected && login.addedGroups) {
      const { address, begun } = await provider.begin(next, { mayAddGroups: false });
      return sessions.saveLogin(reply, begun).redirect(address, 303);
    }
    let problem = scopeRejected
      ? `${provider.name} rejected a requested scope. An administrator must correct REKINDLE_OIDC_SCOPES.`
      : `The login at ${provider.name} failed, or your account has no Rekindle role.`;
    try {
      const caller = await provider.end(query, login);
      if (caller !== null) return sessions.create(reply, caller).redirect(next, 303);
    } catch (error) {
      if (!(error instanceof RekindleError && error.code === 'caller-unknown')) throw error;
      problem = error.message;
    }
    await failures(request);
    return sendLoginPage(parts, reply, next, problem, 401);
  });
}

function sendLoginPage(
  { provider }: ServerParts,
  reply: FastifyReply,
  next: string,
  problem: string | null,
  status = 200,
) {
  const content = loginPage(next, problem, provider?.name ?? null);
  return reply
    .code(status)
    .type('text/html; charset=utf-8')
    .send(renderPage({ title: 'Log in', caller: null, content }));
}

function getNextPath({ query }: FastifyRequest): string {
  return toLocalPath((query as { readonly next?: unknown }).next);
}

async function isThrottled(failures: RateLimiter, request: FastifyRequest, reply: FastifyReply): Promise<boolean> {
  const waitSeconds = await failures(request, { increment: false });
  if (waitSeconds > 0) reply.header('retry-after', `${waitSeconds}`);
  return waitSeconds > 0;
}

/** `next` is the local path to open after the login. `provider` is null without OIDC. */
function loginPage(next: string, problem: string | null, provider: string | null): Html {
  return html`<div class="card login"><h1>Log in to Rekindle</h1>
${problem === null ? '' : html`<p class="problem" role="alert">${problem}</p>\n`}${provider === null ? '' : html`<p><a class="button main" href="/login/provider?next=${encodeURIComponent(next)}">Log in with ${provider}</a></p>\n`}<form class="fields" method="post" action="/login">${hiddenFields({ next })}
<label>API token
<input type="password" name="token" autocomplete="current-password" required maxlength="3000" autofocus /></label>
<button class="main">Log in</button>
</form>
<p class="quiet">Ask the server’s administrator for a token. Its role determines your permissions.</p></div>`;
}
