import { actorWithProof } from '../../../contracts/recovery/actor-proof.ts';
import { addFix } from '../../../contracts/recovery/plan.ts';
import type { Report } from '../../../contracts/recovery/report.ts';
import {
  compareWithTargets,
  getReportTitle,
  listPostMortemFacts,
  sentence,
} from '../../../contracts/recovery/report-view.ts';
import type { Problem, RecoveryResult } from '../../../contracts/recovery/result.ts';
import { resultLabel } from '../../../contracts/recovery/result.ts';
import { isAboutPlan, readTimeline } from '../../../contracts/recovery/timeline.ts';
import { describeResult, listTasks, listUndoCommands } from '../../../contracts/recovery/wording/result.ts';
import { listDetails, splitWarnings } from '../../../contracts/recovery/wording/warnings.ts';
import { plural } from '../../../lib/text.ts';
import { drillSection } from './drill-section.ts';
import { type Html, html, withCode } from './html.ts';
import { badge, list, observations, page, section, table, warning } from './page.ts';
import { timelineSection } from './timeline.ts';
import { duration, outcomeBadge, resultBadge, utc } from './words.ts';

/** One recovery as a standalone page. The same report always gives the same page. */
export function reportPage(report: Report, warnings: readonly string[] = []): string {
  const title = getReportTitle(report);
  return page(
    title,
    html`<h1>${title}</h1>
${warnings.map(warning)}<p>${badge(resultBadge(report.result?.status ?? null, report.slug, report.plan))}</p>
<p class="lead">${summarize(report)}</p>
${[result(report), times(report), drillSection(report), timelineSection(report), evidence(report), decisions(report), planSection(report), postMortem(report), identity(report)]}`,
  );
}

function result(report: Report): Html {
  const { result: ended, slug, plan, problems, undone, left } = report;
  const next = ended !== null && 'next' in ended ? html`<p><strong>Next:</strong> ${withCode(ended.next)}</p>\n` : '';
  const code = ended !== null && 'reason' in ended ? html`<p>Reason: ${withCode(ended.reason)}</p>\n` : '';
  const undo = listUndoCommands(ended, report).map((command) => `\`${command}\``);
  const named = (title: string, items: readonly string[]) =>
    items.length === 0 ? '' : html`<h3>${title}</h3>\n${list(items.map(withCode))}`;
  return section(
    'result',
    'Result',
    html`<p>${badge(resultBadge(ended?.status ?? null, slug, plan))}</p>
${code}${next}${problems.length === 0 ? html`<p>No problems were reported.</p>\n` : problemsTable(problems)}${named('Rolled back', undone)}${named('Not rolled back', left)}
${named('Still to do', listTasks(ended, { plan }))}${named('Notes', ended?.notes ?? [])}${named('Undo', undo)}`,
  );
}

function problemsTable(problems: readonly Problem[]): Html {
  return table(
    plural(problems.length, 'problem'),
    ['Target', 'Problem', 'Next', 'Code'],
    problems.map(({ target, message, next, code }) => [target, withCode(message), withCode(next), code]),
  );
}

function times(report: Report): Html {
  return section(
    'targets',
    'Recovery time and data loss',
    table(
      'Compared with the RTO and RPO in the inventory',
      ['Measure', 'Actual', 'Target', 'Status', 'Basis'],
      compareWithTargets(report, duration).map(({ name, measured, target, verdict, basis }) => [
        name,
        html`<span class="figure">${measured}</span>`,
        target,
        badge(verdict),
        withCode(basis),
      ]),
    ),
  );
}

function evidence({ evidence: items }: Report): Html {
  return section(
    'evidence',
    'Evidence',
    items.length === 0
      ? html`<p>No checks ran, so nothing is verified.</p>`
      : table(
          'Verification checks',
          ['Check', 'Target', 'Result', 'Details', 'Source'],
          items.map(({ claim, target, outcome, detail, source }) => [
            claim,
            target,
            badge(outcomeBadge(outcome)),
            observations(detail),
            withCode(source),
          ]),
        ),
  );
}

function decisions({ decisions: items }: Report): Html {
  return section(
    'decisions',
    'Decisions',
    items.length === 0
      ? html`<p>No operator made a decision during this run.</p>`
      : table(
          'Operator decisions',
          ['Actor', 'Decision', 'Time'],
          items.map(({ at, what, actor, actorProof }) => [
            actorWithProof(actor ?? 'unknown', actorProof),
            withCode(what),
            utc(at),
          ]),
        ),
  );
}

function identity(report: Report): Html {
  return section(
    'identity',
    'About this report',
    html`${list([
      html`Workflow: <code>${report.workflowId}</code>`,
      html`Run: <code>${report.runId}</code>`,
      html`Recovery: <code>${report.recoveryId}</code>`,
    ])}<p class="quiet">This page was generated from the report and is not signed. To check that the stored report was not modified, run <code>rekindle report verify FILE</code> on its <code>report.json</code>.</p>`,
  );
}

