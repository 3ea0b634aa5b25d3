import { scaleLinear, scaleUtc } from 'd3-scale';
import type { StepProgress, StepState } from '../../../contracts/recovery/progress.ts';
import type { Report } from '../../../contracts/recovery/report.ts';
import { describeStepState } from '../../../contracts/recovery/report-view.ts';
import { readTimeline } from '../../../contracts/recovery/timeline.ts';
import { plural } from '../../../lib/text.ts';
import { type Html, html, withCode } from './html.ts';
import { type Badge, badge, section, table } from './page.ts';
import { duration, utc } from './words.ts';

/** The phases and steps in order. Waiting for approval is shown separately from work. */
export function barsOf(report: Report): readonly Bar[] {
  const start = Date.parse(report.startedAt);
  const steps = report.steps.filter((step) => step.startedAt !== null);
  const seen = [start, ...report.timeline.map(({ at }) => at), ...steps.map(({ endedAt }) => endedAt ?? 0)];
  const end = report.endedAt === null ? Math.max(...seen) : Date.parse(report.endedAt);
  const waits = approvals(report);
  const begun = Math.min(end, ...steps.map(({ startedAt }) => startedAt ?? end), ...waits.map(({ from }) => from));
  const { recoveryTimeSeconds } = report.times;
  const verified = recoveryTimeSeconds === null ? null : start + recoveryTimeSeconds * 1000;
  const worked = Math.max(...steps.map(({ endedAt }) => endedAt ?? end));
  return [
    bar('Assessment and planning', start, begun, 'work'),
    ...waits,
    ...steps.map((step) => stepBar(step, end)),
    ...(verified === null || steps.length === 0 || verified <= worked
      ? []
      : [bar('Clean-up and verification', worked, verified, 'work')]),
  ].filter(({ from, to }) => Number.isFinite(from) && Number.isFinite(to) && to >= from);
}

/** One bar for each plan, from its proposal to the approval or rejection. */
function approvals({ timeline }: Report): Bar[] {
  return readTimeline(timeline).flatMap(({ event, actor, at }, index) => {
    if (actor === null || (event !== 'approved' && event !== 'rejected')) return [];
    const asked = timeline.slice(0, index).findLast((entry) => entry.actor === null);
    return asked === undefined ? [] : [bar('Waiting for approval', asked.at, at, 'wait')];
  });
}

function stepBar({ title, state, startedAt, endedAt }: StepProgress, end: number): Bar {
  const ok = state === 'done' || state === 'running' || state === 'skipped';
  return bar(
    state === 'done' ? title : `${title} (${describeStepState(state)})`,
    startedAt ?? end,
    endedAt ?? end,
    ok ? 'work' : 'bad',
  );
}

function bar(name: string, from: number, to: number, kind: Bar['kind']): Bar {
  return { name, from, to, kind };
}

/** One row of the chart; times in milliseconds since the epoch. */
export interface Bar {
  readonly name: string;
  readonly from: number;
  readonly to: number;
  readonly kind: 'work' | 'wait' | 'bad';
}

/** The table next to the chart lists all rows. */
const maxBars = 60;
/** Fits a 390 px screen at a 13 px font. */
const longestLabel = 50;
/** Minimum bar width as a fraction of the chart, so that an instant step stays visible. */
const narrowest = 0.006;
const rowHeight = 40;
const axisHeight = 22;
const maxTicks = 4;

/**
 * A Gantt chart as SVG. Positions are percentages and the font size is fixed, so it scales to any width. Screen
 * readers see one image, so the caller must add a table with the same data.
 */
