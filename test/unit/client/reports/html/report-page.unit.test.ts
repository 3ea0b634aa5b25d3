import { describe, expect, it } from 'vitest';
import { reportPage } from '../../../../../client/reports/html/report-page.ts';
import type { Report } from '../../../../../contracts/recovery/report.ts';
import type { RecoveryResult } from '../../../../../contracts/recovery/result.ts';
import { reportOf } from './report-of.ts';
import { elementsOf, namesOf } from './structure.ts';

const hostile = [
  '<script>alert(1)</script>',
  '" onmouseover="alert(1)',
  "' style='x",
  '</style></title><img src=x onerror=alert(1)>',
  '<!-- ',
  '&lt;b&gt; & &#60;',
  'a\u202eb\u0000\u001b[2J\nc',
  '$1 $& `',
];

/** The same report with every text of it replaced; times stay, since they are parsed. */
function written(value: unknown, text: string, field = ''): unknown {
  if (typeof value === 'string') return field.endsWith('edAt') ? value : text;
  if (Array.isArray(value)) return value.map((item) => written(item, text));
  if (value === null || typeof value !== 'object') return value;
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, written(inner, text, name)]));
}

describe('a report as a page', () => {
  it('is well-formed and has every section, under headings without a gap', () => {
    const page = reportPage(reportOf());
    const elements = elementsOf(page);
    const levels = elements.filter(({ name }) => /^h\d$/.test(name)).map(({ name }) => Number(name[1]));
    expect(levels[0]).toBe(1);
    expect(levels.filter((level) => level === 1)).toHaveLength(1);
    for (const [index, level] of levels.entries()) expect(level - (levels[index - 1] ?? 0)).toBeLessThanOrEqual(1);
    const ids = [...page.matchAll(/<h2 id="([a-z-]+)"/g)].map(([, id]) => id);
    expect(ids).toEqual(['result', 'targets', 'timeline', 'evidence', 'decisions', 'plan', 'post-mortem', 'identity']);
  });

  it('needs nothing from elsewhere and runs nothing', () => {
    const elements = elementsOf(reportPage(reportOf()));
    expect(elements.filter(({ name }) => ['script', 'link', 'img', 'iframe', 'form'].includes(name))).toEqual([]);
    expect(elements.filter(({ attributes }) => /\s(on\w+|src|srcset|style)=/.test(attributes))).toEqual([]);
  });

  it.each(hostile)('shows %j wherever it may stand, and as nothing but text', (text) => {
    const results: readonly RecoveryResult[] = [
      reportOf().result as RecoveryResult,
      { status: 'recovered', summary: '' },
      { status: 'refused', reason: '', message: '', next: '' },
      { status: 'cancelled', reason: '', undone: [''], left: [''] },
    ];
    for (const result of results) {
      const report = reportOf({ result, undone: ['x'] });
      const { status } = result;
      const withStatus = (changed: unknown) => {
        const next = changed as Report;
        return reportPage({ ...next, result: { ...next.result, status } as RecoveryResult });
      };
      const page = withStatus(written(report, text));
      expect(namesOf(page)).toEqual(namesOf(withStatus(written(report, 'plain'))));
      expect(page).not.toMatch(/[\p{Cf}]|(?!\n)\p{Cc}/u);
    }
    expect(() => elementsOf(reportPage(written(reportOf(), text) as Report))).not.toThrow();
  });

  it.each([
    [null, 'No result'],
    [{ status: 'recovered', summary: 'it is back' }, 'Recovered'],
    [{ status: 'planned', planHash: 'h', summary: 'a plan' }, 'Planned, nothing changed'],
    [{ status: 'nothing-to-do', reason: 'healthy', message: 'all well', next: 'Nothing.' }, 'Nothing to do'],
    [{ status: 'refused', reason: 'no-snapshot', message: 'none found', next: 'Take one.' }, 'Refused'],
    [{ status: 'cancelled', reason: 'by jo', undone: [], left: [] }, 'Cancelled'],
  ] satisfies readonly (readonly [RecoveryResult | null, string])[])('of %j says %s', (result, word) => {
    const nothing = { plan: null, steps: [], evidence: [], decisions: [], timeline: [], problems: [] };
    const page = reportPage(reportOf({ ...nothing, result, endedAt: result === null ? null : reportOf().endedAt }));
    elementsOf(page);
    expect(page).toContain(`</span> ${word}</span>`);
    expect(page).toContain('No checks ran');
    expect(page).toContain('before it had a plan');
  });

  it('says of each claim in words whether it is proved, and takes an outcome that it does not know for no proof', () => {
    const page = reportPage(reportOf());
    for (const word of ['✓</span> passed', '✗</span> failed', '?</span> inconclusive']) expect(page).toContain(word);
    const evidence = [{ ...reportOf().evidence[0], outcome: 'certain' }] as unknown as Report['evidence'];
    expect(reportPage(reportOf({ evidence }))).toContain('?</span> inconclusive');
  });

  it.each([
    ['role: primary; tables: 50 rows; indexes: none is invalid', '<li>tables: 50 rows</li>'],
    ['role: primary; tables: 50 rows', 'role: primary; tables: 50 rows'],
    ['failed; run `a; b`; then retry', 'failed; run <code>a; b</code>; then retry'],
  ])('shows the observations %j', (detail, expected) => {
    expect(reportPage(reportOf({ evidence: [{ ...reportOf().evidence[0], detail }] }))).toContain(expected);
  });

  it('names who approved the plan, and keeps what people have to fill in apart from what is known', () => {
    const page = reportPage(reportOf());
    expect(page).toContain('Approved by sam.');
    expect(page).toContain('<strong>Participants:</strong> jo, sam');
    expect(page).toContain('<strong>Root cause:</strong> <span class="fill">to be filled in</span>');
    expect(page).toContain('☐ database production/db-0: Look at the log of the pod.');
  });
});
