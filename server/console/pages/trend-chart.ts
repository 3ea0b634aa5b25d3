import { type Html, html } from '../../../client/reports/html/html.ts';
import { duration } from '../../../client/reports/html/words.ts';
import { plural } from '../../../lib/text.ts';
import { formatMinute, formatSpan } from '../components.ts';

export interface TrendPoint {
  readonly at: Date;
  readonly title: string;
  /** Null if it was not measured. */
  readonly seconds: number | null;
  /** The target at the time of the run. */
  readonly targetSeconds: number | null;
  readonly succeeded: boolean;
}

/** In pixels. Horizontal positions are percentages, so that the text keeps its size on any screen. */
const plot = { top: 20, bottom: 130, height: 150 };

/** One bar per run, oldest first, each under its own target. Only a run that succeeded counts as meeting its target. */
export function trendChart(title: string, points: readonly TrendPoint[]): Html {
  const highest = Math.max(1, ...points.flatMap(({ seconds, targetSeconds }) => [seconds ?? 0, targetSeconds ?? 0]));
  const y = (seconds: number) => Math.round(plot.bottom - (seconds / highest) * (plot.bottom - plot.top));
  const slot = 100 / points.length;
  const width = Math.min(8, slot * 0.7);
  const x = (index: number, offset = 0) => `${(index * slot + offset).toFixed(2)}%`;
  const bars = points.map((point, index) => {
    const { at, seconds, targetSeconds } = point;
    const tooltip = html`<title>${point.title}, ${formatMinute(at)} UTC: ${seconds === null ? 'unknown' : duration(seconds)}</title>`;
    const top = Math.min(y(seconds ?? 0), plot.bottom - 2);
    const bar =
      seconds === null
        ? html`<text x="${x(index, slot / 2)}" y="${plot.bottom - 4}" text-anchor="middle">?${tooltip}</text>`
        : html`<rect class="${rate(point)}" x="${x(index, (slot - width) / 2)}" y="${top}" width="${width.toFixed(2)}%" height="${plot.bottom - top}" rx="2">${tooltip}</rect>`;
    return targetSeconds === null
      ? bar
      : html`${bar}<line class="target" x1="${x(index)}" x2="${x(index + 1)}" y1="${y(targetSeconds)}" y2="${y(targetSeconds)}" />`;
  });
  const targets = [...new Set(points.flatMap(({ targetSeconds }) => targetSeconds ?? []))];
  const withTarget = points.filter(({ targetSeconds }) => targetSeconds !== null);
  const met = withTarget.filter((point) => rate(point) === 'met').length;
  const target = targets.length === 1 ? `the target of ${formatSpan(targets[0] ?? 0)}` : 'their targets';
  const summary =
    targets.length === 0
      ? `${plural(points.length, 'run')}, no target set`
      : `${met} of ${withTarget.length} within ${target}`;
  const [first, last] = [points[0], points.at(-1)].map((point) => (point ? formatMinute(point.at).slice(0, 10) : ''));
  const latest = points.at(-1)?.seconds ?? null;
  return html`<section class="card trend"><div class="page-head"><h2>${title}</h2><span class="quiet small">latest: <strong>${latest === null ? 'unknown' : duration(latest)}</strong></span></div>
<svg role="img" aria-label="${title}: ${summary}" height="${plot.height}"><line x1="0" x2="100%" y1="${plot.top}" y2="${plot.top}" /><line x1="0" x2="100%" y1="${plot.bottom}" y2="${plot.bottom}" /><text class="tick" x="0" y="${plot.top - 6}">${formatSpan(highest)}</text>${bars}<text class="tick" x="0" y="${plot.height - 4}">${first ?? ''}</text><text class="tick" x="100%" y="${plot.height - 4}" text-anchor="end">${last ?? ''}</text></svg>
<p class="legend"><strong>${summary}</strong> <span class="key target">Target</span> <span class="key missed">Missed or failed</span></p></section>`;
}

function rate({ seconds, targetSeconds, succeeded }: TrendPoint): 'met' | 'missed' | 'work' {
  if (!succeeded || (seconds !== null && targetSeconds !== null && seconds > targetSeconds)) return 'missed';
  return seconds === null || targetSeconds === null ? 'work' : 'met';
}
