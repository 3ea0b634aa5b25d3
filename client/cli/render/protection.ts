import type { ClusterProtection, ProtectionState } from '../../../contracts/protection/contract.ts';
import { groupBy } from '../../../lib/objects.ts';
import { duration, formatList, plural } from '../../../lib/text.ts';
import type { Gap } from '../../../workflows/services/readiness/contract.ts';
import { columns, formatMinute, type Style } from './format.ts';

/** `-o json` is not truncated. */
const maxRows = 40;

const stateLabels: Readonly<Record<ProtectionState, string>> = {
  unprotected: 'UNPROTECTED',
  unknown: 'not checked',
  'at-risk': 'at risk',
  protected: 'protected',
};

/** One problem with its fix, and up to `maxEvidence` lines of its evidence. */
export function renderGap(gap: Gap, number: number, style: Style, maxEvidence = 2): string[] {
  const { title, detail, next, command, urgent, evidence = [] } = gap;
  const heading = `${number}. ${title}`;
  // Advice that does not quote its command says what comes before it.
  const advice =
    urgent !== undefined && command !== undefined && !next.endsWith(`\`${command}\`.`) ? [`   ${next}`] : [];
  return [
    urgent ? style.bad(`${heading} (urgent)`) : style.warn(heading),
    `   ${detail}`,
    ...evidence.slice(0, maxEvidence).map((line) => `   - ${line}`),
    ...(evidence.length > maxEvidence ? [`   - and ${plural(evidence.length - maxEvidence, 'more line')}`] : []),
    ...advice,
    `   fix: ${command ?? next}`,
    '',
  ];
}

/** One line for each state, worst first. */
export function renderStates({ applications }: ClusterProtection, style: Style): string[] {
  const byState = groupBy(applications, ({ state }) => state);
  const paint = { unprotected: style.bad, unknown: style.bad, 'at-risk': style.warn, protected: style.good };
  const lines = (Object.keys(stateLabels) as ProtectionState[]).flatMap((state) => {
    const names = (byState.get(state) ?? []).map(({ name }) => name);
    return names.length === 0 ? [] : `  ${paint[state](stateLabels[state])}: ${formatList(names)}`;
  });
  return lines.length === 0 ? [] : [...lines, ''];
}

export function renderApplications({ applications }: ClusterProtection): string[] {
  if (applications.length === 0) return [];
  const formatAt = (at: string | null): string => (at === null ? 'none' : formatMinute(at));
  const rows = applications
    .slice(0, maxRows)
    .map(({ name, state, rpoSeconds, lastGoodBackupAt, lastGoodCopyAt }) => [
      name,
      stateLabels[state],
      rpoSeconds === null ? '-' : duration(rpoSeconds),
      formatAt(lastGoodBackupAt),
      formatAt(lastGoodCopyAt),
    ]);
  const more = applications.length - rows.length;
  return [
    ...columns([['', 'protection', 'RPO', 'backup (UTC)', 'off-site copy'], ...rows]),
    ...(more > 0 ? [`and ${more} more`] : []),
    ...renderLastTests(applications),
  ];
}

/** Empty if no application has passed a restore test. */
export function renderLastTests(applications: ClusterProtection['applications']): string[] {
  const rows = applications.flatMap(({ name, lastTest }) =>
    lastTest ? [[name, formatMinute(lastTest.at), duration(lastTest.seconds), duration(lastTest.dataLossSeconds)]] : [],
  );
  if (rows.length === 0) return [];
  return ['', ...columns([['', 'restore test (UTC)', 'started in', 'data loss'], ...rows.slice(0, maxRows)])];
}
