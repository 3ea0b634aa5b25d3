import { scaleUtc } from 'd3-scale';
import { type Html, html } from '../../../client/reports/html/html.ts';
import { pointKinds, type RestorePoint } from '../../../workflows/shared/restore-points/contract.ts';
import { formatMinute } from '../components.ts';

/** Milliseconds since the epoch. */
export interface Period {
  readonly from: number;
  readonly to: number;
}

/**
 * The periods between usable restore points, and since the newest one, that are longer than the RPO target. Nothing is
 * known about the time before the oldest point: its predecessors may have expired.
 */
export function findRpoGaps(points: readonly RestorePoint[], targetSeconds: number | null, now: number): Period[] {
  if (targetSeconds === null) return [];
  const times = points
    .flatMap(({ usable, takenAt }) => (usable && takenAt !== null ? [Date.parse(takenAt)] : []))
    .sort((one, other) => one - other);
  return times
    .map((from, index) => ({ from, to: times[index + 1] ?? now }))
    .filter(
      ({ from, to }) =>
        to - from > (targetSeconds + scheduleJitterSeconds) * 1000 || (to === now && to - from > targetSeconds * 1000),
    );
}

/** A daily backup that starts a few seconds later than the day before does not miss a 24 h target. */
const scheduleJitterSeconds = 60;

const dayFormat = new Intl.DateTimeFormat('en-US', { month: 'short', day: 'numeric', timeZone: 'UTC' });

export interface Lane {
  readonly title: string;
  readonly points: readonly RestorePoint[];
  readonly gaps: readonly Period[];
}

export function isOffsite({ domain, offsite }: RestorePoint): boolean {
  return domain === 'elsewhere' || offsite !== undefined;
}

/**
 * Draws the lanes over one time axis. Each mark links to `addressOf(point)`. The drawing is hidden from assistive
 * technology, because the list below it has the same points.
 */
export function timeAxis(
  lanes: readonly Lane[],
  { from, to }: Period,
  addressOf: (point: RestorePoint) => string,
): Html {
  const scale = scaleUtc([from, to], [2, 98]).clamp(true);
  const x = (time: number | Date) => `${scale(time).toFixed(2)}%`;
  const ticks = scale.ticks(3).filter((tick) => scale(tick) > 7 && scale(tick) < 84);
  const grid = ticks.map((tick) => html`<line x1="${x(tick)}" x2="${x(tick)}" y1="0" y2="100%" />`);
  const drawLane = ({ title, points, gaps }: Lane) => {
    const bands = gaps
      .filter((gap) => gap.to > from)
      .map(
        (gap) =>
          html`<rect class="gap" x="${x(gap.from)}" width="${(scale(gap.to) - scale(gap.from)).toFixed(2)}%" y="0" height="100%" />`,
      );
    // Verified points are drawn last, so that their neighbours do not cover them.
    const marks = points
      .toSorted((one, other) => Number(one.provedAt !== null) - Number(other.provedAt !== null))
      .map((point) => {
        const time = Date.parse(point.takenAt ?? '');
        if (!(time >= from)) return '';
        const kind = !point.usable ? 'unusable' : point.provedAt === null ? 'usable' : 'verified';
        const radius = kind === 'verified' ? 7 : 5;
        const shape = isOffsite(point)
          ? html`<rect class="${kind}" x="${x(time)}" y="${30 - radius}" width="${2 * radius}" height="${2 * radius}" transform="translate(-${radius})" />`
          : html`<circle class="${kind}" cx="${x(time)}" cy="13" r="${radius}" />`;
        return html`<a href="${addressOf(point)}" tabindex="-1"><title>${pointKinds[point.kind]} ${point.name}, ${formatMinute(time)} UTC</title>${shape}</a>`;
      });
    return html`<p class="lane">${title}</p><svg class="lane" aria-hidden="true" height="${points.some(isOffsite) ? 42 : 26}">${bands}${grid}${marks}</svg>\n`;
  };
  const labels = ticks.map((tick) => {
    const text = formatMinute(tick);
    return html`<text class="tick" x="${x(tick)}" y="14" text-anchor="middle">${text.endsWith('00:00') ? dayFormat.format(tick) : text.slice(11)}</text>`;
  });
  return html`<div class="axis">${lanes.map(drawLane)}<svg aria-hidden="true" height="20">${labels}<text class="tick" x="99%" y="14" text-anchor="end">now</text></svg></div>
<p class="legend"><span class="key usable">Restore point</span> <span class="key offsite">Off-site</span> <span class="key verified">Verified</span> <span class="key unusable">Unusable</span> <span class="key gap">Gap over the RPO target</span></p>`;
}
