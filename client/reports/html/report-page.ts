import { actorWithProof } from '../../../contracts/recovery/actor-proof.ts';
import { explainPrecondition } from '../../../contracts/recovery/plan.ts';
import type { Report } from '../../../contracts/recovery/report.ts';
import {
  compareWithTargets,
  getReportTitle,
  listPostMortemFacts,
  sentence,
} from '../../../contracts/recovery/report-view.ts';
import type { Problem, RecoveryResult } from '../../../contracts/recovery/result.ts';
import { plural } from '../../../lib/text.ts';
import { drillSection } from './drill-section.ts';
import { type Html, html, withCode } from './html.ts';
import { badge, list, page, section, table, warning } from './page.ts';
import { timelineSection } from './timeline.ts';
import { duration, outcomeBadge, resultBadge, utc } from './words.ts';

/** One recovery as a standalone page. The same report always gives the same page. */
export function reportPage(report: Report, warnings: readonly string[] = []): string {
  const title = getReportTitle(report);
  return page(
    title,
    html`<h1>${title}</h1>
${warnings.map(warning)}<p>${badge(resultBadge(report.result?.status ?? null))}</p>
<p class="lead">${summarize(report)}</p>
${[result(report), times(report), drillSection(report), timelineSection(report), evidence(report), decisions(report), planSection(report), postMortem(report), identity(report)]}`,
  );
}

function result({ result: describeResult, problems, undone, left }: Report): Html {
  const next =
    describeResult !== null && 'next' in describeResult
      ? html`<p><strong>Next:</strong> ${withCode(describeResult.next)}</p>\n`
      : '';
  const code =
    describeResult !== null && 'reason' in describeResult
      ? html`<p>Reason: ${withCode(describeResult.reason)}</p>\n`
      : '';
  const named = (title: string, items: readonly string[]) =>
    items.length === 0 ? '' : html`<h3>${title}</h3>\n${list(items.map(withCode))}`;
  return section(
    'result',
    'Result',
    html`<p>${badge(resultBadge(describeResult?.status ?? null))}</p>
${code}${next}${problems.length === 0 ? html`<p>No problems were reported.</p>\n` : problemsTable(problems)}${named('Undone', undone)}${named('Left as it is', left)}`,
  );
}

function problemsTable(problems: readonly Problem[]): Html {
  return table(
    plural(problems.length, 'problem'),
    ['What', 'Problem', 'Next', 'Code'],
    problems.map(({ target, message, next, code }) => [target, withCode(message), withCode(next), code]),
  );
}

