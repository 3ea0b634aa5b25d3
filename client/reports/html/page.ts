import type { Badge } from '../../../contracts/recovery/report-view.ts';
import { type Html, html, type Shown, withCode } from './html.ts';

/** Every text and background pair has a contrast of at least 4.5:1 in both colour schemes (WCAG 2.2, 1.4.3). */
export const style = html`
:root { color-scheme: light dark; --ground: #fff; --card: #f5f6f8; --text: #1b1f24; --quiet: #545d68; --line: #c9ced6; --link: #0b57b0;
  --good: #14652c; --bad: #ab1d1d; --warn: #7d4a00; --plain: #3f4854; --bar: #2f6fbd; --wait: #9aa4b1; --bar-bad: #c23b3b; }
@media (prefers-color-scheme: dark) {
  :root { --ground: #14171b; --card: #1e2329; --text: #e7eaee; --quiet: #a9b2bd; --line: #3d4650; --link: #8bbcf7;
    --good: #7fd797; --bad: #ff9d97; --warn: #f2bf6b; --plain: #c3cbd5; --bar: #6ea8ea; --wait: #6b7683; --bar-bad: #ef7a74; }
}
* { box-sizing: border-box; }
body { margin: 0; background: var(--ground); color: var(--text); font: 16px/1.5 system-ui, sans-serif; overflow-wrap: anywhere; }
main { max-width: 68rem; margin: 0 auto; padding: 1.5rem 1rem 3rem; }
h1 { font-size: 1.6rem; line-height: 1.25; margin: 0 0 .75rem; }
h2 { font-size: 1.2rem; margin: 2.25rem 0 .5rem; padding-top: .75rem; border-top: 1px solid var(--line); }
h3 { font-size: 1rem; margin: 1.25rem 0 .25rem; }
p, ul { margin: .5rem 0; max-width: 46rem; }
ul { padding-left: 1.25rem; }
td ul { margin: 0; }
a { color: var(--link); }
code { font: .9em ui-monospace, monospace; background: var(--card); padding: .1em .3em; border-radius: .2em; }
pre { font: .85rem/1.45 ui-monospace, monospace; background: var(--card); padding: .6rem; white-space: pre-wrap; }
ol { padding-left: 1.75rem; }
.lead { font-size: 1.1rem; }
.quiet, caption { color: var(--quiet); }
.fill { border-bottom: 1px dashed var(--quiet); color: var(--quiet); }
.figure { white-space: nowrap; }
.badge { font-weight: 600; white-space: nowrap; }
.badge.good { color: var(--good); }
.badge.bad { color: var(--bad); }
.badge.warn { color: var(--warn); }
.badge.plain { color: var(--plain); }
h1 + p .badge { display: inline-block; border: 2px solid; border-radius: .4rem; padding: .1rem .6rem; white-space: normal; }
table { border-collapse: collapse; width: 100%; margin: .75rem 0; font-size: .93rem; }
caption { text-align: left; padding: .25rem 0; }
th, td { text-align: left; vertical-align: top; padding: .4rem .75rem .4rem 0; border-bottom: 1px solid var(--line); }
thead th { color: var(--quiet); font-weight: 600; overflow-wrap: normal; }
tbody th { font-weight: 600; min-width: 8rem; }
@media (min-width: 60rem) { td[data-column=Target] { min-width: 13.5rem; } }
svg { display: block; width: 100%; overflow: hidden; font: 13px system-ui, sans-serif; margin: .75rem 0; }
svg text { fill: var(--text); }
svg .tick { fill: var(--quiet); font-size: 12px; }
svg line { stroke: var(--line); }
svg .target { stroke: var(--bad); stroke-dasharray: 6 4; }
svg .work { fill: var(--bar); }
svg .wait { fill: var(--wait); }
svg .bad { fill: var(--bar-bad); }
svg.share { width: 8rem; max-width: 100%; margin: .25rem 0; }
.unseen { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%); white-space: nowrap; }
@media (max-width: 44rem) {
  table, tbody, tr, td, tbody th, caption { display: block; }
  thead { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%); }
  tr { background: var(--card); border-radius: .4rem; padding: .6rem .75rem; margin: .5rem 0; }
  td, tbody th { border: 0; padding: .15rem 0; }
  td { display: grid; grid-template-columns: 7rem 1fr; gap: .5rem; }
  td::before { content: attr(data-column); color: var(--quiet); }
}
@media print {
  :root { color-scheme: light; --ground: #fff; --card: #fff; --text: #000; --quiet: #444; --line: #999; --link: #000;
    --good: #14652c; --bad: #ab1d1d; --warn: #7d4a00; --plain: #333; --bar: #2f6fbd; --wait: #9aa4b1; --bar-bad: #c23b3b; }
  body { font-size: 10pt; }
  main { max-width: none; padding: 0; }
  tr, li, svg { break-inside: avoid; }
  h2, h3, caption { break-after: avoid; }
  svg { print-color-adjust: exact; -webkit-print-color-adjust: exact; }
}
`;

/** Identifies a file that Rekindle wrote and may overwrite. */
export const generator = '<meta name="generator" content="Rekindle" />';

/** A self-contained page. Its content security policy forbids scripts and external fonts and images. */
export function page(title: string, body: Html): string {
  return html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8" />
<meta name="generator" content="Rekindle" />
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'" />
<meta name="viewport" content="width=device-width, initial-scale=1" />
<meta name="referrer" content="no-referrer" />
<title>${title}</title>
<style>${style}</style>
</head>
<body>
<main>
${body}
</main>
</body>
</html>
`.text;
}

export function section(id: string, title: string, content: Shown): Html {
  return html`<section aria-labelledby="${id}">
<h2 id="${id}">${title}</h2>
${content}
</section>
`;
}

/**
 * A table whose rows become cards on a narrow screen. The explicit ARIA roles are needed because browsers drop table
 * semantics when `display` changes. The first cell is the row header.
 */
export function table(caption: string, columns: readonly string[], rows: readonly (readonly Shown[])[]): Html {
  const cells = (row: readonly Shown[]) =>
    row.map((cell, index) =>
      index === 0
        ? html`<th scope="row" role="rowheader">${cell}</th>`
        : html`<td role="cell" data-column="${columns[index] ?? ''}"><span>${cell}</span></td>`,
    );
  return html`<table role="table">
<caption>${caption}</caption>
<thead role="rowgroup"><tr role="row">${columns.map((name) => html`<th scope="col" role="columnheader">${name}</th>`)}</tr></thead>
<tbody role="rowgroup">
${rows.map((row) => html`<tr role="row">${cells(row)}</tr>\n`)}</tbody>
</table>
`;
}

export function list(items: readonly Shown[]): Html {
  return html`<ul>${items.map((item) => html`<li>${item}</li>\n`)}</ul>\n`;
}

/** A check joins its observations with semicolons. More than two are easier to read as a list. */
export function observations(detail: string): Html {
  const parts = detail.split('; ');
  const splitsCode = parts.some((part) => part.split('`').length % 2 === 0);
  return parts.length <= 2 || splitsCode ? withCode(detail) : list(parts.map(withCode));
}

export type { Badge };

export function badge({ mark, word, tone }: Badge): Html {
  return html`<span class="badge ${tone}"><span aria-hidden="true">${mark}</span> ${word}</span>`;
}

export function warning(message: string): Html {
  return html`<p>${badge({ mark: '!', word: 'Warning', tone: 'warn' })} ${withCode(message)}</p>\n`;
}
