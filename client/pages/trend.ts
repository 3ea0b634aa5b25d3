import { scaleBand, scaleLinear } from 'd3-scale';
import { type Html, html } from './html.ts';
import { duration } from './words.ts';

/** One measured value; `at` is ISO 8601. */
export interface Measured {
  readonly at: string;
  readonly seconds: number;
}

const height = 150;
const top = 28;
const floor = height - 22;

/**
 * A value over drills, the oldest first, as bars against the target. Places are percentages, letters have their own size, as in the picture of a
 * timeline. A table beside it must say the same.
 */
export function trend(id: string, title: string, measured: readonly Measured[], target: number | null): Html {
  if (measured.length === 0) return html`<p>${title}: no drill has measured it yet.</p>`;
  const most = Math.max(1, target ?? 0, ...measured.map(({ seconds }) => seconds));
  const y = scaleLinear([0, most], [floor, top]);
  const band = scaleBand(measured.keys(), [0, 100]).paddingInner(0.2).align(0);
  const first = measured[0]?.seconds ?? 0;
  const last = measured.at(-1)?.seconds ?? 0;
  const told = `${measured.length} drills, from ${duration(first)} to ${duration(last)}${target === null ? '' : `; the target is ${duration(target)}`}.`;
  return html`<svg role="img" aria-labelledby="${id}-title ${id}-desc" height="${height}" xmlns="http://www.w3.org/2000/svg">
<title id="${id}-title">${title}</title>
<desc id="${id}-desc">${told}</desc>
<text x="0" y="14">${title}</text>
${measured.map(({ at, seconds }, index) => {
  const x = band(index)?.toFixed(2) ?? 0;
  const late = target !== null && seconds > target;
  const crowded = measured.length > 6;
  const named = !crowded || index === 0 || index === measured.length - 1;
  // Below a thin bar at the right edge the date would be cut off: it ends there.
  const day = crowded && index > 0 ? html`x="100%" text-anchor="end"` : html`x="${x}%"`;
  return html`<rect class="${late ? 'bad' : 'work'}" x="${x}%" y="${y(seconds).toFixed(1)}" width="${band.bandwidth().toFixed(2)}%" height="${Math.max(1, floor - y(seconds)).toFixed(1)}" rx="2" />${named ? html`<text class="tick" ${day} y="${height - 6}">${at.slice(2, 10)}</text>` : ''}\n`;
})}${target === null ? '' : html`<line class="target" x1="0" x2="100%" y1="${y(target).toFixed(1)}" y2="${y(target).toFixed(1)}" />`}</svg>
`;
}