export function gantt(title: string, bars: readonly Bar[]): Html {
  const drawn = bars.slice(0, maxBars);
  const from = Math.min(...drawn.map((bar) => bar.from));
  const span = Math.max(1000, Math.max(...drawn.map((bar) => bar.to)) - from);
  const height = drawn.length * rowHeight + axisHeight;
  const across = scaleLinear([0, span], [0, 100]);
  const percent = (milliseconds: number) => `${across(milliseconds).toFixed(2)}%`;
  const seconds = span / 1000;
  const description = `${plural(drawn.length, 'bar')} over ${duration(seconds)}. The table below has the same data.`;
  return html`<svg role="img" aria-labelledby="gantt-title gantt-desc" height="${height}" xmlns="http://www.w3.org/2000/svg">
<title id="gantt-title">${title}</title>
<desc id="gantt-desc">${description}</desc>
${listAxisTicks(seconds).map((at) => {
  const x = percent(at * 1000);
  return html`<line x1="${x}" x2="${x}" y1="0" y2="${height - axisHeight}" /><text class="tick" x="${x}" y="${height - 6}">${duration(at)}</text>\n`;
})}${drawn.map((bar, row) => {
  const top = row * rowHeight;
  const width = percent(Math.max(bar.to - bar.from, span * narrowest));
  return html`<text x="0" y="${top + 14}">${truncateLabel(`${duration((bar.to - bar.from) / 1000)}: ${bar.name}`)}</text><rect class="${bar.kind}" x="${percent(bar.from - from)}" y="${top + 20}" width="${width}" height="12" rx="2" />\n`;
})}</svg>
`;
}

/** Axis ticks in seconds from the start. The last tick leaves room for its label. */
export function listAxisTicks(seconds: number): number[] {
  const ticks = scaleUtc()
    .domain([0, seconds * 850])
    .ticks(maxTicks - 1);
  const whole = ticks.map((tick) => tick.getTime() / 1000).filter(Number.isInteger);
  // The count is only a hint to the scale.
  return whole.filter((_at, index) => index % Math.ceil(whole.length / maxTicks) === 0);
}

function truncateLabel(label: string): string {
  const letters = [...label];
  return letters.length <= longestLabel ? label : `${letters.slice(0, longestLabel - 1).join('')}…`;
}

/** The chart, its table, the steps and the event log. */
export function timelineSection(report: Report): Html {
  const bars = barsOf(report);
  const events = report.timeline.map(({ at, what, actor }) => [utc(at), withCode(what), actor ?? 'Rekindle']);
  return section(
    'timeline',
    'Timeline',
    html`${bars.length === 0 ? '' : [gantt('Duration of each phase', bars), barsTable(bars)]}${stepsTable(report)}${
      events.length === 0
        ? html`<p>No events were recorded.</p>`
        : table('Event log', ['Time', 'Event', 'Actor'], events)
    }`,
  );
}

function barsTable(bars: readonly Bar[]): Html {
  return table(
    'Phases',
    ['Phase', 'Started', 'Ended', 'Duration'],
    bars.map(({ name, from, to }) => [name, utc(from), utc(to), duration((to - from) / 1000)]),
  );
}

const states: Readonly<Record<StepState, Badge>> = {
  pending: { mark: '–', word: 'not started', tone: 'plain' },
  running: { mark: '–', word: 'running', tone: 'plain' },
  done: { mark: '✓', word: 'done', tone: 'good' },
  skipped: { mark: '!', word: 'skipped', tone: 'warn' },
  failed: { mark: '✗', word: 'failed', tone: 'bad' },
  undone: { mark: '!', word: 'rolled back', tone: 'warn' },
  left: { mark: '!', word: 'not rolled back', tone: 'warn' },
};

export function stateBadge(state: string): Html {
  return badge(Object.hasOwn(states, state) ? states[state as StepState] : { mark: '?', word: state, tone: 'warn' });
}

/** Actual and planned duration of each step. */
function stepsTable({ steps, plan }: Report): Html {
  if (steps.length === 0) return html`<p>No step was started.</p>`;
  return table(
    'Steps',
    ['Step', 'Target', 'State', 'Duration', 'Planned', 'Detail'],
    steps.map(({ id, title, target, state, startedAt, endedAt, detail }) => {
      const planned = plan?.steps.find((step) => step.id === id);
      return [
        title,
        target,
        stateBadge(state),
        startedAt === null || endedAt === null ? '–' : duration((endedAt - startedAt) / 1000),
        planned === undefined ? '–' : duration(planned.expectedSeconds),
        withCode(detail || '–'),
      ];
    }),
  );
}