function times(report: Report): Html {
  return section(
    'targets',
    'Recovery time and data loss',
    table(
      'Against the targets of the inventory',
      ['Measure', 'Reached', 'Target', 'Verdict', 'Basis'],
      compareWithTargets(report, duration).map(({ name, measured, target, verdict, basis }) => [
        name,
        measured,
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
      ? html`<p>Nothing was checked, so nothing is proved.</p>`
      : table(
          'What was claimed, and what was seen',
          ['Claim', 'Target', 'Outcome', 'Seen', 'By'],
          items.map(({ claim, target, outcome, detail, source }) => [
            claim,
            target,
            badge(outcomeBadge(outcome)),
            withCode(detail),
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
      ? html`<p>No person decided anything during this recovery.</p>`
      : table(
          'Who decided what',
          ['Who', 'What', 'When'],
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
    ])}<p class="quiet">This page was made from the report and carries no code of its own. Whether the stored report was altered, <code>rekindle report verify FILE</code> says of its <code>report.json</code>.</p>`,
  );
}

/** A one-paragraph summary of the recovery. */
function summarize(report: Report): Html {
  const { result, times, startedAt, endedAt } = report;
  const who = report.requestedBy ?? 'somebody unknown';
  const because = report.reason === null ? '' : html` The reason given: ${renderSentence(report.reason)}`;
  const doing = report.dryRun ? `had ${report.slug} planned as a dry run` : `started ${report.slug}`;
  const cluster = `the cluster ${report.cluster}`;
  const what = report.target === '' ? cluster : `${report.target} on ${cluster}`;
  const took = endedAt === null ? 'an unknown time' : duration((Date.parse(endedAt) - Date.parse(startedAt)) / 1000);
  const loss = times.recoveryPointSeconds;
  const lost =
    result?.status !== 'recovered' || report.plan?.recoveryPoint.ifLostNow === true || loss === null || loss === 0
      ? ''
      : ` What was written in the last ${duration(loss)} before the loss may be missing.`;
  return html`On ${utc(startedAt)}, ${who} ${doing} for ${what}.${because} ${
    result === null
      ? 'There was no result when this report was made: it was still running, or it broke off.'
      : html`After ${took} it ${describeResult(result)}`
  }${lost}${checks(report)}`;
}

function describeResult(result: RecoveryResult): Html {
  switch (result.status) {
    case 'recovered':
      return html`was recovered: ${renderSentence(result.summary)}`;
    case 'planned':
      return html`had a plan, and nothing was changed: ${renderSentence(result.summary)}`;
    case 'nothing-to-do':
      return html`ended with nothing to do: ${renderSentence(result.message)}`;
    case 'refused':
      return html`was refused: ${renderSentence(result.message)}`;
    case 'partial':
      return html`was recovered in part, with ${plural(result.problems.length, 'problem')} left.`;
    case 'cancelled':
      return html`was cancelled: ${renderSentence(result.reason)} Of its effects, ${result.undone.length} were undone and ${result.left.length} left.`;
    default:
      return html`ended in a way that this version does not know.`;
  }
}

/** Formats each text separately, so that an unpaired backtick cannot reach into the next. */
function renderSentence(text: string): Html {
  return withCode(sentence(text));
}

function checks({ evidence }: Report): string {
  if (evidence.length === 0) return '';
  const proved = evidence.filter(({ outcome }) => outcome === 'proved').length;
  const were = evidence.length === 1 ? 'was' : 'were';
  return ` Of ${plural(evidence.length, 'claim')} that ${were} checked, ${proved} ${proved === 1 ? 'is' : 'are'} proved.`;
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
  if (plan === null) return section('plan', 'Plan', html`<p>It never came to a plan.</p>`);
  const approved = decisions.findLast(({ what }) => what.startsWith(`Approved plan ${plan.hash.slice(0, 12)}`));
  const asked =
    approved === undefined
      ? 'No approval of this plan is recorded: none was needed, or it never came to one.'
      : `Approved by ${approved.actor ?? 'somebody unknown'}.`;
  const named = (title: string, items: readonly string[]) =>
    items.length === 0 ? '' : html`<h3>${title}</h3>\n${list(items.map(withCode))}`;
  return section(
    'plan',
    'Plan',
    html`<p>${withCode(plan.summary)}</p>
<p>${asked} Its hash is <code>${plan.hash}</code>.</p>
${plan.approvalBecause === undefined ? '' : html`<p>It needed an approval: ${withCode(plan.approvalBecause)}</p>\n`}${
  plan.steps.length === 0
    ? ''
    : table(
        `Planned steps, ${duration(plan.recoveryTimeSeconds)} in all`,
        ['Step', 'Target', 'Effect', 'Undo', 'No way back'],
        plan.steps.map(({ title, target, effect, undo, pointOfNoReturn }) => [
          title,
          target,
          effect,
          withCode(undo ?? 'nothing to undo'),
          withCode(pointOfNoReturn ?? '–'),
        ]),
      )
}${
  plan.preconditions.length === 0
    ? ''
    : table(
        'Preconditions',
        ['Condition', 'State', 'Seen'],
        plan.preconditions.map((one) => [
          one.name,
          badge(one.met ? { mark: '✓', word: 'met', tone: 'good' } : { mark: '✗', word: 'not met', tone: 'bad' }),
          withCode(explainPrecondition(one)),
        ]),
      )
}${named('Warnings', plan.warnings)}${named('What the plan takes back', plan.recoveryPoint.losses ?? [])}`,
  );
}