/** A one-paragraph summary of the recovery. */
function summarize(report: Report): Html {
  const { result, times, startedAt, endedAt } = report;
  const who = report.requestedBy ?? 'an unknown user';
  const because = report.reason === null ? '' : html` Reason: ${renderSentence(report.reason)}`;
  const doing = report.dryRun ? `started a dry run of ${report.slug}` : `started ${report.slug}`;
  const took = endedAt === null ? 'an unknown time' : duration((Date.parse(endedAt) - Date.parse(startedAt)) / 1000);
  const loss = times.recoveryPointSeconds;
  const lost =
    result?.status !== 'recovered' || report.plan?.recoveryPoint.ifLostNow === true || loss === null || loss === 0
      ? ''
      : ` Up to ${duration(loss)} of data may have been lost.`;
  return html`On ${utc(startedAt)}, ${who} ${doing} on cluster ${report.cluster}.${because} ${
    result === null
      ? 'The run had no result when this report was generated: it was still running, or it had failed.'
      : html`Result after ${took}: ${resultLabel(report.slug, result.status, report.plan)}. ${renderResult(result, report)}`
  }${lost}${checks(report)}`;
}

function renderResult(result: RecoveryResult, report: Report): Html {
  switch (result.status) {
    case 'recovered':
    case 'planned': {
      const text = describeResult(result, report);
      // The title already names the target.
      return text === report.target ? html`` : renderSentence(text);
    }
    case 'nothing-to-do':
    case 'refused':
      return renderSentence(result.message);
    case 'partial':
      return html`${plural(result.problems.length, 'problem remains', 'problems remain')}.`;
    case 'cancelled':
      return html`${renderSentence(result.reason)} Changes rolled back: ${result.undone.length}; left in place: ${result.left.length}.`;
    default:
      return html`This release does not know that result.`;
  }
}

/** Formats each text separately, so that an unpaired backtick cannot reach into the next. */
function renderSentence(text: string): Html {
  return withCode(sentence(text));
}

function checks({ evidence }: Report): string {
  if (evidence.length === 0) return '';
  const proved = evidence.filter(({ outcome }) => outcome === 'proved').length;
  return ` ${proved} of ${plural(evidence.length, 'check')} passed.`;
}

const blank = html`<span class="fill">to be filled in</span>`;

function postMortem(report: Report): Html {
  const { problems } = report;
  const facts = listPostMortemFacts(report, duration);
  const actions = problems.map(({ target, next }) => html`☐ ${target}: ${withCode(next)}`);
  return section(
    'post-mortem',
    'Post-mortem',
    html`${list(facts.map(({ name, known, open }) => html`<strong>${name}:</strong> ${known}${open ? blank : ''}`))}
<h3>Actions</h3>
${list(actions.length === 0 ? [html`☐ ${blank}`] : actions)}`,
  );
}

/** The plan as the approver saw it. */
function planSection({ plan, decisions }: Report): Html {
  if (plan === null) return section('plan', 'Plan', html`<p>The run ended before it had a plan.</p>`);
  const approved = readTimeline(decisions).findLast(
    (entry) => entry.event === 'approved' && isAboutPlan(entry, plan.hash),
  );
  const asked =
    approved === undefined
      ? 'No approval is recorded: none was required, or none was given.'
      : `Approved by ${approved.actor ?? 'an unknown user'}.`;
  const named = (title: string, items: readonly string[]) =>
    items.length === 0 ? '' : html`<h3>${title}</h3>\n${list(items.map(withCode))}`;
  return section(
    'plan',
    'Plan',
    html`<p>${withCode(plan.summary)}</p>
<p>${asked} Its hash is <code>${plan.hash}</code>.</p>
${plan.approvalBecause === undefined ? '' : html`<p>Approval was required: ${withCode(plan.approvalBecause)}</p>\n`}${
  plan.steps.length === 0
    ? ''
    : table(
        `Planned steps, ${duration(plan.recoveryTimeSeconds)} in total`,
        ['Step', 'Target', 'Effect', 'Rollback', 'Point of no return'],
        plan.steps.map(({ title, target, effect, undo, pointOfNoReturn }) => [
          title,
          target,
          effect,
          withCode(undo ?? 'none'),
          withCode(pointOfNoReturn ?? '–'),
        ]),
      )
}${
  plan.preconditions.length === 0
    ? ''
    : table(
        'Preconditions',
        ['Condition', 'State', 'Details'],
        plan.preconditions.map((one) => [
          one.met ? one.name : (one.problem ?? one.name),
          badge(one.met ? { mark: '✓', word: 'met', tone: 'good' } : { mark: '✗', word: 'not met', tone: 'bad' }),
          withCode(addFix(one)),
        ]),
      )
}${named('Warnings', splitWarnings(plan).unusual)}${named(
  'Details',
  listDetails(plan).filter((detail) => detail !== plan.summary),
)}${named('Changes that the plan discards', plan.recoveryPoint.losses ?? [])}`,
  );
}
