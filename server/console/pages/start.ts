import { type Html, html, type Shown } from '../../../client/reports/html/html.ts';
import { formatStartCommand, type NextAction } from '../../../contracts/recovery/advice.ts';
import type { Field } from '../fields.ts';
import { hiddenFields } from '../frame.ts';

export function startPage(scenarios: readonly { readonly slug: string; readonly summary: string }[]): Html {
  return html`<h1>Start a recovery</h1>
<p>Every scenario starts with a dry run, so you can review the plan before anything changes.</p>
<div class="cards">${scenarios.map(({ slug, summary }) => html`<div class="card choice"><a href="/start/${slug}">${slug}</a><p>${summary}</p></div>\n`)}</div>`;
}

/** `key` is the form's idempotency key, so a double submit starts one run. `preset` selects options of choices. */
export function formPage(
  slug: string,
  summary: string,
  fields: readonly Field[],
  { csrf, key, preset }: { csrf: string; key: string; preset: Readonly<Record<string, unknown>> },
): Html {
  const control = (field: Field) => renderControl(field, preset[field.name]);
  const required = fields.filter((field) => field.required);
  const options = fields.filter((field) => !field.required);
  return html`<h1>${slug}</h1>
<p class="lead">${summary}</p>
<form class="fields" method="post" action="/start/${slug}">${hiddenFields({ csrf, key })}
${required.map(control)}${options.length === 0 ? '' : html`<details><summary>Options</summary>\n${options.map(control)}</details>`}
<button class="main">Show the plan</button>
<p class="quiet">This is a dry run and changes nothing.</p>
</form>`;
}

function renderControl({ name, required, description, kind }: Field, preset: unknown): Html {
  const field = `input.${name}`;
  const must = required ? html` required` : '';
  const hint = description === '' ? '' : html`<br /><span class="quiet">${description}</span>`;
  const input = ((): Shown => {
    switch (kind.type) {
      case 'yes':
        return html`<select name="${field}"><option value=""></option><option>yes</option><option>no</option></select>`;
      case 'choice':
        return html`<select name="${field}"${must}>${required ? '' : html`<option value=""></option>`}${kind.options.map((option) => html`<option${option === preset ? html` selected` : ''}>${option}</option>`)}</select>`;
      case 'number':
        return html`<input type="number" step="any" name="${field}"${must} />`;
      case 'text':
        return html`<input name="${field}" maxlength="${kind.maxLength}" autocapitalize="off" autocomplete="off" spellcheck="false"${must} />`;
      default:
        return html`<textarea name="${field}" rows="3" spellcheck="false" placeholder="${kind.type === 'lines' ? 'One per line' : 'JSON'}"${must}></textarea>`;
    }
  })();
  return html`<label>${name}${hint}
${input}</label>
`;
}

/** The form that starts the real recovery after a dry run. `kept` is the input, encrypted for this session. */
export function confirmStartForm(slug: string, { csrf, key, kept }: { csrf: string; key: string; kept: string }): Html {
  return html`<section class="ask" aria-labelledby="ask">
<h2 id="ask">Start it now?</h2>
<p>If the plan has changed since this dry run, the new plan requires approval.</p>
<form class="act" method="post" action="/start/${slug}">${hiddenFields({ csrf, key, kept })}
<button class="main">Start the recovery</button>
</form>
</section>
`;
}

/** One button for each recovery that a result advises. It starts a dry run. `advised` is the input, encrypted for this session. */
export function nextActionForms(
  actions: readonly { readonly action: NextAction; readonly key: string; readonly advised: string }[],
  csrf: string,
): Html {
  const forms = actions.map(
    ({ action, key, advised }) =>
      html`<form class="act" method="post" action="/start/${action.scenario}">${hiddenFields({ csrf, key, advised })}
<p><code>${formatStartCommand(action)}</code></p>
<button class="main">Plan ${action.scenario}</button>
</form>
`,
  );
  return html`<section class="ask" aria-labelledby="ask">
<h2 id="ask">Advised next step</h2>
${forms}</section>
`;
}
