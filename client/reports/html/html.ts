/**
 * An escaping HTML template. The other files of this folder use it to render reports, indexes and readiness as
 * self-contained pages.
 */
import { sanitizeLine } from '../../../lib/sanitize.ts';

/** Trusted markup. Parsed input can never be an instance, so external text is never treated as markup. */
export class Html {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

export type Shown = string | number | Html | readonly Shown[];

/** Template tag that escapes each value for text and quoted attributes. Nothing else creates `Html`. */
export function html(words: TemplateStringsArray, ...values: readonly Shown[]): Html {
  return new Html(words.reduce((text, word, index) => text + escapeValue(values[index - 1] ?? '') + word));
}

/** Renders spans between backticks as code. */
export function withCode(text: string): Html {
  // Odd parts are between two backticks. An unpaired last backtick stays literal.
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

function escapeValue(value: Shown): string {
  if (value instanceof Html) return value.text;
  if (Array.isArray(value)) return value.map(escapeValue).join('');
  return sanitizeLine(String(value)).replaceAll(/[&<>"']/g, (found) => entities[found] ?? '');
}
