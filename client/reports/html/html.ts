import { shownLine } from '../../../lib/shown-text.ts';

/** Markup of our own making. Nothing that was parsed can be one, so a text from outside is never taken for markup. */
export class Html {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

export type Shown = string | number | Html | readonly Shown[];

/** HTML of our own words, with each value that is put in escaped for text and for quoted attributes. It is the only maker of `Html`. */
export function html(words: TemplateStringsArray, ...values: readonly Shown[]): Html {
  return new Html(words.reduce((text, word, index) => text + escaped(values[index - 1] ?? '') + word));
}

/** A line in which spans between backticks are shown as code, as reports write names of objects and commands. */
export function withCode(text: string): Html {
  // Every other part was between two backticks; a last one without its pair stays as it was written.
  const parts = text.split('`');
  const paired = parts.length % 2 === 1 ? parts : [...parts.slice(0, -2), parts.slice(-2).join('`')];
  return html`${paired.map((part, index) => (index % 2 === 1 ? html`<code>${part}</code>` : html`${part}`))}`;
}

const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

function escaped(value: Shown): string {
  if (value instanceof Html) return value.text;
  if (Array.isArray(value)) return value.map(escaped).join('');
  return shownLine(String(value)).replaceAll(/[&<>"']/g, (found) => entities[found] ?? '');
}
