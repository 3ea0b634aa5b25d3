import { scaleBand, scaleLinear } from 'd3-scale';
import type { DrillFinding, DrillReport, EarlierDrill } from '../../../contracts/recovery/drill.ts';
import type { Report } from '../../../contracts/recovery/report.ts';
import { tabulateDrills } from '../../../contracts/recovery/report-view.ts';
import { plural } from '../../../lib/text.ts';
import { type Html, html, withCode } from './html.ts';
import { badge, section, table } from './page.ts';
import { duration, outcomeBadge, resultBadge, utc } from './words.ts';

/** Empty unless the report is of a drill. */
export function drillSection({ drill, startedAt, times, result }: Report): Html | '' {
  if (drill === undefined) return '';
  const { isolation, cleanup, previous, problems } = drill;
  const own: EarlierDrill = { ...drill, startedAt, recoveryId: 'this', status: result?.status ?? 'running' };
  const all = [own, ...previous];
  return html`${[
    section(
      'drill',
      'Comparison with earlier drills',
      previous.length === 0 ? html`<p>There is no earlier drill.</p>` : drillTrends(all, times),
    ),
    ...(problems.length === 0 ? [] : [openProblems(problems)]),
    findings('isolation', 'Isolation', 'Checks that the drill could not reach production', isolation),
    findings('cleanup', 'Clean-up', 'Checks that all drill resources were deleted', cleanup),
  ]}`;
}

/** Recovery time and data loss across drills, as charts and a table. */
export function drillTrends(drills: readonly EarlierDrill[], times: Report['times']): Html {
  return html`${[
    trend('trend-time', 'Recovery time', valuesOf(drills, 'recoveryTimeSeconds'), times.recoveryTimeTargetSeconds),
    trend('trend-loss', 'Data loss', valuesOf(drills, 'recoveryPointSeconds'), times.recoveryPointTargetSeconds),
    drillsTable(drills),
  ]}`;
}

/** Oldest first. */
function valuesOf(
  drills: readonly EarlierDrill[],
  field: 'recoveryTimeSeconds' | 'recoveryPointSeconds',
): readonly Measured[] {
  return drills
    .flatMap(({ startedAt: at, [field]: seconds }) => (seconds === null ? [] : [{ at, seconds }]))
    .sort((left, right) => (left.at < right.at ? -1 : 1));
}

function drillsTable(drills: readonly EarlierDrill[]): Html {
  const formatResult = (status: string) => badge(resultBadge(status, 'recovery-drill'));
  return table('Drills, newest first', ...tabulateDrills(drills, formatResult, duration));
}

function openProblems(problems: DrillReport['problems']): Html {
  return section(
    'open',
    'Problems to fix before the next drill',
    table(
      'A problem keeps its id across drills',
      ['Problem', 'Severity', 'Owner', 'Open since', 'Next', 'Id'],
      problems.map(({ id, severity, owner, target, message, next, openSince }) => [
        withCode(`${target}: ${message}`),
        severity,
        owner ?? 'unassigned',
        utc(openSince).slice(0, 10),
        withCode(next),
        id,
      ]),
    ),
  );
}

function findings(id: string, title: string, caption: string, found: readonly DrillFinding[]): Html | '' {
  if (found.length === 0) return '';
  const rows = found.map(({ question, outcome, detail }) => [question, badge(outcomeBadge(outcome)), withCode(detail)]);
  return section(id, title, table(caption, ['Check', 'Result', 'Details'], rows));
}

/** One measured value; `at` is ISO 8601. */
export interface Measured {
  readonly at: string;
  readonly seconds: number;
}

const height = 150;
const top = 28;
const floor = height - 22;

/**
 * A bar chart of one measure across drills, oldest first, with the target as a line. Positions are percentages and the
 * font size is fixed, so it scales to any width. For accessibility, the caller must add a table with the same data.
 */
export function trend(id: string, title: string, measured: readonly Measured[], target: number | null): Html {
  if (measured.length === 0) return html`<p>${title}: no drill has measured it yet.</p>`;
  const most = Math.max(1, target ?? 0, ...measured.map(({ seconds }) => seconds));
  const y = scaleLinear([0, most], [floor, top]);
  const band = scaleBand(measured.keys(), [0, 100]).paddingInner(0.2).align(0);
  const first = measured[0]?.seconds ?? 0;
  const last = measured.at(-1)?.seconds ?? 0;
  const description = `${plural(measured.length, 'drill')}, from ${duration(first)} to ${duration(last)}${target === null ? '' : `; the target is ${duration(target)}`}.`;
  return html`<svg role="img" aria-labelledby="${id}-title ${id}-desc" height="${height}" xmlns="http://www.w3.org/2000/svg">
<title id="${id}-title">${title}</title>
<desc id="${id}-desc">${description}</desc>
<text x="0" y="14">${title}</text>
${measured.map(({ at, seconds }, index) => {
  const x = band(index)?.toFixed(2) ?? 0;
  const late = target !== null && seconds > target;
  const crowded = measured.length > 6;
  const named = !crowded || index === 0 || index === measured.length - 1;
  // Right-aligned, because the date under a thin last bar would be clipped.
  const day = crowded && index > 0 ? html`x="100%" text-anchor="end"` : html`x="${x}%"`;
  return html`<rect class="${late ? 'bad' : 'work'}" x="${x}%" y="${y(seconds).toFixed(1)}" width="${band.bandwidth().toFixed(2)}%" height="${Math.max(1, floor - y(seconds)).toFixed(1)}" rx="2" />${named ? html`<text class="tick" ${day} y="${height - 6}">${at.slice(2, 10)}</text>` : ''}\n`;
})}${target === null ? '' : html`<line class="target" x1="0" x2="100%" y1="${y(target).toFixed(1)}" y2="${y(target).toFixed(1)}" />`}</svg>
`;
}
