import type { FastifyRequest } from 'fastify';
import { type Html, html, type Shown } from '../../client/reports/html/html.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { type Caller, formatRoles } from '../auth/caller.ts';

/** Allows same-origin resources and form targets only, and no inline scripts or styles. */
export const contentPolicy =
  "default-src 'none'; style-src 'self'; script-src 'self'; connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

/** On a phone, the links that are not `primary` move into a menu. */
const navigationLinks = [
  { path: '/', name: 'Overview', primary: true },
  { path: '/restore-points', name: 'Restore points', primary: false },
  { path: '/history', name: 'History', primary: true },
  { path: '/readiness', name: 'Readiness', primary: false },
  { path: '/reports', name: 'Reports', primary: false },
  { path: '/runbook', name: 'Runbook', primary: false },
  { path: '/start', name: 'Start', primary: true },
] as const;

const brand = html`<a class="brand" href="/"><svg viewBox="0 0 20 24" aria-hidden="true"><path fill-rule="evenodd" d="M10 0c1 5 9 8 9 15a9 9 0 0 1-18 0c0-3 1.5-5 3.5-7 .2 2 1 3 2 3.5C6 7 7 3 10 0zm0 13c-1.5 2-3.5 3-3.5 5a3.5 3.5 0 0 0 7 0c0-2-2-3-3.5-5z" /></svg>Rekindle</a>`;

/** A page without the frame. */
export type PageContent = Pick<PageOptions, 'title' | 'content' | 'live' | 'hasTextField'>;

export interface PageOptions {
  readonly title: string;
  readonly caller: Caller | null;
  readonly content: Shown;
  /** CSRF token for the logout form. */
  readonly csrf?: string;
  /** The content changes over time, so the page reloads periodically if scripts are disabled. */
  readonly live?: boolean;
  /** The page has a text field, so it is never reloaded on a timer. */
  readonly hasTextField?: boolean;
  /** The route, which selects the current navigation link. */
  readonly path?: string;
}

/** Renders a console page. It works without the script, which only refreshes it. */
export function renderPage({
  title,
  caller,
  content,
  csrf = '',
  live = false,
  hasTextField = false,
  path = '',
}: PageOptions): string {
  return html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8" />
<meta name="viewport" content="width=device-width, initial-scale=1" />
<meta name="referrer" content="same-origin" />
${live && !hasTextField ? html`<noscript><meta http-equiv="refresh" content="10" /></noscript>\n` : ''}<title>${title} · Rekindle</title>
<link rel="stylesheet" href="/console.css" />
<script src="/console.js" defer></script>
</head>
<body>
<header class="top"><div>${brand}${caller === null ? '' : navigation(caller, csrf, path)}</div>
${live ? html`<p class="offline" role="status">This page could not be refreshed and may be out of date.</p>` : ''}</header>
<main>
${content}
</main>
</body>
</html>
`.text;
}

function navigation(caller: Caller, csrf: string, current: string): Html {
  const link = ({ path, name, primary }: (typeof navigationLinks)[number]) => {
    const isCurrent = current === path || current.startsWith(`${path}/`);
    return html`<a href="${path}"${primary ? '' : html` class="wide"`}${isCurrent ? html` aria-current="page"` : ''}>${name}</a>`;
  };
  const user = `${caller.actor}, ${formatRoles(caller)}`;
  const logout = html`<form method="post" action="/logout">${hiddenFields({ csrf })}<span title="${user}">${user}</span> <button class="plain">Log out</button></form>`;
  return html`<nav aria-label="Console">${navigationLinks.map(link)}
<details class="menu"><summary>More</summary><div>${navigationLinks.filter(({ primary }) => !primary).map(link)}${logout}</div></details></nav>
${logout}`;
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
