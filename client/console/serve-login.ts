import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { groupOverage } from '../server/caller.ts';
import type { ServerParts } from '../server/server-parts.ts';
import { consoleScript, consoleStyle } from './assets.ts';
import { frame } from './frame.ts';
import { foreignForm, formOf, ownPath, refuseForeign } from './own-forms.ts';
import { loginPage } from './pages/login.ts';

const config = { console: true };

/** What nobody needs a session for: the login, by a token or at the identity provider, and what its page loads. */
export function serveLogin(scope: FastifyInstance, parts: ServerParts): void {
  const { access, sessions, logins } = parts;
  scope.get('/console.css', { config }, async (_request, reply) =>
    reply.type('text/css; charset=utf-8').send(consoleStyle),
  );
  scope.get('/console.js', { config }, async (_request, reply) =>
    reply.type('text/javascript; charset=utf-8').send(consoleScript),
  );
  scope.get('/login', { config }, async (request, reply) => show(parts, reply, nextOf(request), null));
  scope.post('/login', { config }, async (request, reply) => {
    refuseForeign(request);
    const form = formOf(request);
    const next = ownPath(form.get('next'));
    // Before the token is looked at: a guess that comes too soon learns nothing, also when it is right.
    if (tooSoon(parts, request, reply)) return show(parts, reply, next, 'Too many attempts. Wait a minute.', 429);
    const token = (form.get('token') ?? '').trim();
    try {
      request.served.caller = await access.callerOf(`Bearer ${token}`);
    } catch (error) {
      if (!(error instanceof RekindleError && error.code === 'caller-unknown')) throw error;
      logins.wait(addressOf(request));
      const problem =
        error.message === groupOverage ? groupOverage : 'The server does not know this token, or it is over.';
      return show(parts, reply, next, problem, 401);
    }
    return reply.header('set-cookie', sessions.begin(token)).redirect(next, 303);
  });
  if (parts.provider !== null) serveProvider(scope, parts, parts.provider);
  scope.post('/logout', { config }, async (request, reply) => {
    refuseForeign(request);
    const session = sessions.of(request.headers.cookie);
    if (session === null) return reply.redirect('/login', 303);
    if (!sessions.isOwn(session, formOf(request).get('csrf'))) throw foreignForm();
    return reply.header('set-cookie', sessions.end(session)).redirect('/login', 303);
  });
}

/** To the identity provider, and back with what it says. An answer counts only for the browser that was sent. */
function serveProvider(
  scope: FastifyInstance,
  parts: ServerParts,
  provider: NonNullable<ServerParts['provider']>,
): void {
  const { sessions, logins } = parts;
  scope.get('/login/provider', { config }, async (request, reply) => {
    const { address, begun } = await provider.begin(nextOf(request));
    return reply.header('set-cookie', sessions.leave(begun)).redirect(address, 303);
  });
  scope.get('/login/callback', { config }, async (request, reply) => {
    const { login, cookie } = sessions.cameBack(request.headers.cookie);
    reply.header('set-cookie', cookie);
    if (login === null) return show(parts, reply, '/', 'This login was not begun here, or too long ago.', 401);
    const { next } = login;
    if (tooSoon(parts, request, reply)) return show(parts, reply, next, 'Too many attempts. Wait a minute.', 429);
    const query = request.url.split('?')[1] ?? '';
    const scopeRejected = new URLSearchParams(query).get('error') === 'invalid_scope';
    if (scopeRejected && login.addedGroups) {
      const { address, begun } = await provider.begin(next, { mayAddGroups: false });
      return reply.header('set-cookie', sessions.leave(begun)).redirect(address, 303);
    }
    let problem = scopeRejected
      ? `${provider.name} rejected a requested scope. An administrator must correct REKINDLE_OIDC_SCOPES.`
      : `${provider.name} gives you no role here, or did not log you in.`;
    try {
      const caller = await provider.end(query, login);
      if (caller !== null) return reply.header('set-cookie', sessions.begin(caller)).redirect(next, 303);
    } catch (error) {
      if (!(error instanceof RekindleError && error.code === 'caller-unknown')) throw error;
      problem = error.message;
    }
    logins.wait(addressOf(request));
    return show(parts, reply, next, problem, 401);
  });
}

function show({ provider }: ServerParts, reply: FastifyReply, next: string, problem: string | null, status = 200) {
  const content = loginPage(next, problem, provider?.name ?? null);
  return reply
    .code(status)
    .type('text/html; charset=utf-8')
    .send(frame({ title: 'Log in', caller: null, content }));
}

function nextOf({ query }: FastifyRequest): string {
  return ownPath((query as { readonly next?: unknown }).next);
}

function addressOf({ ip }: FastifyRequest): string {
  return `login ${ip}`;
}

function tooSoon({ logins }: ServerParts, request: FastifyRequest, reply: FastifyReply): boolean {
  const waitSeconds = logins.exhausted(addressOf(request));
  if (waitSeconds > 0) reply.header('retry-after', `${waitSeconds}`);
  return waitSeconds > 0;
}
