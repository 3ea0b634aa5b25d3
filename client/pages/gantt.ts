import { scaleLinear, scaleUtc } from 'd3-scale';
import { type Html, html } from './html.ts';
import { duration } from './words.ts';

/** One line of the picture; times in milliseconds since the epoch. */
export interface Bar {
  readonly name: string;
  readonly from: number;
  readonly to: number;
  readonly kind: 'work' | 'wait' | 'bad';
}

/** More than anybody reads in a picture; the table beside it has all. */
const mostBars = 60;
/** What fits beside each other on a phone of 390 px at 13 px a letter. */
const longestLabel = 50;
/** Of the picture's width: what takes no time is still seen. */
const narrowest = 0.006;
const rowHeight = 40;
const axisHeight = 22;
const mostMarks = 4;

/**
 * Bars over time as SVG. Places are percentages and letters have their own size, so it is as readable on a phone as on a desk. The bars
 * carry their names; a table beside the picture must say the same, since a reader of the page sees one picture here.
 */
export function gantt(title: string, bars: readonly Bar[]): Html {
  const drawn = bars.slice(0, mostBars);
  const from = Math.min(...drawn.map((bar) => bar.from));
  const span = Math.max(1000, Math.max(...drawn.map((bar) => bar.to)) - from);
  const height = drawn.length * rowHeight + axisHeight;
  const across = scaleLinear([0, span], [0, 100]);
  const percent = (milliseconds: number) => `${across(milliseconds).toFixed(2)}%`;
  const seconds = span / 1000;
  const description = `${drawn.length} bars over ${duration(seconds)}. The table after this picture says the same in words.`;
  return html`<svg role="img" aria-labelledby="gantt-title gantt-desc" height="${height}" xmlns="http://www.w3.org/2000/svg">
<title id="gantt-title">${title}</title>
<desc id="gantt-desc">${description}</desc>
${marks(seconds).map((at) => {
  const x = percent(at * 1000);
  return html`<line x1="${x}" x2="${x}" y1="0" y2="${height - axisHeight}" /><text class="tick" x="${x}" y="${height - 6}">${duration(at)}</text>\n`;
})}${drawn.map((bar, row) => {
  const top = row * rowHeight;
  const width = percent(Math.max(bar.to - bar.from, span * narrowest));
  return html`<text x="0" y="${top + 14}">${cut(`${duration((bar.to - bar.from) / 1000)}: ${bar.name}`)}</text><rect class="${bar.kind}" x="${percent(bar.from - from)}" y="${top + 20}" width="${width}" height="12" rx="2" />\n`;
})}</svg>
`;
}

/** Where the axis is marked, seconds from its start; the last mark leaves room for its own text. */
export function marks(seconds: number): number[] {
  const ticks = scaleUtc()
    .domain([0, seconds * 850])
    .ticks(mostMarks - 1);
  const whole = ticks.map((tick) => tick.getTime() / 1000).filter(Number.isInteger);
  // The count is only a hint to the scale.
  return whole.filter((_at, index) => index % Math.ceil(whole.length / mostMarks) === 0);
}

function cut(label: string): string {
  const letters = [...label];
  return letters.length <= longestLabel ? label : `${letters.slice(0, longestLabel - 1).join('')}…`;
}
