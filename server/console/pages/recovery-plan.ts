import { type Html, html, type Shown, withCode } from '../../../client/reports/html/html.ts';
import { list, table } from '../../../client/reports/html/page.ts';
import { listUnplannedSteps } from '../../../contracts/recovery/earlier-releases.ts';
import type { Plan } from '../../../contracts/recovery/plan.ts';
import {
  describeRequest,
  type PlanSource,
  type SummaryEntry,
  summarizePlan,
} from '../../../contracts/recovery/plan-summary.ts';
import { listDetails, listUnmet, splitWarnings } from '../../../contracts/recovery/wording/warnings.ts';
import { duration, plural } from '../../../lib/text.ts';

/** A text of this length takes at most two lines on a phone, so it needs no fold. */
const maxUnfoldedLength = 70;

/** The six answers of a plan. A long answer is cut to a few lines, and opens to its full text and list. */
export function planSummary(plan: Plan, source: PlanSource): Html {
  const request = describeRequest(source);
  return html`${request && html`<p class="quiet">${request}</p>`}<div class="plan-summary">\n${summarizePlan(plan, source).map(summaryRow)}</div>\n`;
}

function summaryRow({ topic, label, text, items, ...entry }: SummaryEntry): Html {
  const state = entry.isRoutine ? 'none' : entry.state;
  const listed = items.every((item) => text.includes(item)) ? [] : items;
  const answer = html`<b>${label}</b> <span class="answer">${withCode(text)}</span>`;
  if (listed.length === 0 && text.length <= maxUnfoldedLength)
    return html`<div id="plan-${topic}" class="row ${state}"><div>${answer}</div></div>\n`;
  const more = items.length > 1 ? `Show all ${items.length}` : 'Show all';
  return html`<details id="plan-${topic}" class="row ${state}"><summary>${answer} <span class="more">${more}</span></summary>
${listed.length === 0 ? '' : list(listed.map(withCode))}</details>\n`;
}

function listWarnings(plan: Plan): readonly string[] {
  return [...listUnmet(plan), ...splitWarnings(plan).unusual];
}

/** Tells the approver, above the buttons, that there are warnings below them. */
export function warningCount(plan: Plan): Shown {
  const { length } = listWarnings(plan);
  return length === 0 ? '' : html`<a class="badge warn" href="#plan-warnings-list">${plural(length, 'warning')}</a>`;
}

/** The warnings and the remaining details of a plan, folded. */
export function planDetails(plan: Plan): Html {
  const { hash, approvalBecause, preconditions, steps, recoveryTimeSeconds } = plan;
  const warnings = listWarnings(plan);
  const routine = listDetails(plan);
  const met = preconditions.filter((one) => one.met).map(({ name, detail }) => withCode(`${name}: ${detail}`));
  const rows = steps.map(({ title, effect, target, undo }) => [
    withCode(title),
    effect,
    withCode(target),
    withCode(undo ?? 'none'),
  ]);
  const estimate = listUnplannedSteps(plan).length > 0 ? 'unknown' : duration(recoveryTimeSeconds);
  return html`${warnings.length === 0 ? '' : fold('plan-warnings', `Warnings (${warnings.length})`, html`<div id="plan-warnings-list">${list(warnings.map(withCode))}</div>`)}
${approvalBecause === undefined ? '' : fold('plan-reason', 'Why approval is required', html`<p>${withCode(approvalBecause)}</p>`)}
${routine.length === 0 ? '' : fold('plan-notes', `Details (${routine.length})`, list(routine.map(withCode)))}
${met.length === 0 ? '' : fold('plan-preconditions', `Preconditions met (${met.length})`, list(met))}
${fold('plan-steps', `Steps and rollbacks (${steps.length})`, html`${table(`Estimated duration: ${estimate}`, ['Step', 'Effect', 'Target', 'Rollback'], rows)}<p class="quiet small">Plan <code>${hash}</code></p>`)}`;
}

export function fold(id: string, title: string, content: Shown): Html {
  return html`<details id="${id}" class="fold"><summary>${title}</summary>\n${content}</details>\n`;
}
