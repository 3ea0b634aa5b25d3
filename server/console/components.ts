import { type Html, html, type Shown } from '../../client/reports/html/html.ts';
import { utc } from '../../client/reports/html/words.ts';

/** Says that there is nothing to show, and what to do about it. */
export function emptyState(title: string, advice: Shown): Html {
  return html`<div class="empty"><p><strong>${title}</strong></p><p class="quiet">${advice}</p></div>\n`;
}

/** A rounded length of time: `40 s`, `17 min`, `26 h`, `12 d`. */
export function formatSpan(seconds: number): string {
  const whole = Math.max(0, Math.round(seconds));
  if (whole < 60) return `${whole}\u00a0s`;
  if (whole < 2 * 3_600) return `${Math.floor(whole / 60)}\u00a0min`;
  return whole < 3 * 86_400 ? `${Math.floor(whole / 3_600)}\u00a0h` : `${Math.floor(whole / 86_400)}\u00a0d`;
}

/** `17 min ago` or `in 12 d`, with the exact time as a tooltip. */
export function relativeTime(at: string | number | Date, now: number): Html {
  const time = new Date(at).getTime();
  if (Number.isNaN(time)) return html`at an unknown time`;
  const span = formatSpan(Math.abs(now - time) / 1000);
  const past = now - time < 60_000 ? 'just now' : `${span} ago`;
  return html`<time datetime="${new Date(time).toISOString()}" title="${utc(time)}">${time > now + 5_000 ? `in ${span}` : past}</time>`;
}

/** A local URL. Empty parameters are omitted. */
export function pathWith(path: string, parameters: Readonly<Record<string, string | null | undefined>>): string {
  const query = new URLSearchParams(
    Object.entries(parameters).flatMap(([name, value]): [string, string][] => (value ? [[name, value]] : [])),
  ).toString();
  return query === '' ? path : `${path}?${query}`;
}

/** A labelled `select`. Each option is a value and its text. */
export function selectField(
  label: string,
  name: string,
  options: readonly (readonly [value: string, text: string])[],
  selected: string | undefined,
): Html {
  const items = options.map(
    ([value, text]) => html`<option value="${value}"${value === selected ? html` selected` : ''}>${text}</option>`,
  );
  return html`<div><label for="${name}">${label}</label><select id="${name}" name="${name}">${items}</select></div>`;
}

/** `2026-12-24 08:05`, in UTC. */
export function formatMinute(at: string | number | Date): string {
  return utc(new Date(at).getTime()).slice(0, 16);
}
