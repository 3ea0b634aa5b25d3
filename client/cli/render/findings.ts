import { groupBy } from '../../../lib/objects.ts';
import type { Finding } from '../../../worker/doctor/finding.ts';
import { columns, type Style } from './format.ts';
import { hang } from './wrap.ts';

/** The checks, and then each cluster's recoveries, so that those stay on the screen. */
export function renderFindings(findings: readonly Finding[], style: Style, width = Infinity): string[] {
  const shownFixes = new Map<string, string>();
  const checks = findings.filter(
    ({ recovery, state, check }) => !recovery && !(state === 'ok' && check.includes(': permissions, ')),
  );
  const answers = findings.flatMap(({ recovery, ...finding }) =>
    recovery === undefined
      ? []
      : [{ ...finding, cluster: recovery.cluster, check: recovery.command, mend: recovery.fix }],
  );
  return [
    ...renderTable(checks, style, width, shownFixes),
    ...[...groupBy(answers, ({ cluster }) => cluster)].flatMap(([cluster, own]) => [
      '',
      ...hang('', `Commands for ${cluster} (\`rekindle readiness\` checks the backups that they need):`, width),
      ...renderTable(own, style, width, shownFixes),
    ]),
  ];
}

const indent = ' '.repeat(6);

/** `shownFixes` has the check at which each fix was printed. Later checks refer to it. */
function renderTable(
  findings: readonly Finding[],
  style: Style,
  width: number,
  shownFixes: Map<string, string>,
): string[] {
  const paint = { ok: style.good, warn: style.warn, fail: style.bad };
  const aligned = columns(findings.map(({ state, check, found }) => [state, check, found]));
  const fits = aligned.every(({ length }) => length <= width);
  return findings.flatMap(({ state, check, found, mend }, index) => {
    const lines = fits ? [aligned[index] ?? ''] : hang(state.padEnd(indent.length), `${check}: ${found}`, width);
    const first = shownFixes.get(mend);
    const fix = mend === '' ? [] : hang(indent, first === undefined ? mend : `See the fix of "${first}".`, width);
    shownFixes.set(mend, first ?? check);
    return [...lines.map(paint[state]), ...fix];
  });
}
