import type { FastifyRequest } from 'fastify';
import { type Html, html, type Shown } from '../../client/reports/html/html.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { type Caller, formatRoles } from '../auth/caller.ts';

/** Allows same-origin resources and form targets only, and no inline scripts or styles. */
export const contentPolicy =
  "default-src 'none'; style-src 'self'; script-src 'self'; connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

const navigationLinks = {
  '/': 'Recoveries',
  '/start': 'Start',
  '/reports': 'Reports',
  '/readiness': 'Readiness',
  '/runbook': 'Runbook',
} as const;

export interface PageOptions {
  readonly title: string;
  readonly caller: Caller | null;
  readonly content: Shown;
  /** CSRF token for the logout form. */
  readonly csrf?: string;
  /** The content changes over time, so the page reloads periodically if scripts are disabled. */
  readonly live?: boolean;
}

/** Renders a console page. It works without the script, which only refreshes it. */
export function renderPage({ title, caller, content, csrf = '', live = false }: PageOptions): string {
  return html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8" />
<meta name="viewport" content="width=device-width, initial-scale=1" />
<meta name="referrer" content="same-origin" />
${live ? html`<noscript><meta http-equiv="refresh" content="10" /></noscript>\n` : ''}<title>${title} · Rekindle</title>
<link rel="stylesheet" href="/console.css" />
<script src="/console.js" defer></script>
</head>
<body>
${caller === null ? '' : navigation(caller, csrf)}<main>
${content}
</main>
</body>
</html>
`.text;
}

function navigation(caller: Caller, csrf: string): Html {
  const links = Object.entries(navigationLinks).map(([href, name]) => html`<a href="${href}">${name}</a>\n`);
  return html`<header><nav aria-label="Console">
${links}</nav>
<form method="post" action="/logout">${hiddenFields({ csrf })}<span class="quiet">${caller.actor}, ${formatRoles(caller)}</span> <button class="plain">Log out</button></form>
</header>
`;
}

export function hiddenFields(fields: Readonly<Record<string, string>>): Html {
  return html`${Object.entries(fields).map(([name, value]) => html`<input type="hidden" name="${name}" value="${value}" />`)}`;
}

export function recoveryPath(workflowId: string): string {
  return `/recoveries/${encodeURIComponent(workflowId)}`;
}

export function getForm({ body }: FastifyRequest): URLSearchParams {
  if (body instanceof URLSearchParams) return body;
  throw new RekindleError('request-unreadable', 'the request body is not a form; nothing was changed');
}

/** Rejects a form that the browser marks as coming from another site. */
export async function rejectCrossSite({ headers }: FastifyRequest): Promise<void> {
  const from = headers['sec-fetch-site'];
  if (from !== undefined && from !== 'same-origin' && from !== 'none') throw createCsrfError();
}

export function createCsrfError(): RekindleError {
  return new RekindleError(
    'form-foreign',
    'this form does not belong to your session (CSRF check failed); nothing was changed',
  );
}

/** Accepts only local paths, which prevents open redirects after the login. */
export function toLocalPath(given: unknown): string {
  return typeof given === 'string' && /^\/(?![/\\])[\x21-\x7e]{0,2000}$/.test(given) ? given : '/';
}
