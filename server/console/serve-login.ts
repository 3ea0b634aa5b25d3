import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { type Html, html } from '../../client/reports/html/html.ts';
import { style } from '../../client/reports/html/page.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { ServerParts } from '../api/operation.ts';
import { groupOverage } from '../auth/caller.ts';
import { createRateLimiter, type RateLimiter } from '../auth/rate-limiter.ts';
import { getForm, hiddenFields, rejectCrossSite, renderPage, toLocalPath } from './frame.ts';

/** Buttons are sized for touch screens. */
const consoleStyle = `${style.text}
header { display: flex; flex-wrap: wrap; gap: .25rem 1rem; justify-content: space-between; align-items: center; padding: .5rem 1rem;
  border-bottom: 1px solid var(--line); }
nav { display: flex; flex-wrap: wrap; }
nav a { padding: .6rem .75rem .6rem 0; }
nav a[aria-current] { font-weight: 600; text-decoration: none; color: inherit; }
header form { display: flex; gap: .5rem; align-items: center; font-size: .9rem; }
.ask { border: 2px solid var(--warn); border-radius: .5rem; padding: .25rem 1rem 1rem; margin: 1rem 0; }
.ask h2 { border: 0; margin: .5rem 0; padding: 0; }
form.act { display: flex; flex-wrap: wrap; gap: .6rem; margin: .75rem 0; }
form.act label, form.fields label { display: block; width: 100%; }
form.fields > * { margin: .9rem 0; }
input:not([type=checkbox]), select, textarea { width: 100%; max-width: 46rem; min-height: 2.75rem; padding: .5rem; font: inherit; color: inherit;
  background: var(--ground); border: 1px solid var(--quiet); border-radius: .35rem; }
input[type=checkbox] { width: 1.5rem; height: 1.5rem; vertical-align: middle; margin-right: .5rem; }
button { min-height: 2.75rem; min-width: 6rem; padding: .5rem 1.1rem; font: inherit; font-weight: 600; border-radius: .35rem; cursor: pointer;
  border: 2px solid var(--link); background: var(--ground); color: var(--link); }
a.button { display: inline-block; padding: .7rem 1.1rem; font-weight: 600; border-radius: .35rem; background: var(--good); color: var(--ground); }
button.main { background: var(--good); border-color: var(--good); color: var(--ground); }
button.danger { border-color: var(--bad); color: var(--bad); }
button.plain { border: 0; min-width: 0; padding: .5rem 0; font-weight: 400; text-decoration: underline; }
.problem { border-left: 4px solid var(--bad); padding-left: .75rem; }
.stale #live { opacity: .55; }
`;

/** Refreshes the live part of a page, and reloads the page when the available actions change. */
const consoleScript = `'use strict';
const live = document.getElementById('live');
const busy = () => [...document.querySelectorAll('textarea, input:not([type=hidden])')].some((field) => field.value !== field.defaultValue);
async function look() {
  let wait = 2000;
  try {
    const answer = await fetch(location.href, { redirect: 'error', headers: { accept: 'text/html' } });
    const page = new DOMParser().parseFromString(await answer.text(), 'text/html');
    const next = page.getElementById('live');
    document.body.classList.toggle('stale', next === null);
    if (next !== null && next.dataset.state !== live.dataset.state && !busy()) return location.reload();
    if (next !== null) live.replaceChildren(...next.childNodes);
    if (next !== null && next.dataset.over === 'yes') return;
  } catch {
    document.body.classList.add('stale');
    wait = 5000;
  }
  setTimeout(look, wait);
}
if (live !== null && live.dataset.over !== 'yes') setTimeout(look, 2000);
`;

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
  return html`<h1>Rekindle</h1>
${problem === null ? '' : html`<p class="problem" role="alert">${problem}</p>\n`}${provider === null ? '' : html`<p><a class="button" href="/login/provider?next=${encodeURIComponent(next)}">Log in with ${provider}</a></p>\n`}<form class="fields" method="post" action="/login">${hiddenFields({ next })}
<label>API token
<input type="password" name="token" autocomplete="current-password" required maxlength="3000" autofocus /></label>
<button class="main">Log in</button>
</form>
<p class="quiet">Ask the server’s administrator for a token. Its role determines your permissions.</p>`;
}
